//! Address sources: where nodes get location databases, ASN databases and address lists.
//!
//! Only the settings are replicated. The content is too large for the log, so nodes copy it from each other.

use std::fmt;

use minicbor::{Decode, Encode};
use quorate_message::msg;
use strum::IntoEnumIterator;

use crate::{
    audit::values::{Values, flag, hidden, list, number, secret, text},
    limits,
    risk::ListKind,
    stored::{
        configured::{Behavior, Record, Secrets, Settings},
        permissions::Permission,
        proxy::HttpProxy,
        records::Cidr,
        state::State,
        violation::Violations,
    },
    values::{
        ids::{Sealed, identifier},
        level::Level,
        outcome::{Field, Refusal},
    },
};

identifier!(
    /// An address source.
    AddressSourceId,
    "source-"
);

/// A database or list of IP addresses. A disabled one is neither used nor refreshed.
pub type AddressSource = Record<AddressSourceId, AddressSourceSettings>;

/// What administrators choose about an address source.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AddressSourceSettings {
    /// Unique among address sources.
    #[n(0)]
    pub name: Box<str>,
    /// It never changes, because the copies on the nodes were read as this kind.
    #[n(1)]
    pub kind: AddressSourceKind,
    /// The absolute path of a file on at least one node.
    #[n(2)]
    pub file: Option<Box<str>>,
    #[n(3)]
    pub url: Option<SealedUrl>,
    /// How often the file or URL is read again; 0 for only on demand.
    #[n(4)]
    pub refresh_hours: u32,
    /// Entries of a list, in addition to those of its file or URL.
    #[n(5)]
    pub entries: Box<[AddressEntry]>,
    /// The HTTP proxy through which nodes reach the URL.
    #[n(6)]
    pub proxy: Option<HttpProxy>,
    /// The CAs that nodes trust for the URL, instead of the system's.
    #[n(7)]
    pub ca_pem: Option<Box<str>>,
}

/// A URL that may contain a licence key in any part after the scheme, except for the host.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SealedUrl {
    /// The only part that is shown.
    #[n(0)]
    pub host: Box<str>,
    #[n(1)]
    pub sealed: Sealed,
}

/// What a source says about addresses.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum AddressSourceKind {
    /// Their countries, and possibly regions and coordinates.
    #[n(0)]
    Location,
    /// Their autonomous systems.
    #[n(1)]
    Asn,
    #[n(2)]
    List(#[n(0)] ListKind),
}

impl AddressSourceKind {
    pub fn all() -> impl Iterator<Item = Self> {
        let databases = [Self::Location, Self::Asn];
        databases.into_iter().chain(ListKind::iter().map(Self::List))
    }

    pub fn into_str(self) -> &'static str {
        match self {
            Self::Location => "location",
            Self::Asn => "asn",
            Self::List(kind) => kind.into_str(),
        }
    }
}

/// An entry of an address list.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum AddressEntry {
    #[n(0)]
    Network(#[n(0)] Cidr),
    /// All addresses of an autonomous system.
    #[n(1)]
    Asn(#[n(0)] u32),
}

impl fmt::Display for AddressEntry {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Network(network) => network.fmt(f),
            Self::Asn(asn) => write!(f, "AS{asn}"),
        }
    }
}

impl AddressSourceSettings {
    /// Whether it has a file or URL, and not only its own entries.
    pub fn is_fetched(&self) -> bool {
        self.file.is_some() || self.url.is_some()
    }

    fn check_origin(&self, found: &mut Violations) {
        let at = |name: &'static str| Field::Settings.named(name);
        if let Some(file) = &self.file {
            found.label(at("file"), file);
            if !file.starts_with('/') {
                found.add(at("file"), msg::is_invalid(), msg::use_absolute_path());
            }
            if self.url.is_some() {
                found.add(at("file"), msg::cannot_be_combined("url"), msg::set_only_one());
            }
        }
        if let Some(url) = &self.url {
            found.label(at("url"), &url.host);
            if url.sealed.0.len() > limits::SEALED_BYTES {
                found.add(at("url"), msg::is_too_long(), None);
            }
        }
        if !self.is_fetched() && self.entries.is_empty() {
            found.add(at("url"), msg::is_missing(), msg::provide_address_data());
        }
        found.outbound(self.proxy.as_ref(), self.ca_pem.as_deref());
    }
}

impl Default for AddressSourceSettings {
    fn default() -> Self {
        AddressSourceSettings {
            name: Box::default(),
            kind: AddressSourceKind::Location,
            file: None,
            url: None,
            refresh_hours: 24,
            entries: Box::default(),
            proxy: None,
            ca_pem: None,
        }
    }
}

impl Settings for AddressSourceSettings {
    const WHAT: &'static str = "address source";
    const PERMISSION: Permission = Permission::ManagePolicy;

    fn name(&self) -> &str {
        &self.name
    }

    fn proxy(&self) -> Option<&HttpProxy> {
        self.proxy.as_ref()
    }

    fn proxy_mut(&mut self) -> Option<&mut HttpProxy> {
        self.proxy.as_mut()
    }

    fn check(&self, _: &State) -> Violations {
        let (mut found, at) = (Violations::default(), |name: &'static str| Field::Settings.named(name));
        found.name::<AddressSourceId>(&self.name);
        self.check_origin(&mut found);
        let hours = limits::ADDRESS_REFRESH_HOURS;
        found.within(at("refresh_hours"), self.refresh_hours, hours, msg::use_range);
        found.count(at("entries"), self.entries.len(), limits::ADDRESS_ENTRIES);
        if !self.entries.is_empty() && !matches!(self.kind, AddressSourceKind::List(_)) {
            found.add(at("entries"), msg::is_only_for_lists(), msg::omit_field());
        }
        let is_malformed = |entry: &AddressEntry| matches!(entry, AddressEntry::Network(it) if !it.is_valid());
        if self.entries.iter().any(is_malformed) {
            found.add(at("entries"), msg::is_not_a_network(), None);
        }
        found
    }
}

impl Behavior for AddressSourceId {
    const MAX_COUNT: usize = limits::ADDRESS_SOURCES;
    const LEVEL: Level = Level::THIRD;
    /// Most sources name addresses to be wary of, so disabling one allows more logins.
    const DISABLING_RESTRICTS: bool = false;
    const SECRETS: Option<Secrets<Self>> = Some(Secrets {
        read: |settings| settings.url.iter().map(|url| &url.sealed).collect(),
        write: |settings| settings.url.iter_mut().map(|url| &mut url.sealed).collect(),
    });

    fn audit_values(source: &AddressSource, _: &State, values: &mut Values) {
        let AddressSourceSettings {
            name,
            kind,
            file,
            url,
            refresh_hours,
            entries,
            proxy,
            ca_pem,
        } = &source.settings;
        values.put("name", text(name));
        values.put("enabled", flag(source.enabled));
        values.put("kind", text(kind.into_str()));
        values.put("file", list(file));
        values.put("url_host", url.as_ref().and_then(|url| text(&url.host)));
        values.put("url", url.as_ref().and_then(|url| secret(&url.sealed)));
        values.put("refresh_hours", number(*refresh_hours));
        values.put("entries", list(entries));
        values.proxy("", proxy.as_ref());
        values.put("ca_pem", ca_pem.as_deref().and_then(hidden));
    }

    fn check_change(previous: &AddressSourceSettings, new: &AddressSourceSettings) -> Result<(), Refusal> {
        Refusal::Invalid(Field::Settings).unless(previous.kind == new.kind)
    }
}
