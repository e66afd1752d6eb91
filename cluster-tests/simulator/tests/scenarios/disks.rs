//! Disks that stall, fail or fill up.

use super::*;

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
    scenario.world.cut_off(leader, true);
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

/// As on shared storage. The leader says that it is stalled, but another would be too.
#[test]
fn followers_whose_disks_stall_together_keep_their_leader() {
    let mut scenario = Scenario::of(3);
    let (led, followers) = (scenario.leader(), scenario.followers());
    for stall_ms in (4_000..4_100).step_by(17) {
        for follower in &followers {
            scenario.world.host(*follower, |host| host.disk.stall_until(u64::MAX));
        }
        assert!(!scenario.can_write(led.0));
        scenario.pass(stall_ms);
        for follower in &followers {
            scenario.world.host(*follower, |host| host.disk.stall_until(0));
        }
        scenario.pass(4_000);
        assert_eq!(scenario.leader(), led, "after a stall of {stall_ms} ms");
        assert!(scenario.can_write(led.0));
    }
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
