//! A portal from its creation in the console to the pages that turn people away.

use anyhow::{Result, ensure};
use cluster_tests::{limits::READY, rsyslog::Rsyslog, wait};

use super::{Portal, play, play_on_three_nodes};

#[test]
fn made_in_the_console_open_to_one_network() {
    play_on_three_nodes(restricted);
}

#[test]
fn the_helpdesk_explains_and_ends_a_passwordless_lock() {
    play(passwordless_lock);
}

fn restricted(portal: &mut Portal) -> Result<()> {
    portal.open_at(0, "/sign-in")?;
    // Its name keeps it from becoming the portal to which the messages of other scenarios link.
    let (url, console) = (portal.url_for("visitors"), portal.second("admin")?);
    console.open("/geo-profiles/new")?;
    console.fill("Name", "campus")?;
    console.fill("Allow list", "UK")?;
    console.click("Add")?;
    console.see("is not a country, region or network")?;
    console.fill("Allow list", "192.0.2.0/24")?;
    console.click("Add")?;
    console.fill("Address", "192.0.2.9")?;
    console.click("Test")?;
    ensure!(console.texts(".notice.good dd")? == ["Unknown", "192.0.2.0/24"]);
    console.inspect("geo-profile")?;
    let logs = Rsyslog::started()?;
    console.open("/syslog-profiles/new")?;
    console.fill("Name", "soc")?;
    console.fill("Address", &logs.address.to_string())?;
    console.choose("Protocol", "TCP")?;
    console.click("Add")?;
    let syslog = console.path()?;
    console.open("/portals/new")?;
    console.choose("Syslog profile", "soc")?;
    console.fill("Name", "visitors")?;
    console.fill("Address", &url)?;
    console.fill("Helpdesk contact", "+41 44 555 01 00")?;
    console.choose("Geographic profile", "campus")?;
    console.click("Add")?;
    // The balancer's certificate is self-signed.
    console.see("without a trusted certificate")?;
    console.inspect("portal-untrusted")?;
    console.click("Save anyway")?;
    console.see("Saved.")?;
    portal.cluster.converged()?;

    for status in ["403", "404", "503"] {
        portal.tolerate(status);
    }
    portal.open(&format!("{url}/people"))?;
    portal.see("Not available from your location")?;
    portal.see("+41 44 555 01 00")?;
    portal.look("portal-refused")?;
    portal.lacks("Deutsch")?;
    portal.click("Language")?;
    portal.look("portal-languages")?;
    portal.click("Deutsch")?;
    portal.see("Von hier nicht erreichbar")?;
    portal.click("Sprache")?;
    portal.click("English")?;
    wait::until_ok("the record", READY, || {
        console.reload()?;
        ensure!(console.text()?.contains("Visitor denied by location"));
        Ok(())
    })?;
    console.inspect("portal-settings")?;
    console.open(&syslog)?;
    console.inspect("syslog-profile")?;
    console.finish()?;

    portal.come_from("192.0.2.9")?;
    portal.kill_a_node()?;
    portal.click("Try again")?;
    portal.see("This page does not exist.")?;
    portal.look("portal-not-found")?;
    portal.click("Go to the home page")?;
    ensure!(portal.path()?.starts_with("/sign-in"));
    portal.newcomer("vera.visitor")?;
    crate::sign_in::enter(portal, "vera.visitor", cluster_tests::users::PASSWORD)?;
    wait::until("the sign-in at the syslog server", READY, || {
        logs.arrived()
            .ok()?
            .into_iter()
            .find(|one| one["id"] == "login_accepted")
    })?;
    portal.quorate(&["portal", "disable", "visitors"])?;
    portal.reload()?;
    portal.see("Currently unavailable")?;
    portal.look("portal-closed")?;
    portal.quorate(&["portal", "delete", "visitors"])?;
    portal.quorate(&["syslog-profile", "delete", "soc"]).map(drop)
}

fn passwordless_lock(portal: &mut Portal) -> Result<()> {
    let (url, user) = (portal.url_for("workshop"), portal.person("vera.stein")?);
    portal.quorate(&["application", "create", "workshop", "--factor", "totp"])?;
    portal.cli(&format!("portal create workshop --url {url} --application workshop"))?;
    portal.cluster.converged()?;
    for attempt in 0..5 {
        portal.open(&format!("{url}/sign-in"))?;
        portal.fill("User name", &user.name)?;
        portal.fill("Code", &user.wrong_code(attempt))?;
        portal.click("Sign in")?;
    }
    portal.open_at(0, "/sign-in")?;
    let console = portal.second("helpdesk")?;
    console.open("/people/vera.stein")?;
    console.see("Passwordless sign-in is locked until")?;
    console.see("have a separate lockout")?;
    console.inspect("passwordless-lock")?;
    console.click("Unlock")?;
    console.see("Not locked.")?;
    console.finish()
}
