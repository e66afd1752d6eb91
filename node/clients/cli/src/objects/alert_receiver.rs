//! `quorate alert-receiver`: the mailboxes and webhooks that receive alerts.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use quorate_api::{AlertReceiver, AlertReceiverSettings, endpoints};

use super::{Extras, Help, Kind, Options, Session, examination};
use crate::{
    exit::Done,
    output::{Table, enabled, facts, or_dash, yes_no},
    pem_file::PemFile,
    terminal,
};

const DETAILS: &str = "\
Administrators get important alerts by email even without a receiver.

Examples:
  quorate alert-receiver create operators --email operators@example.org
  quorate alert-receiver create pager --url https://alerts.example.org/quorate \\
      --secret-stdin
  quorate alert-receiver test pager";

impl Kind for AlertReceiver {
    type Create = Settings;
    type Set = Settings;
    type Extras = ReceiverExtras;

    const HELP: Help = Help {
        about: "Manage the mailboxes and webhooks that receive alerts",
        details: DETAILS,
        placeholder: "RECEIVER",
        none: "No alert receivers have been added. To add one, see: quorate alert-receiver --help",
        notes: &[("disable", "No more alerts are sent to it")],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("NAME", |it| &it.name)
            .column("EMAIL", |it| or_dash(&it.email))
            .column("WEBHOOK", |it| or_dash(&it.url_host))
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("send a test alert:\n  quorate alert-receiver test {}")
    }

    fn text(&self) -> String {
        facts(&[
            ("name", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("email", or_dash(&self.email)),
            ("webhook", or_dash(&self.url_host)),
            ("proxy", or_dash(&self.proxy)),
            ("signed", yes_no(self.has_secret)),
        ])
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Email address
    #[arg(long, value_name = "ADDRESS")]
    email: Option<String>,
    /// URL of a webhook
    #[arg(long, value_name = "URL")]
    url: Option<String>,
    /// Read the URL from standard input, if it contains a secret
    #[arg(long, conflicts_with_all = ["url", "secret_stdin"])]
    url_stdin: bool,
    /// Read the secret that signs the webhook's requests from standard input
    #[arg(long)]
    secret_stdin: bool,
    /// HTTP proxy for the webhook; "" for none
    #[arg(long, value_name = "[USER@]HOST:PORT")]
    proxy: Option<String>,
    /// File with the password of the proxy's user; - for standard input
    #[arg(long, value_name = "FILE")]
    proxy_password_file: Option<PathBuf>,
    /// File with the CA certificates to trust for the webhook [default: the system's]
    #[arg(long, value_name = "FILE")]
    server_ca: Option<PemFile>,
}

impl Options<AlertReceiverSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<AlertReceiverSettings> {
        Ok(AlertReceiverSettings {
            name,
            email: self.email,
            url: terminal::secret_if(self.url_stdin, "URL")?.or(self.url.map(quorate_api::Confidential::new)),
            secret: terminal::secret_if(self.secret_stdin, "signing secret")?,
            proxy: self.proxy,
            proxy_password: terminal::secret_in(self.proxy_password_file.as_deref(), "password")?,
            ca_pem: self.server_ca.as_ref().map(PemFile::certificates).transpose()?,
        })
    }
}

#[derive(Debug, Subcommand)]
pub enum ReceiverExtras {
    /// Send a test message from this node
    Test {
        /// Name or ID of the alert receiver
        receiver: String,
    },
}

impl Extras for ReceiverExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::Test { receiver } = self;
        let tested = session.api()?.ask(endpoints::TEST_ALERT_RECEIVER, &[&receiver]).await?;
        examination::report(session.context.format, &tested)
    }
}
