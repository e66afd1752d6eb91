//! Notes in each rule the users for whom a directory changes whether its pattern matches (ADR 80).
//!
//! This happens in the log entry that renames the user, so no login finds the new name without the note.

use std::collections::{BTreeMap, BTreeSet};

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
        if let Event::User(UserEvent::UserSaved(user)) = event {
            users.insert(user.id, &**user);
        }
    }
    let mut changes = Vec::new();
    for user in users.into_values() {
        if let Some(stored) = state.user(user.id).filter(|it| it.origin.is_some())
            && (stored.name != user.name || stored.is_active() != user.is_active())
        {
            changes.push((User::clone(stored), user));
        }
        changes.extend(under_other_names(state, user, &[]).into_iter().map(|it| (it, user)));
    }
    updated_rules(state, &changes)
}

/// The same for a user in a backup, who has had these refused names since.
pub(crate) fn review_restored(state: &State, user: &User, names: &[UserName]) -> Vec<Event> {
    let others = under_other_names(state, user, names);
    updated_rules(state, &Vec::from_iter(others.into_iter().map(|it| (it, user))))
}

/// Those of a user's names that rules refuse, at most one for each rule.
pub(crate) fn refused_names(state: &State, names: &[UserName]) -> Box<[UserName]> {
    let refused = refused_patterns(state).filter_map(|pattern| names.iter().find(|name| is_named_like(name, pattern)));
    BTreeSet::from_iter(refused).into_iter().cloned().collect()
}

/// Like [`may_rename`], for a user who was renamed while without a record.
pub(crate) fn may_return(state: &State, user: &User) -> bool {
    under_other_names(state, user, &[])
        .iter()
        .all(|previous| may_rename(state, previous, &user.name))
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
    user.name == *name || !refused_patterns(state).any(escapes)
}

fn refused_patterns(state: &State) -> impl Iterator<Item = &EntryName> {
    let refusals = state.rules().filter(|rule| rule.then == RuleAction::Refuse);
    refusals.filter_map(|rule| rule.when.user.as_ref())
}

/// The user under each of these names, and under each name that is kept for the user's entry.
fn under_other_names(state: &State, user: &User, names: &[UserName]) -> Vec<User> {
    let kept = state
        .kept_for(user)
        .into_iter()
        .flat_map(|it| it.restrictions.refused_names.iter());
    let others = kept.chain(names).filter(|name| **name != user.name).cloned();
    others.map(|name| User { name, ..user.clone() }).collect()
}

/// `changes` has each user before and after a change.
fn updated_rules(state: &State, changes: &[(User, &User)]) -> Vec<Event> {
    if changes.is_empty() || !state.level().has(LevelRule::BoundNames) {
        return Vec::new();
    }
    let updated = state.rules().filter_map(|rule| {
        let mut pattern = rule.when.user.clone()?;
        for (stored, user) in changes {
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
