//! The forms for new clients, on a cluster that `quorate init` has made: it has no application, portal or TLS profile.

use std::net::Ipv4Addr;

use anyhow::{Context, Result, ensure};
use cluster_tests::eapol::Supplicant;
use cluster_tests::{Cluster, Node, users};
use serde_json::{Value, json};

use super::ADMINISTRATOR;
use super::first_clients::Wifi;
use crate::harness::Stage;

pub fn after_init(stage: &Stage, machines: &mut Cluster) -> Result<()> {
    let mut node = machines.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    node.quorate(&["init"])?;
    node.start_and_wait()?;
    machines.nodes.push(node);
    let node = &machines.nodes[0];
    users::create(&node.api(), ADMINISTRATOR)?;
    node.api().force_role(ADMINISTRATOR, "super_admin")?;
    let link = node.json(&["console", "link", ADMINISTRATOR, "--json"])?;
    stage.open(link["url"].as_str().context("no link")?)?;
    stage.see("Add a client")?;
    let steps = [
        all_or_nothing,
        wifi,
        inner_methods,
        every_form,
        named_products,
        single_factor,
        warnings,
    ];
    let results = steps.map(|step| step(stage, node).with_context(|| stage.text().unwrap_or_default()));
    let failures = Vec::from_iter(results.into_iter().filter_map(Result::err));
    ensure!(failures.is_empty(), "{failures:#?}");
    Ok(())
}

fn stored(node: &Node, path: &str) -> Result<Value> {
    node.api().get(&format!("/api/v1/{path}"))
}

fn all_or_nothing(stage: &Stage, node: &Node) -> Result<()> {
    let before = stored(node, "configuration")?;
    stage.click("Add a client")?;
    stage.inspect("client-catalogue")?;
    stage.fill("Which product do you want to connect?", "wifi")?;
    stage.gone("Gitea")?;
    stage.click("Aruba Instant")?;
    stage.see("In Quorate, an application is the list of factors")?;
    ensure!(stage.texts("[name=application] option")? == ["Password and code (new): Password → Any code"]);
    stage.fill("Name", "wifi")?;
    stage.fill("Addresses", "not an address")?;
    stage.inspect("client-new")?;
    stage.click("Add")?;
    stage.see("Nothing was changed")?;
    stage.fill("Addresses", "192.0.2.1")?;
    stage.click("Preview impact")?;
    stage.see("No users would be locked out")?;
    stage.click("More settings")?;
    stage.click("Authentication methods")?;
    stage.fill("Server name of a new TLS profile", "not a name")?;
    stage.click("Add")?;
    ensure!(stage.texts(".field:has(> [aria-invalid]) > label")? == ["Server name of a new TLS profile"]);
    stage.inspect("client-new-tls-profile")?;
    ensure!(
        stored(node, "configuration")? == before,
        "a part of the change was made"
    );
    Ok(())
}

fn wifi(stage: &Stage, node: &Node) -> Result<()> {
    let mut user = users::create(&node.api(), "wilma")?;
    stage.open("/")?;
    stage.steps();
    stage.click("Add a client")?;
    let wifi = Wifi::add(stage, node, "Aruba Instant")?;
    wifi.connect(node, "wilma", users::PASSWORD)?.must_be_rejected()?;
    wifi.connect(node, &format!("wilma,{}", user.code()), users::PASSWORD)?
        .must_succeed()?;
    stage.see("It works: wilma logged in.")?;
    stage.took(6)?;
    stage.inspect("client-wifi")
}

/// On the command line, the preset puts MS-CHAPv2 first.
fn inner_methods(_: &Stage, node: &Node) -> Result<()> {
    let client = json!({
        "name": "scripted", "networks": ["127.0.0.1"], "application": "Password and code",
        "secret": cluster_tests::cluster::SECRET, "radius": {"preset": "ruckus"},
    });
    node.api().post("/api/v1/clients", &client)?;
    let connect = |name: &str| Supplicant::peap(name).password(users::PASSWORD).run(node.radius);
    let is_offered_mschapv2 = |name| Ok::<_, anyhow::Error>(connect(name)?.count("Phase 2 Request: type=26") > 0);
    let mut user = users::create(&node.api(), "ivo")?;
    connect(&format!("ivo,{}", user.code()))?.must_succeed()?;
    ensure!(!is_offered_mschapv2("unknown")?);
    // The order must not tell a stranger who exists, or who has a hash.
    node.cli("policy change --keep-nt-hashes true")?;
    ensure!(is_offered_mschapv2("ivo")? && is_offered_mschapv2("unknown")?);
    node.cli("policy change --keep-nt-hashes false").map(drop)
}

fn every_form(stage: &Stage, node: &Node) -> Result<()> {
    let (device, web) = (
        json!([["password"], ["code"]]),
        json!([["password"], ["code", "passkey"]]),
    );
    let tenant = "00000000-0000-4000-8000-000000000001";
    let entra = [("Tenant ID", tenant), ("Application ID in Entra", tenant)];
    let first = [
        ("Address of the new portal", "login.localhost"),
        ("Redirect URIs", "https://app.example.org/callback"),
    ];
    let saml = [
        ("Entity ID", "https://sp.example.org"),
        ("ACS URLs", "https://sp.example.org/acs"),
    ];
    for (tab, click, fields, factors) in [
        ("OpenID Connect", None, &first[..], &web),
        ("SAML", Some("Without metadata"), &saml[..], &web),
        ("Microsoft Entra ID", None, &entra[..], &web),
        ("Duo plugin", None, &first[1..], &web),
        (
            "Login page",
            None,
            &[("Return URLs", "https://wiki.example.org/return")][..],
            &web,
        ),
        ("LDAP", None, &[("Addresses", "192.0.2.2")][..], &device),
        ("Windows or AD FS", None, &[][..], &device),
        ("Other RADIUS device or API", Some("Uses the API"), &[][..], &device),
    ] {
        let name = tab.to_lowercase().replace(' ', "-");
        stage.open("/clients/add")?;
        stage.click(tab)?;
        stage.fill("Name", &name)?;
        click.map(|label| stage.click(label)).transpose()?;
        fields.iter().try_for_each(|(label, text)| stage.fill(label, text))?;
        if matches!(tab, "OpenID Connect" | "Login page") {
            stage.inspect(&format!("client-new-{name}"))?;
        }
        stage.click("Add")?;
        if tab == "OpenID Connect" {
            // The first portal lets a password enrol a factor, until the policy requires an invitation.
            stage.see("Enrol a factor at what you are adding")?;
            stage.click("Allow these weaker logins")?;
            stage.click("Add")?;
        }
        let client = stored(node, &format!("clients/{name}")).context(tab)?;
        let application = client["application"].as_str().context("no application")?;
        ensure!(
            stored(node, &format!("applications/{application}"))?["factors"] == *factors,
            "{tab}"
        );
    }
    // Each application was created once, and those of the console and the portal are not offered.
    stage.open("/clients/new?protocol=oidc")?;
    let options = stage.texts("[name=application] option")?;
    let expected = [
        "Web sign-in: Password → Any code or Passkey",
        "Password and code: Password → Any code",
    ];
    ensure!(options == expected, "{options:?}");
    stage.open("/clients/portal")?;
    ensure!(stage.texts("[name=application] :checked")? == ["portal: Password"]);
    Ok(())
}

/// The administrator does not know the protocols.
fn named_products(stage: &Stage, node: &Node) -> Result<()> {
    let callback = [("Redirect URIs", "https://git.example.org/user/oauth2/quorate/callback")];
    for (product, fields, protocol) in [("Gitea", &callback[..], "oidc"), ("Microsoft 365", &[], "saml")] {
        stage.open("/")?;
        stage.steps();
        stage.click("Add a client")?;
        stage.click(product)?;
        stage.fill("Name", protocol.repeat(2).as_str())?;
        fields.iter().try_for_each(|(label, text)| stage.fill(label, text))?;
        stage.inspect(&format!("client-product-{protocol}"))?;
        stage.click("Add")?;
        stage.see(&format!("Instructions in the manual: {product}"))?;
        stage.took(4 + u32::try_from(fields.len())?)?;
        ensure!(stored(node, &format!("clients/{}", protocol.repeat(2)))?[protocol].is_object());
    }
    Ok(())
}

fn single_factor(stage: &Stage, node: &Node) -> Result<()> {
    node.api().add_application("kiosk", &["password"])?;
    stage.open("/clients/new")?;
    stage.fill("Name", "kiosk")?;
    stage.fill("Addresses", "192.0.2.3")?;
    stage.choose("Application", "kiosk: Password")?;
    stage.click("Add")?;
    stage.see("This would open 1 weaker way in")?;
    stage.inspect("client-single-factor")?;
    ensure!(node.api().status("GET", "/api/v1/clients/kiosk")? == 404);
    stage.click("Allow these weaker logins")?;
    stage.click("Add")?;
    stage.see("Shared secret (shown only once)")?;
    stage.open("/clients/kiosk")?;
    stage.click("Save")?;
    stage.see("Saved.")
}

fn warnings(stage: &Stage, node: &Node) -> Result<()> {
    // With two profiles, the API chooses none.
    node.cli("tls-profile create other --server-name radius.example.org --key-type ecdsa")?;
    node.cli("client set kiosk --method peap-mschapv2")?;
    stage.open("/clients/kiosk")?;
    stage.inspect("client-warnings")?;
    stage.click("Choose or create a TLS profile")?;
    ensure!(stage.value("TLS profile for EAP")?.is_empty());
    stage.click("Save")?;
    stage.see("Saved.")?;
    ensure!(stored(node, "clients/kiosk")?["radius"]["eap_profile"] == "wifi");
    stage.click("Set up MS-CHAPv2")?;
    stage.click("Store NT hashes")?;
    stage.click("Save")?;
    stage.see("Saved.")
}
