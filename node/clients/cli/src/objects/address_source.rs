//! `quorate address-source`: location databases, ASN databases and address lists.

use std::path::PathBuf;

use clap::{Args, Subcommand};
use quorate_api::{ConfiguredObject, address_sources::*, endpoints};
use quorate_message::utc;
use tokio::time::{Instant, sleep};

use super::{Extras, Help, Kind, Options, Session};
use crate::{
    api::Api,
    durations::{DurationArg, Span, Unit::Hours},
    exit::{Done, Failure},
    limits::{ADDRESS_REFRESH_POLL, ADDRESS_REFRESH_TIMEOUT},
    options::filled,
    output::{Table, enabled, facts, joined_or, or_dash, quoted, remark, shown_or, yes_no},
    pem_file::PemFile,
    terminal,
};

const DETAILS: &str = "\
Risk policies, rules and geographic profiles look addresses up in these sources.
One node reads the file or URL, and the other nodes copy the data from it.

Examples:
  quorate address-source create cities --kind location --file /srv/city.mmdb
  quorate address-source create tor --kind tor --refresh-every 1h \\
      --url https://check.torproject.org/torbulkexitlist
  quorate address-source create gateways --kind company_vpn --entry 192.0.2.0/28
  quorate address-source refresh cities
  quorate address-source lookup 192.0.2.1";

impl Kind for AddressSource {
    type Create = Creation;
    type Set = Settings;
    type Extras = AddressSourceExtras;

    const HELP: Help = Help {
        about: "Manage location databases, ASN databases and address lists",
        details: DETAILS,
        placeholder: "SOURCE",
        none: "No address sources yet. To create one, see: quorate address-source --help",
        notes: &[("disable", "Its data is no longer used or refreshed")],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("NAME", |it| &it.name)
            .column("KIND", |it| &it.kind)
            .column("FROM", |it| or_dash(&origin(it)))
            .column("REFRESHED", |it| shown_or(it.refreshed_ms.map(utc), "-"))
            .column("STATE", |it| enabled(it.enabled))
    }

    fn text(&self) -> String {
        let schedule = match self.refresh_hours {
            _ if origin(self).is_empty() => String::new(),
            0 => "on demand".to_owned(),
            hours => format!("every {hours} h"),
        };
        let data = self.status.as_ref().map_or("", |status| meaning(status.state));
        let mut lines = vec![
            ("name", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("kind", self.kind.clone()),
            ("from", origin(self)),
            ("proxy", self.proxy.clone()),
            ("refresh", schedule),
            ("entries", self.entries.join(", ")),
            ("data", data.to_owned()),
        ];
        lines.retain(|(_, value)| !value.is_empty());
        facts(&lines) + &self.status.as_ref().map(copies).unwrap_or_default()
    }

    async fn advise(&self, _: &Api, sent: &AddressSourceSettings, _: bool) {
        if (sent.url.is_some() || sent.file.is_some()) && self.enabled && !origin(self).is_empty() {
            remark("The data is loaded in the background. To see the result:");
            remark(format_args!("  quorate address-source show {}", quoted(&self.name)));
        }
    }
}

/// The file or the host; empty if there is neither.
fn origin(source: &AddressSource) -> String {
    format!("{}{}", source.file, source.url_host)
}

fn meaning(state: AddressSourceState) -> &'static str {
    match state {
        AddressSourceState::Current => "up to date",
        AddressSourceState::Updating => "the refresh is still running",
        AddressSourceState::Missing => "no node has any data",
        AddressSourceState::Different => "not all nodes have the newest data",
        AddressSourceState::Failed => "the last refresh failed; the last good copy is in use",
    }
}

fn copies(status: &AddressSourceStatus) -> String {
    let table = Table::of(&status.nodes)
        .column("NODE", |it| &it.node)
        .column("COPY", |it| match it.state {
            AddressCopyState::Current => "current",
            AddressCopyState::Different => "different",
            AddressCopyState::Missing => "missing",
            AddressCopyState::NoAnswer => "no answer",
        })
        .column("ENTRIES", |it| shown_or(it.entries, "-"))
        .column("REFRESHED", |it| shown_or(it.refreshed_ms.map(utc), "-"))
        .column("SHA-256", |it| format!("{:.12}", it.sha256.as_deref().unwrap_or("-")));
    let problem = |copy: &AddressCopy| Some(format!("{}: {}", copy.node, copy.problem.as_ref()?.text));
    let mut notes = Vec::from_iter(status.nodes.iter().filter_map(problem));
    notes.extend(status.warning.as_ref().map(|warning| warning.text.clone()));
    let text = format!("\n\n{}\n\n{}", table.render(""), notes.join("\n"));
    text.trim_end().to_owned()
}

#[derive(Debug, Subcommand)]
pub enum AddressSourceExtras {
    /// Read the file or URL again, and wait until all running nodes use the new data
    Refresh { source: String },
    /// Show the location, AS number and lists of an IP address
    Lookup { address: String },
}

impl Extras for AddressSourceExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        match self {
            Self::Refresh { source } => refresh(session, &source).await,
            Self::Lookup { address } => {
                let request = LookUpAddress { address };
                let found = session.api()?.tell(endpoints::LOOK_UP_ADDRESS, &[], &request).await?;
                session.context.format.show(&found, address_facts);
                Ok(())
            }
        }
    }
}

async fn refresh(session: &Session<'_>, name: &str) -> Done {
    let (api, deadline) = (session.api()?, Instant::now() + ADDRESS_REFRESH_TIMEOUT);
    let state = |source: &AddressSource| source.status.as_ref().map(|status| status.state);
    let mut source = api.ask(endpoints::REFRESH_ADDRESS_SOURCE, &[name]).await?;
    while state(&source) == Some(AddressSourceState::Updating) && Instant::now() < deadline {
        sleep(ADDRESS_REFRESH_POLL).await;
        source = api.ask(AddressSource::SHOW, &[&source.id]).await?;
    }
    session.context.format.show(&source, Kind::text);
    match state(&source) {
        None | Some(AddressSourceState::Current) => Ok(()),
        Some(state) => Err(Failure::failed(meaning(state))),
    }
}

fn address_facts(found: &AddressFacts) -> String {
    let position = found.latitude.zip(found.longitude);
    let position = position.map(|(latitude, longitude)| format!("{latitude}, {longitude}"));
    facts(&[
        ("place", shown_or(found.place.as_ref(), "unknown")),
        ("coordinates", shown_or(position, "unknown")),
        ("network", shown_or(found.asn.map(|asn| format!("AS{asn}")), "unknown")),
        ("lists", joined_or(&found.lists, "none")),
        ("all sources loaded", yes_no(!found.incomplete)),
    ])
}

#[derive(Debug, Args)]
pub struct Creation {
    /// A database (location, asn) or a list (tor, hosting, vpn, hostile, company_vpn, carrier, relay)
    #[arg(long)]
    kind: String,
    #[command(flatten)]
    settings: Settings,
}

#[derive(Debug, Args)]
pub struct Settings {
    /// HTTPS URL to download; "" for none. Only its host is shown later
    #[arg(long, conflicts_with = "url_stdin")]
    url: Option<String>,
    /// Read the URL from standard input, which keeps a licence key out of the shell's history
    #[arg(long)]
    url_stdin: bool,
    /// Absolute path of a file on at least one node; "" for none
    #[arg(long, value_name = "PATH")]
    file: Option<String>,
    /// For lists: an address, network, range or AS number (AS64500); can be repeated, and replaces the current entries
    #[arg(long, value_delimiter = ',')]
    entry: Option<Vec<String>>,
    /// Time between refreshes; 0 for only on demand [default: 1d]
    #[arg(long = "refresh-every", alias = "refresh-hours", duration = Span::<u32>::of(Hours))]
    refresh_hours: Option<u32>,
    /// HTTP proxy for downloads; "" for none
    #[arg(long, value_name = "[USER@]HOST:PORT")]
    proxy: Option<String>,
    /// File with the password of the proxy's user; - for standard input
    #[arg(long, value_name = "FILE")]
    proxy_password_file: Option<PathBuf>,
    /// File with the CA certificates to trust for downloads. An empty file selects the system's CAs
    #[arg(long, value_name = "FILE")]
    server_ca: Option<PemFile>,
}

impl Options<AddressSourceSettings> for Creation {
    fn request(self, name: Option<String>) -> Done<AddressSourceSettings> {
        Ok(AddressSourceSettings {
            kind: Some(self.kind),
            ..self.settings.request(name)?
        })
    }
}

impl Options<AddressSourceSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<AddressSourceSettings> {
        Ok(AddressSourceSettings {
            name,
            kind: None,
            url: terminal::secret_if(self.url_stdin, "URL")?.or(self.url.map(Into::into)),
            file: self.file,
            refresh_hours: self.refresh_hours,
            entries: self.entry.map(filled),
            proxy: self.proxy,
            proxy_password: terminal::secret_in(self.proxy_password_file.as_deref(), "password")?,
            ca_pem: self.server_ca.as_ref().map(PemFile::certificates).transpose()?,
        })
    }
}
