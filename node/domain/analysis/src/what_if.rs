//! What draft rules would have changed for a past login, with today's users, groups and clients.

use std::sync::Arc;

use quorate_core::{
    ClientId, Rule, State, UserName,
    audit::LoginEntry,
    plan::{LoginContext, Plan, plan, plan_by},
    risk::Location,
};

use crate::explain::factor_name;

/// A user and client whose logins would be treated differently, with the plan before and after.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Rerouted {
    pub user: String,
    pub client: ClientId,
    pub from: String,
    pub to: String,
}

/// Plans a login with the current rules and with the draft. `typed` is the folded name that was entered.
///
/// `None` if the user or the client of the login no longer exists.
pub fn reroute(
    state: &State,
    draft: &[Arc<Rule>],
    login: &LoginEntry,
    typed: Option<UserName>,
    now_ms: u64,
    locate: impl FnOnce(&LoginContext<'_>) -> Option<Location>,
) -> Option<Rerouted> {
    let client = state.client(login.client)?;
    let user = match login.user {
        Some(id) => Some(state.user(id)?),
        None => None,
    };
    let typed = typed.map(|name| state.meant_at(client, &name));
    let name = user.map(|user| &user.name).or(typed.as_ref());
    // A device that has been revoked since does not count: the plan uses the current state.
    let device = login.device.and_then(|device| state.device(device));
    let mut question = LoginContext {
        device: device.map(|device| device.claim()),
        // A rating belongs to the policy of one application, and the draft may choose another one.
        rating: None,
        ..LoginContext::of_facts(client, user.map(|user| &**user), name, &login.facts, now_ms)
    };
    // Logins from before the first rule with places were recorded without a location.
    question.location = question.location.or_else(|| locate(&question));
    Some(Rerouted {
        user: name.map_or_else(|| "?".to_owned(), ToString::to_string),
        client: client.id,
        from: plan_text(&plan(state, &question)?),
        to: plan_text(&plan_by(state, draft, &question)?),
    })
}

/// A plan as text, for comparing two plans.
fn plan_text(plan: &Plan) -> String {
    if let Some(refused) = plan.refused() {
        return refused.reason().into_str().to_owned();
    }
    let mut factors: Vec<String> = plan.factors().iter().copied().map(factor_name).collect();
    if plan.typed_before() > 0 {
        factors.rotate_left(1);
    }
    format!("{} ({})", plan.application().name, factors.join(", "))
}
