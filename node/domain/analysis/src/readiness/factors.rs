//! Whether a user can prove a plan with what they have.

use std::sync::Arc;

use quorate_core::{
    Client, CodeKind, CodeKinds, Factor, State, Token, TokenKind, User, method,
    plan::{Plan, Refused, Waiver, has_never_enrolled, has_one_for_each},
};

use super::{Exclusion, Holdings, Obstacle, Readiness};
use crate::approvers::Approvers;

/// Codes that bridge the time until a user has a token.
const STOPGAPS: CodeKinds = CodeKinds::of(&[CodeKind::Recovery, CodeKind::Temporary, CodeKind::Registration]);

/// What a user can present in a login.
pub(crate) struct Credentials<'a> {
    pub user: &'a User,
    pub has_password: bool,
    pub tokens: Vec<&'a Arc<Token>>,
    /// The user's other tokens, which cannot be used in this login.
    pub unusable: Vec<&'a Arc<Token>>,
}

impl<'a> Credentials<'a> {
    /// Everything that works now.
    pub(super) fn current(state: &'a State, client: &Client, plan: &Plan, user: &'a User, now_ms: u64) -> Self {
        let tokens = method::ready(state.tokens_of(user.id), now_ms);
        Self::among(state, client, plan, user, tokens)
    }

    /// The tokens for daily use, even while a temporary code suspends them.
    pub(super) fn lasting(state: &'a State, client: &Client, plan: &Plan, user: &'a User, now_ms: u64) -> Self {
        let is_lasting = |token: &&Arc<Token>| token.active_at(now_ms) && !STOPGAPS.contains(token.kind.code_kind());
        let tokens = state.tokens_of(user.id).filter(is_lasting).collect();
        Self::among(state, client, plan, user, tokens)
    }

    fn among(state: &State, client: &Client, plan: &Plan, user: &'a User, tokens: Vec<&'a Arc<Token>>) -> Self {
        let may_scan = || plan.application.takes_qr() && client.shows_pictures();
        let (tokens, unusable) = tokens.into_iter().partition(|token| match token.kind {
            TokenKind::Sent { channel } => state.gateways_for(user, channel).next().is_some(),
            TokenKind::Push => plan.may_ask_phone(client, user, state.policy()) || may_scan(),
            TokenKind::Passkey => state.is_passkey_for(token, client),
            _ => true,
        });
        Credentials {
            user,
            has_password: has_password(state, user),
            tokens,
            unusable,
        }
    }
}

/// Only the directory knows whether a directory user has a password, so this assumes it if the directory can be asked.
pub(crate) fn has_password(state: &State, user: &User) -> bool {
    match user.origin {
        Some(_) => state.enabled_directory_of(user).is_some(),
        None => user.password.is_some(),
    }
}

/// The plan that the user gets once they have a first token, or once their grace period is over.
pub(super) fn after_enrolment(mut plan: Plan) -> Plan {
    if plan.enrols {
        plan.factors.retain(|factor| *factor == Factor::Password);
        plan.factors
            .extend(plan.application.codes().into_iter().map(Factor::Code));
    }
    let postponed = plan.waived.iter();
    let postponed = postponed.filter(|(_, why)| matches!(why, Waiver::Migration | Waiver::Upstream));
    plan.factors.extend(postponed.map(|(factor, _)| *factor));
    plan
}

/// Whether a login with this plan and the right input would be accepted. The answer is never provisional.
pub(crate) fn check(approvers: &Approvers<'_>, client: &Client, plan: &Plan, has: &Credentials<'_>) -> Readiness {
    let (state, user, application) = (approvers.state, has.user, &plan.application);
    if let Some(exclusion) = exclusion(plan, user) {
        return Readiness::Excluded(exclusion);
    }
    let obstacle_in = |plan: &Plan| missing_factor(state, client, plan, has).or_else(|| refusal(plan, user));
    let passkey_works =
        || plan.kind.has_sessions() && plan.takes_passkey && obstacle_in(&plan.clone().by_passkey()).is_none();
    let lacks_approvers = || {
        let approval = application.approval.as_ref();
        approval.is_some_and(|approval| !approvers.are_enough(approval, user))
    };
    let obstacle = (!application.enabled)
        .then_some(Obstacle::ApplicationDisabled(application.id))
        .or_else(|| obstacle_in(plan).filter(|_| !passkey_works()))
        .or_else(|| lacks_approvers().then_some(Obstacle::NoApprover(application.id)));
    obstacle.map_or(Readiness::Ready, Readiness::Blocked)
}

fn exclusion(plan: &Plan, user: &User) -> Option<Exclusion> {
    if !user.enabled || !user.is_active() {
        return Some(Exclusion::Account);
    }
    match plan.refused? {
        Refused::ByRule => plan.rule.as_ref().map(|rule| Exclusion::Rule(rule.id)),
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
        | Refused::NoStepUpToken
        | Refused::NoStepUpPrompt
        | Refused::UpstreamUntrusted => None,
    }
}

/// The refusals that are not exclusions.
fn refusal(plan: &Plan, user: &User) -> Option<Obstacle> {
    Some(match plan.refused? {
        Refused::TooManyGroups => Obstacle::TooManyGroups(user.origin.as_ref()?.directory),
        Refused::MfaRequired => Obstacle::MfaRequired(plan.application.id),
        Refused::NoPin => Obstacle::NoPin,
        Refused::PasswordUnchecked => Obstacle::PasswordUnchecked,
        Refused::SameChannel => Obstacle::SameChannel,
        Refused::NoStepUpPrompt => Obstacle::NoStepUpPrompt(plan.application.id),
        Refused::UpstreamUntrusted => Obstacle::UpstreamUntrusted(plan.upstream?),
        Refused::NoStepUpToken => {
            let last = plan.factors.last().and_then(|factor| factor.code_kinds());
            Obstacle::Token(Holdings::OtherTokens, enrollable(plan, last.unwrap_or_default()))
        }
        _ => return None,
    })
}

fn missing_factor(state: &State, client: &Client, plan: &Plan, has: &Credentials<'_>) -> Option<Obstacle> {
    if plan.factors.is_empty() && !plan.has_certificate && !plan.is_proven_by_machine() {
        return Some(Obstacle::NothingToProve);
    }
    if plan.checks_own_password() && !has.has_password {
        let origin = has.user.origin.as_ref();
        return Some(origin.map_or(Obstacle::NoPassword, |it| Obstacle::DirectoryDisabled(it.directory)));
    }
    let codes = Vec::from_iter(plan.factors.iter().copied().filter(|it| *it != Factor::Password));
    let fits = |factor: Factor, token: &Arc<Token>| {
        let kind = token.kind.code_kind();
        can_carry(plan, kind) && factor.is_met(kind, client.shows_pictures())
    };
    let suits = |factor: Factor, token: &Arc<Token>| fits(factor, token) && plan.check_passkey(state, token).is_ok();
    let missing = (0..codes.len()).find(|last| !has_one_for_each(&codes[..=*last], &has.tokens, suits))?;
    let mut undelivered = has.unusable.iter().filter(|token| suits(codes[missing], token));
    let mut kinds = enrollable(plan, codes[missing].code_kinds()?);
    // A phone has no place to enter a PIN.
    if has.user.pin_by(state.policy()).is_some() {
        kinds = kinds.without(CodeKinds::of(&[CodeKind::Push]));
    }
    Some(match undelivered.find_map(|token| token.kind.channel()) {
        Some(channel) => Obstacle::NoGateway(channel),
        None if has_one_for_each(&codes[..=missing], &has.tokens, fits) => {
            Obstacle::Token(Holdings::RejectedPasskey, kinds)
        }
        None => Obstacle::Token(holdings(state, has), kinds),
    })
}

/// Whether the client's protocol has room for a code of this kind.
fn can_carry(plan: &Plan, kind: CodeKind) -> bool {
    match kind {
        CodeKind::Push => true,
        _ if plan.has_certificate => false,
        CodeKind::Passkey => plan.kind.has_sessions() || plan.may_ask_passkey(),
        _ => true,
    }
}

/// The kinds of tokens that would prove a code of these kinds in this plan.
fn enrollable(plan: &Plan, kinds: CodeKinds) -> CodeKinds {
    let tokens = kinds.without(STOPGAPS).iter().map(CodeKind::of_token);
    tokens.filter(|kind| can_carry(plan, *kind)).collect()
}

fn holdings(state: &State, has: &Credentials<'_>) -> Holdings {
    let all = || has.tokens.iter().chain(&has.unusable);
    match all().next() {
        None if has_never_enrolled(state, has.user) => Holdings::NeverEnrolled,
        None => Holdings::Nothing,
        Some(_) if all().all(|token| token.kind == TokenKind::Passkey) => Holdings::OnlyPasskeys,
        Some(_) => Holdings::OtherTokens,
    }
}
