//! All users, page by page (RFC 2696): never more than one page in memory.
//!
//! The users of the servers that referrals name follow those of the controller. If one of these servers fails, the
//! others are still listed, and the listing then ends with [`Failure::NotFoundSoFar`].

use tokio::time::Instant;

use super::{
    Directory, Unavailable,
    listed_groups::{ListedGroups, MEMBER_OF},
    referral::{Location, Referrals, or_reference},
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
    /// The controller at which the listing has started.
    start: Option<Attempt>,
    /// `None` between two servers.
    position: Option<Position>,
    referrals: Referrals,
    /// The first failure of a server named in a referral.
    missed: Option<Unavailable>,
    pages: usize,
    stage: Stage,
}

/// Where the next page is.
struct Position {
    location: Location,
    connection: Lease,
    cookie: Vec<u8>,
    /// Entries that this server has returned so far.
    entries: usize,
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
            start: None,
            position: None,
            referrals: Referrals::default(),
            missed: None,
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
            Stage::Over => return self.missed.clone().map_or(Ok(None), Err),
            Stage::Broken => return Err(Unavailable::BrokenOff),
            Stage::Open => self.stage = Stage::Broken,
        }
        let page = match self.page(deadline).await {
            Err(Unavailable::Refused(controller, why @ (Failure::Elsewhere { .. } | Failure::TooManyReferrals))) => {
                self.position = None;
                let why = Failure::NotFoundSoFar(Box::new(why));
                self.missed.get_or_insert(Unavailable::Refused(controller, why));
                Vec::new()
            }
            other => other?,
        };
        self.stage = match self.position.is_none() && self.referrals.is_empty() {
            true => Stage::Over,
            false => Stage::Open,
        };
        Ok(Some(page))
    }

    async fn page(&mut self, deadline: Instant) -> Result<Vec<Person>, Unavailable> {
        let (directory, attempt) = (self.directory, self.start(deadline).await?);
        let slot = directory.endpoints.bulkhead().enter(deadline).await?;
        let fetched = self.fetch(&attempt).await;
        drop(slot);
        let (found, location) =
            fetched.map_err(|failure| Unavailable::Refused(attempt.controller().to_string(), failure))?;
        let (settings, now_s) = (&directory.settings, clock::now_s());
        let people = found.entries.iter();
        let mut people = Vec::from_iter(people.filter_map(|entry| Some((entry, settings.person(entry, now_s)?))));
        people.iter().for_each(|(_, person)| directory.unreadable.note(person));
        if let Some(groups) = &self.groups {
            groups.add_to(&mut people, &location).await?;
        }
        let (is_referred, may_have_namesake) = (matches!(location, Location::Elsewhere(_)), self.missed.is_some());
        let people = people.into_iter().map(|(_, person)| Person {
            is_referred,
            may_have_namesake,
            ..person
        });
        Ok(people.collect())
    }

    /// Chooses a controller, unless the listing has one.
    async fn start(&mut self, deadline: Instant) -> Result<Attempt, Unavailable> {
        if let Some(attempt) = &self.start {
            return Ok(attempt.ending_at(deadline));
        }
        let directory = self.directory;
        let begun = directory
            .endpoints
            .run(deadline, |attempt| Box::pin(directory.begin_walk(attempt)));
        let (attempt, connection) = begun.await?;
        self.position = Some(Position::first(Location::Here, connection));
        Ok(self.start.insert(attempt).ending_at(deadline))
    }

    /// The next page of the current server, or else the first of the next one.
    async fn fetch(&mut self, attempt: &Attempt) -> Result<(Found, Location), Failure> {
        let directory = self.directory;
        let settings = &directory.settings;
        let filter = settings.filter_for_all();
        let mut attributes = settings.wanted();
        attributes.extend((self.groups.is_some() && settings.kind == Kind::ActiveDirectory).then_some(MEMBER_OF));
        let query = Query {
            cookie: Some(Vec::new()),
            ..Query::subtree(&settings.base, &filter, &attributes, PAGE_PEOPLE)
        };
        let (mut position, found) = match self.position.take() {
            Some(mut position) => {
                let found = self.continue_at(&mut position, attempt, query).await;
                (position, found)
            }
            None => {
                let Some(answer) = self.referrals.ask_next(attempt, &query).await.transpose()? else {
                    return Ok((Found::default(), Location::Here));
                };
                let position = Position::first(Location::Elsewhere(answer.referral), answer.connection);
                (position, Ok(answer.found))
            }
        };
        let found = found.and_then(|found| self.check(found, &mut position));
        let location = position.location.clone();
        let found = found.map_err(|failure| match &location {
            Location::Here => failure,
            Location::Elsewhere(referral) => failure.elsewhere(&referral.server),
        })?;
        self.pages += 1;
        self.position = Some(position).filter(|position| !position.cookie.is_empty());
        Ok((found, location))
    }

    async fn continue_at(
        &mut self,
        position: &mut Position,
        attempt: &Attempt,
        query: Query<'_>,
    ) -> Result<Found, Failure> {
        let (server, base) = match &position.location {
            Location::Here => (attempt.controller(), query.base),
            Location::Elsewhere(referral) => (&referral.server, referral.base.as_str()),
        };
        let cookie = Some(std::mem::take(&mut position.cookie));
        let query = Query { base, cookie, ..query };
        let found = position.connection.search(query, attempt.deadline()).await;
        if !self.directory.settings.referrals {
            return found;
        }
        let found = if position.entries == 0 {
            or_reference(found)
        } else {
            found
        }?;
        self.referrals.add(&found, server, base);
        match &position.location {
            Location::Here => Ok(found),
            Location::Elsewhere(referral) => referral.check(found),
        }
    }

    /// Checks that this is a page, and not one too many, and takes the cookie for the next one.
    fn check(&self, mut found: Found, position: &mut Position) -> Result<Found, Failure> {
        position.entries += found.entries.len();
        if found.is_cut {
            return Err(Failure::SizeLimit(position.entries));
        }
        // Sent with every page (RFC 2696 §3), even the last. Without it, the listing may be incomplete.
        let cookie = found.cookie.take();
        position.cookie = cookie.ok_or(Failure::Malformed("a page has no cookie"))?;
        match self.pages >= PAGES_MAX && !position.cookie.is_empty() {
            true => Err(Failure::Malformed("the listing never ends")),
            false => Ok(found),
        }
    }
}

impl Position {
    fn first(location: Location, connection: Lease) -> Self {
        Self {
            location,
            connection,
            cookie: Vec::new(),
            entries: 0,
        }
    }
}
