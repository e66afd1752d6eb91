//! The progress of roll-outs, and the warnings before a deadline: emails to users, and alerts for administrators.
//!
//! The leader notes an email in the log before it sends it, and again once a message gateway has accepted it. A user
//! whose email was not confirmed counts as unreachable, and gets another a day later. Each email is an invitation.

use std::collections::BTreeMap;
use std::sync::Arc;

use quorate_analysis::rollout::{self, Deadlines, MissingUser, Progress};
use quorate_core::change::InviteNewUser;
use quorate_core::command::{DeadlineStep, NoteDeadline};
use quorate_core::limits::{DAY_MS, EXTENSION_DAYS};
use quorate_core::{Actor, Change, Command, Permission, Report, State, TokenId, User, UserId};
use quorate_message::{Message, msg, utc_minute};

use super::due::{DueEmail, EmailKind, Rank};
use super::registration::Registration;
use super::route::Route;
use super::schedule::THIS_NODE;
use super::{BulkActions, RowOutcome, invite};
use crate::{AdminError, Delivery, limits};

/// Which of the users who still have to enrol are wanted.
#[derive(Debug, Clone, Copy, Default)]
pub struct MissingFilter {
    /// Only those whose deadline is at this time or earlier, in ms since 1970.
    pub until_ms: Option<u64>,
    /// Only those whom no email reaches.
    pub unreachable: bool,
}

impl MissingFilter {
    #[must_use]
    pub fn matches(self, missing: &MissingUser<RowOutcome>) -> bool {
        self.until_ms
            .is_none_or(|until_ms| missing.deadline.has_passed(until_ms))
            && (!self.unreachable || missing.reach != RowOutcome::Mailed)
    }
}

impl BulkActions {
    /// Who has enrolled, and who has not. A user's `reach` is [`RowOutcome::Mailed`], or says what is in the way. Staff
    /// who may not read the configuration see only the groups of users whom they see.
    ///
    /// # Errors
    /// The actor may not read users.
    pub async fn rollout(&self, actor: Actor) -> Result<Progress<RowOutcome>, AdminError> {
        let mut found = self
            .listings
            .scan(actor, |state, now_ms| progress(state, now_ms))
            .await?;
        if self.submitter.permit(actor, Permission::ReadConfiguration).is_err() {
            found.cohorts.retain(|it| it.enrolled + it.missing > 0);
        }
        Ok(found)
    }

    /// Up to `count` of the users who have not enrolled, in the order of their IDs.
    ///
    /// # Errors
    /// The actor may not read users.
    pub async fn missing_users(
        &self,
        actor: Actor,
        filter: MissingFilter,
        after: Option<UserId>,
        count: usize,
    ) -> Result<Vec<MissingUser<RowOutcome>>, AdminError> {
        let find = move |state: &Arc<State>, now_ms| {
            let batch = count.max(limits::ROLLOUT_BATCH);
            let missing = rollout::missing_after(state, now_ms, (after, batch), |it| invite::way(state, it, now_ms));
            let missing = missing.map(|it| with_last_warning(state, it));
            Vec::from_iter(missing.filter(|it| filter.matches(it)).take(count))
        };
        self.listings.scan(actor, find).await
    }

    /// The subject and the text of an alert for each application and day on which users will soon be locked out, or
    /// have just been.
    ///
    /// # Errors
    /// The node is overloaded.
    pub async fn deadline_alerts(&self) -> Result<Vec<(String, Message)>, AdminError> {
        self.listings
            .scan(THIS_NODE, |state, now_ms| alerts(state, now_ms))
            .await
    }

    /// `None` if the email is no longer due, or has no room. Earlier links work until they expire.
    pub(super) async fn warn(&self, id: UserId, deadlines: &Deadlines) -> Result<Option<Delivery>, AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        let user = state
            .user(id)
            .filter(|user| invite::way(&state, user, now_ms) == RowOutcome::Mailed);
        let Some((user, deadline_ms)) = user.and_then(|it| Some((it, deadlines.of(&state, it, now_ms)?))) else {
            return Ok(None);
        };
        let registration = Registration::random(&self.submitter, TokenId(self.submitter.random_id()));
        let is_reminder = user.deadline_notes().warning.is_some_and(|it| it.is_confirmed);
        let email = registration.email(&Route::of(&state, user, &[], now_ms), Some(deadline_ms), is_reminder)?;
        if !self.submitter.courier.has_room_for(&email, 0) {
            return Ok(None);
        }
        if !self.note_deadline(id, DeadlineStep::Warning(deadline_ms)).await? {
            return Ok(None);
        }
        let code = registration.create(id, Some(&email));
        let changes = vec![Change::InviteNewUser(InviteNewUser { code })];
        let delivery = self.record_and_send(changes, email).await?;
        if delivery.is_some_and(|it| matches!(it.report, Report::Sent { .. })) {
            self.note_deadline(id, DeadlineStep::Warned).await?;
        }
        Ok(delivery)
    }

    /// Lets the emails that staff have sent to these users stand for automatic ones that were not confirmed. A failure
    /// does not fail the action, because the emails are out.
    pub(super) async fn note_reached(&self, users: &[UserId]) {
        let state = self.submitter.state();
        for &user in users {
            if has_unconfirmed_warning(&state, user)
                && let Err(error) = self.note_deadline(user, DeadlineStep::Warned).await
            {
                tracing::warn!(%error, "cannot record that an email has reached a user");
                return;
            }
        }
    }

    /// False if another node was first, or the user is gone.
    async fn note_deadline(&self, user: UserId, step: DeadlineStep) -> Result<bool, AdminError> {
        let node = self.submitter.node;
        let command = Command::NoteDeadline(NoteDeadline { user, node, step });
        match self.submitter.submit(&command, limits::ADMINISTRATION_DEADLINE).await {
            Ok(_) => Ok(true),
            Err(AdminError::Conflict | AdminError::NotFound { .. }) => Ok(false),
            Err(error) => Err(error),
        }
    }
}

pub(super) fn due(state: &State, now_ms: u64) -> Vec<DueEmail> {
    if !sends_warnings(state, now_ms) {
        return Vec::new();
    }
    let warning = |missing: MissingUser<RowOutcome>| {
        let (user, deadline_ms) = state.user(missing.user).zip(missing.deadline.at_ms())?;
        if !missing.gets_emails || !is_due(user, deadline_ms, now_ms) {
            return None;
        }
        let knows_date = user
            .deadline_notes()
            .warning
            .is_some_and(|it| it.deadline_ms == deadline_ms);
        let rank = match missing.reach {
            RowOutcome::Mailed if knows_date => Rank::Reminder,
            RowOutcome::Mailed => Rank::FirstNotice,
            RowOutcome::MailUnconfirmed => Rank::Retry,
            _ => return None,
        };
        Some(DueEmail {
            kind: EmailKind::Warning,
            rank,
            user: user.id,
            deadline_ms: Some(deadline_ms),
        })
    };
    progress(state, now_ms)
        .missing
        .into_iter()
        .filter_map(warning)
        .collect()
}

/// Whether any automatic email about a deadline can be due.
pub(super) fn sends_warnings(state: &State, now_ms: u64) -> bool {
    let mut rollouts = state.applications().filter_map(|it| it.rollout.as_deref());
    rollouts.any(|it| it.sends_emails) && state.has_email_gateway() && may_have_deadline_after(state, now_ms)
}

/// Spares the search of all users once every roll-out is long over.
fn may_have_deadline_after(state: &State, at_ms: u64) -> bool {
    let mut last = state.applications().filter_map(|it| it.last_deadline());
    last.any(|deadline| !deadline.has_passed(at_ms.saturating_sub(EXTENSION_DAYS * DAY_MS)))
}

/// An invitation at which the mailbox alone could choose a first password is never sent automatically.
fn is_due(user: &User, deadline_ms: u64, now_ms: u64) -> bool {
    (user.password.is_some() || user.origin.is_some()) && user.deadline_notes().is_warning_due(deadline_ms, now_ms)
}

fn has_unconfirmed_warning(state: &State, user: UserId) -> bool {
    let last = state.user(user).and_then(|user| user.deadline_notes().warning);
    last.is_some_and(|it| !it.is_confirmed)
}

fn progress(state: &State, now_ms: u64) -> Progress<RowOutcome> {
    let mut found = rollout::progress(state, now_ms, |user| invite::way(state, user, now_ms));
    for missing in &mut found.missing {
        *missing = with_last_warning(state, *missing);
    }
    found
}

fn with_last_warning(state: &State, mut missing: MissingUser<RowOutcome>) -> MissingUser<RowOutcome> {
    if missing.reach == RowOutcome::Mailed && has_unconfirmed_warning(state, missing.user) {
        missing.reach = RowOutcome::MailUnconfirmed;
    }
    missing
}

fn alerts(state: &State, now_ms: u64) -> Vec<(String, Message)> {
    let from_ms = now_ms.saturating_sub(limits::DEADLINE_ALERT_AFTER_MS);
    if !may_have_deadline_after(state, from_ms) {
        return Vec::new();
    }
    let near = from_ms..=now_ms.saturating_add(limits::DEADLINE_ALERT_BEFORE_MS);
    let mut days = BTreeMap::<_, (u64, usize, usize)>::new();
    for missing in progress(state, now_ms).missing {
        if let Some(at_ms) = missing.deadline.at_ms().filter(|at_ms| near.contains(at_ms)) {
            let day = (at_ms / DAY_MS, now_ms < at_ms, missing.application);
            let (_, users, unreachable) = days.entry(day).or_insert((at_ms, 0, 0));
            *users += 1;
            *unreachable += usize::from(missing.reach != RowOutcome::Mailed);
        }
    }
    let alerts = days
        .into_iter()
        .filter_map(|((_, is_ahead, application), (at_ms, users, unreachable))| {
            let (name, time) = (
                &state.application(application)?.name,
                format!("{} UTC", utc_minute(at_ms)),
            );
            let text = match is_ahead {
                true => msg::alert_enrolment_deadline(name, &time, users, unreachable),
                false => msg::alert_enrolment_deadline_passed(name, &time, users, unreachable),
            };
            Some((format!("{name} ({time})"), text))
        });
    alerts.collect()
}
