//! What is seen of one node, and done to it, from another.

use std::fs;

use anyhow::{Result, ensure};
use cluster_tests::load::Load;
use cluster_tests::{limits, users, wait};
use serde_json::json;

use super::{Company, comes_to_show, dashboard};
use crate::harness::Browser;

pub fn a_follower_has_the_leader_hand_over(browser: &Browser, company: &mut Company) -> Result<()> {
    let cluster = &company.cluster;
    let guests = users::import(&cluster.api()?, "guest", 200)?;
    let (leader, term) = (cluster.leader()?, cluster.nodes[0].status()?["term"].as_u64());
    browser.open(&company.url((leader + 1) % 3, "/cluster"))?;
    browser.see(&format!("{} is the leader", cluster.nodes[leader].name))?;
    cluster.converged()?;
    let load = Load::start(cluster.servers(), cluster.sources.passcode, guests, 5);

    load.wait_for_accepts(5)?;
    browser.click("Transfer leadership")?;
    browser.see(&format!("{} has transferred leadership.", cluster.nodes[leader].name))?;
    let successor = &cluster.nodes[cluster.leader()?];
    ensure!(successor.status()?["term"].as_u64() > term, "there was no election");
    browser.see(&format!("{} is the leader", successor.name))?;

    // Without a reload, the page comes to show later logins, and that all nodes have their records.
    load.wait_for_accepts(5)?;
    let lost = load.stop()?.lost;
    ensure!(lost.is_empty(), "lost: {lost:?}");
    cluster.converged()?;
    browser.see(&format!(
        "the same hash for all {} records",
        grouped(&successor.status()?["audit"]["records"])
    ))?;
    let after_the_mark = "const mark = document.querySelector('.chart-mark').x1.baseVal.value;
        return [...document.querySelectorAll('rect.accepted')]
            .some((bar) => bar.x.baseVal.value > mark && bar.height.baseVal.value > 0)";
    ensure!(
        browser.script(after_the_mark, json!([]))? == true,
        "no login is drawn after the hand-over"
    );
    let heads = browser.texts(".cluster-head")?;
    ensure!(
        heads.len() == 3 && heads.iter().all(|head| *head == heads[0]),
        "{heads:?}"
    );
    browser.picture("cluster")?;

    let previous = &cluster.nodes[leader];
    browser.open(&company.url((leader + 1) % 3, &format!("/cluster/nodes/{}", previous.id()?)))?;
    browser.click("Make leader")?;
    browser.see(&format!("{} is the leader", previous.name))?;
    ensure!(cluster.leader()? == leader, "the chosen node does not lead");
    Ok(())
}

/// A number below a million, as English pages write it.
fn grouped(number: &serde_json::Value) -> String {
    match number.as_u64().unwrap_or_default() {
        small @ ..1_000 => small.to_string(),
        large => format!("{},{:03}", large / 1_000, large % 1_000),
    }
}

pub fn a_downloaded_backup_is_whole(browser: &Browser, company: &mut Company) -> Result<()> {
    let folder = tempfile::tempdir()?;
    comes_to_show(browser, &company.url(0, "/backups"), "Up to date")?;
    browser.inspect("backups")?;
    browser.devtools(
        "Page.setDownloadBehavior",
        json!({"behavior": "allow", "downloadPath": folder.path()}),
    )?;
    browser.click("Download a backup")?;
    let file = wait::until("the download", limits::PAGE, || {
        let mut files = fs::read_dir(folder.path()).ok()?.flatten().map(|entry| entry.path());
        files.find(|file| file.extension() == Some("backup".as_ref()))
    })?;
    company.cluster.nodes[1]
        .quorate(&["backup", "verify", &file.to_string_lossy()])
        .map(drop)
}

pub fn a_node_is_drained_from_another_and_returns(browser: &Browser, company: &mut Company) -> Result<()> {
    company.sign_in(browser)?;
    let node = &company.cluster.nodes[1];
    comes_to_show(
        browser,
        &company.url(0, &format!("/cluster/nodes/{}", node.id()?)),
        "Drain",
    )?;
    browser.click("Drain")?;
    browser.see("Node mfa-2 is out of service")?;
    ensure!(node.api().status("GET", "/readyz")? == 503);
    browser.click("Return to service")?;
    browser.see("mfa-2 is back in service.")?;
    node.ready()
}

pub fn a_node_is_demoted_and_promoted_again(browser: &Browser, company: &mut Company) -> Result<()> {
    company.sign_in(browser)?;
    let address = company.url(0, &format!("/cluster/nodes/{}", company.cluster.nodes[2].id()?));
    comes_to_show(browser, &address, "Demote to replica")?;
    let warnings = browser.html()?.matches("Fewer than three voters will remain").count();
    ensure!(
        warnings == 2,
        "a demotion and a removal warn, but there are {warnings} warnings"
    );
    browser.click_and_confirm("Demote to replica")?;
    browser.see("mfa-3 is now a replica.")?;
    browser.see("One more node failure will stop logins.")?;
    browser.see("Promote a replica or add a node until the cluster has three voters.")?;
    comes_to_show(browser, &address, "Promote to voter")?;
    browser.click_and_confirm("Promote to voter")?;
    browser.see("mfa-3 is now a voter.")?;
    company.cluster.until_voter(2)
}

fn restart(browser: &Browser, node: &str) -> Result<()> {
    browser.open("/cluster?paused=1")?;
    browser.click(node)?;
    browser.click_and_confirm("Restart")
}

pub fn a_restart_reads_the_configuration_again(browser: &Browser, company: &mut Company) -> Result<()> {
    company.sign_in(browser)?;
    let node = &mut company.cluster.nodes[0];
    fs::write(node.config_file(), "not = [valid")?;
    restart(browser, "mfa-1")?;
    browser.see("The node was not restarted, because it would fail to start")?;

    node.sections += "\n[[alert]]\nrule = \"quorum_lost\"\n";
    node.write_config()?;
    restart(browser, "mfa-1")?;
    browser.see("mfa-1 is restarting.")?;
    comes_to_show(browser, &company.url(1, "/alerts"), "Only on mfa-1")?;
    company.cluster.nodes[0].ready()?;
    browser.open(&company.url(0, "/"))
}

pub fn a_failed_backup_and_an_expired_certificate_need_a_person(
    browser: &Browser,
    company: &mut Company,
) -> Result<()> {
    let node = &company.cluster.nodes[2];
    let [backups, chain, key] = ["backups", "https.pem", "https.key"].map(|name| node.home.join(name));
    fs::remove_dir_all(&backups)?;
    fs::write(&backups, "in the way")?;
    let expired = company.authority.certify_expired(&["localhost"])?;
    fs::write(&chain, expired.certificate_pem)?;
    fs::write(&key, expired.key_pem)?;
    let https = format!("[https]\ncertificate = {chain:?}\nkey = {key:?}");
    fs::write(
        node.config_file(),
        node.config().replace("[https]", &https) + "\n[[mail]]\nto = \"operators@example.org\"\n",
    )?;
    restart(browser, "mfa-3")?;
    browser.see("mfa-3 is restarting.")?;
    comes_to_show(browser, "/", "A backup failed")?;
    browser.see("A background job is failing on mfa-3")?;
    let tiles = browser.texts(".home-tile strong")?;
    ensure!(tiles[3..] == ["1", "1"], "certificates and backups: {tiles:?}");
    browser.click("A backup failed")?;
    browser.see("cannot create")?;
    let html = browser.html()?;
    ensure!(
        html.contains("/manual/operate/backup#failed-or-overdue-backups"),
        "{html}"
    );
    comes_to_show(browser, "/alerts", "no message gateway is set up for email")?;
    browser.inspect("alerts")?;
    dashboard::tiles_are_their_lists(browser)
}

pub fn a_dead_node_is_named_and_takes_the_green_mark(browser: &Browser, company: &mut Company) -> Result<()> {
    company.cluster.nodes[2].kill()?;
    company.cluster.leader()?;
    comes_to_show(browser, "/", "Node mfa-3 has been down since")?;
    browser.open("/cluster?paused=1")?;
    browser.see("Down since")?;
    browser.see("Some audit logs could not be compared")?;
    browser.see("One more node failure will stop logins")?;
    browser.inspect("cluster-degraded")?;
    browser.open("/outages?site=Zurich")?;
    browser.see("users would be unable to log in.")?;
    restart(browser, "mfa-2")?;
    browser.see("logins would stop: too few voters are available (down, or disk failing: mfa-3)")
}

pub fn a_node_is_removed_and_another_joins(browser: &Browser, company: &mut Company) -> Result<()> {
    company.sign_in(browser)?;
    browser.click("mfa-3")?;
    browser.click_and_confirm("Remove from the cluster")?;
    browser.see("mfa-3 was removed.")?;
    company.cluster.join_token(0)?;
    browser.open("/cluster")?;
    browser.click_and_confirm("Delete")?;
    browser.see("The join token was deleted.")?;
    browser.lacks("Waiting for a node")?;
    browser.click("Add a node")?;
    browser.fill("Address to connect to", "no port")?;
    browser.click("Create a join token")?;
    browser.see("is not in the form HOST:PORT")?;
    browser.fill("Address to connect to", "")?;
    browser.click("Create a join token")?;
    browser.see("quorate join")?;
    let line = browser.texts(".shown code")?.concat();
    company.join("Lyon", &Vec::from_iter(line.split(' ').skip(1)))?;
    browser.open("/cluster")?;
    browser.see("Lyon")?;
    browser.see("All nodes have the same audit log")?;
    browser.lacks("Milan")
}
