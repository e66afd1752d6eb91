//! The log's time when it is ahead of the clocks, and turning it back.
//!
//! If the clocks of most nodes were ahead for a while, so is the time in the log. Once they are right again, every
//! login seems to be too old, and gets no answer until the clocks have caught up. Health checks
//! must learn of it ([`TimeAhead`]), and the leader turns the time back ([`TimeKeeper`]).
//!
//! It waits a little first: a machine that has just started may have a clock that is behind, until its time service has
//! set it. Silence makes a NAS ask elsewhere, while a wrong time would reject right codes.
//!
//! The leader also notes the running time, which ends the pause in deletion after a jump ([`State::deletion_time_ms`]).

use std::fmt;
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use quorate_core::command::{NoteRunningTime, TurnBackTime};
use quorate_core::{Command, Level, LevelRule, NodeId, Outcome, State, limits as core_limits};
use quorate_message::{Message, utc};
use tokio::time::Instant;

use super::levels::common_level;
use crate::audit::AuditReader;
use crate::cluster::jobs;
use crate::limits;
use crate::ports::{Clock, ClockStatus, ClusterStatus, Replica};

/// The log's time is so far ahead of the clocks that no login is answered.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TimeAhead {
    /// By how much, in ms.
    pub by_ms: u64,
    /// When the clocks will have caught up, in ms since 1970.
    pub until_ms: u64,
    pub remedy: TimeRemedy,
}

/// What ends this earlier.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum TimeRemedy {
    /// Nothing to do: the leader turns the time back.
    Wait,
    /// The next cluster level has to be in force.
    Finalize,
    /// The same, but these nodes prevent it.
    Upgrade(String),
    /// Most clocks disagree, or show a time that cannot be right.
    SetClocks,
}

impl TimeAhead {
    /// Compares the log's time with the cluster's clocks. `now_ms` is this node's clock.
    #[must_use]
    pub fn of(state: &State, status: &ClusterStatus, now_ms: u64) -> Option<TimeAhead> {
        Self::compare(state, status.clock, now_ms, || {
            TimeRemedy::by_level(state.level(), status)
        })
    }

    /// The same for a caller that has no status. It collects one only if the log's time is ahead.
    #[must_use]
    pub fn at(replica: &dyn Replica, now_ms: u64) -> Option<TimeAhead> {
        let state = replica.state();
        Self::compare(&state, replica.clock(), now_ms, || {
            TimeRemedy::by_level(state.level(), &replica.status())
        })
    }

    fn compare(state: &State, clock: ClockStatus, now_ms: u64, remedy: impl FnOnce() -> TimeRemedy) -> Option<Self> {
        let right_ms = now_ms.saturating_add_signed(clock.ahead_ms.unwrap_or(0).saturating_neg());
        let until_ms = state.stamp().ms;
        let by_ms = until_ms.saturating_sub(right_ms);
        (by_ms > core_limits::JUDGEMENT_MS).then(|| TimeAhead {
            by_ms,
            until_ms,
            remedy: match clock.agreed && right_ms >= limits::EARLIEST_MS {
                true => remedy(),
                false => TimeRemedy::SetClocks,
            },
        })
    }
}

impl TimeRemedy {
    fn by_level(level: Level, status: &ClusterStatus) -> TimeRemedy {
        if level >= Level::SECOND {
            return TimeRemedy::Wait;
        }
        match common_level(status, level) {
            Ok(_) => TimeRemedy::Finalize,
            Err(holdouts) => TimeRemedy::Upgrade(holdouts.to_string()),
        }
    }
}

impl fmt::Display for TimeAhead {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let (until, by) = (utc(self.until_ms), span(self.by_ms));
        write!(
            f,
            "no login is answered until {until} UTC; the log's time is {by} ahead, as the clocks were wrong before; {}",
            self.remedy
        )
    }
}

impl fmt::Display for TimeRemedy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            TimeRemedy::Wait => f.write_str("it is set right by itself within a minute"),
            TimeRemedy::Finalize => f.write_str("to end this now, run: quorate upgrade finalize"),
            TimeRemedy::Upgrade(who) => write!(f, "{who}; then run: quorate upgrade finalize"),
            TimeRemedy::SetClocks => f.write_str("start all nodes and set their clocks (chronyc makestep)"),
        }
    }
}

/// A duration in the largest unit of which there are at least two.
fn span(ms: u64) -> String {
    let seconds = ms / 1_000;
    match seconds {
        0..120 => format!("{seconds} s"),
        120..7_200 => format!("{} min", seconds / 60),
        7_200..172_800 => format!("{} h", seconds / 3_600),
        _ => format!("{} days", seconds / 86_400),
    }
}

/// While this node leads, notes the running time, and turns the log's time back once it has been ahead for a while.
pub struct TimeKeeper {
    replica: Arc<dyn Replica>,
    reader: AuditReader,
    clock: Arc<dyn Clock>,
    node: NodeId,
    patience: Duration,
    /// Running time since the last note. Rounds are counted, because a monotonic clock can jump too.
    unnoted_ms: AtomicU64,
}

impl TimeKeeper {
    /// `patience` is how long the clocks must agree on an earlier time: [`limits::TIME_PATIENCE`], except in tests.
    #[must_use]
    pub fn new(
        replica: Arc<dyn Replica>,
        reader: AuditReader,
        clock: Arc<dyn Clock>,
        node: NodeId,
        patience: Duration,
    ) -> Self {
        Self {
            replica,
            reader,
            clock,
            node,
            patience,
            unnoted_ms: AtomicU64::new(0),
        }
    }

    /// Compares the time with the clocks in a loop. Never returns.
    pub async fn run(&self) {
        let mut ahead_since: Option<(u64, Instant)> = None;
        loop {
            jobs::pause(limits::TIME_INTERVAL).await;
            self.note_running_time().await;
            ahead_since = match (self.wrong_ms(), ahead_since) {
                (Some(wrong_ms), Some((former_ms, since))) if wrong_ms == former_ms => Some((wrong_ms, since)),
                (wrong_ms, _) => wrong_ms.map(|wrong_ms| (wrong_ms, Instant::now())),
            };
            if let Some((wrong_ms, since)) = ahead_since
                && since.elapsed() >= self.patience
                && self.replica.leader_id() == Some(self.node)
            {
                self.turn_back(wrong_ms).await;
            }
        }
    }

    /// Counts one round, and proposes a note if one is due.
    async fn note_running_time(&self) {
        let state = self.replica.state();
        if !state.level().has(LevelRule::DeletionPause) || self.replica.leader_id() != Some(self.node) {
            return self.unnoted_ms.store(0, Ordering::Relaxed);
        }
        let (round_ms, step_ms) = (
            limits::TIME_INTERVAL.as_millis() as u64,
            core_limits::RUNNING_TIME_STEP_MS,
        );
        let unnoted_ms = self.unnoted_ms.fetch_add(round_ms, Ordering::Relaxed) + round_ms;
        // Otherwise frequent changes of the leader would look like a jump, and a real one would be reported late.
        let is_log_old =
            self.clock.now_ms().saturating_sub(state.stamp().ms) > step_ms && self.replica.status().clock.in_time;
        if unnoted_ms < step_ms && !is_log_old {
            return;
        }
        let running_ms = state.running_ms() + unnoted_ms.min(step_ms);
        let command = Command::NoteRunningTime(NoteRunningTime { running_ms });
        // A proposal that fails may still be committed, and must not be counted again.
        self.unnoted_ms.store(0, Ordering::Relaxed);
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        if let Err(error) = self.replica.propose(&command, deadline).await {
            tracing::debug!(%error, "the running time was not noted");
        }
    }

    /// The log's time, if it is ahead and can be turned back. It stands still then.
    fn wrong_ms(&self) -> Option<u64> {
        let ahead = self.ahead()?;
        (ahead.remedy == TimeRemedy::Wait).then_some(ahead.until_ms)
    }

    fn ahead(&self) -> Option<TimeAhead> {
        TimeAhead::at(&*self.replica, self.clock.now_ms())
    }

    async fn turn_back(&self, wrong_ms: u64) {
        let Some(ahead) = self.ahead() else { return };
        let leap = self.reader.leap(wrong_ms.saturating_sub(ahead.by_ms)).await;
        let command = Command::TurnBackTime(TurnBackTime {
            node: self.node,
            from_ms: wrong_ms,
            // If it is unknown, users whose codes were ahead too have to wait a little longer.
            leap: leap.ok().flatten(),
        });
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        let proposed = self.replica.propose(&command, deadline).await;
        match proposed.map(|proposed| proposed.outcome) {
            Ok(Outcome::Done { .. }) => tracing::warn!(
                ahead_ms = ahead.by_ms,
                "the log's time was ahead, because the clocks were wrong before; it was turned back"
            ),
            Ok(outcome) => tracing::warn!(?outcome, "the log's time was not turned back; retrying"),
            Err(error) => {
                jobs::fail(Message::verbatim(error));
                tracing::warn!(%error, "the log's time was not turned back; retrying");
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::command::ClockJump;
    use quorate_core::{Factor, Refusal};

    use super::*;
    use crate::authenticate::{Decision, Silence};
    use crate::testing::{PASSCODE_ONLY, TestArchive, World, client};

    const HOUR_MS: u64 = 3_600_000;

    fn ahead(world: &World) -> Option<TimeAhead> {
        TimeAhead::of(&world.replica.state(), &world.replica.status(), world.clock.now_ms())
    }

    /// A cluster whose clocks were an hour ahead when an application was created.
    async fn after_an_hour_ahead() -> World {
        let world = World::founded();
        world.clock.advance_ms(HOUR_MS);
        world.application("vpn", &[Factor::Password, Factor::ANY_CODE]).await;
        assert_eq!(ahead(&world), None);
        world.clock.turn_back_ms(HOUR_MS);
        world
    }

    #[tokio::test]
    async fn it_says_until_when_and_what_ends_it() {
        let world = after_an_hour_ahead().await;
        let found = ahead(&world).unwrap();
        assert_eq!((found.by_ms, &found.remedy), (HOUR_MS, &TimeRemedy::Finalize));
        assert_eq!(
            found.to_string(),
            "no login is answered until 2027-01-15 09:00:00 UTC; the log's time is 60 min ahead, as the clocks were \
             wrong before; to end this now, run: quorate upgrade finalize"
        );
        world.replica.run_releases(&[Some(Level::CURRENT), Some(Level::FIRST)]);
        let remedy = ahead(&world).unwrap().remedy.to_string();
        assert!(
            remedy.contains("n2 still runs version 0.1.0: upgrade it; then run"),
            "{remedy}"
        );
        world.replica.agree(false);
        assert_eq!(ahead(&world).unwrap().remedy, TimeRemedy::SetClocks);
        world.replica.agree(true);
        world.raise_level_to(Level::SECOND);
        assert_eq!(ahead(&world).unwrap().remedy, TimeRemedy::Wait);
        world.clock.advance_ms(HOUR_MS - core_limits::JUDGEMENT_MS);
        assert_eq!(ahead(&world), None, "logins are answered again");
    }

    #[tokio::test(start_paused = true)]
    async fn it_is_turned_back_once_most_clocks_have_agreed_for_a_while() {
        let world = after_an_hour_ahead().await;
        let application = world.replica.state().applications().next().unwrap().id;
        let mut settings = client("gate", "192.0.2.0/24", application);
        settings.modes = PASSCODE_ONLY;
        let gate = world.add_client(settings).await;
        let login = || async {
            let packet = world.packet(&gate, "nobody", "123456", None);
            world.authenticator().authenticate(packet).await.decision
        };
        assert_eq!(login().await, Decision::Silent(Silence::LogTime));
        world.raise_level_to(Level::SECOND);
        world.replica.take_commands();

        let reader = world.audit_reader(TestArchive::of(&world.replica));
        let patience = limits::TIME_PATIENCE;
        let keeper = TimeKeeper::new(world.replica.clone(), reader, world.clock.clone(), NodeId(1), patience);
        let running = tokio::spawn(async move { keeper.run().await });
        tokio::time::sleep(patience * 9 / 10).await;
        // Some clock is wrong again for a moment.
        world.replica.agree(false);
        tokio::time::sleep(patience).await;
        world.replica.agree(true);
        tokio::time::sleep(patience * 9 / 10).await;
        assert_eq!(world.replica.take_commands(), []);
        tokio::time::sleep(patience).await;
        assert_eq!(ahead(&world), None);
        let now_ms = world.clock.now_ms();
        let expected = TurnBackTime {
            node: NodeId(1),
            from_ms: now_ms + HOUR_MS,
            leap: Some(ClockJump {
                before_ms: now_ms,
                after_ms: now_ms + HOUR_MS,
            }),
        };
        assert_eq!(world.replica.take_commands(), [Command::TurnBackTime(expected)]);
        assert!(matches!(login().await, Decision::Reject(_)));
        running.abort();
    }

    #[tokio::test]
    async fn an_idle_leader_notices_a_jump_and_ends_its_pause_after_a_day_of_rounds() {
        let world = World::founded();
        world.raise_level_to(Level::FIFTH);
        let reader = world.audit_reader(TestArchive::of(&world.replica));
        let keeper = TimeKeeper::new(
            world.replica.clone(),
            reader,
            world.clock.clone(),
            NodeId(1),
            Duration::ZERO,
        );
        world.clock.advance_ms(1_000 * HOUR_MS);
        for (rounds, jumps) in [(1, 1), (86_400, 1), (1_200, 0)] {
            for _ in 0..rounds {
                world.clock.advance_ms(1_000);
                keeper.note_running_time().await;
            }
            assert_eq!(world.replica.state().time_jumps().len(), jumps, "{rounds}");
        }
    }

    #[tokio::test]
    async fn a_time_before_this_release_is_not_believed() {
        let world = World::founded();
        world.raise_level_to(Level::SECOND);
        world.clock.turn_back_ms(world.clock.now_ms() - limits::EARLIEST_MS + 1);
        assert_eq!(ahead(&world).unwrap().remedy, TimeRemedy::SetClocks);
    }

    #[tokio::test]
    async fn a_former_release_refuses_to_turn_back() {
        let world = after_an_hour_ahead().await;
        let turn = Command::TurnBackTime(TurnBackTime {
            node: NodeId(1),
            from_ms: world.replica.state().stamp().ms,
            leap: None,
        });
        let outcome = world.replica.commit(&turn).outcome;
        assert_eq!(outcome, Outcome::Refused(Refusal::LevelTooLow));
    }
}
