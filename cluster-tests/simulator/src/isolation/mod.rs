//! A site that may serve in isolation, in a cluster of its own, with logins on both sides all the time.
//!
//! Its link fails twice for as long as an election, and then for long. The site crashes several times, once after its
//! journal has failed. Then its link flaps, and brings a revocation. It flaps again while the journal is sent, and the
//! site crashes just when the cluster has recorded it. Some outages outlast the allowance. The invariants then compare
//! the answers with the audit.
//!
//! Caveat: there are only RADIUS logins with passwords, TOTP and HOTP, and all clocks are right.

mod invariants;
mod journal;
mod load;

use std::ops::Range;
use std::path::Path;
use std::sync::Arc;

use anyhow::{Context, Error, Result, bail, ensure};
use quorate_app::Decision;
use quorate_core::isolation::{Allowance, IsolationLevel};
use quorate_core::{NodeId, State};

use self::invariants::Outage;
pub use self::journal::SimulatedJournal;
use self::load::{DISABLED, EARLY, FLAPPED, GUESSED, Load, ON_BOTH_SIDES, Typed};
use crate::clients::{ROOT, timestep_at};
use crate::clock::BEGIN_MS;
use crate::dice::Dice;
use crate::history::verdict_of;
use crate::host::Host;
use crate::invariants::Watch;
use crate::trace;
use crate::world::World;

const NODES: u64 = 3;
/// Mean time between two logins at each side, in ms.
const LOGIN_PAUSE_MS: u64 = 500;
/// How long anything may take that the run waits for, in ms.
const PATIENCE_MS: u64 = 40_000;
const CRASHES: usize = 3;
const FLAPS: usize = 3;
/// The wrong codes before each crash: fewer than the limit, but more in total.
const GUESSES: usize = 3;

/// Runs the outages for a seed, with the files in `folder`. Successive values of `variant` cover both levels, and
/// outages that do and do not outlast the allowance.
///
/// # Errors
/// The first violation.
pub fn run(seed: u64, variant: u64, folder: &Path) -> Result<()> {
    let level = [IsolationLevel::Totp, IsolationLevel::NoReuse][variant as usize % 2];
    let mut run = Run::found(Dice::new(seed), level, folder)?;
    (0..2).try_for_each(|_| run.short_outage())?;
    let outage = run.long_outage(level)?;
    (0..CRASHES).try_for_each(|_| run.guess_and_crash())?;
    run.fail_journal()?;
    run.flap()?;
    if variant % 3 == 1 {
        run.outlast(outage.allowed_until_ms)?;
    }
    run.flap_until_recorded()?;
    run.come_to_rest()?;
    let audit = run.watch.at_rest(&run.world).map_err(Error::msg)?;
    invariants::check(&outage, &run.load.logins.lock(), &run.load.users, &audit)
}

struct Run {
    world: World,
    watch: Watch,
    dice: Dice,
    load: Load,
    site: u64,
    /// A node of the majority.
    other: u64,
    is_under_load: bool,
    /// While the site is cut off: the logins that it has received since, and has not answered.
    unanswered: Option<Vec<usize>>,
}

impl Run {
    fn found(mut dice: Dice, level: IsolationLevel, folder: &Path) -> Result<Self> {
        let mut world = World::new(NODES, folder, dice.fork(1))?;
        let users = world.found(&mut dice)?.users;
        let site = dice.of(1..NODES + 1);
        world.finish(1, |parts| async move {
            parts.admin.cluster.finalize_upgrade(ROOT).await?;
            Ok(())
        })?;
        let load = world.finish(1, |parts| Load::create(parts, users, site, level))?;
        let mut run = Self {
            world,
            watch: Watch::default(),
            dice,
            load,
            site,
            other: site % NODES + 1,
            is_under_load: true,
            unanswered: None,
        };
        run.until("the site got no allowance", |run| {
            let revision = run.state_of(run.other).map(|state| state.revision());
            run.allowance().is_some_and(|it| Some(it.terms.heard) == revision)
        })?;
        Ok(run)
    }

    fn short_outage(&mut self) -> Result<()> {
        self.set_cut_off(true);
        self.pass_some(1_000..2_500)?;
        self.set_cut_off(false);
        self.until("the site did not regain its quorum", |run| {
            run.host(run.site).status().is_some_and(|status| status.has_quorum)
        })?;
        self.pass_some(6_000..8_000)
    }

    fn long_outage(&mut self, level: IsolationLevel) -> Result<Outage> {
        self.set_cut_off(true);
        let cut_ms = self.world.now_ms();
        self.until_serving()?;
        let timestep = timestep_at(self.world.now_ms());
        self.send(self.site, EARLY, Typed::Code(timestep));
        self.send(self.site, ON_BOTH_SIDES, Typed::Code(timestep + 1));
        self.send(self.other, ON_BOTH_SIDES, Typed::Code(timestep + 1));
        self.pass(1_000)?;
        Ok(Outage {
            site: self.site,
            level,
            cut_ms,
            allowed_until_ms: self.allowance().context("the allowance is gone")?.until_ms() - BEGIN_MS,
        })
    }

    fn guess_and_crash(&mut self) -> Result<()> {
        for _ in 0..GUESSES {
            self.send(self.site, GUESSED, Typed::Guess);
            self.pass_some(200..1_500)?;
        }
        self.send(self.site, 0, Typed::Password);
        self.pass_some(0..4)?;
        self.restart();
        self.until_serving()
    }

    fn fail_journal(&mut self) -> Result<()> {
        self.host(self.site).journal.set_failing(true);
        self.send(self.site, 0, Typed::Password);
        self.pass(2_000)?;
        self.host(self.site).journal.set_failing(false);
        self.restart();
        self.until_serving()?;
        self.pass(2_000)
    }

    /// Logins arrive just after the end of the allowance, and again after a restart.
    fn outlast(&mut self, allowed_until_ms: u64) -> Result<()> {
        self.pass(allowed_until_ms.saturating_sub(self.world.now_ms()))?;
        self.send(self.site, 0, Typed::Password);
        self.pass(1_000)?;
        self.restart();
        self.pass(8_000)?;
        self.send(self.site, 0, Typed::Password);
        self.pass(1_000)
    }

    /// The site accepts a login in every phase of a flapping link, but not that of a user who was disabled meanwhile.
    fn flap(&mut self) -> Result<()> {
        let user = self.load.users[DISABLED];
        self.world.spawn(self.other, move |parts| async move {
            drop(parts.admin.users.disable_user(ROOT, user, None).await);
        });
        for _ in 0..FLAPS {
            for (is_cut_off, ms) in [(true, 2_000..8_000), (false, 3_000..4_000)] {
                self.set_cut_off(is_cut_off);
                self.pass_some(ms)?;
                let answer = self.ask(FLAPPED)?;
                ensure!(
                    answer.is_some_and(|it| it.is_accept()),
                    "bad_link_is_no_worse: {}",
                    self.describe()
                );
            }
        }
        self.set_cut_off(true);
        let answer = self.ask(DISABLED)?;
        ensure!(
            matches!(answer, Some(Decision::Reject(_))),
            "revocation_arrives: {answer:?}"
        );
        Ok(())
    }

    /// The site's answer to a user's password.
    fn ask(&mut self, user: usize) -> Result<Option<Decision>> {
        let login = self.send(self.site, user, Typed::Password);
        self.pass(100)?;
        Ok(self.answer_to(login))
    }

    fn answer_to(&self, login: usize) -> Option<Decision> {
        let logins = self.load.logins.lock();
        verdict_of(&logins[login].answer.as_ref()?.1)
    }

    /// The link fails while the journal is being sent. In the end, the site crashes before it learns that its journal
    /// is recorded, so it will send the journal again.
    fn flap_until_recorded(&mut self) -> Result<()> {
        let is_recorded = |run: &Self| {
            let others = (1..=NODES).filter(|id| *id != run.site);
            let mut states = others.filter_map(|id| run.state_of(id));
            states.any(|state| state.isolation_reports().next().is_some())
        };
        for longest_ms in (1..=20).map(|flap| 100 * flap) {
            self.set_cut_off(false);
            self.until("isolation_ends: the site does not return", |run| {
                is_recorded(run) || run.is_returning()
            })?;
            let end_ms = self.world.now_ms() + self.dice.of(0..longest_ms);
            self.until("time stands still", |run| {
                is_recorded(run) || run.world.now_ms() >= end_ms
            })?;
            self.set_cut_off(true);
            if is_recorded(self) {
                self.restart();
                return self.pass(8_000);
            }
            self.pass_some(0..1_500)?;
        }
        bail!("isolation_ends: the journal was not recorded; {}", self.describe())
    }

    /// Whether the site sends its journal within a moment.
    fn is_returning(&self) -> bool {
        let site = self.host(self.site);
        let isolation = site.parts().and_then(|parts| parts.isolator.isolation_status());
        isolation.is_some_and(|it| match it.stopped {
            Some(_) => site.status().is_some_and(|status| status.has_quorum),
            None => it.returns_in.is_some_and(|left| left.as_millis() < 500),
        })
    }

    fn come_to_rest(&mut self) -> Result<()> {
        self.set_cut_off(false);
        self.until("isolation_ends: the site keeps its journal", |run| {
            let parts = run.host(run.site).parts();
            parts.is_some_and(|parts| parts.isolator.isolation_status().is_none())
        })?;
        self.pass(1_000)?;
        let login = self.send(self.site, 0, Typed::UnservedPassword);
        self.is_under_load = false;
        self.pass(3_000)?;
        let is_accepted = self.answer_to(login).is_some_and(|decision| decision.is_accept());
        ensure!(is_accepted, "isolation_ends: the site does not serve all clients again");
        self.until("the nodes do not catch up", |run| {
            let applied = Vec::from_iter(run.world.applied().map(|(_, _, at)| at));
            applied == [applied[0]; NODES as usize]
        })
    }

    fn tick(&mut self) -> Result<()> {
        for host in [self.site, self.other] {
            if self.is_under_load && self.dice.once_in(LOGIN_PAUSE_MS) {
                let (user, typed) = load::any_login(self.world.now_ms(), &mut self.dice);
                self.send(host, user, typed);
            }
        }
        self.world.tick();
        if let Some(failure) = self.world.failure.take() {
            bail!(failure);
        }
        self.check_answers_are_journaled()?;
        self.watch.check(&self.world).map_err(Error::msg)
    }

    /// An answer of the site that no other node can know of is on the site's disk.
    fn check_answers_are_journaled(&mut self) -> Result<()> {
        let journal = self.host(self.site).journal.clone();
        let Some(unanswered) = &mut self.unanswered else {
            return Ok(());
        };
        let mut logins = self.load.logins.lock();
        for number in Vec::from_iter(unanswered.extract_if(.., |number| logins[*number].answer.is_some())) {
            let login = &mut logins[number];
            login.is_cut_off = true;
            ensure!(
                journal.holds(&login.packet.0),
                "answer_is_journaled: {login:?} is not on the site's disk"
            );
        }
        Ok(())
    }

    fn send(&mut self, host: u64, user: usize, typed: Typed) -> usize {
        let number = self.load.send(&self.world, host, user, typed);
        if let Some(unanswered) = self.unanswered.as_mut().filter(|_| host == self.site) {
            unanswered.push(number);
        }
        number
    }

    fn set_cut_off(&mut self, is_cut_off: bool) {
        self.unanswered = is_cut_off.then(Vec::new);
        self.world.cut_off(self.site, is_cut_off);
    }

    fn restart(&mut self) {
        self.world.restart_id(self.site);
    }

    fn pass(&mut self, ms: u64) -> Result<()> {
        (0..ms).try_for_each(|_| self.tick())
    }

    fn pass_some(&mut self, ms: Range<u64>) -> Result<()> {
        let ms = self.dice.of(ms);
        self.pass(ms)
    }

    fn until_serving(&mut self) -> Result<()> {
        self.until("isolation_serves: the site does not serve", |run| {
            run.host(run.site).parts().is_some_and(|it| it.isolator.is_serving())
        })?;
        // A login from the millisecond of the switch gets no answer, because it may have arrived before the switch.
        self.tick()
    }

    fn until(&mut self, otherwise: &str, holds: impl Fn(&Self) -> bool) -> Result<()> {
        for _ in 0..PATIENCE_MS {
            if holds(self) {
                return Ok(());
            }
            self.tick()?;
        }
        bail!("{otherwise}; {}", self.describe())
    }

    /// The site's allowance, as the majority knows it.
    fn allowance(&self) -> Option<Allowance> {
        self.state_of(self.other)?.allowance(NodeId(self.site)).cloned()
    }

    fn state_of(&self, id: u64) -> Option<Arc<State>> {
        Some(self.host(id).parts()?.published.state())
    }

    fn host(&self, id: u64) -> &Host {
        &self.world.hosts[id as usize - 1]
    }

    fn describe(&self) -> String {
        let status = self.host(self.site).parts().map(|it| it.isolator.isolation_status());
        let lines = Vec::from_iter(self.world.hosts.iter().map(trace::line)).join("; ");
        format!("{:?}; {lines}", status.flatten())
    }
}
