//! Finds groups by name, whether or not they have members.

use quorate_address::dn;
use tokio::time::Instant;

use super::{Directory, Unavailable, groups};
use crate::{attempt::Attempt, connection::Query, failure::Failure, filter, person::Group};

/// The groups that a search has found.
#[derive(Debug, Default)]
pub struct FoundGroups {
    /// In the order of the controller.
    pub groups: Vec<Group>,
    /// Whether further groups match.
    pub is_cut: bool,
}

impl Directory {
    /// Up to `most` groups whose name contains this text.
    ///
    /// # Errors
    /// [`Unavailable`].
    pub async fn groups_containing(
        &self,
        text: &str,
        most: usize,
        deadline: Instant,
    ) -> Result<FoundGroups, Unavailable> {
        let term = match text {
            "" => "(cn=*)".to_owned(),
            _ => format!("(cn=*{}*)", filter::escaped(text.as_bytes())),
        };
        self.endpoints
            .run_unrated(deadline, |attempt| Box::pin(self.search_groups(attempt, &term, most)))
            .await
    }

    /// Up to `most` groups that have one of these names or distinguished names.
    ///
    /// # Errors
    /// [`Unavailable`].
    pub async fn groups_named(
        &self,
        names: &[String],
        most: usize,
        deadline: Instant,
    ) -> Result<FoundGroups, Unavailable> {
        let dn_attribute = groups::dn_attribute(self.settings.kind);
        let term = filter::any(names.iter().flat_map(|name| {
            let attributes = dn::is_valid(name).then_some(dn_attribute).into_iter().chain(["cn"]);
            attributes.map(|attribute| filter::equals(attribute, name.as_bytes()))
        }));
        self.endpoints
            .run_unrated(deadline, |attempt| Box::pin(self.search_groups(attempt, &term, most)))
            .await
    }

    pub(super) async fn search_groups(
        &self,
        attempt: Attempt,
        term: &str,
        most: usize,
    ) -> Result<FoundGroups, Failure> {
        let Some(settings) = &self.settings.groups else {
            return Ok(FoundGroups::default());
        };
        let base = settings.base.as_deref().unwrap_or(&self.settings.base);
        let filter = filter::all([settings.filter.as_str(), term]);
        let mut connection = attempt.service().await?;
        let query = Query::subtree(base, &filter, &groups::ATTRIBUTES, most);
        let found = connection.search(query, attempt.soon()).await?;
        Ok(FoundGroups {
            groups: found.entries.iter().map(groups::of_entry).collect(),
            is_cut: found.is_cut,
        })
    }
}
