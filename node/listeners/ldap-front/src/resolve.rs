//! Finds the user whom the name in a bind means.
//!
//! An application that has a directory takes every name for one of that directory's, and grants that entry's rights. So
//! no local user and no user of another directory can bind there, whatever the name.

use quorate_address::dn;
use quorate_app::detours::{Extent, Outside};
use quorate_app::name_of_entry;
use quorate_core::limits::FACT_BYTES;
use quorate_core::{Directory, DirectoryId, Failure, State, User, UserName};
use quorate_credentials::fold_name;
use quorate_directory::{FindError, Health, Person};
use tokio::time::Instant;

use crate::wire::response::LdapResult;
use crate::{FrontEnd, limits};

pub(crate) struct Resolved {
    /// The name under which the login is evaluated and recorded.
    pub name: String,
    pub entry: Option<Entry>,
    /// Why the login is rejected without a check of its password.
    pub failure: Option<Failure>,
}

/// An entry in the client's directory.
pub(crate) struct Entry {
    pub directory: DirectoryId,
    pub person: Person,
}

impl Entry {
    /// Whether the user comes from this entry, and not from an earlier one with the same name.
    pub fn is_of(&self, user: &User) -> bool {
        user.origin.as_ref().is_some_and(|origin| {
            let unique_id = self.person.unique_id.as_deref().unwrap_or_default();
            origin.directory == self.directory && (origin.unique_id.is_empty() || *origin.unique_id == *unique_id)
        })
    }
}

impl FrontEnd {
    pub(crate) async fn resolve(&self, directory: Option<DirectoryId>, typed: &str) -> Result<Resolved, LdapResult> {
        let state = self.replica.state();
        let Some(id) = directory else {
            return Ok(Resolved::new(typed.to_owned(), None));
        };
        let (directory, opened) = self.directory(id)?;
        let found = find(&state, &directory, &opened, typed).await;
        // Every name waits for this, so that the time does not show which exist.
        let may_be_at_peer = self.does_peer_reach_more(id, &opened).await;
        let person = match found.map_err(|error| self.directories.settle(&directory, &[typed], error)) {
            Ok(person) => person,
            Err(FindError::Unavailable(_)) => return Err(LdapResult::NO_DIRECTORY),
            Err(FindError::NotFound) if may_be_at_peer => return Err(LdapResult::NO_DIRECTORY),
            Err(_) => return Ok(Resolved::unknown(&directory, typed)),
        };
        let Some(name) = name_of_entry(&state, &directory, &person.name) else {
            return Ok(Resolved::unknown(&directory, &person.dn));
        };
        let is_closed = person.state.is_closed();
        let entry = Entry { directory: id, person };
        let mut resolved = Resolved::new(name.to_string(), Some(entry));
        // A remembered bind would otherwise outlive the account.
        if is_closed {
            resolved.failure = Some(Failure::DisabledInDirectory);
        }
        Ok(resolved)
    }

    /// Whether a server that a referral names is down for this node, but not for a peer. A detour then starts.
    async fn does_peer_reach_more(&self, id: DirectoryId, opened: &quorate_directory::Directory) -> bool {
        let referred = opened.status().referred;
        if !referred.iter().any(|it| matches!(it.health, Health::Down { .. })) {
            return false;
        }
        let (service, deadline) = (Outside::Directory(id), Instant::now() + limits::DIRECTORY);
        let peers = self
            .detours
            .peers_after_failure(service, (None, Extent::Part), deadline);
        !peers.await.is_ok_and(|peers| peers.is_empty())
    }
}

impl Resolved {
    fn new(name: String, entry: Option<Entry>) -> Self {
        // The start of a name that is too long could be someone else's name.
        let failure = (name.len() > FACT_BYTES).then_some(Failure::UnknownUser);
        Resolved { name, entry, failure }
    }

    fn unknown(directory: &Directory, typed: &str) -> Self {
        let bare = fold_name(typed)
            .ok()
            .filter(|name| name.domain.is_empty() && !dn::is_valid(typed));
        let name = bare.map_or_else(
            || typed.to_owned(),
            |bare| UserName::new(&directory.domain, &bare.name).to_string(),
        );
        let failure = Some(Failure::UnknownUser);
        Resolved {
            name,
            entry: None,
            failure,
        }
    }
}

async fn find(
    state: &State,
    directory: &Directory,
    opened: &quorate_directory::Directory,
    typed: &str,
) -> Result<Person, FindError> {
    let deadline = Instant::now() + limits::DIRECTORY;
    if dn::is_valid(typed) {
        return opened.find_by_dn(typed, deadline).await;
    }
    let name = fold_name(typed).map_err(|_| FindError::NotFound)?;
    let own = (name.domain.is_empty() || directory.is_called(&name.domain)).then_some(&*name.name);
    let is_address = typed.contains('@') && !name.domain.is_empty();
    let known = own.and_then(|own| state.user_by_name(&UserName::new(&directory.domain, own)));
    let spelling = known.map(|user| user.directory_name());
    let spelling = spelling.filter(|it| !it.contains(['@', '\\'])).or(own);
    let person = match is_address {
        true => opened.identify(spelling, &name.to_string(), deadline).await?,
        false => opened.find(spelling.ok_or(FindError::NotFound)?, deadline).await?,
    };
    // The directory's filter may also find users by an attribute that they can edit.
    let others = person.other_names.iter().filter(|_| is_address);
    let mut names = others.chain([&person.name]).filter_map(|listed| fold_name(listed).ok());
    let is_named = names.any(|listed| listed == name || (listed.domain.is_empty() && own == Some(&listed.name)));
    is_named.then(|| person.clone()).ok_or(FindError::NotFound)
}
