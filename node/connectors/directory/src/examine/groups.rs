//! The test of groups when no user is named. A lookup that fails would fail every login, so it is always tested.

use std::sync::Arc;

use quorate_message::msg;
use tokio::time::{Instant, timeout_at};

use super::{Outcome, Step, Walk, advice};
use crate::{
    connection::{Connection, Query},
    controller::Endpoint,
    failure::Failure,
    filter,
};

impl Walk<'_> {
    /// Looks up the groups of one user as a login does, then checks whether any group has members.
    pub(super) async fn any_groups(&mut self, connection: &mut Connection, endpoint: &Arc<Endpoint>, name: &str) {
        let (directory, begun) = (self.directory, Instant::now());
        let Some(groups) = &directory.settings.groups else {
            return self.skip(Step::Groups, msg::groups_not_configured());
        };
        let attempt = directory.endpoints.test_attempt(endpoint, self.deadline);
        if let Ok(Err(failure @ Failure::Groups(_))) = timeout_at(self.deadline, directory.find_at(attempt, name)).await
        {
            return self.note(Step::Groups, Outcome::Failed, begun.elapsed(), advice(&failure));
        }
        let base = groups.base.as_deref().unwrap_or(&directory.settings.base);
        let with_members = filter::all([groups.filter.clone(), format!("({}=*)", groups.member_attribute)]);
        let found = connection.search(Query::subtree(base, &with_members, &["1.1"], 1), self.deadline);
        // Logins do not run this search, so its failure is only a warning.
        let (outcome, says) = match found.await.map(|found| found.entries.into_iter().next()) {
            Ok(Some(group)) => (Outcome::Passed, msg::filter_finds_groups(&group.dn)),
            Ok(None) => (
                Outcome::Warning,
                msg::with_advice(msg::no_groups_found(), msg::check_group_settings()),
            ),
            Err(failure) => (Outcome::Warning, advice(&failure.of_groups())),
        };
        self.note(Step::Groups, outcome, begun.elapsed(), says);
    }
}
