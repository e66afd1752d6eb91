//! Finds the entries that the configuration names, and by their unique IDs those that it has named before.

use std::collections::HashSet;

use quorate_address::dn;
use tokio::time::Instant;

use super::{
    Directory, Unavailable,
    groups::{ATTRIBUTES, NAMING_CONTEXTS, of_entry},
};
use crate::{
    attempt::Attempt,
    connection::{Connection, Entry, Query},
    failure::Failure,
    filter,
    limits::{GROUPS_MAX, GROUPS_PER_SEARCH},
    person::Group,
};

/// The result codes invalidDNSyntax and insufficientAccessRights (RFC 4511 §4.1.9).
const NOT_VISIBLE: [u32; 2] = [34, 50];

impl Directory {
    /// The groups with one of these names, distinguished names or unique IDs, within the base and the filter.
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
    match connection.search(query, attempt.soon()).await {
        Ok(found) => Ok(found.entries.iter().map(of_entry).collect()),
        Err(Failure::NoBase { .. } | Failure::Referred(_)) => Ok(Vec::new()),
        Err(Failure::Refused { answer, .. }) if NOT_VISIBLE.contains(&answer.code) => Ok(Vec::new()),
        Err(failure) => Err(failure),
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
