//! Logins from new places: notices to users, trips, and what the helpdesk sees and corrects.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Person, cluster::SECRET, limits, radclient, rsyslog::Rsyslog, users::PASSWORD, wait, wire};
use serde_json::{Value, json};

use super::{Portal, play, play_on_three_nodes};
use crate::sign_in::{answer, enter};

#[test]
fn a_report_and_a_false_alarm() {
    play_on_three_nodes(report_and_false_alarm);
}

#[test]
fn trips_and_policies_decide_about_notices() {
    play(trips_and_policies);
}

// Addresses of research networks, which stay in their countries. They only appear as values in requests.
const GERMANY: &str = "129.13.0.1";
const ITALY: &str = "131.114.0.1";
const JAPAN: &str = "133.11.0.1";
const PORTUGAL: &str = "193.136.0.1";
const SPAIN: &str = "150.214.0.1";
const SWEDEN: &str = "130.237.0.1";

const VPN: &str = "127.0.0.77";

fn report_and_false_alarm(portal: &mut Portal) -> Result<()> {
    let (mut person, url) = (portal.person("vasco")?, portal.url_for("travel"));
    // One token has only two unused codes at a time.
    let mut spare = Person::with_seed("vasco", [7; 20]);
    portal.api()?.add_totp("vasco", &[7; 20])?;
    portal.reach_at("vasco", "+491715550101")?;
    portal.reach_at("vasco", "vasco@example.org")?;
    let syslog = Rsyslog::started()?;
    portal.cli(&format!(
        "syslog-profile create travel --address {} --transport tcp",
        syslog.address
    ))?;
    portal.cli("risk-policy create travel --mode enforce")?;
    portal.cli("application create travel --factor password --factor totp --risk-policy travel")?;
    portal.cli(&format!(
        "portal create travel --url {url} --application travel --syslog-profile travel"
    ))?;
    for address in [GERMANY, PORTUGAL] {
        enter_from(portal, address, &url)?;
        answer(portal, "Code", &person.code())?;
        portal.see("Recent sign-ins")?;
    }
    let notice = portal.inbox.next("vasco@example.org")?;
    for part in ["Place: Portugal (193.136.0.1)", "Browser: Chrome", "App: travel"] {
        ensure!(notice.text.contains(part), "{notice:?}");
    }
    ensure!(portal.inbox.all("+491715550101")?.is_empty());

    enter_from(portal, GERMANY, &notice.link()?)?;
    answer(portal, "Code", &spare.code())?;
    portal.see("Portugal · 193.136.0.1")?;
    portal.look("new-login")?;
    ensure!(!portal.cli("user risk vasco")?.contains("reported"));
    portal.click_and_confirm("This was not me")?;
    portal.see("Your helpdesk has been notified")?;
    ensure!(portal.cli("user risk vasco")?.contains("reported"));

    enter_from(portal, JAPAN, &url)?;
    portal.see("Check your name and password")?;
    the_audit_explains(portal)?;
    syslog_explains(&syslog)?;
    the_helpdesk_clears(portal)?;
    enter_from(portal, JAPAN, &url)?;
    portal.fill("Code", "0")
}

/// Enters the name and password in a browser without cookies.
fn enter_from(portal: &mut Portal, address: &str, url: &str) -> Result<()> {
    portal.forget_cookies()?;
    portal.come_from(address)?;
    portal.open(url)?;
    enter(portal, "vasco", PASSWORD)
}

fn the_audit_explains(portal: &Portal) -> Result<()> {
    let listed: Vec<Value> = serde_json::from_str(&portal.cli("audit list --user vasco --risk high --json")?)?;
    ensure!(listed.len() == 1, "{listed:?}");
    let risk = &listed[0]["risk"];
    ensure!(risk["level"] == "high" && risk["action"] == "refused", "{risk}");
    let mut signals = risk["signals"].as_array().into_iter().flatten();
    let country = signals
        .find(|it| it["signal"] == "new_country")
        .context("no new country")?;
    ensure!(country["message"]["text"] == "First login from Japan" && country["points"].as_u64() > Some(0));
    let shown = portal.cli(&format!("audit show {}", listed[0]["seq"]))?;
    ensure!(shown.contains("First login from Japan"), "{shown}");
    Ok(())
}

fn syslog_explains(syslog: &Rsyslog) -> Result<()> {
    let message = wait::until_ok("the rating in syslog", limits::PAGE, || {
        let mut arrived = syslog.arrived()?.into_iter();
        arrived
            .find(|it| it["data"]["risk_level"] == "high")
            .context("no High login")
    })?;
    ensure!(
        message["data"]["risk_signals"].to_string().contains("new_country:"),
        "{message}"
    );
    ensure!(
        message["text"].to_string().contains("; First login from Japan"),
        "{message}"
    );
    Ok(())
}

fn the_helpdesk_clears(portal: &Portal) -> Result<()> {
    portal.open_at(portal.cluster.leader()?, "/sign-in")?;
    portal.open_as("auditor", "/audit?user=vasco&risk=high")?;
    ensure!(
        portal
            .get(&portal.href("Export as CSV")?)?
            .body
            .contains("First login from Japan")
    );
    portal.click(portal.texts(".rating summary")?.first().context("no rating")?)?;
    portal.see("First login from Japan")?;
    portal.lacks("Portugal")?;
    portal.inspect("risk-audit")?;
    portal.language("it")?;
    portal.open("/search?q=vasco")?;
    portal.see("Primo accesso da questo paese: Giappone")?;
    portal.lacks("Annulla il falso allarme")?;
    portal.language("en")?;
    portal.open_as("helpdesk", "/search?q=vasco")?;
    portal.click("Step by step")?;
    portal.see("First login from Japan")?;
    portal.inspect("risk-story")?;
    portal.click_and_confirm("Clear false alarm")?;
    portal.see("Not rated High until")?;
    portal.see("This no longer applies")?;
    announce(portal, "Japan", 3)?;
    portal.see("Japan, from")?;
    portal.see("Portugal · 193.136.0.1")?;
    portal.inspect("risk-profile")?;
    portal.click("Cancel trip")?;
    portal.see("The trip was cancelled")?;
    portal.cluster.converged()
}

fn announce(portal: &Portal, country: &str, days: u32) -> Result<()> {
    portal.click("Announce a trip")?;
    portal.choose("Country", country)?;
    save_trip(portal, days)
}

fn save_trip(portal: &Portal, days: u32) -> Result<()> {
    let script = "return new Date(Date.now() + arguments[0] * 864e5).toISOString().slice(0, 10)";
    let last_day = portal.script(script, json!([days]))?;
    portal.fill("Last day", last_day.as_str().context("no day")?)?;
    portal.click("Save")
}

fn trips_and_policies(portal: &mut Portal) -> Result<()> {
    let mut person = portal.person("zelia")?;
    portal.cli("risk-policy create roaming")?;
    portal.cli("application create roaming --factor password --risk-policy roaming")?;
    let client = json!({"name": "roaming", "networks": [VPN], "secret": SECRET, "application": "roaming"});
    portal.api()?.post("/api/v1/clients", &client)?;
    portal.enter(&mut person)?;
    portal.reach_at("zelia", "+491715550102")?;
    announce(portal, "Portugal", 200)?;
    portal.see("more than 120 days from now")?;
    portal.look("trip")?;
    save_trip(portal, 7)?;
    portal.see("Portugal, from")?;
    portal.look("my-trip")?;

    // A node sends notices in order, so one for any of these logins would arrive before the expected one.
    ensure!(is_accepted(portal, GERMANY, PASSWORD)? && is_accepted(portal, ITALY, PASSWORD)?);
    portal.cli("risk-policy change roaming --mode enforce --notify false")?;
    ensure!(is_accepted(portal, SWEDEN, PASSWORD)?);
    portal.cli("risk-policy change roaming --notify true")?;
    ensure!(is_accepted(portal, PORTUGAL, PASSWORD)? && !is_accepted(portal, JAPAN, "wrong")?);
    ensure!(
        portal
            .cli("user trip zelia --to es,fr --until 2d")?
            .contains("Spain, France")
    );
    portal.click("Cancel trip")?;
    portal.see("The trip was cancelled")?;
    ensure!(is_accepted(portal, SPAIN, PASSWORD)?);
    let notice = portal.inbox.next("+491715550102")?;
    ensure!(
        notice.text.contains("Spain (150.214.0.1). Not you? https://"),
        "{notice:?}"
    );
    Ok(())
}

fn is_accepted(portal: &Portal, address: &str, password: &str) -> Result<bool> {
    portal.cluster.converged()?;
    let attributes = format!(
        "User-Name = zelia\nUser-Password = \"{password}\"\nCalling-Station-Id = \"{address}\"\n\
         Packet-Src-IP-Address = {VPN}\nMessage-Authenticator = 0x00\n"
    );
    let reply = radclient::send(
        portal.cluster.servers_from(0)[0],
        radclient::Habits::default(),
        &attributes,
    )?;
    Ok(reply.context("no reply")?.code == wire::ACCESS_ACCEPT)
}
