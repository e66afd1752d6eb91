//! A web application behind nginx, at a site that has lost the other nodes.

use anyhow::{Result, ensure};
use cluster_tests::cluster::{ACCEPTED, audit};
use serde_json::json;

use super::arrives;
use super::wiki::{Proxy, Wiki};
use crate::portal::{Portal, play_on_three_nodes};

#[test]
fn at_an_isolated_site() {
    play_on_three_nodes(pass_and_passkey);
}

fn pass_and_passkey(portal: &mut Portal) -> Result<()> {
    let application = json!({"factors": [["password"], ["totp", "passkey"]]});
    let wiki = Wiki::behind(Proxy::Nginx, portal, "payroll", application)?;
    portal.cli("client set payroll --isolation-nodes n1")?;
    portal.authenticator()?;
    portal.newcomer("isa.lund")?;
    portal.enter_as_newcomer("isa.lund")?;
    portal.click("Add a passkey")?;
    portal.see("The passkey was saved")?;
    let sign_in = |portal: &Portal| {
        portal.open(&wiki.url)?;
        portal.click("Use a passkey")?;
        arrives(portal, "isa.lund")
    };
    sign_in(portal)?;
    let site = portal.api()?;
    site.until_allowed("n1")?;

    portal.cluster.nodes[1].kill()?;
    portal.cluster.nodes[2].kill()?;
    site.until_isolated()?;
    // Starts a balancer for the remaining node. The old one could use up a request's retries on the two dead nodes.
    portal.come_from("198.18.1.1")?;
    portal.open(&wiki.at("/with-the-old-pass"))?;
    arrives(portal, "isa.lund")?;
    portal.devtools("Network.clearBrowserCookies", json!({}))?;
    sign_in(portal)?;

    portal.revive()?;
    site.until_returned()?;
    let mut records = audit(&portal.api()?, "isa.lund")?;
    records.retain(|record| record["kind"] == ACCEPTED && record["isolated"].is_object());
    ensure!(records.len() == 1 && records[0]["client"] == "payroll", "{records:?}");
    // The session has ended with the isolation, and the passkey still works.
    sign_in(portal)
}
