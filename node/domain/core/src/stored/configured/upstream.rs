//! Upstreams: other RADIUS servers that check passwords, or receive proxied requests.

use std::net::IpAddr;

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, duration, flag, list, name_or_id, secret, text},
    limits,
    reply::dictionary,
    stored::{
        configured::{
            Behavior, ConfiguredKind, Record, Reference, Secrets, Settings, TlsProfileId, tls_profile::is_dns_name,
        },
        permissions::Permission,
        records::host_of,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::Level,
        outcome::Field,
        require::is_sealed,
    },
};

identifier!(
    /// An upstream.
    UpstreamId,
    "up-"
);

/// A group of equivalent RADIUS servers. Logins that need a disabled upstream are rejected.
pub type Upstream = Record<UpstreamId, UpstreamSettings>;

/// The settings of an upstream.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct UpstreamSettings {
    /// Unique among upstreams.
    #[n(0)]
    pub name: Box<str>,
    /// `HOST:PORT` of each server, in failover order.
    #[n(1)]
    pub servers: Box<[Box<str>]>,
    /// The shared secret; empty with RadSec, whose secret is fixed.
    #[n(2)]
    pub secret: Sealed,
    /// Set if the servers are reached by RadSec.
    #[n(3)]
    pub radsec_profile: Option<TlsProfileId>,
    /// The name in the servers' certificates, if it differs from their host names.
    #[n(4)]
    pub radsec_name: Option<Box<str>>,
    /// How long to wait for a server before trying the next one, in ms.
    #[n(5)]
    pub timeout_ms: u32,
    /// The realms that are proxied here: `example.org`, `*.example.org`, or `*` for every realm that is not local.
    #[n(6)]
    pub realms: Box<[Box<str>]>,
    /// Whether the realm is removed from User-Name in proxied requests.
    #[n(7)]
    pub strips_realm: bool,
    /// Whether replies without a Message-Authenticator are dropped (CVE-2024-3596).
    #[n(8)]
    pub require_message_authenticator: bool,
    /// The reply attributes, such as those of a VLAN, that the servers may set in proxied replies.
    #[n(9)]
    pub allowed_attributes: Box<[Box<str>]>,
    /// Whether the servers may receive what super admins enter. If so, only a super admin can choose them.
    #[cbor(n(10), skip_if = "crate::values::codec::is_false")]
    pub checks_super_admins: bool,
}

impl Default for UpstreamSettings {
    fn default() -> Self {
        UpstreamSettings {
            name: Box::default(),
            servers: Box::default(),
            secret: Sealed::default(),
            radsec_profile: None,
            radsec_name: None,
            timeout_ms: 3_000,
            realms: Box::default(),
            strips_realm: false,
            require_message_authenticator: true,
            allowed_attributes: Box::default(),
            checks_super_admins: false,
        }
    }
}

impl Settings for UpstreamSettings {
    const WHAT: &'static str = "upstream";
    const PERMISSION: Permission = Permission::ManageClients;

    fn name(&self) -> &str {
        &self.name
    }

    fn required_level(&self) -> Level {
        if self.checks_super_admins {
            Level::FOURTH
        } else {
            Level::FIRST
        }
    }

    fn check(&self, state: &State) -> Violations {
        let (mut found, at) = (Violations::default(), |name: &'static str| Field::Settings.named(name));
        found.name::<UpstreamId>(&self.name);
        if !(1..=limits::SERVERS_PER_UPSTREAM).contains(&self.servers.len()) {
            found.add(
                at("servers"),
                msg::must_have_entries(limits::SERVERS_PER_UPSTREAM),
                None,
            );
        }
        for (index, server) in self.servers.iter().enumerate() {
            let place = Field::Settings.named(format!("servers[{index}]"));
            if !server.contains(':') || server.ends_with(']') || host_of(&format!("https://{server}")).is_none() {
                found.add(place, msg::is_invalid(), msg::use_host_and_port());
            } else if self
                .servers
                .iter()
                .take(index.min(limits::SERVERS_PER_UPSTREAM))
                .any(|it| it == server)
            {
                found.add(place, msg::is_listed_twice(), None);
            }
        }
        self.check_transport(state, &mut found);
        found.within(
            at("timeout_ms"),
            self.timeout_ms,
            limits::UPSTREAM_TIMEOUT_MS,
            msg::use_range,
        );
        found.count(at("realms"), self.realms.len(), limits::REALMS_PER_UPSTREAM);
        for (index, realm) in self.realms.iter().enumerate() {
            if &**realm != "*" && !is_dns_name(realm.strip_prefix("*.").unwrap_or(realm)) {
                let place = Field::Settings.named(format!("realms[{index}]"));
                found.add(place, msg::is_invalid(), msg::use_realm_pattern());
            }
        }
        found.count(
            at("allowed_attributes"),
            self.allowed_attributes.len(),
            limits::ATTRIBUTES_PER_UPSTREAM,
        );
        for (index, name) in self.allowed_attributes.iter().enumerate() {
            let place = Field::Settings.named(format!("allowed_attributes[{index}]"));
            found.text(place.clone(), name);
            // The dictionary differs between releases, so `decide` must not depend on it.
            if dictionary::named(name).is_none() {
                found.advise(place, msg::is_not_a_reply_attribute(), msg::use_upstream_attribute());
            }
        }
        found
    }
}

impl UpstreamSettings {
    fn check_transport(&self, state: &State, found: &mut Violations) {
        let at = |name: &'static str| Field::Settings.named(name);
        let Some(profile) = self.radsec_profile else {
            if !is_sealed(&self.secret) {
                found.add(at("secret"), msg::is_missing(), None);
            }
            if self.radsec_name.is_some() {
                found.add(at("radsec_name"), msg::is_only_for_radsec(), msg::omit_field());
            }
            return;
        };
        match state.tls_profile(profile) {
            None => found.add(at("radsec_profile"), msg::does_not_exist(), None),
            Some(it) if it.peer_ca_pem.is_none() => found.add(at("radsec_profile"), msg::trusts_no_peer_ca(), None),
            Some(_) => {}
        }
        if !self.secret.0.is_empty() {
            found.add(at("secret"), msg::cannot_be_combined("RadSec"), msg::omit_field());
        }
        let is_name = |name: &str| is_dns_name(name) || name.parse::<IpAddr>().is_ok();
        if !self.radsec_name.as_deref().is_none_or(is_name) {
            found.add(at("radsec_name"), msg::is_invalid(), msg::use_server_dns_name());
        }
    }
}

impl Behavior for UpstreamId {
    /// Every node can have sockets open to the servers of all upstreams.
    const MAX_COUNT: usize = 100;
    const LEVEL: Level = Level::THIRD;
    const REFERENCES: &'static [Reference<Self>] = &[(ConfiguredKind::TlsProfile, |upstream, id| {
        upstream.radsec_profile == Some(TlsProfileId(id))
    })];
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| vec![&settings.secret],
        write: |settings| vec![&mut settings.secret],
    });

    fn audit_values(upstream: &Upstream, state: &State, values: &mut Values) {
        let UpstreamSettings {
            name,
            servers,
            secret: shared_secret,
            radsec_profile,
            radsec_name,
            timeout_ms,
            realms,
            strips_realm,
            require_message_authenticator,
            allowed_attributes,
            checks_super_admins,
        } = &upstream.settings;
        values.put("name", text(name));
        values.put("enabled", flag(upstream.enabled));
        values.put("servers", list(servers));
        values.put("secret", secret(shared_secret).filter(|_| radsec_profile.is_none()));
        values.put("radsec_profile", list(radsec_profile.map(|id| name_or_id(state, id))));
        values.put("radsec_name", list(radsec_name));
        values.put("timeout_ms", duration(u64::from(*timeout_ms)));
        values.put("realms", list(realms));
        values.put("check_super_admins", flag(true).filter(|_| *checks_super_admins));
        values.put("strip_realm", flag(*strips_realm));
        values.put("allowed_attributes", list(allowed_attributes));
        values.put("require_message_authenticator", flag(*require_message_authenticator));
    }
}
