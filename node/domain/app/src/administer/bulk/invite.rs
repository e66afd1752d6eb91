//! Invitations: a registration code for a user who has never had a token, emailed or handed over.
//!
//! The code and its token's ID follow from the job's secret seed. So a step that is repeated, at whichever node, finds
//! its own token, sends no second mail, and can still show the code. A mailed code carries the masked address, and
//! [`quorate_core::plan`] takes such a code only together with the password. If there is a portal, the code is the end
//! of a link to it. A reminder that an administrator sends is a new invitation in place of the previous one.

use quorate_analysis::rollout::Deadlines;
use quorate_core::{Change, Report, State, TokenId, User, UserId, plan};
use ring::hmac;
use zeroize::Zeroizing;

use super::registration::{self, Registration};
use super::route::Route;
use super::{BulkAction, BulkActions, BulkJob, BulkRow, RowOutcome, UserAction};
use crate::administer::lists::{FactorState, UserState, open_invitation};
use crate::{AdminError, Message};

/// Whether the only thing that keeps the user from enrolling a first token is a factor that a directory has removed.
#[must_use]
pub fn needs_enrolment_allowed(state: &State, user: &User) -> bool {
    let allowed = || User {
        had_factor: false,
        ..user.clone()
    };
    user.had_factor && plan::needs_first_token(state, &allowed())
}

pub(super) fn judge(state: &State, user: &User, now_ms: u64) -> RowOutcome {
    match way(state, user, now_ms) {
        RowOutcome::Disabled => RowOutcome::Disabled,
        _ if FactorState::ignoring_passkeys(state, user, now_ms) == FactorState::Invited => RowOutcome::AlreadyInvited,
        fate => fate,
    }
}

pub(super) fn judge_reminder(state: &State, user: &User, now_ms: u64) -> RowOutcome {
    match way(state, user, now_ms) {
        fate if !fate.takes_effect() => fate,
        _ if open_invitation(state, user, now_ms).is_none() => RowOutcome::NotInvited,
        RowOutcome::Mailed => RowOutcome::Mailed,
        _ => RowOutcome::NotMailable,
    }
}

/// How an invitation would reach the user.
pub(super) fn way(state: &State, user: &User, now_ms: u64) -> RowOutcome {
    if UserState::of(state, user, now_ms) == UserState::Disabled {
        RowOutcome::Disabled
    } else if needs_enrolment_allowed(state, user) {
        RowOutcome::HadFactor
    } else if !plan::needs_first_token(state, user) {
        RowOutcome::HasEnrolled
    } else {
        Route::of(state, user, &[], now_ms).outcome()
    }
}

impl BulkJob {
    /// The registration code of the row at this place, if it exists and has to be handed over.
    #[must_use]
    pub fn code_at(&self, place: usize) -> Option<Zeroizing<String>> {
        let row = self.rows[..self.finished].get(place)?;
        row.fate.is_handed_over().then(|| self.code_of(row.id))
    }

    pub(super) fn token_of(&self, user: u64) -> TokenId {
        TokenId(self.derive(b"token", user))
    }

    fn code_of(&self, user: u64) -> Zeroizing<String> {
        registration::digits(self.derive(b"code", user))
    }

    fn derive(&self, purpose: &[u8], user: u64) -> u64 {
        let key = hmac::Key::new(hmac::HMAC_SHA256, &self.seed);
        let tag = hmac::sign(&key, &[purpose, &user.to_be_bytes()].concat());
        u64::from_be_bytes(*tag.as_ref().first_chunk().expect("invariant: SHA-256 gives 32 bytes"))
    }
}

impl BulkActions {
    /// The mail of a row, if it gets one.
    pub(super) fn letter(
        &self,
        state: &State,
        job: &BulkJob,
        row: BulkRow,
        deadlines: &Deadlines,
    ) -> Result<Option<Message>, AdminError> {
        let Some(user) = state.user(UserId(row.id)).filter(|_| row.fate == RowOutcome::Mailed) else {
            return Ok(None);
        };
        let route = Route::of(state, user, &[], self.submitter.clock.now_ms());
        let deadline_ms = deadlines.of(state, user, route.now_ms);
        let is_reminder = job.action == BulkAction::People(UserAction::Remind);
        self.registration(job, user.id)
            .email(&route, deadline_ms, is_reminder)
            .map(Some)
    }

    /// A new registration code, in place of any former one.
    pub(super) fn invitation(
        &self,
        state: &State,
        job: &BulkJob,
        user: UserId,
        letter: Option<&Message>,
    ) -> Vec<Change> {
        let create = Change::CreateToken(self.registration(job, user).create(user, letter));
        std::iter::once(create)
            .chain(registration::delete_previous(state, user))
            .collect()
    }

    fn registration(&self, job: &BulkJob, user: UserId) -> Registration<'_> {
        Registration::new(&self.submitter, job.token_of(user.0), job.code_of(user.0))
    }

    /// Sends the mails at once, and returns the places of those that no gateway has confirmed.
    pub(super) async fn unconfirmed(&self, letters: Vec<(usize, Message)>) -> Vec<usize> {
        let send = |(place, letter)| (place, tokio::spawn(self.submitter.courier.clone().send_bulk(letter)));
        let mut places = Vec::new();
        for (place, sending) in letters.into_iter().map(send).collect::<Vec<_>>() {
            if !matches!(sending.await.map(|it| it.report), Ok(Report::Sent { .. })) {
                places.push(place);
            }
        }
        places
    }
}
