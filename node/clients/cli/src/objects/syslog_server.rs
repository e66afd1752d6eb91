//! `quorate syslog-server`: the syslog servers that receive the audit log and alerts.

use clap::{Args, Subcommand};
use quorate_api::{SyslogServer, SyslogServerSettings, endpoints};

use super::{Extras, Help, Kind, Options, Session, examination};
use crate::{
    exit::Done,
    output::{Table, enabled, facts, or_dash, yes_no},
    pem_file::PemFile,
};

const DETAILS: &str = "\
Examples:
  quorate syslog-server create siem --address logs.example.org:6514 \\
      --server-ca ca.pem
  quorate syslog-server test siem";

impl Kind for SyslogServer {
    type Create = Settings;
    type Set = Settings;
    type Extras = ServerExtras;

    const HELP: Help = Help {
        about: "Manage the syslog servers that receive the audit log and alerts",
        details: DETAILS,
        placeholder: "SERVER",
        none: "No syslog servers have been added. To add one, see: quorate syslog-server --help",
        notes: &[(
            "disable",
            "It receives the missed audit records when it is enabled again",
        )],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("NAME", |it| &it.name)
            .column("ADDRESS", |it| &it.address)
            .column("TRANSPORT", |it| &it.transport)
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("send a test message:\n  quorate syslog-server test {}")
    }

    fn text(&self) -> String {
        facts(&[
            ("name", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("address", self.address.clone()),
            ("transport", self.transport.clone()),
            ("facility", or_dash(&self.facility)),
            ("server name", or_dash(&self.server_name)),
            ("client certificate", yes_no(!self.certificate_pem.is_empty())),
        ])
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Address of the syslog server
    #[arg(long, value_name = "HOST:PORT")]
    address: Option<String>,
    /// Transport protocol [default: tls]
    #[arg(long, value_parser = ["tls", "tcp", "udp"])]
    transport: Option<String>,
    /// One facility for all messages, such as local0; "" to choose it by the kind of record
    #[arg(long)]
    facility: Option<String>,
    /// For TLS: file with the CA certificate that signed the server's certificate
    #[arg(long, value_name = "FILE")]
    server_ca: Option<PemFile>,
    /// For TLS: name in the server's certificate; "" for its host name
    #[arg(long, value_name = "NAME")]
    server_name: Option<String>,
    /// For TLS: file with a client certificate
    #[arg(long, value_name = "FILE")]
    certificate: Option<PemFile>,
    /// For TLS: file with the private key of the client certificate
    #[arg(long, value_name = "FILE")]
    key: Option<PemFile>,
}

impl Options<SyslogServerSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<SyslogServerSettings> {
        Ok(SyslogServerSettings {
            name,
            address: self.address,
            transport: self.transport,
            facility: self.facility,
            ca: self.server_ca.as_ref().map(PemFile::certificates).transpose()?,
            server_name: self.server_name,
            certificate_pem: self.certificate.as_ref().map(PemFile::certificates).transpose()?,
            key_pem: self
                .key
                .as_ref()
                .map(PemFile::private_key)
                .transpose()?
                .map(quorate_api::Confidential::new),
        })
    }
}

#[derive(Debug, Subcommand)]
pub enum ServerExtras {
    /// Send a test message from this node
    Test {
        /// Name or ID of the syslog server
        #[arg(value_name = "SERVER")]
        name: String,
    },
}

impl Extras for ServerExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::Test { name } = self;
        let tested = session.api()?.ask(endpoints::TEST_SYSLOG_SERVER, &[&name]).await?;
        examination::report(session.context.format, &tested)
    }
}
