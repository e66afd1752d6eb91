//! A replica at a branch, with three voters and default settings, on lines that are narrow or bad.

use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use cluster_tests::crowd::{Ended, Login};
use cluster_tests::relay::{Conditions, Protocol, Relay};
use cluster_tests::{
    Cluster, Environment, Expect, Person, limits, otp, process, users, wait, with_cluster, with_cluster_on,
};

const BRANCH: usize = 3;
const MEMBERS: usize = 4;

fn with_branch(test: impl FnOnce(&mut Cluster) -> Result<()>) {
    let ground = Environment {
        relay: Some(Relay::start(MEMBERS, Ipv4Addr::LOCALHOST.into(), 1).expect("a relay on loopback")),
        ..Environment::default()
    };
    with_cluster_on(ground, 3, |cluster| {
        cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        test(cluster)
    });
}

fn line(kilobits_per_second: u32) -> Conditions {
    Conditions {
        kilobits_per_second,
        ..Conditions::with_round_trip_ms(40)
    }
}

#[test]
fn an_idle_replica_uses_little_and_serves_over_64_kilobits_through_a_failover() {
    with_branch(|cluster| {
        let mut users = cluster.add_users("u", 20)?;
        cluster.converged()?;
        let most = match Protocol::chosen() {
            Protocol::Udp => 25.0,
            // Larger headers, and acknowledgements on two layers.
            Protocol::Tcp => 45.0,
        };
        // The first seconds have the handshakes.
        wait::until_ok("the line to be idle", limits::READY, || {
            let kilobits = kilobits_per_second(cluster.relay()?, Duration::from_secs(10));
            eprintln!("idle: {kilobits:.1} kbit/s");
            ensure!(kilobits <= most, "{kilobits} kbit/s");
            Ok(())
        })?;

        cluster.relay()?.set_around(BRANCH, MEMBERS, line(64));
        let leader = cluster.leader()?;
        let ended = log_in_each_second(cluster, BRANCH, &mut users, |cluster, second| match second {
            10 => cluster.nodes[leader].kill(),
            _ => Ok(()),
        })?;
        ensure!(ended.iter().all(Ended::is_accept), "{}", timeline(&ended));
        Ok(())
    });
}

#[test]
fn a_replica_that_the_voters_cannot_call_says_so() {
    with_branch(|cluster| {
        cluster.relay()?.hide(BRANCH);
        cluster.nodes[BRANCH].kill()?;
        cluster.nodes[BRANCH].start_and_wait_for_api()?;
        wait::for_command("the cause to be named", limits::READY, || {
            let doctor = process::words(&cluster.nodes[BRANCH].try_quorate(&["doctor"])?);
            ensure!(!doctor.contains("quorate recover"), "{doctor}");
            doctor.must_have(["cannot connect", "NAT"])
        })?;
        ensure!(cluster.nodes[BRANCH].metric("quorate_can_commit")? == 0.0);
        Ok(())
    });
}

fn kilobits_per_second(relay: &Relay, during: Duration) -> f64 {
    let (began, before) = (Instant::now(), relay.bytes_of(BRANCH));
    std::thread::sleep(during);
    (relay.bytes_of(BRANCH) - before) as f64 * 8.0 / 1_000.0 / began.elapsed().as_secs_f64()
}

/// Sends each user's present code to a node, from a device that tries three times, 3 s apart. Returns the logins
/// in order, each tagged with its second.
fn log_in_each_second(
    cluster: &mut Cluster,
    site: usize,
    users: &mut [Person],
    mut at_second: impl FnMut(&mut Cluster, usize) -> Result<()>,
) -> Result<Vec<Ended<usize>>> {
    let (mut device, began, mut ended) = (cluster.passcode_client(), Instant::now(), Vec::new());
    for (second, user) in users.iter_mut().enumerate() {
        at_second(cluster, second)?;
        let code = otp::code(&user.seed, otp::timestep());
        let login = Login {
            retry: limits::GUIDE_RETRY,
            tries: limits::GUIDE_TRIES,
            ..Login::with_retries(
                user.login_with(device.secret(), &code),
                vec![cluster.nodes[site].radius],
            )
        };
        device.send(second, login)?;
        let next = began + Duration::from_secs(second as u64 + 1);
        while let Some(left) = next.checked_duration_since(Instant::now()) {
            ended.extend(device.ended(left)?);
        }
    }
    ended.extend(device.all_ended()?);
    ended.sort_by_key(|it| it.tag);
    Ok(ended)
}

/// One character for each login: `.` if it was accepted, `R` if it was rejected, and `-` if it got no answer.
fn timeline(ended: &[Ended<usize>]) -> String {
    let sign = |it: &Ended<usize>| match it.reply {
        Some(_) if it.is_accept() => '.',
        Some(_) => 'R',
        None => '-',
    };
    ended.iter().map(sign).collect()
}

/// With a dead link, the branch accepts every login after the first minute.
mod extended {
    use cluster_tests::wire::Request;

    use super::*;

    const LOGINS: usize = 150;
    /// The time that guarantee 25 gives the nodes to notice a bad link.
    const FIRST_MINUTE: Duration = Duration::from_secs(60);

    const BLACK_HOLE: Conditions = Conditions {
        loss_percent: 0,
        largest_bytes: 1_200,
        ..Conditions::DEAD
    };

    fn serves_as_with_a_dead_link(conditions: Conditions) {
        with_branch(|cluster| serves_at(cluster, BRANCH, conditions));
    }

    fn serves_at(cluster: &mut Cluster, site: usize, conditions: Conditions) -> Result<()> {
        let (later, _) = log_in_over(cluster, site, conditions)?;
        are_mostly_accepted(&later)
    }

    fn are_mostly_accepted(logins: &[Ended<usize>]) -> Result<()> {
        let (accepted, all) = (logins.iter().filter(|it| it.is_accept()).count(), logins.len());
        ensure!(10 * accepted >= 9 * all, "{accepted} of {all} were accepted");
        Ok(())
    }

    /// Returns the logins after the first minute, and the first of their seconds by which an isolation had started.
    /// That second is negative if the isolation started during the first minute.
    fn log_in_over(
        cluster: &mut Cluster,
        site: usize,
        conditions: Conditions,
    ) -> Result<(Vec<Ended<usize>>, Option<isize>)> {
        let (mut users, name) = (cluster.add_users("u", 60 + LOGINS)?, cluster.nodes[site].name.clone());
        let other = &cluster.nodes[(site + 1) % 3];
        other.cli(&format!(
            "client set passcode-only --isolation-nodes {name} --isolation-level 2"
        ))?;
        other.api().until_allowed(&name)?;
        cluster.relay()?.set_around(site, MEMBERS, conditions);
        // An entry that needs full packets. If the leader's line drops them, each other voter has to lose a request
        // before they elect another.
        wait::until_ok("an import", FIRST_MINUTE, || users::import(&other.api(), "late", 60))?;
        let (first, later) = users.split_at_mut(60);
        let mut isolated = None;
        let mut watch = |cluster: &Cluster, second: isize| {
            if isolated.is_none() && cluster.nodes[site].has_logged("starts to serve clients in isolation") {
                isolated = Some(second);
            }
            Ok(())
        };
        let first = log_in_each_second(cluster, site, first, |cluster, second| {
            watch(cluster, second as isize - 60)
        })?;
        let later = log_in_each_second(cluster, site, later, |cluster, second| watch(cluster, second as isize))?;
        eprintln!("{}\n{}\nisolated: {isolated:?}", timeline(&first), timeline(&later));
        Ok((later, isolated))
    }

    fn flapping(down_s: u64, up_s: u64) -> Conditions {
        Conditions {
            flaps: Some([down_s, up_s].map(Duration::from_secs)),
            ..Conditions::default()
        }
    }

    #[test]
    fn a_link_that_is_up_for_moments() {
        serves_as_with_a_dead_link(flapping(20, 2));
    }

    #[test]
    fn a_link_that_is_down_half_of_the_time() {
        serves_as_with_a_dead_link(flapping(12, 12));
    }

    #[test]
    fn a_link_that_flaps_quickly() {
        serves_as_with_a_dead_link(flapping(4, 1));
    }

    /// This line can carry the logins for minutes, so the isolation may start late. That costs the same minute as on a
    /// dead link: an outage of up to 30 s, and then the rest of the timestep.
    #[test]
    fn a_line_of_32_kilobits() {
        with_branch(|cluster| {
            let (mut later, isolated) = log_in_over(cluster, BRANCH, line(32))?;
            later.retain(|login| isolated.is_none_or(|second| second.abs_diff(login.tag as isize) > 30));
            are_mostly_accepted(&later)
        });
    }

    #[test]
    fn a_line_of_16_kilobits() {
        serves_as_with_a_dead_link(line(16));
    }

    #[test]
    fn a_line_that_drops_large_packets() {
        serves_as_with_a_dead_link(BLACK_HOLE);
    }

    #[test]
    fn a_line_of_64_kilobits_at_the_leader() {
        with_branch(|cluster| serves_at(cluster, cluster.leader()?, line(64)));
    }

    #[test]
    fn a_line_that_drops_large_packets_at_the_leader() {
        with_branch(|cluster| serves_at(cluster, cluster.leader()?, BLACK_HOLE));
    }

    #[test]
    fn a_replica_catches_up_over_64_kilobits_with_a_small_buffer() {
        let queue = match Protocol::chosen() {
            Protocol::Udp => Duration::ZERO,
            // One packet for each of the six connections. With less, the kernel lets some of them pause until they end.
            Protocol::Tcp => Duration::from_secs(1),
        };
        catches_up(Conditions { queue, ..line(64) });
    }

    #[test]
    fn a_replica_catches_up_over_64_kilobits_with_a_large_buffer() {
        catches_up(Conditions {
            queue: Duration::from_secs(30),
            ..line(64)
        });
    }

    fn catches_up(conditions: Conditions) {
        let limit = match Protocol::chosen() {
            Protocol::Udp => limits::CHORE,
            // The idle traffic alone takes more than half of the line.
            Protocol::Tcp => 2 * limits::CHORE,
        };
        with_branch(|cluster| {
            cluster.nodes[BRANCH].kill()?;
            let mut user = users::import(&cluster.nodes[0].api(), "late", 500)?.remove(0);
            cluster.relay()?.set_around(BRANCH, MEMBERS, conditions);
            let (began, applied) = (Instant::now(), cluster.nodes[0].applied()?);
            cluster.nodes[BRANCH].start_and_wait_for_api()?;
            wait::until_true("the replica to catch up", limit, || {
                Ok(cluster.nodes[BRANCH].applied()? >= applied)
            })?;
            eprintln!("caught up in {:?}", began.elapsed());
            cluster.nodes[BRANCH].ready()?;
            cluster.accepts(BRANCH, &mut user)
        });
    }

    /// Each wrong password costs a hash, so the voter cannot answer most of them.
    #[test]
    fn a_flood_of_logins_isolates_no_node() {
        with_branch(|cluster| {
            let flooded = &cluster.nodes[cluster.leader()?];
            flooded.cli("client set gateway --isolation-nodes n1,n2,n3,n4")?;
            flooded.api().until_allowed(&flooded.name)?;
            let (mut device, began, mut sent) = (cluster.gateway::<()>(), Instant::now(), 0);
            let mut answered = 0;
            while began.elapsed() < Duration::from_secs(60) {
                while device.in_flight() < 800 {
                    sent += 1;
                    let guess = Request::access(device.secret(), &format!("guess{sent}"), b"wrong", None);
                    device.send((), Login::once(guess, flooded.radius))?;
                }
                let ended = device.ended(Duration::from_millis(10))?;
                answered += ended.iter().filter(|it| it.reply.is_some()).count();
            }
            eprintln!("{answered} of {sent} were answered");
            ensure!(answered < sent - device.in_flight(), "the node was not overloaded");
            ensure!(!cluster.has_logged("starts to serve clients in isolation"));
            Ok(())
        });
    }

    #[test]
    fn a_replica_returns_after_all_voters_were_replaced() {
        with_cluster(3, |cluster| {
            let branch = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
            let mut users = cluster.add_users("u", 2)?;
            cluster.nodes[0].cli("client set passcode-only --isolation-nodes n4 --isolation-level 2")?;
            cluster.nodes[0].api().until_allowed("n4")?;
            cluster.nodes[branch].stop()?;
            for _ in 0..3 {
                cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
            }
            for former in 0..3 {
                cluster.nodes[6].cli(&format!("remove {} --yes", cluster.nodes[former].name))?;
                cluster.nodes[former].exit_status()?;
            }
            cluster.nodes[6].cli(&format!("user disable {}", users[0].name))?;
            cluster.restart(branch)?;
            ensure!(cluster.accepts(branch, &mut users[0]).is_err());
            cluster.accepts(branch, &mut users[1])
        });
    }
}
