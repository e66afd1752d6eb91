//! Invitations and reminders of staff for which no message gateway had room. The leader sends them later.
//!
//! The invitation is created at once and by its author, so it records the same origin as any other. It gets its code
//! and its validity when it is sent.

use quorate_analysis::rollout::Deadlines;
use quorate_core::change::{QueueInvitation, SendReminder};
use quorate_core::limits::HOUR_MS;
use quorate_core::{Change, Invitation, LevelRule, Report, State, Token, TokenId, UserId};

use super::due::{DueEmail, EmailKind, Rank};
use super::registration::Registration;
use super::route::Route;
use super::{BulkAction, BulkActions, BulkJob, RowOutcome, UserAction, invite};
use crate::administer::lists::open_invitation;
use crate::{AdminError, Delivery, Message, limits};

impl BulkActions {
    /// The changes that queue this email. A reminder leaves the previous invitation valid until it is sent.
    pub(super) fn queueing(&self, state: &State, job: &BulkJob, user: UserId, email: &Message) -> Vec<Change> {
        let now_ms = self.submitter.clock.now_ms();
        let open = state.user(user).and_then(|user| open_invitation(state, user, now_ms));
        let is_reminder = job.action == BulkAction::People(UserAction::Remind)
            && open.is_none_or(|open| !state.is_unsent_invitation(open));
        let queue = |token| {
            Change::QueueInvitation(QueueInvitation {
                token,
                is_reminder,
                failures: 0,
            })
        };
        if let Some(open) = open
            && is_reminder
            && state.may_queue_invitation(open)
        {
            return vec![queue(open.id)];
        }
        let mut changes = self.invitation(state, job, user, Some(email));
        changes.push(queue(job.token_of(user.0)));
        changes
    }

    /// `None` if the email is no longer due, or has no room.
    pub(super) async fn send_queued(
        &self,
        token: TokenId,
        deadlines: &Deadlines,
    ) -> Result<Option<Delivery>, AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let Some(token) = state
            .token(token)
            .filter(|it| due_email(&state, it, deadlines, now_ms).is_some())
        else {
            return Ok(None);
        };
        let Some(Invitation::Queued {
            is_reminder, failures, ..
        }) = token.invitation
        else {
            return Ok(None);
        };
        let user = self.submitter.read_user(token.user)?;
        let registration = Registration::random(&self.submitter, token.id);
        let deadline_ms = deadlines.of(&state, &user, now_ms);
        let email = registration.email(&Route::of(&state, &user, &[], now_ms), deadline_ms, is_reminder)?;
        if !self.submitter.courier.has_room_for(&email, 0) {
            return Ok(None);
        }
        let change = Change::SendReminder(SendReminder {
            token: token.id,
            expected: token.revision,
            used: token.used,
            secret: registration.secret(),
            expires_ms: registration.expires_ms,
        });
        let delivery = self.record_and_send(vec![change], email).await?;
        self.queue_if_failed(delivery, token.id, is_reminder, failures).await?;
        Ok(delivery)
    }

    /// A refused recipient is tried again too: a gateway that refuses everyone often blames the recipient.
    pub(super) async fn queue_if_failed(
        &self,
        delivery: Option<Delivery>,
        token: TokenId,
        is_reminder: bool,
        earlier_failures: u8,
    ) -> Result<(), AdminError> {
        let has_queue = self.submitter.state().level() >= LevelRule::DailyLimits.level();
        let has_failed = delivery.is_some_and(|it| it.report == Report::Failed);
        if has_queue && has_failed && earlier_failures < limits::INVITATION_RETRIES {
            let again = QueueInvitation {
                token,
                is_reminder,
                failures: earlier_failures + 1,
            };
            self.record(vec![Change::QueueInvitation(again)]).await?;
        }
        Ok(())
    }
}

pub(super) fn due(state: &State, now_ms: u64) -> impl Iterator<Item = DueEmail> {
    let (tokens, deadlines) = (state.tokens_after(None), Deadlines::new(state));
    tokens.filter_map(move |token| due_email(state, token, &deadlines, now_ms))
}

fn due_email(state: &State, token: &Token, deadlines: &Deadlines, now_ms: u64) -> Option<DueEmail> {
    let Some(Invitation::Queued { is_reminder, failures }) = token.invitation else {
        return None;
    };
    let user = state.user(token.user)?;
    if !state.is_queued_invitation(token) || invite::way(state, user, now_ms) != RowOutcome::Mailed {
        return None;
    }
    let rank = match failures {
        0 if is_reminder => Rank::Reminder,
        0 => Rank::FirstNotice,
        _ if now_ms < token.queued_ms? + (HOUR_MS << (failures.min(limits::INVITATION_RETRIES) - 1)) => return None,
        _ => Rank::Retry,
    };
    Some(DueEmail {
        kind: EmailKind::Queued(token.id),
        rank,
        user: user.id,
        deadline_ms: deadlines.of(state, user, now_ms),
    })
}
