//! The shipped DLL and `quorate-agent.exe` under Wine, against a real cluster.
//!
//! The stand-in for LogonUI replaces Wine's stubs with strict imitations, so no check here depends on a stub.

mod logon_ui;
mod machine;

use std::fs::{self, Permissions};
use std::os::unix::fs::{PermissionsExt, chown};
use std::process::Command;

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{audit, audit_of};
use cluster_tests::{Cluster, Person, limits, otp, process, users, wait, with_cluster};
use serde_json::{Value, json};

use crate::programs::phones::Phone;
use crate::programs::windows_logon::machine_token;
use logon_ui::{LogonUi, PASSWORD};
use machine::Machine;

const ASKS: &str = "Enter your code";

#[test]
#[ignore = "needs Wine and the Windows build: run ops/dev/test-windows"]
fn windows_gets_a_logon_only_after_the_second_factor() {
    with_cluster(3, |cluster| {
        let machine = Machine::register()?;
        let ui = LogonUi::start(&machine)?;
        ui.start_logon("logon", "alice")?.shows("not set up")?;
        enrolment(cluster, &machine).context("enrolment")?;
        test_logon(cluster, &machine, &ui).context("the test logon")?;
        usages(cluster, &machine, &ui).context("usage scenarios")?;
        remote_desktop(cluster, &ui).context("Remote Desktop")?;
        expired_password(cluster, &ui).context("an expired password")?;
        push(cluster, &ui).context("push")?;
        offline(cluster, &machine, &ui).context("offline")?;
        revocation(cluster, &machine, &ui).context("revocation")?;
        ui.close()
    });
}

fn enrolment(cluster: &Cluster, machine: &Machine) -> Result<()> {
    let token = machine_token(cluster)?;
    allow_offline(cluster, 0, 0)?;
    let servers = Vec::from_iter(cluster.nodes.iter().map(|node| format!("https://{}", node.https))).join(",");
    let enrol = format!("enrol --if-needed --servers {servers} {token}");

    // Wine derives owners and access lists from those of Unix. Only root can give a directory away.
    fs::create_dir_all(&machine.state)?;
    if chown(&machine.state, Some(65534), None).is_ok() {
        machine.agent(&enrol, 1, "is not a private folder")?;
    }
    fs::remove_dir(&machine.state)?;
    machine.agent("enrol", 2, "Usage")?;
    machine.agent(&enrol, 0, "is enrolled")?;
    let is_private = || anyhow::Ok(fs::metadata(&machine.state)?.permissions().mode() & 0o007 == 0);
    ensure!(is_private()?);
    machine.agent(&enrol, 0, "already enrolled")?;
    machine.agent("enrol --servers https:// mistyped", 1, "Error")?;
    // Wine adds the parent's entries even to a list that is protected from them.
    fs::set_permissions(machine.state.join(".."), Permissions::from_mode(0o700))?;
    fs::set_permissions(&machine.state, Permissions::from_mode(0o755))?;
    machine.agent("check-in", 0, "Checked in")?;
    ensure!(is_private()?, "the access list was not restored");
    Ok(())
}

fn test_logon(cluster: &Cluster, machine: &Machine, ui: &LogonUi) -> Result<()> {
    let mut alice = user(cluster, "alice")?;
    machine.set_policy("Enforce", "REG_DWORD", "1")?;
    machine.set_policy("Domains", "REG_MULTI_SZ", r"LAB={user}@lab.example\0CORP={user}")?;
    machine.set_policy("EmergencyAccount", "REG_SZ", r"CORP\bob")?;
    machine.agent("check", 1, "no test logon")?;
    ui.send(&["open", "logon"])?.has("/submitted", false)?;
    ui.send(&["type", "User name", "alice"])?;
    ui.enter("Password", "wrong")?
        .shows("password is incorrect")?
        .has("/tile/boxes/Password", "")?;
    ui.enter("Password", PASSWORD)?
        .shows(ASKS)?
        .has("/tile/focus", "Code")?
        .has("/tile/submit", "Code")?;
    ui.enter("Code", &alice.wrong_code(0))?.shows("code is incorrect")?;
    ui.send(&["deselect"])?.has("/tile/boxes/Password", "")?;
    ui.send(&["submit"])?.shows("password is incorrect")?;

    ui.enter("Password", PASSWORD)?.shows(ASKS)?;
    ui.enter("Code", &alice.code())?.logs_on("alice")?;
    ensure!(!ui.hides_password_tile("logon")?);
    ui.send(&["report", "0"])?.has("/submitted", false)?;
    ensure!(ui.hides_password_tile("logon")?);
    machine.set_policy("EmergencyAccount", "REG_SZ", "rescue")?;
    machine.agent("check", 0, "MFA is enforced")
}

fn usages(cluster: &Cluster, machine: &Machine, ui: &LogonUi) -> Result<()> {
    let mut bob = user(cluster, "bob")?;
    for (usage, kind, prefix) in [("unlock", 7, "protected:"), ("uac", 2, "")] {
        ensure!(ui.hides_password_tile(usage)?, "{usage}");
        ui.start_logon(usage, r"CORP\bob")?.shows(ASKS)?;
        let buffer = json!([kind, ["CORP", "bob", format!("{prefix}{PASSWORD}")]]);
        ui.enter("Code", &bob.code())?.has("/buffer", buffer)?;
    }
    for usage in ["application", "plain-text", "change-password"] {
        ensure!(!ui.hides_password_tile(usage)?, "{usage}");
        ui.send(&["open", usage])?.has("/tile", Value::Null)?;
    }
    machine.agent("enforce off", 0, "suspended")?;
    ensure!(!ui.hides_password_tile("logon")?);
    machine.agent("enforce on", 0, "applies again")
}

fn remote_desktop(cluster: &Cluster, ui: &LogonUi) -> Result<()> {
    let mut carol = user(cluster, "carol")?;
    ui.send(&["connect", "carol", "wrong"])?
        .shows("password is incorrect")?;
    ui.send(&["enumerate"])?
        .has("/submitted", false)?
        .has("/calls", json!([]))?;
    ui.send(&["connect", "carol", PASSWORD])?
        .shows(ASKS)?
        .has("/tile/boxes", json!({"Code": ""}))?;
    ui.enter("Code", &carol.code())?.logs_on("carol")?;
    // STATUS_LOGON_FAILURE
    ui.send(&["report", "C000006D"])?.has("/submitted", false)?;
    cluster.converged()?;
    let records = json!(audit(&cluster.api()?, "carol")?);
    ensure!(records.to_string().contains("203.0.113.7"), "{records}");
    Ok(())
}

fn expired_password(cluster: &Cluster, ui: &LogonUi) -> Result<()> {
    let code = user(cluster, "expired")?.code();
    ui.start_logon("logon", "expired")?.shows(ASKS)?;
    ui.enter("Code", &code)?.logs_on("expired")?;
    // STATUS_PASSWORD_MUST_CHANGE
    ui.send(&["report", "C0000224"])?.shows("has expired")?;
    ui.send(&["type", "New password", "new"])?;
    ui.enter("Confirm password", "new")?
        .has("/buffer", json!([7, ["CORP", "expired", PASSWORD, "new"]]))?;
    ui.send(&["report", "0"])?
        .has("/buffer", json!([2, ["CORP", "expired", "protected:new"]]))?;
    Ok(())
}

fn push(cluster: &Cluster, ui: &LogonUi) -> Result<()> {
    let phone = Phone::of(cluster, "dave", 1)?;
    let waiting = ui.start_logon("logon", "dave")?.shows("on your phone")?;
    let number: String = waiting.text("/tile/text").matches(char::is_numeric).collect();
    ui.send(&["type", "Code", "12"])?;
    ui.send(&["enumerate"])?
        .has("/submitted", false)?
        .has("/tile/boxes/Code", "12")?;
    cluster.converged()?;
    phone.ask(cluster, 1, &["approve", &number])?;
    ui.send(&["wait"])?.logs_on("dave")?;
    ui.send(&["enumerate"])?.has("/submitted", false)?;

    ui.start_logon("logon", "dave")?.shows("on your phone")?;
    cluster.converged()?;
    phone.ask(cluster, 1, &["deny"])?;
    ui.send(&["wait"])?.shows("not approved")?.has("/submitted", false)?;
    ui.send(&["click", "Back"])?.has("/tile/focus", "Password").map(drop)
}

fn offline(cluster: &mut Cluster, machine: &Machine, ui: &LogonUi) -> Result<()> {
    allow_offline(cluster, 7, 5)?;
    let code = user(cluster, "erin")?.code();
    ui.start_logon("logon", "erin")?.shows(ASKS)?;
    let seed = scan(cluster, ui.enter("Code", &code)?.shows("QR code")?.text("/tile/qr"))?;
    ui.enter("Code", &otp::code(&seed, otp::timestep()))?
        .logs_on("erin")?
        .has("/tile/qr", "")?;

    cluster.nodes.iter_mut().try_for_each(|node| node.kill())?;
    ui.start_logon("logon", "alice")?.shows("cannot be reached")?;
    ui.start_logon("logon", "erin")?.shows("sign-ins left: 5")?;
    let code = otp::code(&seed, otp::timestep() + 1);
    ui.enter("Code", &code)?.logs_on("erin")?;
    ui.start_logon("logon", "erin")?.shows("sign-ins left: 4")?;
    ui.enter("Code", &code)?.shows("already been used")?;
    for file in fs::read_dir(&machine.state)?.flatten() {
        if file.file_name().to_string_lossy().contains("S-1-5-21") {
            fs::write(file.path(), "damaged")?;
        }
    }
    ui.start_logon("logon", "erin")?.shows("damaged")?;

    cluster.nodes.iter_mut().try_for_each(|node| node.start())?;
    cluster.nodes.iter().try_for_each(|node| node.ready())?;
    let reported = |record: &Value| ["erin", "offline"].iter().all(|word| record.to_string().contains(word));
    let is_audited = || Ok(audit_of(&cluster.api()?, "")?.iter().any(reported));
    ensure!(!is_audited()?);
    machine.with_service(|| wait::until_true("the service's report", limits::READY, is_audited))
}

fn revocation(cluster: &Cluster, machine: &Machine, ui: &LogonUi) -> Result<()> {
    let machines = cluster.nodes[0].cli_json("machine list")?;
    cluster.nodes[0].quorate(&["machine", "revoke", machines[0]["name"].as_str().context("no machine")?])?;
    cluster.converged()?;
    let denied = ui.start_logon("logon", "alice")?.shows("revoked")?;
    ensure!(denied.text("/calls/1").starts_with(r"event 200: CORP\alice"));
    ensure!(ui.hides_password_tile("logon")?);
    machine.set_policy("EmergencyAccount", "REG_SZ", r"CORP\bob")?;
    ui.start_logon("logon", "bob")?.logs_on("bob")?;
    machine.agent("forget", 0, "no longer enrolled")?;
    ensure!(!machine.state.exists() && !ui.hides_password_tile("logon")?);
    Ok(())
}

fn allow_offline(cluster: &Cluster, days: u32, logons: u32) -> Result<()> {
    let change = json!({"machines": {"offline_days": days, "offline_logons": logons}});
    cluster.api()?.patch("/api/v1/clients/laptops", &change).map(drop)
}

/// Reads the secret from a picture of the QR code.
fn scan(cluster: &Cluster, picture: &str) -> Result<Vec<u8>> {
    let file = cluster.folder().join("qr.pbm");
    fs::write(&file, picture)?;
    let mut command = Command::new("zbarimg");
    command.args(["--quiet", "--raw", "--nodbus"]).arg(file);
    let uri = process::succeed(command)?;
    let secret = uri
        .trim()
        .split(['?', '&'])
        .find_map(|part| part.strip_prefix("secret="));
    secret.and_then(otp::seed_from_base32).context(uri.clone())
}

fn user(cluster: &Cluster, name: &str) -> Result<Person> {
    let user = users::create(&cluster.api()?, name)?;
    cluster.converged()?;
    Ok(user)
}
