//! Rejects without a log entry of their own: counted, delayed as long as a commit takes, and summarised.

use std::net::IpAddr;

use parking_lot::Mutex;
use quorate_core::command::SummarizeRejects;
use quorate_core::reply::Reply;
use quorate_core::{Command, Failure, Fingerprint, Method, Reason, State};
use tokio::time::{Instant, interval, sleep};

use super::average::Average;
use super::budget::{BudgetKey, Budgets, Uncommitted};
use super::{Answer, Authenticator, Decision, Login};
use crate::limits;
use crate::ports::random;
use crate::propose::propose_until_known;

/// The budgets, and how long a commit currently takes.
pub(super) struct LocalRejects {
    budgets: Mutex<Budgets>,
    pub(super) commit_time: Average,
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
    pub(super) fn may_commit(&self, state: &State, login: &Login, command: &Command) -> bool {
        let Command::RecordFailure(record) = command else {
            return true;
        };
        let user = record.judged.user.and_then(|(user, _)| state.user(user));
        let counts = match (record.failure, user) {
            (_, None) => record.refused_by.is_some(),
            (Failure::WrongPassword, Some(_)) => true,
            // Guesses for a locked factor are not counted.
            (Failure::WrongCode, Some(user)) => !record.meets_lock(state, user, state.stamp().ms),
            (_, Some(_)) => false,
        };
        let within_budget = self
            .local_rejects
            .budgets
            .lock()
            .take(key_of(login), self.clock.now_ms());
        counts || within_budget
    }

    /// Rejects without a log entry, but not sooner than with a commit: response times must not tell the two apart.
    pub(super) async fn reject_locally(&self, login: &Login, reason: Reason, method: Option<Method>) -> Answer {
        self.local_rejects
            .budgets
            .lock()
            .note_uncommitted(key_of(login), self.clock.now_ms());
        sleep(self.local_rejects.commit_time.duration()).await;
        Answer {
            decision: Decision::Reject(reason),
            method,
            replayed: false,
            reply: Reply::default(),
            keys: None,
            is_held: false,
        }
    }

    /// Audits local rejects, with one record per client, source and interval. Never returns: spawn it once per node.
    pub async fn summarize_rejects(&self) {
        let mut interval = interval(limits::SUMMARY_INTERVAL);
        loop {
            interval.tick().await;
            self.summarize_rejects_now().await;
        }
    }

    /// One round of [`summarize_rejects`](Self::summarize_rejects), also called when the node stops. Waits for a
    /// quorum if necessary: a summary is an audit record and must be neither lost nor duplicated.
    pub async fn summarize_rejects_now(&self) {
        let _round = self.local_rejects.round.lock().await;
        let uncommitted = self.local_rejects.budgets.lock().take_uncommitted();
        for (key, rejects) in uncommitted {
            let command = self.summary(key, rejects);
            loop {
                let deadline = Instant::now() + limits::SUMMARY_INTERVAL;
                if propose_until_known(&*self.replica, &command, deadline).await.is_ok() {
                    break;
                }
            }
        }
    }

    fn summary(&self, (client, source): BudgetKey, rejects: Uncommitted) -> Command {
        Command::SummarizeRejects(SummarizeRejects {
            request: Fingerprint(random(&*self.entropy)),
            node: self.node,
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
    let source: IpAddr = login.request.source.to_canonical();
    (login.request.client, source)
}
