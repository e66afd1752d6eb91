//! One run: found a cluster, expose it to clients and faults, end the faults, and check the invariants.

mod accidents;
mod leases;

use std::collections::BTreeMap;
use std::path::Path;

use anyhow::Result;
use quorate_app::Decision;
use quorate_app::limits::SESSION_DEADLINE;
use quorate_core::{Level, UserId};
use quorate_raft::Rank;
use serde::{Deserialize, Serialize};

use crate::clients::{Clients, USERS, timestep_at};
use crate::dice::Dice;
use crate::faults::{Faults, ISOLATED_SITE, RECOVER, UPGRADE};
use crate::history::{Action, Answered, Payload};
use crate::invariants::{self, Evidence, Watch};
use crate::journeys::Journeys;
use crate::network::Counts;
use crate::oidc::RelyingParty;
use crate::trace::{self, Trace};
use crate::upgrade::Upgrade;
use crate::world::World;
use crate::{isolation, operator, recovery};

/// How long faults occur, in simulated ms.
const STORM_MS: u64 = 12_000;
/// The same for a cluster that was founded on a survivor.
const SECOND_STORM_MS: u64 = 3_000;
/// The journeys start within this time, so that faults can reach their last requests too.
const JOURNEYS_START_MS: u64 = STORM_MS * 2 / 3;
/// How long the cluster may take to recover, in simulated ms.
const HEAL_MS: u64 = 15_000;
/// Mean time between two faults, in ms.
const FAULT_PAUSE_MS: u64 = 310;
/// How long a node is cut off, in ms. Other faults end before a request gives up waiting for a quorum.
const OUTAGE_MS: u64 = SESSION_DEADLINE.as_millis() as u64 + 800;
/// The sign-ins that start shortly before an outage, and again with it.
const OUTAGE_FLOWS: usize = 10;
/// Enough time to redeem a code, but rarely to finish a flow.
const BEFORE_OUTAGE_MS: u64 = 150;

/// The outcome of a seed.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Report {
    pub seed: u64,
    /// The first violation found.
    pub violation: Option<String>,
    pub nodes: u64,
    pub simulated_ms: u64,
    pub logins: u64,
    pub answers: u64,
    pub accepts: u64,
    pub challenges: u64,
    /// Accepts in answer to a challenge.
    pub two_step: u64,
    pub replays: u64,
    pub committed: u64,
    pub acts: u64,
    pub faults: BTreeMap<String, u64>,
    /// The cases of OpenID Connect that were checked.
    pub oidc: BTreeMap<String, u64>,
    /// The cases that the journeys have checked.
    pub journeys: BTreeMap<String, u64>,
    pub frames: Counts,
    pub lost_writes: u64,
    pub torn_writes: u64,
    /// Whether a rotation of the key has taken place, and was not just tried.
    pub rotated: bool,
    pub ended_by_itself: u64,
    /// Derived from everything committed and answered: equal for equal seeds.
    pub trace: u64,
}

impl Report {
    /// What every kind of run counts.
    pub(crate) fn of(seed: u64, world: &World, watch: &Watch, found: Result<()>) -> Self {
        let history = world.shared.history.lock();
        Self {
            seed,
            violation: found.err().map(|found| format!("{found:#}")),
            simulated_ms: world.now_ms(),
            logins: history.logins.len() as u64,
            answers: history.answers.len() as u64,
            accepts: history.answers.iter().filter(|it| it.decision.is_accept()).count() as u64,
            committed: watch.committed() as u64,
            frames: world.net.counts(),
            trace: watch.trace(),
            ..Self::default()
        }
    }
}

/// Runs one seed with its files in `folder`. With `traced`, prints what happens to standard error.
///
/// # Errors
/// If the simulation itself cannot continue. Violations are in the report.
pub fn run(seed: u64, folder: &Path, traced: bool) -> Result<Report> {
    let mut dice = Dice::new(seed);
    let nodes = if dice.once_in(4) { 5 } else { 3 };
    let mut run = Run {
        trace: Trace::new(traced),
        world: World::new(nodes, folder, dice.fork(1))?,
        watch: Watch::default(),
        upgrade: None,
        relying_party: None,
        journeys: Journeys::default(),
    };
    if seed % 4 == 2 {
        run.world.host(nodes, |host| host.config.rank = Rank::Witness);
    }
    if seed.is_multiple_of(3) {
        run.world.host(2, |host| host.config.rank = Rank::Preferred(0));
    }
    // Half of the upgrades start from the first release, and half from the second.
    if matches!(seed % 16, 5 | 7 | 9 | 11) {
        run.world.earlier = Level::SECOND;
    }
    if seed % 4 == 1 {
        run.upgrade = Some(Upgrade::prepare(&mut run.world));
    }
    let population = run.world.found(&mut dice)?;
    let users = population.users.clone();
    let mut faults = Faults::new(dice.fork(2), traced);
    let mut clients = Clients::new(dice.fork(3), population);
    // Half of the clusters are new, and the others are in the middle of an upgrade.
    if seed.is_multiple_of(2) {
        run.world.finalize(0);
        run.relying_party = Some(RelyingParty::register(&mut run.world, dice.fork(5))?);
        run.journeys = Journeys::prepare(&mut run.world, dice.fork(6), JOURNEYS_START_MS)?;
    }
    let found = if seed % 8 == 4 {
        run.outage(dice.of(1..nodes + 1))
    } else if matches!(seed % 8, 0 | 2) {
        run.use_leases()
    } else {
        Ok(())
    };
    let found = found.and_then(|()| run.storm(&mut faults, &mut clients, STORM_MS));
    let mut found = found.and_then(|()| run.heal(&mut faults, &mut clients, &users));
    if run.upgrade.take().is_some() {
        faults.count(UPGRADE);
    }
    if !seed.is_multiple_of(2) {
        let mut trial = accidents::Trial {
            run: &mut run,
            faults: &mut faults,
            clients: &mut clients,
            users: &users,
            dice: dice.fork(7),
        };
        found = found.and_then(|()| trial.perform(seed));
    }
    // One of each half.
    if matches!(seed % 8, 3 | 6) {
        found = found.and_then(|()| run.recover(&mut faults, &mut clients, &users, dice.fork(4)));
    }
    if seed % 4 == 3 {
        let own_cluster = || operator::run(seed, &folder.join("operator"));
        found = found.and_then(|()| own_cluster().map_err(|found| format!("{found:#}")));
    }
    if seed % 8 == 1 {
        faults.count(ISOLATED_SITE);
        let own_cluster = || isolation::run(seed, seed / 8, &folder.join("isolation"));
        found = found.and_then(|()| own_cluster().map_err(|found| format!("{found:#}")));
    }
    Ok(run.report(seed, nodes, &faults, found.err()))
}

struct Run {
    trace: Trace,
    world: World,
    watch: Watch,
    upgrade: Option<Upgrade>,
    /// Only in clusters that start at the newest level.
    relying_party: Option<RelyingParty>,
    journeys: Journeys,
}

impl Run {
    fn tick(&mut self, is_under_load: bool) -> Result<(), String> {
        if let Some(party) = &mut self.relying_party {
            party.tick(&self.world, is_under_load);
        }
        if let Some(upgrade) = &mut self.upgrade {
            upgrade.tick(&mut self.world);
        }
        self.journeys.tick(&self.world)?;
        self.world.tick();
        if let Some(failure) = self.world.failure.take() {
            return Err(failure);
        }
        self.trace.print_changes(&self.world);
        self.watch.check(&self.world)
    }

    /// Cuts one node off, while the OpenID Connect client keeps asking it.
    fn outage(&mut self, id: u64) -> Result<(), String> {
        // The node has to know some grants whose revocation it will miss.
        self.start_flows();
        (0..BEFORE_OUTAGE_MS).try_for_each(|_| self.tick(false))?;
        self.world.cut_off(id, true);
        let now_ms = self.world.now_ms();
        self.world.shared.history.lock().oidc.outage = Some((id, now_ms..now_ms + OUTAGE_MS));
        self.start_flows();
        (0..OUTAGE_MS).try_for_each(|_| self.tick(false))?;
        self.world.cut_off(id, false);
        Ok(())
    }

    fn start_flows(&mut self) {
        if let Some(party) = &mut self.relying_party {
            (0..OUTAGE_FLOWS).for_each(|_| party.start_flow());
        }
    }

    fn storm(&mut self, faults: &mut Faults, clients: &mut Clients, duration_ms: u64) -> Result<(), String> {
        let end_ms = self.world.now_ms() + duration_ms;
        while self.world.now_ms() < end_ms {
            faults.tick(&mut self.world, FAULT_PAUSE_MS);
            clients.tick(&self.world);
            self.tick(true)?;
        }
        Ok(())
    }

    /// The majority is lost, and the cluster that follows has to stand faults like any other.
    fn recover(
        &mut self,
        faults: &mut Faults,
        clients: &mut Clients,
        users: &[UserId],
        dice: Dice,
    ) -> Result<(), String> {
        faults.count(RECOVER);
        self.relying_party.iter_mut().for_each(RelyingParty::abandon_flows);
        recovery::lose_majority(&mut self.world, clients, users, dice)
            .map_err(|found| format!("recover: {found:#}"))?;
        self.watch = Watch::beginning_now(&self.world);
        self.storm(faults, clients, SECOND_STORM_MS)?;
        self.heal(faults, clients, users)
    }

    /// Without faults, everything must recover by itself: all nodes catch up with each other, and each of them serves
    /// logins.
    fn heal(&mut self, faults: &mut Faults, clients: &mut Clients, users: &[UserId]) -> Result<(), String> {
        faults.heal(&mut self.world);
        let end_ms = self.world.now_ms() + HEAL_MS;
        let full = self.world.full_hosts();
        let mut served = Vec::from_iter(self.world.hosts.iter().map(|host| host.is_witness()));
        let mut enabled = false;
        let mut user = 0;
        while self.world.now_ms() < end_ms {
            let (now_ms, has_recovered) = (self.world.now_ms(), self.has_recovered(&served));
            if has_recovered && self.has_converged() {
                break;
            }
            if now_ms.is_multiple_of(2_000) {
                self.world.readmit_last();
            }
            if has_recovered {
                // Distant followers apply an entry half a round trip after the leader, so load would keep them behind.
                self.tick(false)?;
                continue;
            }
            if now_ms.is_multiple_of(1_000) {
                // Users who were disabled or locked out during the faults may log in again.
                for user in 0..USERS {
                    let host = full[(now_ms / 1_000) as usize % full.len()];
                    clients.act(&self.world, host, user, Action::Enable);
                    clients.act(&self.world, host, user, Action::Unlock);
                }
                enabled = true;
            }
            if enabled && now_ms.is_multiple_of(500) {
                self.try_each(clients, &mut user);
            }
            clients.tick_retries(&self.world);
            self.tick(false)?;
            self.note_served(&mut served, end_ms - HEAL_MS);
        }
        let not_recovered = |why: &str| Err(format!("not recovered: {why}; {}", self.describe()));
        if !served.iter().all(|served| *served) {
            return not_recovered(&format!("nodes that serve logins: {served:?}"));
        }
        if !self.journeys.are_waiting_for_rest() {
            return not_recovered(&format!("unfinished journeys: {:?}", self.journeys.unfinished()));
        }
        if !self.has_converged() {
            return not_recovered("not all nodes have caught up");
        }
        if self.witness_leads() {
            return not_recovered("the witness still leads");
        }
        invariants::rotation_ends::check(&self.world)?;
        if !self.is_upgraded() {
            return Err(format!("the upgrade is not complete; {}", self.describe()));
        }
        let audit = self.watch.at_rest(&self.world)?;
        let history = self.world.shared.history.lock();
        invariants::check_all(&Evidence {
            history: &history,
            audit: &audit,
            users,
        })?;
        self.journeys.at_rest(&self.world, audit)
    }

    /// Remembered verdicts are served even while the log's time is ahead, so that has to be waited for, too.
    fn has_recovered(&self, served: &[bool]) -> bool {
        served.iter().all(|served| *served)
            && self.journeys.are_waiting_for_rest()
            && self.is_upgraded()
            && invariants::rotation_ends::check(&self.world).is_ok()
            && !self.witness_leads()
            && invariants::time_is_true::check(&self.world).is_ok()
    }

    fn witness_leads(&self) -> bool {
        self.world
            .leader()
            .is_some_and(|leader| !self.world.full_hosts().contains(&leader))
    }

    fn is_upgraded(&self) -> bool {
        self.upgrade
            .as_ref()
            .is_none_or(|upgrade| upgrade.is_complete(&self.world))
    }

    /// Sends a login to each node, with a user and code that may still be unused.
    fn try_each(&mut self, clients: &mut Clients, user: &mut usize) {
        for host in self.world.full_hosts() {
            let timestep = timestep_at(self.world.now_ms()) + u64::from((*user / USERS).is_multiple_of(2));
            let login = clients.login(&self.world, *user % USERS, timestep);
            clients.send_to(&self.world, host, login);
            *user += 1;
        }
    }

    fn note_served(&self, served: &mut [bool], since_ms: u64) {
        let history = self.world.shared.history.lock();
        let newest_first = history.answers.iter().rev();
        let recent = newest_first.take_while(|answer| answer.at_ms >= since_ms);
        for answer in recent.filter(|answer| answer.asked_ms >= since_ms) {
            // Refusing a used code requires a judgement, so it also shows that the node serves logins.
            let judged = matches!(answer.decision, Decision::Accept(_) | Decision::Reject(_));
            if let Some(index) = self.world.index_of(answer.host).filter(|_| judged) {
                served[index] = true;
            }
        }
    }

    /// Whether every member has applied the same index.
    fn has_converged(&self) -> bool {
        let hosts = self.world.hosts.iter();
        let mut applied = hosts.map(|host| host.parts().and_then(|parts| parts.published.view().applied));
        let first = applied.next().flatten();
        first.is_some() && applied.all(|other| other == first)
    }

    fn describe(&self) -> String {
        self.world.hosts.iter().map(trace::line).collect::<Vec<_>>().join("; ")
    }

    fn report(&self, seed: u64, nodes: u64, faults: &Faults, violation: Option<String>) -> Report {
        let history = self.world.shared.history.lock();
        let answers =
            |wanted: &dyn Fn(&Answered) -> bool| history.answers.iter().filter(|it| wanted(it)).count() as u64;
        let is_accept = |answer: &Answered| answer.decision.is_accept();
        let is_second_step = |answer: &Answered| matches!(history.logins[answer.login].payload, Payload::Answer { .. });
        let trace = history.answers.iter().fold(self.watch.trace(), |sum, answer| {
            sum.rotate_left(7) ^ answer.at_ms ^ answer.host << 40
        });
        Report {
            seed,
            violation,
            nodes,
            simulated_ms: self.world.now_ms() - self.world.skipped_ms,
            logins: history.logins.len() as u64,
            answers: history.answers.len() as u64,
            accepts: answers(&is_accept),
            challenges: answers(&|answer| matches!(answer.decision, Decision::Challenge { .. })),
            two_step: answers(&|answer| is_accept(answer) && is_second_step(answer)),
            replays: answers(&|answer| answer.replayed),
            committed: self.watch.committed() as u64,
            acts: history.acts.len() as u64,
            faults: faults.counts().clone(),
            oidc: history.oidc.coverage(),
            journeys: self.journeys.coverage(),
            frames: self.world.net.counts(),
            lost_writes: self.world.lost_writes,
            rotated: self.world.applied().any(|(_, view, _)| view.state.keys().is_some()),
            torn_writes: self.world.torn_writes,
            ended_by_itself: self.world.ended_by_itself,
            trace,
        }
    }
}
