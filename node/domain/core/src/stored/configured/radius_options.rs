//! The settings of a client that apply only to RADIUS.

use std::{collections::BTreeSet, sync::LazyLock};

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, duration, flag, list, name_or_id, number},
    limits,
    stored::{
        configured::{ClientSettings, DirectoryId, ReplyAttribute, TlsProfileId, UpstreamId},
        records::{MacAddress, MacBypass, RadiusMethod},
        state::State,
        violation::{Place, Violations},
    },
    values::outcome::Field,
};

static DEFAULT: LazyLock<RadiusOptions> = LazyLock::new(RadiusOptions::default);

/// How a RADIUS client authenticates its users. The default is PAP over UDP.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RadiusOptions {
    /// The device preset, which selects the instructions on the client's page.
    #[n(0)]
    pub preset: Option<Box<str>>,
    /// The allowed methods, without duplicates. EAP methods are offered in this order.
    #[n(1)]
    pub methods: Box<[RadiusMethod]>,
    /// The certificates for PEAP, EAP-TTLS and EAP-TLS.
    #[n(2)]
    pub eap_profile: Option<TlsProfileId>,
    /// For how long after a full login a device can re-authenticate without a new code, in ms. Zero turns this off.
    #[n(3)]
    pub reauthentication_ms: u64,
    /// Whether Calling-Station-Id is enough to recognise a device that re-authenticates. Otherwise it has to resume its
    /// TLS session. A MAC address can be forged, so the first factor is still required.
    #[n(4)]
    pub remembers_stations: bool,
    /// Whether a certificate also replaces the codes. Otherwise it replaces only the password.
    #[n(5)]
    pub certificate_alone: bool,
    /// Whether PEAP fails if the supplicant does not answer the cryptobinding request.
    #[n(6)]
    pub requires_cryptobinding: bool,
    /// Set if the client connects by RadSec. Its packets are then not accepted over UDP.
    #[n(7)]
    pub radsec: Option<RadSecPeer>,
    /// The upstreams to which requests for their realms are proxied. The first match wins.
    #[n(8)]
    pub proxy_to: Box<[UpstreamId]>,
    /// The upstream that checks passwords, in place of the users' own password store.
    #[n(9)]
    pub password_upstream: Option<UpstreamId>,
    /// The upstream that checks all factors of users who have no token here.
    #[n(10)]
    pub migration_upstream: Option<UpstreamId>,
    /// The UDP port on which the device accepts Disconnect-Requests (RFC 5176), if it does.
    #[n(11)]
    pub disconnect_port: Option<u16>,
    /// The attribute in which accepts list the user's groups. It acts like a reply rule that comes after all others.
    #[n(12)]
    pub group_attribute: Option<ReplyAttribute>,
    /// Whether the outer name of an EAP login must be a name of its user. Otherwise it may also be no user's name.
    #[cbor(n(13), skip_if = "crate::values::codec::is_false")]
    pub requires_own_outer_name: bool,
    /// The directory whose computer accounts can log in by EAP-TLS.
    #[n(14)]
    pub computer_directory: Option<DirectoryId>,
    /// The devices that are accepted by their MAC address, in its order; none instead of an empty list.
    #[n(15)]
    pub mac_bypass: Option<Box<[MacBypass]>>,
}

/// The certificate by which a RadSec client is recognised.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RadSecPeer {
    /// Has the server's certificate, and the CAs of the client's.
    #[n(0)]
    pub profile: TlsProfileId,
    /// A DNS name or IP address in the client's certificate, or its common name if it has neither.
    #[n(1)]
    pub name: Box<str>,
}

impl Default for RadiusOptions {
    fn default() -> Self {
        RadiusOptions {
            preset: None,
            methods: Box::new([RadiusMethod::Pap]),
            eap_profile: None,
            reauthentication_ms: 12 * 3_600_000,
            remembers_stations: false,
            certificate_alone: false,
            requires_cryptobinding: false,
            radsec: None,
            proxy_to: Box::default(),
            password_upstream: None,
            migration_upstream: None,
            disconnect_port: None,
            group_attribute: None,
            requires_own_outer_name: false,
            computer_directory: None,
            mac_bypass: None,
        }
    }
}

impl RadiusOptions {
    /// Every upstream that the client uses.
    pub fn upstreams(&self) -> impl Iterator<Item = UpstreamId> {
        (self.proxy_to.iter().copied())
            .chain(self.password_upstream)
            .chain(self.migration_upstream)
    }

    /// The entry of this address in the list for MAC authentication bypass.
    pub fn bypass_of(&self, address: MacAddress) -> Option<&MacBypass> {
        let listed = self.mac_bypass.as_deref()?;
        listed.get(listed.binary_search_by_key(&address, |it| it.address).ok()?)
    }

    /// Whether computers or listed devices can log in.
    pub fn admits_equipment(&self) -> bool {
        self.computer_directory.is_some() || self.mac_bypass.is_some()
    }

    pub(super) fn uses_profile(&self, id: TlsProfileId) -> bool {
        self.eap_profile == Some(id) || self.radsec.as_ref().is_some_and(|peer| peer.profile == id)
    }

    pub(super) fn check(&self, client: &ClientSettings, state: &State, found: &mut Violations) {
        if !client.is_radius() {
            found.add(
                Field::Settings.named("radius"),
                msg::is_only_for_radius(),
                msg::omit_field(),
            );
        }
        found.label(field("preset"), self.preset.as_deref().unwrap_or_default());
        if self.methods.is_empty() {
            found.add(field("methods"), msg::is_empty(), msg::choose_at_least_one());
        }
        if has_duplicates(&self.methods) {
            found.add(field("methods"), msg::has_duplicate_or_unknown_entry(), None);
        }
        if self.reauthentication_ms > limits::REAUTHENTICATION_MS_MAX {
            found.add(
                field("reauthentication_ms"),
                msg::is_too_long(),
                msg::use_reauthentication_time(),
            );
        }
        match &self.radsec {
            Some(peer) if peer.name.is_empty() => {
                found.add(field("radsec_name"), msg::is_missing(), msg::enter_radsec_name())
            }
            Some(peer) => found.label(field("radsec_name"), &peer.name),
            None => {}
        }
        if self.disconnect_port == Some(0) {
            found.add(field("disconnect_port"), msg::is_zero(), None);
        }
        if let Some(attribute) = &self.group_attribute {
            found.append_at("radius.group_attribute", attribute.check());
        }
        self.check_references(state, found);
        self.check_equipment(state, found);
    }

    fn check_equipment(&self, state: &State, found: &mut Violations) {
        if let Some(directory) = self.computer_directory {
            if state.directory(directory).is_none() {
                found.add(field("computer_directory"), msg::does_not_exist(), None);
            } else if !self.methods.contains(&RadiusMethod::EapTls) {
                found.add(field("computer_directory"), msg::needs_eap_tls(), None);
            }
        }
        let Some(listed) = &self.mac_bypass else { return };
        found.count(field("mac_bypass"), listed.len(), limits::MAC_BYPASSES);
        if let Some(pair) = listed.windows(2).find(|pair| pair[0].address >= pair[1].address) {
            found.add(field("mac_bypass"), msg::lists_address_twice(pair[1].address), None);
        }
        for group in BTreeSet::from_iter(listed.iter().filter_map(|it| it.group.as_deref())) {
            found.text(field("mac_bypass"), group);
        }
    }

    fn check_references(&self, state: &State, found: &mut Violations) {
        let lacks_profile = |id| state.tls_profile(id).is_none();
        let lacks_upstream = |id| state.upstream(id).is_none();
        let radsec_profile = self.radsec.as_ref().map(|peer| peer.profile);
        for (name, is_missing) in [
            ("eap_profile", self.eap_profile.is_some_and(lacks_profile)),
            ("radsec_profile", radsec_profile.is_some_and(lacks_profile)),
            ("password_upstream", self.password_upstream.is_some_and(lacks_upstream)),
            (
                "migration_upstream",
                self.migration_upstream.is_some_and(lacks_upstream),
            ),
        ] {
            if is_missing {
                found.add(field(name), msg::does_not_exist(), None);
            }
        }
        found.count(field("proxy_to"), self.proxy_to.len(), limits::PROXY_TARGETS);
        if has_duplicates(&self.proxy_to) || self.proxy_to.iter().copied().any(lacks_upstream) {
            found.add(field("proxy_to"), msg::has_duplicate_or_unknown_entry(), None);
        }
    }

    /// Defaults have no value, so that the audit records of earlier levels keep their bytes.
    pub(super) fn audit_values(&self, state: &State, values: &mut Values) {
        let RadiusOptions {
            preset,
            methods,
            eap_profile,
            reauthentication_ms,
            remembers_stations,
            certificate_alone,
            requires_cryptobinding,
            radsec,
            proxy_to,
            password_upstream,
            migration_upstream,
            disconnect_port,
            group_attribute,
            requires_own_outer_name,
            computer_directory,
            mac_bypass,
        } = self;
        let upstreams = |ids: &[UpstreamId]| list(ids.iter().map(|id| name_or_id(state, *id)));
        let profile = |id: Option<TlsProfileId>| list(id.map(|id| name_or_id(state, id)));
        let if_on = |is_on: &bool| flag(true).filter(|_| *is_on);
        values.put("radius.preset", list(preset));
        if *methods != DEFAULT.methods {
            values.put("radius.methods", list(methods.iter().map(|method| method.title())));
        }
        values.put("radius.eap_profile", profile(*eap_profile));
        if *reauthentication_ms != DEFAULT.reauthentication_ms {
            values.put("radius.reauthentication_ms", duration(*reauthentication_ms));
        }
        values.put("radius.remember_stations", if_on(remembers_stations));
        values.put("radius.certificate_alone", if_on(certificate_alone));
        values.put("radius.require_cryptobinding", if_on(requires_cryptobinding));
        values.put("radius.require_own_outer_name", if_on(requires_own_outer_name));
        values.put(
            "radius.radsec_profile",
            profile(radsec.as_ref().map(|peer| peer.profile)),
        );
        let computer_directory = computer_directory.map(|id| name_or_id(state, id));
        values.put("radius.computer_directory", list(computer_directory));
        values.put("radius.mac_bypass", list(mac_bypass.iter().flatten()));
        values.put("radius.radsec_name", list(radsec.as_ref().map(|peer| &peer.name)));
        values.put("radius.proxy_to", upstreams(proxy_to));
        values.put("radius.password_upstream", upstreams(password_upstream.as_slice()));
        values.put("radius.migration_upstream", upstreams(migration_upstream.as_slice()));
        values.put("radius.disconnect_port", disconnect_port.and_then(number));
        let assignment = group_attribute.as_ref().map(|it| format!("{}={}", it.name, it.value));
        values.put("radius.group_attribute", list(assignment));
    }
}

fn field(name: &str) -> Place {
    Field::Settings.named(format!("radius.{name}"))
}

fn has_duplicates<T: Ord>(items: &[T]) -> bool {
    BTreeSet::from_iter(items).len() < items.len()
}

impl ClientSettings {
    /// The client's RADIUS options, or the defaults if it has none.
    pub fn radius(&self) -> &RadiusOptions {
        self.radius.as_deref().unwrap_or(&DEFAULT)
    }

    /// Sets the client's RADIUS options. The defaults are not stored, so that nodes of earlier releases can read the client.
    pub fn set_radius(&mut self, options: RadiusOptions) {
        self.radius = (options != *DEFAULT).then(|| Box::new(options));
    }
}
