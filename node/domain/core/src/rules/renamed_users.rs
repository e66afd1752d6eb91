//! Notes in each rule the users for whom a directory changes whether its pattern matches (ADR 80).
//!
//! This happens in the log entry that renames the user, so no login finds the new name without the note.

use std::collections::BTreeMap;

use crate::{
    limits,
    plan::is_named_like,
    stored::{
        configured::{Registered, Rule, RuleAction, RuleId},
        event::{Event, UserEvent},
        records::{Binding, BoundEntry, EntryId, EntryName, EntryPresence, EntryTie, User, UserName},
        state::State,
    },
    values::level::LevelRule,
};

/// The events that update the rules after these events, which have not been applied to the state yet.
pub(crate) fn review(state: &State, events: &[Event]) -> Vec<Event> {
    let mut users = BTreeMap::new();
    for event in events {
        if let Event::User(UserEvent::UserSaved(user)) = event
            && let Some(stored) = state.user(user.id).filter(|it| it.origin.is_some())
        {
            users.insert(user.id, (stored, user));
        }
    }
    users.retain(|_, (stored, user)| stored.name != user.name || stored.is_active() != user.is_active());
    if users.is_empty() || !state.level().has(LevelRule::BoundNames) {
        return Vec::new();
    }
    let updated = state.rules().filter_map(|rule| {
        let mut pattern = rule.when.user.clone()?;
        for (stored, user) in users.values() {
            note(&mut pattern, stored, user, rule.then == RuleAction::Refuse);
        }
        (rule.when.user.as_ref() != Some(&pattern)).then(|| {
            let mut rule = Rule::clone(rule);
            rule.settings.when.user = Some(pattern);
            RuleId::saved(rule)
        })
    });
    updated.collect()
}

/// False if the new name would end a refusal, because the rule cannot remember another user.
pub(crate) fn may_rename(state: &State, user: &User, name: &UserName) -> bool {
    let is_full = |binding: &Binding| {
        let renamed = binding.entries.iter().filter(|it| it.presence != EntryPresence::Named);
        renamed.count() >= limits::RENAMED_USERS
    };
    let escapes = |pattern: &EntryName| {
        pattern.bindings().iter().any(is_full) && is_named_like(&user.name, pattern) && !is_named_like(name, pattern)
    };
    let refusals = state.rules().filter(|rule| rule.then == RuleAction::Refuse);
    user.name == *name || !refusals.filter_map(|rule| rule.when.user.as_ref()).any(escapes)
}

fn note(pattern: &mut EntryName, stored: &User, user: &User, is_refusal: bool) {
    let (before, presence) = (presence_of(stored, pattern), presence_of(user, pattern));
    let origin = user
        .origin
        .as_ref()
        .filter(|_| before != presence || pattern.has_matched(user));
    let Some(directory) = origin.map(|it| it.directory) else {
        return;
    };
    if pattern.binding(directory).is_none() {
        pattern.set_binding(directory, Some(Binding::new(directory, false)));
    }
    let Some(binding) = pattern.bindings_mut().iter_mut().find(|it| it.directory == directory) else {
        return;
    };
    let (id, name) = (EntryId::of_user(user), Box::<str>::from(user.name.to_string()));
    let has_room = binding.entries.len() < limits::RENAMED_USERS || (is_refusal && presence != EntryPresence::Named);
    if let Some(known) = binding.entries.iter_mut().find(|it| it.is_user(user.id, id)) {
        (known.name, known.presence) = (name, presence);
    } else if has_room {
        let tie = match before {
            EntryPresence::Named | EntryPresence::Gone => EntryTie::Confirmed,
            EntryPresence::Elsewhere => EntryTie::Unconfirmed,
        };
        binding.entries.push(BoundEntry {
            id,
            name,
            presence,
            tie,
            user: Some(user.id),
            ..BoundEntry::default()
        });
    }
}

/// A leaver matters only to a rule that names this one user.
fn presence_of(user: &User, pattern: &str) -> EntryPresence {
    match is_named_like(&user.name, pattern) {
        true if user.is_active() || pattern.contains(['*', '?']) => EntryPresence::Named,
        true => EntryPresence::Gone,
        false => EntryPresence::Elsewhere,
    }
}
