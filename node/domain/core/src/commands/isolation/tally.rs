//! What a journal says about logins, for root at the isolated node.

use imbl::OrdSet;

use super::{Effect, JournalEntry};
use crate::{
    audit::{AuditRecord, Entry, Isolated, IsolationEntry},
    values::{
        ids::{NodeId, UserId},
        outcome::Verdict,
    },
};

/// The logins of one isolation so far. Cheap to clone.
#[derive(Debug, Clone, Default)]
pub struct Tally {
    pub accepted: u64,
    pub rejected: u64,
    /// The users whom wrong codes have locked. Their locks may have ended since.
    pub locked: OrdSet<UserId>,
}

impl Tally {
    pub(super) fn after(&self, effects: &[Effect]) -> Tally {
        let mut tally = self.clone();
        for effect in effects {
            match effect {
                Effect::Audit(record) => {
                    let (accepted, rejected) = logins_in(record);
                    tally.accepted = tally.accepted.saturating_add(accepted);
                    tally.rejected = tally.rejected.saturating_add(rejected);
                }
                Effect::WrongCodes(user, _, count) if count.locked_until_ms.is_some() => tally.locked.extend([*user]),
                Effect::WrongCodesByMachine(user, counts) if counts.iter().any(|it| it.is_locked) => {
                    tally.locked.extend([*user]);
                }
                _ => {}
            }
        }
        tally
    }
}

/// How many accepted and how many rejected logins a record stands for.
pub(super) fn logins_in(record: &Entry) -> (u64, u64) {
    let (is_accept, logins) = match record {
        Entry::Login(login) => (login.verdict == Verdict::Accept, 1),
        Entry::Relayed(relayed) => (relayed.verdict == Verdict::Accept, relayed.logins.unwrap_or(1)),
        Entry::RejectsSummarized(summary) if summary.refused_place.is_none() => (false, summary.rejects),
        _ => return (0, 0),
    };
    if is_accept { (logins, 0) } else { (0, logins) }
}

impl JournalEntry {
    /// The records that the audit will get from this entry, with the entry's own number and time.
    pub fn into_records(self, node: NodeId) -> Vec<AuditRecord> {
        let (isolation, seq, at_ms) = (self.isolation, self.seq, self.at_ms);
        let entries = self.effects.into_iter().filter_map(|effect| match effect {
            Effect::Audit(entry) => Some(*entry),
            Effect::Act(act) => Some(Entry::Isolation(IsolationEntry { node, isolation, act })),
            _ => None,
        });
        let isolated = Some(Isolated { node, isolation, at_ms });
        Vec::from_iter(entries.map(|entry| AuditRecord {
            seq,
            at_ms,
            entry,
            isolated,
        }))
    }
}
