//! The clients of the first hour, each added with only its required fields, and a user's logins through them.

use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use cluster_tests::eapol::{Run, Supplicant};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::{Node, limits, wait, wire};

use crate::harness::{Browser, Stage};
use crate::portal::federation::{console::shown, site::Site};

const SECRET: &str = "Shared secret (shown only once)";

pub struct Vpn {
    secret: String,
}

impl Vpn {
    /// Starts at the form.
    pub fn add(stage: &Stage) -> Result<Self> {
        stage.fill("Name", "office-vpn")?;
        stage.fill("Addresses", "127.0.0.1")?;
        stage.click("Add")?;
        let secret = shown(stage, SECRET)?;
        Ok(Self { secret })
    }

    pub fn accepts(&self, node: &Node, user: &str, field: &str) -> Result<bool> {
        let habits = Habits {
            secret: &self.secret,
            ..Habits::default()
        };
        let request = format!("User-Name = \"{user}\"\nUser-Password = \"{field}\"\nMessage-Authenticator = 0x00\n");
        let reply = radclient::send(node.radius, habits, &request)?;
        Ok(reply.context("no reply")?.code == wire::ACCESS_ACCEPT)
    }
}

/// What the console says to enter on the controller and on users' devices.
pub struct Wifi {
    secret: String,
    domain: String,
    ca_file: PathBuf,
}

impl Wifi {
    const CONTROLLER: &str = "127.0.0.43";

    /// Starts at the form.
    pub fn add(stage: &Stage, node: &Node, preset: &str) -> Result<Self> {
        stage.click(preset)?;
        stage.fill("Name", "wifi")?;
        stage.fill("Addresses", Self::CONTROLLER)?;
        stage.click("Add")?;
        stage.see("as in alice,123456")?;
        ensure!(
            stage.texts("#content .notice.warning")?.is_empty(),
            "the new client has a warning"
        );
        stage.click("CA certificate")?;
        let pem = "return [...document.querySelectorAll('.shown code')].map((it) => it.textContent)
            .find((it) => it.startsWith('-----BEGIN'))";
        let (pem, ca_file) = (stage.script(pem, serde_json::json!([]))?, node.home.join("wifi-ca.pem"));
        fs::write(&ca_file, pem.as_str().context("no CA certificate")?)?;
        Ok(Self {
            secret: shown(stage, SECRET)?,
            domain: shown(stage, "Domain")?,
            ca_file,
        })
    }

    pub fn connect(&self, node: &Node, identity: &str, password: &str) -> Result<Run> {
        Supplicant::peap(identity)
            .password(password)
            .trusting(&self.ca_file)
            .text("domain_match", &self.domain)
            .argument(format!("-s{}", self.secret))
            .argument(format!("-A{}", Self::CONTROLLER))
            .run(node.radius)
    }
}

/// Apache with mod_auth_openidc, and with mod_auth_mellon.
pub struct WebApps {
    oidc: Site,
    saml: Site,
}

impl WebApps {
    pub fn add(stage: &Stage, node: &Node, portal: &str) -> Result<Self> {
        let ca_file = node.home.join("own.pem");
        let oidc = Site::trusting(portal, &ca_file, "openidc")?;
        start_adding(stage, "OpenID Connect", "wiki")?;
        stage.fill("Redirect URIs", &oidc.at("/private/callback"))?;
        stage.click("Add")?;
        let (id, secret) = (
            shown(stage, "Client ID")?,
            shown(stage, "Client secret (shown only once)")?,
        );
        let oidc = oidc.with_credentials(&id, &secret).in_apache()?;

        let saml = Site::trusting(portal, &ca_file, "mellon")?.with_saml_key(stage, portal)?;
        let saml = saml.in_apache()?;
        stage.download(&saml.at("/mellon/metadata"), &saml.file("sp.xml"))?;
        start_adding(stage, "SAML", "payroll")?;
        stage.upload("Metadata file", &saml.file("sp.xml"))?;
        wait::until_true("the file to be read", limits::PAGE, || {
            Ok(!stage.value("Metadata as XML")?.is_empty())
        })?;
        stage.click("Add")?;
        stage.see("Connect the client")?;
        Ok(Self { oidc, saml })
    }

    /// Signs in to both, with one code.
    pub fn sign_in(&self, user: &Browser, name: &str, password: &str, code: &str) -> Result<()> {
        user.forget_cookies()?;
        user.open(&self.oidc.at("/private/"))?;
        crate::sign_in::enter(user, name, password)?;
        crate::sign_in::answer(user, "Code", code)?;
        user.see(&format!("preferred_username={name}"))?;
        user.see("acr=mfa")?;
        user.open(&self.saml.at("/private/"))?;
        user.see("MELLON_NAME_ID=")
    }

    pub fn sign_in_with_passkey(&self, user: &Browser) -> Result<()> {
        user.forget_cookies()?;
        user.open(&self.saml.at("/private/"))?;
        user.click("Use a passkey")?;
        user.see("MELLON_NAME_ID=")?;
        user.open(&self.oidc.at("/private/"))?;
        user.see("preferred_username=")
    }
}

fn start_adding(stage: &Stage, protocol: &str, name: &str) -> Result<()> {
    stage.open("/clients/add")?;
    stage.click(protocol)?;
    stage.fill("Name", name)
}

pub fn add_reset_profile(stage: &Stage) -> Result<()> {
    stage.open("/reset-profiles/new")?;
    stage.fill("Name", "staff")?;
    stage.click("Add")?;
    stage.see("Public addresses")
}
