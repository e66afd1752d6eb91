//! Keeps a user's restrictions when the user leaves a group in a way that must not lift them (ADR 80).
//!
//! A directory that hides a group's members looks like one that has removed them all. And staff who can edit groups must
//! not give a user a new grace period by that. Both are noted in the log entry that changes the groups, so no login finds
//! the new groups without the note.

use std::{
    collections::{BTreeMap, BTreeSet},
    slice,
    sync::Arc,
};

use crate::{
    audit::Object,
    limits,
    plan::{is_in_any, needs_first_token, possible_memberships},
    stored::{
        configured::{ConfiguredRecord, DirectoryId},
        event::{Event, UserEvent},
        records::{Binding, Group, NameKind, User},
        state::State,
    },
    values::{ids::UserId, level::LevelRule},
};

/// Completes these events, which have not been applied to the state yet.
pub(crate) fn review(state: &State, events: &mut Vec<Event>, now_ms: u64) {
    if !state.level().has(LevelRule::EmptiedGroups) {
        return;
    }
    let mut restricting = None;
    let mut left = BTreeSet::new();
    for event in events.iter_mut() {
        let Event::User(UserEvent::UserSaved(user)) = event else {
            continue;
        };
        let Some(previous) = state.user(user.id) else {
            continue;
        };
        if possible_memberships(previous).eq(possible_memberships(user)) {
            continue;
        }
        let restricting = restricting.get_or_insert_with(|| restricting_groups(state));
        let user = Arc::make_mut(user);
        note_missed_waves(state, previous, user, now_ms);
        left.extend(note_left_groups(restricting, previous, user, now_ms));
    }
    for (object, group, directory) in left {
        if !has_members(state, events, group, directory) {
            note_emptied(state, events, (object, group, directory), now_ms);
        }
    }
}

fn restricting_groups(state: &State) -> Vec<(Object, &Group)> {
    let all = state.group_uses();
    all.filter(|(object, group)| state.may_restrict(*object, group))
        .collect()
}

fn note_missed_waves(state: &State, previous: &User, user: &mut User, now_ms: u64) {
    if !needs_first_token(state, previous) {
        return;
    }
    let mut missed = Vec::new();
    for application in state.applications() {
        for wave in application.waves() {
            let group = slice::from_ref(&wave.group);
            let was_due = wave.until_ms <= now_ms && is_in_any(previous, group);
            if (was_due || user.has_missed(application, wave)) && !is_in_any(user, group) {
                missed.push((application.id, Box::from(&*wave.group)));
            }
        }
    }
    user.edit_departures(|it| it.waves = missed);
}

/// Returns the restricting groups that the user's directory has just taken the user from.
fn note_left_groups<'a>(
    restricting: &[(Object, &'a Group)],
    previous: &User,
    user: &mut User,
    now_ms: u64,
) -> Vec<(Object, &'a Group, DirectoryId)> {
    let Some((old, new)) = previous.origin.as_ref().zip(user.origin.as_ref()) else {
        return Vec::new();
    };
    let directory = new.directory;
    let mut kept = Vec::from_iter(user.departures.iter().flat_map(|it| &it.groups).cloned());
    kept.retain(|departure| {
        let is_recent = now_ms <= departure.1.saturating_add(limits::LAST_MEMBERS_MS);
        let counts = is_recent || restricting.iter().any(|(_, it)| it.is_emptied_by(user, departure));
        counts && !new.groups.contains(&departure.0)
    });
    let mut left = Vec::new();
    for &(object, wanted) in restricting {
        let is_meant = |group: &&Group| wanted.may_mean(group, Some(directory));
        let Some(group) = old.groups.iter().find(is_meant) else {
            continue;
        };
        if old.directory != directory || new.groups.iter().any(|it| is_meant(&it)) {
            continue;
        }
        if kept.iter().all(|(known, _)| known != group) {
            kept.push((group.clone(), now_ms));
        }
        left.push((object, wanted, directory));
    }
    user.edit_departures(|it| it.groups = kept);
    left
}

/// Whether an active user is in the directory's group after these events.
fn has_members(state: &State, events: &[Event], wanted: &Group, directory: DirectoryId) -> bool {
    let mut saved = BTreeMap::<UserId, &User>::new();
    for event in events {
        if let Event::User(UserEvent::UserSaved(user)) = event {
            saved.insert(user.id, user);
        }
    }
    let is_member = |user: &User| {
        let origin = user.origin.as_ref().filter(|it| it.active && it.directory == directory);
        origin.is_some_and(|it| it.groups.iter().any(|group| wanted.may_mean(group, Some(directory))))
    };
    let candidates = state.candidates_in_group(wanted).into_iter();
    let mut unchanged = candidates
        .filter(|id| !saved.contains_key(id))
        .filter_map(|id| state.user(id));
    saved.values().any(|user| is_member(user)) || unchanged.any(|user| is_member(user))
}

/// No administrator has changed the object, so it keeps its revision.
fn note_emptied(state: &State, events: &mut Vec<Event>, emptied: (Object, &Group, DirectoryId), now_ms: u64) {
    let (object, group, directory) = emptied;
    let saved = events.iter().rev().find_map(|event| match event {
        Event::Saved(record) if record.as_any().object() == object => Some(record.clone()),
        _ => None,
    });
    let Some(mut record) = saved.or_else(|| ConfiguredRecord::find(object, state)) else {
        return;
    };
    record.with_name(NameKind::Group, group, |name| {
        let known = name.binding(directory).cloned();
        let mut binding = known.unwrap_or_else(|| Binding::new(directory, group.entry_in(directory).is_some()));
        binding.emptied_ms.get_or_insert(now_ms);
        name.set_binding(directory, Some(binding));
    });
    events.push(Event::Saved(record));
}
