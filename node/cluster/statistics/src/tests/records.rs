//! Audit records for tests, and the same counts by a simpler way.

use std::sync::Arc;

use minicbor::encode;
use proptest::prelude::*;
use quorate_core::audit::{AuditRecord, Entry, LoginEntry, RejectsEntry};
use quorate_core::{
    ApplicationId, ClientId, Fingerprint, LoginFacts, Method, NodeId, Reason, TokenId, UserId, Verdict,
};
use strum::IntoEnumIterator;

pub const START_MS: u64 = 1_700_000_000_000;

const SOURCE: std::net::IpAddr = std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST);

/// A login through this client, accepted with a code of this token, or rejected. The user has the token's number.
pub fn login(client: u64, method: Method, verdict: Verdict, token: u64) -> Entry {
    Entry::Login(LoginEntry {
        verdict,
        user: Some(UserId(token)),
        client: ClientId(client),
        application: ApplicationId(1),
        tokens: [TokenId(token)].into(),
        fingerprint: Fingerprint([0; 16]),
        received_ms: 0,
        facts: LoginFacts {
            user_name: b"alice"[..].into(),
            source: SOURCE,
            calling_station_id: None,
            nas_identifier: None,
            node: NodeId(1),
            method,
            attributes: [].into(),
            location: None,
            rating: None,
            network: None,
        },
        rule: None,
        waiver: None,
        recalled: false,
        device: None,
        clock_s: None,
        after_restore: false,
        strength: None,
        weakness: None,
        approvers: None,
        risk: None,
    })
}

pub fn summary(client: u64, rejects: u64) -> Entry {
    Entry::RejectsSummarized(RejectsEntry {
        node: NodeId(1),
        client: ClientId(client),
        source: SOURCE,
        from_ms: 0,
        to_ms: 0,
        rejects,
        refused_place: None,
    })
}

/// Records of these entries, each with the time since the one before it, as an audit has them.
pub fn records(entries: impl IntoIterator<Item = (u64, Entry)>) -> Vec<AuditRecord> {
    let mut at_ms = START_MS;
    let entries = entries.into_iter().zip(0..);
    let records = entries.map(|((after_ms, entry), seq)| {
        at_ms += after_ms;
        AuditRecord {
            seq,
            at_ms,
            entry,
            isolated: None,
        }
    });
    records.collect()
}

pub fn bytes(records: &[AuditRecord]) -> Vec<Arc<[u8]>> {
    let bytes = records.iter().map(|record| {
        let mut bytes = Vec::new();
        encode(record, &mut bytes).unwrap();
        bytes.into()
    });
    bytes.collect()
}

/// A few clients and tokens, so that most things are counted more than once.
pub fn any_records() -> impl Strategy<Value = Vec<AuditRecord>> {
    let method = proptest::sample::select(Vec::from_iter(Method::iter()));
    let reason = proptest::sample::select(vec![Reason::WrongCode, Reason::UnknownUser]);
    let verdict = prop_oneof![Just(Verdict::Accept), reason.prop_map(Verdict::Reject)];
    let entry = prop_oneof![
        8 => (0..3u64, method, verdict, 0..5u64)
            .prop_map(|(client, method, verdict, token)| login(client, method, verdict, token)),
        1 => (0..3u64, 1..1_000u64).prop_map(|(client, rejects)| summary(client, rejects)),
        1 => Just(Entry::Founded { node: NodeId(1) }),
    ];
    proptest::collection::vec((0..2_000_000u64, entry), 1..60).prop_map(records)
}
