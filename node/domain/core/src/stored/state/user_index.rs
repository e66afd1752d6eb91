//! Finds users by group, role, scope and position, so that a command does not read all users while logins wait.
//!
//! The index is derived from the users, and rebuilt when a state is loaded. It holds one ID for each membership. A
//! login changes nothing that is indexed.
//!
//! Caveat: groups and positions are indexed without their directory, and names only by a hash. Those lookups return
//! candidates, which the caller must test.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
};

use imbl::{OrdMap, OrdSet};

use crate::{
    stored::{
        configured::ScopeId,
        records::{EntryId, Group, Role, User, memberships},
        state::{State, Table},
    },
    values::ids::{Fingerprint, UserId},
};

#[derive(Debug, Clone, Default)]
pub(super) struct UserIndex {
    /// No set is empty.
    sets: OrdMap<Key, Users>,
    /// The keys of those sets whose groups have a unique ID, by that ID.
    by_id: OrdSet<(Fingerprint, Key)>,
    /// Separate, because nearly every position would have a set of one user.
    positions: Table<(Fingerprint, UserId), ()>,
}

type Users = Table<UserId, ()>;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Key {
    /// The digest of its distinguished name, [`Group::name_hashes`], and its unique ID.
    Group(Option<Fingerprint>, [u64; 2], Option<EntryId>),
    OwnScope(ScopeId),
    Staff,
}

impl State {
    /// The users who have a role, whether they can log in or not, in the order of their IDs.
    pub(crate) fn users_with_role(&self) -> impl Iterator<Item = &Arc<User>> {
        self.users_at(Key::Staff)
    }

    /// The users who were given this scope by hand, in the order of their IDs.
    pub(crate) fn users_with_own_scope(&self, scope: ScopeId) -> impl Iterator<Item = &Arc<User>> {
        self.users_at(Key::OwnScope(scope))
    }

    /// Everyone who may be in a group as a rule names it, sorted. This reads one row for each group that has members.
    pub fn candidates_in_group(&self, group: &Group) -> Vec<UserId> {
        let (entries, names) = (Vec::from_iter(group.entry_keys()), group.meant_hashes());
        let sets = self.user_index.sets.iter().filter(|(key, _)| match key {
            Key::Group(entry, hashes, id) => {
                let mut own = entry.iter().copied().chain(id.map(EntryId::key));
                own.any(|key| entries.contains(&key)) || hashes.iter().any(|hash| names.contains(hash))
            }
            Key::OwnScope(_) | Key::Staff => false,
        });
        union(sets.map(|(_, users)| users))
    }

    /// Everyone in a group with one of these [`Group::entry_keys`], in any directory, sorted.
    pub(crate) fn candidates_in_entries(&self, entries: impl IntoIterator<Item = Fingerprint>) -> Vec<UserId> {
        let (index, mut keys) = (&self.user_index, BTreeSet::<Key>::new());
        for entry in entries {
            let named = index
                .sets
                .range(Key::Group(Some(entry), [0; 2], None)..)
                .map(|(key, _)| *key);
            keys.extend(named.take_while(|key| matches!(key, Key::Group(Some(other), ..) if *other == entry)));
            let identified = index.by_id.range((entry, Key::Group(None, [0; 2], None))..);
            keys.extend(identified.take_while(|row| row.0 == entry).map(|row| row.1));
        }
        union(keys.iter().filter_map(|key| index.sets.get(key)))
    }

    /// Everyone whose entry has the name of this user's manager, in any directory, sorted.
    pub(crate) fn candidate_managers(&self, user: &User) -> Vec<UserId> {
        let Some(name) = user.origin.as_ref().and_then(|origin| origin.position?.manager) else {
            return Vec::new();
        };
        let all = (name, UserId(0))..=(name, UserId(u64::MAX));
        self.user_index.positions.range(all).map(|(key, _)| key.1).collect()
    }

    fn users_at(&self, key: Key) -> impl Iterator<Item = &Arc<User>> {
        let rows = self.user_index.sets.get(&key).into_iter().flatten();
        rows.filter_map(|(id, _)| self.user(*id))
    }

    /// Updates the index for a user who is created, changed or deleted.
    pub(super) fn update_user_index(&mut self, id: UserId, previous: Option<&User>, user: Option<&User>) {
        let [old, new] = [previous, user].map(|user| Vec::from_iter(user.into_iter().flat_map(keys)));
        if old != new {
            let [old, new] = [old, new].map(BTreeSet::from_iter);
            let index = Arc::make_mut(&mut self.user_index);
            old.difference(&new).for_each(|key| index.remove(*key, id));
            new.difference(&old).for_each(|key| index.insert(*key, id));
        }
        let [old, new] = [previous, user].map(|user| user.and_then(position));
        if old != new {
            let positions = &mut Arc::make_mut(&mut self.user_index).positions;
            if let Some(old) = old {
                positions.remove(&old);
            }
            if let Some(new) = new {
                positions.insert(new, ());
            }
        }
    }
}

impl UserIndex {
    pub fn of(users: &Table<UserId, Arc<User>>) -> Self {
        let (mut sets, mut positions) = (BTreeMap::<Key, Vec<(UserId, ())>>::new(), Vec::new());
        for user in users.values() {
            keys(user).for_each(|key| sets.entry(key).or_default().push((user.id, ())));
            positions.extend(position(user).map(|key| (key, ())));
        }
        UserIndex {
            by_id: sets.keys().copied().filter_map(with_id).collect(),
            sets: sets.into_iter().map(|(key, ids)| (key, Users::from(ids))).collect(),
            positions: Table::from(positions),
        }
    }

    fn insert(&mut self, key: Key, id: UserId) {
        if let Some(users) = self.sets.get_mut(&key) {
            users.insert(id, ());
        } else {
            self.by_id.extend(with_id(key));
            self.sets.insert(key, Users::from(vec![(id, ())]));
        }
    }

    fn remove(&mut self, key: Key, id: UserId) {
        let Some(users) = self.sets.get_mut(&key) else { return };
        users.remove(&id);
        if users.len() == 0 {
            self.sets.remove(&key);
            if let Some(row) = with_id(key) {
                self.by_id.remove(&row);
            }
        }
    }
}

fn keys(user: &User) -> impl Iterator<Item = Key> {
    let groups = memberships(user).map(|(group, _)| Key::Group(group.entry(), group.name_hashes(), group.id()));
    let scopes = user.own_scopes().into_iter().flatten().copied().map(Key::OwnScope);
    let is_staff = user.role != Role::User || user.mapped_role.is_some();
    groups.chain(scopes).chain(is_staff.then_some(Key::Staff))
}

fn with_id(key: Key) -> Option<(Fingerprint, Key)> {
    match key {
        Key::Group(_, _, Some(id)) => Some((id.key(), key)),
        _ => None,
    }
}

fn position(user: &User) -> Option<(Fingerprint, UserId)> {
    Some((user.origin.as_ref()?.position?.own, user.id))
}

fn union<'a>(sets: impl Iterator<Item = &'a Users>) -> Vec<UserId> {
    let mut ids = Vec::from_iter(sets.flatten().map(|(id, _)| *id));
    ids.sort_unstable();
    ids.dedup();
    ids
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{DirectoryId, GroupKeys, Local, Origin, Position, Revision, RoleMappingSettings, UserName};

    fn groups() -> [Group; 8] {
        let group = |name: &str, folded: Option<&str>, dn: Option<&str>, directory: Option<u64>| {
            let keys = GroupKeys {
                entry: dn.map(GroupKeys::digest),
                folded: folded.map(Into::into),
                directory: directory.map(DirectoryId),
                id: None,
                restricting_id: None,
            };
            Group::new(name, keys)
        };
        [
            Group::from("Staff"),
            Group::from("staff"),
            group("staff", None, Some("cn=staff"), None),
            group("Ärzte", Some("ärzte"), None, None),
            group("ärzte", None, Some("cn=ärzte"), None),
            group("CORP\\Staff", None, None, Some(1)),
            group("CN=Ärzte", None, Some("cn=ärzte"), None),
            group("CORP\\CN=Staff", None, Some("cn=staff"), Some(1)),
        ]
    }

    /// Each bit decides one property.
    fn user_from(id: UserId, bits: u64) -> User {
        let has = |bit: usize| (bits >> bit) & 1 == 1;
        let chosen = |first: usize| -> Box<[Group]> {
            let all = groups().into_iter().zip(first..);
            all.filter(|(_, bit)| has(*bit) && has(*bit + 8))
                .map(|it| it.0)
                .collect()
        };
        let entry = |bit: usize| if has(bit) { "one" } else { "other" };
        let origin = Origin {
            directory: DirectoryId(1 + u64::from(has(0))),
            unique_id: format!("{bits}-{id}").into(),
            groups: chosen(16),
            active: has(1),
            position: Some(Position::new(entry(2), Some(entry(3)))),
            ..Origin::default()
        };
        let mut user = User::new(id, UserName::new("", &id.to_string()), "".into(), Revision(0), 0);
        user.origin = (has(4) || has(5)).then(|| Box::new(origin));
        user.local = Some(Box::new(Local {
            groups: chosen(32),
            ..Local::default()
        }));
        user.role = if has(6) { Role::Admin } else { Role::User };
        user.scopes = has(7).then(|| vec![ScopeId(u64::from(has(8)))].into());
        user
    }

    fn walk(state: &State, test: impl Fn(&User) -> bool) -> Vec<UserId> {
        state
            .users_by_id()
            .filter(|user| test(user))
            .map(|user| user.id)
            .collect()
    }

    fn check_groups(state: &State) {
        for group in groups() {
            let candidates = state.candidates_in_group(&group);
            let members = walk(state, |user| memberships(user).any(|(it, from)| group.means(it, from)));
            assert!(members.iter().all(|id| candidates.contains(id)), "{group}");

            let directory = DirectoryId(1);
            let entry = group.entry_in(directory);
            let members = walk(state, |user| {
                let mut listed = memberships(user).filter(|(_, from)| *from == Some(directory));
                user.is_active() && entry.is_some() && listed.any(|(it, _)| it.entry_in(directory) == entry)
            });
            let mapping = RoleMappingSettings {
                directory,
                group,
                ..RoleMappingSettings::default()
            };
            assert_eq!(Vec::from_iter(mapping.members(state).map(|user| user.id)), members);
        }
    }

    fn check_staff_and_managers(state: &State) {
        let staff = Vec::from_iter(state.users_with_role().map(|user| user.id));
        assert_eq!(staff, walk(state, |user| user.role != Role::User));
        let holders = Vec::from_iter(state.users_with_own_scope(ScopeId(1)).map(|user| user.id));
        assert_eq!(
            holders,
            walk(state, |user| user.own_scopes() == Some(&[ScopeId(1)][..]))
        );
        for user in state.people_of(DirectoryId(1)) {
            let name = user.origin.as_ref().unwrap().position.unwrap().manager;
            let mut others = state.people_of(DirectoryId(1));
            let first = others.find(|it| it.is_active() && position(it).map(|key| key.0) == name);
            assert_eq!(user.manager(state).map(|it| it.id), first.map(|it| it.id));
        }
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(8))]

        #[test]
        fn the_index_finds_what_reading_all_users_finds(
            steps in prop::collection::vec((1..40_u64, 0..10_u8, any::<u64>()), 150),
        ) {
            let mut state = State::new();
            for (id, step, bits) in steps {
                match step {
                    0 => state = State::from_rows(state.rows()).unwrap(),
                    1 | 2 => state.drop_user(UserId(id)),
                    _ => state.put_user(Arc::new(user_from(UserId(id), bits))),
                }
                check_groups(&state);
                check_staff_and_managers(&state);
            }
            (1..40).for_each(|id| state.drop_user(UserId(id)));
            prop_assert_eq!((state.user_index.sets.len(), state.user_index.positions.len()), (0, 0));
        }
    }
}
