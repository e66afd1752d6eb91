//! Roles follow the groups of OpenLDAP and of Active Directory.

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::{Value, json};

const ALICE: &str = "alice@example.org";

/// The role, the scopes and the mappings that give them.
pub fn expect(cluster: &Cluster, user: &str, expected: &Value) -> Result<()> {
    let user = cluster.api()?.get(&format!("/api/v1/users/{user}"))?;
    let found = json!([user["role"], user["scopes"], user["role_mappings"]]);
    ensure!(found == *expected, "{found} instead of {expected}");
    Ok(())
}

pub fn no_role() -> Value {
    json!(["user", null, null])
}

/// LDIF that adds or deletes a member.
pub fn membership(verb: &str, group: &str, member: &str) -> String {
    format!("dn: {group}\nchangetype: modify\n{verb}: member\nmember: {member}\n")
}

/// Alice is in `desk`. Bob is in another group with that name.
fn office(cluster: &Cluster) -> Result<Slapd> {
    let (authority, slapd) = Slapd::with_authority()?;
    for (name, unit) in [("alice", "groups"), ("bob", "people")] {
        slapd.add(&person(name, ""))?;
        let members = format!("member: {SERVICE}\nmember: uid={name},ou=people,{SUFFIX}");
        slapd.add(&format!(
            "dn: cn=desk,ou={unit},{SUFFIX}\nobjectClass: groupOfNames\ncn: desk\n{members}\n"
        ))?;
    }
    let settings = json!({
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "ca_pem": authority.pem, "base": SUFFIX,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "groups": {}, "sync_every_s": 0,
    });
    cluster.api()?.add_directory("office", "example.org", &settings)?;
    cluster.nodes[0].cli("scope create clinic --group nurses")?;
    Ok(slapd)
}

#[test]
fn a_role_follows_a_group_in_openldap() {
    with_cluster(1, |cluster| {
        let (slapd, node) = (office(cluster)?, &cluster.nodes[0]);
        let (desk, alice) = (
            format!("cn=desk,ou=groups,{SUFFIX}"),
            format!("uid=alice,ou=people,{SUFFIX}"),
        );
        let fails = |line: &str, words| {
            let output = node.try_quorate(&Vec::from_iter(line.split(' ')))?;
            let said = cluster_tests::process::words(&output);
            ensure!(!output.status.success() && said.contains(words), "{line}: {said}");
            Ok(())
        };
        let create = "role-mapping create desk --directory office --scope clinic";
        fails(&format!("{create} --role helpdesk --group desk"), "exactly one group")?;
        fails(
            &format!("{create} --role super_admin --group {desk}"),
            "helpdesk, auditor, admin",
        )?;
        node.cli(&format!("{create} --role helpdesk --group {desk}"))?;
        let helpdesk = json!(["helpdesk", ["clinic"], ["desk"]]);

        // The first login creates the user with the role, although it fails for lack of a token.
        node.radclient(ALICE, PASSWORD, None)?;
        expect(cluster, ALICE, &helpdesk)?;
        node.cli("directory sync office")?;
        expect(cluster, "bob@example.org", &no_role())?;
        let shown = node.cli(&format!("user show {ALICE}"))?;
        ensure!(shown.contains("from role mapping desk"), "{shown}");
        fails(&format!("user access {ALICE} --role admin"), "directory group")?;
        let confirmed = node.cli(&format!("user confirm-credentials {ALICE}"))?;
        ensure!(
            shown.contains("unconfirmed") && confirmed.contains("accepted"),
            "{shown}\n{confirmed}"
        );

        slapd.modify(&membership("delete", &desk, &alice))?;
        node.radclient(ALICE, PASSWORD, None)?;
        expect(cluster, ALICE, &no_role())?;
        slapd.modify(&membership("add", &desk, &alice))?;
        node.cli("directory sync office")?;
        expect(cluster, ALICE, &helpdesk)?;

        node.cli("directory set office --groups=false")?;
        expect(cluster, ALICE, &no_role())?;
        node.cli("directory set office --groups")?;
        node.cli("directory sync office")?;
        expect(cluster, ALICE, &helpdesk)?;

        let audit = cluster.api()?.get(&format!("/api/v1/audit?user={ALICE}"))?;
        let changes = audit.to_string().matches("\"map_role\"").count();
        ensure!(changes == 5, "{changes} changes of the role in {audit}");
        Ok(())
    });
}

#[test]
fn a_configuration_file_gives_and_ends_roles() {
    with_cluster(1, |cluster| {
        let (_slapd, node) = (office(cluster)?, &cluster.nodes[0]);
        node.cli("directory sync office")?;
        let (without, with) = (node.home.join("without.toml"), node.home.join("with.toml"));
        let exported = node.cli("config export")?;
        let mapping = format!(
            "[[role_mapping]]\nname = 'desk'\ndirectory = 'office'\ngroup = 'cn=desk,ou=groups,{SUFFIX}'\n\
             role = 'admin'\nscopes = ['labs']\n\n[[scope]]\nname = 'labs'\n"
        );
        std::fs::write(&with, format!("{exported}\n{mapping}"))?;
        std::fs::write(&without, exported)?;
        node.cli(&format!("config apply {} --yes", with.display()))?;
        expect(cluster, ALICE, &json!(["admin", ["labs"], ["desk"]]))?;
        node.cli(&format!("config apply {} --yes --prune", without.display()))?;
        expect(cluster, ALICE, &no_role())
    });
}
