use quorate_core::{Method, Reason, Verdict};

use super::records::{START_MS, login, records, summary};
use super::tally;
use crate::limits::{HOURS_KEPT, USE_ROWS};
use crate::store::{Store, Table, open_rows};
use crate::tally::{HOUR_MS, Hour};

const FIRST_HOUR: u64 = START_MS / HOUR_MS;

fn all(store: &Store) -> Vec<(u64, Hour)> {
    store.hours(0..u64::MAX).map(Result::unwrap).collect()
}

#[test]
fn counts_uses_and_position_survive_closing() {
    let dir = tempfile::tempdir().unwrap();
    let wrong = Verdict::Reject(Reason::WrongCode);
    let records = records([
        (0, login(1, Method::OneStep, Verdict::Accept, 7)),
        (1, login(1, Method::OneStep, wrong, 8)),
        (HOUR_MS, login(2, Method::TwoStep, Verdict::Accept, 7 + USE_ROWS)),
        (1, summary(2, 900)),
    ]);
    let mut store = Store::open(dir.path()).unwrap();
    assert_eq!((store.reached().next_seq, all(&store)), (0, Vec::new()));
    // The second batch adds to a row of the first.
    store.add(tally(0, &records[..1])).unwrap();
    store.add(tally(1, &records[1..])).unwrap();
    let counted = all(&store);
    drop(store);

    let store = Store::open(dir.path()).unwrap();
    store.verify().unwrap();
    assert_eq!((store.reached().next_seq, store.reached().complete_from_ms), (4, 0));
    assert_eq!(all(&store), counted);
    let whole = tally(0, &records);
    assert_eq!(counted, whole.hours.into_iter().collect::<Vec<_>>());
    assert_eq!(store.hours(FIRST_HOUR..FIRST_HOUR + 1).count(), 1);

    let token = |id| store.used_ms(Table::Tokens, id).unwrap();
    assert_eq!(token(7), Some(START_MS));
    assert_eq!(token(7 + USE_ROWS), Some(START_MS + 1 + HOUR_MS));
    assert_eq!(token(8), None, "a rejected login uses no token");
    let user = |id| store.used_ms(Table::Logins, id).unwrap();
    assert_eq!((user(7), user(8)), (Some(START_MS), None), "only accepted logins count");
    assert_eq!(store.used_ms(Table::Clients, 2).unwrap(), Some(records[3].at_ms));
}

#[test]
fn a_store_of_release_0_3_has_last_logins_only_from_the_upgrade_on() {
    let dir = tempfile::tempdir().unwrap();
    let records = records((0..3).map(|_| (1_000, login(1, Method::OneStep, Verdict::Accept, 7))));
    let mut store = Store::open(dir.path()).unwrap();
    store.add(tally(0, &records[..1])).unwrap();
    assert_eq!(store.reached().logins_from_ms, 0);
    drop(store);
    // That release's head is an array without the seventh field.
    let rows = open_rows(dir.path()).unwrap();
    let head = rows.get([0_u8]).unwrap().unwrap();
    assert_eq!((head[0], head[head.len() - 1]), (0x87, 0));
    rows.insert([0_u8], [&[0x86_u8][..], &head[1..head.len() - 1]].concat())
        .unwrap();
    rows.flush().unwrap();
    drop(rows);

    for seq in [1, 2] {
        let mut store = Store::open(dir.path()).unwrap();
        store.verify().unwrap();
        store.add(tally(seq as u64, &records[seq..=seq])).unwrap();
        assert_eq!(store.reached().logins_from_ms, records[1].at_ms);
    }
}

#[test]
fn hours_older_than_two_years_are_dropped() {
    let dir = tempfile::tempdir().unwrap();
    let mut store = Store::open(dir.path()).unwrap();
    let accept = || login(1, Method::OneStep, Verdict::Accept, 7);
    let records = records([
        (0, accept()),
        (HOUR_MS, accept()),
        ((HOURS_KEPT - 1) * HOUR_MS, accept()),
        (HOUR_MS, accept()),
        (HOURS_KEPT * HOUR_MS, accept()),
    ]);
    let hours = |store: &Store| all(store).iter().map(|(hour, _)| hour - FIRST_HOUR).collect::<Vec<_>>();
    store.set_deletion_time(records[4].at_ms);
    store.add(tally(0, &records[..2])).unwrap();
    assert_eq!(hours(&store), [0, 1]);
    store.add(tally(2, &records[2..3])).unwrap();
    assert_eq!(hours(&store), [1, HOURS_KEPT]);
    assert_eq!(store.reached().complete_from_ms, (FIRST_HOUR + 1) * HOUR_MS);
    // The first record of this batch is too old for its last one.
    store.add(tally(3, &records[3..])).unwrap();
    assert_eq!(hours(&store), [2 * HOURS_KEPT + 1]);
    assert_eq!(
        store.reached().complete_from_ms,
        (FIRST_HOUR + HOURS_KEPT + 2) * HOUR_MS
    );
    store.verify().unwrap();
}

#[test]
fn a_record_from_a_clock_that_jumped_drops_nothing() {
    let dir = tempfile::tempdir().unwrap();
    let mut store = Store::open(dir.path()).unwrap();
    let accept = |token| login(1, Method::OneStep, Verdict::Accept, token);
    let records = records([(0, accept(7)), (2 * HOURS_KEPT * HOUR_MS, accept(7 + USE_ROWS))]);
    store.set_deletion_time(START_MS);
    store.add(tally(0, &records[..1])).unwrap();
    store.add(tally(1, &records[1..])).unwrap();
    assert_eq!((all(&store).len(), store.reached().complete_from_ms), (2, 0));
    assert_eq!(store.used_ms(Table::Tokens, 7).unwrap(), Some(START_MS));
}

#[test]
fn records_that_were_deleted_before_they_were_counted_are_a_gap() {
    let dir = tempfile::tempdir().unwrap();
    let mut store = Store::open(dir.path()).unwrap();
    let records = records((0..3).map(|_| (1_000, login(1, Method::OneStep, Verdict::Accept, 7))));
    store.add(tally(0, &records[..1])).unwrap();
    assert_eq!(store.reached().complete_from_ms, 0);
    store.add(tally(2, &records[2..])).unwrap();
    assert_eq!(store.reached().complete_from_ms, records[2].at_ms);
    assert_eq!(store.reached().next_seq, 3);
}

#[test]
fn counts_are_the_same_before_and_after_they_are_written() {
    let dir = tempfile::tempdir().unwrap();
    let mut store = Store::open(dir.path()).unwrap();
    let records = records([7, 8, 7, 9].map(|token| (1, login(1, Method::OneStep, Verdict::Accept, token))));
    store.add(tally(0, &records[..2])).unwrap();
    store.add(tally(2, &records[2..3])).unwrap();
    store.add(tally(3, &records[3..])).unwrap();
    let uses = [(7, records[2].at_ms), (8, records[1].at_ms), (9, records[3].at_ms)];
    for _ in 0..2 {
        assert_eq!(all(&store), Vec::from_iter(tally(0, &records).hours));
        assert_eq!(store.uses(Table::Tokens).unwrap(), uses);
        assert_eq!(store.used_ms(Table::Tokens, 7).unwrap(), Some(records[2].at_ms));
        assert_eq!(store.used_ms(Table::Clients, 1).unwrap(), Some(records[3].at_ms));
        assert_eq!(store.reached().next_seq, 4);
        store.write().unwrap();
    }
}
