//! Address sources: location databases, ASN databases and address lists, and their state on each node.

use serde::{Deserialize, Serialize};

use crate::configured::configured;
use crate::{CodedMessage, Confidential};

configured!(AddressSource {
    settings: AddressSourceSettings,
    created: AddressSource,
    path: "/address-sources" / "address_source",
    operation_ids: "AddressSource" / "AddressSources",
    tag: "Address data",
    nouns: "an" "address source" / "address sources",
    order: "by name",
    when_disabled: "its data is not used",
    safeguards: { create: Preview, change: Preview, state: Preview },
});

/// An address source, without its URL. `AddressSourceSettings` explains the fields.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AddressSource {
    /// `source-` and 16 hexadecimal digits.
    pub id: String,
    pub name: String,
    pub kind: String,
    pub file: String,
    /// The host of the URL; empty if there is no URL.
    pub url_host: String,
    pub refresh_hours: u32,
    pub entries: Vec<String>,
    pub proxy: String,
    pub ca_pem: String,
    pub enabled: bool,
    pub revision: u64,
    /// When the answering node's copy was read from the file or URL. Absent if that node has no copy.
    pub refreshed_ms: Option<u64>,
    /// Present when a single source with a file or URL is shown or refreshed.
    pub status: Option<AddressSourceStatus>,
}

/// What can be set about an address source. Absent fields keep their value. A new source needs `name`, `kind`, and one
/// of `url`, `file` and `entries`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AddressSourceSettings {
    pub name: Option<String>,
    /// A database (`location`, `asn`) or a list (`tor`, `hosting`, `vpn`, `hostile`, `company_vpn`, `carrier`,
    /// `relay`). It cannot be changed.
    pub kind: Option<String>,
    /// An HTTPS URL, which replaces `file`; empty for none. Only its host is shown, so it can contain a licence key.
    pub url: Option<Confidential>,
    /// The absolute path of a file on at least one node, which replaces `url`; empty for none.
    pub file: Option<String>,
    /// How often the file or URL is read again; 0 for only on demand. Default: 24.
    pub refresh_hours: Option<u32>,
    /// For lists: up to 200 addresses, networks or AS numbers, in addition to those of the file or URL.
    pub entries: Option<Vec<String>>,
    /// `[USER@]HOST:PORT` of an HTTP proxy for downloads; empty for none.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// The CAs that the nodes trust for downloads; empty for the system's.
    pub ca_pem: Option<String>,
}

/// The data of one source in the cluster.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AddressSourceStatus {
    pub state: AddressSourceState,
    /// Says that invalid lines were ignored.
    pub warning: Option<CodedMessage>,
    /// All nodes except witnesses.
    pub nodes: Vec<AddressCopy>,
}

/// The state of a source on the nodes that answer. `missing`: no node has data. `different`: not all nodes have the
/// newest data. `failed`: the last refresh failed, and the previous data is still in use.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum AddressSourceState {
    Current,
    Updating,
    Missing,
    Different,
    Failed,
}

/// One node's copy of a source.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AddressCopy {
    /// The node's name.
    pub node: String,
    pub state: AddressCopyState,
    /// SHA-256 of the unpacked file, in hexadecimal.
    pub sha256: Option<String>,
    /// The valid lines of a list, or the networks of a database.
    pub entries: Option<u64>,
    pub refreshed_ms: Option<u64>,
    /// Why the node's last attempt to get or save the data failed.
    pub problem: Option<CodedMessage>,
}

/// How a node's copy compares with the newest one in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum AddressCopyState {
    Current,
    Different,
    Missing,
    NoAnswer,
}

/// The address data of the whole cluster, and what the configuration needs.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AddressData {
    /// The enabled sources, with their status.
    pub sources: Vec<AddressSource>,
    /// What the enabled risk policies, rules and address lists look up.
    pub needed: AddressCoverage,
    /// The nodes that have answered.
    pub nodes: Vec<NodeAddressData>,
    /// The names of the clients that have sent a rated login without the user's IP address, yesterday or today.
    pub clients_without_address: Vec<String>,
}

/// Kinds of address data, besides the countries that every node has.
#[derive(Clone, Copy, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AddressCoverage {
    pub regions: bool,
    pub coordinates: bool,
    pub asns: bool,
}

/// What one node can look up.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeAddressData {
    /// The node's name.
    pub node: String,
    pub available: AddressCoverage,
    /// SHA-256 of the `geo_file` that the node uses instead of location sources.
    pub geo_file_sha256: Option<String>,
    /// Why the node cannot read its `geo_file`.
    pub geo_file_problem: Option<String>,
}

/// An address to look up.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct LookUpAddress {
    #[cfg_attr(test, schema(example = "192.0.2.1"))]
    pub address: String,
}

/// What the answering node knows about an address.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AddressFacts {
    /// Its region or country, such as `US-CA` or `DE`.
    pub place: Option<String>,
    pub latitude: Option<f64>,
    pub longitude: Option<f64>,
    pub asn: Option<u32>,
    /// The kinds of the lists that contain it.
    pub lists: Vec<String>,
    /// Whether the node lacks the data of an enabled source.
    pub incomplete: bool,
}
