//! Finds the entries that the configuration names, and by their unique IDs those that it has named before.

use std::collections::HashSet;

use quorate_address::dn;
use tokio::time::Instant;

use super::{
    Directory, Unavailable,
    followed_groups::FollowedGroups,
    groups::{ATTRIBUTES, NAMING_CONTEXTS, of_entry},
};
use crate::{
    attempt::Attempt,
    connection::{Connection, Entry, Found, Query},
    failure::Failure,
    filter,
    limits::{GROUPS_MAX, GROUPS_PER_SEARCH},
    person::Group,
};

/// The result codes invalidDNSyntax, insufficientAccessRights and unwillingToPerform (RFC 4511 §4.1.9).
const NOT_VISIBLE: [u32; 3] = [34, 50, 53];

impl Directory {
    /// The groups with one of these names, distinguished names or unique IDs, within the base and the filter.
    /// Followed groups are also found outside them, by ID.
    ///
    /// # Errors
    /// [`Unavailable`].
    pub async fn locate_groups(
        &self,
        names: &[String],
        ids: &[String],
        deadline: Instant,
    ) -> Result<Vec<Group>, Unavailable> {
        let mut all = Vec::new();
        for some in names.chunks(GROUPS_PER_SEARCH) {
            all.extend(self.groups_named(some, GROUPS_MAX, deadline).await?.groups);
        }
        for term in missing(ids, &all) {
            let found = self.endpoints.run_unrated(deadline, |attempt| {
                Box::pin(self.search_groups(attempt, &term, GROUPS_MAX))
            });
            all.extend(found.await?.groups);
        }
        if let Some(followed) = FollowedGroups::of(&self.settings) {
            for term in missing(ids, &all) {
                let found = self
                    .endpoints
                    .run_unrated(deadline, |attempt| Box::pin(locate_followed(attempt, &followed, &term)));
                all.extend(found.await?);
            }
        }
        Ok(all)
    }

    /// The entries of any class with one of these distinguished names or unique IDs, whatever the base.
    ///
    /// # Errors
    /// [`Unavailable`].
    pub async fn locate_entries(
        &self,
        names: &[String],
        ids: &[String],
        deadline: Instant,
    ) -> Result<Vec<Group>, Unavailable> {
        self.endpoints
            .run_unrated(deadline, |attempt| Box::pin(locate(attempt, names, ids)))
            .await
    }
}

async fn locate_followed(attempt: Attempt, followed: &FollowedGroups, term: &str) -> Result<Vec<Group>, Failure> {
    let mut connection = attempt.service().await?;
    Ok(followed.matching(term, &mut connection, &attempt).await?.followed)
}

async fn locate(attempt: Attempt, names: &[String], ids: &[String]) -> Result<Vec<Group>, Failure> {
    let (mut connection, mut all) = (attempt.service().await?, Vec::new());
    for name in names {
        all.extend(search(&mut connection, &attempt, Query::entry(name, &ATTRIBUTES)).await?);
    }
    for term in missing(ids, &all) {
        let root = connection
            .search(Query::entry("", &[NAMING_CONTEXTS]), attempt.soon())
            .await?;
        for partition in partitions(&root.entries, names) {
            let query = Query::subtree(&partition, &term, &ATTRIBUTES, GROUPS_MAX);
            all.extend(search(&mut connection, &attempt, query).await?);
        }
    }
    Ok(all)
}

async fn search(connection: &mut Connection, attempt: &Attempt, query: Query<'_>) -> Result<Vec<Group>, Failure> {
    let found = search_visible(connection, attempt, query).await?;
    Ok(found.entries.iter().map(of_entry).collect())
}

/// Finds nothing where the service account may not search.
pub(super) async fn search_visible(
    connection: &mut Connection,
    attempt: &Attempt,
    query: Query<'_>,
) -> Result<Found, Failure> {
    match connection.search(query, attempt.soon()).await {
        Err(Failure::NoBase { .. } | Failure::Referred(_)) => Ok(Found::default()),
        Err(Failure::Refused { answer, .. }) if NOT_VISIBLE.contains(&answer.code) => Ok(Found::default()),
        other => other,
    }
}

/// The partitions that contain these names. An entry cannot move to another one.
fn partitions(root: &[Entry], names: &[String]) -> Vec<String> {
    let all = root.iter().flat_map(|entry| entry.texts(NAMING_CONTEXTS));
    let containing = all.filter(|partition| names.iter().any(|name| dn::is_within(name, partition)));
    containing.map(str::to_owned).collect()
}

/// Filters for the IDs that were not found by name. Many servers have no index of IDs, so they come last.
fn missing(ids: &[String], found: &[Group]) -> Vec<String> {
    let found: HashSet<&String> = found.iter().map(|it| &it.unique_id).collect();
    let rest = Vec::from_iter(ids.iter().filter(|id| !found.contains(id)));
    rest.chunks(GROUPS_PER_SEARCH).map(filter::any).collect()
}
