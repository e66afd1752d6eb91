//! Counting, without a store: what a run of audit records adds up to. However the audit is cut into runs, the sums are
//! the same.

use std::collections::{BTreeMap, HashMap};
use std::ops::Range;
use std::sync::Arc;

use minicbor::{Decode, Encode};
use quorate_app::{RiskClass, RiskCounts};
use quorate_core::audit::{AuditRecord, Entry, LoginEntry};
use quorate_core::{ClientId, Method, Reason, Undecodable, Verdict};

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

/// When tokens or clients were last used, in ms since 1970, by the number of their ID. The last use is that of the last
/// record, even if its time is earlier: the log's time may have been ahead before.
pub type Uses = HashMap<u64, u64>;

/// What a run of audit records adds up to.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Tally {
    /// The numbers of these records.
    pub seqs: Range<u64>,
    /// The time of the first one, in ms since 1970.
    pub first_ms: u64,
    /// By hours since 1970.
    pub hours: BTreeMap<u64, Hour>,
    pub tokens: Uses,
    pub clients: Uses,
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
        self.tokens.extend(next.tokens);
        self.clients.extend(next.clients);
    }

    /// Counts the records that follow.
    ///
    /// # Errors
    /// One of them cannot be read.
    pub fn and(mut self, records: &[Arc<[u8]>]) -> Result<Tally, Undecodable> {
        for bytes in records {
            let record = AuditRecord::from_bytes(bytes)?;
            if self.seqs.is_empty() {
                self.first_ms = record.at_ms;
            }
            self.seqs.end += 1;
            self.add(&record);
        }
        Ok(self)
    }

    /// Most kinds of records count nothing.
    fn add(&mut self, record: &AuditRecord) {
        match &record.entry {
            Entry::Login(login) => {
                self.add_login(record.at_ms, login);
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

    fn add_login(&mut self, at_ms: u64, login: &LoginEntry) {
        let method = login.facts.method;
        let ending = match login.verdict {
            Verdict::Accept => Ending::Accepted(method),
            Verdict::Reject(reason) => Ending::Rejected(method, reason),
        };
        self.count(at_ms, login.client, ending, 1);
        if login.verdict == Verdict::Accept {
            self.tokens.extend(login.tokens.iter().map(|token| (token.0, at_ms)));
        }
    }

    fn count(&mut self, at_ms: u64, client: ClientId, ending: Ending, logins: u64) {
        let hour = self.hours.entry(at_ms / HOUR_MS).or_default();
        *hour.entry(client).or_default().entry(ending).or_default() += logins;
        self.clients.insert(client.0, at_ms);
    }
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
