use proptest::prelude::*;

use super::*;
use crate::Patience;

const WIDE: Bounds = Bounds {
    is_one_per_user: true,
    ..Bounds::total(1_000)
};

fn ticket(client: u8, address: u8, user: u8) -> Ticket {
    Ticket::from(Lane {
        client: client.into(),
        source: Source::Address([192, 0, 2, address].into()),
        user: user.into(),
    })
}

/// Its device has given up.
fn late(ticket: Ticket) -> Ticket {
    let patience = Patience {
        heard: Instant::now() - Duration::from_secs(4),
        timeout: Duration::from_secs(3),
        last_copy: None,
    };
    let patience = Some(patience);
    Ticket { patience, ..ticket }
}

fn filled(bounds: Bounds, lanes: &[(u8, u8, u8)]) -> FairQueue<usize> {
    let mut queue = FairQueue::new(bounds);
    for (item, (client, address, user)) in lanes.iter().enumerate() {
        assert_eq!(push(&mut queue, ticket(*client, *address, *user), item), Ok(None));
    }
    queue
}

fn push(queue: &mut FairQueue<usize>, ticket: Ticket, item: usize) -> Result<Option<(Full, usize)>, Full> {
    queue.push(ticket, item, Instant::now())
}

fn drain(queue: &mut FairQueue<usize>) -> Vec<usize> {
    let mut order = Vec::new();
    while let Some((user, item)) = queue.pop(Instant::now()) {
        queue.done(user, None);
        order.push(item);
    }
    order
}

#[test]
fn clients_take_turns_and_so_do_their_addresses_and_users() {
    let lanes = [(1, 1, 1), (1, 1, 1), (1, 1, 1), (1, 1, 2), (1, 2, 1), (2, 1, 9)];
    assert_eq!(drain(&mut filled(WIDE, &lanes)), [0, 5, 4, 3, 1, 2]);
}

#[test]
fn a_user_has_one_turn_at_a_time_through_all_clients() {
    let (mut queue, now) = (filled(WIDE, &[(1, 1, 7), (2, 1, 7), (2, 1, 8)]), Instant::now());
    assert_eq!([(); 3].map(|()| queue.pop(now)), [Some((7, 0)), Some((8, 2)), None]);
    queue.done(7, None);
    assert_eq!(queue.pop(now), Some((7, 1)));
}

#[test]
fn the_narrowest_bound_is_the_one_reported() {
    let bounds = Bounds {
        per_user: 1,
        per_address: 2,
        per_client: 3,
        ..Bounds::total(5)
    };
    let mut queue = filled(bounds, &[(1, 1, 1), (1, 1, 2), (1, 2, 1), (2, 1, 1), (2, 2, 1)]);
    assert_eq!(push(&mut queue, ticket(1, 1, 1), 9), Err(Full::User));
    assert_eq!(push(&mut queue, ticket(1, 1, 3), 9), Err(Full::Address));
    assert_eq!(push(&mut queue, ticket(1, 2, 2), 9), Err(Full::Client));
    assert_eq!(push(&mut queue, ticket(2, 3, 1), 9), Err(Full::Total));
}

#[test]
fn a_newcomer_displaces_the_newest_request_of_the_party_that_has_the_most() {
    let bounds = Bounds {
        per_client: 4,
        ..Bounds::total(5)
    };
    let mut queue = filled(bounds, &[(1, 1, 1), (1, 1, 2), (1, 1, 3), (1, 2, 1), (2, 1, 1)]);
    assert_eq!(push(&mut queue, ticket(1, 3, 1), 5), Ok(Some((Full::Client, 2))));
    assert_eq!(push(&mut queue, ticket(3, 1, 1), 6), Ok(Some((Full::Total, 1))));
    assert_eq!(drain(&mut queue), [0, 4, 6, 3, 5]);
}

#[test]
fn a_late_request_makes_room_for_a_newcomer_but_not_for_a_flood() {
    let mut queue = filled(Bounds::total(2), &[(1, 1, 1)]);
    assert_eq!(push(&mut queue, late(ticket(1, 2, 2)), 1), Ok(None));
    assert_eq!(push(&mut queue, ticket(1, 1, 3), 2), Err(Full::Client));
    assert_eq!(push(&mut queue, ticket(1, 3, 3), 3), Ok(Some((Full::Client, 1))));
}

#[test]
fn a_started_login_always_goes_first_and_a_verified_one_once() {
    let mut queue = filled(Bounds::total(2), &[(1, 1, 1)]);
    let mut push = |precedence, item| {
        let under_its_own_name = ticket(1, 2, item);
        let ticket = Ticket {
            precedence,
            ..under_its_own_name
        };
        push(&mut queue, ticket, item.into())
    };
    assert_eq!([1, 2].map(|item| push(Precedence::Verified(7), item)), [Ok(None); 2]);
    assert_eq!(push(Precedence::Verified(7), 3), Err(Full::Client));
    assert_eq!([4, 5].map(|item| push(Precedence::Started, item)), [Ok(None); 2]);
    assert_eq!(drain(&mut queue), [1, 4, 5, 0, 2]);
}

proptest! {
    #[test]
    fn every_request_is_served_refused_or_displaced_once_and_each_lane_in_order(
        pushes in proptest::collection::vec((0u8..3, 0u8..4, 0u8..4, any::<bool>()), 0..200),
    ) {
        let bounds = Bounds { per_user: 4, per_address: 10, per_client: 25, total: 60, ..WIDE };
        let (mut queue, mut seen) = (FairQueue::new(bounds), Vec::new());
        for (item, (client, address, user, is_late)) in pushes.iter().enumerate() {
            let ticket = ticket(*client, *address, *user);
            match push(&mut queue, if *is_late { late(ticket) } else { ticket }, item) {
                Ok(displaced) => seen.extend(displaced.map(|(_, item)| item)),
                Err(_) => seen.push(item),
            }
            prop_assert!(queue.waiting() <= bounds.total);
        }
        let order = drain(&mut queue);
        for lane in &pushes {
            prop_assert!(order.iter().filter(|item| pushes[**item] == *lane).is_sorted());
        }
        seen.extend(order);
        seen.sort_unstable();
        prop_assert_eq!(seen, (0..pushes.len()).collect::<Vec<_>>());
        prop_assert_eq!(queue.waiting(), 0);
    }

    /// A new client's first request waits for at most one request of every other client.
    #[test]
    fn a_flood_delays_a_newcomer_by_one_request_per_client(
        flood in proptest::collection::vec((0u8..3, 0u8..3, 0u8..8), 1..200),
    ) {
        let mut queue = filled(WIDE, &flood);
        push(&mut queue, ticket(200, 1, 200), flood.len()).unwrap();
        let position = drain(&mut queue).iter().position(|item| *item == flood.len()).unwrap();
        prop_assert!(position <= 3);
    }
}

#[test]
fn a_conversation_that_continues_goes_first_only_in_its_clients_turn() {
    let bounds = Bounds { per_client: 4, ..WIDE };
    let mut queue = filled(bounds, &[(1, 1, 1), (1, 2, 2), (1, 3, 3), (1, 4, 4), (2, 5, 5)]);
    let continued = |user| Ticket {
        precedence: Precedence::Continued,
        ..ticket(1, 9, user)
    };
    let pushed = [5, 6, 7].map(|item| push(&mut queue, continued(10 + item as u8), item));
    assert_eq!(pushed, [Ok(None), Ok(None), Err(Full::Client)]);
    let order = Vec::from_iter(std::iter::from_fn(|| Some(queue.pop(Instant::now())?.1)));
    assert_eq!(order, [5, 4, 6, 0, 1, 2, 3]);
}

#[test]
fn a_queue_is_crowded_by_many_sources_of_the_same_client_but_not_by_a_flood() {
    let is_crowded = |lanes: &[(u8, u8, u8)]| {
        let mut queue = filled(WIDE, lanes);
        queue.done(0, Some(Duration::from_secs(1)));
        queue.is_crowded(1, Duration::from_secs(2), 1, Instant::now())
    };
    assert!(is_crowded(&[(1, 1, 1), (1, 2, 2), (1, 3, 3)]));
    assert!(!is_crowded(&[(1, 1, 1), (1, 1, 2), (1, 1, 3)]));
    assert!(!is_crowded(&[(2, 1, 1), (2, 2, 2), (2, 3, 3)]));
    assert!(is_crowded(&[(1, 1, 1), (1, 2, 2), (2, 3, 3)]));
}
