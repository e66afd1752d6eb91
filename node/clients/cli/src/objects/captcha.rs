//! `quorate captcha`: the check that a browser must pass before a sign-in or a password reset.

use std::path::PathBuf;

use clap::Args;
use quorate_api::{Captcha, CaptchaSettings};
use quorate_core::CaptchaKind;
use strum::IntoEnumIterator;

use super::{Help, Kind, NoExtras, Options};
use crate::{
    exit::Done,
    output::{Table, enabled, facts, or_dash},
    pem_file::PemFile,
    terminal,
};

const DETAILS: &str = "\
Examples:
  quorate captcha create work
  quorate console set --captcha work
  quorate captcha create google --kind recaptcha_v3 --site-key 6LcX \\
      --secret-stdin";

impl Kind for Captcha {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage CAPTCHA profiles, which protect sign-ins and password resets against bots",
        details: DETAILS,
        placeholder: "PROFILE",
        none: "No CAPTCHA profiles yet. Create one: quorate captcha create NAME",
        notes: &[
            ("delete", "It must not be in use"),
            ("disable", "Forms that use it no longer show a CAPTCHA"),
        ],
    };
    const CONFIRMS_DELETE: bool = false;

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("PROFILE", |it| &it.name)
            .column("KIND", |it| &it.kind)
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("use it at a portal:\n  quorate portal set PORTAL --captcha {}")
    }

    fn text(&self) -> String {
        let mut lines = vec![
            ("profile", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("kind", self.kind.clone()),
        ];
        match self.kind == CaptchaKind::BuiltIn.into_str() {
            true => lines.push(("effort", self.effort.to_string())),
            false => lines.extend([
                ("site key", self.site_key.clone()),
                ("service", self.service_url.clone()),
                ("proxy", or_dash(&self.proxy)),
            ]),
        }
        if self.kind == CaptchaKind::RecaptchaV3.into_str() {
            lines.push(("lowest score", format!("{} %", self.min_score_percent)));
        }
        facts(&lines)
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// CAPTCHA type [default: built_in, a proof of work]
    #[arg(long, value_parser = Vec::from_iter(CaptchaKind::iter().map(|kind| kind.into_str())))]
    kind: Option<String>,
    /// For built_in: average number of attempts that a browser needs to solve it [default: 1000]
    #[arg(long, value_name = "N")]
    effort: Option<u32>,
    /// reCAPTCHA site key
    #[arg(long, value_name = "KEY")]
    site_key: Option<String>,
    /// Read the reCAPTCHA secret key from standard input
    #[arg(long)]
    secret_stdin: bool,
    /// Minimum reCAPTCHA v3 score that passes, in percent [default: 50]
    #[arg(long, value_name = "N")]
    min_score_percent: Option<u8>,
    /// URL of the reCAPTCHA service, if it is not at www.google.com
    #[arg(long, value_name = "URL")]
    service_url: Option<String>,
    /// HTTP proxy for requests to reCAPTCHA; "" for none
    #[arg(long, value_name = "[USER@]HOST:PORT")]
    proxy: Option<String>,
    /// File with the password of the proxy's user; - for standard input
    #[arg(long, value_name = "FILE")]
    proxy_password_file: Option<PathBuf>,
    /// File with the CA certificates to trust for reCAPTCHA. An empty file selects the system's CAs
    #[arg(long, value_name = "FILE")]
    service_ca: Option<PemFile>,
}

impl Options<CaptchaSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<CaptchaSettings> {
        let secret_key = terminal::secret_if(self.secret_stdin, "secret key")?;
        Ok(CaptchaSettings {
            name,
            kind: self.kind,
            effort: self.effort,
            site_key: self.site_key,
            min_score_percent: self.min_score_percent,
            service_url: self.service_url,
            proxy: self.proxy,
            proxy_password: terminal::secret_in(self.proxy_password_file.as_deref(), "password")?,
            ca_pem: self.service_ca.as_ref().map(PemFile::certificates).transpose()?,
            secret_key,
        })
    }
}
