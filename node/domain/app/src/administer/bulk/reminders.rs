//! Scheduled reminders of emailed invitations.
//!
//! The leader counts a reminder in the log before it sends the email, so a change of leader never sends one twice. The
//! reminder adds a code to the invitation, so the earlier link works until it expires, even if the email is lost. Invitations
//! that have expired, or date from before an upgrade or a restore, get no reminders, nor do users with a passkey.
//!
//! Caveat: a reminder that fails, or whose node stops before it is sent, still counts.

use quorate_analysis::rollout::Deadlines;
use quorate_core::change::SendReminder;
use quorate_core::method::{self, SALT_BYTES};
use quorate_core::{Change, Invitation, Sealed, State, Token, TokenId, Used};
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::due::{DueEmail, EmailKind, Rank};
use super::registration::Registration;
use super::route::Route;
use super::{BulkActions, RowOutcome, invite};
use crate::administer::lists;
use crate::administer::tokens::spec::REGISTRATION_MS;
use crate::{AdminError, Delivery};

const DAY_MS: u64 = 86_400_000;

impl BulkActions {
    /// `None` if the reminder is no longer due, or has no room.
    pub(super) async fn remind(&self, token: TokenId, deadlines: &Deadlines) -> Result<Option<Delivery>, AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let Some(token) = state.token(token).filter(|token| is_due(&state, token, now_ms)) else {
            return Ok(None);
        };
        let user = self.submitter.read_user(token.user)?;
        let registration = Registration::random(&self.submitter, token.id);
        let deadline_ms = deadlines.of(&state, &user, now_ms);
        let email = registration.email(&Route::of(&state, &user, &[], now_ms), deadline_ms, true)?;
        if !self.submitter.courier.has_room_for(&email, 0) {
            return Ok(None);
        }
        let change = Change::SendReminder(SendReminder {
            token: token.id,
            expected: token.revision,
            used: token.used,
            secret: self.secret_with(token, &registration.code)?,
            expires_ms: registration.expires_ms,
        });
        self.record_and_send(vec![change], email).await
    }

    /// The verifiers of this code and, unless one was used, of the token's earlier codes.
    fn secret_with(&self, token: &Token, code: &str) -> Result<Sealed, AdminError> {
        let earlier = self.submitter.open(Field::TokenSecret, token.id.0, &token.secret)?;
        let (salt, digests) = match earlier.split_first_chunk::<SALT_BYTES>() {
            Some((salt, digests)) if token.used == (Used::Times { uses: 0 }) => (*salt, digests),
            _ => (self.submitter.random(), &[][..]),
        };
        let mut verifiers = Zeroizing::new(method::verifiers(salt, [code.as_bytes()]));
        verifiers.extend(digests);
        Ok(self.submitter.seal(Field::TokenSecret, token.id.0, &verifiers))
    }
}

pub(super) fn due(state: &State, now_ms: u64) -> Vec<DueEmail> {
    if state.policy().reminders.unwrap_or_default().count == 0 {
        return Vec::new();
    }
    let due = state.tokens_after(None).filter(|token| is_due(state, token, now_ms));
    Vec::from_iter(due.map(|token| DueEmail {
        kind: EmailKind::Reminder(token.id),
        rank: Rank::Reminder,
        user: token.user,
        deadline_ms: None,
    }))
}

fn is_due(state: &State, token: &Token, now_ms: u64) -> bool {
    let (Some(Invitation::Mailed { reminders }), Some(expires_ms)) = (token.invitation, token.expires_ms) else {
        return false;
    };
    let (schedule, sent_ms) = (
        state.policy().reminders.unwrap_or_default(),
        expires_ms.saturating_sub(REGISTRATION_MS),
    );
    reminders < schedule.count
        && token.active_at(now_ms)
        && now_ms.saturating_sub(sent_ms) >= u64::from(schedule.interval_days) * DAY_MS
        && state.cluster().and_then(|cluster| cluster.restored_ms) < Some(sent_ms)
        && state
            .user(token.user)
            // A roll-out has its own reminders.
            .filter(|user| user.deadline_notes().warning.is_none_or(|it| it.deadline_ms <= sent_ms))
            .filter(|user| !lists::has_passkey(state, user, now_ms))
            .is_some_and(|user| invite::judge_reminder(state, user, now_ms) == RowOutcome::Mailed)
}
