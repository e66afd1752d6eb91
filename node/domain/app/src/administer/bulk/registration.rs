//! A new registration code, as a token, a link and an email.

use quorate_core::change::{CreateToken, DeleteToken};
use quorate_core::method::{self, TEMPORARY_DIGITS};
use quorate_core::{Change, Channel, CodeId, Domain, Sealed, State, TokenId, TokenKind, UserId};
use quorate_seal::Field;
use zeroize::Zeroizing;

use super::route::{Mailbox, Route};
use crate::administer::Submitter;
use crate::administer::tokens::spec::REGISTRATION_MS;
use crate::users::address;
use crate::{AdminError, Message, SendReason, WelcomeLink};

pub(super) struct Registration<'a> {
    submitter: &'a Submitter,
    token: TokenId,
    pub(super) code: Zeroizing<String>,
    pub(super) expires_ms: u64,
}

/// The code for a secret random number.
pub(super) fn digits(random: u64) -> Zeroizing<String> {
    let number = random % 10u64.pow(TEMPORARY_DIGITS as u32);
    Zeroizing::new(format!("{number:0TEMPORARY_DIGITS$}"))
}

/// Deletes the registration codes that a new one replaces.
pub(super) fn delete_previous(state: &State, user: UserId) -> impl Iterator<Item = Change> {
    let previous = state
        .tokens_of(user)
        .filter(|token| token.kind == TokenKind::Registration);
    previous.map(|token| {
        Change::DeleteToken(DeleteToken {
            token: token.id,
            expected: Some(token.revision),
        })
    })
}

impl<'a> Registration<'a> {
    pub(super) fn new(submitter: &'a Submitter, token: TokenId, code: Zeroizing<String>) -> Self {
        let expires_ms = submitter.clock.now_ms().saturating_add(REGISTRATION_MS);
        Self {
            submitter,
            token,
            code,
            expires_ms,
        }
    }

    pub(super) fn random(submitter: &'a Submitter, token: TokenId) -> Self {
        Self::new(submitter, token, digits(u64::from_be_bytes(submitter.random())))
    }

    pub(super) fn link(&self, route: &Route<'_>) -> Option<Zeroizing<String>> {
        let portal = route.portal.filter(|_| !route.needs_pin)?;
        let link = WelcomeLink::new(route.user.id, self.expires_ms, self.token).at(&portal.url, &self.submitter.keys);
        Some(Zeroizing::new(format!("{link}?code={}", *self.code)))
    }

    pub(super) fn email(
        &self,
        route: &Route<'_>,
        deadline_ms: Option<u64>,
        is_reminder: bool,
    ) -> Result<Message, AdminError> {
        let address = match route.mailbox().ok_or(AdminError::NotFound { what: "address" })? {
            Mailbox::Listed(listed) => listed.to_owned(),
            Mailbox::Token(token) => {
                let plain = self.submitter.open(Field::TokenSecret, token.id.0, &token.secret)?;
                String::from_utf8_lossy(&plain).into_owned()
            }
        };
        let (user, link) = (route.user, self.link(route));
        Ok(Message {
            id: CodeId(self.submitter.random_id()),
            channel: Channel::Email,
            address: address.into(),
            occasion: SendReason::Invitation {
                is_link: link.is_some(),
                chooses_password: route.chooses_password(),
                is_reminder,
                display_name: user.display_name.to_string(),
                deadline_ms: deadline_ms.filter(|at_ms| route.now_ms < *at_ms),
            },
            code: link.unwrap_or_else(|| self.code.clone()),
            lifetime_ms: REGISTRATION_MS,
            user: user.name.to_string(),
            domain: Domain::of(user),
            application: String::new(),
            client: String::new(),
            language: user.language().to_owned(),
        })
    }

    /// The sealed verifier of its code.
    pub(super) fn secret(&self) -> Sealed {
        let verifier = Zeroizing::new(method::verifiers(self.submitter.random(), [self.code.as_bytes()]));
        self.submitter.seal(Field::TokenSecret, self.token.0, &verifier)
    }

    pub(super) fn create(&self, user: UserId, email: Option<&Message>) -> CreateToken {
        let hint = email.map(|email| address::hint(Channel::Email, &email.address));
        CreateToken {
            id: self.token,
            user,
            name: Box::default(),
            kind: TokenKind::Registration,
            secret: self.secret(),
            verified: true,
            counter: 0,
            expires_ms: Some(self.expires_ms),
            hint: hint.unwrap_or_default().into(),
            valid_from_ms: None,
            drift: None,
            ceiling: None,
        }
    }
}
