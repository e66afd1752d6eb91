//! The users in the order of their names, for lists.
//!
//! It holds only IDs, and reads the names from the users: a map with its own copy of each name is ten times as large.
//! The IDs are divided into runs, so that a change copies only one run, and the list of runs if that is shared.
//!
//! Caveat: a user must be removed here before being renamed or deleted in the table.

use std::{collections::BTreeMap, sync::Arc};

use crate::{
    limits::NAME_RUN_USERS,
    stored::{
        records::{User, UserName},
        state::Table,
    },
    values::ids::UserId,
};

type Users = Table<UserId, Arc<User>>;

#[derive(Debug, Clone, Default)]
pub(super) struct NameOrder {
    /// None of them is empty.
    runs: Arc<Vec<Arc<[UserId]>>>,
}

/// Where a name is, or would be inserted.
struct Place {
    run: usize,
    /// The users of that run with earlier names end here.
    start: usize,
    /// Those with later names start here.
    end: usize,
}

impl NameOrder {
    pub fn of(users: &Users) -> Self {
        let mut domains = BTreeMap::<&str, Vec<_>>::new();
        for user in users.values() {
            let UserName { domain, name } = &user.name;
            domains.entry(domain).or_default().push((prefix(name), name, user.id));
        }
        let mut runs = Vec::new();
        for mut names in domains.into_values() {
            names.sort_unstable();
            runs.extend(
                names
                    .chunks(NAME_RUN_USERS)
                    .map(|run| run.iter().map(|(_, _, id)| *id).collect::<Arc<[_]>>()),
            );
        }
        NameOrder { runs: Arc::new(runs) }
    }

    /// The users with later names than this one; all of them without a name.
    pub fn after<'a>(&'a self, users: &Users, name: Option<&UserName>) -> impl Iterator<Item = UserId> + use<'a> {
        let place = name.map(|name| self.place(users, name));
        let (run, skipped) = place.map_or((0, 0), |place| (place.run, place.end));
        self.runs[run..]
            .iter()
            .flat_map(|run| run.iter())
            .skip(skipped)
            .copied()
    }

    /// Gives a name to this user, or to no one.
    pub fn set(&mut self, users: &Users, name: &UserName, user: Option<UserId>) {
        let Place { run, start, end } = self.place(users, name);
        let runs = Arc::make_mut(&mut self.runs);
        let previous = runs.get(run).map_or(&[][..], |ids| &ids[..]);
        let ids = [&previous[..start], user.as_slice(), &previous[end..]].concat();
        let length = match ids.len() > NAME_RUN_USERS {
            true => ids.len().div_ceil(2),
            false => NAME_RUN_USERS,
        };
        runs.splice(run..runs.len().min(run + 1), ids.chunks(length).map(Arc::from));
    }

    fn place(&self, users: &Users, name: &UserName) -> Place {
        let compare = |id: &UserId| users.get(id).map(|user| &user.name).cmp(&Some(name));
        let run = self
            .runs
            .partition_point(|ids| compare(&ids[0]).is_le())
            .saturating_sub(1);
        let (start, end) = match self.runs.get(run).map_or(Err(0), |ids| ids.binary_search_by(compare)) {
            Ok(at) => (at, at + 1),
            Err(at) => (at, at),
        };
        Place { run, start, end }
    }
}

/// The first bytes as a number, which decides most comparisons without fetching the names from memory.
fn prefix(name: &str) -> u64 {
    u64::from_be_bytes(std::array::from_fn(|at| name.as_bytes().get(at).copied().unwrap_or(0)))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::{Revision, State};

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(4))]

        #[test]
        fn users_are_listed_by_name_after_changes_and_after_loading(
            steps in prop::collection::vec((1..1_500_u64, "[ab]?", "(longname)?[a-cä]{1,7}", 0..5_u8), 3_000),
        ) {
            let (mut state, mut model) = (State::new(), BTreeMap::new());
            for (number, (id, domain, name, step)) in steps.into_iter().enumerate() {
                let (id, name) = (UserId(id), UserName::new(&domain, &name));
                if step == 0 {
                    model.retain(|_, other| *other != id);
                    state.drop_user(id);
                } else if !model.contains_key(&name) {
                    model.retain(|_, other| *other != id);
                    model.insert(name.clone(), id);
                    state.put_user(Arc::new(User::new(id, name.clone(), "".into(), Revision(0), 0)));
                }
                if number == 2_000 {
                    state = State::from_rows(state.rows()).unwrap();
                }
                let next = model.keys().find(|other| **other > name);
                prop_assert_eq!(state.users_after(Some(&name)).next().map(|user| &user.name), next);
                prop_assert_eq!(state.user_by_name(&name).map(|user| &user.id), model.get(&name));
            }
            prop_assert!(state.users_after(None).map(|user| &user.id).eq(model.values()));
            model.values().for_each(|id| state.drop_user(*id));
            prop_assert!(state.name_order.runs.is_empty());
        }
    }
}
