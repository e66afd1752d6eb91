//! Until when a user without a token needs only the password (ADR 83).
//!
//! The planner works the date out, and keeps it in [`Plan::deadline`]. Pages, emails and reports read it from a plan,
//! so none of them can name a date that logins do not follow.

use std::{slice, sync::Arc};

use crate::{
    limits, method,
    plan::{LoginContext, Plan, Waiver, anywhere, has_never_enrolled, has_passkey, needs_first_token, plan, plan_by},
    stored::{
        configured::{Application, Client, Rule},
        records::{ClientKind, CodeKind, Deadline, Role, User, Wave, is_in_any, may_be_in_any},
        state::State,
    },
    values::level::LevelRule,
};

/// The date to tell a user: the next deadline at any client, or else the last that has passed. None for a user who has
/// enrolled, or has no date. This plans a login at every client, so work on many users uses `analysis::rollout`.
pub fn deadline_ms(state: &State, user: &User, now_ms: u64) -> Option<u64> {
    if !needs_first_token(state, user) || !state.applications().any(|it| it.has_grace_period()) {
        return None;
    }
    GracePlanner::new(state, now_ms).deadline_ms(state.clients(), user)
}

/// Whether this date, as the user's own, is meant to give more time at any client. Otherwise it gives less.
pub fn is_extension(state: &State, user: &User, own_ms: u64) -> bool {
    let (mut user, now_ms) = (user.clone(), state.stamp().ms);
    // The same request may enable the user, or move the end date.
    user.enabled = true;
    user.ends_ms = None;
    user.announced_idle_end_ms = None;
    let local = user.local.get_or_insert_default();
    let was_shortened = local.enrol_by_ms.take().is_some() && !local.enrol_by_extends;
    let planner = GracePlanner::new(state, now_ms);
    let plans = state.clients().flat_map(|client| planner.plans(client, &user));
    let dates = Vec::from_iter(plans.filter_map(|plan| plan.deadline?.at_ms()));
    let gives_time = dates.iter().any(|&at_ms| extended(at_ms, own_ms) > at_ms.max(now_ms));
    // An extension that comes too late to give time must not set a deadline where the user has none.
    let follows_all = dates.iter().max().is_some_and(|&last_ms| own_ms > last_ms.max(now_ms));
    state.level().has(LevelRule::Rollouts) && (gives_time || (follows_all && !was_shortened))
}

fn extended(usual_ms: u64, own_ms: u64) -> u64 {
    own_ms.clamp(
        usual_ms,
        usual_ms.saturating_add(limits::EXTENSION_DAYS * limits::DAY_MS),
    )
}

/// Plans logins that have not happened, to find their deadlines.
pub struct GracePlanner<'a> {
    state: &'a State,
    now_ms: u64,
    /// The rules as they apply wherever one allows the login; none if no rule depends on the place.
    elsewhere: Option<Vec<Arc<Rule>>>,
}

impl<'a> GracePlanner<'a> {
    pub fn new(state: &'a State, now_ms: u64) -> Self {
        let rules = Vec::from_iter(state.rules().map(anywhere));
        let elsewhere = state.rules().ne(&rules).then_some(rules);
        GracePlanner {
            state,
            now_ms,
            elsewhere,
        }
    }

    /// Like [`deadline_ms`], at these clients only.
    pub fn deadline_ms(&self, clients: impl Iterator<Item = &'a Arc<Client>>, user: &User) -> Option<u64> {
        let plans = clients.flat_map(|client| self.plans(client, user));
        plans
            .filter_map(|plan| plan.deadline)
            .min_by_key(|it| it.relevance(self.now_ms))?
            .at_ms()
    }

    /// The user's plans at a client whose application has a grace period: from an unknown place, and from where rules
    /// allow the login. Empty if the user is not meant to log in there. Portals and resets have no grace period.
    pub fn plans(&self, client: &Client, user: &User) -> Vec<Plan> {
        let state = self.state;
        let is_open = match state.kind_of(client) {
            ClientKind::Console => user.role != Role::User,
            kind => !kind.controls_accounts(),
        };
        if !(is_open && client.enabled && state.may_log_in(user, self.now_ms)) {
            return Vec::new();
        }
        let context = LoginContext::of_user(client, user, self.now_ms);
        let elsewhere = self
            .elsewhere
            .as_ref()
            .and_then(|rules| plan_by(state, rules, &context));
        let counts = |plan: &Plan| plan.application.has_grace_period() && plan.check_without_factors(Ok(())).is_ok();
        plan(state, &context)
            .into_iter()
            .chain(elsewhere)
            .filter(counts)
            .collect()
    }
}

impl Plan {
    /// The date until which this login needs no code; none if no grace period waives one, or it has no date yet.
    pub fn grace_ends_ms(&self) -> Option<u64> {
        let is_waived = self.waived().iter().any(|(_, why)| *why == Waiver::Migration);
        self.deadline?.at_ms().filter(|_| is_waived)
    }

    /// See [`Plan::deadline`]. Runs before any code is waived.
    pub(super) fn find_deadline(&self, state: &State, context: &LoginContext<'_>) -> Option<Deadline> {
        let user = context.user.filter(|_| self.application.has_grace_period())?;
        if state.level().has(LevelRule::RequiredMfaEnrols) && user.needs_mfa(state.policy()) {
            return None;
        }
        let can_ask_passkey = self.kind == ClientKind::Console || self.may_ask_passkey();
        let has_factor = !needs_first_token(state, user) || (can_ask_passkey && has_passkey(state, user));
        let has_token_upstream = context.client.radius().migration_upstream.is_some();
        if has_factor || has_token_upstream || !(self.asks_for_password() || self.may_ask_nothing) {
            return None;
        }
        // Only a super admin may weaken the console, but any admin may set a user's date.
        self.application.deadline_of(user, !self.kind.guards_staff())
    }
}

/// Whether a user who has no other token is asked for a temporary code, even during a grace period.
pub(super) fn must_use_temporary_code(state: &State, user: &User, now_ms: u64) -> bool {
    if !state.level().has(LevelRule::Rollouts) {
        return !has_never_enrolled(state, user);
    }
    let ready = method::ready(state.tokens_of(user.id), now_ms);
    ready.iter().any(|token| token.kind.code_kind() == CodeKind::Temporary)
}

impl Application {
    /// The date of the user's groups, moved by the user's own. That either only extends or only shortens.
    pub(crate) fn deadline_of(&self, user: &User, may_extend: bool) -> Option<Deadline> {
        let usual = self.deadline_by_groups(user)?;
        let own = user
            .local
            .as_ref()
            .and_then(|it| Some((it.enrol_by_ms?, it.enrol_by_extends)));
        Some(match (usual, own) {
            (_, Some((own_ms, false))) => usual.min(Deadline::At(own_ms)),
            (Deadline::At(at_ms), Some((own_ms, true))) if may_extend => Deadline::At(extended(at_ms, own_ms)),
            _ => usual,
        })
    }

    /// The earliest wave that the user is in.
    pub fn wave_of(&self, user: &User) -> Option<&Wave> {
        let own = self
            .waves()
            .iter()
            .filter(|it| is_in_any(user, slice::from_ref(&it.group)));
        own.min_by_key(|it| it.until_ms)
    }

    /// The earliest date among the user's waves, or else that of everyone else. A wave that the user only may be in,
    /// or has left after its deadline, can shorten the grace period, but neither lengthen it nor give one.
    pub(super) fn deadline_by_groups(&self, user: &User) -> Option<Deadline> {
        let own = self.wave_of(user).map(|it| Deadline::At(it.until_ms));
        let certain = own.or(self.others_deadline())?;
        let known_until = user.origin.as_ref().and_then(|origin| origin.groups_known_until);
        let is_unknown = known_until.is_some_and(|known_until| self.revision > known_until);
        let possible = self
            .waves()
            .iter()
            .filter(|it| is_unknown || may_be_in_any(user, [&it.group]) || user.has_missed(self, it));
        Some(possible.map(|it| Deadline::At(it.until_ms)).fold(certain, Ord::min))
    }
}
