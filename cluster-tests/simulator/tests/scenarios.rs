//! How a cluster reacts to one fault at a time, checked by its terms: a node that must take over does so, and a node
//! that must not disturb the others does not.
#![allow(clippy::unwrap_used)]

use std::collections::BTreeSet;
use std::sync::mpsc;
use std::time::Duration;

use quorate_app::{Decision, Replica, TimeAhead, TimeRemedy};
use quorate_core::{Level, UserId};
use quorate_raft::{LinkState, LinkStatus, RaftStatus, Rank, Role};
use quorate_simulator::clients::{Clients, ROOT, timestep_at};
use quorate_simulator::dice::Dice;
use quorate_simulator::host::{Parts, info};
use quorate_simulator::network::Conditions;
use quorate_simulator::world::World;
use tempfile::TempDir;
use tokio::time::Instant;

/// A founded cluster. Its folder is deleted when this is dropped.
struct Scenario {
    world: World,
    clients: Clients,
    users: Vec<UserId>,
    _folder: TempDir,
}

impl Scenario {
    fn of(nodes: u64) -> Self {
        Self::ranked(nodes, &[])
    }

    fn ranked(nodes: u64, ranks: &[(u64, Rank)]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut dice = Dice::new(1);
        let mut world = World::new(nodes, folder.path(), dice.fork(1)).unwrap();
        for (id, rank) in ranks {
            world.host(*id, |host| host.config.rank = *rank);
        }
        let population = world.found(&mut dice).unwrap();
        let mut scenario = Scenario {
            world,
            users: population.users.clone(),
            clients: Clients::new(dice.fork(2), population),
            _folder: folder,
        };
        scenario.pass(3_000);
        scenario
    }

    fn pass(&mut self, ms: u64) {
        for _ in 0..ms {
            self.world.tick();
            assert_eq!(self.world.failure, None);
        }
    }

    /// IDs and terms of the nodes that consider themselves the leader.
    fn leaders(&self) -> Vec<(u64, u64)> {
        let leaders = self.world.statuses().filter(|status| status.role == Role::Leader);
        leaders.map(|status| (status.id, status.term)).collect()
    }

    fn leader(&self) -> (u64, u64) {
        let leaders = self.leaders();
        assert_eq!(leaders.len(), 1, "{leaders:?}");
        leaders[0]
    }

    /// Every node that begins to lead in the next three seconds, with its term.
    fn next_leaders(&mut self, after: (u64, u64)) -> BTreeSet<(u64, u64)> {
        let mut leaders = BTreeSet::new();
        for _ in 0..3_000 {
            self.pass(1);
            leaders.extend(self.leaders());
        }
        leaders.remove(&after);
        leaders
    }

    fn followers(&self) -> Vec<u64> {
        let (leader, _) = self.leader();
        let ids = self.world.hosts.iter().map(|host| host.id);
        ids.filter(|id| *id != leader).collect()
    }

    fn cut(&self, from: u64, to: u64, cut: bool) {
        self.world.net.set_blocked(from, to, cut);
    }

    fn cut_off(&self, node: u64, cut: bool) {
        for other in self.world.hosts.iter().map(|host| host.id).filter(|id| *id != node) {
            self.cut(node, other, cut);
            self.cut(other, node, cut);
        }
    }

    /// Slow, uneven links, on which one node's election often overlaps with another's.
    fn slow_down(&self) {
        let conditions = Conditions {
            delay_ms: 5..20,
            ..Conditions::default()
        };
        for from in &self.world.hosts {
            for to in &self.world.hosts {
                self.world.net.set_conditions(from.id, to.id, conditions.clone());
            }
        }
    }

    /// The level in force becomes the latest.
    fn finalize(&mut self) {
        assert!(self.world.finalize(0));
        self.pass(2_000);
        assert_eq!(self.world.applied().next().unwrap().1.state.level(), Level::CURRENT);
    }

    fn put_clocks(&self, ahead_ms: i64) {
        self.world.hosts.iter().for_each(|host| host.clock.set_off(ahead_ms));
    }

    /// The timestep that a device shows whose clock is ahead by this much.
    fn timestep(&self, ahead_ms: i64) -> u64 {
        timestep_at(self.world.now_ms().checked_add_signed(ahead_ms).unwrap())
    }

    /// A node's answer to a login with the code of this timestep.
    fn login(&mut self, node: u64, user: usize, timestep: u64) -> Option<Decision> {
        let login = self.clients.login(&self.world, user, timestep);
        self.clients.send_to(&self.world, node, login);
        self.pass(1_000);
        let history = self.world.shared.history.lock();
        let answer = history.answers.iter().find(|answer| answer.login == login);
        answer.map(|answer| answer.decision.clone())
    }

    /// Starts a task on a node, lets this much time pass, and returns the result if the task has finished.
    fn ask<F>(&mut self, node: u64, wait_ms: u64, task: impl FnOnce(Parts) -> F) -> Option<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        let (sender, result) = mpsc::channel();
        self.world.spawn(node, |parts| {
            let work = task(parts);
            async move { drop(sender.send(work.await)) }
        });
        self.pass(wait_ms);
        result.try_recv().ok()
    }

    /// What a node says about the log's time.
    fn time_ahead(&mut self, node: u64) -> Option<TimeAhead> {
        self.ask(node, 1, |parts| async move {
            let now_ms = quorate_app::Clock::now_ms(&parts.clock);
            TimeAhead::of(&parts.replica.state(), &parts.replica.status(), now_ms)
        })?
    }

    /// Whether a read through the quorum succeeds at this node within two seconds, as `/readyz` requires.
    fn is_ready(&mut self, node: u64) -> bool {
        let read = |parts: Parts| async move { parts.replica.barrier(Instant::now() + Duration::from_secs(2)).await };
        matches!(self.ask(node, 2_100, read), Some(Ok(_)))
    }

    /// Whether a write through this node is acknowledged within three seconds.
    fn can_write(&mut self, node: u64) -> bool {
        let user = self.users[0];
        let write = |parts: Parts| async move {
            tokio::time::timeout(Duration::from_secs(3), parts.admin.users.enable_user(ROOT, user, None)).await
        };
        matches!(self.ask(node, 3_100, write), Some(Ok(Ok(_))))
    }

    fn index(&self, node: u64) -> usize {
        self.world.index_of(node).unwrap()
    }

    /// Asked on the node itself, because its clock is not ours.
    fn status(&mut self, node: u64) -> RaftStatus {
        self.ask(node, 1, |parts| async move { parts.raft.status() }).unwrap()
    }

    fn elections(&self) -> u64 {
        self.world.statuses().map(|status| status.counters.elections).sum()
    }
}

#[test]
fn a_witness_leads_only_until_a_full_node_is_up_to_date() {
    let mut scenario = Scenario::ranked(3, &[(3, Rank::Witness)]);
    let timestep = scenario.timestep(0);
    scenario.cut_off(2, true);
    assert_eq!(scenario.login(1, 0, timestep), Some(Decision::Accept));
    scenario.world.crash(0);
    scenario.cut_off(2, false);
    let mut leaders = Vec::new();
    for _ in 0..400 {
        scenario.pass(10);
        leaders.extend(scenario.world.leader());
    }
    leaders.dedup();
    assert_eq!(leaders, [3, 2]);
    assert!(matches!(scenario.login(2, 0, timestep), Some(Decision::Reject(_))));
    assert_eq!(scenario.login(2, 1, timestep), Some(Decision::Accept));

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
        scenario.cut_off(5, true);
        scenario.pass(1_000);
        scenario.cut_off(5, false);
    }
    assert_eq!(scenario.leader(), second, "a node that comes and goes does not lead");
    scenario.pass(25_000);
    assert_eq!(scenario.leader().0, 5);
}

#[test]
fn no_other_node_competes_with_the_successor_of_a_hand_over() {
    for nodes in [3, 5] {
        let mut scenario = Scenario::of(nodes);
        scenario.slow_down();
        for round in 0..20 {
            // Of equal nodes, the leader chooses the first.
            let (before, successor) = (scenario.leader(), scenario.followers()[0]);
            scenario.world.hand_over();
            let leaders: Vec<u64> = scenario.next_leaders(before).iter().map(|(id, _)| *id).collect();
            assert_eq!(leaders, [successor], "{nodes} nodes, round {round}");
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
        scenario.cut_off(isolated, true);
        scenario.pass(20_000);
        assert!(!scenario.is_ready(isolated));
        scenario.cut_off(isolated, false);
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
        scenario.cut(led.0, deaf, false);
        scenario.cut(deaf, led.0, false);
        scenario.pass(5_000);
        assert_eq!((scenario.leader(), scenario.elections()), (led, elections));
    }
}

#[test]
fn a_node_that_does_not_reach_the_leader_serves_within_five_seconds() {
    // The second cluster has two sites and a witness, which is then the only relay.
    for ranks in [&[][..], &[(3, Rank::Witness)]] {
        let mut scenario = Scenario::ranked(3, ranks);
        let (led, follower) = (scenario.leader(), scenario.followers()[0]);
        scenario.world.net.set_broken(Some([led.0, follower]));
        scenario.pass(4_000);
        assert_eq!(
            scenario.login(follower, 0, scenario.timestep(0)),
            Some(Decision::Accept)
        );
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
        assert_eq!(answer.map(|answer| &answer.decision), Some(&Decision::Accept));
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
        let accepts = answers.filter(|answer| answer.decision == Decision::Accept);
        let took_ms = Vec::from_iter(accepts.map(|answer| answer.at_ms - answer.asked_ms));
        let limit_ms = round_trips * ROUND_TRIP_MS + 3 * ROUND_TRIP_MS / 10;
        assert!(
            took_ms.len() == 6 && took_ms.iter().all(|ms| *ms <= limit_ms),
            "{took_ms:?}"
        );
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
        scenario.cut_off(node, true);
        scenario.pass(1_000);
        assert_eq!(scenario.ask(node, 10, confirm), Some(false));
        scenario.cut_off(node, false);
        scenario.pass(3_000);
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
        assert_eq!(scenario.ask(leader, 500, hand_over), Some(Ok(Some(successor))));
    }
    let mut scenario = Scenario::ranked(3, &[(3, Rank::Witness)]);
    let ((leader, _), follower) = (scenario.leader(), scenario.followers()[0]);
    scenario.world.host(follower, |host| host.pause_until(u64::MAX));
    scenario.pass(1_000);
    assert!(matches!(scenario.ask(leader, 1, hand_over), Some(Err(_))));
}

#[test]
fn a_clone_beyond_a_partition_gives_the_old_leader_no_quorum() {
    let mut scenario = Scenario::of(3);
    let ((leader, _), followers) = (scenario.leader(), scenario.followers());
    let index = scenario.index(followers[0]);
    scenario.world.crash(index);
    let mut clone = scenario.world.hosts[index].clone_machine().unwrap();
    scenario.world.start(index);
    scenario.pass(2_000);
    scenario.cut_off(leader, true);
    for other in followers {
        scenario.cut(clone.machine(), other, true);
    }
    scenario.pass(1_000);
    clone.start().unwrap();
    for _ in 0..10_000 {
        scenario.pass(1);
        clone.tick(scenario.world.now_ms());
    }
    assert!(!scenario.can_write(leader));
    assert_eq!(clone.parts().unwrap().raft.status().term, scenario.status(leader).term);
    assert_eq!(scenario.status(leader).nodes[&clone.id], info(clone.id));
}

#[test]
fn a_clone_does_not_replace_a_node_that_the_leader_reaches_only_through_a_relay() {
    let mut scenario = Scenario::of(3);
    let ((leader, _), original) = (scenario.leader(), scenario.followers()[0]);
    let index = scenario.index(original);
    scenario.world.crash(index);
    let mut clone = scenario.world.hosts[index].clone_machine().unwrap();
    scenario.world.start(index);
    scenario.world.net.set_broken(Some([leader, original]));
    scenario.pass(3_000);
    clone.start().unwrap();
    for _ in 0..5_000 {
        scenario.pass(1);
        clone.tick(scenario.world.now_ms());
        assert_eq!(scenario.status(leader).nodes[&original], info(original));
    }
    assert!(clone.fatal().is_some() && scenario.can_write(original));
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
fn a_leader_whose_disk_stalls_steps_aside_and_comes_back() {
    let mut scenario = Scenario::of(3);
    let (sick, _) = scenario.leader();
    let index = scenario.index(sick);
    // Triggers a write, so that there is one that stalls.
    scenario.world.hosts[index].disk.stall_until(u64::MAX);
    scenario.world.snapshot(index);
    let writer = scenario.followers()[0];
    assert!(scenario.can_write(writer));
    scenario.pass(6_000);
    let leaders = scenario.leaders().into_iter().map(|(id, _)| id);
    let others = Vec::from_iter(leaders.filter(|id| *id != sick));
    assert_eq!(others.len(), 1, "another node leads");
    assert!(scenario.is_ready(others[0]));
    let disk = scenario.status(sick).disk;
    assert!(disk.stalled && disk.waiting_ms > 1_500, "{disk:?}");
    scenario.world.hosts[index].disk.stall_until(0);
    scenario.pass(5_000);
    assert!(scenario.status(sick).disk.in_order() && scenario.is_ready(sick));
}

#[test]
fn a_leader_whose_write_fails_stops_at_once() {
    let mut scenario = Scenario::of(3);
    let (leader, _) = scenario.leader();
    // Whatever it sends meanwhile, no answer may be what stops it.
    scenario.cut_off(leader, true);
    scenario.world.host(leader, |host| host.disk.set_full(true));
    let login = scenario.clients.login(&scenario.world, 0, scenario.timestep(0));
    scenario.clients.send_to(&scenario.world, leader, login);
    scenario.pass(100);
    assert_eq!(scenario.leaders(), []);
}

#[test]
fn a_follower_whose_disk_stalls_reports_it_and_disturbs_no_other_node() {
    let mut scenario = Scenario::of(3);
    let led = scenario.leader();
    let sick = scenario.followers()[0];
    let index = scenario.index(sick);
    scenario.world.hosts[index].disk.stall_until(u64::MAX);
    assert!(scenario.can_write(led.0));
    scenario.pass(4_000);
    assert_eq!(scenario.leader(), led);
    assert!(scenario.status(sick).disk.stalled);
    assert!(scenario.can_write(led.0));
    scenario.world.hosts[index].disk.stall_until(0);
    scenario.pass(4_000);
    assert!(scenario.status(sick).disk.in_order() && scenario.is_ready(sick));
    assert_eq!(scenario.leader(), led);
}

#[test]
fn a_node_without_space_steps_aside_and_returns_without_a_restart() {
    let mut scenario = Scenario::of(3);
    let (first, _) = scenario.leader();
    let index = scenario.index(first);
    scenario.world.hosts[index].disk.set_short(true);
    scenario.pass(5_000);
    let (second, _) = scenario.leader();
    assert_ne!(second, first);
    let before = scenario.status(first).last_log;
    assert!(scenario.can_write(second));
    assert_eq!(scenario.status(first).last_log, before, "it accepts no entries");
    scenario.world.hosts[index].disk.set_short(false);
    scenario.pass(3_000);
    assert!(scenario.is_ready(first) && scenario.status(first).last_log > before);
    assert_eq!(scenario.world.ended_by_itself, 0);
}

#[test]
fn without_space_anywhere_nothing_is_accepted_and_no_node_exits() {
    let mut scenario = Scenario::of(3);
    for host in &scenario.world.hosts {
        host.disk.set_short(true);
    }
    scenario.pass(10_000);
    assert!(!scenario.can_write(1));
    for host in &scenario.world.hosts {
        host.disk.set_short(false);
    }
    scenario.pass(5_000);
    assert!(scenario.can_write(1) && scenario.is_ready(2) && scenario.is_ready(3));
    assert_eq!(scenario.world.ended_by_itself, 0);
}

/// Users with odd numbers have counters, the others' codes depend on the time.
#[test]
fn logins_go_on_after_all_clocks_were_ahead() {
    const HOUR_MS: i64 = 3_600_000;
    for (nodes, ahead_ms) in [(1, HOUR_MS), (3, HOUR_MS), (3, 3 * 366 * 24 * HOUR_MS)] {
        let mut scenario = Scenario::of(nodes);
        scenario.finalize();
        scenario.put_clocks(ahead_ms);
        scenario.pass(3_000);
        let (ahead, counter) = (scenario.timestep(ahead_ms), scenario.timestep(0));
        assert_eq!(scenario.login(1, 0, ahead), Some(Decision::Accept));
        assert_eq!(scenario.login(1, 1, counter), Some(Decision::Accept));
        scenario.put_clocks(0);
        scenario.pass(500);
        assert_eq!(scenario.time_ahead(1).unwrap().remedy, TimeRemedy::Wait);
        let now = scenario.timestep(0);
        assert_eq!(scenario.login(1, 2, now), None);
        scenario.pass(5_000);
        assert_eq!(scenario.time_ahead(1), None);
        for node in 1..=nodes {
            let (user, now) = (2 * node as usize, scenario.timestep(0));
            assert_eq!(scenario.login(node, user, now), Some(Decision::Accept), "{nodes} nodes");
            for (user, used) in [(user, now), (1, counter)] {
                let again = scenario.login(node, user, used);
                assert!(matches!(again, Some(Decision::Reject(_))), "{again:?}");
            }
        }
        if nodes == 1 {
            // The device that was ahead too is right again. Its codes of the first minute may have been used before.
            scenario.pass(90_000);
            let now = scenario.timestep(0);
            assert_eq!(scenario.login(1, 0, now), Some(Decision::Accept));
        }
    }
}

/// Release 0.1 knows no way back, so its data may be in this condition.
#[test]
fn at_the_first_level_the_upgrade_ends_it() {
    let mut scenario = Scenario::of(3);
    scenario.put_clocks(3_600_000);
    scenario.pass(3_000);
    let now = scenario.timestep(0);
    assert_eq!(scenario.login(1, 1, now), Some(Decision::Accept));
    scenario.put_clocks(0);
    scenario.pass(5_000);
    let now = scenario.timestep(0);
    assert_eq!(scenario.login(2, 2, now), None);
    assert_eq!(scenario.time_ahead(2).unwrap().remedy, TimeRemedy::Finalize);
    scenario.finalize();
    scenario.pass(5_000);
    assert_eq!(scenario.time_ahead(2), None);
    let now = scenario.timestep(0);
    assert_eq!(scenario.login(2, 4, now), Some(Decision::Accept));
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
    assert!((0..2_000).any(|_| scenario.status(successor).role == Role::Leader));
    scenario.cut_off(leader, false);
    scenario.pass(1_000);
    assert_eq!(scenario.leader().0, successor);
    assert!(scenario.can_write(successor));
}

#[test]
fn an_operator_changes_the_membership_while_nodes_crash() {
    // In seed 61, a learner that was down does not know the new leader.
    for seed in (1..=10).chain([61]) {
        let folder = tempfile::tempdir().unwrap();
        if let Err(found) = quorate_simulator::operator::run(seed, folder.path()) {
            panic!("seed {seed}: {found:#}");
        }
    }
}
