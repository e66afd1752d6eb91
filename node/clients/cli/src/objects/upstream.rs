//! `quorate upstream`: other RADIUS servers that check passwords, or receive proxied requests.

use clap::Args;
use quorate_api::{Upstream, UpstreamSettings};

use super::{Help, Kind, NoExtras, Options};
use crate::{
    durations::{DurationArg, Span, Unit::Milliseconds},
    exit::Done,
    options::given,
    output::{Table, enabled, facts, joined_or, or_dash, yes_no},
    terminal,
};

const DETAILS: &str = "\
An upstream has no effect until a client uses it.

Examples:
  quorate upstream create nps --host nps1.example.org --secret-stdin
  quorate client set vpn --password-upstream nps
  quorate upstream create partner --host radius.example.net \\
      --radsec-profile radsec --realm example.net
  quorate client set wifi --proxy-to partner";

impl Kind for Upstream {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage other RADIUS servers that check passwords or receive proxied requests",
        details: DETAILS,
        placeholder: "UPSTREAM",
        none: "No upstreams yet. Create one: quorate upstream create NAME --host HOST --secret-stdin",
        notes: &[
            ("delete", "No client may use it"),
            ("disable", "Logins that need it are rejected"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("UPSTREAM", |it| &it.name)
            .column("SERVERS", |it| it.servers.join(", "))
            .column("REALMS", |it| joined_or(&it.realms, "-"))
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("use it at a client:\n  quorate client set CLIENT --proxy-to {}")
    }

    fn text(&self) -> String {
        facts(&[
            ("upstream", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("servers", self.servers.join(", ")),
            ("RadSec profile", or_dash(&self.radsec_profile)),
            ("RadSec name", or_dash(&self.radsec_name)),
            ("timeout", format!("{} ms", self.timeout_ms)),
            ("signed replies only", yes_no(self.require_message_authenticator)),
            ("checks super admins", yes_no(self.check_super_admins)),
            ("realms", joined_or(&self.realms, "-")),
            ("strip realm", yes_no(self.strip_realm)),
            ("allowed attributes", joined_or(&self.allowed_attributes, "-")),
        ])
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// A server; repeat it in failover order. The default port is 1812, or 2083 with RadSec
    #[arg(long, value_name = "HOST[:PORT]")]
    host: Vec<String>,
    /// Read the shared secret from standard input
    #[arg(long)]
    secret_stdin: bool,
    /// Connect by RadSec with this TLS profile; "" for UDP
    #[arg(long, value_name = "PROFILE")]
    radsec_profile: Option<String>,
    /// Name in the servers' certificates; "" for their host names
    #[arg(long, value_name = "NAME")]
    radsec_name: Option<String>,
    /// How long to wait for a server before trying the next one [default: 3s]
    #[arg(long = "timeout", alias = "timeout-ms", duration = Span::<u32>::of(Milliseconds))]
    timeout_ms: Option<u32>,
    /// Realm to proxy: example.org, *.example.org, or * for all that are not local; can be repeated; "" for none
    #[arg(long, value_name = "REALM")]
    realm: Vec<String>,
    /// Remove the realm from the user name in proxied requests [default: false]
    #[arg(long)]
    strip_realm: Option<bool>,
    /// Send the passwords and codes of super admins to these servers too; only a super admin can turn this on [default:
    /// false]
    #[arg(long)]
    check_super_admins: Option<bool>,
    /// Reply attribute that the servers may set in proxied replies; can be repeated; "" for none
    #[arg(long, value_name = "NAME")]
    allow_attribute: Vec<String>,
    /// Drop replies without a Message-Authenticator [default: true]
    #[arg(long)]
    require_message_authenticator: Option<bool>,
}

impl Options<UpstreamSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<UpstreamSettings> {
        Ok(UpstreamSettings {
            name,
            servers: given(self.host),
            secret: terminal::secret_if(self.secret_stdin, "shared secret")?,
            radsec_profile: self.radsec_profile,
            radsec_name: self.radsec_name,
            timeout_ms: self.timeout_ms,
            realms: given(self.realm),
            strip_realm: self.strip_realm,
            check_super_admins: self.check_super_admins,
            allowed_attributes: given(self.allow_attribute),
            require_message_authenticator: self.require_message_authenticator,
        })
    }
}
