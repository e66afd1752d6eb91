//! Adds keys to the names of groups that were stored without them, before level 3. Issued by the leader.
//!
//! No administrator has changed anything, so no revision changes and nothing is audited.

use std::{collections::BTreeMap, sync::Arc};

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        configured::{RecordOf, Registered},
        event::{Event, UserEvent},
        records::Group,
        state::State,
    },
};

/// Replaces each name without keys in rules, reply rules, clients, applications, scopes and local groups.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct FoldGroups {
    /// The names with their keys.
    #[n(0)]
    pub groups: Box<[Group]>,
}

impl FoldGroups {
    pub(crate) fn decide(&self, state: &State) -> Decided {
        let keys = Keys(self.groups.iter().map(|group| (&**group, group)).collect());
        let rules = state
            .rules()
            .filter_map(|it| keys.applied(it, |it| &mut it.when.groups));
        let replies = state.reply_rules();
        let replies = replies.filter_map(|it| keys.applied(it, |it| &mut it.when.groups));
        let clients = state.clients();
        let clients = clients.filter_map(|it| keys.applied(it, |it| &mut it.entrance.required_groups));
        let applications = state.applications().filter_map(|application| {
            keys.applied(application, |application| match &mut application.approval {
                Some(approval) => approval.group.as_mut_slice(),
                None => &mut [],
            })
        });
        let scopes = state.scopes().filter_map(|it| keys.applied(it, |it| &mut it.groups));
        let users = state.users_by_id().filter_map(|user| {
            let is_named = |group: &Group| keys.0.contains_key(&**group);
            let mut local = user.local.as_ref().filter(|it| it.groups.iter().any(is_named))?.clone();
            keys.apply(&mut local.groups).then(|| {
                let mut user = user.clone();
                Arc::make_mut(&mut user).local = Some(local);
                Event::User(UserEvent::UserSaved(user))
            })
        });
        let events = rules.chain(replies).chain(clients).chain(applications);
        let events = events.chain(scopes).chain(users);
        Decided::done(state.revision(), events.collect())
    }
}

struct Keys<'a>(BTreeMap<&'a str, &'a Group>);

impl Keys<'_> {
    /// The event that saves the record with keys for its groups; none if nothing changes.
    fn applied<Id: Registered>(
        &self,
        record: &RecordOf<Id>,
        groups: impl FnOnce(&mut Id::Settings) -> &mut [Group],
    ) -> Option<Event> {
        let mut record = record.clone();
        self.apply(groups(&mut record.settings)).then(|| Id::saved(record))
    }

    /// Whether any group has changed.
    fn apply(&self, groups: &mut [Group]) -> bool {
        let mut is_changed = false;
        for group in groups.iter_mut().filter(|group| !group.has_keys()) {
            if let Some(folded) = self.0.get(&**group) {
                (*group, is_changed) = (Group::clone(folded), true);
            }
        }
        is_changed
    }
}
