//! What protects administrators' accounts. An admin who could weaken it could become a super admin, so only a super
//! admin may change it.

use crate::{
    audit::Object,
    command::Actor,
    configured::{ApplicationId, ClientId, ConfiguredRecord, OwnRules, Rule, RuleAction, RuleId},
    event::Event,
    level::Level,
    outcome::Refusal,
    records::{ClientKind, Role, User},
    state::State,
};

impl Actor {
    /// Checks that the actor may cause this event, if it changes what guards staff.
    ///
    /// # Errors
    /// [`Refusal::AboveRole`].
    pub(crate) fn may_affect_staff(&self, state: &State, event: &Event) -> Result<(), Refusal> {
        match state.level() >= Level::THIRD && guards_staff(state, event) {
            true => self.reach(state, Some(Role::SuperAdmin)),
            false => Ok(()),
        }
    }
}

impl State {
    /// An application's own values as they apply to this user. Wrong codes are counted across applications, so one with
    /// a short lock would allow unlimited guesses at the console. For staff, these values can only be stricter than the
    /// policy, unless a super admin controls them.
    pub(crate) fn own_rules(&self, own: OwnRules, kind: ClientKind, user: &User) -> OwnRules {
        match user.role != Role::User && !kind.guards_staff() && self.level() >= Level::THIRD {
            true => own.no_looser_than(self.policy()),
            false => own,
        }
    }
}

fn guards_staff(state: &State, event: &Event) -> bool {
    let is_guarded = |id: ClientId| state.client_kind(id).is_some_and(ClientKind::guards_staff);
    let names_guarded = |rule: &Rule| rule.when.client.is_some_and(is_guarded);
    let is_guarding_rule = |id: RuleId| state.rule(id).is_some_and(|rule| names_guarded(rule));
    let is_guarding_application = |id: ApplicationId| {
        let uses_it = |client| state.client(client).is_some_and(|client| client.application == id);
        let chooses_it = |rule: &Rule| names_guarded(rule) && rule.then == RuleAction::Application(id);
        // The built-in ones are used again if their client is created again.
        matches!(id, ApplicationId::CONSOLE | ApplicationId::RESET)
            || [ClientId::CONSOLE, ClientId::RESET].into_iter().any(uses_it)
            || state.rules().any(|rule| chooses_it(rule))
    };
    match event {
        Event::Saved(ConfiguredRecord::Client(client)) => state.kind_of(client).guards_staff(),
        Event::Deleted(Object::Client(id)) => is_guarded(*id),
        Event::Saved(ConfiguredRecord::Application(application)) => is_guarding_application(application.id),
        Event::Deleted(Object::Application(id)) => is_guarding_application(*id),
        Event::Saved(ConfiguredRecord::Rule(rule)) => names_guarded(rule) || is_guarding_rule(rule.id),
        Event::Saved(ConfiguredRecord::RiskPolicy(policy)) => state.applications().any(|application| {
            application.risk.as_ref().is_some_and(|it| it.policy == policy.id)
                && is_guarding_application(application.id)
        }),
        Event::Deleted(Object::Rule(id)) => is_guarding_rule(*id),
        // The controllers check the passwords of the directory's users, and say where their codes are sent. That
        // includes a super admin who has left, because the controllers can bring that user back.
        Event::Saved(ConfiguredRecord::Directory(directory)) => {
            let previous = state.directory(directory.id);
            let is_changed = previous.is_some_and(|it| it.adapter != directory.adapter);
            is_changed && state.people_of(directory.id).any(|user| user.role == Role::SuperAdmin)
        }
        _ => false,
    }
}
