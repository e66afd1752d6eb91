//! `quorate tls-profile`: the certificates for EAP and RadSec.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use quorate_api::{Confidential, ConfiguredObject, TlsProfile, TlsProfileSettings};
use quorate_message::utc;

use super::{Extras, Help, Kind, Options, Session};
use crate::{
    durations::{DurationArg, Span, Unit::Seconds},
    exit::{Done, Failure},
    output::{Table, enabled, facts, or_dash, yes_no},
    pem_file::PemFile,
    terminal,
};

const DETAILS: &str = "\
Without --certificate-file, a new profile gets its own CA, which renews the
certificate automatically. Files can be in PEM or DER.

Examples:
  quorate tls-profile create wifi --server-name radius.example.org
  quorate tls-profile ca wifi > wifi-ca.crt
  quorate tls-profile set wifi --peer-ca-file users.crt --crl-file users.crl
  quorate tls-profile set wifi --crl-url http://pki.example.org/users.crl";

impl Kind for TlsProfile {
    type Create = Settings;
    type Set = Settings;
    type Extras = ProfileExtras;

    const HELP: Help = Help {
        about: "Manage the certificates for EAP and RadSec",
        details: DETAILS,
        placeholder: "PROFILE",
        none: "No TLS profiles yet. Create one: quorate tls-profile create NAME --server-name radius.example.org",
        notes: &[
            ("delete", "It must not be in use. Its own CA is deleted with it"),
            ("disable", "EAP logins and RadSec connections that use it fail"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("PROFILE", |it| &it.name)
            .column("DOMAIN", |it| &it.server_name)
            .column("OWN CA", |it| yes_no(it.generated))
            .column("EXPIRES", |it| utc(it.expires_ms))
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("use it at a client:\n  quorate client set CLIENT --eap-profile {}")
    }

    fn text(&self) -> String {
        let source = match self.generated {
            true => "from its own CA, renewed automatically",
            false => "from files",
        };
        let mut lines = vec![
            ("profile", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("domain", self.server_name.clone()),
            ("certificate", format!("{}, {source}", self.key_type.to_uppercase())),
            ("expires", utc(self.expires_ms)),
            ("CA SHA-256", or_dash(&self.ca_fingerprint)),
            ("TLS 1.3 in EAP", yes_no(self.tls13)),
            ("RSA-PSS in EAP-TLS", yes_no(self.rsa_pss)),
            ("user field", self.user_field.clone()),
            ("SID required", yes_no(self.require_sid)),
        ];
        for ca in &self.peer_cas {
            lines.push(("trusted CA", format!("{}; expires {}", ca.subject, utc(ca.expires_ms))));
        }
        for list in &self.crls {
            let text = format!(
                "{}; {} revoked; expires {}",
                list.issuer,
                list.revoked,
                utc(list.expires_ms)
            );
            lines.push((if list.delta { "delta list" } else { "revocation list" }, text));
        }
        for url in &self.crl_urls {
            lines.push(("list URL", format!("{url}; every {} s", self.crl_refresh_s)));
        }
        if !self.proxy.is_empty() {
            lines.push(("proxy", self.proxy.clone()));
        }
        facts(&lines)
    }

    fn warnings(&self) -> Vec<String> {
        self.warnings.iter().map(|warning| warning.text.clone()).collect()
    }
}

#[derive(Debug, Subcommand)]
pub enum ProfileExtras {
    /// Print the CA certificate that devices must trust
    Ca {
        /// Name or ID of the TLS profile
        profile: String,
    },
}

impl Extras for ProfileExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::Ca { profile } = self;
        let profile = session.api()?.ask(TlsProfile::SHOW, &[&profile]).await?;
        if profile.ca_pem.is_empty() {
            return Err(
                Failure::refused("the profile's certificate chain does not include its root CA")
                    .advise("get the root certificate from the CA that issued the certificate"),
            );
        }
        session
            .context
            .format
            .show(&profile, |it| it.ca_pem.trim_end().to_owned());
        Ok(())
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// DNS name in the certificate, which users enter as the domain. It needs no DNS record
    #[arg(long, value_name = "NAME")]
    server_name: Option<String>,
    /// Key of a generated certificate [default: rsa]
    #[arg(long, value_name = "rsa|ecdsa", conflicts_with = "certificate_file")]
    key_type: Option<String>,
    /// Certificate from another CA, with its chain; can be repeated
    #[arg(long, value_name = "FILE")]
    certificate_file: Vec<PemFile>,
    /// Private key of that certificate, unless it is in the same file
    #[arg(long, value_name = "FILE")]
    key_file: Option<PemFile>,
    /// CAs that issue the certificates of EAP-TLS users and RadSec peers; can be repeated
    #[arg(long, value_name = "FILE")]
    peer_ca_file: Vec<PemFile>,
    /// Remove those CAs and their revocation lists
    #[arg(long, conflicts_with_all = ["peer_ca_file", "crl_file", "crl_url"])]
    no_peer_ca: bool,
    /// Revocation lists of those CAs, which replace all uploaded lists; can be repeated
    #[arg(long, value_name = "FILE")]
    crl_file: Vec<PemFile>,
    /// Remove the uploaded revocation lists. Without a URL, revoked certificates are then accepted
    #[arg(long, conflicts_with = "crl_file")]
    no_crl: bool,
    /// URL from which to download a revocation list on a schedule; replaces all URLs; can be repeated
    #[arg(long, value_name = "URL")]
    crl_url: Vec<String>,
    /// Remove those URLs and their lists
    #[arg(long, conflicts_with = "crl_url")]
    no_crl_url: bool,
    /// Time between two downloads [default: 15m]
    #[arg(long = "crl-refresh", alias = "crl-refresh-s", duration = Span::<u32>::of(Seconds))]
    crl_refresh_s: Option<u32>,
    /// HTTP proxy for the downloads; empty for none
    #[arg(long, value_name = "[USER@]HOST:PORT")]
    proxy: Option<String>,
    /// File with the password of the proxy's user; - for standard input
    #[arg(long, value_name = "FILE")]
    proxy_password_file: Option<PathBuf>,
    /// Field of an EAP-TLS certificate that names its user: upn, email or common_name [default: upn]
    #[arg(long, value_name = "FIELD")]
    user_field: Option<String>,
    /// Reject EAP-TLS certificates without the user's Active Directory SID [default: false]
    #[arg(long)]
    require_sid: Option<bool>,
    /// Allow TLS 1.3 in EAP [default: false]
    #[arg(long)]
    tls13: Option<bool>,
    /// Ask RSA keys for RSA-PSS signatures in EAP-TLS, which some TPMs get wrong [default: true]
    #[arg(long)]
    rsa_pss: Option<bool>,
}

impl Options<TlsProfileSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<TlsProfileSettings> {
        let key_pem = self
            .key_file
            .map(|file| read(&file, PemFile::private_key))
            .transpose()?;
        Ok(TlsProfileSettings {
            name,
            server_name: self.server_name,
            key_type: self.key_type,
            key_pem: key_pem.map(Confidential::new),
            certificate_pem: read_all(&self.certificate_file, PemFile::certificates)?,
            peer_ca_pem: read_all(&self.peer_ca_file, PemFile::certificates)?.or(self.no_peer_ca.then(String::new)),
            crl_pem: read_all(&self.crl_file, PemFile::revocation_lists)?
                .or((self.no_crl || self.no_peer_ca).then(String::new)),
            crl_urls: (self.no_crl_url || !self.crl_url.is_empty()).then_some(self.crl_url),
            crl_refresh_s: self.crl_refresh_s,
            proxy: self.proxy,
            proxy_password: terminal::secret_in(self.proxy_password_file.as_deref(), "password")?,
            rsa_pss: self.rsa_pss,
            user_field: self.user_field,
            require_sid: self.require_sid,
            tls13: self.tls13,
        })
    }
}

fn read_all(files: &[PemFile], content: fn(&PemFile) -> Done<String>) -> Done<Option<String>> {
    (!files.is_empty())
        .then(|| files.iter().map(|file| read(file, content)).collect())
        .transpose()
}

/// Rejects the empty file or the error page of a failed download, which would otherwise remove a list.
fn read(file: &PemFile, content: fn(&PemFile) -> Done<String>) -> Done<String> {
    let text = content(file)?;
    match text.contains("-----BEGIN ") {
        true => Ok(text),
        false => {
            Err(Failure::refused(format!("{file} is neither PEM nor DER"))
                .advise("check that you passed the right file"))
        }
    }
}
