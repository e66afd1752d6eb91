//! Where an invited user would enrol, and whether an email can take the invitation there.

use std::sync::Arc;

use quorate_core::plan::{self, LoginContext, Mismatch, Plan, Refused};
use quorate_core::{Application, Channel, CodeKind, Enrolment, Portal, State, Token, User};

use super::RowOutcome;
use crate::administer::lists;
use crate::users::mailbox;

/// The way of one user's invitation.
pub(super) struct Route<'a> {
    pub(super) state: &'a State,
    pub(super) user: &'a User,
    pub(super) now_ms: u64,
    /// The first portal, by name, at which the invitation would work.
    pub(super) portal: Option<&'a Arc<Portal>>,
    /// Whether the user must type a PIN in front of the code.
    pub(super) needs_pin: bool,
    /// The tokens that it replaces; none for a first token.
    lost: &'a [Arc<Token>],
}

/// Where an email address is stored.
pub(super) enum Mailbox<'a> {
    Listed(&'a str),
    Token(&'a Token),
}

/// Whether users can enrol with a registration code during a login to this application.
#[must_use]
pub fn takes_registration_codes(state: &State, application: &Application) -> bool {
    application.enabled
        && match application.enrolment {
            Enrolment::ByRegistrationCode => true,
            Enrolment::ByPassword => !state.lets_password_enrol(),
            Enrolment::Off => false,
        }
}

impl<'a> Route<'a> {
    pub(super) fn of(state: &'a State, user: &'a User, lost: &'a [Arc<Token>], now_ms: u64) -> Self {
        let has_passkey = lists::has_passkey(state, user, now_ms);
        let found = state.portals().filter(|portal| portal.enabled).find_map(|portal| {
            let client = state.client(portal.client).filter(|client| client.enabled)?;
            let plan = plan::plan(state, &LoginContext::of_user(client, user, now_ms))?;
            let fits = match lost {
                [] if has_passkey => plan.takes_passkey(),
                [] => plan.application().admits_newcomer(user, state.level()),
                // The link replaces one code, next to the password.
                _ => plan.factors().len() <= 2,
            };
            let has_methods = portal
                .methods
                .iter()
                .chain(portal.own_addresses.iter())
                .any(|it| it != CodeKind::Recovery);
            (fits && has_methods && is_open(&plan)).then(|| (portal, plan.asks_for_code()))
        });
        Self {
            state,
            user,
            now_ms,
            portal: found.map(|(portal, _)| portal),
            needs_pin: found.is_some_and(|(_, asks_for_code)| asks_for_code) && user.pin_by(state.policy()).is_some(),
            lost,
        }
    }

    /// How the invitation would reach the user. A code can be handed over before there is a place to use it.
    pub(super) fn outcome(&self) -> RowOutcome {
        match self.delivery() {
            outcome if outcome.is_handed_over() && self.chooses_password() => RowOutcome::NotMailable,
            outcome => outcome,
        }
    }

    fn delivery(&self) -> RowOutcome {
        let asks_for_password = || self.portal.is_some() || self.applications().any(|it| it.asks_for_password());
        if self.mailbox().is_none() {
            let is_listed = self.user.origin.as_ref().is_some_and(|origin| !origin.mail.is_empty());
            match self.user.address_wait_at(self.now_ms).filter(|_| is_listed) {
                Some(_) => RowOutcome::AddressWaiting,
                None => RowOutcome::NoAddress,
            }
        } else if self.user.may_know_password(Channel::Email) {
            RowOutcome::ResetByEmail
        } else if !self.state.can_email(self.user) {
            RowOutcome::NoGateway
        } else if !self.has_password() {
            RowOutcome::NoPassword
        } else if !self.has_destination() {
            RowOutcome::NowhereToEnrol
        } else if !asks_for_password() {
            RowOutcome::NoPassword
        } else if self.needs_pin {
            RowOutcome::HasPin
        } else {
            RowOutcome::Mailed
        }
    }

    pub(super) fn has_password(&self) -> bool {
        self.user.password.is_some() || self.user.origin.is_some() || self.chooses_password()
    }

    /// Whether the link also sets the first password. Only an emailed link to a portal can.
    pub(super) fn chooses_password(&self) -> bool {
        self.lost.is_empty() && plan::may_choose_password(self.state, self.user)
    }

    pub(super) fn has_destination(&self) -> bool {
        self.portal.is_some()
            || (self.lost.is_empty() && !self.chooses_password() && self.applications().next().is_some())
    }

    /// The tokens that the invitation replaces already count as blocked.
    pub(super) fn mailbox(&self) -> Option<Mailbox<'a>> {
        let is_lost = self.lost.iter().any(|token| mailbox::is_email(token));
        let listed = mailbox::listed(self.state, self.user, self.now_ms).filter(|_| !is_lost);
        let token = || {
            let usable = mailbox::tokens(self.state, self.user, self.now_ms).filter(|token| !self.lost.contains(token));
            // An address that was entered for invitations comes before those that get codes.
            usable.min_by_key(|token| token.standing != quorate_core::Standing::Unverified)
        };
        listed.map(Mailbox::Listed).or_else(|| Some(Mailbox::Token(token()?)))
    }

    /// The applications that enrol during a login. One that a portal has created for itself is used only there.
    fn applications(&self) -> impl Iterator<Item = &'a Arc<Application>> {
        let state = self.state;
        let taking = state
            .applications()
            .filter(move |it| takes_registration_codes(state, it));
        taking.filter(move |it| state.portals().all(|portal| portal.client.0 != it.id.0))
    }
}

/// The user's network is unknown, so a rule's refusal counts only if no earlier rule could admit the user.
fn is_open(plan: &Plan) -> bool {
    let depends_on_network = plan
        .passed()
        .iter()
        .any(|(_, why)| matches!(why, Mismatch::NoAddress | Mismatch::Place));
    let is_admitted = plan
        .refused()
        .is_none_or(|why| why == Refused::ByRule && depends_on_network);
    plan.application().enabled && plan.asks_for_password() && is_admitted
}
