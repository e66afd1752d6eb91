//! Bound names with configuration files, bases and filters. `directory_administrator` covers ordinary renames.

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::{Cluster, radclient, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::{Value, json};

#[test]
fn applying_a_configuration_does_not_confirm_a_recreated_group() {
    with_cluster(1, |cluster| {
        let (slapd, node) = (connect(cluster)?, &cluster.nodes[0]);
        slapd.modify(&format!("dn: cn=in,ou=groups,{SUFFIX}\nchangetype: delete\n"))?;
        add_group(&slapd, "cn=in,ou=groups", &[1, 3])?;
        ensure!(node.cli("directory sync office")?.contains("rule allow"));
        let file = node.home.join("exported.toml");
        std::fs::write(&file, node.cli("config export")?.replace("\"plain\"", "\"simple\""))?;
        node.cli(&format!("config apply {} --yes", file.display()))?;
        ensure!(!audit_of(&cluster.api()?, "kind=apply_configuration")?.is_empty());
        confirm(cluster, "rule allow", "replaced")?;
        ensure!(accepted(cluster)? == [3]);
        Ok(())
    });
}

/// In 389 Directory Server, older entries have only `nsUniqueId` until a task adds `entryUUID`.
#[test]
fn a_group_that_gains_a_second_id_keeps_its_access() {
    with_cluster(1, |cluster| {
        let (mut slapd, node) = (connect(cluster)?, &cluster.nodes[0]);
        slapd.reconfigure(
            "attributetype ( 2.16.840.1.113730.3.1.542 NAME 'nsUniqueId' EQUALITY caseIgnoreMatch \
             SYNTAX 1.3.6.1.4.1.1466.115.121.1.15 )",
        )?;
        let dn = format!("cn=old,ou=groups,{SUFFIX}");
        slapd.add(&format!(
            "dn: {dn}\nobjectClass: groupOfNames\nobjectClass: extensibleObject\nnsUniqueId: 4f1c-77\n\
             member: uid=p3,ou=people,{SUFFIX}\n"
        ))?;
        let hidden = format!("dn.exact=\"{dn}\" attrs=entryUUID");
        slapd.hide(&hidden)?;
        cluster.api()?.patch(
            "/api/v1/rules/allow?allow_lockout=1",
            &json!({"when": {"groups": [dn]}}),
        )?;
        node.cli("directory sync office")?;
        ensure!(accepted(cluster)? == [3]);

        slapd.reveal(&hidden)?;
        ensure!(accepted(cluster)? == [3], "before the synchronisation");
        node.cli("directory sync office")?;
        let listed = node.cli_json("directory references")?.to_string();
        ensure!(accepted(cluster)? == [3] && !listed.contains("replaced"), "{listed}");
        Ok(())
    });
}

#[test]
fn groups_count_outside_their_base_and_a_refusal_without_members_is_reported() {
    with_cluster(1, |cluster| {
        let (slapd, node) = (connect(cluster)?, &cluster.nodes[0]);
        for name in ["out", "in"] {
            slapd.modify(&format!(
                "dn: cn={name},ou=groups,{SUFFIX}\nchangetype: modrdn\nnewrdn: cn={name}\ndeleteoldrdn: 1\n\
                 newsuperior: ou=people,{SUFFIX}\n"
            ))?;
        }
        ensure!(accepted(cluster)? == [2, 3], "before the synchronisation");
        node.cli("directory sync office")?;
        ensure!(accepted(cluster)? == [2, 3]);
        let audit = Value::from(audit_of(&cluster.api()?, "kind=reference_changed")?).to_string();
        ensure!(audit.contains("cn=out,ou=people"), "{audit}");

        slapd.modify(&format!(
            "dn: cn=out,ou=people,{SUFFIX}\nchangetype: modify\nreplace: member\nmember: {SERVICE}\n"
        ))?;
        node.cli("directory sync office")?;
        confirm(cluster, "rule keep-out", "emptied")?;
        node.cli("directory sync office")?;
        ensure!(!node.cli_json("directory references")?.to_string().contains("emptied"));
        Ok(())
    });
}

#[test]
fn a_nested_group_outside_the_base_is_still_refused_and_grants_nothing() {
    with_cluster(1, |cluster| {
        let (slapd, node) = (connect(cluster)?, &cluster.nodes[0]);
        let set_members = |group: &str, members: &[&str]| {
            let members = Vec::from_iter(members.iter().map(|it| format!("member: {it},{SUFFIX}\n"))).concat();
            slapd.modify(&format!(
                "dn: cn={group},ou=groups,{SUFFIX}\nchangetype: modify\nreplace: member\n{members}"
            ))
        };
        set_members("out", &["cn=other,ou=groups"])?;
        node.cli("directory sync office")?;
        ensure!(accepted(cluster)? == [1, 3]);

        slapd.modify(&format!(
            "dn: cn=other,ou=groups,{SUFFIX}\nchangetype: modrdn\nnewrdn: cn=other\ndeleteoldrdn: 1\n\
             newsuperior: ou=people,{SUFFIX}\n"
        ))?;
        set_members("out", &["cn=other,ou=people"])?;
        ensure!(accepted(cluster)? == [1, 3], "after the move");
        node.cli("directory sync office")?;
        let listed = node.cli_json("directory references")?.to_string();
        ensure!(!listed.contains("emptied"), "the synchronisation has lost the member");

        add_group(&slapd, "cn=guests,ou=people", &[3])?;
        set_members("in", &["uid=p1,ou=people", "uid=p2,ou=people", "cn=guests,ou=people"])?;
        ensure!(accepted(cluster)? == [1]);
        ensure!(
            !node.cli("user export")?.contains("cn=in,"),
            "an import would make p3 a member"
        );
        Ok(())
    });
}

#[test]
fn a_group_in_a_filter_is_followed_at_once_and_its_successor_adds_no_user() {
    with_cluster(1, |cluster| {
        let (slapd, api) = (connect(cluster)?, cluster.api()?);
        let filter = format!("(memberOf=cn=other,ou=groups,{SUFFIX})");
        api.patch(
            "/api/v1/directories/office",
            &json!({"settings_patch": {"member_filter": filter}}),
        )?;
        cluster.nodes[0].cli("directory sync office")?;
        rename(&slapd, "cn=other,ou=groups", "cn=staff")?;
        ensure!(accepted(cluster)? == [2], "after the rename");

        slapd.modify(&format!("dn: cn=staff,ou=groups,{SUFFIX}\nchangetype: delete\n"))?;
        add_group(&slapd, "cn=staff,ou=groups", &[2, 3])?;
        ensure!(accepted(cluster)? == [2], "before the confirmation");
        confirm(cluster, "directory office", "replaced")?;
        ensure!(accepted(cluster)? == [2, 3]);
        Ok(())
    });
}

/// Confirms the most urgent finding, which must be this one.
fn confirm(cluster: &Cluster, object: &str, status: &str) -> Result<()> {
    let node = &cluster.nodes[0];
    let listed = node.cli_json("directory references")?;
    let first = &listed["references"][0];
    ensure!(first["object"] == object && first["status"] == status, "{listed}");
    let digest = first["digest"].as_str().context("no digest")?;
    node.cli(&format!("directory references --confirm {digest}")).map(drop)
}

/// The rules come after the synchronisation, so saving them has to bind them.
fn connect(cluster: &Cluster) -> Result<Slapd> {
    let (authority, slapd) = Slapd::with_authority()?;
    slapd.add_people("p", 3)?;
    add_group(&slapd, "cn=out,ou=groups", &[1])?;
    add_group(&slapd, "cn=other,ou=groups", &[2])?;
    add_group(&slapd, "cn=in,ou=groups", &[1, 2, 3])?;
    let settings = json!({
        "kind": "ldap", "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "ca_pem": authority.pem,
        "groups": {"base": format!("ou=groups,{SUFFIX}")},
    });
    let api = cluster.api()?;
    api.add_directory("office", "example.org", &settings)?;
    api.post("/api/v1/directories/office/sync", &json!({}))?;
    api.post(
        "/api/v1/applications",
        &json!({"name": "plain", "factors": [["password"]]}),
    )?;
    let when = |name: &str| json!({"groups": [format!("cn={name},ou=groups,{SUFFIX}")]});
    for rule in [
        json!({"name": "keep-out", "when": when("out"), "refuse": true}),
        json!({"name": "allow", "when": when("in"), "application": "plain"}),
    ] {
        api.post("/api/v1/rules", &rule)?;
    }
    Ok(slapd)
}

fn add_group(slapd: &Slapd, name: &str, members: &[u8]) -> Result<()> {
    let members = Vec::from_iter(
        members
            .iter()
            .map(|it| format!("member: uid=p{it},ou=people,{SUFFIX}\n")),
    );
    slapd.add(&format!(
        "dn: {name},{SUFFIX}\nobjectClass: groupOfNames\n{}\n",
        members.concat()
    ))
}

fn rename(slapd: &Slapd, from: &str, to: &str) -> Result<()> {
    slapd.modify(&format!(
        "dn: {from},{SUFFIX}\nchangetype: modrdn\nnewrdn: {to}\ndeleteoldrdn: 1\n"
    ))
}

/// The users for whom the password is enough.
fn accepted(cluster: &Cluster) -> Result<Vec<u8>> {
    let mut accepted = Vec::new();
    for number in 1..=3 {
        let reply = radclient::ask(
            cluster.nodes[0].radius,
            &format!("p{number}@example.org"),
            PASSWORD,
            None,
        )?;
        accepted.extend((reply.context("no answer")?.code == 2).then_some(number));
    }
    Ok(accepted)
}
