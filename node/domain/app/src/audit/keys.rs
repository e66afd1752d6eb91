//! The keys under which an index lists audit records.
//!
//! A key is a hash of what it stands for. Collisions are unlikely and change no result: records found through the index
//! are checked against the filter again. But they slow a search down. So names, which anyone can choose, are hashed
//! with SHA-256, and all else with the faster FNV-1a.

use quorate_core::audit::AuditRecord;
use quorate_core::isolation::IsolationId;
use quorate_core::risk::RiskLevel;
use quorate_core::{ClientId, NodeId, UserId, UserName};

use super::actor::actor_labels;
use super::class::class_of;
use super::filter::{isolation_of, method_of, name_of, reason_of, risk_of, subjects_of};
use crate::ports::risk_class::RiskClass;

/// Increase this when the keys of a record change: indexes of another version are rebuilt.
pub const INDEX_VERSION: u32 = 6;

/// Something to find records by.
pub(super) enum Key<'a> {
    User(UserId),
    Name(&'a UserName),
    Actor(&'a str),
    Client(ClientId),
    Kind(&'a str),
    Reason(&'a str),
    Method(&'a str),
    Risk(RiskLevel),
    Node(NodeId),
    Isolated,
    Isolation(IsolationId),
}

/// The keys of a record.
pub fn index_keys(record: &AuditRecord) -> impl Iterator<Item = u64> + use<> {
    let entry = &record.entry;
    let (name, (node, client, user)) = (name_of(entry), subjects_of(entry));
    let keys = [
        user.map(Key::User),
        name.as_ref().map(Key::Name),
        client.map(Key::Client),
        class_of(entry).map(Key::Kind),
        Some(Key::Kind(entry.label())),
        reason_of(entry).map(Key::Reason),
        method_of(entry).map(Key::Method),
        risk_of(entry).map(Key::Risk),
        Some(Key::Node(node)),
        record.isolated.map(|_| Key::Isolated),
        isolation_of(record).map(Key::Isolation),
    ];
    let of_risk = RiskClass::of(entry).map(|class| Key::Kind(class.kind()).hash());
    keys.map(|key| key.map(|key| key.hash()))
        .into_iter()
        .flatten()
        .chain(of_risk)
        .chain(actor_labels(entry).map(|label| Key::Actor(&label).hash()))
}

impl Key<'_> {
    pub(super) fn hash(&self) -> u64 {
        match self {
            Key::User(user) => hash(&[b"user", &user.0.to_be_bytes()]),
            Key::Name(name) => hash(&[b"name", &name.digest()]),
            Key::Actor(label) => hash(&[b"actor", label.as_bytes()]),
            Key::Client(client) => hash(&[b"client", &client.0.to_be_bytes()]),
            Key::Kind(kind) => hash(&[b"kind", kind.as_bytes()]),
            Key::Reason(reason) => hash(&[b"reason", reason.as_bytes()]),
            Key::Method(method) => hash(&[b"method", method.as_bytes()]),
            Key::Risk(level) => hash(&[b"risk", level.into_str().as_bytes()]),
            Key::Node(node) => hash(&[b"node", &node.0.to_be_bytes()]),
            Key::Isolated => hash(&[b"isolated"]),
            Key::Isolation(id) => hash(&[b"isolation", &id.0.to_be_bytes()]),
        }
    }
}

fn hash(parts: &[&[u8]]) -> u64 {
    const OFFSET_BASIS: u64 = 0xcbf2_9ce4_8422_2325;
    const PRIME: u64 = 0x100_0000_01b3;
    let bytes = parts.iter().copied().flatten();
    bytes.fold(OFFSET_BASIS, |hash, byte| (hash ^ u64::from(*byte)).wrapping_mul(PRIME))
}
