//! A node's copy of the file behind an address source.

use std::collections::BTreeSet;
use std::net::IpAddr;

use bytes::Bytes;
use minicbor::{Decode, Encode};
use quorate_core::{AddressSourceKind, AddressSourceSettings};
use quorate_message::{Message, msg};
use sha2::{Digest, Sha256};

use super::lines;
use super::mmdb::Database;
use super::ranges::RangeTable;

/// Identifies the result of one refresh. Every node adopts the greatest version that it hears of.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub struct CopyVersion {
    /// Greater than that of every earlier refresh.
    #[n(0)]
    pub generation: u64,
    /// SHA-256 of the unpacked content.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub digest: [u8; 32],
    #[n(2)]
    pub bytes: u64,
    /// When the file or URL was read.
    #[n(3)]
    pub fetched_ms: u64,
    /// Identifies that file or URL.
    #[cbor(n(4), with = "minicbor::bytes")]
    pub(super) origin: [u8; 32],
}

impl CopyVersion {
    /// Whether the source now has another file or URL, or its schedule asks for a refresh.
    #[must_use]
    pub fn is_due(&self, source: &AddressSourceSettings, now_ms: u64) -> bool {
        let age_hours = now_ms.abs_diff(self.fetched_ms) / 3_600_000;
        self.origin != origin_of(source) || (1..=age_hours).contains(&source.refresh_hours.into())
    }
}

/// Uses the sealed URL, so that the result reveals nothing about a licence key. A rotation of the application key
/// therefore causes one more download.
pub(super) fn origin_of(source: &AddressSourceSettings) -> [u8; 32] {
    digest_of(match &source.url {
        Some(url) => url.sealed.as_bytes(),
        None => source.file.as_deref().unwrap_or_default().as_bytes(),
    })
}

pub(super) fn digest_of(content: &[u8]) -> [u8; 32] {
    Sha256::digest(content).into()
}

/// What was found in a file.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct Summary {
    /// Valid lines, or the networks of a database.
    #[n(0)]
    pub entries: u64,
    #[n(1)]
    pub ignored_lines: u64,
    #[n(2)]
    pub first_ignored_line: Option<u64>,
    /// Whether it is a list with AS numbers, which only match if there is an ASN database.
    #[n(3)]
    pub needs_asns: bool,
}

impl Summary {
    /// Checks a file without keeping its data.
    ///
    /// # Errors
    /// Why it is not a file of this kind.
    pub fn of(kind: AddressSourceKind, file: &[u8]) -> Result<Self, Message> {
        Ok(Content::read(kind, &Bytes::copy_from_slice(file), None)?.1)
    }

    #[must_use]
    pub fn warning(&self) -> Option<Message> {
        let line = self.first_ignored_line?;
        Some(msg::address_data_lines_ignored(self.ignored_lines, line))
    }
}

pub(super) struct LocalCopy {
    pub version: CopyVersion,
    pub summary: Summary,
    pub content: Content,
    /// The unpacked file, for other nodes.
    pub bytes: Bytes,
    kind: AddressSourceKind,
}

pub(super) enum Content {
    Locations(Database),
    AsnDatabase(Database),
    AsnTable(RangeTable<u32>),
    List(RangeTable<()>, BTreeSet<u32>),
}

impl LocalCopy {
    /// Verifies and parses the content, which takes seconds for a large database.
    pub fn new(kind: AddressSourceKind, version: CopyVersion, bytes: Bytes) -> Result<Self, Message> {
        Self::read(kind, version, bytes, None)
    }

    /// A database that has a `summary` was checked before it was saved. Skipping the check lets a node start faster.
    fn read(
        kind: AddressSourceKind,
        version: CopyVersion,
        bytes: Bytes,
        summary: Option<Summary>,
    ) -> Result<Self, Message> {
        if digest_of(&bytes) != version.digest {
            return Err(msg::address_data_damaged());
        }
        let (content, summary) = Content::read(kind, &bytes, summary)?;
        Ok(Self {
            version,
            summary,
            content,
            bytes,
            kind,
        })
    }

    /// What precedes the content on disk. It has the kind, because a starting node may not know the source yet.
    pub fn header(&self) -> Vec<u8> {
        let fields = minicbor::to_vec((self.kind, self.version, self.summary))
            .expect("invariant: writing to memory does not fail");
        [&fields, &digest_of(&fields)[..]].concat()
    }

    pub fn from_stored(stored: &Bytes) -> Option<Self> {
        let mut decoder = minicbor::Decoder::new(stored);
        let (kind, version, summary) = decoder.decode().ok()?;
        let (fields, rest) = stored.split_at(decoder.position());
        let content = rest.strip_prefix(&digest_of(fields))?;
        Self::read(kind, version, stored.slice_ref(content), Some(summary)).ok()
    }
}

impl Content {
    fn read(kind: AddressSourceKind, bytes: &Bytes, known: Option<Summary>) -> Result<(Self, Summary), Message> {
        let checked = |database: Database, content: fn(Database) -> Self| {
            let entries = known.map(|known| known.entries).or_else(|| database.count());
            let summary = Summary {
                entries: entries.ok_or_else(msg::address_data_damaged)?,
                ..Summary::default()
            };
            Ok((content(database), summary))
        };
        match kind {
            AddressSourceKind::Location => match Database::open(bytes.clone()) {
                Some(database) if database.has_countries => checked(database, Self::Locations),
                Some(_) => Err(msg::address_data_database_lacks_countries()),
                None => Err(msg::address_data_has_no_locations()),
            },
            AddressSourceKind::Asn => match Database::open(bytes.clone()) {
                Some(database) if database.has_asns => checked(database, Self::AsnDatabase),
                Some(_) => Err(msg::address_data_database_lacks_asns()),
                None => lines::read_asn_table(bytes),
            },
            AddressSourceKind::List(_) => lines::read_list(bytes),
        }
    }

    pub fn asn(&self, address: IpAddr) -> Option<u32> {
        match self {
            Self::AsnDatabase(database) => database.asn(address),
            Self::AsnTable(table) => table.find(address),
            Self::Locations(_) | Self::List(..) => None,
        }
    }

    /// Whether it is a list that contains the address or its autonomous system.
    pub fn lists(&self, address: IpAddr, asn: Option<u32>) -> bool {
        let Self::List(networks, asns) = self else { return false };
        networks.find(address).is_some() || asn.is_some_and(|asn| asns.contains(&asn))
    }
}
