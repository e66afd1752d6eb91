//! Clones, and changes of the membership.

use quorate_core::NodeId;
use quorate_simulator::network::address_of;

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
    scenario.world.cut_off(leader, true);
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
fn clones_with_a_membership_of_their_own_do_not_make_the_originals_stop() {
    clones_call(false);
}

#[test]
fn nor_do_they_if_the_third_node_reaches_only_them_for_a_while() {
    clones_call(true);
}

fn clones_call(is_third_cut_off: bool) {
    let mut scenario = Scenario::of(3);
    let (originals, third) = ([scenario.leader().0, scenario.followers()[0]], scenario.followers()[1]);
    let mut clones = originals.map(|id| {
        let index = scenario.index(id);
        scenario.world.crash(index);
        scenario.world.hosts[index].clone_machine().unwrap()
    });
    originals.iter().for_each(|id| scenario.world.start_id(*id));
    let addresses = clones.each_ref().map(|it| (info(it.id).name, address_of(it.machine())));
    scenario.pass(3_000);
    for clone in &mut clones {
        clone.config.peer_addresses = addresses.clone().into();
    }
    for is_cut_off in [true, false] {
        for round in 0..6 {
            for original in originals.into_iter().filter(|_| is_third_cut_off && !is_cut_off) {
                scenario.cut_both_ways(original, third, round < 2);
            }
            // Each start raises their term.
            for clone in clones.iter_mut().filter(|_| is_cut_off) {
                clone.crash();
                clone.start().unwrap();
            }
            clones
                .iter()
                .for_each(|clone| scenario.world.cut_off(clone.machine(), is_cut_off));
            for _ in 0..3_000 {
                scenario.pass(1);
                clones.iter_mut().for_each(|clone| clone.tick(scenario.world.now_ms()));
            }
        }
    }
    assert_ne!(clones[0].status().unwrap().nodes[&originals[0]], info(originals[0]));
    assert_eq!(scenario.world.ended_by_itself, 0);
    assert!(scenario.can_write(originals[0]));
    // Only the third node hears them, and it cannot tell who is the clone once it has lost the originals.
    assert!(is_third_cut_off || clones.iter().all(|clone| clone.fatal().is_some()));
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

#[test]
fn three_of_four_elect_a_leader_after_a_demotion_has_reached_only_its_subject() {
    let mut scenario = Scenario::of(4);
    scenario.finalize();
    let ((leader, _), followers) = (scenario.leader(), scenario.followers());
    let (demoted, others) = (followers[0], &followers[1..]);
    scenario.world.spawn(leader, |parts| async move {
        drop(parts.nodes.demote(ROOT, NodeId(demoted)).await);
    });
    let is_recorded = (0..2_000).any(|_| {
        scenario.pass(1);
        (scenario.world.applied()).any(|(_, view, _)| view.state.is_replica(NodeId(demoted)))
    });
    assert!(is_recorded);
    others.iter().for_each(|id| scenario.cut(leader, *id, true));
    scenario.pass(300);
    assert!(!scenario.status(leader).voters.contains(&demoted));
    assert!(others.iter().all(|id| scenario.status(*id).voters.contains(&demoted)));
    scenario.world.crash(scenario.index(leader));
    scenario.pass(3_000);
    assert!(scenario.can_write(others[0]));
}
