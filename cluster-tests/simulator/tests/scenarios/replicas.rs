//! Replicas: many on poor links, and changes of role.

use quorate_app::{AdminError, JoinAs};
use quorate_core::NodeId;
use quorate_simulator::founding;

use super::*;

const VOTERS: [u64; 3] = [1, 2, 3];

impl Scenario {
    /// Three voters, and replicas with the numbers that follow.
    pub fn with_replicas(count: u64) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut dice = Dice::new(1);
        let mut world = World::new(3 + count, folder.path(), dice.fork(1)).unwrap();
        let replicas = world.hosts.split_off(3);
        world.earlier = Level::CURRENT;
        let population = world.found(&mut dice).unwrap();
        world.hosts.extend(replicas);
        let mut scenario = Scenario {
            world,
            users: population.users.clone(),
            clients: Clients::new(dice.fork(2), population),
            _folder: folder,
        };
        for id in 4..4 + count {
            let admit = |parts: Parts| async move { founding::admit_as(&parts, id, JoinAs::Replica).await };
            scenario.ask(1, 100, admit).unwrap().unwrap();
            scenario.world.start_id(id);
            scenario.enter(id);
        }
        scenario.pass(3_000);
        scenario
    }

    /// Does what a real node does when it starts, and when it sees its promotion.
    fn enter(&self, id: u64) {
        self.world
            .spawn(id, |parts| async move { drop(founding::join(&parts, 1).await) });
    }

    /// The voters and the learners, which must be the same on all running nodes.
    fn roles(&self) -> (Vec<u64>, Vec<u64>) {
        let all = BTreeSet::from_iter(self.world.statuses().map(|it| (it.voters, it.learners)));
        assert_eq!(all.len(), 1, "{all:?}");
        all.into_iter().next().unwrap()
    }

    /// How long it takes until a node has accepted a login of each of six users, who arrive 2 ms apart.
    fn six_logins_ms(&mut self, node: u64) -> u64 {
        let (begun_ms, mut logins) = (self.world.now_ms(), Vec::new());
        for user in 0..6 {
            logins.push(self.clients.login(&self.world, user, self.timestep(0)));
            self.clients.send_to(&self.world, node, logins[user]);
            self.pass(2);
        }
        loop {
            let history = self.world.shared.history.lock();
            let is_accepted = |login| {
                history
                    .answers
                    .iter()
                    .any(|it| it.login == login && it.decision == ACCEPT)
            };
            let (are_accepted, passed_ms) = (logins.iter().copied().all(is_accepted), self.world.now_ms() - begun_ms);
            if are_accepted {
                return passed_ms;
            }
            drop(history);
            assert!(passed_ms < 5_000, "node {node} did not accept them");
            self.pass(1);
        }
    }
}

mod extended {
    use super::*;

    /// Flushes of random length would differ by more than the delay that the test looks for.
    fn with_steady_disks(replicas: u64) -> Scenario {
        let scenario = Scenario::with_replicas(replicas);
        for host in &scenario.world.hosts {
            host.disk.set_flush_ms(4);
        }
        scenario
    }

    #[test]
    #[ignore = "simulates 23 nodes: run ops/test --all"]
    fn twenty_replicas_on_poor_links_delay_neither_logins_nor_failover() {
        let mut alone = with_steady_disks(0);
        let usual_ms = alone.six_logins_ms(alone.leader().0);

        let mut scenario = with_steady_disks(20);
        let replicas = Vec::from_iter(4..24);
        let poor = Conditions {
            delay_ms: 280..320,
            lost_permille: 10,
            ..Conditions::default()
        };
        for &replica in &replicas {
            VOTERS
                .iter()
                .for_each(|voter| scenario.set_link(replica, *voter, &poor));
            // Branches reach only the data centres.
            replicas.iter().for_each(|other| scenario.cut(replica, *other, true));
        }
        let (led, elections) = (scenario.leader(), scenario.elections());
        scenario.pass(8_000);
        assert_eq!(scenario.roles(), (VOTERS.to_vec(), replicas.clone()));
        for status in scenario.world.statuses() {
            assert!(status.has_quorum && status.down_since_ms.is_empty(), "{status:?}");
            let is_between_replicas = |link: &LinkStatus| link.from > 3 && link.to > 3;
            assert!(!status.links.iter().any(is_between_replicas));
        }
        let took_ms = scenario.six_logins_ms(led.0);
        assert!(took_ms <= usual_ms + usual_ms / 5, "{took_ms} ms instead of {usual_ms}");
        assert_eq!((scenario.leader(), scenario.elections()), (led, elections));

        scenario.world.crash(scenario.index(led.0));
        scenario.pass(500);
        let (successor, _) = scenario.leader();
        scenario.pass(3_000);
        assert!(scenario.can_write(23));

        // Twenty-one of twenty-three nodes are no quorum.
        scenario.world.crash(scenario.index(successor));
        assert_eq!(scenario.next_leaders(led), BTreeSet::new());
        assert!(!scenario.can_write(23));
    }
}

#[test]
fn a_demotion_of_the_leader_completes_whenever_all_nodes_crash() {
    // From before the hand-over until after the change.
    for crash_after_ms in (0..1_200).step_by(150) {
        let mut scenario = Scenario::with_replicas(1);
        let (leader, _) = scenario.leader();
        scenario.world.spawn(4, |parts| async move {
            drop(parts.nodes.demote(ROOT, NodeId(leader)).await)
        });
        let is_recorded = |world: &World| {
            world
                .applied()
                .any(|(_, view, _)| view.state.is_replica(NodeId(leader)))
        };
        for _ in 0..1_000 {
            if !is_recorded(&scenario.world) {
                scenario.pass(1);
            }
        }
        scenario.pass(crash_after_ms);
        (0..4).for_each(|index| scenario.world.crash(index));
        (0..4).for_each(|index| scenario.world.start(index));
        // As after every start.
        scenario.enter(4);
        scenario.pass(8_000);
        let voters = Vec::from_iter(VOTERS.into_iter().filter(|id| *id != leader));
        assert_eq!(scenario.roles(), (voters, vec![leader, 4]), "{crash_after_ms} ms");
        assert!(scenario.can_write(leader));
    }
}

/// Leader 1 reaches the other voters only through replica 4. They do not reach each other, and only they reach replica 5.
fn led_through_a_replica() -> Scenario {
    let mut scenario = Scenario::with_replicas(2);
    // One at a time, so that a quorum always hears the leader.
    for (one, other) in [(1, 5), (4, 5), (2, 3), (1, 2), (1, 3)] {
        scenario.cut_both_ways(one, other, true);
        scenario.pass(2_000);
    }
    scenario.pass(2_000);
    assert!(scenario.is_ready(2) && !scenario.is_ready(5));
    scenario
}

#[test]
fn a_leader_that_needs_relays_yields_to_a_voter_that_reaches_more_members() {
    let mut scenario = led_through_a_replica();
    scenario.cut_both_ways(2, 3, false);
    scenario.pass(6_000);
    assert_eq!(scenario.login(5, 0, scenario.timestep(0)), Some(ACCEPT));
}

#[test]
fn it_continues_through_relays_if_no_other_voter_was_elected() {
    let mut scenario = led_through_a_replica();
    let led = scenario.leader();
    scenario.cut_both_ways(2, 3, false);
    let falls_silent = (0..6_000).any(|_| {
        scenario.pass(1);
        scenario.status(1).blocked.contains_key(&1)
    });
    assert!(falls_silent);
    scenario.world.crash(scenario.index(3));
    scenario.pass(6_000);
    assert_eq!(scenario.login(2, 0, scenario.timestep(0)), Some(ACCEPT));
    assert_eq!(scenario.leader(), led);
}

#[test]
fn only_a_healthy_replica_is_promoted_and_no_demotion_stops_logins() {
    let mut scenario = Scenario::with_replicas(1);
    let promote = |parts: Parts| async move { parts.nodes.promote(ROOT, NodeId(4)).await };
    let demote = |id| move |parts: Parts| async move { parts.nodes.demote(ROOT, NodeId(id)).await };

    let ask_for_vote = |parts: Parts| async move { parts.raft.promote(4, founding::deadline()).await };
    assert!(scenario.ask(4, 500, ask_for_vote).unwrap().is_err());

    scenario.world.crash(scenario.index(3));
    scenario.world.cut_off(4, true);
    scenario.pass(4_000);
    assert!(matches!(
        scenario.ask(1, 7_000, promote),
        Some(Err(AdminError::Invalid(_)))
    ));
    let refused = scenario.ask(1, 7_000, demote(2));
    assert!(matches!(refused, Some(Err(AdminError::WouldStopLogins(_)))));

    // The replica takes the place of the dead voter. It does not ask for its vote at first.
    scenario.world.cut_off(4, false);
    // The simulated network does not repeat a lost handshake, so the attempt has to time out.
    scenario.pass(9_000);
    let interrupted = scenario.ask(1, 7_000, promote);
    assert!(matches!(interrupted, Some(Err(AdminError::RoleChangeNotComplete))));
    scenario.enter(4);
    scenario.ask(1, 2_000, promote).unwrap().unwrap();
    scenario.ask(1, 2_000, demote(3)).unwrap().unwrap();

    // The dead voter returns, and learns that it is a replica.
    scenario.world.start_id(3);
    scenario.pass(4_000);
    assert_eq!(scenario.roles(), (vec![1, 2, 4], vec![3]));
    assert!(scenario.can_write(3));
}

#[test]
fn a_replica_that_has_caught_up_by_a_snapshot_reports_it_as_committed() {
    let mut scenario = Scenario::with_replicas(1);
    scenario.world.crash(scenario.index(4));
    let (leader, _) = scenario.leader();
    let user = scenario.users[0];
    // The log is purged in steps of 256 entries.
    for _ in 0..300 {
        let write = |parts: Parts| async move { parts.admin.users.enable_user(ROOT, user, None).await };
        scenario.ask(leader, 50, write).unwrap().unwrap();
    }
    scenario.world.snapshot(scenario.index(leader));
    scenario.pass(1_000);
    scenario.world.start_id(4);
    scenario.pass(9_000);
    let status = scenario.status(4);
    assert_eq!(status.counters.snapshots_received, 1);
    assert_eq!(status.committed, scenario.status(leader).committed);
}

#[test]
fn a_replica_with_a_full_disk_is_sent_no_entries_until_it_has_space() {
    let mut scenario = Scenario::with_replicas(1);
    let requested = |scenario: &mut Scenario| {
        let before = scenario.world.net.counts().request_bytes;
        scenario.pass(10_000);
        scenario.world.net.counts().request_bytes - before
    };
    let idle = requested(&mut scenario);
    scenario.world.host(4, |host| host.disk.set_short(true));
    scenario.pass(1_000);
    scenario.six_logins_ms(1);
    scenario.pass(3_000);
    assert!(scenario.status(4).last_log < scenario.status(1).last_log);
    assert!(requested(&mut scenario) < idle + idle / 10);

    scenario.world.host(4, |host| host.disk.set_short(false));
    scenario.pass(4_000);
    assert_eq!(scenario.status(4).applied, scenario.status(1).applied);
}

#[test]
fn the_voters_report_a_restarted_replica_that_reaches_too_few_of_them() {
    let mut scenario = Scenario::with_replicas(1);
    let ((leader, _), reached) = (scenario.leader(), scenario.followers()[0]);
    for voter in VOTERS.into_iter().filter(|voter| *voter != reached) {
        scenario.cut(4, voter, true);
    }
    scenario.world.restart_id(4);
    scenario.pass(60_000);
    for node in [4, reached, leader] {
        assert_eq!(
            scenario.status(node).blocked,
            [(4, quorate_raft::Blocked::Asking)].into()
        );
    }
}
