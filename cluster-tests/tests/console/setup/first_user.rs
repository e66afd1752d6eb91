//! The end of the setup: an invited user enrols in a browser of their own, and logs in.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Node, cluster::SECRET, limits, otp, users, wait, wire};
use quorate_gateways::Server;

use super::{inspect, services};
use crate::harness::{Browser, Stage};
use crate::portal::inbox::Message;

pub fn by_email(stage: &Stage, machines: &Cluster, mailbox: &Server) -> Result<()> {
    inspect(stage, "setup-client")?;
    add_client(stage)?;
    for node in &machines.nodes {
        stage.see(&node.radius.to_string())?;
    }
    stage.click("Continue setup")?;
    inspect(stage, "setup-invitation")?;
    stage.fill("User name", "nurse1")?;
    stage.click("Invite the user")?;
    let invitation = Message::of_mail(&wait::until("the invitation", limits::READY, || {
        mailbox
            .recorded()
            .into_iter()
            .find(|mail| mail["to"][0] == "nurse1@example.org")
    })?)?;
    ensure!(
        invitation.text.contains("Lakeside Clinic") && invitation.text.contains("Extension 4357"),
        "{invitation:?}"
    );
    let passcode = enrol(&invitation.link()?, quorate_directories::PASSWORD)?;
    wait::until_ok("the enrolment to be shown", limits::PAGE, || {
        ensure!(stage.texts(".done .setup-task")? == ["Enrolment"]);
        Ok(())
    })?;
    stage.lacks("Finish setup")?;
    machines.converged()?;
    ensure!(machines.nodes[2].radclient("nurse1", &passcode, None)?.code == wire::ACCESS_ACCEPT);
    stage.see("Logins work: nurse1@example.org was accepted at office-vpn.")?;
    stage.inspect("setup-first-user")?;
    stage.click("Finish setup")?;
    stage.see("Setup is complete.")?;
    stage.lacks("Continue setup")?;
    stage.lacks("Setup checklist")
}

/// On one node, without a directory or an email server.
pub fn by_hand(stage: &Stage, node: &Node) -> Result<()> {
    stage.click("Add one user")?;
    stage.see("At least 12 characters")?;
    stage.fill("User name", "noah")?;
    stage.fill("Password", users::PASSWORD)?;
    stage.click("Create")?;
    stage.click("Continue setup")?;
    stage.click("Skip for now")?;
    services::portal(stage, node)?;
    stage.click("Skip for now")?;
    add_client(stage)?;
    stage.click("Continue setup")?;
    for (name, answer) in [("nora", "This user was not found."), ("noah", "First login")] {
        stage.fill("User name", name)?;
        stage.click("Invite the user")?;
        stage.see(answer)?;
    }
    let passcode = enrol(&stage.texts(".shown code")?.pop().context("no link")?, users::PASSWORD)?;
    ensure!(node.radclient("noah", &passcode, None)?.code == wire::ACCESS_ACCEPT);
    stage.click("Refresh")?;
    stage.click("Finish setup")?;
    let left = stage.texts(".setup-task")?;
    ensure!(
        left == [
            "Install a certificate",
            "Add contact details",
            "Connect an email server",
            "Add more nodes"
        ],
        "{left:?}"
    );
    Ok(())
}

fn add_client(stage: &Stage) -> Result<()> {
    stage.click("Add a RADIUS client")?;
    stage.fill("Name", "office-vpn")?;
    stage.fill("Addresses", "127.0.0.1")?;
    stage.fill("Shared secret", SECRET)?;
    stage.click("Add")
}

/// Enrols an authenticator app, and returns the password followed by the app's next code.
fn enrol(link: &str, password: &str) -> Result<String> {
    let user = Browser::start()?;
    user.open(link)?;
    user.fill("Password", password)?;
    user.click("Continue")?;
    let uri = user.scan()?;
    let key = uri.split(['?', '&']).find_map(|pair| pair.strip_prefix("secret="));
    let (seed, now) = (key.and_then(otp::seed_from_base32).context("no key")?, otp::timestep());
    user.fill("Code", &otp::code(&seed, now))?;
    user.see("Setup complete")?;
    user.finish()?;
    Ok(format!("{password}{}", otp::code(&seed, now + 1)))
}
