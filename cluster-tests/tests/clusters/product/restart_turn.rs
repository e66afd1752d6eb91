//! The turn to restart: one node has it at a time, and only while the others are healthy.

use std::thread;

use anyhow::{Result, ensure};
use cluster_tests::{cluster::audit_of, limits, node::Node, wait, with_cluster};

const TAKE: &[&str] = &["restart-turn", "take"];
const END: &[&str] = &["restart-turn", "end"];

#[test]
fn one_node_restarts_at_a_time_and_none_while_another_is_down() {
    with_cluster(3, |cluster| {
        let winners = wait::until("a node to get the turn", limits::READY, || {
            let won: Vec<usize> = thread::scope(|scope| {
                let asking = [0, 1, 2].map(|at| {
                    let node = &cluster.nodes[at];
                    scope.spawn(move || node.quorate(TAKE).ok().map(|_| at))
                });
                asking.into_iter().filter_map(|one| one.join().unwrap()).collect()
            });
            (!won.is_empty()).then_some(won)
        })?;
        ensure!(winners.len() == 1, "{winners:?} have the turn");
        let (holder, other) = (winners[0], (winners[0] + 1) % 3);
        let name = cluster.nodes[holder].name.clone();

        // Neither a restart of its holder nor another node ends it.
        cluster.nodes[holder].kill()?;
        once_healthy(&cluster.nodes[other], END)?;
        cluster.restart(holder)?;
        is_refused(&cluster.nodes[other], &format!("{name} has the turn"))?;
        once_healthy(&cluster.nodes[holder], END)?;

        // A drained node is about to stop.
        once_healthy(&cluster.nodes[holder], &["drain"])?;
        is_refused(&cluster.nodes[other], &format!("{name} is drained"))?;
        cluster.nodes[holder].quorate(&["drain", "--undo"])?;
        once_healthy(&cluster.nodes[other], TAKE)?;

        // With a node down there is no restart, whether the turn was taken before or is free.
        cluster.nodes[holder].kill()?;
        is_refused(&cluster.nodes[other], &format!("{name} does not answer"))?;
        let third = &cluster.nodes[3 - holder - other];
        once_healthy(third, &["restart-turn", "end", "--force"])?;
        is_refused(third, &format!("{name} does not answer"))?;
        for kind in ["restart_turn_taken", "restart_turn_ended"] {
            let records = audit_of(&third.api(), &format!("kind={kind}"))?;
            ensure!(records.len() == 2, "{records:?}");
        }
        Ok(())
    });
}

fn once_healthy(node: &Node, command: &[&str]) -> Result<String> {
    wait::for_command("healthy nodes", limits::READY, || node.quorate(command))
}

/// During an election it may be refused for another reason, but it is never given.
fn is_refused(node: &Node, why: &str) -> Result<()> {
    let status = wait::for_command(why, limits::READY, || {
        let output = node.try_quorate(TAKE)?;
        let said = String::from_utf8_lossy(&output.stderr);
        ensure!(output.status.success() || said.contains(why), "{said}");
        Ok(output.status)
    })?;
    ensure!(status.code() == Some(3), "{status}, although {why}");
    Ok(())
}
