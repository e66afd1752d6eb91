//! Groups and bases that are renamed, swapped and recreated in OpenLDAP, while the configuration names them.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, radclient, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::json;

#[test]
fn rules_follow_their_groups_and_a_recreated_one_is_reported_and_confirmed() {
    with_cluster(1, |cluster| {
        let (slapd, node) = (connect(cluster)?, &cluster.nodes[0]);
        let sync = || node.cli("directory sync office");
        ensure!(accepted(cluster)? == [2, 3]);

        for (from, to) in [
            ("out", "spare"),
            ("other", "out"),
            ("spare", "other"),
            ("in", "allowed"),
        ] {
            rename(&slapd, &format!("cn={from},ou=groups"), &format!("cn={to}"))?;
        }
        ensure!(accepted(cluster)? == [2, 3], "before the synchronisation");
        ensure!(sync()?.contains("rule keep-out"));
        node.wait_for_log(r#"rule="reference_changed" phase="begun" subject="rule keep-out""#)?;

        rename(&slapd, "ou=groups", "ou=teams")?;
        sync()?;
        ensure!(accepted(cluster)? == [2, 3], "after the base has moved");

        slapd.modify(&format!("dn: cn=allowed,ou=teams,{SUFFIX}\nchangetype: delete\n"))?;
        add_group(&slapd, "cn=allowed,ou=teams", &[1, 3])?;
        ensure!(accepted(cluster)?.is_empty());
        sync()?;
        let listed = node.cli_json("directory references")?;
        let first = &listed["references"][0];
        ensure!(
            first["object"] == "rule allow" && first["status"] == "replaced",
            "{listed}"
        );
        let digest = first["digest"].as_str().context("no digest")?;
        node.cli(&format!("directory references --confirm {digest}"))?;
        ensure!(accepted(cluster)? == [3]);
        Ok(())
    });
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
