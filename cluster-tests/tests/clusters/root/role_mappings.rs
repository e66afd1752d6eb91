//! Roles that follow groups in Active Directory.

use crate::programs::role_mappings::{expect, membership, no_role};
use anyhow::ensure;
use cluster_tests::with_cluster;
use quorate_directories::{
    ADMINISTRATOR, ADMINISTRATOR_PASSWORD, Authority, DOMAIN, DOMAIN_DN, PASSWORD, Samba, account, security_group,
};
use serde_json::json;

#[test]
fn a_role_follows_a_nested_group_in_active_directory() {
    with_cluster(1, |cluster| {
        let authority = Authority::new("Example CA")?;
        let samba = Samba::start(&authority.certify(&["127.0.0.1"])?)?;
        samba.add(&account("alice", PASSWORD, ""))?;
        samba.add(&security_group("Night-Shift", &["alice"]))?;
        samba.add(&security_group("MFA-Admins", &["Night-Shift"]))?;
        let settings = json!({
            "kind": "active_directory", "controllers": [format!("ldaps://{}", samba.tls_address()?)], "base": DOMAIN_DN,
            "account": ADMINISTRATOR, "account_password": ADMINISTRATOR_PASSWORD, "ca_pem": authority.pem,
            "groups": {}, "sync_every_s": 0,
        });
        cluster.api()?.add_directory("domain", DOMAIN, &settings)?;
        let (node, alice) = (&cluster.nodes[0], format!("alice@{DOMAIN}"));
        let dn = |name: &str| format!("CN={name},CN=Users,{DOMAIN_DN}");
        node.cli("directory sync domain")?;
        let created = node.cli_json("role-mapping create admins --directory domain --group mfa-admins --role admin")?;
        ensure!(created["group"] == dn("MFA-Admins"), "{created}");
        let admin = json!(["admin", null, ["admins"]]);
        expect(cluster, &alice, &admin)?;

        samba.modify(&membership("delete", &dn("Night-Shift"), &dn("alice")))?;
        node.cli("directory sync domain")?;
        expect(cluster, &alice, &no_role())?;
        samba.modify(&membership("add", &dn("Night-Shift"), &dn("alice")))?;
        node.radclient(&alice, PASSWORD, None)?;
        expect(cluster, &alice, &admin)
    });
}
