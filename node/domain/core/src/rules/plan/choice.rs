//! Which rule and which application a login gets.
//!
//! The first matching rule decides, with one exception. A rule that names no client is usually written for a VPN
//! ("from the office, the password is enough"), but it also matches portals, resets and the console. There it can only
//! add to what the login would be asked for without it. That includes a rule that names only labels, which any admin
//! can write.
//!
//! A rule whose group was recreated or emptied can likewise only add, until an administrator confirms that.

use std::sync::Arc;

use crate::{
    plan::{LoginContext, Mismatch, matching},
    stored::{
        configured::{Application, ApplicationSettings, Enrolment, Factor, Rule, RuleAction, RuleId},
        records::{ClientKind, CodeKind, CodeKinds, Deadline, PasskeyPolicy, Rollout, User},
        state::State,
    },
    values::level::LevelRule,
};

/// What the rules say about a login.
pub(super) struct Choice {
    pub rule: Option<Arc<Rule>>,
    pub passed: Vec<(RuleId, Mismatch)>,
    pub application: Arc<Application>,
    /// The application that another rule has tightened, if one has.
    pub base: Option<Arc<Application>>,
    /// Whether the rule of an emptied group demands something that cannot be added to the application.
    pub is_refused: bool,
}

pub(super) fn choose<'a>(
    state: &State,
    rules: impl IntoIterator<Item = &'a Arc<Rule>>,
    kind: ClientKind,
    context: &LoginContext<'_>,
) -> Option<Choice> {
    let (mut rules, mut passed) = (rules.into_iter(), Vec::new());
    let mut unconfirmed = Vec::new();
    let mut matches = |rule: &&Arc<Rule>| {
        let mismatch = matching::mismatch(rule, context, state.level());
        passed.extend(mismatch.map(|mismatch| (rule.id, mismatch)));
        if mismatch == Some(Mismatch::Group) && matching::is_unconfirmed_member(rule, context) {
            unconfirmed.push(Arc::clone(*rule));
        }
        mismatch.is_none()
    };
    // A refused login is still asked for its factors first. A reset always has its own application.
    let application_of = |rule: Option<&Arc<Rule>>| match rule.map(|rule| rule.then) {
        Some(RuleAction::Application(id)) if kind != ClientKind::Reset => state.application(id),
        Some(_) | None => state.application(context.client.application),
    };
    let first = rules.find(&mut matches);
    let is_general = first.is_some_and(|rule| rule.when.client.is_none() && rule.then != RuleAction::Refuse);
    let only_tightens = is_general && kind.controls_accounts() && state.level().has(LevelRule::GeneralRulesTighten);
    let (rule, mut application, mut base) = match only_tightens {
        false => (first, application_of(first)?.clone(), None),
        true => {
            let own = rules.filter(|rule| rule.when.client.is_some()).find(matches);
            let base = application_of(own)?;
            let application = tightened(base, application_of(first)?, context.user);
            (own.or(first), application, Some(base.clone()))
        }
    };
    let mut is_refused = false;
    for rule in &unconfirmed {
        base = base.or_else(|| Some(application.clone()));
        let other = application_of(Some(rule))?;
        // The group's members may only be hidden, and must then lose no demand of their rule.
        let is_last_member = context
            .user
            .is_some_and(|user| rule.when.groups.iter().any(|it| it.has_lost(user)));
        is_refused |= is_last_member && !can_be_added(state, &application, other);
        application = tightened(&application, other, context.user);
    }
    Some(Choice {
        rule: rule.cloned(),
        passed,
        application,
        base,
        is_refused,
    })
}

/// `base`, with what `other` asks for in addition. An approval is looked up by the application's ID later, so the
/// result has the identity of the application that its approval comes from. Its grace period is that of `user`.
fn tightened(base: &Arc<Application>, other: &Arc<Application>, user: Option<&User>) -> Arc<Application> {
    if base.id == other.id {
        return base.clone();
    }
    let identity = match (&base.approval, &other.approval) {
        (None, Some(_)) => other,
        (Some(_), _) | (None, None) => base,
    };
    let enrolment = match base.enrols_by_password() && other.asks_for_code() {
        // A password that is added must not open what only a login with a password has.
        _ if !base.asks_for_password() => Enrolment::Off,
        true => other.enrolment,
        false => base.enrolment,
    };
    let with_codes = [base, other].into_iter().filter(|it| it.asks_for_code());
    let deadline = with_codes.map(|it| it.deadline_by_groups(user?)).min().flatten();
    let undated = || {
        Box::new(Rollout {
            others_wait: true,
            ..Rollout::default()
        })
    };
    Arc::new(Application {
        settings: ApplicationSettings {
            factors: tightened_factors(base, other),
            passthru_until_ms: deadline.and_then(Deadline::at_ms),
            rollout: (deadline == Some(Deadline::Undated)).then(undated),
            enrolment,
            own: base.own,
            risk: base.risk.clone(),
            on_request: base.on_request,
            accept_self_enrolled: base.accept_self_enrolled,
            passkeys: PasskeyPolicy::both(base.passkeys.as_ref(), other.passkeys.as_ref()),
            refuses_spare_codes: base.refuses_spare_codes || other.refuses_spare_codes,
            refuses_trust: base.refuses_trust || other.refuses_trust || !base.asks_for_password(),
            ..identity.settings.clone()
        },
        enabled: base.enabled && other.enabled,
        ..**identity
    })
}

/// Whether [`tightened`] keeps every code and the risk policy of `other`.
fn can_be_added(state: &State, base: &Application, other: &Application) -> bool {
    let mut pairs = base.codes().into_iter().zip(other.codes());
    let is_enforced = state.risk_policy_of(other).is_some_and(|it| it.enforces);
    pairs.all(|(own, kinds)| !common(own, kinds).is_empty()) && (!is_enforced || base.risk == other.risk)
}

fn tightened_factors(base: &Application, other: &Application) -> Box<[Factor]> {
    let mut codes = base.codes();
    if let Some(first) = codes.first_mut().filter(|_| !base.asks_for_password()) {
        *first = first.without(CodeKinds::SENT);
    }
    let mut factors = Vec::from_iter(both(codes, &other.codes()).into_iter().map(Factor::Code));
    match base.factors.last() {
        Some(Factor::Password) if base.asks_for_code() => factors.push(Factor::Password),
        _ if base.asks_for_password() || other.asks_for_password() => factors.insert(0, Factor::Password),
        _ => {}
    }
    factors.into()
}

/// Codes that satisfy both lists. Where two codes have no kind in common, the one of `base` stays as it is.
pub(super) fn both(mut base: Vec<CodeKinds>, other: &[CodeKinds]) -> Vec<CodeKinds> {
    for (kinds, other) in base.iter_mut().zip(other) {
        let common = common(*kinds, *other);
        if !common.is_empty() {
            *kinds = common;
        }
    }
    base.extend(other.iter().skip(base.len()));
    CodeKinds::keep_passkey_last(&mut base);
    base
}

/// The kinds of `other` that also prove a code of these kinds.
pub(super) fn common(kinds: CodeKinds, other: CodeKinds) -> CodeKinds {
    let is_common = |kind: &CodeKind| kinds.contains(*kind) || kinds.contains(kind.of_token());
    other.iter().filter(is_common).collect()
}
