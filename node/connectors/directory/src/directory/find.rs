//! Finding one person by name.

use tokio::time::Instant;

use super::{
    Directory, SearchSettings, Unavailable, lockout,
    referral::{self, Location, Referrals},
};
use crate::{
    attempt::Attempt,
    clock,
    connection::{Connection, Entry, Query},
    controller::Lease,
    failure::Failure,
    limits::{NAME_BYTES_MAX, PERSON_ENTRIES_MAX},
    person::Person,
};

/// Why no person was found.
#[derive(Debug, Clone, thiserror::Error)]
pub enum FindError {
    /// No such user, or the user does not match the member filter.
    #[error("no such user")]
    NotFound,
    /// Several entries match.
    #[error("more than one entry matches that name")]
    Ambiguous,
    /// An entry matches, but lacks the attribute with the login name.
    #[error("{dn} has no attribute {attribute}")]
    NoName {
        /// The entry.
        dn: String,
        /// The attribute.
        attribute: String,
    },
    /// The directory did not answer.
    #[error(transparent)]
    Unavailable(#[from] Unavailable),
}

/// Result of a search for one name.
pub(crate) enum Matches {
    One {
        entry: Box<Entry>,
        location: Location,
        /// See [`Hit::missed`].
        missed: Option<Failure>,
    },
    None,
    Several,
}

/// The person that was found, and where.
pub(crate) struct Hit {
    pub(crate) person: Person,
    pub(crate) entry: Entry,
    pub(crate) location: Location,
    /// The failure of a server whose entry with this name would come first.
    missed: Option<Failure>,
}

impl Hit {
    /// The connection on which the entry is changed: `service`, or one to the server that has it. An entry that may be
    /// a namesake of the intended one is not changed.
    pub(super) async fn for_change(&self, service: Lease, attempt: &Attempt) -> Result<Lease, Failure> {
        if let Some(failure) = &self.missed {
            return Err(failure.clone());
        }
        Ok(self.location.service_elsewhere(attempt).await?.unwrap_or(service))
    }
}

/// Where a person's groups may come from.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum GroupSource {
    Cache,
    Directory,
}

impl Directory {
    /// Finds a person by login name, with groups.
    ///
    /// # Errors
    /// [`FindError`].
    pub async fn find(&self, name: &str, deadline: Instant) -> Result<Person, FindError> {
        self.read_person(name, GroupSource::Cache, deadline).await
    }

    /// Like [`Directory::find`], but reads the groups even if they are cached.
    ///
    /// # Errors
    /// [`FindError`].
    pub async fn find_uncached(&self, name: &str, deadline: Instant) -> Result<Person, FindError> {
        self.read_person(name, GroupSource::Directory, deadline).await
    }

    pub(crate) async fn find_at(&self, attempt: Attempt, name: &str) -> Result<Result<Person, FindError>, Failure> {
        self.read_person_at(attempt, &self.settings.filter_for(name), GroupSource::Cache)
            .await
    }

    async fn read_person(&self, name: &str, source: GroupSource, deadline: Instant) -> Result<Person, FindError> {
        if !is_name(name) {
            return Err(FindError::NotFound);
        }
        let filter = self.settings.filter_for(name);
        self.endpoints
            .run(deadline, |attempt| {
                Box::pin(self.read_person_at(attempt, &filter, source))
            })
            .await?
    }

    pub(super) async fn read_person_at(
        &self,
        attempt: Attempt,
        filter: &str,
        source: GroupSource,
    ) -> Result<Result<Person, FindError>, Failure> {
        let mut connection = attempt.service().await?;
        let mut hit = match self.seek_by(&mut connection, &attempt, filter, &[]).await? {
            Ok(hit) => hit,
            Err(error) => return Ok(Err(error)),
        };
        if hit.person.state.is_locked && lockout::has_ended(&hit, &mut connection, &attempt).await {
            hit.person.state.is_locked = false;
        }
        // The search for the lock's duration is allowed to time out, but its connection cannot be used again.
        if !connection.is_fit() {
            connection = attempt.service().await?;
        }
        if source == GroupSource::Directory {
            self.group_cache.forget(&hit.person.cache_key());
        }
        self.with_groups(hit, &mut connection, &attempt).await.map(Ok)
    }

    /// Finds a person by login name, without groups.
    pub(super) async fn seek(
        &self,
        connection: &mut Connection,
        attempt: &Attempt,
        name: &str,
    ) -> Result<Result<Hit, FindError>, Failure> {
        self.seek_by(connection, attempt, &self.settings.filter_for(name), &[])
            .await
    }

    /// Finds the one person who matches a filter, without groups. The entry has the attributes in `also` too.
    pub(super) async fn seek_by(
        &self,
        connection: &mut Connection,
        attempt: &Attempt,
        filter: &str,
        also: &[&str],
    ) -> Result<Result<Hit, FindError>, Failure> {
        let read = |entry: &Entry| self.settings.person(entry, clock::now_s());
        self.seek_as(connection, attempt, filter, also, read).await
    }

    /// The same for an entry that `read` turns into a person.
    pub(super) async fn seek_as(
        &self,
        connection: &mut Connection,
        attempt: &Attempt,
        filter: &str,
        also: &[&str],
        read: impl FnOnce(&Entry) -> Option<Person>,
    ) -> Result<Result<Hit, FindError>, Failure> {
        let (entry, location, missed) = match search(&self.settings, connection, attempt, filter, also).await? {
            Matches::One {
                entry,
                location,
                missed,
            } => (*entry, location, missed),
            Matches::None => return Ok(Err(FindError::NotFound)),
            Matches::Several => return Ok(Err(FindError::Ambiguous)),
        };
        // Never bind with an empty DN: a controller would treat it as anonymous, and everybody could log in.
        if entry.dn.is_empty() {
            return Ok(Err(FindError::NotFound));
        }
        Ok(match read(&entry).inspect(|person| self.unreadable.note(person)) {
            Some(person) => Ok(Hit {
                person: Person {
                    is_referred: matches!(location, Location::Elsewhere(_)),
                    may_have_namesake: missed.is_some(),
                    ..person
                },
                missed,
                entry,
                location,
            }),
            None => Err(FindError::NoName {
                dn: entry.dn,
                attribute: self.settings.attributes.name.clone(),
            }),
        })
    }
}

/// Whether anybody can have this name at all.
pub(super) fn is_name(name: &str) -> bool {
    !name.trim().is_empty() && name.len() <= NAME_BYTES_MAX
}

/// Parameters of a search, the same on every server.
pub(super) struct Search<'a> {
    base: &'a str,
    filter: &'a str,
    attributes: &'a [&'a str],
}

impl Search<'_> {
    pub(super) fn query(&self) -> Query<'_> {
        Query::subtree(self.base, self.filter, self.attributes, PERSON_ENTRIES_MAX)
    }
}

/// The entry that matches the filter: here or, if referrals are followed, on another server.
async fn search(
    settings: &SearchSettings,
    connection: &mut Connection,
    attempt: &Attempt,
    filter: &str,
    also: &[&str],
) -> Result<Matches, Failure> {
    let mut attributes = settings.wanted();
    attributes.retain(|usual| !also.iter().any(|name| name.eq_ignore_ascii_case(usual)));
    attributes.extend(also);
    let search = Search {
        base: &settings.base,
        filter,
        attributes: &attributes,
    };
    let found = connection.search(search.query(), attempt.soon()).await;
    let found = if settings.referrals {
        referral::or_reference(found)
    } else {
        found
    }?;
    if found.entries.is_empty() && settings.referrals {
        let mut referrals = Referrals::default();
        referrals.add(&found, attempt.controller(), search.base);
        return Box::pin(referral::follow(attempt, referrals, &search)).await;
    }
    Ok(Matches::among(found.entries, Location::Here, None))
}

impl Matches {
    pub(super) fn among(entries: Vec<Entry>, location: Location, missed: Option<Failure>) -> Self {
        let mut entries = entries.into_iter();
        match (entries.next(), entries.next()) {
            (Some(entry), None) => Self::One {
                entry: Box::new(entry),
                location,
                missed,
            },
            (None, _) => Self::None,
            (Some(_), Some(_)) => Self::Several,
        }
    }
}
