//! Counts are the same however the audit is cut, survive in the store, and are never believed when it is damaged.

mod active;
mod damage;
mod records;
mod store;

use std::collections::BTreeMap;

use proptest::prelude::*;
use quorate_core::audit::{AuditRecord, Entry};
use quorate_core::{State, Verdict};

use self::records::{any_records, bytes};
use crate::tally::{Ending, HOUR_MS, Hour, Tally, add_hour};

fn tally(first_seq: u64, records: &[AuditRecord]) -> Tally {
    Tally::starting_at(first_seq)
        .and(&bytes(records), || State::default().into())
        .unwrap()
}

/// Cuts records into runs of random lengths, and counts each.
fn runs(records: &[AuditRecord], lengths: &[usize]) -> Vec<Tally> {
    let mut rest = records;
    let mut runs = Vec::new();
    for length in lengths.iter().cycle() {
        let (run, left) = rest.split_at((*length).min(rest.len()));
        runs.push(tally(run[0].seq, run));
        rest = left;
        if rest.is_empty() {
            break;
        }
    }
    runs
}

/// The same logins, one by one.
fn count_naively(records: &[AuditRecord], hour: u64, client: u64, ending: Ending) -> u64 {
    let of_record = |record: &AuditRecord| match &record.entry {
        Entry::Login(login) if login.client.0 == client => {
            let method = login.facts.method;
            let found = match login.verdict {
                Verdict::Accept => Ending::Accepted(method),
                Verdict::Reject(reason) => Ending::Rejected(method, reason),
            };
            u64::from(found == ending)
        }
        Entry::RejectsSummarized(summary) if summary.client.0 == client && ending == Ending::Summarized => {
            summary.rejects
        }
        _ => 0,
    };
    let in_hour = records.iter().filter(|record| record.at_ms / HOUR_MS == hour);
    in_hour.map(of_record).sum()
}

proptest! {
    #[test]
    fn any_runs_in_any_order_add_up_to_the_same_counts(
        records in any_records(),
        lengths in proptest::collection::vec(1..20usize, 1..5),
        turned in any::<prop::sample::Index>(),
    ) {
        let mut runs = runs(&records, &lengths);
        let mut joined = Tally::default();
        runs.iter().for_each(|run| joined.append(run.clone()));
        let first = turned.index(runs.len());
        runs.rotate_left(first);
        let mut hours: BTreeMap<u64, Hour> = BTreeMap::new();
        for run in runs {
            for (hour, counts) in run.hours {
                add_hour(hours.entry(hour).or_default(), counts);
            }
        }
        let whole = tally(0, &records);
        prop_assert_eq!((&hours, &joined), (&whole.hours, &whole));

        for (hour, counts) in &hours {
            for (client, endings) in counts {
                for (ending, logins) in endings {
                    prop_assert_eq!(*logins, count_naively(&records, *hour, client.0, *ending));
                }
            }
        }
        let counted: u64 = hours.values().flat_map(|hour| hour.values().flat_map(|endings| endings.values())).sum();
        let logins = records.iter().map(|record| match &record.entry {
            Entry::Login(_) => 1,
            Entry::RejectsSummarized(summary) => summary.rejects,
            _ => 0,
        });
        prop_assert_eq!(counted, logins.sum::<u64>());
    }
}
