//! Nodes that lack processor time or memory. `QUORATE_SEED` chooses other sizes and onsets for the extended tests.

use std::fs;

use anyhow::{Context, Result};
use cluster_tests::sickness::{Dependency, Onset, SickNode, Sickness, is_named, until_login};
use cluster_tests::{Cluster, Environment, limits, wait, with_cluster, with_cluster_on};

fn sudden(of: Dependency, size: u64) -> Sickness {
    let onset = Onset::Sudden;
    Sickness { of, size, onset }
}

fn with_own_programs(size: usize, test: impl FnOnce(&mut Cluster) -> Result<()>) {
    let ground = Environment {
        own_programs: true,
        ..Environment::default()
    };
    with_cluster_on(ground, size, test);
}

#[test]
fn a_leader_without_processor_time_yields_and_is_named() {
    with_cluster(3, |cluster| {
        let (mut users, sick) = (cluster.add_users("u", 6)?, cluster.leader()?);
        let _limit = SickNode::start(cluster, sick, sudden(Dependency::Processor, 600))?;
        let healthy = &cluster.nodes[(sick + 1) % 3];
        is_named(healthy, &cluster.nodes[sick], "starved", "is short of")?;
        let id = cluster.nodes[sick].id()?;
        wait::until_true("another node to lead", limits::VOTER, || {
            Ok(healthy.status()?["leader"].as_u64().is_some_and(|leader| leader != id))
        })?;
        until_login(cluster, &mut users)
    });
}

/// The two properties of a sick node, for the sicknesses that the simulator cannot model.
mod extended {
    use std::time::{Duration, Instant};

    use anyhow::ensure;
    use cluster_tests::{Node, crowd::Login, dice::Dice};

    use super::*;

    /// The logins of this time are not counted.
    const SETTLING: Duration = Duration::from_secs(30);
    const COUNTED: Duration = Duration::from_secs(20);

    /// Ten logins a second: the load itself must starve no node of a development build.
    const BETWEEN_LOGINS: Duration = Duration::from_millis(100);

    /// How long `status` is asked for its claim: longer than a hand-over from a sick leader takes.
    const CLAIM: Duration = Duration::from_secs(20);

    #[test]
    fn a_node_without_processor_time_is_no_worse_than_a_dead_one() {
        is_no_worse_than_dead(Dependency::Processor);
    }

    #[test]
    fn a_node_without_memory_is_no_worse_than_a_dead_one() {
        is_no_worse_than_dead(Dependency::Memory);
    }

    #[test]
    fn a_cluster_without_processor_time_survives_what_status_claims() {
        survives_as_claimed(Dependency::Processor);
    }

    #[test]
    fn a_cluster_without_memory_survives_what_status_claims() {
        survives_as_claimed(Dependency::Memory);
    }

    /// Otherwise the tests of memory would prove nothing.
    #[test]
    fn a_node_without_memory_reads_its_program_again_and_again_and_is_killed_at_last() {
        with_own_programs(1, |cluster| {
            let stat = format!("/proc/{}/stat", cluster.nodes[0].pid()?);
            let major_faults = || -> Result<u64> {
                let fields = fs::read_to_string(&stat)?;
                Ok(fields.split(' ').nth(11).context("no majflt")?.parse()?)
            };
            let before = major_faults()?;
            let limit = SickNode::start(cluster, 0, sudden(Dependency::Memory, 800))?;
            wait::until_true("a thousand major faults", limits::CHORE, || {
                cluster.nodes[0].status()?;
                Ok(major_faults()? > before + 1_000)
            })?;
            drop(limit);
            let _limit = SickNode::start(cluster, 0, sudden(Dependency::Memory, 1_000))?;
            ensure!(cluster.add_users("u", 20_000).is_err(), "the heap has grown");
            wait::until_true("the node to end", limits::STOP, || cluster.nodes[0].has_ended())
        });
    }

    /// One from each third of the range, because a few free draws could all be harmless.
    fn draw(of: Dependency) -> [Sickness; 3] {
        let seed = std::env::var("QUORATE_SEED").map_or(1, |it| it.parse().expect("QUORATE_SEED is a number"));
        let mut dice = Dice::new(seed);
        [0.0, 1.0, 2.0].map(|third| Sickness {
            size: of.sizes().at((third + dice.of(0..1_001) as f64 / 1_000.0) / 3.0),
            ..Sickness::draw(of, || dice.draw())
        })
    }

    #[derive(Debug, Default)]
    struct Accepts {
        all: usize,
        /// Those whose first try went to a healthy node, and was answered.
        at_first_try: usize,
    }

    fn is_no_worse_than_dead(of: Dependency) {
        let dead = accepts_with_leader(None);
        assert!(dead.at_first_try > 0, "{dead:?}");
        for sickness in draw(of) {
            let sick = accepts_with_leader(Some(sickness));
            eprintln!("{sickness}: {sick:?}; dead: {dead:?}");
            let is_no_worse = 10 * sick.all >= 9 * dead.all && 10 * sick.at_first_try >= 9 * dead.at_first_try;
            assert!(is_no_worse, "{sickness}");
        }
    }

    /// The leader is sick, or dead without a sickness. Devices start at each node in turn.
    fn accepts_with_leader(sickness: Option<Sickness>) -> Accepts {
        let mut accepts = Accepts::default();
        with_own_programs(3, |cluster| {
            let count = (SETTLING + COUNTED).as_millis() / BETWEEN_LOGINS.as_millis();
            let (users, victim) = (cluster.add_users("u", usize::try_from(count)?)?, cluster.leader()?);
            let mut sick = sickness.map(|it| SickNode::start(cluster, victim, it)).transpose()?;
            if sick.is_none() {
                cluster.nodes[victim].kill()?;
            }
            let (mut device, began, mut ended) = (cluster.passcode_client(), Instant::now(), Vec::new());
            for (number, mut user) in users.into_iter().enumerate() {
                let due = BETWEEN_LOGINS * u32::try_from(number)?;
                while let Some(left) = due.checked_sub(began.elapsed()) {
                    ended.extend(device.ended(left)?);
                    std::thread::sleep(left.min(limits::POLL));
                }
                if let Some(sick) = &mut sick
                    && due.as_millis().is_multiple_of(2 * limits::SICKNESS_STEP.as_millis())
                {
                    sick.advance(cluster)?;
                }
                let login = Login {
                    retry: limits::GUIDE_RETRY,
                    tries: limits::GUIDE_TRIES,
                    ..Login::with_retries(user.login(device.secret()), cluster.servers_from(number))
                };
                device.send((due, number % 3), login)?;
            }
            ended.extend(device.all_ended()?);
            for login in ended.iter().filter(|it| it.tag.0 >= SETTLING && it.is_accept()) {
                accepts.all += 1;
                accepts.at_first_try += usize::from(login.tag.1 != victim && login.took < limits::GUIDE_RETRY);
            }
            Ok(())
        });
        accepts
    }

    #[derive(Clone, Copy, Debug)]
    enum Failure {
        KillVoter,
        DrainLeader,
        RestartAll,
    }

    fn survives_as_claimed(of: Dependency) {
        let mut claims = 0;
        for Sickness { size, .. } in draw(of) {
            for sick_nodes in [1, 3] {
                with_own_programs(3, |cluster| {
                    claims += tested_claims(cluster, sudden(of, size), sick_nodes)?;
                    Ok(())
                });
            }
        }
        assert!(claims > 0, "status has never claimed to survive a failure");
    }

    /// Makes the first nodes sick, and causes each failure that `status` then claims to survive. Returns how many.
    fn tested_claims(cluster: &mut Cluster, sickness: Sickness, sick_nodes: usize) -> Result<usize> {
        let (mut users, mut claims) = (cluster.add_users("u", 20)?, 0);
        let sick = (0..sick_nodes).map(|at| SickNode::start(cluster, at, sickness));
        let mut sick = sick.collect::<Result<Vec<_>>>()?;
        for failure in [Failure::DrainLeader, Failure::KillVoter, Failure::RestartAll] {
            let case = format!("{sickness}, on {sick_nodes} of 3 nodes, {failure:?}");
            let Ok(leader) = wait::for_command("the claim", CLAIM, || leader_if_claimed(&cluster.nodes[2])) else {
                eprintln!("{case}: not claimed");
                continue;
            };
            match failure {
                // Only logins count here, so the command may report that no other node took over.
                Failure::DrainLeader => drop(cluster.nodes[leader].try_quorate(&["drain", "--leadership-only"])?),
                // This one is healthy if any is, so the others need a sick node for their majority.
                Failure::KillVoter => cluster.nodes[2].kill()?,
                Failure::RestartAll => {
                    cluster.nodes.iter_mut().try_for_each(Node::kill)?;
                    cluster.nodes.iter_mut().try_for_each(Node::start)?;
                }
            }
            sick.iter_mut().try_for_each(|it| it.advance(cluster))?;
            let began = Instant::now();
            until_login(cluster, &mut users).with_context(|| case.clone())?;
            eprintln!("{case}: a login after {:?}", began.elapsed());
            claims += 1;
            if !cluster.nodes[2].is_running() {
                cluster.nodes[2].start_and_wait_for_api()?;
                sick.iter_mut().try_for_each(|it| it.advance(cluster))?;
            }
        }
        Ok(claims)
    }

    /// The position of the leader, if `status` says that the cluster survives a failure.
    fn leader_if_claimed(node: &Node) -> Result<usize> {
        let status = node.cli_json("status")?;
        ensure!(status["vitals"]["resilience"]["now"]["failures"] == 1);
        let nodes = status["nodes"].as_array().context("no nodes")?;
        nodes.iter().position(|it| it["role"] == "leader").context("no leader")
    }
}
