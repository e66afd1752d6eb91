//! Invitations: a registration code for a user who has never had a token, emailed or handed over.
//!
//! The code and its token's ID follow from the job's secret seed. So a step that is repeated, at whichever node, finds
//! its own token, sends no second mail, and can still show the code. A mailed code carries the masked address, and
//! [`quorate_core::plan`] takes such a code only together with the password. If there is a portal, the code is the end
//! of a link to it. Only a verifier is stored, so a reminder is a new invitation in place of the former.

use quorate_core::change::{CreateToken, DeleteToken};
use quorate_core::method::{self, TEMPORARY_DIGITS};
use quorate_core::{
    Application, Change, Channel, CodeId, Enrolment, Factor, Report, State, TokenId, TokenKind, User, UserId, plan,
};
use quorate_seal::Field;
use ring::hmac;
use zeroize::Zeroizing;

use super::{BulkAction, BulkActions, BulkJob, BulkRow, RowOutcome, UserAction};
use crate::administer::tokens::spec::REGISTRATION_MS;
use crate::lists::{FactorState, UserState, open_invitation};
use crate::{AdminError, Message, SendReason, WelcomeLink, address};

/// Whether people can enrol with a registration code in this application.
#[must_use]
pub fn takes_registration_codes(application: &Application) -> bool {
    application.enabled && application.enrolment == Enrolment::ByRegistrationCode
}

/// Whether the only thing that keeps the user from enrolling a first token is a factor that a directory has removed.
#[must_use]
pub fn needs_enrolment_allowed(state: &State, user: &User) -> bool {
    let allowed = || User {
        had_factor: false,
        ..user.clone()
    };
    user.had_factor && plan::has_never_enrolled(state, &allowed())
}

pub(super) fn judge(state: &State, user: &User, now_ms: u64) -> RowOutcome {
    match way(state, user, now_ms) {
        RowOutcome::Disabled => RowOutcome::Disabled,
        _ if FactorState::of(state, user, now_ms) == FactorState::Invited => RowOutcome::AlreadyInvited,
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
fn way(state: &State, user: &User, now_ms: u64) -> RowOutcome {
    let has_address = user.listed_address(Channel::Email, now_ms).is_some()
        || state
            .tokens_of(user.id)
            .any(|token| token.kind.channel() == Some(Channel::Email));
    if UserState::of(user, now_ms) == UserState::Disabled {
        RowOutcome::Disabled
    } else if needs_enrolment_allowed(state, user) {
        RowOutcome::HadFactor
    } else if !plan::has_never_enrolled(state, user) {
        RowOutcome::HasEnrolled
    } else if !has_address {
        match user.origin.as_ref().is_some_and(|origin| !origin.mail.is_empty()) {
            true => RowOutcome::AddressWaiting,
            false => RowOutcome::NoAddress,
        }
    } else if !state
        .gateways()
        .any(|gateway| gateway.enabled && gateway.channels.contains(&Channel::Email))
    {
        RowOutcome::NoGateway
    } else if !would_prove_password(state, user) {
        RowOutcome::NoPassword
    } else {
        RowOutcome::Mailed
    }
}

/// Otherwise a mailed code would be of no use. An application that is set up only later probably asks for one.
fn would_prove_password(state: &State, user: &User) -> bool {
    let mut taking = state
        .applications()
        .filter(|one| takes_registration_codes(one))
        .peekable();
    let is_asked = taking.peek().is_none() || taking.any(|one| one.factors.contains(&Factor::Password));
    (is_asked || state.portal_for(user).is_some()) && (user.password.is_some() || user.origin.is_some())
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
        let number = self.derive(b"code", user) % 10u64.pow(TEMPORARY_DIGITS as u32);
        Zeroizing::new(format!("{number:0TEMPORARY_DIGITS$}"))
    }

    fn derive(&self, purpose: &[u8], user: u64) -> u64 {
        let key = hmac::Key::new(hmac::HMAC_SHA256, &self.seed);
        let tag = hmac::sign(&key, &[purpose, &user.to_be_bytes()].concat());
        u64::from_be_bytes(*tag.as_ref().first_chunk().expect("invariant: SHA-256 gives 32 bytes"))
    }
}

impl BulkActions {
    /// The mail of a row, if it gets one.
    pub(super) fn letter(&self, state: &State, job: &BulkJob, row: BulkRow) -> Result<Option<Message>, AdminError> {
        let Some(user) = state.user(UserId(row.id)).filter(|_| row.fate == RowOutcome::Mailed) else {
            return Ok(None);
        };
        let (code, now_ms) = (job.code_of(row.id), self.submitter.clock.now_ms());
        let expires_ms = now_ms.saturating_add(REGISTRATION_MS);
        let link = state.portal_for(user).map(|portal| {
            let link =
                WelcomeLink::new(user.id, expires_ms, job.token_of(row.id)).at(&portal.url, &self.submitter.keys);
            Zeroizing::new(format!("{link}?code={}", *code))
        });
        let occasion = SendReason::Invitation {
            is_link: link.is_some(),
            is_reminder: job.action == BulkAction::People(UserAction::Remind),
        };
        let address = match user.listed_address(Channel::Email, now_ms) {
            Some(listed) => Some(listed.to_owned().into()),
            None => self
                .listings
                .address_of(state, user.id, |channel| channel == Channel::Email)?,
        };
        Ok(Some(Message {
            id: CodeId(job.token_of(row.id).0),
            channel: Channel::Email,
            address: address.unwrap_or_default(),
            code: link.unwrap_or(code),
            lifetime_ms: REGISTRATION_MS,
            user: user.name.to_string(),
            occasion,
            application: String::new(),
            client: String::new(),
            language: user.language().to_owned(),
        }))
    }

    /// A new registration code, in place of any former one.
    pub(super) fn invitation(
        &self,
        state: &State,
        job: &BulkJob,
        user: UserId,
        letter: Option<&Message>,
    ) -> Vec<Change> {
        let id = job.token_of(user.0);
        let code = job.code_of(user.0);
        let verifier = Zeroizing::new(method::verifiers(self.submitter.random(), [code.as_bytes()]));
        let hint = letter.map(|letter| address::hint(Channel::Email, &letter.address));
        let create = Change::CreateToken(CreateToken {
            id,
            user,
            name: Box::default(),
            kind: TokenKind::Registration,
            secret: self.submitter.seal(Field::TokenSecret, id.0, &verifier),
            verified: true,
            counter: 0,
            expires_ms: Some(self.submitter.clock.now_ms().saturating_add(REGISTRATION_MS)),
            hint: hint.unwrap_or_default().into(),
            valid_from_ms: None,
            drift: None,
        });
        let former = state
            .tokens_of(user)
            .filter(|token| token.kind == TokenKind::Registration);
        let deleted = former.map(|token| {
            Change::DeleteToken(DeleteToken {
                token: token.id,
                expected: Some(token.revision),
            })
        });
        std::iter::once(create).chain(deleted).collect()
    }

    /// Sends the mails at once, and returns the places of those that no gateway has confirmed.
    pub(super) async fn unconfirmed(&self, letters: Vec<(usize, Message)>) -> Vec<usize> {
        let send = |(place, letter)| (place, tokio::spawn(self.submitter.courier.clone().invite(letter)));
        let mut places = Vec::new();
        for (place, sending) in letters.into_iter().map(send).collect::<Vec<_>>() {
            if !matches!(sending.await, Ok(Report::Sent { .. })) {
                places.push(place);
            }
        }
        places
    }
}
