//! What holds for every login, whatever its kind of client has waived. These run once, at the end.

use crate::{
    method,
    plan::previous::{LoginContext, Plan, Refused},
    stored::{
        configured::Factor,
        records::{ClientKind, CodeKinds, Pins, Role, User},
        state::State,
    },
    values::level::Level,
};

impl Plan {
    pub(super) fn guard(&mut self, state: &State, context: &LoginContext<'_>, is_multi_factor: bool) {
        if self.kind.has_sessions() {
            self.guard_pages(state, context);
        }
        if context.hides_password_from_client(state.level()) {
            self.refused.get_or_insert(Refused::PasswordUnchecked);
        }
        let outer_name = context.network.and_then(|it| it.outer_name.as_ref());
        if state.level() >= Level::FOURTH && outer_name.is_some_and(|it| !it.is_allowed_by(context.client)) {
            self.refused.get_or_insert(Refused::OuterName);
        }
        if let Some(user) = context.user {
            let policy = state.policy();
            if self.kind == ClientKind::Console && user.role == Role::User {
                self.refused.get_or_insert(Refused::NoConsoleRole);
            }
            if self
                .upstream
                .is_some_and(|upstream| !state.may_ask_upstream(upstream, user))
            {
                self.refused.get_or_insert(Refused::UpstreamUntrusted);
            }
            if !has_fitting_sid(state, context, user) {
                self.refused.get_or_insert(Refused::SidMismatch);
            }
            if !is_multi_factor && user.needs_mfa(policy) {
                self.refused.get_or_insert(Refused::MfaRequired);
            }
            if policy.pins == Pins::Required && user.pin.is_none() && (self.asks_for_code() || self.enrols) {
                self.refused.get_or_insert(Refused::NoPin);
            }
            self.own = state.own_rules(self.application.own, self.kind, user);
        }
        self.is_open_to_guesses =
            state.level() >= Level::THIRD && self.kind.is_open_to_strangers(state.level()) && !self.asks_for_password();
        self.offer_links(state, context);
    }

    /// A mailbox or a phone that may have chosen the password does not prove a code as well.
    pub(super) fn with_separate_channels(mut self, state: &State, context: &LoginContext<'_>) -> Plan {
        let Some(user) = context.user.filter(|user| user.password_reset_by.is_some()) else {
            return self;
        };
        if !(self.asks_for_password() || self.application.asks_for_password() || context.client.checks_password()) {
            return self;
        }
        let same = user.kinds_of_reset();
        let tokens = method::usable(state.tokens_of(user.id), context.now_ms);
        let has_token = |kinds: CodeKinds| tokens.iter().any(|token| kinds.suit(token.kind.code_kind()));
        for factor in &mut self.factors {
            match factor {
                Factor::Code(kinds) if has_token(kinds.without(same)) => *kinds = kinds.without(same),
                Factor::Code(kinds) if has_token(*kinds) => {
                    self.refused.get_or_insert(Refused::SameChannel);
                }
                _ => {}
            }
        }
        self
    }

    fn guard_pages(&mut self, state: &State, context: &LoginContext<'_>) {
        let address = context.address(state.level());
        if address.is_some_and(|address| !context.client.asks_from(address)) {
            self.refused = Some(Refused::NetworkBlocked);
        }
        // Reading someone's messages is never enough. Without a password, the first code is not one that is sent.
        if let Some(Factor::Code(kinds)) = self.factors.first_mut().filter(|_| !self.kind.follows_first_factor()) {
            *kinds = kinds.without(CodeKinds::SENT);
        }
    }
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
