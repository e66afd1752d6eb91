//! Long round trips and broken links.

use super::*;

#[test]
fn a_node_that_does_not_reach_the_leader_serves_within_five_seconds() {
    // The second cluster has two sites and a witness, which is then the only relay.
    for ranks in [&[][..], &[(3, Rank::Witness)]] {
        let mut scenario = Scenario::ranked(3, ranks);
        let (led, follower) = (scenario.leader(), scenario.followers()[0]);
        scenario.world.net.set_broken(Some([led.0, follower]));
        scenario.pass(4_000);
        assert_eq!(scenario.login(follower, 0, scenario.timestep(0)), Some(ACCEPT));
        assert!(scenario.is_ready(follower));
        assert_eq!(scenario.leader(), led);
        let status = scenario.status(led.0);
        let is_broken = |link: &&LinkStatus| matches!(link.state, LinkState::Broken { .. });
        let broken = status.links.iter().filter(is_broken).map(|link| (link.from, link.to));
        assert_eq!(Vec::from_iter(broken), [(led.0, follower), (follower, led.0)]);
        assert!(status.down_since_ms.is_empty());
    }
}

#[test]
fn the_leader_stays_when_the_round_trip_jumps_and_failover_is_fast_again_afterwards() {
    let mut scenario = Scenario::of(3);
    let (led, elections) = (scenario.leader(), scenario.elections());
    for (user, round_trip_ms) in [300, 0, 300, 0].into_iter().enumerate() {
        scenario.world.net.set_round_trip(round_trip_ms);
        let login = scenario.clients.login(&scenario.world, user, scenario.timestep(0));
        let follower = scenario.followers()[0];
        scenario.clients.send_to(&scenario.world, follower, login);
        // A NAS waits for three seconds.
        scenario.pass(3_000);
        let history = scenario.world.shared.history.lock();
        let answer = history.answers.iter().find(|answer| answer.login == login);
        assert_eq!(answer.map(|answer| &answer.decision), Some(&ACCEPT));
    }
    assert_eq!((scenario.leader(), scenario.elections()), (led, elections));
    scenario.world.crash(scenario.index(led.0));
    scenario.pass(500);
    assert_ne!(scenario.leader().0, led.0);
}

#[test]
fn a_login_does_not_wait_for_the_round_trip_of_another() {
    const ROUND_TRIP_MS: u64 = 200;
    let mut scenario = Scenario::of(3);
    scenario.world.net.set_round_trip(ROUND_TRIP_MS);
    scenario.pass(2_000);
    for (node, round_trips, ahead_ms) in [(scenario.leader().0, 1, 0), (scenario.followers()[0], 2, 30_000)] {
        let begun_ms = scenario.world.now_ms();
        for user in 0..6 {
            let login = scenario
                .clients
                .login(&scenario.world, user, scenario.timestep(ahead_ms));
            scenario.clients.send_to(&scenario.world, node, login);
            scenario.pass(ROUND_TRIP_MS / 7);
        }
        scenario.pass(1_000);
        let history = scenario.world.shared.history.lock();
        let answers = history.answers.iter().filter(|answer| answer.asked_ms >= begun_ms);
        let accepts = answers.filter(|answer| answer.decision.is_accept());
        let took_ms = Vec::from_iter(accepts.map(|answer| answer.at_ms - answer.asked_ms));
        let limit_ms = round_trips * ROUND_TRIP_MS + 3 * ROUND_TRIP_MS / 10;
        assert!(
            took_ms.len() == 6 && took_ms.iter().all(|ms| *ms <= limit_ms),
            "{took_ms:?}"
        );
    }
}

#[test]
fn a_read_takes_one_round_trip_only_if_the_follower_and_the_leader_are_a_quorum() {
    for (voters, round_trips) in [(3, 1), (5, 2)] {
        let mut scenario = Scenario::of(voters);
        scenario.world.net.set_round_trip(200);
        scenario.pass(3_000);
        let read = |parts: Parts| async move {
            let begun = Instant::now();
            parts.replica.barrier(begun + Duration::from_secs(1)).await.unwrap();
            (begun.elapsed().as_millis() + 100) / 200
        };
        let follower = scenario.followers()[0];
        assert_eq!(scenario.ask(follower, 1_100, read), Some(round_trips), "{voters}");
    }
}

#[test]
fn a_recent_confirmation_needs_no_round_trip_and_ends_with_the_quorum() {
    let mut scenario = Scenario::of(3);
    scenario.world.net.set_round_trip(80);
    scenario.pass(2_000);
    let confirm = |parts: Parts| async move {
        let deadline = Instant::now() + Duration::from_millis(5);
        parts.replica.recent_barrier(deadline).await.is_ok()
    };
    for node in [scenario.followers()[0], scenario.leader().0] {
        assert_eq!(scenario.ask(node, 10, confirm), Some(true));
        scenario.world.cut_off(node, true);
        scenario.pass(1_000);
        assert_eq!(scenario.ask(node, 10, confirm), Some(false));
        scenario.world.cut_off(node, false);
        scenario.pass(3_000);
    }
}

#[test]
fn a_recent_confirmation_ends_while_entries_stay_uncommitted() {
    let mut scenario = Scenario::of(3);
    let ((leader, _), followers) = (scenario.leader(), scenario.followers());
    let confirm = |parts: Parts| async move {
        let deadline = Instant::now() + Duration::from_millis(20);
        let by_quorum = parts.replica.barrier(deadline).await.is_ok();
        (parts.replica.recent_barrier(deadline).await.is_ok(), by_quorum)
    };
    // Neither follower stores entries, but the second one still answers heartbeats.
    scenario
        .world
        .host(followers[0], |host| host.disk.stall_until(u64::MAX));
    scenario.world.host(followers[1], |host| host.disk.set_short(true));
    scenario.pass(2_000);
    assert_eq!(scenario.ask(leader, 30, confirm), Some((true, true)));
    scenario.clients.act(&scenario.world, leader, 0, Action::Disable);
    scenario.pass(1_300);
    assert_eq!(scenario.ask(leader, 30, confirm), Some((false, true)));
}

#[test]
fn a_preferred_leader_on_a_poor_line_hands_over_until_the_line_is_repaired() {
    let mut scenario = Scenario::ranked(3, &[(1, Rank::Preferred(0))]);
    assert_eq!(scenario.leader().0, 1);
    // Each link loses about one probe a second, and the leader still commits.
    let poor = Conditions {
        lost_permille: 50,
        ..Conditions::default()
    };
    scenario.set_link(1, 2, &poor);
    scenario.set_link(1, 3, &poor);
    scenario.pass(30_000);
    let led = scenario.leader();
    assert_ne!(led.0, 1);
    scenario.pass(25_000);
    assert_eq!(scenario.leader(), led);
    scenario.world.net.clear_conditions();
    scenario.pass(30_000);
    assert_eq!(scenario.leader().0, 1);
}
