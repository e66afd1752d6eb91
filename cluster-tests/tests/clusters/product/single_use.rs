//! A code is accepted once in the whole cluster, no matter how many nodes it is sent to or which of them die.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use cluster_tests::crowd::{Crowd, Ended, Login};
use cluster_tests::{Cluster, Person, limits, with_cluster};

const ROUNDS: usize = 500;
const KILLS: usize = 5;

/// The maximum number of requests in flight: those to a killed node stay unanswered for a while.
const IN_FLIGHT: usize = 240;

/// A code: its user and its timestep.
type Code = (String, u64);

#[test]
fn the_same_code_at_three_nodes_at_once_is_accepted_at_most_once_while_leaders_die() {
    with_cluster(3, |cluster| {
        // Each round uses one code at all nodes, and another user's code at one node.
        let mut people = cluster.add_users("u", ROUNDS * 2)?;
        let mut oracle = Oracle::default();
        let mut client = cluster.passcode_client();
        let mut dead: Option<(usize, usize)> = None;
        let (racers, others) = people.split_at_mut(ROUNDS);
        for round in 0..ROUNDS {
            if round % (ROUNDS / KILLS) == ROUNDS / KILLS / 4 {
                // Two nodes of three are a quorum, so the node that was killed before has to be back.
                cluster.running().try_for_each(|node| cluster.nodes[node].ready())?;
                let leader = cluster.leader()?;
                cluster.nodes[leader].kill()?;
                dead = Some((leader, round));
            }
            if let Some((node, since)) = dead
                && round >= since + 30
            {
                cluster.nodes[node].start()?;
                dead = None;
            }
            everywhere(cluster, &mut client, &mut racers[round], round)?;
            once(cluster, &mut client, &mut others[round], round)?;
            // Keeps pace with the cluster's answers, without waiting for those of a dead node.
            let mut ended = client.ended(Duration::from_millis(5))?;
            while client.in_flight() > IN_FLIGHT {
                ended.extend(client.ended(limits::LAST_REPLY)?);
            }
            oracle.note(ended);
        }
        oracle.note(client.all_ended()?);
        oracle.judge()
    });
}

/// Sends one code to all nodes, each time in a new request: only the code is the same.
fn everywhere(cluster: &Cluster, client: &mut Crowd<Code>, person: &mut Person, round: usize) -> Result<()> {
    let (step, code) = person.fresh_code().context("the user has no unused code")?;
    for node in 0..3 {
        let request = person.login_with(client.secret(), &code);
        let server = cluster.nodes[(round + node) % 3].radius;
        client.send((person.name.clone(), step), Login::once(request, server))?;
    }
    Ok(())
}

fn once(cluster: &Cluster, client: &mut Crowd<Code>, person: &mut Person, round: usize) -> Result<()> {
    let (step, code) = person.fresh_code().context("the user has no unused code")?;
    let request = person.login_with(client.secret(), &code);
    client.send(
        (person.name.clone(), step),
        Login::once(request, cluster.nodes[round % 3].radius),
    )
}

/// Counts the accepts of each code.
#[derive(Default)]
struct Oracle {
    accepts: BTreeMap<Code, u32>,
    answered: u32,
    silent: u32,
    begun: Option<Instant>,
}

impl Oracle {
    fn note(&mut self, ended: Vec<Ended<Code>>) {
        self.begun.get_or_insert_with(Instant::now);
        for request in ended {
            let accepts = self.accepts.entry(request.tag).or_default();
            match request.reply {
                Some(reply) => {
                    self.answered += 1;
                    *accepts += u32::from(reply.is_accept());
                }
                None => self.silent += 1,
            }
        }
    }

    fn judge(&self) -> Result<()> {
        let twice: Vec<_> = self.accepts.iter().filter(|(_, accepts)| **accepts > 1).collect();
        ensure!(twice.is_empty(), "accepted more than once: {twice:?}");
        let accepted = self.accepts.values().filter(|accepts| **accepts == 1).count();
        println!(
            "{ROUNDS} rounds, {KILLS} leaders killed, {:?}: \
             {} codes, {accepted} accepted once, {} requests answered, {} unanswered",
            self.begun.map(|begun| begun.elapsed()).unwrap_or_default(),
            self.accepts.len(),
            self.answered,
            self.silent,
        );
        // A cluster that accepts nothing would pass all checks above. Some codes are lost with a leader.
        let codes = self.accepts.len();
        ensure!(
            accepted * 10 >= codes * 8,
            "only {accepted} of {codes} valid codes were accepted"
        );
        Ok(())
    }
}
