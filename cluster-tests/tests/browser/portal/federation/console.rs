//! An administrator connects real clients in the console, while a user tries them in another browser.

use std::{fs, sync::LazyLock};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::Request;
use cluster_tests::{limits, users::APPLICATION, wait};
use quorate_gateways::ClosedPort;
use serde_json::{Value, json};

use super::{sign_in, site::Site};
use crate::harness::Browser;
use crate::portal::Portal;

pub fn set_up(portal: &mut Portal) -> Result<()> {
    portal.open_at(0, "/sign-in")?;
    let admin = portal.second("super_admin")?;
    // The pages that tell the user of the two mistakes.
    portal.tolerate("status of 400");
    for step in [oidc, saml, story, saving_keeps_everything, signing_key, oauth_client] {
        step(portal, &admin).with_context(|| format!("the console shows: {}", admin.text().unwrap_or_default()))?;
    }
    admin.finish()
}

fn oidc(portal: &Portal, admin: &Browser) -> Result<()> {
    let (site, mut user) = (Site::new(portal, "openidc")?, portal.person("cora.lind")?);
    start_adding(admin, "OpenID Connect", "openidc")?;
    admin.fill("Redirect URIs", &site.at("/mistyped"))?;
    admin.click("Add")?;
    let (id, secret) = (
        shown(admin, "Client ID")?,
        shown(admin, "Client secret (shown only once)")?,
    );
    let site = site.with_credentials(&id, &secret).in_apache()?;
    site.shows(portal, "/private/", &["The return URL is not registered"])?;
    portal.look("federation-rejected")?;
    admin.see("The return URL is not registered")?;
    admin.see(&site.at("/private/callback"))?;
    admin.inspect("oidc-connect")?;

    open(admin, "/clients", "openidc")?;
    admin.fill("Redirect URIs", &site.at("/private/callback"))?;
    save(admin)?;
    open(admin, "/clients", "openidc")?;
    portal.open(&site.at("/private/"))?;
    sign_in(portal, &mut user)?;
    portal.see("preferred_username=cora.lind")?;
    admin.see("It works: cora.lind logged in.")
}

fn saml(portal: &Portal, admin: &Browser) -> Result<()> {
    let site = Site::saml(portal, "mellon")?.in_apache()?;
    portal.download(&site.at("/mellon/metadata"), &site.file("sp.xml"))?;
    start_adding(admin, "SAML", "mellon")?;
    upload(admin, &site, "idp.xml")?;
    admin.see("describes an identity provider, not a service provider")?;
    upload(admin, &site, "sp.xml")?;
    admin.see("Connect the client")?;
    admin.inspect("saml-connect")?;

    open(admin, "/clients", "mellon")?;
    admin.click("Assertion")?;
    admin.choose("NameID format", "emailAddress")?;
    save(admin)?;
    open(admin, "/clients", "mellon")?;
    portal.open(&site.at("/private/"))?;
    admin.see("The user has no value for the NameID")?;

    admin.open("/people/cora.lind")?;
    admin.click("Edit")?;
    admin.click("Attributes")?;
    for (label, text) in [("Name", "email"), ("Value", "cora@example.org")] {
        admin.fill_in("Attributes", label, text)?;
    }
    admin.inspect("user-attributes")?;
    admin.click("Save")?;
    admin.see("The account was saved")?;

    open(admin, "/clients", "mellon")?;
    site.shows(portal, "/private/", &["MELLON_NAME_ID=cora@example.org"])?;
    admin.see("It works: cora.lind logged in.")?;
    admin.fill("User name", "cora.lind")?;
    admin.click("Show attributes")?;
    admin.see("NameID cora@example.org")?;
    admin.inspect("attribute-preview")
}

fn story(_: &Portal, admin: &Browser) -> Result<()> {
    open(admin, "/audit?user=cora.lind&client=openidc", "Login accepted")?;
    admin.see("First events after this login")?;
    admin.see("Tokens issued")?;
    admin.inspect("oidc-login-story")
}

/// First with the default settings, and then with others. `forms.json` cannot do this, because its stage has no portal.
fn saving_keeps_everything(portal: &Portal, admin: &Browser) -> Result<()> {
    static UNUSED: LazyLock<ClosedPort> = LazyLock::new(ClosedPort::new);
    let changes = include_str!("settings.json").replace("SERVER", &format!("127.0.0.1:{}", UNUSED.number()));
    let changes: Value = serde_json::from_str(&changes)?;
    for name in ["openidc", "mellon"] {
        let path = format!("/api/v1/clients/{name}");
        for change in [&json!({"note": "untouched"}), &changes[name]] {
            portal.api()?.patch(&path, change)?;
            let mut before = portal.api()?.get(&path)?;
            open(admin, "/clients", name)?;
            save(admin)?;
            let mut after = portal.api()?.get(&path)?;
            ensure!(before["revision"].take() != after["revision"].take(), "not saved");
            ensure!(before == after, "{name}\nwas {before}\n is {after}");
        }
        open(admin, "/clients", name)?;
        admin.script(
            "for (const one of document.querySelectorAll('details.group')) one.open = true",
            json!([]),
        )?;
        admin.inspect(&format!("client-{name}"))?;
        duplicate(portal, admin, name)?;
    }
    Ok(())
}

fn duplicate(portal: &Portal, admin: &Browser, name: &str) -> Result<()> {
    let mut original = portal.api()?.get(&format!("/api/v1/clients/{name}"))?;
    admin.click("Duplicate")?;
    let unique = [
        ("/saml/entity_id", "Service provider", "Entity ID"),
        ("/saml/audience", "Assertion", "Audience"),
    ];
    for (path, section, label) in unique {
        if let Some(value) = original.pointer_mut(path) {
            let own = format!("urn:example:copy{path}");
            admin.click(section)?;
            admin.fill(label, &own)?;
            *value = own.into();
        }
    }
    admin.click("Add")?;
    admin.lacks("Nothing was changed.")?;
    let path = format!("/api/v1/clients/{name}-2");
    let copy = portal.api()?.get(&path)?;
    for part in ["oidc", "saml", "attributes", "portal", "single_sign_on"] {
        ensure!(original[part] == copy[part], "{original}\n{copy}");
    }
    // The copy's page would keep asking for its logins.
    admin.open("/clients")?;
    portal.api()?.ask("DELETE", &path, None).map(drop)
}

fn signing_key(portal: &Portal, admin: &Browser) -> Result<()> {
    open(admin, "/signing-keys", "Add a signing key")?;
    admin.fill("Name", "next-year")?;
    admin.click("Add")?;
    admin.see("Saved.")?;
    let key = portal.api()?.get("/api/v1/signing-keys/next-year")?;
    let published = portal.get(&format!("{}/oidc/keys", portal.url))?.body;
    ensure!(
        key["active"] == false && published.contains(&key["id"].to_string()),
        "{key}\n{published}"
    );
    Ok(())
}

fn oauth_client(portal: &Portal, admin: &Browser) -> Result<()> {
    open(admin, "/oauth-clients", "Add an OAuth client")?;
    admin.fill("Name", "reports")?;
    admin.choose("Role", "Auditor")?;
    admin.click("Add")?;
    let (id, secret) = (
        shown(admin, "Client ID")?,
        shown(admin, "Client secret (shown only once)")?,
    );
    let endpoint = shown(admin, "Token endpoint")?;
    ensure!(endpoint.starts_with(&portal.origin_of(0)), "{endpoint}");
    let response = admin.http(
        Request::post(&endpoint)
            .basic(&id, &secret)
            .form("grant_type=client_credentials"),
    )?;
    ensure!(response.status == 200, "{response:?}");
    admin.inspect("oauth-client-connect")
}

fn start_adding(admin: &Browser, protocol: &str, name: &str) -> Result<()> {
    open(admin, "/clients/add", protocol)?;
    admin.fill("Name", name)?;
    admin.choose("Application", APPLICATION)?;
    admin.choose("Portal", "register")
}

fn upload(admin: &Browser, site: &Site, file: &str) -> Result<()> {
    let xml = fs::read_to_string(site.file(file))?;
    admin.upload("Metadata file", &site.file(file))?;
    wait::until_true("the file to be read", limits::PAGE, || {
        Ok(admin.value("Metadata as XML")? == xml)
    })?;
    admin.click("Add")
}

fn open(admin: &Browser, page: &str, link: &str) -> Result<()> {
    admin.open(page)?;
    admin.click(link)
}

fn save(admin: &Browser) -> Result<()> {
    admin.click("Save")?;
    admin.see("Saved.")
}

/// The value that the page offers for copying under this label.
pub fn shown(admin: &Browser, label: &str) -> Result<String> {
    let mut all = admin
        .texts(".shown figcaption")?
        .into_iter()
        .zip(admin.texts(".shown code")?);
    let found = all.find_map(|(caption, value)| (caption == label).then_some(value));
    found.with_context(|| format!("{label} is not shown"))
}
