//! Rejects without a log entry of their own: counted, delayed as long as a commit takes, and summarised.

use parking_lot::Mutex;
use quorate_core::command::SummarizeRejects;
use quorate_core::{Command, Failure, Fingerprint, Method, Outcome, Reason, Refusal, Stamp, State, Verdict};
use tokio::time::{Instant, interval, sleep_until};

use crate::authenticate::evaluate::{Interrupted, refused};
use crate::authenticate::timing::average::Average;
use crate::authenticate::{Answer, Authenticator, Decision, Login};
use crate::clients::budget::{BudgetKey, Budgets, Uncommitted};
use crate::cluster::jobs;
use crate::limits;

/// The budgets, and how long a commit currently takes.
pub(in crate::authenticate) struct LocalRejects {
    budgets: Mutex<Budgets>,
    pub(in crate::authenticate) commit_time: Average,
    /// Held during a round of summaries, so that the round at a stop waits for one that is in progress.
    round: tokio::sync::Mutex<()>,
}

impl Default for LocalRejects {
    fn default() -> Self {
        Self {
            budgets: Mutex::new(Budgets::default()),
            commit_time: Average::new(limits::COMMIT_DELAY_FIRST, limits::COMMIT_DELAY_MAX),
            round: tokio::sync::Mutex::new(()),
        }
    }
}

impl Authenticator {
    /// Whether a verdict may be committed. Always true for accepts and for failures that count towards a lockout or
    /// delay.
    pub(in crate::authenticate) fn may_commit(&self, state: &State, login: &Login, command: &Command) -> bool {
        let Command::RecordFailure(record) = command else {
            return true;
        };
        let user = record.judged.user.and_then(|(user, _)| state.user(user));
        let counts = match (record.failure, user) {
            (_, None) => record.refused_by.is_some(),
            (Failure::WrongPassword, Some(user)) => !record.meets_delay(state, user, self.deps.now_ms()),
            // Guesses for a locked factor are not counted.
            (Failure::WrongCode, Some(user)) => {
                !record.meets_lock(state, user, state.stamp().ms) && !record.repeats_code(state)
            }
            (_, Some(_)) => false,
        };
        let mut budgets = self.local_rejects.budgets.lock();
        let within_budget = budgets.take(key_of(login), self.deps.now_ms());
        counts || within_budget
    }

    /// Rejects a failure that may not be committed, but only if the log would reject it too: this node may be behind.
    /// Returns `None` for a repetition of an accepted login, which has to be committed like any accept.
    ///
    /// A recent barrier usually needs no round trip, so a flood causes no traffic between the nodes.
    pub(in crate::authenticate) async fn reject_over_budget(
        &self,
        login: &Login,
        command: &Command,
        method: Option<Method>,
    ) -> Result<Option<Answer>, Interrupted> {
        let begun = Instant::now();
        self.deps.replica.recent_barrier(login.deadline).await?;
        let stamp = Stamp { ms: self.deps.now_ms() };
        let outcome = quorate_core::decide(&self.deps.state(), stamp, command).map(|decided| decided.outcome);
        match outcome {
            Ok(Outcome::Verdict {
                verdict: Verdict::Accept,
                ..
            }) => Ok(None),
            Ok(_) => Ok(Some(
                self.reject_locally(login, Reason::OverBudget, method, begun).await,
            )),
            Err(Refusal::Stale) => Err(Interrupted::StateChanged),
            Err(refusal) => Err(refused(refusal).into()),
        }
    }

    /// Rejects without a log entry, but not before a commit that started at `begun` would end: response times must not
    /// tell the two apart.
    pub(in crate::authenticate) async fn reject_locally(
        &self,
        login: &Login,
        reason: Reason,
        method: Option<Method>,
        begun: Instant,
    ) -> Answer {
        let (rejects, now_ms) = (&self.local_rejects, self.deps.now_ms());
        rejects.budgets.lock().note_uncommitted(key_of(login), now_ms);
        sleep_until(begun + rejects.commit_time.duration()).await;
        Answer::new(Decision::Reject(reason), method)
    }

    /// Audits local rejects and unrecorded relayed logins, with one record per client, source and interval. Never returns:
    /// spawn it once per node.
    pub async fn summarize_rejects(&self) {
        let mut interval = interval(limits::SUMMARY_INTERVAL);
        loop {
            jobs::idle(interval.tick()).await;
            self.summarize_rejects_now().await;
        }
    }

    /// One round of [`summarize_rejects`](Self::summarize_rejects), also called when the node stops. Waits for a
    /// quorum if necessary: a summary is an audit record and must be neither lost nor duplicated.
    pub async fn summarize_rejects_now(&self) {
        let _round = self.local_rejects.round.lock().await;
        let uncommitted = self.local_rejects.budgets.lock().take_uncommitted();
        let rejects = uncommitted.into_iter().map(|(key, rejects)| self.summary(key, rejects));
        for command in Vec::from_iter(rejects.chain(self.relayed_summaries())) {
            loop {
                let deadline = Instant::now() + limits::SUMMARY_INTERVAL;
                if self.deps.propose(&command, deadline).await.is_ok() {
                    break;
                }
                // A node that is cut off, or whose disk is full, fails at once.
                tokio::time::sleep(limits::RETRY_PAUSE_MAX).await;
            }
        }
    }

    fn summary(&self, (client, source): BudgetKey, rejects: Uncommitted) -> Command {
        Command::SummarizeRejects(SummarizeRejects {
            request: Fingerprint(self.deps.random()),
            node: self.deps.node,
            client,
            source,
            from_ms: rejects.from_ms,
            to_ms: rejects.to_ms,
            rejects: rejects.rejects,
            refused_place: None,
        })
    }
}

fn key_of(login: &Login) -> BudgetKey {
    (login.request.client, login.request.source.to_canonical())
}
