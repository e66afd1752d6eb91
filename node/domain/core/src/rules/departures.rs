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
        configured::{Application, ConfiguredRecord, DirectoryId, Origin},
        event::{Event, UserEvent},
        records::{Binding, Group, NameKind, User, Wave},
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
        let (id, user) = match event {
            Event::User(UserEvent::UserSaved(user)) => (user.id, Some(user)),
            Event::User(UserEvent::UserDeleted(id)) => (*id, None),
            _ => continue,
        };
        let Some(previous) = state.user(id) else {
            continue;
        };
        // The last member that is still stored may leave the directory while the others are hidden.
        let is_gone = previous.is_active() && user.as_ref().is_none_or(|it| !it.is_active());
        if is_gone && let Some(origin) = &previous.origin {
            let restricting = restricting.get_or_insert_with(|| restricting_groups(state));
            let own = restricting
                .iter()
                .filter(|(_, group)| listed_as(origin, group).is_some());
            left.extend(own.map(|&(object, group)| (object, group, origin.directory)));
        }
        if let Some(user) = user.filter(|it| !possible_memberships(previous).eq(possible_memberships(it))) {
            let restricting = restricting.get_or_insert_with(|| restricting_groups(state));
            let user = Arc::make_mut(user);
            note_missed_waves(state, previous, user, now_ms);
            left.extend(note_left_groups(state, restricting, previous, user, now_ms));
        }
    }
    for (object, group, directory) in left {
        let since_ms = last_members_since_ms(state, directory, now_ms);
        if is_emptied(state, events, (group, directory), since_ms) {
            note_emptied(state, events, (object, group, directory), since_ms);
        }
    }
}

/// Only a whole synchronisation shows that a group still has members. Until then, any removal may be a hidden member.
fn last_members_since_ms(state: &State, directory: DirectoryId, now_ms: u64) -> u64 {
    let synced_ms = state.directory(directory).and_then(|it| it.synced_ms).unwrap_or(0);
    let [latest_ms, earliest_ms] =
        [limits::LAST_MEMBERS_MS.start(), limits::LAST_MEMBERS_MS.end()].map(|it| now_ms.saturating_sub(*it));
    synced_ms.clamp(earliest_ms, latest_ms)
}

/// Whether deleting this directory user would lift a restriction, because departures do not return with the user.
pub(crate) fn would_be_lifted(state: &State, user: &User, now_ms: u64) -> bool {
    if !state.level().has(LevelRule::EmptiedGroups) {
        return false;
    }
    let returning = state.without_unkept_settings(user);
    let is_missed = |application: &Application, wave: &Wave| {
        let group = slice::from_ref(&wave.group);
        let is_dropped = is_in_any(user, group) && !is_in_any(&returning, group);
        wave.until_ms <= now_ms && (is_dropped || user.has_missed(application, wave))
    };
    let since_ms = user
        .origin
        .as_ref()
        .map(|it| last_members_since_ms(state, it.directory, now_ms));
    let mut left = user.departures.iter().flat_map(|it| &it.groups);
    // The group may turn out to be emptied.
    let has_just_left = user.is_active() && left.any(|(_, left_ms)| since_ms <= Some(*left_ms));
    if has_just_left || state.named_groups().any(|group| group.has_lost(user)) {
        return true;
    }
    let mut applications = state.applications();
    needs_first_token(state, user) && applications.any(|it| it.waves().iter().any(|wave| is_missed(it, wave)))
}

/// The directory's own name for this group, if it lists the user as a member.
fn listed_as<'a>(origin: &'a Origin, wanted: &Group) -> Option<&'a Group> {
    origin
        .groups
        .iter()
        .find(|it| wanted.may_mean(it, Some(origin.directory)))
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
    state: &State,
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
        let is_recent = last_members_since_ms(state, directory, now_ms) <= departure.1;
        let counts = is_recent || restricting.iter().any(|(_, it)| it.is_emptied_by(user, departure));
        counts && !new.groups.contains(&departure.0)
    });
    let mut left = Vec::new();
    for &(object, wanted) in restricting {
        let Some(group) = listed_as(old, wanted) else {
            continue;
        };
        if old.directory != directory || listed_as(new, wanted).is_some() {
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

/// Whether no active user is in the directory's group after these events, and one has left it since this time.
fn is_emptied(state: &State, events: &[Event], (wanted, directory): (&Group, DirectoryId), since_ms: u64) -> bool {
    let mut changed = BTreeMap::<UserId, Option<&User>>::new();
    for event in events {
        match event {
            Event::User(UserEvent::UserSaved(user)) => changed.insert(user.id, Some(user)),
            Event::User(UserEvent::UserDeleted(id)) => changed.insert(*id, None),
            _ => None,
        };
    }
    let is_unchanged = |user: &&Arc<User>| !changed.contains_key(&user.id);
    let is_of_directory = |user: &User| user.origin.as_ref().is_some_and(|it| it.directory == directory);
    let is_member = |user: &User| {
        let is_listed = user.origin.as_ref().is_some_and(|it| listed_as(it, wanted).is_some());
        is_of_directory(user) && user.is_active() && is_listed
    };
    let candidates = state
        .candidates_in_group(wanted)
        .into_iter()
        .filter_map(|id| state.user(id));
    if changed.values().flatten().any(|it| is_member(it)) || candidates.filter(is_unchanged).any(|it| is_member(it)) {
        return false;
    }
    let has_left = |user: &User| {
        let mut left = user.departures.iter().flat_map(|it| &it.groups);
        is_of_directory(user)
            && left.any(|(group, left_ms)| since_ms <= *left_ms && wanted.may_mean(group, Some(directory)))
    };
    let mut unchanged = state.people_of(directory).filter(is_unchanged);
    changed.values().flatten().any(|it| has_left(it)) || unchanged.any(|it| has_left(it))
}

/// No administrator has changed the object, so it keeps its revision.
fn note_emptied(state: &State, events: &mut Vec<Event>, emptied: (Object, &Group, DirectoryId), since_ms: u64) {
    let (object, group, directory) = emptied;
    if events.contains(&Event::Deleted(object)) {
        return;
    }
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
        binding.emptied_since_ms.get_or_insert(since_ms);
        name.set_binding(directory, Some(binding));
    });
    events.push(Event::Saved(record));
}
