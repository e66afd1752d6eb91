//! A fault under load, followed by a check of everything that must hold.
//!
//! [`under_load`] runs a contested load and an administrator during whatever a test does to a cluster. Once the test
//! has ended its fault, the cluster has to recover by itself: every node is ready, has applied what the others have,
//! and accepts a login. Then
//!
//! * the oracle finds an order that explains every use of every code ([`crate::codes`]);
//! * every node refuses codes that were accepted;
//! * every acknowledged change is on every node;
//! * the audit contains every accept that a client saw, once, and no others except for logins without an answer;
//! * the audit's chain is intact on every node and ends in the same head.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};

use crate::cluster::{self, ACCEPTED};
use crate::codes::{History, Outcome, Violation};
use crate::load::{Account, Load};
use crate::registrar::{Changes, Registrar};
use crate::users::{self, Person};
use crate::{Cluster, crowd::Login, limits, otp, pulse, wait};

/// Logins per second: enough to hit any moment, and few enough for three nodes in debug builds.
pub const PER_SECOND: u32 = 40;

/// One code per person and 30 s, and a few more for the time around the change of a timestep.
const PEOPLE: usize = PER_SECOND as usize * 36;

/// The number of accepted codes that are tried again at the end, on every node.
const REPLAYED: usize = 60;

/// The results of a trial.
pub struct Verdict {
    pub account: Account,
    pub history: History,
    pub changes: Changes,
}

impl Verdict {
    /// For faults that must not cost a login: every valid code from a NAS that tries four servers was accepted.
    pub fn lost_nothing(&self) -> Result<()> {
        ensure!(
            self.account.lost.is_empty(),
            "lost: {:?}; the machine stood still for {} ms",
            self.account.lost,
            pulse::stood_still().as_millis()
        );
        Ok(())
    }

    /// Prints one line for the test's output.
    pub fn print_summary(&self, fault: &str) {
        let count = |which: fn(Outcome) -> bool| self.history.count(which);
        println!(
            "{fault}: {} logins, {} lost, slowest {} ms; uses of codes: {} accepted, {} rejected, {} unknown; \
             {} changes acknowledged, {} not; the machine stood still for {} ms",
            self.account.sent,
            self.account.lost.len(),
            self.account.latencies.iter().max().map_or(0, Duration::as_millis),
            count(|outcome| matches!(outcome, Outcome::Accepted(_))),
            count(|outcome| matches!(outcome, Outcome::Rejected(_))),
            count(|outcome| outcome == Outcome::Unknown),
            self.changes.made.len() + self.changes.disabled.len(),
            self.changes.unknown,
            pulse::stood_still().as_millis(),
        );
    }
}

/// Like [`under_load`], for a fault that must not cost a login. Prints a summary under this name.
pub fn costs_no_login(
    cluster: &mut Cluster,
    name: &str,
    fault: impl FnOnce(&mut Cluster, &Load) -> Result<()>,
) -> Result<()> {
    let verdict = under_load(cluster, fault)?;
    verdict.print_summary(name);
    verdict.lost_nothing()
}

/// Runs `fault` on a cluster under load, then checks everything.
///
/// # Errors
/// If the fault cannot be injected, or a check fails.
pub fn under_load(cluster: &mut Cluster, fault: impl FnOnce(&mut Cluster, &Load) -> Result<()>) -> Result<Verdict> {
    let people = users::import(&cluster.api()?, "u", PEOPLE)?;
    let mut witnesses = users::import(&cluster.api()?, "witness", cluster.nodes.len())?;
    cluster.converged()?;
    let seeds: BTreeMap<String, Person> = people.iter().map(|one| (one.name.clone(), one.clone())).collect();
    let load = Load::contested(cluster.servers(), cluster.sources.passcode, people, PER_SECOND);
    let registrar = Registrar::start(cluster);
    load.wait_for_accepts(PER_SECOND)?;
    fault(cluster, &load).context("during the fault")?;
    wait_for_recovery(cluster, &mut witnesses).context("after the fault")?;
    load.wait_for_accepts(PER_SECOND)?;
    let (account, mut history) = load.stop_with_history()?;
    let changes = registrar.stop()?;
    cluster.converged()?;
    replay(cluster, &seeds, &mut history)?;
    let wrong = history.check();
    if let Some(first) = wrong.first() {
        bail!(
            "{} findings: {wrong:?}\n{}",
            wrong.len(),
            evidence(cluster, &seeds, first)
        );
    }
    changes.are_everywhere(cluster)?;
    audit_agrees(cluster, &history)?;
    audit_holds_everywhere(cluster)?;
    Ok(Verdict {
        account,
        history,
        changes,
    })
}

/// What tells a lost write from two timesteps that happen to have the same code.
fn evidence(cluster: &Cluster, users: &BTreeMap<String, Person>, violation: &Violation) -> String {
    let (Violation::Twice { token, timestep }
    | Violation::Backwards { token, timestep }
    | Violation::Unexplained { token, timestep }) = violation;
    let codes = Vec::from_iter((timestep - 3..=timestep + 3).map(|step| (step, otp::code(&users[token].seed, step))));
    let records = cluster.api().and_then(|api| crate::cluster::audit(&api, token));
    format!("codes of {token}: {codes:?}\naudit of {token}: {records:?}")
}

/// Waits until every node is ready, has applied what the others have, and accepts a login of its witness. A process
/// that exits meanwhile, because of a fault that still has an effect, is restarted, as a service manager would do.
/// Returns the number of restarts.
pub fn wait_for_recovery(cluster: &mut Cluster, witnesses: &mut [Person]) -> Result<u64> {
    let mut restarts = 0;
    for at in 0..cluster.nodes.len() {
        let name = cluster.nodes[at].name.clone();
        wait::until_ok(&format!("{name} to be ready"), limits::READY, || {
            let node = &mut cluster.nodes[at];
            if node.has_ended()? {
                restarts += 1;
                node.start()?;
            }
            let answer = node.api().ask("GET", "/readyz", None)?;
            ensure!(answer.status == 200, "/readyz returned {answer}");
            Ok(())
        })?;
    }
    cluster.converged()?;
    for (at, witness) in witnesses.iter_mut().enumerate() {
        let mut client = cluster.passcode_client();
        let request = witness.login(client.secret());
        // With retries of the same datagram: a node that has just become ready may miss the first.
        let login = Login::with_retries(request, vec![cluster.nodes[at].radius]);
        let reply = client.ask(login)?;
        ensure!(
            reply.as_ref().is_some_and(|reply| reply.is_accept()),
            "{} answered a valid code with {reply:?}",
            cluster.nodes[at].name
        );
    }
    Ok(restarts)
}

/// Tries accepted codes again at every node, and adds the results to the history.
fn replay(cluster: &Cluster, people: &BTreeMap<String, Person>, history: &mut History) -> Result<()> {
    let used: Vec<(String, u64)> = accepted(history).rev().take(REPLAYED).collect();
    let mut client = cluster.passcode_client();
    for (name, timestep) in used {
        let person = people.get(&name).context("the user is not part of the load")?;
        for node in &cluster.nodes {
            let code = otp::code(&person.seed, timestep);
            let request = person.login_with(client.secret(), &code);
            client.send((name.clone(), timestep), Login::once(request, node.radius))?;
        }
    }
    for ended in client.all_ended()? {
        let (name, timestep) = &ended.tag;
        history.note(name, ended.as_use(*timestep));
    }
    Ok(())
}

/// The accepted codes, in the order in which they were accepted.
fn accepted(history: &History) -> impl DoubleEndedIterator<Item = (String, u64)> {
    let mut accepted: Vec<_> = history
        .tokens()
        .flat_map(|(name, uses)| uses.iter().map(move |one| (name, one)))
        .filter_map(|(name, one)| match one.outcome {
            Outcome::Accepted(at) => Some((at, name.to_owned(), one.timestep)),
            _ => None,
        })
        .collect();
    accepted.sort();
    accepted.into_iter().map(|(_, name, timestep)| (name, timestep))
}

/// For each user, the audit has as many accepts as clients saw, plus at most one for each code whose outcome is
/// unknown.
fn audit_agrees(cluster: &Cluster, history: &History) -> Result<()> {
    let mut recorded: BTreeMap<String, usize> = BTreeMap::new();
    for record in cluster::audit_of(&cluster.api()?, &format!("kind={ACCEPTED}"))? {
        if let Some(user) = record["user"].as_str() {
            *recorded.entry(user.to_owned()).or_default() += 1;
        }
    }
    for (name, uses) in history.tokens() {
        let of = |which: fn(Outcome) -> bool| -> BTreeSet<u64> {
            let uses = uses.iter().filter(|one| which(one.outcome));
            uses.map(|one| one.timestep).collect()
        };
        let seen = of(|outcome| matches!(outcome, Outcome::Accepted(_)));
        let unknown = of(|outcome| outcome == Outcome::Unknown).difference(&seen).count();
        let recorded = recorded.get(name).copied().unwrap_or(0);
        ensure!(
            (seen.len()..=seen.len() + unknown).contains(&recorded),
            "{name} saw {} accepts, the outcome of {unknown} codes is unknown, but the audit has {recorded} accepts",
            seen.len()
        );
    }
    Ok(())
}

/// Checks that the audit verifies on every node, and ends in the same head.
pub fn audit_holds_everywhere(cluster: &Cluster) -> Result<()> {
    cluster.converged()?;
    let mut heads = BTreeSet::new();
    for node in &cluster.nodes {
        let verified = node.json(&["audit", "verify", "--json"])?;
        ensure!(verified["ok"] == true, "{}: {verified}", node.name);
        heads.insert(verified["head"].to_string());
    }
    ensure!(heads.len() == 1, "the nodes have different audit heads: {heads:?}");
    Ok(())
}
