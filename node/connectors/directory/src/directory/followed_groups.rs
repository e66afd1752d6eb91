//! Groups that the configuration is bound to, after they have left the base or the filter.
//!
//! Such a group is listed under its distinguished name. Someone else may choose its common name now, and that name must
//! not pass for one of the selected groups.

use std::{collections::HashSet, sync::Arc};

use quorate_address::dn;

use super::{
    Directory, SearchSettings,
    groups::{ATTRIBUTES, of_entry},
    named_entries::search_visible,
};
use crate::{
    attempt::Attempt,
    connection::{Connection, Query},
    failure::Failure,
    filter,
    limits::{GROUPS_MAX, GROUPS_PER_SEARCH},
    person::Group,
    settings::Groups,
};

/// Every server has an index of classes, so this keeps a search from reading all users.
const ANY_GROUP: &str =
    "(|(objectClass=group)(objectClass=groupOfNames)(objectClass=groupOfUniqueNames)(objectClass=posixGroup))";

impl Directory {
    /// Sets the [`Group::unique_id`]s of the groups that count anywhere in the domain.
    pub fn follow_groups(&self, ids: HashSet<String>) {
        *self.settings.followed_groups.lock() = Arc::new(ids);
    }
}

pub(super) struct FollowedGroups {
    ids: Arc<HashSet<String>>,
    pub(super) root: String,
    pub(super) classes: String,
}

/// The result of a search in the whole domain.
pub(super) struct DomainGroups {
    pub(super) followed: Vec<Group>,
    /// The distinguished names of all groups, followed or not; `None` if the server has left some out.
    pub(super) names: Option<Vec<String>>,
}

impl FollowedGroups {
    /// `None` if there are none, or if the base and the filter exclude nothing.
    pub(super) fn of(directory: &SearchSettings) -> Option<Self> {
        let ids = Arc::clone(&directory.followed_groups.lock());
        let settings = directory.groups.as_ref().filter(|_| !ids.is_empty())?;
        let base = settings.base.as_deref().unwrap_or(&directory.base);
        let root = dn::domain(base).unwrap_or_else(|| dn::suffix(base));
        let is_whole = dn::is_same(base, &root) && settings.filter == Groups::usual(directory.kind).filter;
        let classes = filter::any([ANY_GROUP, settings.filter.as_str()]);
        (!is_whole).then_some(Self { ids, root, classes })
    }

    /// The groups that match `term`, inside the base or outside.
    pub(super) async fn matching(
        &self,
        term: &str,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<DomainGroups, Failure> {
        let wide = filter::all([self.classes.as_str(), term]);
        let mut found = search_visible(connection, attempt, self.query(&wide)).await?;
        if found.is_cut {
            let ids = Vec::from_iter(self.ids.iter());
            for some in ids.chunks(GROUPS_PER_SEARCH) {
                let narrow = filter::all([wide.clone(), filter::any(some)]);
                let more = search_visible(connection, attempt, self.query(&narrow)).await?;
                found.entries.extend(more.entries);
            }
        }
        Ok(DomainGroups {
            followed: self.among(found.entries.iter().map(of_entry).collect()),
            names: (!found.is_cut).then(|| found.entries.iter().map(|it| it.dn.clone()).collect()),
        })
    }

    /// The followed ones among these groups.
    pub(super) fn among(&self, mut groups: Vec<Group>) -> Vec<Group> {
        groups.retain(|it| self.ids.contains(&it.unique_id));
        for group in &mut groups {
            group.cn.clone_from(&group.dn);
        }
        groups
    }

    fn query<'a>(&'a self, filter: &'a str) -> Query<'a> {
        Query::subtree(&self.root, filter, &ATTRIBUTES, GROUPS_MAX)
    }
}
