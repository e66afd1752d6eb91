//! What accepted logins carry: rules as an operator types them, and what radclient prints, which knows every vendor.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Expect, Person, cluster::SECRET, radclient::Reply, repository, with_cluster};
use serde_json::json;

/// What radclient prints for `--vlan 20`.
const VLAN: [(&str, &str); 3] = [
    ("Tunnel-Type:0", "VLAN"),
    ("Tunnel-Medium-Type:0", "IEEE-802"),
    ("Tunnel-Private-Group-Id:0", "20"),
];

/// A VPN group or a role for the devices of every vendor: the attributes of a rule, and the values that radclient
/// prints for them.
const RULES: [(&str, &[&str]); 14] = [
    ("Class=OU={group};", &["0x4f553d73616c65733b"]),
    ("Cisco-AVPair=shell:priv-lvl=15", &["shell:priv-lvl=15"]),
    ("Airespace-Interface-Name={group}", &["sales"]),
    ("Fortinet-Group-Name={group}", &["sales"]),
    ("PaloAlto-User-Group={group}", &["sales"]),
    ("Juniper-Local-User-Name=operators", &["operators"]),
    ("MS-Primary-DNS-Server=192.0.2.53", &["192.0.2.53"]),
    ("Aruba-User-Role={group}", &["sales"]),
    ("Ruckus-VLAN-ID=20", &["20"]),
    (
        "F5-LTM-User-Role=Operator F5-LTM-User-Info-1={user}",
        &["Operator", "alice"],
    ),
    ("Citrix-User-Groups={groups;}", &["sales"]),
    ("CP-Gaia-User-Role=monitorrole", &["monitorrole"]),
    ("SonicWall-User-Group={group}", &["sales"]),
    ("Mikrotik-Group=read Mikrotik-Rate-Limit=10M/50M", &["read", "10M/50M"]),
];

#[test]
fn an_accept_carries_the_attributes_of_every_vendor_and_the_same_when_another_node_repeats_it() {
    with_cluster(3, |cluster| {
        let mut alice = users::create(&cluster.api()?, "alice")?;
        let node = &cluster.nodes[0];
        node.quorate(&["user", "change", "alice", "--group", "sales", "--group", "staff"])?;
        let conditions = "--client gateway --group sales";
        node.cli(&format!("reply create rule-0 {conditions} --vlan 20"))?;
        let mut expected = VLAN.to_vec();
        for (number, (attributes, values)) in (1..).zip(RULES) {
            let options = String::from_iter(attributes.split(' ').map(|one| format!(" --attribute {one}")));
            node.cli(&format!("reply create rule-{number} {conditions} {options}"))?;
            let names = attributes.split(' ').filter_map(|one| one.split('=').next());
            expected.extend(names.zip(values.iter().copied()));
        }

        let challenge = ask(cluster, 0, PASSWORD, None)?;
        let state = challenge.state()?;
        let code = alice.code();
        for answering in [1, 2] {
            let accepted = ask(cluster, answering, &code, Some(state))?;
            ensure!(carried(&accepted) == expected, "node {answering}: {accepted:?}");
        }

        let names: Vec<&str> = expected.iter().map(|(name, _)| name.trim_end_matches(":0")).collect();
        let line = ["policy", "explain", "--user", "alice", "--client", "gateway", "--json"];
        let explained = node.json(&line)?;
        ensure!(
            named(&explained["reply"]["attributes"]) == names,
            "policy explain: {explained}"
        );
        let files = tempfile::tempdir()?;
        let file = |name: &str, text: &str| -> Result<String> {
            let file = files.path().join(name);
            fs::write(&file, text)?;
            Ok(file.display().to_string())
        };
        let (secret, password) = (file("secret", SECRET)?, file("password", PASSWORD)?);
        let login = format!("--user alice --password-file {password} --code {}", alice.code());
        let tried = node.cli_json(&format!(
            "radius test --server {} --secret-file {secret} {login}",
            node.radius
        ))?;
        let last = tried["steps"].as_array().and_then(|steps| steps.last());
        ensure!(
            last.is_some_and(|step| named(&step["attributes"]) == names),
            "radius test: {tried}"
        );
        Ok(())
    });
}

#[test]
fn the_reply_tables_of_freeradius_become_rules() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        users::import_all(&node.api(), &["alice", "bob"].map(Person::new))?;
        let fixture = repository("node/clients/import/tests/fixtures/freeradius-replies.sql");
        let line = ["import", "--json", "--partial", &fixture.display().to_string()];
        let taken = node.json(&line)?;
        ensure!(taken["reply_rules_created"] == 4, "{taken}");
        let again = node.json(&line)?;
        again.must_have(json!({"reply_rules_created": 0, "reply_rules_there_before": 4}))?;
        // Users who exist stay as they are, so their groups are set here.
        node.quorate(&["user", "change", "alice", "--group", "staff", "--group", "guests"])?;
        node.quorate(&["user", "change", "bob", "--group", "guests"])?;
        let explained = |user: &str| node.quorate(&["policy", "explain", "--user", user, "--client", "gateway"]);
        let alice = explained("alice")?;
        for part in [
            "message \"Welcome {back}\"",
            "Framed-IP-Address = 10.8.0.7, by radreply-alice",
            "Tunnel-Private-Group-Id:1 = 20, by radgroupreply-staff",
        ] {
            ensure!(alice.contains(part), "{part}: {alice}");
        }
        let bob = explained("bob")?;
        ensure!(
            bob.contains("Filter-Id = contractors, by radreply-bob") && !bob.contains("Tunnel"),
            "{bob}"
        );
        Ok(())
    });
}

fn ask(cluster: &Cluster, node: usize, typed: &str, state: Option<&str>) -> Result<Reply> {
    cluster.nodes[node].radclient("alice", typed, state)
}

/// What an accept carries besides its signature.
fn carried(reply: &Reply) -> Vec<(&str, &str)> {
    let attributes = reply.attributes.iter().filter(|_| reply.code == 2);
    attributes
        .map(|(name, value)| (&name[..], &value[..]))
        .filter(|(name, _)| *name != "Message-Authenticator")
        .collect()
}

fn named(attributes: &serde_json::Value) -> Vec<&str> {
    let attributes = attributes.as_array().into_iter().flatten();
    attributes.filter_map(|one| one["name"].as_str()).collect()
}
