//! Counting, without a store: what a run of audit records adds up to. However the audit is cut into runs, the sums are
//! the same.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_app::{RiskClass, RiskCounts};
use quorate_core::audit::{AuditRecord, Entry, LoginEntry};
use quorate_core::{ClientId, Method, Reason, State, Undecodable, Verdict};
use rustc_hash::FxHashMap;

use crate::active::{Seen, groups_of, month_of};
use crate::limits::PREFETCHED_RECORDS;
use crate::store::Table;

/// Milliseconds in an hour.
pub const HOUR_MS: u64 = 3_600_000;

/// How a login ended, as far as logins are counted by it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum Ending {
    #[n(0)]
    Accepted(#[n(0)] Method),
    #[n(1)]
    Rejected(#[n(0)] Method, #[n(1)] Reason),
    /// Rejected beyond a budget: the audit only says how many there were.
    #[n(2)]
    Summarized,
    /// Counted in addition to being accepted or rejected.
    #[n(3)]
    Rated(#[n(0)] RiskClass),
}

/// The logins of one hour.
pub type Hour = BTreeMap<ClientId, BTreeMap<Ending, u64>>;

/// When tokens or objects were last used, in ms since 1970, by the number of their ID. The last use is that of the last
/// record, even if its time is earlier: the log's time may have been ahead before.
///
/// Nodes choose IDs at random, so the hash function does not have to resist chosen keys.
pub type Uses = FxHashMap<u64, u64>;

/// What a run of audit records adds up to.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tally {
    /// The numbers of these records.
    pub seqs: Range<u64>,
    /// The time of the first one, in ms since 1970.
    pub first_ms: u64,
    /// By hours since 1970.
    pub hours: BTreeMap<u64, Hour>,
    pub uses: BTreeMap<Table, Uses>,
    pub users: Seen,
}

impl Tally {
    /// Nothing yet; its first record will have this number.
    pub fn starting_at(seq: u64) -> Tally {
        Tally {
            seqs: seq..seq,
            ..Tally::default()
        }
    }

    /// Adds the run that follows this one.
    pub fn append(&mut self, next: Tally) {
        if self.seqs.is_empty() {
            *self = next;
            return;
        }
        self.seqs.end = next.seqs.end;
        for (hour, counts) in next.hours {
            add_hour(self.hours.entry(hour).or_default(), counts);
        }
        for (table, uses) in next.uses {
            let known = self.uses.entry(table).or_default();
            // They arrive in the order of their hashes, and would crowd one end of a table that is too small.
            known.reserve(uses.len());
            known.extend(uses);
        }
        for (month, users) in next.users {
            let seen = self.users.entry(month).or_default();
            seen.reserve(users.len());
            for (user, groups) in users {
                *seen.entry(user).or_default() |= groups;
            }
        }
    }

    /// The number of last uses and active users.
    pub fn size(&self) -> usize {
        self.uses.values().chain(self.users.values()).map(FxHashMap::len).sum()
    }

    /// Counts the records that follow. The state has the kinds of tokens and the directories of users.
    ///
    /// # Errors
    /// One of them cannot be read.
    pub fn and(mut self, records: &[Arc<[u8]>], newest: impl Fn() -> Arc<State>) -> Result<Tally, Undecodable> {
        let mut decoded = Vec::with_capacity(PREFETCHED_RECORDS);
        for encoded in records.chunks(PREFETCHED_RECORDS) {
            decoded.clear();
            for bytes in encoded {
                decoded.push(AuditRecord::from_bytes(bytes)?);
            }
            // Held only briefly, because logins have to copy what they change in the meantime.
            let state = newest();
            prefetch(&decoded, &state);
            for record in &decoded {
                if self.seqs.is_empty() {
                    self.first_ms = record.at_ms;
                }
                self.seqs.end += 1;
                self.add(record, &state);
            }
        }
        Ok(self)
    }

    /// Most kinds of records count nothing.
    fn add(&mut self, record: &AuditRecord, state: &State) {
        match &record.entry {
            Entry::Login(login) => {
                self.add_login(record.at_ms, login, state);
                for class in RiskClass::of(&record.entry) {
                    self.count(record.at_ms, login.client, Ending::Rated(class), 1);
                }
            }
            Entry::RejectsSummarized(summary) if summary.refused_place.is_none() => {
                self.count(record.at_ms, summary.client, Ending::Summarized, summary.rejects);
            }
            _ => {}
        }
    }

    fn add_login(&mut self, at_ms: u64, login: &LoginEntry, state: &State) {
        let method = login.facts.method;
        let ending = match login.verdict {
            Verdict::Accept => Ending::Accepted(method),
            Verdict::Reject(reason) => Ending::Rejected(method, reason),
        };
        self.count(at_ms, login.client, ending, 1);
        self.note_use(Table::Applications, [login.application.0], at_ms);
        self.note_use(Table::Rules, login.rule.map(|rule| rule.0), at_ms);
        if login.verdict == Verdict::Accept {
            self.add_accept(at_ms, login, state);
        }
    }

    fn add_accept(&mut self, at_ms: u64, login: &LoginEntry, state: &State) {
        self.note_use(Table::Tokens, login.tokens.iter().map(|token| token.0), at_ms);
        let Some(user) = login.user else { return };
        self.note_use(Table::Logins, [user.0], at_ms);
        let origin = state.user(user).and_then(|user| user.origin.as_ref());
        self.note_use(Table::Directories, origin.map(|origin| origin.directory.0), at_ms);
        let seen = self.users.entry(month_of(at_ms)).or_default();
        *seen.entry(user.0).or_default() |= groups_of(login, state);
    }

    fn note_use(&mut self, table: Table, ids: impl IntoIterator<Item = u64>, at_ms: u64) {
        for id in ids {
            self.uses.entry(table).or_default().insert(id, at_ms);
        }
    }

    fn count(&mut self, at_ms: u64, client: ClientId, ending: Ending, logins: u64) {
        let hour = self.hours.entry(at_ms / HOUR_MS).or_default();
        *hour.entry(client).or_default().entry(ending).or_default() += logins;
        self.note_use(Table::Clients, [client.0], at_ms);
    }
}

fn prefetch(records: &[AuditRecord], state: &State) {
    let logins = records.iter().filter_map(|record| match &record.entry {
        Entry::Login(login) if login.verdict == Verdict::Accept => Some(login),
        _ => None,
    });
    let users = logins.clone().filter_map(|login| login.user);
    state.prefetch_records(users, logins.flat_map(|login| login.tokens.iter().copied()));
}

/// Adds the counts of the same hour from another run.
pub fn add_hour(to: &mut Hour, counts: Hour) {
    for (client, endings) in counts {
        let of_client = to.entry(client).or_default();
        for (ending, logins) in endings {
            *of_client.entry(ending).or_default() += logins;
        }
    }
}

/// Adds the rated logins of an hour.
pub fn add_rated(to: &mut RiskCounts, hour: &Hour) {
    for (ending, logins) in hour.values().flatten() {
        if let Ending::Rated(class) = ending {
            to.add(*class, *logins);
        }
    }
}
