//! The leader sends the emails that are [due](super::due), at one rate and within the daily limits of the gateways.

use std::sync::Arc;
use std::time::Duration;

use quorate_analysis::rollout::Deadlines;
use quorate_core::{Actor, Change, Gateway, Report, Revision, State};
use quorate_message::msg;
use tokio::time::Instant;

use super::due::{self, DueEmail, EmailKind, Rank};
use super::{BulkActions, rollout};
use crate::cluster::jobs;
use crate::users::courier::outbox::bulk_notices;
use crate::{AdminError, Delivery, Message, limits};

pub(super) const THIS_NODE: Actor = Actor::Root { uid: 0 };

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
                || state.gateways().any(|it| it.daily_limit.is_some())
                || rollout::sends_warnings(&state, self.submitter.clock.now_ms());
            if state.revision() != searched && invites {
                return;
            }
        }
    }

    /// One round. Returns how long to pause after it; none if nothing was due.
    pub(super) async fn send_due(&self) -> Result<Option<Duration>, AdminError> {
        let (round, is_any_due) = self.listings.scan(THIS_NODE, next_round).await?;
        let deadlines = Deadlines::new(&self.submitter.state());
        let mut failures = 0;
        for email in round {
            let delivery = match email.kind {
                EmailKind::NewUser => self.invite_new_user(email.user, &deadlines).await?,
                EmailKind::Queued(token) => self.send_queued(token, &deadlines).await?,
                EmailKind::Warning => self.warn(email.user, &deadlines).await?,
                EmailKind::Reminder(token) => self.remind(token, &deadlines).await?,
            };
            let Some(delivery) = delivery else { continue };
            if matches!(delivery.report, Report::Sent { .. }) {
                failures = 0;
                continue;
            }
            tracing::warn!(?email, "no message gateway confirmed a scheduled email");
            // A queued email that has failed before has its own pause, and uses nothing up.
            let is_retry = matches!(email.kind, EmailKind::Queued(_)) && email.rank == Rank::Retry;
            failures += usize::from(!is_retry && !delivery.is_recipient_refused);
            if failures == limits::REMINDER_FAILURES {
                jobs::fail(msg::scheduled_emails_paused());
                return Ok(Some(limits::REMINDER_BACKOFF));
            }
        }
        Ok(is_any_due.then_some(limits::REMINDER_PAUSE))
    }

    /// Sends a bulk email if the log accepts the changes, which it does for only one of two leaders.
    pub(super) async fn record_and_send(
        &self,
        changes: Vec<Change>,
        email: Message,
    ) -> Result<Option<Delivery>, AdminError> {
        if !self.record(changes).await? {
            return Ok(None);
        }
        Ok(Some(self.submitter.courier.clone().send_bulk(email).await))
    }

    /// Whether the log accepts these changes of the leader.
    pub(super) async fn record(&self, changes: Vec<Change>) -> Result<bool, AdminError> {
        let patience = limits::ADMINISTRATION_DEADLINE;
        Ok(self
            .submitter
            .propose_changes(THIS_NODE, changes, patience)
            .await?
            .is_none())
    }
}

/// The first emails for which a gateway has room, and whether any is due at all.
fn next_round(state: &Arc<State>, now_ms: u64) -> (Vec<DueEmail>, bool) {
    // Notices go first, because they expire.
    let reserved = bulk_notices(state);
    let is_full = |gateway: &Gateway| {
        state
            .bulk_room(gateway, now_ms)
            .is_some_and(|room| room as usize <= reserved)
    };
    let full = Vec::from_iter(state.gateways().filter(|it| is_full(it)).map(|it| it.id));
    let has_room = |email: &&DueEmail| due::gateways_of(state, email.user).any(|it| !full.contains(&it.id));
    let due = due::all(state, now_ms);
    let round = due.iter().filter(has_room).take(limits::REMINDERS_PER_ROUND);
    (round.copied().collect(), !due.is_empty())
}
