#![allow(
    clippy::single_range_in_vec_init,
    reason = "the index covers a list of ranges, here with one entry"
)]

use std::sync::atomic::Ordering;
use std::time::Duration;

use quorate_core::audit::{ChangeKind, Entry};
use quorate_core::command::{Genesis, SignHead, SummarizeRejects};
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_core::restore::{LaterAudit, first_node, restore};
use quorate_core::{ClientId, Command, Fingerprint};

use super::*;
use crate::LoginResult;
use crate::testing::{ROOT, TestArchive, TestSigner, World, new_user};

const NODE: NodeId = NodeId(1);

pub(super) fn summary(n: u64) -> Command {
    Command::SummarizeRejects(SummarizeRejects {
        request: Fingerprint(u128::from(n).to_be_bytes()),
        node: NodeId(1 + n % 2),
        client: ClientId(n % 3),
        source: [192, 0, 2, 1].into(),
        from_ms: 0,
        to_ms: 0,
        rejects: 1 + n,
        refused_place: None,
    })
}

/// A cluster with this many audit records, one every 20 ms. Record 0 is the founding of the cluster.
fn world_of(records: u64) -> World {
    let world = World::founded();
    for n in 1..records {
        world.clock.advance_ms(20);
        world.replica.commit(&summary(n));
    }
    world
}

fn of_kind(kind: &str) -> AuditFilter {
    AuditFilter {
        kind: Some(kind.into()),
        ..AuditFilter::default()
    }
}

fn of_client(client: u64) -> AuditFilter {
    AuditFilter {
        client: Some(ClientId(client)),
        ..AuditFilter::default()
    }
}

fn accepted() -> AuditFilter {
    AuditFilter {
        result: Some(LoginResult::Accepted),
        ..AuditFilter::default()
    }
}

fn numbers(records: &[AuditRecord]) -> Vec<u64> {
    records.iter().map(|record| record.seq).collect()
}

pub(super) fn newest(filter: AuditFilter) -> AuditQuery {
    AuditQuery {
        filter,
        range: 0..u64::MAX,
        order: Order::NewestFirst,
        limit: 4_000,
        deadline: Instant::now() + Duration::from_secs(60),
    }
}

/// The records of all pages of a query.
pub(super) async fn all(reader: &AuditReader, mut query: AuditQuery) -> Vec<u64> {
    let mut seen = Vec::new();
    loop {
        let page = reader.list(query.clone()).await.unwrap();
        assert_eq!(page.unavailable, 0);
        seen.extend(numbers(&page.records));
        query.range = page.left;
        if query.range.is_empty() {
            return seen;
        }
    }
}

#[tokio::test]
async fn pages_follow_each_other_across_segments() {
    let total = RECORDS_PER_SEGMENT + 10;
    let world = world_of(total);
    let shelf: Arc<TestArchive> = Arc::default();
    // Both while the state still has the closed segments, and after the archive has taken them over.
    for taken in [false, true] {
        if taken {
            shelf.take_from(&world.replica);
        }
        let reader = world.audit_reader(shelf.clone());
        let seen = all(&reader, newest(AuditFilter::default())).await;
        assert_eq!(seen, (0..total).rev().collect::<Vec<_>>());
        let seam = RECORDS_PER_SEGMENT - 2;
        let tail = reader
            .follow(seam, AuditFilter::default(), 1_000, Instant::now())
            .await
            .unwrap();
        assert_eq!(numbers(&tail.records), (seam..total).collect::<Vec<_>>());
        assert_eq!(tail.left, total..total);

        let verified = reader.verify(None).await.unwrap().chain;
        assert_eq!((verified.records, verified.head), (total, reader.head().head));
        assert!(matches!(
            reader.verify(Some([0; 32])).await,
            Err(AuditError::Chain(ChainFault::UnexpectedHead))
        ));
    }
}

/// The result does not depend on which part is indexed, or on whether the index can be read.
#[tokio::test]
async fn an_index_changes_no_answer() {
    const SEGMENTS: u64 = 2;
    let total = SEGMENTS * RECORDS_PER_SEGMENT + 100;
    let world = world_of(total);
    let shelf = TestArchive::of(&world.replica);
    let reader = world.audit_reader(shelf.clone());
    let start_ms = world.replica.leader().stamp().ms - (total - 1) * 20;
    let at = |seq: u64| Some(start_ms + seq * 20);
    let filters = [
        of_client(1),
        AuditFilter {
            node: Some(NodeId(1)),
            ..of_client(2)
        },
        of_kind("cluster_founded"),
        AuditFilter {
            since_ms: at(5_000),
            until_ms: at(9_000),
            ..of_client(1)
        },
        AuditFilter {
            since_ms: at(8_190).map(|ms| ms + 1),
            until_ms: at(8_195),
            ..AuditFilter::default()
        },
        accepted(),
    ];
    let segment = RECORDS_PER_SEGMENT;
    let indexes = [
        vec![],
        vec![0..SEGMENTS * segment],
        vec![segment..2 * segment],
        vec![0..segment, segment..2 * segment],
    ];
    for filter in filters {
        let expected: Vec<u64> = {
            let walk = reader.walk();
            let matches = |seq: &u64| filter.matches(&walk.record(*seq).unwrap());
            (0..total).filter(matches).collect()
        };
        for index in &indexes {
            for damaged in [false, true] {
                *shelf.indexed.lock() = index.clone();
                if !damaged {
                    shelf.index_is_damaged.store(false, Ordering::Relaxed);
                    let query = newest(filter.clone());
                    let count = reader.count(query.filter, total, query.deadline).await.unwrap();
                    assert_eq!((count.records, count.is_complete), (expected.len() as u64, true));
                }
                shelf.index_is_damaged.store(damaged, Ordering::Relaxed);
                let mut seen = all(&reader, newest(filter.clone())).await;
                seen.reverse();
                assert_eq!(seen, expected, "{filter:?} with {index:?}");
                let oldest = AuditQuery {
                    order: Order::OldestFirst,
                    limit: 2_777,
                    ..newest(filter.clone())
                };
                assert_eq!(all(&reader, oldest).await, expected, "{filter:?} with {index:?}");
            }
        }
    }
    // With the index, no whole segment is read to find one record.
    *shelf.indexed.lock() = indexes[1].clone();
    shelf.index_is_damaged.store(false, Ordering::Relaxed);
    shelf.reads.store(0, Ordering::Relaxed);
    let founded = of_kind("cluster_founded");
    assert_eq!(all(&reader, newest(founded)).await, [0]);
    assert_eq!(shelf.reads.load(Ordering::Relaxed), 0);
}

#[tokio::test]
async fn without_an_index_a_search_stops_at_its_deadline_and_is_continued() {
    let total = 2 * RECORDS_PER_SEGMENT + 5;
    let world = world_of(total);
    let reader = world.audit_reader(TestArchive::of(&world.replica));
    let query = AuditQuery {
        deadline: Instant::now() - Duration::from_secs(1),
        ..newest(of_kind("cluster_founded"))
    };
    let page = reader.list(query.clone()).await.unwrap();
    assert_eq!((page.records.len(), page.left), (0, 0..total));
    let again = AuditQuery {
        deadline: Instant::now() + Duration::from_secs(60),
        ..query
    };
    assert_eq!(all(&reader, again).await, [0]);
}

/// The numbers of the records in a period, and its gaps.
fn period(reader: &AuditReader, period_ms: Range<u64>, patience_s: u64) -> (Vec<u64>, Vec<AuditGap>) {
    let (mut seen, deadline) = (Vec::new(), Instant::now() + Duration::from_secs(patience_s));
    let gaps = reader.read_period(&period_ms, deadline, &mut |record| {
        seen.push(record.seq);
        std::ops::ControlFlow::Continue(())
    });
    (seen, gaps.unwrap())
}

#[tokio::test]
async fn a_period_is_read_whole_or_names_its_gaps() {
    let total = RECORDS_PER_SEGMENT + 10;
    let world = world_of(total);
    let shelf = TestArchive::of(&world.replica);
    let reader = world.audit_reader(shelf.clone());
    let end_ms = world.replica.leader().stamp().ms;
    let start_ms = end_ms - 20 * 20;
    let whole = Vec::from_iter(total - 21..total - 1);
    assert_eq!(period(&reader, start_ms..end_ms, 600), (whole, Vec::new()));
    assert!(
        period(&reader, start_ms..end_ms, 0)
            .1
            .contains(&AuditGap::StoppedAt(start_ms))
    );
    shelf.segments.lock().remove(&0);
    let (seen, gaps) = period(&reader, start_ms..end_ms, 600);
    assert_eq!(seen, Vec::from_iter(RECORDS_PER_SEGMENT..total - 1));
    assert!(gaps.contains(&AuditGap::Unreadable(RECORDS_PER_SEGMENT)));
}

#[tokio::test]
async fn a_later_restore_is_a_gap_of_the_periods_that_it_reaches() {
    let world = world_of(3);
    let backup = world.replica.leader();
    let (cluster, state_ms) = (backup.cluster().unwrap(), backup.stamp().ms);
    let founding = Genesis {
        cluster_id: cluster.id.map(|byte| !byte),
        ca_cert: cluster.ca_cert.clone(),
        ca_key: cluster.ca_key.clone(),
        node: first_node(&backup),
        node_name: "new".into(),
        site: "".into(),
        key_digest: [9; 32],
    };
    let at_ms = state_ms + 1_000;
    let restored = restore(backup, &founding, at_ms, &LaterAudit::default()).unwrap();
    world.replica.fall_back_to(restored.state);
    let reader = world.audit_reader(Arc::default());
    let gaps = |period_ms| period(&reader, period_ms, 600).1;
    assert_eq!(gaps(state_ms..state_ms + 10), [AuditGap::Restored { state_ms, at_ms }]);
    assert!(gaps(state_ms - 10..state_ms).is_empty());
    assert!(gaps(at_ms + 1..at_ms + 10).is_empty());
}

#[tokio::test]
async fn missing_records_are_reported() {
    let world = world_of(2 * RECORDS_PER_SEGMENT + 5);
    let shelf = TestArchive::of(&world.replica);
    shelf.segments.lock().remove(&0);
    let reader = world.audit_reader(shelf.clone());
    for index in [vec![], vec![0..2 * RECORDS_PER_SEGMENT]] {
        *shelf.indexed.lock() = index;
        let query = AuditQuery {
            limit: 10_000,
            ..newest(AuditFilter {
                until_ms: Some(u64::MAX),
                ..of_client(1)
            })
        };
        let page = reader.list(query).await.unwrap();
        assert!(page.records.iter().all(|record| record.seq >= RECORDS_PER_SEGMENT));
        let readable = (RECORDS_PER_SEGMENT..2 * RECORDS_PER_SEGMENT + 5).filter(|n| n % 3 == 1);
        assert_eq!(page.records.len(), readable.count());
        // Unlike the real index, the one in this test does not know which segments are missing.
        let is_indexed = !shelf.indexed.lock().is_empty();
        let expected = if is_indexed { 0 } else { RECORDS_PER_SEGMENT };
        assert_eq!(page.unavailable, expected);
    }
    assert!(matches!(
        reader.verify(None).await,
        Err(AuditError::Segment { number: 0, .. })
    ));
}

#[tokio::test]
async fn filters_narrow_and_combine() {
    let world = World::founded();
    for n in 1..=12 {
        world.replica.commit(&summary(n));
    }
    let alice = world.add_user(new_user("Alice")).await;
    let reader = world.audit_reader(Arc::default());
    let list = async |filter: AuditFilter| reader.list(newest(filter)).await.unwrap().records;
    assert_eq!(numbers(&list(of_client(1)).await), [10, 7, 4, 1]);
    let by_client_and_node = AuditFilter {
        node: Some(NodeId(1)),
        ..of_client(1)
    };
    assert_eq!(numbers(&list(by_client_and_node).await), [10, 4]);
    for filter in [
        AuditFilter {
            user: Some(alice.id),
            ..AuditFilter::default()
        },
        AuditFilter {
            user_name: Some(alice.name.clone()),
            ..AuditFilter::default()
        },
        of_kind("create_user"),
    ] {
        let records = list(filter).await;
        assert!(
            matches!(&records[..], [AuditRecord { entry: Entry::Changed(change), .. }]
            if change.kind == ChangeKind::CreateUser)
        );
    }
    assert_eq!(list(accepted()).await, []);
}

#[tokio::test]
async fn a_follower_is_woken_by_the_next_record() {
    let world = World::founded();
    let reader = world.audit_reader(Arc::default());
    let deadline = Instant::now() + Duration::from_secs(30);
    let waiting = {
        let reader = reader.clone();
        tokio::spawn(async move { reader.follow(1, AuditFilter::default(), 100, deadline).await })
    };
    tokio::task::yield_now().await;
    world.replica.commit(&summary(1));
    let page = waiting.await.unwrap().unwrap();
    assert_eq!((numbers(&page.records), page.left.start), (vec![1], 2));
    let empty = reader
        .follow(2, AuditFilter::default(), 100, Instant::now())
        .await
        .unwrap();
    assert_eq!((empty.records, empty.left.start), (vec![], 2));
}

fn keeper(world: &World, node: NodeId) -> AuditKeeper {
    let signer = Arc::new(TestSigner(node));
    AuditKeeper::new(world.replica.clone(), signer, world.clock.clone(), node)
}

#[tokio::test]
async fn heads_are_signed_once_and_a_forged_signature_is_found() {
    let world = world_of(RECORDS_PER_SEGMENT + 5);
    world.replica.take_commands();
    let reader = world.audit_reader(TestArchive::of(&world.replica));
    keeper(&world, NODE).look().await;
    keeper(&world, NODE).look().await;
    // A node that is not a member has nothing to sign.
    keeper(&world, NodeId(9)).look().await;
    let commands = world.replica.take_commands();
    assert!(matches!(&commands[..], [Command::SignHead(sign)] if sign.records == RECORDS_PER_SEGMENT));
    let verified = reader.verify(None).await.unwrap();
    assert_eq!(verified.signed.len(), 1);
    assert!(verified.signed[0].good && verified.signed[0].node == NODE);

    let [Command::SignHead(genuine)] = &commands[..] else {
        panic!()
    };
    let mut forged = genuine.signature.clone();
    forged.signature[0] ^= 1;
    world.replica.commit(&Command::SignHead(SignHead {
        signature: forged,
        ..genuine.clone()
    }));
    assert!(!reader.verify(None).await.unwrap().signed[0].good);
}

#[tokio::test]
async fn the_leader_prunes_by_the_rule_and_the_rest_verifies_from_a_signed_checkpoint() {
    let world = world_of(3 * RECORDS_PER_SEGMENT + 5);
    let shelf = TestArchive::of(&world.replica);
    let reader = world.audit_reader(shelf.clone());
    let day_ms = quorate_core::limits::RETENTION_AGE_MS_MIN;
    let retain = |age_ms, bytes| world.admin.settings.set_retention(ROOT, None, age_ms, bytes);
    assert!(retain(Some(day_ms - 1), None).await.is_err());
    assert!(retain(None, Some(1)).await.is_err());
    retain(Some(day_ms), None).await.unwrap();
    keeper(&world, NODE).look().await;
    assert_eq!(world.replica.leader().audit().checkpoint().segment, 0);

    // One day after the last record of the second segment.
    world.clock.advance_ms(day_ms - (RECORDS_PER_SEGMENT + 3) * 20);
    keeper(&world, NODE).look().await;
    world.replica.commit(&summary(1));
    keeper(&world, NODE).look().await;
    let first = 2 * RECORDS_PER_SEGMENT;
    assert_eq!(world.replica.leader().audit().checkpoint().first_seq(), first);
    shelf.take_from(&world.replica);
    shelf.segments.lock().retain(|number, _| *number >= 2);

    let verified = reader.verify(None).await.unwrap();
    assert_eq!(verified.chain.first_seq, first);
    assert!(matches!(period(&reader, 0..1, 600).1[..], [AuditGap::DeletedBefore(_)]));
    let signed = Vec::from_iter(verified.signed.iter().map(|it| (it.records, it.good)));
    assert_eq!(signed, [(first, true), (3 * RECORDS_PER_SEGMENT, true)]);
    let seen = all(&reader, newest(AuditFilter::default())).await;
    assert_eq!(seen.last(), Some(&first));
    let pruned = of_kind("audit_pruned");
    assert_eq!(all(&reader, newest(pruned)).await.len(), 1);
}

#[tokio::test]
async fn a_record_of_the_open_segment_can_exceed_the_maximum_age() {
    use quorate_core::limits::DAY_MS;

    let world = world_of(3);
    let oldest_ms = world.audit_reader(Arc::default()).oldest_ms().await.unwrap();
    assert_eq!(oldest_ms, world.admin.state().stamp().ms - 40);
    let retention = quorate_core::Retention {
        max_age_ms: Some(7 * DAY_MS),
        ..Default::default()
    };
    let after = |days: u64| retention.is_exceeded_by(oldest_ms, oldest_ms + days * DAY_MS);
    assert_eq!([8, 9].map(after), [false, true]);
}
