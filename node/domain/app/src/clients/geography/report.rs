//! What a node tells the others about its address data. Nodes of different releases exchange it, so new fields are
//! optional.

use std::collections::BTreeMap;

use minicbor::{Decode, Encode};
use quorate_core::AddressSourceId;
use quorate_message::{Message, msg};

use super::{CopyVersion, Summary};

/// The address data of one node.
#[derive(Debug, Clone, Encode, Decode)]
pub struct AddressReport {
    #[n(0)]
    pub sources: BTreeMap<AddressSourceId, SourceReport>,
    #[n(1)]
    pub coverage: Coverage,
    /// None if the node's configuration has no `geo_file`.
    #[n(2)]
    pub geo_file: Option<GeoFile>,
}

/// One source on one node.
#[derive(Debug, Clone, Encode, Decode)]
pub struct SourceReport {
    /// None if the node has no copy.
    #[n(0)]
    pub version: Option<CopyVersion>,
    #[n(1)]
    pub summary: Summary,
    /// Why the node's last attempt to get or save the data failed.
    #[n(2)]
    pub problem: Option<Message>,
    /// Whether the node is loading, fetching or copying the data.
    #[n(3)]
    pub is_working: bool,
    /// Whether the node is coordinating a refresh of the cluster.
    #[n(4)]
    pub is_coordinating: bool,
    /// Whether its last download has got no response at all. Earlier releases do not say.
    #[n(6)]
    pub was_unanswered: Option<bool>,
}

impl SourceReport {
    /// Whether the node got a file and could not use it. Every other node would get the same file.
    pub(crate) fn has_rejected_file(&self) -> bool {
        let others = [
            msg::address_data_not_downloaded(""),
            msg::address_data_not_copied(),
            msg::address_data_not_saved(""),
        ];
        (self.problem.as_ref()).is_some_and(|problem| others.iter().all(|other| other.code() != problem.code()))
    }
}

/// What a node can look up besides countries.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct Coverage {
    #[n(0)]
    pub regions: bool,
    #[n(1)]
    pub coordinates: bool,
    #[n(2)]
    pub asns: bool,
}

/// The location database in a node's configuration file.
#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct GeoFile {
    /// SHA-256 of the content in use.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub digest: Option<[u8; 32]>,
    /// Why the file cannot be read now.
    #[n(1)]
    pub problem: Option<String>,
}
