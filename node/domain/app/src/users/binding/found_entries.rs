//! What one lookup has found, and what that means for each configured name.
//!
//! The groups of stored users count too. A search does not find primary groups outside the base, or groups on the
//! servers of referrals.

use std::collections::{BTreeSet, HashMap, HashSet};

use quorate_core::audit::Object;
use quorate_core::references::{Binding, BoundEntry, EntryMembers, EntryPresence, EntryTie};
use quorate_core::{DirectoryId, Fingerprint, Group, State};
use quorate_credentials::fold_text;

use crate::ports::ListedGroup;
use crate::users::groups::{listed_group, spellings};

#[derive(Default)]
pub(super) struct FoundEntries {
    directory: DirectoryId,
    all: Vec<(Group, BoundEntry)>,
    /// Positions in `all`, by unique ID and by distinguished name.
    by_key: HashMap<Fingerprint, usize>,
    /// The same by folded name.
    by_name: HashMap<String, Vec<usize>>,
}

impl FoundEntries {
    pub(super) fn new(state: &State, directory: DirectoryId, listed: Vec<ListedGroup>) -> Self {
        let mut found = Self {
            directory,
            ..Self::default()
        };
        for it in listed {
            let id = it.id_in(state);
            found.add(
                listed_group(state.level(), &it.name, &it.dn, id),
                &it.dn,
                id,
                EntryMembers::Unseen,
            );
        }
        found
    }

    /// Adds what the stored memberships say. This reads every user.
    pub(super) fn add_stored(&mut self, state: &State) {
        let users = state.people_of(self.directory).filter(|user| user.is_active());
        let groups: HashSet<&Group> = users.flat_map(|user| &user.origin).flat_map(|it| &it.groups).collect();
        for group in BTreeSet::from_iter(groups) {
            self.add(group.clone(), group, "", EntryMembers::Seen);
        }
    }

    /// The binding of a name after this lookup.
    pub(super) fn binding(&self, state: &State, object: Object, wanted: &Group, previous: Option<&Binding>) -> Binding {
        let counts_members = state.may_restrict(object, wanted);
        // Only rules and waves restrict the members of a possible successor. Other objects need not tell a new group
        // from a renamed one, which is impossible once logins have stored all of its members.
        let restricts = matches!(object, Object::Rule(_) | Object::Application(_));
        let dn = wanted.entry_in(self.directory);
        let keys = previous
            .into_iter()
            .flat_map(|it| &it.entries)
            .flat_map(BoundEntry::keys)
            .chain(dn);
        let mut places = BTreeSet::from_iter(keys.filter_map(|key| self.by_key.get(&key)));
        places.extend(
            spellings(wanted)
                .filter_map(|name| self.by_name.get(&fold_text(name)))
                .flatten(),
        );
        let mut found = Vec::from_iter(places.into_iter().map(|place| {
            let (group, entry) = &self.all[*place];
            let presence = match wanted.names(group, Some(self.directory)) {
                true => EntryPresence::Named,
                false => EntryPresence::Elsewhere,
            };
            BoundEntry {
                presence,
                tie: if restricts { entry.tie } else { EntryTie::Unrelated },
                members: if counts_members {
                    entry.members
                } else {
                    EntryMembers::Unseen
                },
                ..entry.clone()
            }
        }));
        let binding = previous
            .cloned()
            .unwrap_or_else(|| Binding::new(self.directory, dn.is_some()));
        // Stored users do not vouch for a group that the search has stopped finding.
        let was_listed = |it: &BoundEntry| {
            binding
                .entries
                .iter()
                .any(|own| own.id == it.id && !own.unique_id.is_empty())
        };
        found.retain(|it| !it.unique_id.is_empty() || !was_listed(it));
        let mut binding = binding.updated(&found, previous.is_none());
        if binding.emptied_since_ms.is_some() && !self.has_unconfirmed_members(state, wanted) {
            binding.emptied_since_ms = None;
        }
        binding
    }

    /// False once the directory shows all of an emptied group's last members again.
    fn has_unconfirmed_members(&self, state: &State, wanted: &Group) -> bool {
        state.people_of(self.directory).any(|user| wanted.has_lost(user))
    }

    /// The first entry with an ID or in a place counts. A later one shows only that the first was renamed.
    fn add(&mut self, group: Group, name: &str, unique_id: &str, members: EntryMembers) {
        let entry = BoundEntry {
            id: group.id().or(group.restricting_id()),
            unique_id: unique_id.into(),
            name: name.into(),
            dn: group.entry_in(self.directory),
            members,
            ..BoundEntry::default()
        };
        let known = entry.keys().find_map(|key| self.by_key.get(&key).copied());
        if let Some(place) = known.filter(|place| self.all[*place].1.is(entry.id, entry.dn)) {
            self.all[place].1.members = members;
        }
        match known {
            _ if entry.dn.is_none() => {}
            Some(place) if self.all[place].1.dn != entry.dn => self.all[place].1.tie = EntryTie::Unrelated,
            None => {
                let place = self.all.len();
                self.by_key.extend(entry.keys().map(|key| (key, place)));
                self.by_name.entry(fold_text(&group)).or_default().push(place);
                self.all.push((group, entry));
            }
            Some(_) => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::{ApplicationId, ClientId, RoleMappingId, RuleId};

    use super::*;
    use crate::testing::{World, groups};
    use crate::users::groups::group_with_keys;

    #[tokio::test]
    async fn a_swapped_in_group_is_no_successor_even_if_no_user_has_its_previous_name() {
        let world = World::current();
        let state = world.replica.leader();
        let wanted = group_with_keys(&state, "cn=a,dc=example");
        for object in [
            Object::Client(ClientId(7)),
            Object::RoleMapping(RoleMappingId(7)),
            Object::Rule(RuleId(7)),
            Object::Application(ApplicationId(7)),
        ] {
            let mut binding: Option<Binding> = None;
            // Returns the ID of the entry that a confirmation would choose.
            let mut look_up = |entries: [(&str, &str); 2]| {
                let listed = entries.map(|(name, id)| ListedGroup {
                    unique_id: id.to_owned(),
                    ..groups(&[name]).remove(0)
                });
                let found = FoundEntries::new(&state, DirectoryId(1), listed.into());
                let next = found.binding(&state, object, &wanted, binding.as_ref());
                binding.insert(next).confirmed().unwrap().entries.remove(0).unique_id
            };
            assert_eq!(&*look_up([("a", "first"), ("b", "other")]), "first");
            assert_eq!(&*look_up([("b", "first"), ("a", "other")]), "other");
            assert_eq!(&*look_up([("b", "first"), ("c", "other")]), "first");
            assert_eq!(&*look_up([("b", "recreated"), ("c", "other")]), "recreated");
        }
    }
}
