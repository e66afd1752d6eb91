//! The end of the setup: an invited user enrols in a browser of their own, and logs in.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Node, cluster::SECRET, limits, otp, users, wait, wire};
use quorate_directories::PASSWORD;
use quorate_gateways::Server;

use super::first_clients::{Vpn, WebApps, Wifi, add_reset_profile};
use super::{inspect, services};
use crate::harness::{Browser, Stage};
use crate::portal::inbox::Message;

const NURSE: &str = "nurse1";
const NEW_PASSWORD: &str = "Seven otters, 2 canoes";

/// The administrator accepts every default, and a directory user follows every recommendation.
pub fn by_email(stage: &Stage, machines: &Cluster, mailbox: &Server) -> Result<()> {
    let (node, portal) = (
        &machines.nodes[0],
        machines.nodes[0].api().get("/api/v1/portals/portal")?,
    );
    let portal = portal["url"].as_str().context("no portal")?;
    inspect(stage, "setup-client")?;
    stage.click("Add a RADIUS client")?;
    let vpn = Vpn::add(stage)?;
    for node in &machines.nodes {
        stage.see(&node.radius.to_string())?;
    }
    stage.open(&format!("https://localhost:{}/clients/add", node.https.port()))?;
    let wifi = Wifi::add(stage, node, "Other Wi-Fi controller")?;
    let web = WebApps::add(stage, node, portal)?;
    add_reset_profile(stage)?;

    stage.click("Continue setup")?;
    inspect(stage, "setup-invitation")?;
    stage.fill("User name", NURSE)?;
    stage.click("Invite the user")?;
    let invitation = email(mailbox, |it| it.link().is_ok())?;
    ensure!(
        invitation.text.contains("Lakeside Clinic") && invitation.text.contains("Extension 4357"),
        "{invitation:?}"
    );
    let user = Browser::start()?;
    let explain = || format!("the user sees: {:?}", user.text());
    let mut app = follow_recommendations(&user, &invitation.link()?).with_context(explain)?;
    wait::until_ok("the enrolment to be shown", limits::PAGE, || {
        ensure!(stage.texts(".done .setup-task")? == ["Enrolment"]);
        Ok(())
    })?;
    stage.lacks("Finish setup")?;
    // Otherwise each code would have to wait for the next timestep.
    node.cli("policy change --totp-window 5")?;
    machines.converged()?;
    ensure!(!vpn.accepts(node, NURSE, PASSWORD)?, "the password alone was enough");
    ensure!(vpn.accepts(&machines.nodes[2], NURSE, &format!("{PASSWORD}{}", app.code()))?);
    stage.see("Logins work: nurse1@example.org was accepted at office-vpn.")?;
    stage.inspect("setup-first-user")?;
    stage.click("Finish setup")?;
    stage.see("Setup is complete.")?;
    stage.lacks("Continue setup")?;
    stage.lacks("Setup checklist")?;

    // The directory says that the user reads German.
    email(mailbox, |it| {
        it.text.contains("WLAN:") && it.text.contains("nurse1@example.org,123456")
    })?;
    wifi.connect(node, NURSE, PASSWORD)?.must_be_rejected()?;
    let identity = format!("{NURSE},{}", app.code());
    wifi.connect(&machines.nodes[1], &identity, PASSWORD)?.must_succeed()?;
    web.sign_in(&user, NURSE, PASSWORD, &app.code()).with_context(explain)?;
    reset_password(&user, portal, mailbox, &app.code()).with_context(explain)?;
    web.sign_in_with_passkey(&user).with_context(explain)?;
    ensure!(vpn.accepts(node, NURSE, &format!("{NEW_PASSWORD}{}", app.code()))?);
    user.finish()
}

/// An authenticator app whose clock jumps ahead after each code.
struct App {
    seed: Vec<u8>,
    timestep: u64,
}

impl App {
    fn code(&mut self) -> String {
        self.timestep = otp::timestep().max(self.timestep + 1);
        otp::code(&self.seed, self.timestep)
    }
}

/// Waits for an email to the user that passes this test.
fn email(mailbox: &Server, is_wanted: impl Fn(&Message) -> bool) -> Result<Message> {
    wait::until("an email", limits::READY, || {
        let mut mails = mailbox.recorded();
        mails.retain(|mail| mail["to"][0] == "nurse1@example.org");
        mails
            .iter()
            .rev()
            .filter_map(|mail| Message::of_mail(mail).ok())
            .find(&is_wanted)
    })
}

/// Adds the app, which the VPN and the Wi-Fi need, and then the passkey that the portal proposes.
fn follow_recommendations(user: &Browser, link: &str) -> Result<App> {
    user.authenticator()?;
    user.open(link)?;
    user.fill("Password", PASSWORD)?;
    user.click("Continue")?;
    user.see("For Wi-Fi, we recommend approval on your phone")?;
    let app = add_app(user)?;
    user.see("nurse1@example.org,123456")?;
    user.click("Add a passkey")?;
    user.see("The passkey was saved")?;
    Ok(app)
}

fn add_app(user: &Browser) -> Result<App> {
    let uri = user.scan()?;
    let key = uri.split(['?', '&']).find_map(|pair| pair.strip_prefix("secret="));
    let seed = key.and_then(otp::seed_from_base32).context("no key")?;
    let mut app = App { seed, timestep: 0 };
    user.fill("Code", &app.code())?;
    user.see("Setup complete")?;
    Ok(app)
}

fn reset_password(user: &Browser, portal: &str, mailbox: &Server, code: &str) -> Result<()> {
    user.forget_cookies()?;
    user.open(portal)?;
    user.fill("User name", NURSE)?;
    user.click("Forgot your password?")?;
    user.see("Enter your PIN")?;
    // The email is in the user's own language. Unlike the invitation, it has no link.
    let has_pin = |it: &Message| it.link().is_err() && it.code().is_ok() && !it.headers.contains("<notice.");
    let pin = email(mailbox, has_pin)?.code()?;
    user.fill("PIN", &pin)?;
    user.fill("New password", NEW_PASSWORD)?;
    user.fill("Code from your authenticator app", code)?;
    user.see("Password changed")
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
    let mut app = add_app(&user)?;
    user.finish()?;
    Ok(format!("{password}{}", app.code()))
}
