//! Elections and hand-overs.

use super::*;

#[test]
fn a_witness_leads_only_until_a_full_node_is_up_to_date() {
    let mut scenario = Scenario::ranked(3, &[(3, Rank::Witness)]);
    let timestep = scenario.timestep(0);
    scenario.world.cut_off(2, true);
    assert_eq!(scenario.login(1, 0, timestep), Some(ACCEPT));
    scenario.world.crash(0);
    scenario.world.cut_off(2, false);
    let mut leaders = Vec::new();
    for _ in 0..400 {
        scenario.pass(10);
        leaders.extend(scenario.world.leader());
    }
    leaders.dedup();
    assert_eq!(leaders, [3, 2]);
    assert!(matches!(scenario.login(2, 0, timestep), Some(Decision::Reject(_))));
    assert_eq!(scenario.login(2, 1, timestep), Some(ACCEPT));

    let before = scenario.leader();
    scenario.world.hand_over();
    scenario.pass(3_000);
    assert_eq!(scenario.leader(), before, "a witness is not handed leadership");
}

#[test]
fn the_best_node_leads_once_it_is_steady_and_unless_it_stands_back() {
    let mut scenario = Scenario::ranked(5, &[(4, Rank::Preferred(1)), (5, Rank::Preferred(0))]);
    scenario.pass(25_000);
    assert_eq!(scenario.leader().0, 5);

    let standing_back = scenario.world.hosts[4].parts().unwrap().raft.stand_back();
    scenario.pass(25_000);
    let second = scenario.leader();
    assert_eq!(second.0, 4);

    drop(standing_back);
    for _ in 0..3 {
        scenario.pass(6_000);
        scenario.world.cut_off(5, true);
        scenario.pass(1_000);
        scenario.world.cut_off(5, false);
    }
    assert_eq!(scenario.leader(), second, "a node that comes and goes does not lead");
    scenario.pass(25_000);
    assert_eq!(scenario.leader().0, 5);
}

#[test]
fn a_node_that_has_just_been_drained_is_not_handed_leadership() {
    let mut scenario = Scenario::of(3);
    for round in 0..6 {
        // Each round has another distance from the last probe.
        scenario.pass(217);
        let (before, followers) = (scenario.leader(), scenario.followers());
        let (drained, other) = (scenario.index(followers[round % 2]), followers[1 - round % 2]);
        let _standing_back = scenario.world.hosts[drained].parts().unwrap().raft.stand_back();
        scenario.world.hand_over();
        assert_eq!(
            scenario.next_leaders(before),
            [(other, before.1 + 1)].into(),
            "round {round}"
        );
    }
}

#[test]
fn no_other_node_competes_with_the_successor_of_a_hand_over() {
    for nodes in [3, 5] {
        let mut scenario = Scenario::of(nodes);
        scenario.slow_down();
        for round in 0..20 {
            let (before, elections) = (scenario.leader(), scenario.elections());
            scenario.world.hand_over();
            let leaders = scenario.next_leaders(before);
            let changes = (leaders.len(), scenario.elections() - elections);
            assert_eq!(changes, (1, 1), "{nodes} nodes, round {round}");
        }
    }
}

#[test]
fn a_node_does_not_depose_the_leader_that_it_has_just_elected() {
    let mut scenario = Scenario::of(3);
    scenario.slow_down();
    for round in 0..30 {
        let before = scenario.leader();
        scenario.world.crash(scenario.index(before.0));
        let leaders = scenario.next_leaders(before);
        assert_eq!(leaders.len(), 1, "round {round}: {leaders:?}");
        scenario.world.start_id(before.0);
        scenario.pass(2_000);
    }
}

#[test]
fn a_node_that_was_cut_off_does_not_raise_the_term() {
    for nodes in [3, 5] {
        let mut scenario = Scenario::of(nodes);
        let (led, elections) = (scenario.leader(), scenario.elections());
        let isolated = scenario.followers()[0];
        scenario.world.cut_off(isolated, true);
        scenario.pass(20_000);
        assert!(!scenario.is_ready(isolated));
        scenario.world.cut_off(isolated, false);
        scenario.pass(5_000);
        assert!(scenario.is_ready(isolated));
        assert_eq!((scenario.leader(), scenario.elections()), (led, elections));
    }
}

#[test]
fn a_node_that_hears_all_but_the_leader_does_not_depose_it() {
    for one_way in [true, false] {
        let mut scenario = Scenario::of(3);
        let (led, elections) = (scenario.leader(), scenario.elections());
        let deaf = scenario.followers()[0];
        scenario.cut(led.0, deaf, true);
        scenario.cut(deaf, led.0, !one_way);
        scenario.pass(20_000);
        assert_eq!(scenario.leader(), led);
        scenario.cut_both_ways(led.0, deaf, false);
        scenario.pass(5_000);
        assert_eq!((scenario.leader(), scenario.elections()), (led, elections));
    }
}

#[test]
fn a_hand_over_passes_a_frozen_follower_and_holds_no_login_without_a_successor() {
    let hand_over = |parts: Parts| async move { parts.raft.hand_over(Instant::now() + Duration::from_secs(5)).await };
    for frozen in 0..2 {
        let mut scenario = Scenario::of(3);
        let ((leader, _), followers) = (scenario.leader(), scenario.followers());
        let successor = followers[1 - frozen];
        scenario
            .world
            .host(followers[frozen], |host| host.pause_until(u64::MAX));
        assert_eq!(scenario.ask(leader, 500, hand_over), Some(Ok(successor)));
    }
    let mut scenario = Scenario::ranked(3, &[(3, Rank::Witness)]);
    let ((leader, _), follower) = (scenario.leader(), scenario.followers()[0]);
    scenario.world.host(follower, |host| host.pause_until(u64::MAX));
    scenario.pass(1_000);
    assert!(matches!(scenario.ask(leader, 1, hand_over), Some(Err(_))));
}

#[test]
fn restarted_followers_do_not_depose_the_leader() {
    let mut scenario = Scenario::of(5);
    let led = scenario.leader();
    for follower in scenario.followers() {
        let index = scenario.index(follower);
        scenario.world.crash(index);
        scenario.pass(200);
        scenario.world.start(index);
        scenario.pass(2_000);
    }
    assert_eq!(scenario.leader(), led);
}

#[test]
fn a_leader_that_receives_nothing_is_replaced() {
    let mut scenario = Scenario::of(3);
    let (deaf, term) = scenario.leader();
    let followers = scenario.followers();
    for follower in &followers {
        scenario.cut(*follower, deaf, true);
    }
    scenario.pass(3_000);
    assert!(scenario.is_ready(followers[0]) && scenario.is_ready(followers[1]));
    assert!(!scenario.is_ready(deaf));
    for follower in &followers {
        scenario.cut(*follower, deaf, false);
    }
    scenario.pass(3_000);
    let (leader, later) = scenario.leader();
    assert!(leader != deaf && later > term);
    assert!(scenario.is_ready(deaf));
}

#[test]
fn a_paused_leader_notices_that_it_was_replaced() {
    let mut scenario = Scenario::of(3);
    let (sleeper, term) = scenario.leader();
    let index = scenario.index(sleeper);
    let until = scenario.world.now_ms() + 10_000;
    scenario.world.hosts[index].pause_until(until);
    scenario.pass(12_000);
    let (leader, later) = scenario.leader();
    assert!(leader != sleeper && later > term);
    assert!(scenario.is_ready(sleeper));
}

#[test]
fn a_new_leader_survives_getting_its_own_commands_back_from_its_predecessor() {
    let mut scenario = Scenario::of(3);
    let ((leader, _), user) = (scenario.leader(), scenario.users[0]);
    let [successor, other] = scenario.followers()[..] else {
        unreachable!()
    };
    let write = move |parts: Parts| async move { parts.admin.users.enable_user(ROOT, user, None).await };
    let log_in = |scenario: &mut Scenario, node, user| {
        let login = scenario.clients.login(&scenario.world, user, scenario.timestep(0));
        scenario.clients.send_to(&scenario.world, node, login);
        scenario.pass(10);
    };

    // Only the successor has the whole log. Once a hand-over has declined it, it waits even for a deposed leader.
    scenario.cut(leader, other, true);
    scenario.ask(leader, 50, write).unwrap().unwrap();
    let until_ms = scenario.world.now_ms() + 50;
    scenario.world.host(successor, |host| host.disk.stall_until(until_ms));
    log_in(&mut scenario, leader, 0);
    scenario.world.spawn(leader, |parts| async move {
        let _ = parts.raft.hand_over(Instant::now() + Duration::from_millis(20)).await;
    });
    log_in(&mut scenario, successor, 1);
    scenario.pass(100);

    // The leader's pipeline fills up, so the successor's login is still in its queue after the election.
    scenario.cut(leader, successor, true);
    (0..4).for_each(|_| log_in(&mut scenario, leader, 2));
    log_in(&mut scenario, successor, 3);
    assert!((0..2_000).any(|_| {
        scenario.pass(1);
        scenario.status(successor).role == Role::Leader
    }));
    scenario.world.cut_off(leader, false);
    scenario.pass(1_000);
    assert_eq!(scenario.leader().0, successor);
    assert!(scenario.can_write(successor));
}

#[test]
fn a_flood_of_commands_does_not_make_any_node_unable_to_commit() {
    let mut scenario = Scenario::of(3);
    let user = scenario.users[0];
    for _ in 0..8_000 {
        // Disks that take 200 ms for each flush fall ever further behind.
        let now_ms = scenario.world.now_ms();
        for host in scenario.world.hosts.iter().filter(|_| now_ms.is_multiple_of(200)) {
            host.disk.stall_until(now_ms + 199);
        }
        for node in 1..=3 {
            scenario.world.spawn(node, |parts| async move {
                drop(parts.admin.users.enable_user(ROOT, user, None).await)
            });
        }
        scenario.pass(1);
        assert!(scenario.world.statuses().all(|status| status.blocked.is_empty()));
    }
    assert!(scenario.world.statuses().any(|status| status.queued_commands > 0));
}

#[test]
fn a_leader_that_no_voter_can_call_is_replaced_although_they_remember_a_slow_line() {
    for delay_ms in [0, 120, 200] {
        let mut scenario = Scenario::of(3);
        let (led, followers) = (scenario.leader(), scenario.followers());
        let slow = Conditions {
            delay_ms: delay_ms..delay_ms + 2,
            ..Conditions::default()
        };
        for follower in &followers {
            scenario.set_link(led.0, *follower, &slow);
        }
        scenario.pass(3_000);
        assert_eq!(scenario.leader(), led);

        // Only the leader can still measure the round trip, so its lease becomes shorter than those of the others.
        scenario.world.net.clear_conditions();
        for follower in &followers {
            scenario.fail_calls(*follower, led.0);
        }
        scenario.pass(25_000);
        assert!(followers.contains(&scenario.leader().0), "{delay_ms} ms");
        assert!(scenario.can_write(followers[0]), "{delay_ms} ms");
    }
}

#[test]
fn a_stalled_leader_is_replaced_although_its_heartbeats_keep_arriving_late() {
    for resent_permille in [700, 750, 800, 850] {
        let mut scenario = Scenario::of(3);
        let ((leader, _), followers) = (scenario.leader(), scenario.followers());
        let late_heartbeats_only = Conditions {
            largest_bytes: 48,
            resent_permille,
            ..Conditions::default()
        };
        let net = &scenario.world.net;
        for follower in &followers {
            net.set_conditions(leader, *follower, late_heartbeats_only.clone());
        }
        scenario.pass(3_000);
        scenario.can_write(leader);
        scenario.pass(3_000);
        let is_replaced = scenario.leaders().iter().any(|(id, _)| followers.contains(id));
        assert!(is_replaced, "{resent_permille} of 1,000 packets lost");
    }
}

#[test]
fn a_leader_whose_heartbeats_get_through_but_no_entries_is_replaced() {
    let mut scenario = Scenario::of(3);
    let ((leader, _), followers) = (scenario.leader(), scenario.followers());
    let heartbeats_only = Conditions {
        largest_bytes: 48,
        ..Conditions::default()
    };
    for follower in &followers {
        scenario
            .world
            .net
            .set_conditions(leader, *follower, heartbeats_only.clone());
    }
    let led = scenario.leader();
    scenario.pass(3_000);
    assert_eq!(scenario.leader(), led, "the heartbeats get through");
    scenario.can_write(followers[0]);
    scenario.pass(3_000);
    assert!(followers.contains(&scenario.leader().0) && scenario.can_write(followers[0]));
}
