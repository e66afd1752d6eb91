//! Which application a login gets, and which of its factors must be proven: a pure function of the state and the login.
//!
//! The same function is used by the judging node, by `decide` on every node (which does not trust what a verdict
//! claims), by *explain*, and by *what-if* with draft rules. A login that no rule matches gets its client's
//! application.
//!
//! A plan is made of demands and waivers (`demands`). One table says which waiver covers which demand (`table`), so no
//! step takes back what another has waived. Every plan takes the same steps:
//!
//! 1. The rules choose an application (`choice`), and the kind of client says what it demands (`waivers`, `account`).
//! 2. The login is offered the waivers that it qualifies for (`waivers`, `network`), or a first token (`enrolment`).
//! 3. A user who requires MFA can add a demand (`required_mfa`). The guards check who logs in, and where (`guards`).
//! 4. The client's request and the rating can add demands (`on_request`, `risk`, `step_up`). They try the strongest
//!    candidate first, and fall back to one that the user can prove.
//! 5. Earlier logins are offered as waivers: single sign-on (`sso`), or a device's last login (`network`).
//! 6. The guards check the credentials for the factors that remain.
//!
//! Caveats
//! - Values of attributes are compared without regard to ASCII case. Beyond ASCII, case matters, because `decide` has
//!   no Unicode tables. Groups bring their own keys for that ([`crate::Group`]).
//! - A login that is refused here is refused only *after* everything was proven, so that no one learns of it who could
//!   not log in anyway. A blocked network reveals nothing about the user and is refused at once.

mod account;
mod choice;
mod context;
mod deadline;
mod demands;
mod enrolment;
mod fields;
mod first_password;
mod guards;
mod invited;
mod link;
mod matching;
mod network;
mod on_request;
mod origins;
mod passkeys;
mod proof;
mod questions;
mod refused;
mod required_mfa;
mod risk;
mod sso;
mod step_up;
mod table;
mod variants;
mod waivers;

use std::sync::Arc;

pub(crate) use self::{account::SPARE, guards::has_fitting_sid};
pub use self::{
    context::LoginContext,
    deadline::{GracePlanner, deadline_ms, is_extension},
    demands::PerFactor,
    first_password::{gives_first_password, may_choose_password},
    invited::{has_never_enrolled, is_invited_again, is_newcomer, needs_first_token},
    link::can_be_asked,
    matching::{Mismatch, is_named_like},
    on_request::{RequiredCode, Shortfall},
    passkeys::{anywhere, passkey_policies, passkey_requirements},
    proof::has_one_for_each,
    refused::Refused,
    sso::Inherited,
    table::{Covered, Source, covers},
};
use self::{demands::Demands, invited::has_passkey};
pub use crate::stored::records::{PlanSummary, Waiver, groups_of, is_in_any, memberships, possible_memberships};
use crate::{
    machine::MachineId,
    risk::RiskAction,
    stored::{
        configured::{Application, OwnRules, RiskPolicySettings, Rule, RuleAction, RuleId, UpstreamId},
        records::{ClientKind, Deadline, PasskeyPolicy},
        state::State,
    },
    values::{
        ids::DeviceId,
        level::{Level, LevelRule},
    },
};

/// What a login has to prove, and why. Only the planner writes the fields; `fields.rs` describes those that others read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Plan {
    kind: ClientKind,
    rule: Option<Arc<Rule>>,
    passed: Vec<(RuleId, Mismatch)>,
    application: Arc<Application>,
    /// The application that a rule without a client has tightened, if one has.
    base: Option<Arc<Application>>,
    own: OwnRules,
    demands: Demands,
    typed_before: usize,
    deadline: Option<Deadline>,
    enrols: bool,
    takes_passkey: bool,
    passkeys: Option<PasskeyPolicy>,
    mails_links: bool,
    accepts_trust: bool,
    applies_ceilings: bool,
    /// Whether the client has checked the password.
    is_password_checked: bool,
    is_open_to_guesses: bool,
    /// Whether every factor can be waived, because the password that the client has checked is then enough.
    may_ask_nothing: bool,
    machine: Option<MachineId>,
    /// The browser for which [`Waiver::Device`] is offered.
    trusted_browser: Option<DeviceId>,
    sso: Option<Inherited>,
    has_prompts: bool,
    upstream: Option<UpstreamId>,
    has_certificate: bool,
    is_resumed: bool,
    risk: Option<RiskAction>,
    step_up: Option<step_up::StepUp>,
    required_code: Option<RequiredCode>,
    shortfall: Option<Shortfall>,
    refused: Option<Refused>,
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
    let usual = usual_plan(state, rules, context)?;
    let policy = state.risk_policy_of(&usual.application).map(|it| &it.settings);
    let mut plan = usual.with_request_and_rating(state, context, policy);
    plan.offer_reauthentication(state, context, policy);
    plan.guard_credentials(state, context);
    Some(plan)
}

/// What would be done with a rated login if the risk policy of its application had these settings.
pub fn risk_action(state: &State, context: &LoginContext<'_>, policy: &RiskPolicySettings) -> Option<RiskAction> {
    let usual = usual_plan(state, state.rules(), context)?;
    usual.with_request_and_rating(state, context, Some(policy)).risk
}

/// The policy by which a login has to be rated before it is planned.
pub fn risk_policy<'a>(state: &'a State, context: &LoginContext<'_>) -> Option<&'a crate::RiskPolicy> {
    let choice = choice::choose(state, state.rules(), state.kind_of(context.client), context)?;
    state.risk_policy_of(&choice.application)
}

/// The first three steps.
fn usual_plan<'a>(
    state: &State,
    rules: impl IntoIterator<Item = &'a Arc<Rule>>,
    context: &LoginContext<'_>,
) -> Option<Plan> {
    let (kind, level) = (state.kind_of(context.client), state.level());
    let choice = choice::choose(state, rules, kind, context)?;
    let (rule, passed, application) = (choice.rule, choice.passed, choice.application);
    let may_trust = context.user.is_some_and(|user| user.may_trust(state.policy()));
    let admits_trust = kind.admits_trust() || !level.has(LevelRule::TrustNeedsProof);
    let mut plan = Plan {
        kind,
        refused: refused(rule.as_ref(), context, level)
            .or(choice.is_refused.then_some(Refused::ByRule))
            .or_else(|| undecided(state, &passed, context)),
        rule,
        passed,
        demands: Demands::new(level, Source::Application, application.factors.iter().copied()),
        own: match context.user {
            Some(user) => state.own_rules(application.own, kind, user),
            None => application.own,
        },
        takes_passkey: application.takes_passkey(),
        passkeys: application.passkeys.clone(),
        accepts_trust: may_trust && admits_trust && !application.refuses_trust,
        applies_ceilings: match level.has(LevelRule::OneStrength) {
            true => state.applies_ceilings(context.client),
            false => application.applies_ceilings(),
        },
        is_password_checked: context.client_checks_password(level),
        application,
        typed_before: 0,
        deadline: None,
        mails_links: false,
        enrols: false,
        is_open_to_guesses: false,
        may_ask_nothing: context.client.allows_logon_without_code(),
        machine: state.machine_of(context.client.id, context.nas_identifier),
        trusted_browser: None,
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
    plan.demand_for_kind(state, context);
    let is_multi_factor = plan.offer_waivers(state, context);
    plan.offer_enrolment(state, context);
    let is_multi_factor = is_multi_factor || plan.ask_for_required_mfa(state, context);
    plan.guard_login(state, context, is_multi_factor);
    plan.fit_to_client(state, context);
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
