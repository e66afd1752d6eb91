//! Searching by time where the log's time was ahead and turned back.

use quorate_core::command::TurnBackTime;
use quorate_core::{ClientId, Command, Level};

use super::tests::{all, newest, summary};
use super::*;
use crate::testing::{TestArchive, World};

const HOUR_MS: u64 = 3_600_000;

/// Adds records until there are this many, one every second.
fn fill(world: &World, records: u64) {
    for n in world.replica.leader().audit().next_seq()..records {
        world.clock.advance_ms(1_000);
        world.replica.commit(&summary(n));
    }
}

#[tokio::test]
async fn a_search_by_time_finds_records_on_both_sides_of_a_turn() {
    let world = World::founded();
    world.raise_level_to(Level::SECOND);
    let start_ms = world.replica.leader().stamp().ms;
    // Two hours pass, then the clocks are an hour ahead for three.
    fill(&world, 7_200);
    world.clock.advance_ms(HOUR_MS);
    fill(&world, 18_000);
    world.clock.turn_back_ms(HOUR_MS);
    let turn = TurnBackTime {
        node: NodeId(1),
        from_ms: world.replica.leader().stamp().ms,
        leap: None,
    };
    world.replica.commit(&Command::TurnBackTime(turn));
    fill(&world, 25_200);

    let reader = world.audit_reader(TestArchive::of(&world.replica));
    let (total, walk) = (world.replica.leader().audit().next_seq(), reader.walk());
    assert_eq!(walk.chain().turns().collect::<Vec<_>>(), [18_000]);
    let at = |hours: f64| Some(start_ms + (hours * HOUR_MS as f64) as u64);
    for (since_ms, until_ms) in [
        (None, at(1.0)),
        (at(1.9), at(2.1)),
        (at(2.5), None),
        (at(4.9), at(5.1)),
        (at(5.5), at(5.6)),
        (at(5.9), None),
        (at(9.0), None),
        (None, at(5.2)),
    ] {
        for client in [None, Some(ClientId(1))] {
            let filter = AuditFilter {
                client,
                since_ms,
                until_ms,
                ..AuditFilter::default()
            };
            let matches = |seq: &u64| filter.matches(&walk.record(*seq).unwrap());
            let expected: Vec<u64> = (0..total).rev().filter(matches).collect();
            assert_eq!(all(&reader, newest(filter.clone())).await, expected, "{filter:?}");
        }
    }
}
