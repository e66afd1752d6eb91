//! The groups of everyone in a listing.
//!
//! A person's direct groups cost one indexed search. What lies above a group is looked up as in a login, but only once
//! for the whole listing. The groups of a person from a referral are looked up entirely as in a login.

use std::{collections::HashMap, sync::Arc};

use parking_lot::Mutex;
use quorate_address::dn;
use tokio::time::Instant;

use super::{
    Directory, Unavailable,
    groups::{Member, Walk, member},
    referral::Location,
};
use crate::{
    active_directory,
    attempt::Attempt,
    connection::{Connection, Entry},
    failure::Failure,
    group_cache,
    limits::{LISTED_GROUPS_TIMEOUT, LISTING_GROUPS_KEPT, LISTING_WIDTH},
    person::Person,
    settings::{Groups, Kind},
};

/// Active Directory's list of an entry's direct groups.
pub(super) const MEMBER_OF: &str = "memberOf";

/// What a listing has found out about groups so far.
pub(super) struct ListedGroups<'a> {
    directory: &'a Directory,
    settings: &'a Groups,
    /// The groups that membership of a group leads to, by the group's name, or the SID of a primary group,
    /// and by whether it is excluded.
    above: Mutex<HashMap<(String, bool), Arc<group_cache::Groups>>>,
}

impl<'a> ListedGroups<'a> {
    /// `None` if groups are not used.
    pub(super) fn of(directory: &'a Directory) -> Option<Self> {
        Some(Self {
            directory,
            settings: directory.settings.groups.as_ref()?,
            above: Mutex::default(),
        })
    }

    /// Adds the groups to the people of one page.
    pub(super) async fn add_to(&self, page: &mut [(&Entry, Person)], location: &Location) -> Result<(), Unavailable> {
        let shares = page.chunks_mut(page.len().div_ceil(LISTING_WIDTH).max(1));
        futures_util::future::try_join_all(shares.map(|share| self.add_in_turn(share, location))).await?;
        Ok(())
    }

    async fn add_in_turn(&self, people: &mut [(&Entry, Person)], location: &Location) -> Result<(), Unavailable> {
        for (entry, person) in people {
            let deadline = Instant::now() + LISTED_GROUPS_TIMEOUT;
            let member = Member {
                entry,
                value: member(person, self.settings),
                location,
            };
            let endpoints = &self.directory.endpoints;
            let found = endpoints.run(deadline, |attempt| Box::pin(self.find(attempt, &member)));
            found.await?.give_to(person);
        }
        Ok(())
    }

    async fn find(&self, attempt: Attempt, member: &Member<'_>) -> Result<group_cache::Groups, Failure> {
        let (mut connection, directory) = (attempt.service().await?, &self.directory.settings);
        // The short cut needs memberOf, which a domain usually hides together with the state of the account.
        let is_hidden =
            directory.kind == Kind::ActiveDirectory && !active_directory::unreadable(member.entry).is_empty();
        match member.location {
            Location::Here if !is_hidden => {
                let found = self.find_here(member, &mut connection, &attempt.part()).await;
                found.map_err(Failure::of_groups)
            }
            Location::Here | Location::Elsewhere(_) => {
                member.groups(directory, self.settings, &mut connection, &attempt).await
            }
        }
    }

    async fn find_here(
        &self,
        member: &Member<'_>,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<group_cache::Groups, Failure> {
        let (mut walk, entry) = (self.walk(), member.entry);
        let mut direct = walk.direct(member.value.clone(), connection, attempt).await?;
        if self.directory.settings.kind == Kind::ActiveDirectory {
            // Nesting can lead through groups outside the base, which the search has not returned.
            if self.settings.member_attribute.eq_ignore_ascii_case("member") {
                direct.extend(entry.texts(MEMBER_OF).map(str::to_owned));
            }
            if let Some(sid) = active_directory::primary_group(entry) {
                walk.include(&*self.above(Start::Primary(sid), connection, attempt).await?);
            }
        }
        if walk.is_nested() {
            for group in direct {
                walk.include(&*self.above(Start::Group(group), connection, attempt).await?);
            }
            for name in std::mem::take(&mut walk.excluded) {
                walk.include(&*self.above(Start::Excluded(name), connection, attempt).await?);
            }
        }
        Ok(walk.finish())
    }

    async fn above(
        &self,
        start: Start,
        connection: &mut Connection,
        attempt: &Attempt,
    ) -> Result<Arc<group_cache::Groups>, Failure> {
        let (Start::Group(name) | Start::Excluded(name) | Start::Primary(name)) = &start;
        let key = (dn::spelling(name), matches!(start, Start::Excluded(_)));
        if let Some(known) = self.above.lock().get(&key) {
            return Ok(known.clone());
        }
        let mut walk = self.walk();
        let first = match start {
            Start::Group(dn) => Some(dn),
            Start::Excluded(dn) => {
                walk.excluded.push(dn);
                None
            }
            Start::Primary(sid) => walk.primary(&sid, connection, attempt).await?,
        };
        if walk.is_nested() {
            walk.upwards(Vec::from_iter(first), connection, attempt).await?;
        }
        let (found, mut above) = (Arc::new(walk.finish()), self.above.lock());
        if above.len() >= LISTING_GROUPS_KEPT {
            above.clear();
        }
        above.insert(key, found.clone());
        Ok(found)
    }

    fn walk(&self) -> Walk<'a> {
        Walk::new(&self.directory.settings, self.settings)
    }
}

/// Where a walk starts.
enum Start {
    /// The distinguished name of a group.
    Group(String),
    /// One of [`Walk::excluded`].
    Excluded(String),
    /// The search base that names a primary group by its SID.
    Primary(String),
}
