//! The keys under which an index lists audit records.
//!
//! A key is the beginning of a SHA-256 over what it stands for. Collisions are unlikely and harmless: records found
//! through the index are checked against the filter again.

use std::fmt::Display;

use quorate_core::audit::AuditRecord;
use quorate_core::{ClientId, NodeId, UserId, UserName};
use sha2::{Digest, Sha256};

use super::filter::{class_of, client_of, method_of, name_of, node_of, reason_of, user_of};

/// Increase this when the keys of a record change: indexes of another version are rebuilt.
pub const INDEX_VERSION: u32 = 3;

/// Something to find records by.
pub(super) enum Key<'a> {
    User(UserId),
    Name(&'a UserName),
    Client(ClientId),
    Kind(&'a str),
    Reason(&'a str),
    Method(&'a str),
    Node(NodeId),
}

/// The keys of a record.
#[must_use]
pub fn index_keys(record: &AuditRecord) -> Vec<u64> {
    let entry = &record.entry;
    let name = name_of(entry);
    let keys = [
        user_of(entry).map(Key::User),
        name.as_ref().map(Key::Name),
        client_of(entry).map(Key::Client),
        class_of(entry).map(Key::Kind),
        Some(Key::Kind(entry.label())),
        reason_of(entry).map(Key::Reason),
        method_of(entry).map(Key::Method),
        Some(Key::Node(node_of(entry))),
    ];
    keys.into_iter().flatten().map(|key| key.hash()).collect()
}

impl Key<'_> {
    pub(super) fn hash(&self) -> u64 {
        match self {
            Key::User(user) => hash("user", user),
            Key::Name(name) => hash("name", name),
            Key::Client(client) => hash("client", client),
            Key::Kind(kind) => hash("kind", kind),
            Key::Reason(reason) => hash("reason", reason),
            Key::Method(method) => hash("method", method),
            Key::Node(node) => hash("node", node),
        }
    }
}

fn hash(what: &str, of: impl Display) -> u64 {
    let digest: [u8; 32] = Sha256::digest(format!("{what}\0{of}")).into();
    digest[..8]
        .iter()
        .fold(0, |number, byte| number << 8 | u64::from(*byte))
}
