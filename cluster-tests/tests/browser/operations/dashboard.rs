//! What the home page says, and what an outage would do.

use anyhow::{Result, ensure};
use cluster_tests::{limits, otp, risky_logins, wait};
use serde_json::json;

use super::{Company, comes_to_show};
use crate::harness::{Browser, Stage};

pub fn of_the_helpdesk(stage: &mut Stage) -> Result<()> {
    stage.open_as("helpdesk", "/")?;
    stage.see("Find a user")?;
    stage.lacks("Recent events")?;
    for path in ["/cluster", "/cluster/live", "/outages", "/backups", "/alerts"] {
        ensure!(stage.get(path)?.status == 403, "the helpdesk may open {path}");
    }
    let tiles = stage.texts(".home-tile span")?;
    ensure!(tiles == ["Locked users", "Without a factor"], "{tiles:?}");
    Ok(())
}

pub fn each_number_is_its_list(browser: &Browser, company: &mut Company) -> Result<()> {
    // The README's picture shows Home as it looks after the setup.
    browser.click("Hide in this browser")?;
    for days in [7, 14, 30] {
        let within = company
            .rejected
            .iter()
            .filter(|(day, _)| day + days > otp::now_s() / 86_400);
        let rejected: usize = within.map(|(_, rejected)| rejected).sum();
        wait::until_ok("the statistics", limits::PAGE, || {
            browser.click(&format!("{days} days"))?;
            let shown = browser.texts(".home-totals .rejected strong")?;
            ensure!(
                shown == [rejected.to_string()],
                "{shown:?} in {days} days, not {rejected}"
            );
            Ok(())
        })?;
    }
    comes_to_show(browser, "/", "Logins work at all sites")?;
    let warnings = browser.texts(".home-headline li, .home-tasks .warning")?;
    ensure!(warnings.is_empty(), "a healthy cluster warns: {warnings:?}");
    browser.picture_of_top("dashboard", 800)?;
    let links = numbers(browser, ".home-totals a, .home-shares a")?;
    ensure!(links.len() >= 6, "totals, methods or reasons are missing: {links:?}");
    // Neither page has counted this one, whenever the lists are opened.
    company.login(&company.people[1], "", &company.people[1].wrong_code(1))?;
    lead_to_as_many_records(browser, links)
}

pub fn ratings_are_their_lists(browser: &Browser, company: &mut Company) -> Result<()> {
    browser.open("/")?;
    browser.lacks("Logins by risk")?;
    risky_logins::play(&company.cluster, "office-vpn")?;
    wait::until_ok("the statistics", limits::PAGE, || {
        browser.open("/")?;
        let shown = browser.texts(".home-risk strong")?;
        ensure!(shown == ["3", "2", "0", "1", "2", "1"], "{shown:?}");
        Ok(())
    })?;
    browser.see("Password spraying")?;
    browser.see(risky_logins::SPRAYING_ADDRESS)?;
    browser.inspect("dashboard-risk")?;
    lead_to_as_many_records(browser, numbers(browser, ".home-risk a")?)?;
    let usual = json!({"application": cluster_tests::users::APPLICATION});
    company
        .cluster
        .api()?
        .patch("/api/v1/clients/office-vpn?allow_lockout=true", &usual)
        .map(drop)
}

fn lead_to_as_many_records(browser: &Browser, links: Vec<(String, String)>) -> Result<()> {
    for (number, address) in links {
        browser.open(&address)?;
        let count = browser.texts("#count")?.concat();
        ensure!(
            count.starts_with(&format!("{number} record")),
            "{number} leads to {count}: {address}"
        );
    }
    Ok(())
}

pub fn tiles_are_their_lists(browser: &Browser) -> Result<()> {
    browser.open("/")?;
    let tiles = numbers(browser, ".home-tile")?;
    ensure!(tiles.len() == 5, "{tiles:?}");
    for (number, address) in tiles {
        browser.open(&address)?;
        let rows = browser.texts("tbody tr")?.len();
        ensure!(rows.to_string() == number, "{number} leads to {rows} rows: {address}");
    }
    Ok(())
}

/// The number in each of these links, and where it leads.
fn numbers(browser: &Browser, selector: &str) -> Result<Vec<(String, String)>> {
    let script = "return [...document.querySelectorAll(arguments[0])]
        .map((link) => [link.querySelector('strong').textContent, link.href])";
    Ok(serde_json::from_value(browser.script(script, json!([selector]))?)?)
}

pub fn outages_name_the_stranded(browser: &Browser, _: &mut Company) -> Result<()> {
    browser.open("/")?;
    browser.click("Simulate an outage")?;
    for spare in ["Zurich", "sms-germany"] {
        browser.click(spare)?;
        browser.see("No users would be locked out.")?;
    }
    for (failing, stranded) in [("staff", "p1@example.org"), ("sms-worldwide", "lucia.roma")] {
        browser.click(failing)?;
        browser.see("1 user would be unable to log in.")?;
        browser.see(stranded)?;
        let file = browser.get(&browser.href("Export")?)?.body;
        ensure!(file.lines().count() == 2 && file.contains(stranded), "{file}");
    }
    browser.picture("outages")?;
    browser.inspect("outages")
}

pub fn a_rise_names_the_change_before_it(browser: &Browser, company: &mut Company) -> Result<()> {
    let api = company.cluster.api()?;
    api.add_application("hardware", &["yubikey"])?;
    let rule = json!({"name": "hardware-only", "when": {"client": "remote-desktop"}, "application": "hardware"});
    api.post("/api/v1/rules?allow_lockout=true", &rule)?;
    for person in &company.people {
        ensure!(
            !company.login(person, "", &otp::code(&person.seed, otp::timestep() + 1))?,
            "the rule does nothing"
        );
    }
    api.add_application("afterwards", &["password"])?;
    // The company has logins in the previous week only when the guide's pictures are taken.
    comes_to_show(browser, "/", "logins are failing")?;
    browser.lacks("the usual 0%")?;
    let changes = browser.texts(".home-rise tbody tr")?;
    ensure!(
        changes.first().is_some_and(|last| last.contains("hardware-only")),
        "{changes:?}"
    );
    ensure!(
        !changes.concat().contains("lucia.roma"),
        "a user is no configuration: {changes:?}"
    );
    api.ask("DELETE", "/api/v1/rules/hardware-only", None).map(drop)
}

pub fn what_fails_at_another_node_is_named(browser: &Browser, company: &mut Company) -> Result<()> {
    company.provider.stop();
    company.controller.kill();
    let elsewhere = company.cluster.nodes[1].api();
    elsewhere.post(
        "/api/v1/gateways/sms-germany/test",
        &json!({"address": "+491712345678"}),
    )?;
    elsewhere.ask("POST", "/api/v1/directories/staff/sync", Some(&json!({})))?;
    comes_to_show(
        browser,
        &company.url(0, "/"),
        "The message gateway sms-germany is not delivering",
    )?;
    let top = browser.texts(".home-headline h2")?;
    ensure!(top == ["The directory staff is not responding"], "{top:?}");
    ensure!(browser.texts(".home-first")?.concat().contains("Since "));
    browser.inspect("dashboard-broken")?;
    // Neither a login nor a reload is needed.
    company.controller.start_again()?;
    cluster_tests::wait::until_true("the alarm to clear", cluster_tests::limits::VOTER, || {
        Ok(!browser.text()?.contains("The directory staff"))
    })
}
