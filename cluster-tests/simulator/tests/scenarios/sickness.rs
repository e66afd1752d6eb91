//! Nodes that are slow or wrong: who leads, and what the others say about them.

use quorate_app::limits::HEALTH_DEADLINE;
use quorate_raft::{Ailment, ChangeError};

use super::*;

impl Scenario {
    /// Adds this round trip to all links of a node.
    fn delay(&self, node: u64, round_trip_ms: u64) {
        let conditions = Conditions {
            delay_ms: round_trip_ms / 2..round_trip_ms / 2 + 2,
            ..Conditions::default()
        };
        for other in &self.world.hosts {
            self.set_link(node, other.id, &conditions);
        }
    }

    /// What a node counts on. Asking it takes a second.
    fn tolerated_failures(&mut self, node: u64) -> Option<usize> {
        let ask = |parts: Parts| async move { parts.nodes.resilience(HEALTH_DEADLINE).await.tolerated_failures() };
        self.ask(node, 1_000, ask)?.ok()
    }

    fn slow_disk(&mut self, node: u64, flush_ms: u64) {
        self.world.host(node, |host| host.disk.set_flush_ms(flush_ms));
    }

    /// The ailments of all members, as one node sees them.
    fn ailments(&self, at: u64) -> Vec<(u64, Ailment)> {
        let health = self.status(at).health.into_iter();
        Vec::from_iter(health.flat_map(|(id, it)| it.ailments.into_iter().map(move |ailment| (id, ailment))))
    }

    fn hand_over_to(&mut self, at: u64, to: u64) -> Result<(), ChangeError> {
        let deadline = || Instant::now() + Duration::from_secs(2);
        let hand_over = |parts: Parts| async move { parts.raft.hand_over_to(to, deadline()).await };
        self.ask(at, 2_100, hand_over).unwrap()
    }
}

#[test]
fn disks_that_are_slow_but_not_stalled_elect_a_leader_in_one_term() {
    for flush_ms in [200, 1_400] {
        let mut scenario = Scenario::of(3);
        let (leader, term) = scenario.leader();
        // No node has measured its disk yet.
        (1..=3).for_each(|node| scenario.slow_disk(node, flush_ms));
        scenario.world.crash(scenario.index(leader));
        scenario.pass(1_000 + 10 * flush_ms);
        assert_eq!(scenario.leader().1, term + 1, "{flush_ms} ms");
    }
}

#[test]
fn a_hand_over_that_ends_without_a_leader_fails() {
    let mut scenario = Scenario::of(3);
    let ((leader, _), followers) = (scenario.leader(), scenario.followers());
    // The successor can store its vote, but the result takes until after the deadline.
    followers.iter().for_each(|node| scenario.slow_disk(*node, 700));
    let hand_over = |parts: Parts| async move { parts.raft.hand_over(Instant::now() + Duration::from_secs(1)).await };
    assert_eq!(scenario.ask(leader, 1_100, hand_over), Some(Err(ChangeError::NoLeader)));
}

#[test]
fn a_hand_over_does_not_wait_for_a_successor_whose_disk_turns_out_to_hang() {
    let mut scenario = Scenario::ranked(3, &[(3, Rank::Reluctant)]);
    // The time for one successor grows with the round trip. A single jump to this one would depose the leader.
    for round_trip_ms in [200, 400, 600, 800] {
        scenario.delay(1, round_trip_ms);
        scenario.pass(1_000);
    }
    assert_eq!(scenario.leader().0, 1);
    scenario.world.host(2, |host| host.disk.stall_until(u64::MAX));
    let hand_over = |parts: Parts| async move { parts.raft.hand_over(Instant::now() + Duration::from_secs(20)).await };
    assert_eq!(scenario.ask(1, 7_000, hand_over), Some(Ok(3)));
}

#[test]
fn a_voter_with_a_wrong_clock_and_the_longest_log_leads_until_another_has_caught_up() {
    let mut scenario = Scenario::of(3);
    let timestep = scenario.timestep(0);
    scenario.world.host(3, |host| host.clock.set_off(3_600_000));
    scenario.pass(500);
    assert_eq!(scenario.ailments(2), [(3, Ailment::WrongClock)]);
    scenario.world.net.set_heard_only_by(1, 3);
    let login = scenario.clients.login(&scenario.world, 0, timestep);
    scenario.clients.send_to(&scenario.world, 1, login);
    scenario.pass(30);
    let before = scenario.leader();
    scenario.world.crash(0);
    let leaders = scenario.next_leaders(before);
    assert_eq!(leaders, [(3, before.1 + 1), (2, before.1 + 2)].into());
    assert!(matches!(scenario.login(2, 0, timestep), Some(Decision::Reject(_))));
    assert_eq!(scenario.login(3, 2, timestep), Some(ACCEPT));
}

#[test]
fn a_slow_leader_yields_after_ten_seconds_to_the_fastest_voter() {
    let mut scenario = Scenario::of(5);
    let led = scenario.leader();
    scenario.delay(2, 60);
    scenario.slow_disk(led.0, 300);
    (0..3).for_each(|_| assert!(scenario.can_write(3)));
    assert_eq!(scenario.leader(), led);
    assert_eq!(scenario.ailments(4), [(led.0, Ailment::SlowDisk)]);
    scenario.pass(6_000);
    assert!(scenario.leader().0 > 2);

    scenario.slow_disk(led.0, 0);
    scenario.pass(6_000);
    assert_eq!(scenario.ailments(4), [], "an idle disk is measured again");
}

#[test]
fn a_voter_that_stands_still_for_seconds_is_not_counted_on_until_it_runs_steadily() {
    let mut scenario = Scenario::of(3);
    let until_ms = scenario.world.now_ms() + 2_500;
    scenario.world.host(3, |host| host.pause_until(until_ms));
    scenario.pass(2_750);
    assert_eq!(scenario.ailments(1), [(3, Ailment::Starved)]);
    assert_eq!(scenario.tolerated_failures(1), Some(0));
    assert_eq!(scenario.tolerated_failures(1), Some(1));
}

#[test]
fn a_voter_whose_links_have_lost_probes_is_not_counted_on() {
    let mut scenario = Scenario::of(3);
    let lossy = Conditions {
        resent_permille: 800,
        ..Conditions::default()
    };
    (1..=2).for_each(|other| scenario.set_link(3, other, &lossy));
    scenario.pass(15_000);
    // Otherwise its late report would hide the cause.
    scenario.delay(3, 0);
    scenario.pass(3_000);
    assert_eq!(scenario.tolerated_failures(1), Some(0));
    scenario.pass(12_000);
    assert_eq!(scenario.tolerated_failures(1), Some(1));
}

#[test]
fn a_starved_leader_yields_although_the_others_are_far_apart() {
    let mut scenario = Scenario::of(3);
    (1..=3).for_each(|node| scenario.delay(node, 280));
    scenario.pass(5_000);
    let (starved, _) = scenario.leader();
    for _ in 0..30 {
        let until_ms = scenario.world.now_ms() + 700;
        scenario.world.host(starved, |host| host.pause_until(until_ms));
        scenario.pass(710);
    }
    assert_ne!(scenario.leader().0, starved);
}

#[test]
fn a_preferred_site_leads_unless_its_commits_take_half_a_second() {
    let mut scenario = Scenario::ranked(3, &[(1, Rank::Preferred(0))]);
    for (round_trip_ms, leads) in [(200, true), (400, true), (700, false), (0, true)] {
        scenario.delay(1, round_trip_ms);
        scenario.pass(16_000);
        assert_eq!(scenario.leader().0 == 1, leads, "{round_trip_ms} ms");
        let ailments = Vec::from_iter((!leads).then_some((1, Ailment::SlowLine)));
        assert_eq!(scenario.ailments(2), ailments);
    }
}

#[test]
fn a_hand_over_right_after_a_drain_or_its_end_takes_that_into_account() {
    let mut scenario = Scenario::of(3);
    let ((leader, _), named) = (scenario.leader(), scenario.followers()[0]);
    let index = scenario.index(named);
    let drained = scenario.world.hosts[index].parts().unwrap().raft.stand_back();
    let refusal = scenario.hand_over_to(leader, named).unwrap_err().to_string();
    assert!(refusal.contains("drained"), "{refusal}");

    drop(drained);
    assert_eq!(scenario.hand_over_to(leader, named), Ok(()));
}

#[test]
fn an_operator_hands_over_to_a_named_node_unless_it_would_not_stay_the_leader() {
    let mut scenario = Scenario::ranked(5, &[(5, Rank::Witness)]);
    assert_eq!(scenario.hand_over_to(2, 3), Ok(()));
    let led = scenario.leader();
    assert_eq!(led.0, 3);

    scenario.delay(4, 200);
    let _drained = scenario.world.hosts[0].parts().unwrap().raft.stand_back();
    scenario.pass(3_000);
    for (to, why) in [
        (1, "drained or sealed"),
        (4, "commits much faster"),
        (5, "not reachable and caught up"),
        (6, "not a voter"),
    ] {
        let refusal = scenario.hand_over_to(2, to).unwrap_err().to_string();
        assert!(refusal.contains(why), "{refusal}");
    }
    scenario.world.hosts[2]
        .parts()
        .unwrap()
        .raft
        .set_rank(Rank::Preferred(0));
    let refusal = scenario.hand_over_to(3, 2).unwrap_err().to_string();
    assert_eq!(
        refusal,
        "node-2 would hand over to node-3, which is at a preferred site"
    );
    assert_eq!(scenario.leader(), led);
}
