//! Roles that come from directory groups (ADR 75).
//!
//! [`User::role`] and the user's scopes are always the values in force, so nothing else has to know about mappings.
//! After every command, [`review`] adds the events that keep them so, to the same log entry.
//!
//! A role that was set by hand wins: mappings apply only to users who would otherwise have none. Among the mappings of
//! a user, the highest role wins, with the scopes of only the mappings of that role.
//!
//! Caveats
//! - The groups are the stored ones. A group that could not be read or stored is missing there, and gives no role.
//! - The later changes of a command still see the roles from before it.

use std::collections::{BTreeMap, BTreeSet};

use crate::{
    audit::{ChangeEntry, ChangeKind, Object, evolve_and_compare},
    rules::promotion::{self, Promoter},
    stored::{
        configured::{ConfiguredRecord, Directory, DirectoryId, Origin, RoleMapping, ScopeId},
        event::{AdminEvent, Event, UserEvent, evolve},
        records::{Actor, MappedRole, Mfa, Role, User},
        state::State,
    },
    values::{
        ids::{NodeId, Revision, UserId},
        level::Level,
    },
};

/// The events that bring roles up to date after these events, which have not been applied to the state yet.
pub(crate) fn review(state: &State, events: &[Event], revision: Revision) -> Vec<Event> {
    review_among(state, events, revision, possible_staff)
}

/// The same for staged changes. A file stages thousands of mappings one by one, so this reads only their own groups.
/// Unlike the log's review, it relies on all other roles being up to date.
pub(crate) fn review_staged(state: &State, events: &[Event], revision: Revision) -> Vec<Event> {
    review_among(state, events, revision, |after| {
        let is_directory = |event: &Event| matches!(event, Event::Saved(ConfiguredRecord::Directory(_)));
        match events.iter().any(is_directory) {
            true => possible_staff(after),
            false => candidates(after, events.iter().flat_map(|event| mappings_concerned(state, event))),
        }
    })
}

/// `affected` returns the users to review if mappings change, from the state after the events.
fn review_among(
    state: &State,
    events: &[Event],
    revision: Revision,
    affected: impl FnOnce(&State) -> Vec<UserId>,
) -> Vec<Event> {
    let Some(cause) = events
        .iter()
        .find_map(record)
        .filter(|_| state.level() >= Level::FOURTH)
    else {
        return Vec::new();
    };
    let directories = BTreeSet::from_iter(events.iter().flat_map(|event| directories_concerned(state, event)));
    let mut users = Vec::from_iter(events.iter().filter_map(|event| user_concerned(state, event)));
    // Most entries of a synchronisation change no role, and need no draft.
    if directories.is_empty() && !users.is_empty() {
        let mappings = Mappings(state);
        users.retain(|user| mappings.changed(user).is_some());
    }
    if directories.is_empty() && users.is_empty() {
        return Vec::new();
    }
    let mut after = state.clone();
    events.iter().for_each(|event| evolve(&mut after, event));
    let ids = if directories.is_empty() {
        Vec::new()
    } else {
        affected(&after)
    };
    let members = ids.into_iter().filter_map(|id| after.user(id));
    let members = members.filter(|user| {
        user.origin
            .as_ref()
            .is_some_and(|it| directories.contains(&it.directory))
    });
    let users = members.map(|user| user.id).chain(users.iter().map(|user| user.id));
    updates(&after, users.collect(), revision, cause.node, |_| cause.actor)
}

/// Everyone who has a role or is in a mapped group. A review changes no one else.
fn possible_staff(state: &State) -> Vec<UserId> {
    let mut ids = candidates(state, state.role_mappings_in_force());
    ids.extend(state.users_with_role().map(|user| user.id));
    ids.sort_unstable();
    ids.dedup();
    ids
}

/// Everyone who may be in the group of one of these mappings.
fn candidates<'a>(state: &State, mappings: impl Iterator<Item = &'a RoleMapping>) -> Vec<UserId> {
    state.candidates_in_entries(mappings.flat_map(|it| it.group_keys()))
}

/// Reviews all users, after a restore has changed the state without a command.
pub(crate) fn review_all(state: &State, revision: Revision, node: NodeId) -> Vec<Event> {
    let users = state.users_by_id().map(|user| user.id).collect();
    updates(state, users, revision, node, |id| Actor::Directory { id })
}

/// Roles with their scopes, by user. None is no limit.
pub(crate) type Grants = BTreeMap<UserId, (Role, Option<Box<[ScopeId]>>)>;

/// What the staff from directories have after the next review, or once their accounts are active there again.
pub(crate) fn grants(state: &State) -> Grants {
    let mappings = Mappings(state);
    let granted = state.users_by_id().filter_map(|user| {
        let origin = user.origin.as_deref()?;
        if user.role != Role::User && user.mapped_role.is_none() {
            return Some((user.id, (user.role, user.scopes.clone())));
        }
        let winning = mappings.of_groups(origin);
        Some((user.id, (winning.first()?.role, joined_scopes(&winning))))
    });
    granted.collect()
}

impl State {
    /// The role that a user has once this one is set by hand.
    pub(crate) fn role_in_force(&self, user: &User, by_hand: Role) -> Role {
        match by_hand {
            Role::User => Mappings(self).winning(user).first().map_or(by_hand, |it| it.role),
            _ => by_hand,
        }
    }

    /// The role and scopes of a user's groups, if they are not in force.
    pub(crate) fn dormant_role(&self, user: &User) -> Option<(Role, Option<Box<[ScopeId]>>)> {
        let origin = user.origin.as_ref().filter(|_| user.mapped_role.is_none())?;
        let winning = Mappings(self).of_groups(origin);
        Some((winning.first()?.role, joined_scopes(&winning)))
    }

    /// The names of the mappings that give a user's role, sorted; empty if it was set by hand.
    pub fn role_sources(&self, user: &User) -> Vec<String> {
        let ids = user.mapped_role.iter().flat_map(|mapped| mapped.mappings.iter());
        let mut names = Vec::from_iter(ids.filter_map(|id| Some(self.role_mapping(*id)?.name.to_string())));
        names.sort();
        names
    }

    /// The mappings that can give a role now.
    pub fn role_mappings_in_force(&self) -> impl Iterator<Item = &RoleMapping> {
        let all = self.role_mappings().map(|mapping| &**mapping);
        all.filter(move |mapping| is_in_force(self, mapping))
    }
}

fn is_in_force(state: &State, mapping: &RoleMapping) -> bool {
    mapping.enabled && state.directory(mapping.directory).is_some_and(|it| gives_roles(it))
}

/// Otherwise no one would learn that a user has left a group.
fn gives_roles(directory: &Directory) -> bool {
    directory.enabled && !directory.group_changes.is_some_and(|changes| changes.are_off)
}

fn record(event: &Event) -> Option<&ChangeEntry> {
    match event {
        Event::Admin(AdminEvent::ChangeRecorded(entry)) => Some(entry),
        _ => None,
    }
}

/// The directories in which any user's role may change by this event.
fn directories_concerned(state: &State, event: &Event) -> Vec<DirectoryId> {
    match event {
        Event::Saved(ConfiguredRecord::Directory(directory)) => {
            let stored = state.directory(directory.id);
            let is_switched = stored.is_some_and(|stored| gives_roles(stored) != gives_roles(directory));
            Vec::from_iter(is_switched.then_some(directory.id))
        }
        _ => mappings_concerned(state, event).iter().map(|it| it.directory).collect(),
    }
}

/// The mapping that this event changes, as it was and as it will be.
fn mappings_concerned<'a>(state: &'a State, event: &'a Event) -> Vec<&'a RoleMapping> {
    let previous = |id| state.role_mapping(id).map(|mapping| &**mapping);
    match event {
        Event::Saved(ConfiguredRecord::RoleMapping(mapping)) => {
            Vec::from_iter(previous(mapping.id).into_iter().chain([&**mapping]))
        }
        Event::Deleted(Object::RoleMapping(id)) => Vec::from_iter(previous(*id)),
        _ => Vec::new(),
    }
}

/// The saved user, if the event changes something that the role depends on.
fn user_concerned<'a>(state: &State, event: &'a Event) -> Option<&'a User> {
    let Event::User(UserEvent::UserSaved(user)) = event else {
        return None;
    };
    let is_same = |stored: &User| stored.role == user.role && stored.origin == user.origin;
    (user.origin.is_some() && !state.user(user.id).is_some_and(|stored| is_same(stored))).then_some(&**user)
}

/// Saves those of the users whose roles are out of date, each with an audit record.
fn updates(
    state: &State,
    users: BTreeSet<UserId>,
    revision: Revision,
    node: NodeId,
    actor: impl Fn(DirectoryId) -> Actor,
) -> Vec<Event> {
    let (mappings, mut draft, mut events) = (Mappings(state), state.clone(), Vec::new());
    for stored in users.into_iter().filter_map(|id| state.user(id)) {
        let (Some(user), Some(origin)) = (mappings.changed(stored), &stored.origin) else {
            continue;
        };
        let mut entry = ChangeEntry::of_user(actor(origin.directory), node, ChangeKind::MapRole, &user);
        let own = promotion::save(state, User { revision, ..user }, Promoter::Mapping);
        entry.differences = evolve_and_compare(&mut draft, entry.object, &own);
        events.extend(own);
        events.push(Event::recorded(entry));
    }
    events
}

/// The mappings that are in force in a state.
struct Mappings<'a>(&'a State);

impl<'a> Mappings<'a> {
    /// Those of the user's mappings that have the highest role, by ID.
    fn winning(&self, user: &User) -> Vec<&'a RoleMapping> {
        let origin = user.origin.as_ref().filter(|origin| origin.active);
        origin.map_or_else(Vec::new, |origin| self.of_groups(origin))
    }

    fn of_groups(&self, origin: &Origin) -> Vec<&'a RoleMapping> {
        let state = self.0;
        let found = origin
            .groups
            .iter()
            .flat_map(|it| state.mappings_of_group(origin.directory, it));
        let mut found = Vec::from_iter(found.filter(|mapping| is_in_force(state, mapping)));
        let highest = found.iter().map(|mapping| mapping.role).max();
        found.sort_by_key(|mapping| (Some(mapping.role) != highest, mapping.id));
        found.dedup_by_key(|mapping| mapping.id);
        found.retain(|mapping| Some(mapping.role) == highest);
        found
    }

    /// The user with the role that the groups give now; none if the user has that already.
    fn changed(&self, user: &User) -> Option<User> {
        let state = self.0;
        let is_mapped = user.mapped_role.is_some();
        let winning = self.winning(user);
        if !is_mapped && (user.role != Role::User || winning.is_empty()) {
            return None;
        }
        let own_scopes = user.own_scopes().map(Box::from);
        let mut changed = user.clone();
        changed.set_role(winning.first().map_or(Role::User, |it| it.role), state.policy());
        let own_mfa = match user.mapped_role.as_ref().map_or(user.mfa, |mapped| mapped.own_mfa) {
            // A promotion ends an exemption permanently, as one by hand does. No one could see that it would return.
            Mfa::Exempt if changed.mfa != Mfa::Exempt => Mfa::ByRole,
            own => own,
        };
        if winning.is_empty() {
            changed.scopes = own_scopes;
            changed.mfa = own_mfa;
            changed.mapped_role = None;
        } else {
            let mappings = winning.iter().map(|mapping| mapping.id).collect();
            changed.scopes = joined_scopes(&winning);
            changed.mapped_role = Some(Box::new(MappedRole {
                mappings,
                own_scopes,
                own_mfa,
            }));
        }
        (changed != *user).then_some(changed)
    }
}

/// None if any of the mappings has no limit.
fn joined_scopes(mappings: &[&RoleMapping]) -> Option<Box<[ScopeId]>> {
    let mut joined = BTreeSet::new();
    for mapping in mappings {
        joined.extend(mapping.scopes.as_deref()?.iter().copied());
    }
    Some(joined.into_iter().collect())
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use proptest::prelude::*;

    use super::*;
    use crate::{DirectorySettings, Group, GroupKeys, RoleMappingId, RoleMappingSettings, UserName};

    const ROOT: Actor = Actor::Root { uid: 0 };

    fn group(number: u64) -> Group {
        let keys = GroupKeys {
            entry: Some(GroupKeys::digest(&(number % 5).to_string())),
            ..GroupKeys::default()
        };
        Group::new("group", keys)
    }

    /// Saves a directory, a mapping or a user, or deletes a mapping.
    fn event(state: &State, kind: u8, [id, a, b, c]: [u64; 4]) -> Event {
        let (directory, mapping) = (DirectoryId(1 + a % 2), RoleMappingId(id % 6));
        match kind {
            0 => {
                let settings = DirectorySettings {
                    name: directory.to_string().into(),
                    ..DirectorySettings::default()
                };
                let mut record = Directory::new(directory, settings, Revision(1));
                record.enabled = b > 5;
                Event::Saved(ConfiguredRecord::Directory(Arc::new(record)))
            }
            1 => Event::Deleted(Object::RoleMapping(mapping)),
            2 | 3 => {
                let settings = RoleMappingSettings {
                    name: mapping.to_string().into(),
                    directory,
                    group: group(b),
                    role: RoleMappingSettings::ROLES[c as usize % 3],
                    scopes: None,
                };
                let mut record = RoleMapping::new(mapping, settings, Revision(1));
                record.enabled = c > 3;
                Event::Saved(ConfiguredRecord::RoleMapping(Arc::new(record)))
            }
            _ => {
                let new = User::new(
                    UserId(id),
                    UserName::new("", &id.to_string()),
                    "".into(),
                    Revision(1),
                    0,
                );
                let mut user = state.user(new.id).map_or(new, |stored| User::clone(stored));
                user.origin = Some(Box::new(Origin {
                    directory,
                    groups: [group(b), group(c)].into(),
                    active: a > 3,
                    ..Origin::default()
                }));
                Event::user_saved(user)
            }
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(8))]

        #[test]
        fn a_review_finds_what_reading_all_users_and_mappings_finds(
            steps in prop::collection::vec((0..7_u8, prop::array::uniform4(1..20_u64)), 150),
        ) {
            let (mut state, revision, node) = (State::new(), Revision(1), NodeId(1));
            state.set_level(Level::CURRENT);
            for directory in 0..2 {
                let saved = event(&state, 0, [0, directory, 9, 0]);
                evolve(&mut state, &saved);
            }
            for (kind, numbers) in steps {
                let cause = ChangeEntry::new(ROOT, node, ChangeKind::ApplyConfiguration, Object::Configuration, "");
                let events = [event(&state, kind, numbers), Event::recorded(cause)];
                let found = review(&state, &events, revision);
                prop_assert_eq!(&review_staged(&state, &events, revision), &found);
                evolve(&mut state, &events[0]);
                let all = state.users_by_id().map(|user| user.id).collect();
                prop_assert_eq!(&updates(&state, all, revision, node, |_| ROOT), &found);
                found.iter().for_each(|event| evolve(&mut state, event));
                for user in state.users_by_id() {
                    let origin = user.origin.as_ref().unwrap();
                    let mappings = state.role_mappings_in_force().filter(|it| it.directory == origin.directory);
                    let is_member = |group: &Group| origin.groups.iter().any(|it| it.entry() == group.entry());
                    let own = mappings.filter(|it| origin.active && is_member(&it.group));
                    prop_assert_eq!(user.role, own.map(|it| it.role).max().unwrap_or(Role::User));
                }
            }
        }
    }
}
