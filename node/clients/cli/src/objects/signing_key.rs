//! `quorate signing-key`: the keys that sign ID tokens and SAML messages.

use clap::{Args, Subcommand};
use quorate_api::{ConfiguredObject, SigningKey, SigningKeySettings};
use quorate_message::utc;

use super::{Extras, Help, Kind, Options, Session};
use crate::{
    durations::{DurationArg, Span, Unit::Days},
    exit::Done,
    output::{Table, enabled, facts, yes_no},
    pem_file::PemFile,
    times,
};

const DETAILS: &str = "\
The first key for each protocol is generated automatically.

Examples:
  quorate signing-key create oidc-2              # signs in two days
  quorate signing-key create saml-2 --purpose saml
  quorate signing-key certificate saml-2 > saml-2.pem
  quorate client set crm --next-signing-key saml-2";

impl Kind for SigningKey {
    type Create = NewKey;
    type Set = Settings;
    type Extras = KeyExtras;

    const HELP: Help = Help {
        about: "Manage the keys that sign ID tokens and SAML messages",
        details: DETAILS,
        placeholder: "KEY",
        none: "No signing keys yet. The first one is generated when it is needed.",
        notes: &[
            ("delete", "No client may use it"),
            ("disable", "It is no longer published or used"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("KEY", |it| &it.name)
            .column("PURPOSE", |it| &it.purpose)
            .column("ALGORITHM", |it| &it.algorithm)
            .column("STATE", |it| enabled(it.enabled))
            .column("ACTIVE", |it| yes_no(it.active))
            .column("EXPIRES", |it| utc(it.expires_ms))
    }

    fn text(&self) -> String {
        facts(&[
            ("key", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("purpose", self.purpose.clone()),
            ("algorithm", self.algorithm.clone()),
            ("active", yes_no(self.active)),
            ("active from", utc(self.active_from_ms)),
            ("expires", utc(self.expires_ms)),
            ("SHA-256", self.fingerprint.clone()),
        ])
    }
}

#[derive(Debug, Subcommand)]
pub enum KeyExtras {
    /// Print the certificate of a key
    Certificate {
        key: String,
        /// Print a signing request for a CA instead
        #[arg(long)]
        request: bool,
    },
}

impl Extras for KeyExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::Certificate { key, request } = self;
        let key = session.api()?.ask(SigningKey::SHOW, &[&key]).await?;
        session.context.format.show(&key, |key| {
            if request {
                &key.request_pem
            } else {
                &key.certificate_pem
            }
            .trim_end()
            .to_owned()
        });
        Ok(())
    }
}

#[derive(Debug, Args)]
#[command(mut_arg("certificate", |certificate| certificate.hide(true)))]
pub struct NewKey {
    /// Protocol that the key is for [default: oidc]
    #[arg(long, value_name = "oidc|saml")]
    purpose: Option<String>,
    /// Signature algorithm; SAML supports only RS256 [default: RS256]
    #[arg(long, value_name = "RS256|ES256")]
    algorithm: Option<String>,
    /// Validity of the self-signed certificate [default: 3650d]
    #[arg(long = "valid-for", alias = "valid-days", duration = Span::<u32>::of(Days))]
    valid_days: Option<u32>,
    #[command(flatten)]
    settings: Settings,
}

impl Options<SigningKeySettings> for NewKey {
    fn request(self, name: Option<String>) -> Done<SigningKeySettings> {
        Ok(SigningKeySettings {
            purpose: self.purpose,
            algorithm: self.algorithm,
            valid_days: self.valid_days,
            ..self.settings.request(name)?
        })
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// When the key starts to sign ID tokens, or to be given to new SAML clients: a date in UTC, or a time from now,
    /// such as 0s or 7d [default: 2d]
    #[arg(long, value_name = "TIME")]
    active_from: Option<String>,
    /// File with a certificate that a CA has issued for this key
    #[arg(long, value_name = "FILE")]
    certificate: Option<PemFile>,
}

impl Options<SigningKeySettings> for Settings {
    fn request(self, name: Option<String>) -> Done<SigningKeySettings> {
        Ok(SigningKeySettings {
            name,
            active_from_ms: self.active_from.as_deref().map(times::coming_ms).transpose()?,
            certificate_pem: self.certificate.as_ref().map(PemFile::certificates).transpose()?,
            ..SigningKeySettings::default()
        })
    }
}
