//! `quorate syslog-profile`: syslog servers that receive the events of portals.

use clap::Args;
use quorate_api::{SyslogProfile, SyslogProfileSettings};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    exit::Done,
    output::{Table, enabled, facts},
    pem_file::PemFile,
};

const DETAILS: &str = "\
Examples:
  quorate syslog-profile create soc --address logs.example.org:6514 \\
      --server-ca ca.pem
  quorate portal set staff --syslog-profile soc";

impl Kind for SyslogProfile {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage syslog profiles, which send the events of a portal to a syslog server",
        details: DETAILS,
        placeholder: "PROFILE",
        none: "No syslog profiles yet. To create one, see: quorate syslog-profile create --help",
        notes: &[("disable", "No more events are sent to its server")],
    };
    const CONFIRMS_DELETE: bool = false;

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("NAME", |it| &it.name)
            .column("ADDRESS", |it| &it.address)
            .column("TRANSPORT", |it| &it.transport)
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("use it at a portal:\n  quorate portal set PORTAL --syslog-profile {}")
    }

    fn text(&self) -> String {
        facts(&[
            ("name", self.name.clone()),
            ("id", self.id.clone()),
            ("address", self.address.clone()),
            ("transport", self.transport.clone()),
            ("state", enabled(self.enabled)),
        ])
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Address of the syslog server
    #[arg(long, value_name = "HOST:PORT")]
    address: Option<String>,
    /// Transport protocol [default: tls]
    #[arg(long, value_name = "TRANSPORT", value_parser = ["tls", "tcp", "udp"])]
    transport: Option<String>,
    /// For TLS: file with the CA certificate that signed the syslog server's certificate
    #[arg(long, value_name = "FILE")]
    server_ca: Option<PemFile>,
}

impl Options<SyslogProfileSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<SyslogProfileSettings> {
        Ok(SyslogProfileSettings {
            name,
            address: self.address,
            transport: self.transport,
            ca: self.server_ca.as_ref().map(PemFile::certificates).transpose()?,
        })
    }
}
