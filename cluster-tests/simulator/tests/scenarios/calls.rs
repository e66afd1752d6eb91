//! Leaders whose heartbeats arrive through relays, while most calls between the nodes fail.

use super::*;

impl Scenario {
    /// Lets only these calls succeed, with node 1 as the leader. Then repairs those between the `connected` nodes.
    fn keep_only(&mut self, calls: &[(u64, u64)], connected: &[u64]) {
        let ids = Vec::from_iter(self.world.hosts.iter().map(|host| host.id));
        let mut failing = Vec::from_iter(ids.iter().flat_map(|from| ids.iter().map(|to| (*from, *to))));
        failing.retain(|call| call.0 != call.1 && !calls.contains(call));
        // All other routes go first, and the leader's own one at a time, so that its heartbeats never pause.
        for &(from, to) in failing.iter().filter(|(from, to)| *from != 1 && *to != 1) {
            self.fail_calls(from, to);
        }
        self.pass(6_000);
        for &(from, to) in failing.iter().filter(|(from, _)| *from == 1) {
            self.fail_calls(from, to);
            self.pass(4_000);
        }
        for &(from, to) in failing.iter().filter(|(_, to)| *to == 1) {
            self.fail_calls(from, to);
        }
        self.pass(6_000);
        assert_eq!(self.leader().0, 1, "{calls:?}");
        failing.retain(|(from, to)| connected.contains(from) && connected.contains(to));
        for (from, to) in failing {
            self.world.net.set_conditions(from, to, Conditions::default());
        }
    }
}

fn majority_serves(mut scenario: Scenario, calls: &[(u64, u64)], majority: &[u64]) {
    scenario.keep_only(calls, majority);
    scenario.pass(10_000);
    for node in majority {
        assert!(scenario.can_write(*node), "node {node} with {calls:?}");
    }
}

#[test]
fn a_majority_serves_if_it_hears_the_leader_through_a_voter_and_cannot_call_it() {
    majority_serves(Scenario::of(3), &[(1, 2), (2, 3)], &[2, 3]);
}

#[test]
fn a_majority_serves_if_it_hears_the_leader_through_a_replica_and_cannot_call_it() {
    majority_serves(Scenario::with_replicas(1), &[(1, 4), (4, 2), (4, 3)], &[2, 3]);
}

#[test]
fn a_majority_serves_if_only_one_of_it_hears_the_leader() {
    majority_serves(Scenario::with_replicas(1), &[(1, 4), (4, 2)], &[2, 3]);
    majority_serves(Scenario::of(5), &[(1, 2), (2, 1), (2, 3), (3, 2)], &[3, 4, 5]);
}

#[test]
fn a_majority_serves_if_only_one_of_it_can_call_the_leader_through_a_relay() {
    majority_serves(Scenario::of(5), &[(1, 2), (2, 1), (1, 3), (3, 2)], &[3, 4, 5]);
}

#[test]
fn a_leader_that_no_node_can_call_continues_if_no_other_could_serve() {
    let through_replica = (Scenario::with_replicas(1), vec![(1, 4), (4, 2), (4, 3)]);
    let through_witness = (Scenario::ranked(3, &[(3, Rank::Witness)]), vec![(1, 3), (3, 2)]);
    for (mut scenario, calls) in [through_replica, through_witness] {
        scenario.keep_only(&calls, &[]);
        for _ in 0..1_000 {
            scenario.pass(10);
            assert!(!scenario.status(1).blocked.contains_key(&1), "{calls:?}");
        }
    }
}
