//! The planner of release 0.5, as the reference for the present one.

#![allow(
    dead_code,
    unused_imports,
    unreachable_pub,
    clippy::all,
    reason = "an unchanged copy"
)]

mod account;
mod deadline;
mod factors;
mod guards;
mod invited;
mod link;
mod network;
mod on_request;
mod origins;
mod proof;
mod risk;
mod sso;
mod step_up;
mod waivers;

use super::*;
use std::sync::Arc;

use smallvec::smallvec;

pub use crate::stored::records::{PlanSummary, Waiver, groups_of, is_in_any, memberships, possible_memberships};
use crate::{
    risk::RiskAction,
    stored::{
        configured::{Application, Client, Factor, OwnRules, RiskPolicySettings, Rule, RuleAction, RuleId, UpstreamId},
        records::{
            ClientKind, CodeKind, CodeKinds, Deadline, PasskeyPolicy, Policy, SsoUse, Standing, TokenKind, User,
        },
        state::State,
    },
    values::{
        ids::DeviceId,
        level::Level,
        outcome::{Failure, Reason},
    },
};

/// What a login has to prove, and why.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    /// The kind of the client.
    pub kind: ClientKind,
    /// The rule that matched; none if the client's own application applies.
    pub rule: Option<Arc<Rule>>,
    /// The rules that were checked before it and do not apply, in order.
    pub passed: Vec<(RuleId, Mismatch)>,
    pub application: Arc<Application>,
    /// The application that a rule without a client has tightened, if one has.
    pub(crate) base: Option<Arc<Application>>,
    /// The application's values that replace the policy's in this login.
    pub own: OwnRules,
    /// The factors that must be proven here, in the order in which they are judged: the password first, whenever it is
    /// entered.
    pub factors: PerFactor<Factor>,
    /// How many codes are entered before the password, to be judged after it. This is the same for every user who logs
    /// in from there, because it is visible.
    pub typed_before: usize,
    /// The application's factors that are waived, and why.
    pub waived: PerFactor<(Factor, Waiver)>,
    /// When the user's grace period ends, or has ended; none if the user has a token, or no grace period here.
    pub deadline: Option<Deadline>,
    /// Whether the user enrols a first token in this login. Its code then takes the place of the one that the
    /// application asks for.
    pub enrols: bool,
    /// Whether a passkey alone is a way in.
    pub takes_passkey: bool,
    /// Which passkeys count; none if all do. Nothing else in a plan depends on it, so a user whose passkey is not
    /// accepted is never treated like a user without one.
    pub passkeys: Option<PasskeyPolicy>,
    /// Whether email addresses are sent links, in place of codes.
    pub mails_links: bool,
    /// Whether a trusted browser can replace the codes, and whether the browser can be trusted after this login.
    pub accepts_trust: bool,
    /// Whether anyone can enter codes here without the password. Wrong ones are then counted separately.
    pub is_open_to_guesses: bool,
    /// Whether every factor can be waived, because the password that the client has checked is then enough.
    pub(crate) may_ask_nothing: bool,
    /// The machine that the login comes from, if it has limits of its own.
    pub machine: Option<crate::machine::MachineId>,
    /// The trusted device that replaces the codes.
    pub device: Option<DeviceId>,
    /// The single sign-on session that covers some or all of the factors.
    pub sso: Option<Inherited>,
    /// Whether the user can be asked for more input during the login.
    pub has_prompts: bool,
    /// The upstream that checks the password.
    pub upstream: Option<UpstreamId>,
    /// Whether a certificate is the first factor.
    pub has_certificate: bool,
    /// Whether a resumed TLS session covers all factors.
    pub is_resumed: bool,
    /// What the risk policy has done; none if the login was not rated.
    pub risk: Option<RiskAction>,
    pub(crate) step_up: Option<super::step_up::StepUp>,
    /// Set if the login is stepped up for its client's request, or because its user requires MFA.
    pub required_code: Option<RequiredCode>,
    /// Why it is not stepped up for its client's request, at an application that adds factors on request.
    pub shortfall: Option<Shortfall>,
    /// Why this login is refused, whatever is proven.
    pub refused: Option<Refused>,
}

impl Plan {
    /// Checks what applies even where no factor is proven: the application is enabled, and no refusal is final.
    /// `further` is the caller's own check, whose reason takes precedence over that of a refusal.
    pub(crate) fn check_without_factors(&self, further: Result<(), Reason>) -> Result<(), Reason> {
        if !self.application.enabled {
            return Err(Reason::ApplicationDisabled);
        }
        further?;
        let barring = self.refused.filter(|why| why.is_final());
        barring.map_or(Ok(()), |why| Err(why.reason()))
    }

    /// Whether the login must prove a password.
    pub fn asks_for_password(&self) -> bool {
        self.factors.contains(&Factor::Password)
    }

    /// Whether a password comes before any code: in this login, or earlier in its single sign-on session.
    pub(crate) fn follows_password(&self) -> bool {
        self.asks_for_password() || self.inherits_password()
    }

    /// Whether the password that a machine or a second-factor-only client has checked is all that the login needs.
    pub fn is_proven_by_client(&self) -> bool {
        self.may_ask_nothing && self.factors.is_empty() && !self.enrols
    }

    /// Whether the login must prove a code.
    pub fn asks_for_code(&self) -> bool {
        self.code_count() > 0
    }

    /// Whether a code of this kind proves one of the factors.
    pub fn takes(&self, kind: CodeKind) -> bool {
        self.factors.iter().any(|factor| factor.takes(kind))
    }

    /// Whether a phone may be asked about a login. That is allowed only after a password, checked here or by the
    /// client, and not where codes require a PIN, because there is no place to enter one.
    /// In a password reset, the PIN that was sent stands for the password, and with EAP-TLS the certificate does.
    pub fn may_ask_phone(&self, client: &Client, user: &User, policy: &Policy) -> bool {
        (self.follows_password()
            || self.has_certificate
            || client.modes.passcode_only
            || self.kind.follows_first_factor())
            && user.pin_by(policy).is_none()
    }

    /// Whether a passkey may answer the challenge for the code. It need not verify its user then, so this is allowed
    /// only after a password, another code, or the PIN of a reset.
    pub fn may_ask_passkey(&self) -> bool {
        let is_step = self.takes(CodeKind::Passkey);
        let inherits_code = || {
            self.waived
                .iter()
                .any(|it| matches!(it, (Factor::Code(_), Waiver::SingleSignOn)))
        };
        let follows_code =
            is_step && (self.code_count() > 1 || self.application.has_several_codes() || inherits_code());
        let is_stepped_up = self.step_up.is_some() || self.required_code.is_some();
        let is_taken = self.takes_passkey || follows_code || (is_step && is_stepped_up);
        let is_later = self.follows_password() || self.kind.follows_first_factor() || follows_code;
        is_taken && is_later && self.kind.has_browser()
    }

    /// Whether wrong codes have locked this login.
    pub fn is_locked(&self, user: &User, now_ms: u64) -> bool {
        let is_locked_here = self
            .machine
            .is_some_and(|it| user.lock_at_machine(it, now_ms).is_some());
        is_locked_here
            || user.locked_at(now_ms)
            || (self.is_open_to_guesses && user.guess_lock_at(self.kind, now_ms).is_some())
    }

    /// How many codes the login must prove.
    pub(crate) fn code_count(&self) -> usize {
        let is_code = |factor: &&Factor| factor.code_kinds().is_some();
        self.factors.iter().filter(is_code).count()
    }

    /// For the audit. A password that the client checks is left out: that is how the client always works. So is
    /// one that single sign-on covers, because the method of the login says that.
    pub(crate) fn grounds(&self) -> PlanSummary {
        let is_implied = |it: &_| matches!(it, (Factor::Password, Waiver::CheckedByClient | Waiver::SingleSignOn));
        PlanSummary {
            rule: self.rule.as_ref().map(|rule| rule.id),
            waiver: self
                .waived
                .iter()
                .copied()
                .find(|it| !is_implied(it))
                .map(|(_, waiver)| waiver),
            device: self.device,
            risk: self.risk,
            asked_password: self.risk.map(|_| self.asks_for_password()),
            sso: self.sso.as_ref().map(|sso| SsoUse {
                session: sso.session,
                asked_password: self.asks_for_password(),
            }),
            ..PlanSummary::default()
        }
    }

    /// The plan for the same login by a passkey, which is two factors in one and has a PIN of its own. Unchanged if the
    /// application does not accept passkeys.
    pub fn by_passkey(self) -> Plan {
        if !self.takes_passkey {
            return self;
        }
        let has_password = self.application.asks_for_password();
        Plan {
            factors: smallvec![Factor::Code(CodeKinds::PASSKEY)],
            is_open_to_guesses: false,
            typed_before: 0,
            waived: PerFactor::from_iter(has_password.then_some((Factor::Password, Waiver::Passkey))),
            enrols: false,
            device: None,
            sso: None,
            step_up: None,
            // A passkey proves every switched factor of an application that accepts it.
            risk: self.risk.map(|action| match action {
                RiskAction::Observed | RiskAction::Refused => action,
                _ => RiskAction::Unchanged,
            }),
            refused: self.refused.filter(|why| !why.is_lifted_by_passkey()),
            ..self
        }
    }
}

/// The plan for a login. None if the client's application does not exist, which `decide` never allows.
pub fn plan(state: &State, context: &LoginContext<'_>) -> Option<Plan> {
    plan_by(state, state.rules(), context)
}

/// The plan for a login if these were the rules, in this order.
pub fn plan_by<'a>(
    state: &State,
    rules: impl IntoIterator<Item = &'a Arc<Rule>>,
    context: &LoginContext<'_>,
) -> Option<Plan> {
    let plan = guarded_plan(state, rules, context)?;
    let policy = state.risk_policy_of(&plan.application).map(|it| &it.settings);
    let rated = plan.with_request_and_rating(state, context, policy);
    let plan = rated.with_reauthentication(state, context, policy);
    Some(
        plan.with_separate_channels(state, context)
            .with_password_origin(state, context),
    )
}

/// What would be done with a rated login if the risk policy of its application had these settings.
pub fn risk_action(state: &State, context: &LoginContext<'_>, policy: &RiskPolicySettings) -> Option<RiskAction> {
    let plan = guarded_plan(state, state.rules(), context)?;
    plan.with_request_and_rating(state, context, Some(policy)).risk
}

/// The policy by which a login has to be rated before it is planned.
pub fn risk_policy<'a>(state: &'a State, context: &LoginContext<'_>) -> Option<&'a crate::RiskPolicy> {
    let choice = choice::choose(state, state.rules(), state.kind_of(context.client), context)?;
    state.risk_policy_of(&choice.application)
}

/// The first three steps, without the client's request.
fn guarded_plan<'a>(
    state: &State,
    rules: impl IntoIterator<Item = &'a Arc<Rule>>,
    context: &LoginContext<'_>,
) -> Option<Plan> {
    let kind = state.kind_of(context.client);
    let choice = choice::choose(state, rules, kind, context)?;
    let (rule, passed, application) = (choice.rule, choice.passed, choice.application);
    let may_trust = context.user.is_some_and(|user| user.may_trust(state.policy()));
    let mut plan = Plan {
        kind,
        refused: refused(rule.as_ref(), context, state.level()).or_else(|| undecided(state, &passed, context)),
        rule,
        passed,
        factors: factors::in_order_of_judging(&application.factors),
        own: application.own,
        takes_passkey: application.takes_passkey(),
        passkeys: application.passkeys.clone(),
        accepts_trust: may_trust && !application.refuses_trust && (kind.admits_trust() || state.level() < Level::THIRD),
        application,
        typed_before: 0,
        waived: PerFactor::new(),
        deadline: None,
        mails_links: false,
        enrols: false,
        is_open_to_guesses: false,
        may_ask_nothing: context.client.allows_logon_without_code(),
        machine: state.machine_of(context.client.id, context.nas_identifier),
        device: None,
        sso: None,
        risk: None,
        step_up: None,
        required_code: None,
        shortfall: None,
        has_prompts: context.client.has_prompts(context.network),
        upstream: None,
        has_certificate: false,
        is_resumed: false,
        base: choice.base,
    };
    let is_multi_factor = plan.apply_kind(state, context) || plan.ask_for_required_mfa(state, context);
    plan.guard(state, context, is_multi_factor);
    Some(plan)
}

fn refused(rule: Option<&Arc<Rule>>, context: &LoginContext<'_>, level: Level) -> Option<Refused> {
    let entrance = &context.client.entrance;
    let is_blocked = |address| entrance.blocked.iter().any(|network| network.contains(address));
    let required = &entrance.required_groups;
    if context.address(level).is_some_and(is_blocked) {
        Some(Refused::NetworkBlocked)
    } else if rule.is_some_and(|rule| rule.then == RuleAction::Refuse) {
        Some(Refused::ByRule)
    } else if context.user.is_some_and(|user| !entrance.allows_domain_of(user)) {
        Some(Refused::DomainNotAllowed)
    } else if !required.is_empty() && context.user.is_some_and(|user| !is_in_any(user, required)) {
        Some(Refused::NotInGroups)
    } else {
        None
    }
}

/// A rule that was passed over for its groups might have refused the login or asked for more, if the user is in a group
/// that is missing here.
fn undecided(state: &State, passed: &[(RuleId, Mismatch)], context: &LoginContext<'_>) -> Option<Refused> {
    let known_until = context.user?.origin.as_ref()?.groups_known_until?;
    let by_group = passed.iter().filter(|(_, why)| *why == Mismatch::Group);
    let mut rules = by_group.filter_map(|(id, _)| state.rule(*id));
    rules
        .any(|rule| rule.revision > known_until)
        .then_some(Refused::TooManyGroups)
}

/// Whether a user has no token with codes: only unverified ones, registration codes and passkeys. A token that is lost,
/// or that a directory has removed, still counts, or losing it would be a way around it. A deleted one does not.
pub fn has_never_enrolled(state: &State, user: &User) -> bool {
    !user.had_factor
        && state.tokens_of(user.id).all(|token| {
            token.standing == Standing::Unverified || matches!(token.kind, TokenKind::Registration | TokenKind::Passkey)
        })
}

/// Whether a user has never had anything in use besides a password: no token, no address for codes, no passkey.
pub fn is_newcomer(state: &State, user: &User) -> bool {
    has_never_enrolled(state, user) && !has_passkey(state, user)
}

fn has_passkey(state: &State, user: &User) -> bool {
    state.tokens_of(user.id).any(|token| token.kind == TokenKind::Passkey)
}
