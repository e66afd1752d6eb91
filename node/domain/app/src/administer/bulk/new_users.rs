//! Automatic invitations of a directory's new users, and of users who sign in without one.
//!
//! The replicated state says who is waiting, so any leader continues where another has stopped. A user whom no email
//! can reach gets no code, because no one would hand it over, and keeps waiting.
//!
//! Caveat: an invitation whose node stops before it is sent is followed only by its reminders.

use std::sync::Arc;

use quorate_analysis::rollout::Deadlines;
use quorate_core::change::InviteNewUser;
use quorate_core::{Actor, Change, DirectoryId, Report, State, TokenId, User, UserId, plan};

use super::due::{DueEmail, EmailKind, Rank};
use super::registration::Registration;
use super::route::Route;
use super::{BulkActions, RowOutcome, invite};
use crate::{AdminError, Delivery, Message};

impl BulkActions {
    /// The active new users of a directory who have not been invited yet, oldest first. The outcome is
    /// [`RowOutcome::Mailed`] for those whose turn has not come, and otherwise says what is in the way.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn uninvited_users(
        &self,
        actor: Actor,
        directory: DirectoryId,
    ) -> Result<Vec<(Arc<User>, RowOutcome)>, AdminError> {
        let find = move |state: &Arc<State>, now_ms| {
            let is_its_user = |user: &&Arc<User>| user.origin.as_ref().is_some_and(|it| it.directory == directory);
            let users = waiting(state).into_iter().filter(is_its_user);
            let rows = users.map(|user| (user.clone(), invite::judge(state, user, now_ms)));
            Vec::from_iter(rows.filter(|(_, outcome)| *outcome != RowOutcome::Disabled))
        };
        self.listings.scan(actor, find).await
    }

    /// `None` if the invitation is no longer due, or has no room.
    pub(super) async fn invite_new_user(
        &self,
        user: UserId,
        deadlines: &Deadlines,
    ) -> Result<Option<Delivery>, AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let Some(user) = state.user(user).filter(|user| is_due(&state, user, now_ms)) else {
            return Ok(None);
        };
        let deadline_ms = deadlines.of(&state, user, now_ms);
        let token = TokenId(self.submitter.random_id());
        let (changes, email) = self.automatic_invitation(&state, user, token, deadline_ms, now_ms)?;
        if !self.submitter.courier.has_room_for(&email, 0) {
            return Ok(None);
        }
        let delivery = self.record_and_send(changes, email).await?;
        self.queue_if_failed(delivery, token, false, 0).await?;
        Ok(delivery)
    }

    /// Emails an invitation if the policy allows it. The caller has verified the user's password. Returns whether a
    /// message gateway has confirmed the email.
    pub async fn invite_at_sign_in(&self, user: UserId) -> bool {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let is_allowed = |user: &&Arc<User>| {
            state.invites_at_sign_in(user, now_ms) && invite::judge(&state, user, now_ms) == RowOutcome::Mailed
        };
        let Some(user) = state.user(user).filter(is_allowed) else {
            return false;
        };
        let deadline_ms = plan::deadline_ms(&state, user, now_ms);
        // The user is waiting for it, so it is no bulk email.
        let sent = async {
            let token = TokenId(self.submitter.random_id());
            let (changes, email) = self.automatic_invitation(&state, user, token, deadline_ms, now_ms)?;
            let is_recorded = self.record(changes).await?;
            Ok(is_recorded && matches!(self.submitter.courier.clone().invite(email).await, Report::Sent { .. }))
        };
        sent.await.unwrap_or_else(|error: AdminError| {
            tracing::warn!(%error, user = %user.name, "a user who signed in could not be invited");
            false
        })
    }

    fn automatic_invitation(
        &self,
        state: &State,
        user: &User,
        token: TokenId,
        deadline_ms: Option<u64>,
        now_ms: u64,
    ) -> Result<(Vec<Change>, Message), AdminError> {
        let registration = Registration::random(&self.submitter, token);
        let email = registration.email(&Route::of(state, user, &[], now_ms), deadline_ms, false)?;
        let code = registration.create(user.id, Some(&email));
        Ok((vec![Change::InviteNewUser(InviteNewUser { code })], email))
    }
}

pub(super) fn due(state: &State, now_ms: u64) -> Vec<DueEmail> {
    if !state.directories().any(|it| it.invites_new_users) {
        return Vec::new();
    }
    let due = waiting(state).into_iter().filter(|user| is_due(state, user, now_ms));
    Vec::from_iter(due.map(|user| DueEmail {
        kind: EmailKind::NewUser,
        rank: Rank::NewUser,
        user: user.id,
        deadline_ms: None,
    }))
}

fn waiting(state: &State) -> Vec<&Arc<User>> {
    let mut users = Vec::from_iter(state.users_by_id().filter(|user| state.awaits_invitation(user)));
    users.sort_by_key(|user| user.uninvited_since_ms);
    users
}

fn is_due(state: &State, user: &User, now_ms: u64) -> bool {
    state.awaits_invitation(user) && invite::judge(state, user, now_ms) == RowOutcome::Mailed
}
