//! The passkey policies that a user can meet, so that enrolment can name the right key and ask for its attestation.

use std::sync::Arc;

use crate::{
    plan::{LoginContext, Refused, plan, plan_by},
    stored::{
        configured::{Client, ClientId, Rule, RuleAction},
        records::{PasskeyPolicy, User},
        state::State,
    },
};

/// The policies that apply to this user's passkeys for a host name, each with its client.
pub fn passkey_requirements(state: &State, user: &User, host: &str, now_ms: u64) -> Vec<(ClientId, PasskeyPolicy)> {
    if state.applications().all(|it| it.passkeys.is_none()) {
        return Vec::new();
    }
    let mut found = Vec::new();
    for client in state.clients().filter(|it| it.enabled) {
        if state.kind_of(client).has_browser() && state.is_passkey_host(host, client) {
            let mut policies = passkey_policies(state, client, user, now_ms);
            // Staff must meet the console's policy at a portal too, and a rule may choose it by their location.
            let is_portal = client.id != ClientId::CONSOLE && state.kind_of(client).controls_accounts();
            let console = state.client(ClientId::CONSOLE);
            if let Some(console) = console.filter(|_| is_portal && user.may_use_console()) {
                for policy in passkey_policies(state, console, user, now_ms) {
                    if !policies.contains(&policy) {
                        policies.push(policy);
                    }
                }
            }
            found.extend(policies.into_iter().map(|policy| (client.id, policy)));
        }
    }
    found
}

/// The policies that this user's logins at a client can get. There are several if rules depend on the user's location.
pub fn passkey_policies(state: &State, client: &Client, user: &User, now_ms: u64) -> Vec<PasskeyPolicy> {
    let context = LoginContext::of_user(client, user, now_ms);
    let has_policy = |then: RuleAction| match then {
        RuleAction::Application(id) => state.application(id).is_some_and(|it| it.passkeys.is_some()),
        RuleAction::Refuse => false,
    };
    let local = state.rules().filter(|rule| has_policy(rule.then)).filter_map(|rule| {
        let relaxed = anywhere(rule);
        let plan = (relaxed != *rule).then(|| plan_by(state, [&relaxed], &context))??;
        plan.rule.is_some().then_some(plan)
    });
    let mut policies = Vec::new();
    for plan in plan(state, &context).into_iter().chain(local) {
        // A rule may refuse the login only because its location is unknown here.
        let is_refused = plan.refused.is_some_and(|why| why.is_final() && why != Refused::ByRule);
        let is_excluded = is_refused || !plan.application.enabled;
        if let Some(policy) = plan.passkeys.filter(|it| !is_excluded && !policies.contains(it)) {
            policies.push(policy);
        }
    }
    policies
}

/// The rule without its conditions on the user's location, unless it refuses logins.
pub fn anywhere(rule: &Arc<Rule>) -> Arc<Rule> {
    let mut rule = Rule::clone(rule);
    if rule.then != RuleAction::Refuse {
        let when = &mut rule.settings.when;
        (when.networks, when.places, when.attributes) = Default::default();
    }
    Arc::new(rule)
}
