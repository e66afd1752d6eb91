//! Users of a child domain: their synchronisation, and an outage of their server.

use anyhow::ensure;
use cluster_tests::radclient::{self, Habits};
use cluster_tests::{Expect, cluster::audit_of, limits, otp, wait, with_cluster};
use quorate_directories::{PASSWORD, SUFFIX, Slapd};
use serde_json::json;

const ANNA: &str = "c1@example.org";

#[test]
fn users_of_a_child_domain_outlast_a_synchronisation_and_an_outage() {
    with_cluster(1, |cluster| {
        let (authority, root) = Slapd::with_authority()?;
        let mut child = Slapd::start(&authority.certify(&["127.0.0.1"])?)?;
        root.add_people("r", 3)?;
        child.add_people("c", 3)?;
        root.refer("child", &[format!("ldap://{}/{SUFFIX}", child.address())])?;
        let (api, node) = (cluster.api()?, &cluster.nodes[0]);
        crate::programs::directory::create(&api, "office", "example.org", &authority, &[&root])?;
        node.cli("directory set office --referrals --groups --nested-groups=false")?;
        api.get("/api/v1/directories/office")?["settings"]["groups"].must_have(json!({"nested": false}))?;
        node.cli("directory remember-passwords office --hours 1")?;
        node.radclient(ANNA, PASSWORD, None)?;
        api.add_totp(ANNA, &[9; 20])?;
        let sync = || api.post("/api/v1/directories/office/sync", &json!({}));
        sync()?.must_have(json!({"seen": 6, "created": 5, "gone": 0}))?;
        let challenge = node.radclient(ANNA, PASSWORD, None)?;
        let code = otp::code(&[9; 20], otp::timestep());
        ensure!(node.radclient(ANNA, &code, Some(challenge.state()?))?.code == 2);

        child.kill();
        let hasty = Habits {
            timeout_s: 1,
            ..Habits::default()
        };
        let request =
            format!("User-Name = \"c2@example.org\", User-Password = \"{PASSWORD}\", Message-Authenticator = 0x00");
        ensure!(radclient::send(node.radius, hasty, &request)?.is_none());
        node.radclient(ANNA, PASSWORD, None)?.state()?;
        let server = child.address().to_string();
        node.cli("directory show office")?
            .must_have([&*server, "(referral)", "connection failed"])?;
        root.modify(&format!("dn: uid=r3,ou=people,{SUFFIX}\nchangetype: delete\n"))?;
        let failed = api.ask("POST", "/api/v1/directories/office/sync", Some(&json!({})))?;
        failed.body.to_string().must_have([&*server])?;
        ensure!(audit_of(&api, "reason=wrong_password")?.is_empty());
        for (name, is_gone) in [("r3", true), ("c2", false)] {
            let user = api.get(&format!("/api/v1/users/{name}@example.org"))?;
            ensure!((user["disabled_in_directory"] == true) == is_gone, "{user}");
        }
        // The root's answer is final for its own users, and for names that were never found elsewhere.
        root.modify(&format!("dn: uid=r2,ou=people,{SUFFIX}\nchangetype: delete\n"))?;
        for name in ["r2@example.org", "invented@example.org"] {
            ensure!(node.radclient(name, PASSWORD, None)?.code == 3, "{name}");
        }

        child.start_again()?;
        child.modify(&format!("dn: uid=c3,ou=people,{SUFFIX}\nchangetype: delete\n"))?;
        let report = wait::until_ok("the child to be asked again", limits::READY, sync)?;
        report.must_have(json!({"seen": 3}))?;
        let user = api.get("/api/v1/users/c3@example.org")?;
        user.must_have(json!({"disabled_in_directory": true}))
    });
}
