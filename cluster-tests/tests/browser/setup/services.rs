//! The steps that connect other systems. Each starts with typical mistakes, and fixes them with the offered buttons.

use anyhow::{Result, ensure};
use cluster_tests::Node;
use quorate_directories::{SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_gateways::{Certificates, ClosedPort, Server, mail_server};
use serde_json::json;

use super::{ADMINISTRATOR, inspect};
use crate::harness::{ENTER, Stage};

pub fn organisation(stage: &Stage, node: &Node) -> Result<()> {
    inspect(stage, "setup-organisation")?;
    stage.fill("Organisation name", "Lakeside Clinic")?;
    stage.fill("Helpdesk contact", "Extension 4357")?;
    stage.fill("Your email address", "ada")?;
    stage.click("Continue")?;
    stage.see("Nothing was changed")?;
    stage.fill("Your email address", "ada@example.org")?;
    stage.click("Continue")?;
    let tokens = node.api().get(&format!("/api/v1/users/{ADMINISTRATOR}/tokens"))?;
    ensure!(
        tokens.to_string().contains("unverified"),
        "the mailbox has become a factor: {tokens}"
    );
    Ok(())
}

pub fn directory(stage: &Stage, node: &Node) -> Result<Slapd> {
    let (_, slapd) = Slapd::with_authority()?;
    slapd.add_people("nurse", 11)?;
    inspect(stage, "setup-people")?;
    stage.click("Connect a directory")?;
    stage.fill("Name", "staff")?;
    stage.fill("Domain", "example.org")?;
    stage.fill("Servers", &format!("ldaps://{}", slapd.address()))?;
    stage.fill("Base DN", "dc=example,dc=com")?;
    stage.fill("Service account", SERVICE)?;
    stage.fill("Service account password", SERVICE_PASSWORD)?;
    stage.click("Add")?;
    stage.click(&format!("Try STARTTLS on port {}", slapd.address().port()))?;
    stage.inspect("setup-remedy")?;
    let fingerprint = stage.texts(".notice .shown code")?.concat();
    ensure!(stage.text()?.matches(&fingerprint).count() == 1);
    // The Enter key must neither pin the certificate nor save.
    stage.fill("Name", "staff")?;
    stage.press(ENTER)?;
    stage.click("Pin this certificate")?;
    stage.click(&format!("Use the base DN {SUFFIX}"))?;
    stage.see("The test passed")?;
    ensure!(node.api().status("GET", "/api/v1/directories/staff")? == 404);
    stage.click("Save these settings")?;
    stage.see("Users synchronised: 11 of 11.")?;

    // Even root cannot use a test to send the stored password elsewhere.
    let test = |patch| {
        node.api().post(
            "/api/v1/directories/staff/test-change",
            &json!({"settings_patch": patch}),
        )
    };
    let moved = test(json!({"controllers": [format!("plain://{}", slapd.address())]}));
    ensure!(format!("{moved:?}").contains("settings.account_password"), "{moved:?}");
    // The login at the end shows that this draft has not replaced the saved settings.
    ensure!(test(json!({"base": "dc=nowhere"}))?.to_string().contains("base_found"));

    stage.click("Home")?;
    stage.see("4 of 9 tasks done")?;
    ensure!(stage.texts("a[href='/people?factor=none'] strong")? == ["11"]);
    stage.click("11 Without a factor")?;
    let rows = stage.texts("tbody tr")?;
    ensure!(
        rows.len() == 11 && rows.iter().all(|row| row.contains("nurse")),
        "{rows:?}"
    );
    stage.click("Continue setup")?;
    Ok(slapd)
}

pub fn email(stage: &Stage, node: &Node) -> Result<Server> {
    let certificates = Certificates::new();
    let mailbox = mail_server(&["--notices", "--tls", "starttls"], Some(&certificates));
    let port = mailbox.port("port");
    inspect(stage, "setup-mail")?;
    stage.click("Connect an email server")?;
    stage.fill("Name", "mail")?;
    stage.fill("Host", "127.0.0.1")?;
    stage.fill("Port", &port.to_string())?;
    stage.choose("Encryption", "TLS")?;
    stage.fill("Sender address", "quorate@example.org")?;
    stage.click("Add")?;
    stage.click(&format!("Try STARTTLS on port {port}"))?;
    stage.click("Pin this certificate")?;
    stage.see("The test passed")?;
    ensure!(node.api().status("GET", "/api/v1/gateways/mail")? == 404 && mailbox.recorded().is_empty());
    stage.click("Save these settings")?;
    let other_pin = json!({"settings_patch": {"kind": {"smtp": {"pins": ["00".repeat(32)]}}}});
    let steps = node.api().post("/api/v1/gateways/mail/test-change", &other_pin)?;
    ensure!(steps.to_string().contains("certificate_not_trusted"), "{steps}");
    stage.click("Continue setup")?;
    Ok(mailbox)
}

pub fn portal(stage: &Stage, node: &Node) -> Result<()> {
    let closed = ClosedPort::new();
    stage.fill("Portal host name", &format!("register.localhost:{}", closed.number()))?;
    stage.click("Create the portal")?;
    stage.see("No server responds at this name.")?;
    ensure!(node.api().status("GET", "/api/v1/portals/portal")? == 404);
    stage.fill("Portal host name", "register.localhost")?;
    stage.click("Create the portal")?;
    // The node recognises its own certificate, even an uploaded one that no CA has signed.
    stage.see("Add two more nodes")?;
    let url = &node.api().get("/api/v1/portals/portal")?["url"];
    ensure!(
        *url == format!("https://register.localhost:{}", node.https.port()),
        "{url}"
    );
    Ok(())
}
