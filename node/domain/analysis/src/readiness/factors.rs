//! Whether a user can prove a plan with what they have.

use std::sync::Arc;

use quorate_core::{
    Client, CodeKind, CodeKinds, Factor, State, Token, TokenKind, User,
    plan::{Plan, Refused, has_never_enrolled, has_one_for_each},
};

use super::{Exclusion, Holdings, Obstacle};

/// Codes that bridge the time until a user has a token.
const STOPGAPS: CodeKinds = CodeKinds::of(&[CodeKind::Recovery, CodeKind::Temporary, CodeKind::Registration]);

/// What a user can present in a login.
pub(crate) struct Credentials<'a> {
    pub state: &'a State,
    pub client: &'a Client,
    pub user: &'a User,
    pub has_password: bool,
    pub tokens: Vec<&'a Arc<Token>>,
    /// The user's other tokens, which cannot be used in this login.
    pub unusable: Vec<&'a Arc<Token>>,
}

impl Credentials<'_> {
    /// Whether the user has a different token for each of the codes among these factors.
    pub fn have_codes(&self, plan: &Plan, factors: &[Factor]) -> bool {
        has_one_for_each(&codes(factors), &self.tokens, |factor, token| {
            self.suits(plan, factor, token)
        })
    }

    pub(super) fn missing_password(&self, plan: &Plan) -> Option<Obstacle> {
        let origin = self.user.origin.as_ref();
        let obstacle = origin.map_or(Obstacle::NoPassword, |it| Obstacle::DirectoryDisabled(it.directory));
        (plan.checks_own_password() && !self.has_password).then_some(obstacle)
    }

    pub(super) fn missing_code(&self, plan: &Plan) -> Option<Obstacle> {
        let codes = codes(plan.factors());
        let missing = (0..codes.len()).find(|last| !self.have_codes(plan, &codes[..=*last]))?;
        let unusable = self
            .unusable
            .iter()
            .filter(|token| self.suits(plan, codes[missing], token));
        if let Some(channel) = unusable.filter_map(|token| token.kind.channel()).min() {
            return Some(Obstacle::NoGateway(channel));
        }
        let suits_but_for_ceilings = has_one_for_each(&codes[..=missing], &self.tokens, |factor, token| {
            self.fits(plan, factor, token) && plan.check_passkey(self.state, token).is_ok()
        });
        if suits_but_for_ceilings {
            return Some(Obstacle::SelfEnrolled);
        }
        let mut kinds = enrollable(plan, codes[missing].code_kinds()?);
        // A phone has no place to enter a PIN.
        if self.user.pin_by(self.state.policy()).is_some() {
            kinds = kinds.without(CodeKinds::of(&[CodeKind::Push]));
        }
        let would_do = has_one_for_each(&codes[..=missing], &self.tokens, |factor, token| {
            self.fits(plan, factor, token)
        });
        Some(Obstacle::Token(
            if would_do {
                Holdings::RejectedPasskey
            } else {
                self.holdings()
            },
            kinds,
        ))
    }

    /// For a user who has every factor of the plan.
    pub(super) fn missing_confirmation(&self, plan: &Plan) -> Option<Obstacle> {
        let has_codes = has_one_for_each(&codes(plan.factors()), &self.tokens, |factor, token| {
            self.suits(plan, factor, token) && plan.accepts_origin(self.state, token)
        });
        (!has_codes || plan.refused() == Some(Refused::UnconfirmedPassword)).then_some(Obstacle::Unconfirmed)
    }

    /// A CHAP or MS-CHAPv2 response hides the first factor. A code can then be checked only if the server can compute
    /// it, which rules out a PIN.
    pub(super) fn missing_hidden_code(&self, plan: &Plan) -> Option<Obstacle> {
        let has_pin = self.user.pin_by(self.state.policy()).is_some();
        let is_computed = |kind: &CodeKind| matches!(kind, CodeKind::Totp | CodeKind::Hotp) && !has_pin;
        let kinds: CodeKinds = plan
            .factors()
            .first()?
            .code_kinds()?
            .iter()
            .filter(is_computed)
            .collect();
        (!self.have_codes(plan, &[Factor::Code(kinds)])).then_some(Obstacle::Token(Holdings::OtherTokens, kinds))
    }

    fn suits(&self, plan: &Plan, factor: Factor, token: &Token) -> bool {
        self.fits(plan, factor, token) && plan.check_passkey(self.state, token).is_ok() && plan.accepts_enrolment(token)
    }

    /// Whether the token is of the right kind, whatever its ceiling and the passkey policy say.
    fn fits(&self, plan: &Plan, factor: Factor, token: &Token) -> bool {
        let kind = token.kind.code_kind();
        can_carry(plan, kind) && factor.is_met(kind, self.client.shows_pictures())
    }

    fn holdings(&self) -> Holdings {
        let all = || self.tokens.iter().chain(&self.unusable);
        match all().next() {
            None if has_never_enrolled(self.state, self.user) => Holdings::NeverEnrolled,
            None => Holdings::Nothing,
            Some(_) if all().all(|token| token.kind == TokenKind::Passkey) => Holdings::OnlyPasskeys,
            Some(_) => Holdings::OtherTokens,
        }
    }
}

fn codes(factors: &[Factor]) -> Vec<Factor> {
    factors.iter().copied().filter(|it| *it != Factor::Password).collect()
}

/// The tokens for daily use, even while a temporary code suspends them.
pub(super) fn lasting_tokens<'a>(state: &'a State, user: &User, now_ms: u64) -> Vec<&'a Arc<Token>> {
    let is_lasting = |token: &&Arc<Token>| token.active_at(now_ms) && !STOPGAPS.contains(token.kind.code_kind());
    state.tokens_of(user.id).filter(is_lasting).collect()
}

/// Whether this login has a way to ask for a token.
pub(crate) fn can_ask(state: &State, client: &Client, plan: &Plan, user: &User, token: &Token) -> bool {
    let takes = |kind| plan.takes(kind) || plan.waived().iter().any(|(factor, _)| factor.takes(kind));
    match token.kind {
        TokenKind::Push => {
            let may_scan = takes(CodeKind::Qr) && client.shows_pictures() && user.pin_by(state.policy()).is_none();
            may_scan || (takes(CodeKind::Push) && plan.may_ask_phone(client, user, state.policy()))
        }
        TokenKind::Passkey => {
            plan.kind().has_browser() && (user.origin.is_none() || state.enabled_directory_of(user).is_some())
        }
        _ => !plan.has_certificate(),
    }
}

/// Only the directory knows whether a directory user has a password, so this assumes it if the directory can be asked.
pub(crate) fn has_password(state: &State, user: &User) -> bool {
    match user.origin {
        Some(_) => state.enabled_directory_of(user).is_some(),
        None => user.password.is_some(),
    }
}

pub(super) fn exclusion(plan: &Plan, user: &User) -> Option<Exclusion> {
    if !user.enabled || !user.is_active() {
        return Some(Exclusion::Account);
    }
    match plan.refused()? {
        Refused::ByRule => plan.rule().map(|rule| Exclusion::Rule(rule.id)),
        Refused::NoConsoleRole => Some(Exclusion::Role),
        Refused::NotInGroups | Refused::DomainNotAllowed => Some(Exclusion::Restriction),
        // These depend on the request, and not on the configuration.
        Refused::NetworkBlocked | Refused::NoReset | Refused::OuterName | Refused::HighRisk | Refused::SidMismatch => {
            Some(Exclusion::Restriction)
        }
        Refused::TooManyGroups
        | Refused::MfaRequired
        | Refused::NoPin
        | Refused::PasswordUnchecked
        | Refused::SameChannel
        | Refused::UnconfirmedPassword
        | Refused::NoStepUpToken
        | Refused::NoStepUpPrompt
        | Refused::UpstreamUntrusted => None,
    }
}

/// The refusals that are not exclusions.
pub(super) fn refusal(plan: &Plan, user: &User) -> Option<Obstacle> {
    Some(match plan.refused()? {
        Refused::TooManyGroups => Obstacle::TooManyGroups(user.origin.as_ref()?.directory),
        Refused::MfaRequired => Obstacle::MfaRequired(plan.application().id),
        Refused::NoPin => Obstacle::NoPin,
        Refused::PasswordUnchecked => Obstacle::PasswordUnchecked,
        Refused::SameChannel => Obstacle::SameChannel,
        Refused::NoStepUpPrompt => Obstacle::NoStepUpPrompt(plan.application().id),
        Refused::UpstreamUntrusted => Obstacle::UpstreamUntrusted(plan.upstream()?),
        Refused::NoStepUpToken => {
            let last = plan.factors().last().and_then(|factor| factor.code_kinds());
            Obstacle::Token(Holdings::OtherTokens, enrollable(plan, last.unwrap_or_default()))
        }
        _ => return None,
    })
}

/// Whether the client's protocol has room for a code of this kind.
fn can_carry(plan: &Plan, kind: CodeKind) -> bool {
    match kind {
        CodeKind::Push => true,
        _ if plan.has_certificate() => false,
        CodeKind::Passkey => plan.kind().has_sessions() || plan.may_ask_passkey(),
        _ => true,
    }
}

/// The kinds of tokens that would prove a code of these kinds in this plan.
fn enrollable(plan: &Plan, kinds: CodeKinds) -> CodeKinds {
    let tokens = kinds.without(STOPGAPS).iter().map(CodeKind::of_token);
    tokens.filter(|kind| can_carry(plan, *kind)).collect()
}
