//! Syslog servers, which receive the whole audit log and all alerts.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, flag, hidden, list, secret, text},
    limits,
    stored::{
        configured::{Behavior, Record, Secrets, Settings, SyslogTransport},
        permissions::Permission,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::Level,
        outcome::Field,
    },
};

identifier!(
    /// A syslog server.
    SyslogServerId,
    "syslog-"
);

/// A syslog server of the whole cluster. Nothing is sent to a disabled one.
pub type SyslogServer = Record<SyslogServerId, SyslogServerSettings>;

/// What administrators choose about a syslog server. All that follows `facility` is for TLS.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct SyslogServerSettings {
    /// Unique among syslog servers.
    #[n(0)]
    pub name: Box<str>,
    /// `HOST:PORT`.
    #[n(1)]
    pub address: Box<str>,
    /// How messages get there.
    #[n(2)]
    pub transport: SyslogTransport,
    /// One facility for all messages; none to choose it by the kind of record.
    #[n(3)]
    pub facility: Option<Box<str>>,
    /// The CA that must have signed the server's certificate, as PEM.
    #[n(4)]
    pub ca: Box<str>,
    /// The name in the server's certificate, if it differs from the host.
    #[n(5)]
    pub server_name: Option<Box<str>>,
    /// The client certificate of all nodes, as PEM.
    #[n(6)]
    pub certificate_pem: Option<Box<str>>,
    /// Its private key; empty without a certificate.
    #[n(7)]
    pub key_pem: Sealed,
}

impl Settings for SyslogServerSettings {
    const WHAT: &'static str = "syslog server";
    /// The copy on a syslog server is evidence about administrators, so they cannot stop or redirect it.
    const PERMISSION: Permission = Permission::ManageAudit;

    fn name(&self) -> &str {
        &self.name
    }

    fn check(&self, _: &State) -> Violations {
        let mut found = Violations::default();
        found.name::<SyslogServerId>(&self.name);
        found.syslog_connection(&self.address, self.transport, &self.ca);
        for (name, bytes) in [
            ("server_name", self.server_name.as_deref().map_or(0, str::len)),
            ("certificate_pem", self.certificate_pem.as_deref().map_or(0, str::len)),
            ("key_pem", self.key_pem.0.len()),
        ] {
            if bytes > limits::SYSLOG_CA_BYTES {
                found.add(Field::Settings.named(name), msg::is_too_long(), None);
            } else if bytes > 0 && self.transport != SyslogTransport::Tls {
                found.add(Field::Settings.named(name), msg::is_only_for_tls(), msg::omit_field());
            }
        }
        found
    }
}

impl Behavior for SyslogServerId {
    /// Every node reads the audit log once for each.
    const MAX_COUNT: usize = 8;
    const LEVEL: Level = Level::THIRD;
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| vec![&settings.key_pem],
        write: |settings| vec![&mut settings.key_pem],
    });

    fn audit_values(server: &SyslogServer, _: &State, values: &mut Values) {
        let SyslogServerSettings {
            name,
            address,
            transport,
            facility,
            ca,
            server_name,
            certificate_pem,
            key_pem,
        } = &server.settings;
        values.put("name", text(name));
        values.put("enabled", flag(server.enabled));
        values.put("address", text(address));
        values.put("transport", text(transport.into_str()));
        values.put("facility", list(facility));
        values.put("ca", hidden(ca));
        values.put("server_name", list(server_name));
        values.put("certificate_pem", certificate_pem.as_deref().and_then(hidden));
        values.put("key_pem", secret(key_pem));
    }
}
