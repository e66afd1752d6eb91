//! The emails that the leader sends by itself: invitations of new users, warnings of enrolment deadlines, then
//! reminders. They share one rate limit.

use std::time::Duration;

use quorate_analysis::rollout::Deadlines;
use quorate_core::{Actor, Change, Report, Revision, TokenId, UserId};
use tokio::time::Instant;

use super::{BulkActions, rollout};
use crate::cluster::jobs;
use crate::{AdminError, Message, limits};

pub(super) const THIS_NODE: Actor = Actor::Root { uid: 0 };

/// An email that is due.
#[derive(Debug, Clone, Copy)]
enum Due {
    Invitation(UserId),
    Warning(UserId),
    Reminder(TokenId),
}

impl BulkActions {
    /// Sends the invitations and reminders that are due, while this node leads. Never returns.
    pub async fn send_on_schedule(self) {
        loop {
            jobs::pause(limits::REMINDER_POLL).await;
            if self.submitter.replica.leader_id() != Some(self.submitter.node) || self.submitter.keys.is_empty() {
                continue;
            }
            // A new leader may not have applied its log yet, and would find nothing due.
            let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
            if self.submitter.replica.barrier(deadline).await.is_err() {
                continue;
            }
            let revision = self.submitter.state().revision();
            match self.send_due().await {
                Ok(Some(pause)) => jobs::pause(pause).await,
                Ok(None) => self.idle(revision).await,
                Err(error) => {
                    jobs::fail(error.job_failure());
                    tracing::warn!(%error, "scheduled invitations and reminders were interrupted; they continue later");
                    jobs::pause(limits::REMINDER_PAUSE).await;
                }
            }
        }
    }

    /// Waits for the next search. That comes sooner if a change since `searched` may have brought a new user or date.
    async fn idle(&self, searched: Revision) {
        let until = Instant::now() + limits::REMINDER_IDLE;
        while Instant::now() < until {
            jobs::pause(limits::NEW_USER_POLL).await;
            let state = self.submitter.state();
            let invites = state.directories().any(|it| it.invites_new_users)
                || rollout::sends_warnings(&state, self.submitter.clock.now_ms());
            if state.revision() != searched && invites {
                return;
            }
        }
    }

    /// One round. Returns how long to pause after it; none if nothing was due.
    pub(super) async fn send_due(&self) -> Result<Option<Duration>, AdminError> {
        let invitations = self.due_invitations().await?.into_iter().map(Due::Invitation);
        let warnings = self.due_warnings().await?.into_iter().map(Due::Warning);
        let reminders = self.due_reminders().await?.into_iter().map(Due::Reminder);
        let due = Vec::from_iter(
            invitations
                .chain(warnings)
                .chain(reminders)
                .take(limits::REMINDERS_PER_ROUND),
        );
        let deadlines = Deadlines::new(&self.submitter.state());
        let mut failures = 0;
        for email in due.iter().copied() {
            let report = match email {
                Due::Invitation(user) => self.invite_new_user(user, &deadlines).await?,
                Due::Warning(user) => self.warn(user, &deadlines).await?,
                Due::Reminder(token) => self.remind(token, &deadlines).await?,
            };
            match report {
                Some(Report::Sent { .. }) => failures = 0,
                Some(Report::Failed | Report::Unknown) => {
                    tracing::warn!(?email, "no message gateway confirmed a scheduled email");
                    failures += 1;
                }
                None => {}
            }
            if failures == limits::REMINDER_FAILURES {
                return Ok(Some(limits::REMINDER_BACKOFF));
            }
        }
        Ok((!due.is_empty()).then_some(limits::REMINDER_PAUSE))
    }

    /// Sends the email if the log accepts the changes, which it does for only one of two leaders.
    pub(super) async fn record_and_send(
        &self,
        changes: Vec<Change>,
        email: Message,
    ) -> Result<Option<Report>, AdminError> {
        let patience = limits::ADMINISTRATION_DEADLINE;
        let refused = self.submitter.propose_changes(THIS_NODE, changes, patience).await?;
        Ok(match refused {
            Some(_) => None,
            None => Some(self.submitter.courier.clone().invite(email).await),
        })
    }
}
