//! The seeded administrator of OpenLDAP, who also hides the unique IDs of groups.

use anyhow::Result;
use cluster_tests::with_cluster;
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use serde_json::json;

use crate::support::directory_administrator::{Scene, Schema, Server, run};

#[test]
fn reorganising_openldap_changes_no_access_silently() {
    with_cluster(1, |cluster| {
        let (authority, mut slapd) = Slapd::with_authority()?;
        slapd.hide("filter=(description=hidden-id) attrs=entryUUID")?;
        let schema = Schema {
            suffix: SUFFIX,
            group_class: "groupOfNames",
            login_attribute: "uid",
            user_lines: format!("objectClass: inetOrgPerson\nsn: Example\nuserPassword: {PASSWORD}\n"),
        };
        let settings = json!({
            "kind": "ldap", "controllers": [format!("ldaps://{}", slapd.tls_address())],
            "account": SERVICE, "account_password": SERVICE_PASSWORD, "ca_pem": authority.pem,
        });
        run(cluster, &slapd, schema, settings)
    });
}

impl Server for Slapd {
    const HIDES_GROUP_IDS: bool = true;

    fn apply(&self, ldif: &str) -> Result<()> {
        self.modify(ldif)
    }

    fn without_permission(&self, scene: &Scene<'_>, meanwhile: impl FnOnce() -> Result<()>) -> Result<()> {
        let mark = |verb: &str| {
            let change = format!("changetype: modify\n{verb}: description\ndescription: hidden-id\n");
            let changes = scene.groups.iter().map(|dn| format!("dn: {dn}\n{change}\n"));
            self.modify(&String::from_iter(changes))
        };
        mark("add")?;
        meanwhile()?;
        mark("delete")
    }
}
