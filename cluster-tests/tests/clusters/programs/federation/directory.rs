//! Sessions and grants follow a user's directory, without a synchronisation and without groups.

use anyhow::Result;
use cluster_tests::http::Browser;
use cluster_tests::with_cluster;
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::{Value, json};

use super::relying_party::{CALLBACK, RelyingParty};
use super::site::{PASSWORD_ONLY, Site};

const OFFLINE: [(&str, &str); 1] = [("scope", "openid offline_access")];
const NEW: &str = "a better passphrase 7";

#[test]
fn a_new_password_and_a_deletion_in_the_directory_end_sessions_and_grants() {
    with_cluster(1, |cluster| {
        let site = Site::create(&cluster.nodes[0])?;
        let (authority, mut slapd) = Slapd::with_authority()?;
        slapd.add(&["anna", "ben", "carl"].map(|name| person(name, "")).concat())?;
        let settings = json!({
            "controllers": [format!("ldaps://{}", slapd.tls_address())], "ca_pem": authority.pem, "base": SUFFIX,
            "account": SERVICE, "account_password": SERVICE_PASSWORD, "sync_every_s": 0,
        });
        site.node.api().add_directory("office", "example.org", &settings)?;
        site.node.cli("directory set office --max-age-s 0")?;
        let app = RelyingParty::create(&site, "mail", &format!("{PASSWORD_ONLY} --offline-days 365"))?;
        let sign_in = |browser: &mut Browser, name: &str| -> Result<Value> {
            let page = app.authorize(browser, &OFFLINE)?;
            let callback = browser.enter(&page, &format!("{name}@example.org"), PASSWORD)?;
            let tokens = app.redeem(&callback.sent_to(CALLBACK)?, &[])?.json(200)?;
            app.refresh(&tokens)?.json(200)
        };
        let bens_browser = &mut site.browser();
        let anna = sign_in(&mut site.browser(), "anna")?;
        let ben = sign_in(bens_browser, "ben")?;
        let carl = sign_in(&mut site.browser(), "carl")?;

        let change = format!("changetype: modify\nreplace: userPassword\nuserPassword: {NEW}\n");
        slapd.modify(&format!("dn: uid=anna,ou=people,{SUFFIX}\n{change}"))?;
        app.refresh(&anna)?.fails(400, "invalid_grant")?;

        slapd.modify(&format!("dn: uid=ben,ou=people,{SUFFIX}\nchangetype: delete\n"))?;
        anyhow::ensure!(app.authorize(bens_browser, &OFFLINE)?.is_question());

        slapd.kill();
        app.has_lost(&ben)?;
        app.refresh(&carl)?.fails(503, "temporarily_unavailable")
    });
}
