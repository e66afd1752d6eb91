//! The list of groups.
//!
//! Groups are not stored, so the list is made from the groups that users are in and those that the configuration names.
//! A row stands for a name, as in a rule: groups of that name in Quorate and in several directories share one row.

use std::cell::LazyCell;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use quorate_core::audit::Object;
use quorate_core::{DirectoryId, Group, State, plan};
use quorate_credentials::fold_text;

use super::{Listed, Needle, UserFilter, Window};
use crate::users::groups::group_with_keys;

/// Which groups are listed.
#[derive(Debug, Clone, Default)]
pub struct GroupFilter {
    /// Part of the name.
    pub text: String,
    /// Names to list even if they have no members, such as those that a directory has found.
    pub further: Vec<String>,
    /// Only the names that follow this one.
    pub after: Option<String>,
}

/// A row of the list.
#[derive(Debug, PartialEq, Eq)]
pub struct ListedGroup {
    pub name: String,
    /// The length of the list of users with this name as [`UserFilter::group`].
    pub members: usize,
    /// Those of them whom [`UserFilter::without_factor`] lists.
    pub without_factor: usize,
    /// Where its members have it from; `None` for a local group.
    pub sources: BTreeSet<Option<DirectoryId>>,
    /// The configured objects that name it. Empty unless the reader may see the configuration.
    pub uses: BTreeSet<Object>,
}

/// A group as users have it, with its directory.
type Held<'a> = (&'a Group, Option<DirectoryId>);

/// The spellings of one name.
struct Spellings<'a> {
    shown: &'a str,
    held: Vec<Held<'a>>,
}

impl GroupFilter {
    pub(crate) fn list(
        &self,
        state: &Arc<State>,
        sees_configuration: bool,
        now_ms: u64,
        window: Window<()>,
    ) -> Listed<ListedGroup> {
        let (members, is_without_factor) = (members(state), LazyCell::new(|| without_factor(state, now_ms)));
        let uses = if sees_configuration {
            uses(state)
        } else {
            BTreeMap::new()
        };
        let names = self.names(&members, uses.keys().copied());
        let needle = Needle::new(&self.text);
        let after = self.after.as_deref().map(fold_text);
        let rest = names.iter().filter(|(key, _)| Some(*key) > after.as_ref());
        let matches = rest.filter(|(_, spellings)| needle.is_in(spellings.shown));
        let (total, page, rows) = window.cut(matches, |one, other| one.0.cmp(other.0));
        let row = |(_, Spellings { shown, held }): (&String, &Spellings<'_>)| {
            let wanted = group_with_keys(state, shown);
            let is_meant = |named: &Group| wanted.means(named, None) || held.iter().any(|it| named.means(it.0, it.1));
            let uses = uses.iter().filter(|(named, _)| is_meant(named));
            let own = positions(&wanted, &members, state.user_count());
            ListedGroup {
                name: (*shown).to_owned(),
                members: own.len(),
                without_factor: own.iter().filter(|position| is_without_factor[**position]).count(),
                sources: held.iter().map(|it| it.1).collect(),
                uses: uses.flat_map(|(_, objects)| objects).copied().collect(),
            }
        };
        Listed {
            rows: rows.into_iter().map(row).collect(),
            total,
            page,
            state: state.clone(),
            now_ms,
        }
    }

    /// All names, by their folded form. A group that the configuration names has its own only if no user is in it.
    fn names<'a>(
        &'a self,
        members: &[(Held<'a>, Vec<usize>)],
        named: impl Iterator<Item = &'a Group>,
    ) -> BTreeMap<String, Spellings<'a>> {
        let unheld = |shown: &'a str| Spellings {
            shown,
            held: Vec::new(),
        };
        let mut names = BTreeMap::new();
        for &((group, directory), _) in members {
            let name: &'a str = group;
            let spellings = names.entry(fold_text(name)).or_insert_with(|| unheld(name));
            spellings.held.push((group, directory));
        }
        for name in &self.further {
            names.entry(fold_text(name)).or_insert_with(|| unheld(name.as_str()));
        }
        for group in named {
            let (name, key): (&'a str, _) = (group, fold_text(group));
            if !names.contains_key(&key) && !members.iter().any(|(held, _)| group.means(held.0, held.1)) {
                names.insert(key, unheld(name));
            }
        }
        names
    }
}

/// Every group that a user is in, sorted, with the positions of its members among all users.
fn members(state: &State) -> Vec<(Held<'_>, Vec<usize>)> {
    let mut members = HashMap::<Held<'_>, Vec<usize>>::new();
    for (position, user) in state.users_by_id().enumerate() {
        for held in plan::memberships(user) {
            members.entry(held).or_default().push(position);
        }
    }
    let mut members = Vec::from_iter(members);
    members.sort_unstable_by(|one, other| one.0.cmp(&other.0));
    members
}

/// For each position among all users, whether that user lacks a factor.
fn without_factor(state: &State, now_ms: u64) -> Vec<bool> {
    let filter = UserFilter::without_factor();
    let mut lacking = filter.matches(state, now_ms).peekable();
    Vec::from_iter(
        state
            .users_by_id()
            .map(|user| lacking.next_if(|it| it.id == user.id).is_some()),
    )
}

/// A user who has a group from both a directory and Quorate counts once.
fn positions(wanted: &Group, members: &[(Held<'_>, Vec<usize>)], users: usize) -> Vec<usize> {
    let mut is_counted = vec![false; users];
    let meant = members.iter().filter(|(held, _)| wanted.means(held.0, held.1));
    let positions = meant.flat_map(|(_, positions)| positions);
    positions
        .filter(|position| !std::mem::replace(&mut is_counted[**position], true))
        .copied()
        .collect()
}

/// Includes the groups that clients give to devices which they accept by MAC address.
fn uses(state: &State) -> BTreeMap<&Group, Vec<Object>> {
    let mut uses = BTreeMap::<&Group, Vec<Object>>::new();
    for (object, group) in state.group_uses() {
        uses.entry(group).or_default().push(object);
    }
    for client in state.clients() {
        let devices = client.radius.as_ref().and_then(|radius| radius.mac_bypass.as_deref());
        for group in devices
            .unwrap_or_default()
            .iter()
            .filter_map(|device| device.group.as_ref())
        {
            uses.entry(group).or_default().push(Object::Client(client.id));
        }
    }
    uses
}
