//! A domain that hides the state of accounts from an ordinary service account.

use anyhow::{Context, ensure};
use cluster_tests::with_cluster;
use quorate_directories::{Authority, DOMAIN, DOMAIN_DN, PASSWORD, Samba, account};
use serde_json::json;

const DIRECTORY: &str = "/api/v1/directories/domain";
const PERMISSION: &str = "Read all properties";

#[test]
fn hardening_a_domain_enables_no_one_and_the_permission_is_named() {
    with_cluster(1, |cluster| {
        let authority = Authority::new("Example CA")?;
        let samba = Samba::start(&authority.certify(&["127.0.0.1"])?)?;
        samba.add(&account("reader", PASSWORD, ""))?;
        samba.add(&account("alice", PASSWORD, "userAccountControl: 514\n"))?;
        let settings = json!({
            "kind": "active_directory", "controllers": [format!("ldaps://{}", samba.tls_address()?)], "base": DOMAIN_DN,
            "account": format!("reader@{DOMAIN}"), "account_password": PASSWORD, "ca_pem": authority.pem,
            "sync_every_s": 0,
        });
        let (api, node) = (cluster.api()?, &cluster.nodes[0]);
        api.add_directory("domain", DOMAIN, &settings)?;
        node.cli("directory sync domain")?;
        node.cli("directory test domain")?;

        let group = format!("CN=Pre-Windows 2000 Compatible Access,CN=Builtin,{DOMAIN_DN}");
        samba.modify(&format!("dn: {group}\nchangetype: modify\ndelete: member\n"))?;
        // A connection keeps the rights that it was opened with, and new settings replace all connections.
        let mut changed = settings.clone();
        changed["groups"] = json!({});
        api.patch(DIRECTORY, &json!({"settings": changed}))?;
        node.cli("directory sync domain")?;
        let alice = api.get(&format!("/api/v1/users/alice@{DOMAIN}"))?;
        ensure!(alice["disabled_in_directory"] == true, "{alice}");

        for asked in [json!({}), json!({"user": "alice"})] {
            let tested = api.post(&format!("{DIRECTORY}/test"), &asked)?;
            let steps = tested["steps"].as_array().context("no steps")?;
            let failed = steps.iter().find(|step| step["outcome"] == "failed");
            ensure!(failed.is_some_and(|it| it.to_string().contains(PERMISSION)), "{tested}");
        }
        ensure!(api.get(DIRECTORY)?["warnings"].to_string().contains(PERMISSION));
        cluster.wait_for_log(r#"rule="directory_unreadable""#)
    });
}
