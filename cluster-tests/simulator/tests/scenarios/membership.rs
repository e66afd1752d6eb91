//! Clones, and changes of the membership.

use super::*;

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
    assert_eq!(clone.status().unwrap().term, scenario.status(leader).term);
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
fn an_operator_changes_the_membership_while_nodes_crash() {
    // In seed 61, a learner that was down does not know the new leader.
    for seed in (1..=10).chain([61]) {
        let folder = tempfile::tempdir().unwrap();
        if let Err(found) = quorate_simulator::operator::run(seed, folder.path()) {
            panic!("seed {seed}: {found:#}");
        }
    }
}
