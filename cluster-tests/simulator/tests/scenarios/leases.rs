//! Read leases at 80 ms between the nodes.

use quorate_raft::limits::READ_LEASE_MS;
use quorate_simulator::founding::set_local_reads;

use super::*;

/// The longest that a revocation may take while a holder is cut off, in ms.
const REVOCATION_MS: u64 = 3_000;

impl Scenario {
    fn with_leases() -> Self {
        let mut scenario = Scenario::of(3);
        scenario.finalize();
        scenario.world.net.set_round_trip(80);
        scenario.pass(2_000);
        assert!(!scenario.world.hosts.iter().any(|host| host.has_read_lease()));
        let turned_on = scenario.ask(1, 3_000, |parts| set_local_reads(parts, true));
        turned_on.unwrap().unwrap();
        assert!(scenario.world.hosts.iter().all(|host| host.has_read_lease()));
        scenario
    }

    fn has_lease(&self, node: u64) -> bool {
        self.world.hosts[self.index(node)].has_read_lease()
    }

    /// Disables a user, and returns how long that took, in ms. By then, no holder may have missed it.
    fn disable(&mut self, node: u64, user: usize) -> u64 {
        let (user, (sender, result)) = (self.users[user], mpsc::channel());
        self.world.spawn(node, |parts| async move {
            drop(sender.send(parts.admin.users.disable_user(ROOT, user, None).await));
        });
        let is_acknowledged = |_: &u64| {
            self.pass(1);
            result.try_recv().map(Result::unwrap).is_ok()
        };
        let took_ms = (1..REVOCATION_MS)
            .find(is_acknowledged)
            .expect("no acknowledgement in time");
        for (host, view, _) in self.world.applied() {
            let is_enabled = view.state.user(user).unwrap().enabled;
            assert!(!(is_enabled && host.has_read_lease()), "node {} has missed it", host.id);
        }
        took_ms
    }
}

#[test]
fn a_holder_that_is_cut_off_delays_revocations_for_one_lease_but_no_login() {
    let mut scenario = Scenario::with_leases();
    let [asked, holder] = scenario.followers()[..] else {
        panic!()
    };
    assert!(scenario.disable(asked, 0) < READ_LEASE_MS / 3);

    scenario.world.cut_off(holder, true);
    let timestep = scenario.timestep(0);
    assert!(scenario.login(asked, 4, timestep).unwrap().is_accept());
    let took_ms = scenario
        .world
        .shared
        .history
        .lock()
        .answers
        .last()
        .map(|it| it.at_ms - it.asked_ms);
    assert!(took_ms.unwrap() < READ_LEASE_MS / 3);
    scenario.world.cut_off(holder, false);
    scenario.pass(3_000);

    // The second request changes nothing, because the first one is committed and waits.
    scenario.world.cut_off(holder, true);
    scenario
        .clients
        .act(&scenario.world, scenario.leader().0, 1, Action::Disable);
    scenario.pass(300);
    assert!(scenario.has_lease(holder));
    scenario.disable(asked, 1);
    assert!(!scenario.has_lease(holder));
    assert!(scenario.disable(asked, 2) < READ_LEASE_MS / 3);
}

#[test]
fn a_new_leader_waits_for_the_leases_of_the_previous_one() {
    let mut scenario = Scenario::with_leases();
    let ((leader, _), asked) = (scenario.leader(), scenario.followers()[0]);
    scenario.world.cut_off(leader, true);
    assert!(scenario.disable(asked, 0) > READ_LEASE_MS);
    scenario.world.cut_off(leader, false);
    scenario.pass(3_000);
    assert!(scenario.has_lease(leader));
}

#[test]
fn a_revocation_waits_for_a_holder_that_has_not_heard_that_leases_are_off() {
    let mut scenario = Scenario::with_leases();
    let [asked, holder] = scenario.followers()[..] else {
        panic!()
    };
    scenario.world.cut_off(holder, true);
    assert!(
        scenario
            .ask(asked, 300, |parts| set_local_reads(parts, false))
            .is_none()
    );
    assert!(scenario.has_lease(holder) && !scenario.has_lease(asked));
    scenario.disable(asked, 0);
    scenario.world.cut_off(holder, false);
    scenario.pass(3_000);
    assert!(
        scenario
            .world
            .statuses()
            .all(|it| !it.leases.is_held && it.leases.holders == 0)
    );
}

#[test]
fn a_node_without_a_vote_holds_a_lease_and_is_waited_for() {
    let mut scenario = Scenario::with_leases();
    let ((leader, _), learner) = (scenario.leader(), scenario.followers()[1]);
    let deadline = || Instant::now() + Duration::from_secs(3);
    let removed = scenario.ask(leader, 3_000, |parts| async move {
        parts.raft.remove(learner, deadline()).await
    });
    removed.unwrap().unwrap();
    let added = scenario.ask(learner, 5_000, |parts| async move {
        parts.raft.follow([(leader, info(leader))].into(), deadline()).await
    });
    added.unwrap().unwrap();
    assert!(scenario.status(learner).role == Role::Learner && scenario.has_lease(learner));
    scenario.world.cut_off(learner, true);
    assert!(scenario.disable(leader, 0) > READ_LEASE_MS / 2);
}
