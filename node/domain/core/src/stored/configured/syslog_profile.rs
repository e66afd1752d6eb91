//! Syslog profiles, which say where the events of a portal are sent.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, hidden, text},
    limits,
    stored::{
        configured::{Behavior, Record, Settings},
        permissions::Permission,
        records::host_of,
        state::State,
        violation::Violations,
    },
    values::{ids::identifier, level::Level, outcome::Field},
};

identifier!(
    /// A syslog profile.
    SyslogProfileId,
    "l-"
);

/// A syslog server for the events of portals. Nothing is sent to a disabled one.
pub type SyslogProfile = Record<SyslogProfileId, SyslogProfileSettings>;

/// What administrators choose about a syslog profile.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct SyslogProfileSettings {
    /// Unique among syslog profiles.
    #[n(0)]
    pub name: Box<str>,
    /// `HOST:PORT`.
    #[n(1)]
    pub address: Box<str>,
    /// How messages get there.
    #[n(2)]
    pub transport: SyslogTransport,
    /// With TLS, the CA that must have signed the server's certificate, as PEM; otherwise empty.
    #[n(3)]
    pub ca: Box<str>,
}

/// How messages get to a syslog server.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum SyslogTransport {
    /// RFC 5425.
    #[default]
    #[n(0)]
    Tls,
    /// RFC 6587.
    #[n(1)]
    Tcp,
    /// RFC 5426.
    #[n(2)]
    Udp,
}

impl Settings for SyslogProfileSettings {
    const WHAT: &'static str = "syslog profile";
    const PERMISSION: Permission = Permission::ManageApplications;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, _: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<SyslogProfileId>(&self.name);
        found.syslog_connection(&self.address, self.transport, &self.ca);
        found
    }
}

impl Violations {
    pub(super) fn syslog_connection(&mut self, address: &str, transport: SyslogTransport, ca_pem: &str) {
        let has_port = address.contains(':') && !address.ends_with(']');
        if !has_port || host_of(&format!("https://{address}")).is_none() {
            let field = Field::Settings.named("address");
            self.add(field, msg::is_invalid(), msg::use_syslog_address());
        }
        let ca = Field::Certificate.named("ca");
        match (transport == SyslogTransport::Tls, ca_pem.is_empty()) {
            (true, true) => self.add(ca.clone(), msg::is_empty(), msg::provide_server_ca()),
            (false, false) => self.add(ca.clone(), msg::is_only_for_tls(), msg::omit_field()),
            (true, false) | (false, true) => {}
        }
        if ca_pem.len() > limits::SYSLOG_CA_BYTES {
            self.add(ca, msg::is_too_long(), msg::provide_server_ca());
        }
    }
}

impl Behavior for SyslogProfileId {
    const MAX_COUNT: usize = limits::PORTALS;
    const LEVEL: Level = Level::SECOND;

    fn audit_values(profile: &SyslogProfile, _: &State, values: &mut Values) {
        let SyslogProfileSettings {
            name,
            address,
            transport,
            ca,
        } = &profile.settings;
        values.put("name", text(name));
        values.put("enabled", flag(profile.enabled));
        values.put("address", text(address));
        values.put("transport", text(transport.into_str()));
        // Too long to show, so the record only says that it has changed.
        values.put("ca", hidden(ca));
    }
}
