//! What holds for every login, whatever is waived.
//!
//! Each guard runs once. Those about the login come before any step-up, which must know whether the login is refused
//! anyway. Those about credentials come last, because a step-up can add factors.

use crate::{
    method,
    plan::{LoginContext, Plan, Refused},
    stored::{
        records::{ClientKind, CodeKinds, Pins, Purpose, Role, User},
        state::State,
    },
    values::level::LevelRule,
};

impl Plan {
    /// Refuses a login for who makes it, where and how.
    pub(super) fn guard_login(&mut self, state: &State, context: &LoginContext<'_>, is_multi_factor: bool) {
        let level = state.level();
        if self.kind.has_sessions() && context.address(level).is_some_and(|it| !context.client.asks_from(it)) {
            self.refused = Some(Refused::NetworkBlocked);
        }
        if context.hides_password_from_client(level) {
            self.refused.get_or_insert(Refused::PasswordUnchecked);
        }
        let outer_name = context.network.and_then(|it| it.outer_name.as_ref());
        if level.has(LevelRule::OuterNames) && outer_name.is_some_and(|it| !it.is_allowed_by(context.client)) {
            self.refused.get_or_insert(Refused::OuterName);
        }
        let Some(user) = context.user else {
            return;
        };
        if self.kind == ClientKind::Console && user.role == Role::User {
            self.refused.get_or_insert(Refused::NoConsoleRole);
        }
        if self.upstream.is_some_and(|it| !state.may_ask_upstream(it, user)) {
            self.refused.get_or_insert(Refused::UpstreamUntrusted);
        }
        if !has_fitting_sid(state, context, user) {
            self.refused.get_or_insert(Refused::SidMismatch);
        }
        if !is_multi_factor && user.needs_mfa(state.policy()) {
            self.refused.get_or_insert(Refused::MfaRequired);
        }
    }

    /// Says how this client can ask for the codes of a candidate. That decides whether the user can prove it.
    pub(super) fn fit_to_client(&mut self, state: &State, context: &LoginContext<'_>) {
        let level = state.level();
        // Reading someone's messages is never enough. Without a password, the first code is not one that is sent.
        if self.kind.has_sessions() && !self.kind.follows_first_factor() && !self.asks_for_password() {
            self.demands.edit_codes(|codes| {
                if let Some(first) = codes.first_mut() {
                    *first = first.without(CodeKinds::SENT);
                }
            });
        }
        let lacks_pin = state.policy().pins == Pins::Required && context.user.is_some_and(|user| user.pin.is_none());
        if lacks_pin && (self.asks_for_code() || self.enrols) {
            self.refused.get_or_insert(Refused::NoPin);
        }
        self.is_open_to_guesses =
            level.has(LevelRule::SeparateGuesses) && self.kind.is_open_to_strangers(level) && !self.asks_for_password();
        self.offer_links(state, context);
    }

    /// Keeps credentials out of a login that they could have opened for someone else.
    pub(super) fn guard_credentials(&mut self, state: &State, context: &LoginContext<'_>) {
        if self.shares_channel(state, context) {
            self.refused.get_or_insert(Refused::SameChannel);
        }
        if let Some(same) = self.kinds_of_reset(context) {
            self.demands.edit_codes(|codes| {
                for kinds in codes {
                    if has_token(state, context, kinds.without(same)) {
                        *kinds = kinds.without(same);
                    }
                }
            });
        }
        let is_unconfirmed = |user: &User| !user.password_origin().counts_for(Purpose::Role(user, state.policy()));
        if self.kind.guards_staff() && self.follows_password() && context.user.is_some_and(is_unconfirmed) {
            self.refused.get_or_insert(Refused::UnconfirmedPassword);
        }
    }

    /// Whether a code can only come from the mailbox or the phone that may have chosen the password.
    pub(super) fn shares_channel(&self, state: &State, context: &LoginContext<'_>) -> bool {
        let Some(same) = self.kinds_of_reset(context) else {
            return false;
        };
        let mut codes = self.factors().iter().filter_map(|factor| factor.code_kinds());
        codes.any(|kinds| has_token(state, context, kinds) && !has_token(state, context, kinds.without(same)))
    }

    /// The kinds of code that go to where the password of this login was reset, if it was.
    fn kinds_of_reset(&self, context: &LoginContext<'_>) -> Option<CodeKinds> {
        let user = context.user.filter(|user| user.password_reset_by.is_some())?;
        if !(self.asks_for_password() || self.application.asks_for_password() || context.client.checks_password()) {
            return None;
        }
        Some(user.kinds_of_reset())
    }
}

fn has_token(state: &State, context: &LoginContext<'_>, kinds: CodeKinds) -> bool {
    let mut tokens = context
        .user
        .into_iter()
        .flat_map(|user| method::usable(state.tokens_of(user.id), context.now_ms));
    tokens.any(|token| kinds.suit(token.kind.code_kind()))
}

/// Names are given out again, and SIDs are not. Unless the TLS profile requires a SID, the name is enough if the
/// certificate or the user has none.
pub(crate) fn has_fitting_sid(state: &State, context: &LoginContext<'_>, user: &User) -> bool {
    // Previews plan with an empty certificate, which stands for any valid one.
    let is_real = |login: &&crate::NetworkLogin| login.certificate.as_ref().is_some_and(|it| !it.is_empty());
    let Some(login) = context.network.filter(is_real) else {
        return true;
    };
    let own = user.origin.as_ref().and_then(|origin| origin.sid.as_deref());
    match login.sid.as_deref().zip(own) {
        Some((presented, own)) => presented == own,
        None => {
            let profile = context.client.radius().eap_profile.and_then(|id| state.tls_profile(id));
            !profile.is_some_and(|profile| profile.requires_sid)
        }
    }
}
