//! All users, page by page (RFC 2696): never more than one page in memory.

use tokio::time::Instant;

use super::{
    Directory, Unavailable,
    listed_groups::{ListedGroups, MEMBER_OF},
};
use crate::{
    attempt::Attempt,
    clock,
    connection::{Found, Query},
    controller::Lease,
    failure::Failure,
    limits::{PAGE_PEOPLE, PAGES_MAX},
    person::Person,
    settings::Kind,
};

/// A listing of everybody who matches the filters. It holds one connection, because the position in the listing is tied
/// to it, and a slot in the bulkhead only while it fetches a page.
pub struct People<'a> {
    directory: &'a Directory,
    groups: Option<ListedGroups<'a>>,
    at: Option<(Attempt, Lease)>,
    cookie: Vec<u8>,
    pages: usize,
    stage: Stage,
}

/// State of a listing. After a failed or cancelled page, it never reaches its end.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Stage {
    Open,
    Broken,
    Over,
}

impl Directory {
    /// Starts a listing. Nothing is requested before the first page is.
    #[must_use]
    pub fn people(&self) -> People<'_> {
        People {
            directory: self,
            groups: ListedGroups::of(self),
            at: None,
            cookie: Vec::new(),
            pages: 0,
            stage: Stage::Open,
        }
    }

    async fn begin_walk(&self, attempt: Attempt) -> Result<(Attempt, Lease), Failure> {
        let connection = attempt.service().await?;
        Ok((attempt, connection))
    }
}

impl People<'_> {
    /// The next page; `None` after the last. Entries without a login name are left out, so a page can be empty. The
    /// deadline is for the page itself: the groups of each person have their own.
    ///
    /// # Errors
    /// [`Unavailable`]. The listing cannot continue then, because a controller remembers the position only for its own
    /// connection.
    pub async fn next(&mut self, deadline: Instant) -> Result<Option<Vec<Person>>, Unavailable> {
        match self.stage {
            Stage::Over => return Ok(None),
            Stage::Broken => return Err(Unavailable::BrokenOff),
            Stage::Open => self.stage = Stage::Broken,
        }
        let page = self.page(deadline).await?;
        self.stage = match self.cookie.is_empty() {
            true => Stage::Over,
            false => Stage::Open,
        };
        Ok(Some(page))
    }

    async fn page(&mut self, deadline: Instant) -> Result<Vec<Person>, Unavailable> {
        let directory = self.directory;
        let (attempt, mut connection) = match self.at.take() {
            Some(at) => at,
            None => {
                let endpoints = &directory.endpoints;
                endpoints
                    .run(deadline, |attempt| Box::pin(directory.begin_walk(attempt)))
                    .await?
            }
        };
        let slot = directory.endpoints.bulkhead().enter(deadline).await?;
        let settings = &directory.settings;
        let filter = settings.filter_for_all();
        let mut attributes = settings.wanted();
        attributes.extend((self.groups.is_some() && settings.kind == Kind::ActiveDirectory).then_some(MEMBER_OF));
        let query = Query {
            cookie: Some(std::mem::take(&mut self.cookie)),
            ..Query::subtree(&settings.base, &filter, &attributes, PAGE_PEOPLE)
        };
        let found = connection.search(query, deadline).await;
        let found = found.and_then(|found| self.check(found));
        let (found, cookie) =
            found.map_err(|failure| Unavailable::Refused(attempt.controller().to_string(), failure))?;
        self.pages += 1;
        self.cookie = cookie;
        self.at = Some((attempt, connection));
        drop(slot);
        let now_s = clock::now_s();
        let people = found.entries.iter();
        let mut people = Vec::from_iter(people.filter_map(|entry| Some((entry, settings.person(entry, now_s)?))));
        if let Some(groups) = &self.groups {
            groups.add_to(&mut people).await?;
        }
        Ok(people.into_iter().map(|(_, person)| person).collect())
    }

    /// Checks that this is a page, and not one too many, and takes the cookie for the next one.
    fn check(&self, mut found: Found) -> Result<(Found, Vec<u8>), Failure> {
        if found.is_cut {
            return Err(Failure::SizeLimit(self.pages * PAGE_PEOPLE + found.entries.len()));
        }
        // Sent with every page (RFC 2696 §3), even the last. Without it, the listing may be incomplete.
        let cookie = found.cookie.take();
        let cookie = cookie.ok_or(Failure::Malformed("a page has no cookie"))?;
        match self.pages >= PAGES_MAX && !cookie.is_empty() {
            true => Err(Failure::Malformed("the listing never ends")),
            false => Ok((found, cookie)),
        }
    }
}
