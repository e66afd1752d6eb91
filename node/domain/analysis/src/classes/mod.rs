//! Classes of users and of clients that the planner cannot tell apart, so that a report evaluates one of each.
//!
//! Users are first classified by everything except their names and groups (`user`), which gives few classes at any
//! size. Each client then splits these by its own rules (`split`). Classes for all clients together would be useless:
//! with many groups, almost every user would have their own.

mod client;
mod split;
mod user;

use std::{collections::BTreeMap, sync::Arc};

use quorate_core::{ClientId, State, User};

use self::split::Members;
pub(crate) use self::{
    client::alike,
    split::{Places, Splitter},
    user::reads_ceilings,
};
use crate::classes::user::UserProfile;

/// Positions in a [`Census`], in ascending order. A class is never empty.
pub(crate) type Class = Vec<u32>;

/// Some users, as they are in each of the states that a report compares.
pub(crate) struct Census<'a> {
    users: Vec<&'a User>,
    states: Vec<Members<'a>>,
}

impl<'a> Census<'a> {
    /// The users are those of the first state.
    pub fn of(states: &[&'a State], users: impl Iterator<Item = &'a User>) -> Self {
        let users = Vec::from_iter(users);
        let members = |(index, state): (usize, &&'a State)| {
            let find = |user: &&'a User| {
                if index == 0 {
                    Some(*user)
                } else {
                    state.user(user.id).map(Arc::as_ref)
                }
            };
            Members::new(state, users.iter().map(find).collect())
        };
        Census {
            states: states.iter().enumerate().map(members).collect(),
            users,
        }
    }

    pub fn users(&self) -> &[&'a User] {
        &self.users
    }

    /// The user who stands for a class.
    pub fn example(&self, class: &Class) -> &'a User {
        self.users[class[0] as usize]
    }

    /// The classes of users who differ only in their names and groups. `more` is whatever else the report depends on,
    /// for the index of a state and a user in it.
    pub fn classes<K: Ord>(&self, now_ms: u64, more: impl Fn(usize, &User) -> K) -> Vec<Class> {
        let mut classes = vec![Vec::from_iter(0..self.users.len() as u32)];
        for (index, Members { state, users, .. }) in self.states.iter().enumerate() {
            let refine = |class: Class| {
                let mut parts = BTreeMap::<_, Class>::new();
                for position in class {
                    let key =
                        users[position as usize].map(|user| (UserProfile::of(state, user, now_ms), more(index, user)));
                    parts.entry(key).or_default().push(position);
                }
                parts.into_values()
            };
            classes = classes.into_iter().flat_map(refine).collect();
        }
        classes
    }

    /// What these clients can tell apart in any of the states.
    pub fn splitter(&self, clients: impl IntoIterator<Item = ClientId>, places: Places) -> Splitter {
        let mut splitter = Splitter::default();
        for client in clients {
            self.states
                .iter()
                .for_each(|members| splitter.add(members, client, places));
        }
        splitter
    }
}
