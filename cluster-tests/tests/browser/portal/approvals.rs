//! Mail links and approved logins: in a browser, over RADIUS and on a phone.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Expect, cluster::audit_of, limits, radclient::Reply, users::PASSWORD, wait, wire};

use super::{Portal, play, play_on_three_nodes};

#[test]
fn a_mail_link_opens_the_waiting_sign_in_once_and_only_in_its_browser() {
    play_on_three_nodes(link_in_browser);
}

#[test]
fn over_radius_a_number_ties_the_link_to_its_login() {
    play_on_three_nodes(link_over_radius);
}

#[test]
fn a_manager_approves_or_denies_by_link() {
    play_on_three_nodes(manager);
}

#[test]
fn two_of_a_group_approve_over_radius_by_link_and_on_the_phone() {
    play_on_three_nodes(two_of_a_group);
}

#[test]
fn an_administrator_demands_them_in_the_console() {
    play(in_the_console);
}

fn link_in_browser(portal: &mut Portal) -> Result<()> {
    route(portal, "lena", "--factor password --factor link")?;
    portal.enter_as_newcomer("lena")?;
    portal.see("Check your email")?;
    portal.look("link-sent")?;
    let link = link_of(portal, "lena")?;

    let other = portal.other_browser()?;
    other.open(&link)?;
    other.see("Open this link in your original browser")?;
    other.look("link-other-browser")?;
    // No number takes the browser's place, and trying one does not end the sign-in.
    other.post(&link, &[("number", "42")])?;
    other.finish()?;

    portal.kill_a_node()?;
    portal.follow(&link)?;
    portal.look("link-opened")?;
    portal.click("Yes, sign in")?;
    portal.see("Sign out")?;
    portal.took(5)?;
    portal.open(&link)?;
    portal.see("This link no longer works")?;
    portal.look("link-used")
}

fn link_over_radius(portal: &mut Portal) -> Result<()> {
    route(portal, "ravi", "--factor password --factor link")?;
    let asked = radius(portal, "ravi", None)?;
    let mut words = asked.attribute("Reply-Message").context("no text")?.split(' ');
    let number = words.find(|word| word.parse::<u8>().is_ok()).context("no number")?;
    portal.open(&link_of(portal, "ravi")?)?;
    portal.look("link-number")?;
    portal.kill_a_node()?;
    confirm(portal, number, "Sign-in confirmed")?;
    ensure!(radius(portal, "ravi", Some(&asked))?.code == wire::ACCESS_ACCEPT);

    let asked = radius(portal, "ravi", None)?;
    portal.open(&link_of(portal, "ravi")?)?;
    confirm(portal, "00", "Incorrect number")?;
    ensure!(radius(portal, "ravi", Some(&asked))?.code == wire::ACCESS_REJECT);

    let asked = radius(portal, "ravi", None)?;
    portal.open(&link_of(portal, "ravi")?)?;
    portal.click("I am not signing in")?;
    portal.see("Someone else knows your password")?;
    portal.look("link-denied")?;
    ensure!(radius(portal, "ravi", Some(&asked))?.code == wire::ACCESS_REJECT);
    Ok(())
}

fn manager(portal: &mut Portal) -> Result<()> {
    route(
        portal,
        "mona",
        "--factor password --factor email --manager-approves true",
    )?;
    mailbox(portal, "marek")?;
    portal.cli("user change mona --manager marek")?;
    let approver = portal.other_browser()?;
    let ask = |portal: &Portal| {
        portal.enter_as_newcomer("mona")?;
        portal.fill("Code", &portal.inbox.next("mona@example.org")?.code()?)?;
        portal.click("Continue")?;
        portal.see("Waiting for approval")?;
        link_of(portal, "marek")
    };
    let first = ask(portal)?;
    portal.look("approval-waiting")?;
    approver.follow(&first)?;
    approver.see("mona-app · register")?;
    approver.look("approval-asked")?;
    approver.click("Deny")?;
    approver.see("Sign-in denied")?;
    approver.look("approval-denied")?;
    approver.took(2)?;
    portal.see("Your sign-in was denied")?;

    let second = ask(portal)?;
    approver.open(&first)?;
    approver.see("This request is closed")?;
    approver.look("approval-closed")?;
    portal.kill_a_node()?;
    approver.open(&second)?;
    approver.click("Approve")?;
    portal.see("Sign out")?;
    approver.finish()
}

fn two_of_a_group(portal: &mut Portal) -> Result<()> {
    route(portal, "gita", "--factor password --approver-group duty --approvals 2")?;
    mailbox(portal, "gerd")?;
    portal.newcomer("gwen")?;
    // A second account with the user's own mailbox gets no link.
    portal.newcomer("gita-too")?;
    portal.reach_at("gita-too", "gita@example.org")?;
    for name in ["gita", "gita-too", "gerd", "gwen"] {
        portal.cli(&format!("user change {name} --group duty --language de"))?;
    }
    let phone = portal.phone_of("gwen")?;

    let asked = radius(portal, "gita", None)?;
    let mail = portal.inbox.next("gerd@example.org")?;
    mail.text
        .must_have(["gita möchte sich über gateway bei gita-app anmelden"])?;
    portal.open(&mail.link()?)?;
    portal.click("Approve")?;
    portal.see("One more approval is needed")?;
    portal.look("approval-given")?;
    phone.see("needs your approval")?;
    phone.look("approval-phone")?;
    phone.approve(None)?;
    phone.finish()?;
    ensure!(radius(portal, "gita", Some(&asked))?.code == wire::ACCESS_ACCEPT);

    portal.cluster.converged()?;
    let approvers = |kind: &str| -> Result<String> {
        let records = audit_of(&portal.api()?, &format!("kind={kind}"))?;
        let record = records.iter().find(|record| record["user"] == "gita");
        Ok(record.context("no record")?["details"]["approvers"].to_string())
    };
    ensure!(["\"gerd,gwen\"", "\"gwen,gerd\""].contains(&&*approvers("login_accepted")?));
    ensure!(wait::until_ok("the unsent mail", limits::PAGE, || approvers("approval_unsent"))?.contains("gita-too"));
    ensure!(portal.inbox.all("gita@example.org")?.is_empty());
    Ok(())
}

fn in_the_console(portal: &mut Portal) -> Result<()> {
    portal.open_at(0, "/sign-in")?;
    portal.sign_in("admin")?;
    portal.open_at(0, "/applications/new")?;
    portal.fill("Name", "treasury")?;
    portal.click("Approval by other users")?;
    portal.fill("Approver group", "treasurers")?;
    portal.fill("Required approvals", "2")?;
    portal.click("Add")?;
    portal.see("Saved.")?;
    portal.cluster.converged()?;
    let shown = portal.cli("application show treasury")?;
    ensure!(shown.contains("by the group treasurers: 2 approvers"), "{shown}");
    let shown = portal.cli("application change treasury --approver-group=")?;
    ensure!(shown.contains("not needed"), "{shown}");
    Ok(())
}

/// Creates a user, and a rule that gives all of the user's logins an application with these options.
fn route(portal: &Portal, user: &str, options: &str) -> Result<()> {
    portal.cli(&format!("application create {user}-app {options}"))?;
    portal.cli(&format!("rule create {user} --user {user} --application {user}-app"))?;
    mailbox(portal, user)
}

fn mailbox(portal: &Portal, user: &str) -> Result<()> {
    portal.newcomer(user)?;
    portal.reach_at(user, &format!("{user}@example.org"))
}

fn link_of(portal: &Portal, user: &str) -> Result<String> {
    portal.inbox.next(&format!("{user}@example.org"))?.link()
}

fn confirm(portal: &Portal, number: &str, result: &str) -> Result<()> {
    portal.fill("Enter the two digits on the sign-in screen", number)?;
    portal.click("Confirm")?;
    portal.see(result)?;
    portal.look(&format!("link-{}", result.to_lowercase().replace(' ', "-")))
}

/// Sends the password to one node, or the answer to a challenge to another.
fn radius(portal: &Portal, user: &str, challenge: Option<&Reply>) -> Result<Reply> {
    portal.cluster.converged()?;
    let running = Vec::from_iter(portal.cluster.running());
    let state = challenge.map(Reply::state).transpose()?;
    let (node, typed) = state.map_or((running[0], PASSWORD), |_| (running[1], "ok"));
    portal.cluster.nodes[node].radclient(user, typed, state)
}
