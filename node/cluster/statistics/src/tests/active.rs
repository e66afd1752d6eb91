use std::collections::BTreeMap;

use quorate_core::{Method, Reason, Verdict};

use super::records::{login, records};
use super::{runs, tally};
use crate::active::{Counted, report};
use crate::limits::{BATCH_ROWS, HOURS_KEPT, USE_ROWS};
use crate::store::{Store, Table, open_rows};
use crate::tally::HOUR_MS;

/// From the first record, on 14 November 2023 at 22:13:20 UTC.
const UNTIL_DECEMBER_MS: u64 = 16 * 24 * HOUR_MS + 6_400_000;

fn months(store: &Store) -> Vec<String> {
    let (months, from_ms) = store.months().unwrap();
    let reports = months.iter().map(|(month, totals)| report(*month, totals, from_ms));
    Vec::from_iter(reports.map(|it| format!("{} {} {}", it.month, it.users, it.is_complete)))
}

#[test]
fn a_user_counts_once_in_each_month_however_the_audit_is_cut() {
    let accept = |user| login(1, Method::OneStep, Verdict::Accept, user);
    let records = records([
        (0, accept(7)),
        (0, accept(7 + USE_ROWS)),
        (0, login(1, Method::OneStep, Verdict::Reject(Reason::WrongCode), 8)),
        (UNTIL_DECEMBER_MS - 1, accept(7)),
        (0, accept(9)),
        (1, accept(7)),
        (1, accept(7)),
        (1, accept(10)),
    ]);
    let wanted = ["2023-11 3 true", "2023-12 2 true"];
    for length in 1..=records.len() {
        let dir = tempfile::tempdir().unwrap();
        let mut store = Store::open(dir.path()).unwrap();
        for run in runs(&records, &[length]) {
            store.add(run).unwrap();
        }
        assert_eq!(months(&store), wanted);
        drop(store);
        let store = Store::open(dir.path()).unwrap();
        store.verify().unwrap();
        assert_eq!(months(&store), wanted);
    }

    let dir = tempfile::tempdir().unwrap();
    let mut late = Store::open(dir.path()).unwrap();
    late.add(tally(4, &records[4..])).unwrap();
    assert_eq!(months(&late), ["2023-11 1 false", "2023-12 2 true"]);
}

#[test]
fn a_crash_between_batches_counts_no_one_twice() {
    let users = 2 * BATCH_ROWS + 1;
    let accept = |user: usize| login(1, Method::OneStep, Verdict::Accept, user as u64);
    let november = (0..users).map(|user| (0, accept(user)));
    let records = records(november.chain([(UNTIL_DECEMBER_MS, accept(7))]));
    for written in [users / 2, users, users + 1] {
        let dir = tempfile::tempdir().unwrap();
        let mut store = Store::open(dir.path()).unwrap();
        store.write_ahead(&mut tally(0, &records[..written])).unwrap();
        drop(store);

        let mut store = Store::open(dir.path()).unwrap();
        store.verify().unwrap();
        assert_eq!(store.reached().next_seq, 0);
        store.add(tally(0, &records)).unwrap();
        assert_eq!(months(&store), [&format!("2023-11 {users} true"), "2023-12 1 true"]);
        assert_eq!(store.uses(Table::Tokens).unwrap().len(), users);
    }
}

#[test]
fn users_are_dropped_two_years_after_their_last_login() {
    let accept = |user| login(1, Method::OneStep, Verdict::Accept, user);
    // User 7 shares a row with a user who stays, and user 8 has a row alone. The last login changes neither row.
    let records = records([
        (0, accept(7)),
        (0, accept(8)),
        (UNTIL_DECEMBER_MS, accept(7 + USE_ROWS)),
        ((HOURS_KEPT - 1) * HOUR_MS, accept(9)),
    ]);
    let dir = tempfile::tempdir().unwrap();
    let mut store = Store::open(dir.path()).unwrap();
    store.set_deletion_time(records[3].at_ms);
    for run in runs(&records, &[1]) {
        store.add(run).unwrap();
    }
    store.verify().unwrap();
    let kept = [(9, records[3].at_ms), (7 + USE_ROWS, records[2].at_ms)];
    assert_eq!(store.uses(Table::Logins).unwrap(), kept);
    assert_eq!(store.uses(Table::Tokens).unwrap(), kept);
    assert_eq!(months(&store)[0], "2023-11 2 true", "totals name no one, and stay");
    drop(store);

    let rows = open_rows(dir.path()).unwrap();
    let ids = Vec::from_iter(rows.scan_prefix([Table::Users as u8]).map(|row| {
        let users: BTreeMap<u64, Counted> = minicbor::decode(&row.unwrap().1).unwrap();
        Vec::from_iter(users.into_keys())
    }));
    assert_eq!(ids, [[7 + USE_ROWS], [9]]);
}
