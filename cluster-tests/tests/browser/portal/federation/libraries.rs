//! The libraries openid-client and node-saml.

use std::path::Path;

use anyhow::{Context, Result};
use cluster_tests::provided;
use serde_json::{Value, json};

use super::{TEAM, employee, encrypt, open_tile, sign_in, sign_in_while_a_node_dies, site::Site};
use crate::portal::Portal;

pub fn web_applications(portal: &mut Portal) -> Result<()> {
    let packages = provided::sso_libraries()?;
    let oidc = openid_client(portal, &packages)?;
    let saml = Site::saml(portal, "node-saml")?
        .in_node(&packages)?
        .registered(portal, "/metadata")?;
    let (mut user, team) = (employee(portal, "noor.eid")?, format!("team={TEAM}"));
    portal.open(&saml.at("/private/"))?;
    sign_in_while_a_node_dies(portal, &mut user)?;
    portal.see("nameID=noor.eid@example.org")?;
    portal.see(&team)?;
    oidc.shows(portal, "/private/", &["preferred_username=noor.eid", "acr=mfa", &team])?;

    let change = json!({"attributes": {"team": ["開発"]}});
    portal.api()?.patch("/api/v1/users/noor.eid", &change)?;
    portal.kill_a_node()?;
    oidc.shows(portal, "/refresh", &["team=開発"])?;
    oidc.shows(portal, "/userinfo", &["team=開発", "email_verified=true"])?;
    oidc.shows(portal, "/introspect", &["active=true"])?;
    encrypt(portal, "node-saml", "aes_gcm")?;
    open_tile(portal, "node-saml")?;
    portal.see("team=開発")?;

    oidc.shows(portal, "/logout", &["Public page"])?;
    saml.is_signed_out(portal)?;
    oidc.shows(portal, "/refresh", &["error=invalid_grant"])?;
    oidc.shows(portal, "/introspect", &["active=false"])?;

    portal.open(&saml.at("/private/"))?;
    sign_in(portal, &mut employee(portal, "nils.falk")?)?;
    portal.see("nameID=nils.falk@example.org")?;
    // The previous user's ID token does not end this session without a question.
    oidc.shows(portal, "/logout", &["You will also be signed out"])?;
    portal.look("federation-sign-out")?;
    portal.scripts_off()?;
    saml.shows(portal, "/logout", &["Back to the application"])?;
    portal.click("Continue")?;
    portal.see("Public page")?;
    saml.shows(portal, "/private/", &["User name"])?;
    sign_in(portal, &mut employee(portal, "nina.berg")?)?;
    portal.click("Continue")?;
    portal.see("nameID=nina.berg@example.org")?;
    portal.back()?;
    portal.see("Back to the application")
}

pub fn device(portal: &mut Portal) -> Result<()> {
    let packages = provided::sso_libraries()?;
    let (site, mut user) = (openid_client(portal, &packages)?, employee(portal, "devi.gill")?);
    let started: Value = serde_json::from_str(&portal.get(&site.at("/device"))?.body)?;
    portal.open(started["verification_uri"].as_str().context("no URI")?)?;
    portal.fill("Code", "BBBB-BBBB")?;
    portal.click("Continue")?;
    portal.see("This code is incorrect or has expired")?;
    portal.look("federation-device-code")?;
    portal.fill("Code", started["user_code"].as_str().context("no code")?)?;
    portal.click("Continue")?;
    sign_in_while_a_node_dies(portal, &mut user)?;
    portal.see("Allow this device to use openid-client as devi.gill?")?;
    portal.look("federation-device-question")?;
    portal.click("Allow")?;
    portal.see("Device connected")?;
    portal.look("federation-device-connected")?;
    site.shows(portal, "/device/poll", &["email=devi.gill@example.org"])?;
    site.shows(portal, "/device/poll", &["error=invalid_grant"])?;

    let started: Value = serde_json::from_str(&portal.get(&site.at("/device"))?.body)?;
    portal.open(started["verification_uri_complete"].as_str().context("no URI")?)?;
    portal.click("Continue")?;
    portal.click("Deny")?;
    portal.see("Device not connected")?;
    site.shows(portal, "/device/poll", &["error=access_denied"])
}

fn openid_client(portal: &Portal, packages: &Path) -> Result<Site> {
    let site = Site::oidc(portal, "openid-client", |site| {
        json!({
            "redirect_uris": [site.at("/private/callback")],
            "post_logout_redirect_uris": [site.at("/")],
            "device_flow": true,
        })
    })?;
    site.in_node(packages)
}
