//! Finds out whom the outer name of an EAP login means. The plan then rejects the name of another user, but only after
//! everything was proven.
//!
//! Directories are asked too, because a device may grant rights to the name of a user who has never logged in here. If
//! one of them does not answer, neither does this node. The usual outer names need no directory.

use std::sync::Arc;

use quorate_core::plan::Refused;
use quorate_core::{Directory, Level, NameOwner, OuterName, State, Station, UserName, login};
use quorate_credentials::fold_name;
use tokio::time::Instant;

use crate::authenticate::{Authenticator, Login, Silence, name_of_entry};
use crate::limits;
use crate::ports::{Claim, DirectoryRefused};
use crate::users::names::{is_address, name_at, user_named_at};

/// The name that hides a user's identity (RFC 7542 §2.4).
const ANONYMOUS: &str = "anonymous";

impl Login {
    pub(in crate::authenticate) fn outer_name(&self) -> Option<&OuterName> {
        self.request.network.as_ref()?.outer_name.as_ref()
    }
}

impl Authenticator {
    /// Runs once the login has its user's own name.
    pub(in crate::authenticate) async fn look_up_outer_name(&self, login: &mut Login) -> Result<(), Silence> {
        let state = self.deps.state();
        let is_wanted = state.level() >= Level::FOURTH && login.ruled_out.is_none();
        let names = login.outer_name().zip(login.request.user.as_ref());
        let Some((outer, own)) = names.filter(|_| is_wanted) else {
            return Ok(());
        };
        // A device may read a name only up to a NUL.
        let typed = outer.name.split('\0').next().unwrap_or_default();
        let owner = self.owner_of(&state, login, typed, &state.meant(own)).await?;
        if let Some(outer) = login.request.network.as_mut().and_then(|it| it.outer_name.as_mut()) {
            outer.owner = owner;
        }
        Ok(())
    }

    async fn owner_of(&self, state: &State, login: &Login, typed: &str, own: &UserName) -> Result<NameOwner, Silence> {
        let Ok(name) = fold_name(typed).map(|name| name_at(state, &login.client, name)) else {
            return Ok(NameOwner::NoUser);
        };
        let meant = state.meant(&name);
        if meant == *own {
            return Ok(NameOwner::SameUser);
        }
        if &*name.name == ANONYMOUS {
            return Ok(NameOwner::NoUser);
        }
        let stored =
            user_named_at(state, &login.client, typed).map_or(NameOwner::NoUser, |user| owner(Some(&user.name), own));
        if matches!(Station::read(typed.as_bytes()), Station::Address(_) | Station::Mac) {
            return Ok(stored);
        }
        let mut owners = vec![stored];
        for directory in state.directories().filter(|it| it.enabled) {
            let is_own_domain = state
                .directory_of_domain(&meant.domain)
                .is_some_and(|it| it.id == directory.id);
            let address = (is_address(typed) && state.may_name(directory.id, &name.domain)).then_some(&name);
            if !is_own_domain && address.is_none() {
                continue;
            }
            let claim = self.claim(state, login, directory, is_own_domain.then_some(&*meant.name), address);
            owners.push(match claim.await? {
                Some(Claim::Person(person)) => owner(name_of_entry(state, directory, &person.name).as_ref(), own),
                Some(Claim::Unusable) => NameOwner::OtherUser,
                Some(Claim::None) => NameOwner::NoUser,
                // As for the name that is authenticated, what is stored counts during an outage.
                None if stored != NameOwner::NoUser => stored,
                None => return Err(Silence::Directory),
            });
        }
        let mut strictest = [NameOwner::OtherUser, NameOwner::SameUser].into_iter();
        Ok(strictest.find(|it| owners.contains(it)).unwrap_or(NameOwner::NoUser))
    }

    /// Who in the directory has this login name or address. `None` if the directory is down.
    async fn claim(
        &self,
        state: &State,
        login: &Login,
        directory: &Arc<Directory>,
        name: Option<&str>,
        address: Option<&UserName>,
    ) -> Result<Option<Claim>, Silence> {
        let plan = login::plan_for(state, &login.request, None);
        if plan.is_none_or(|plan| plan.refused() == Some(Refused::NetworkBlocked)) {
            return Ok(Some(Claim::Unusable));
        }
        if !self.may_guess_at_directory(login) {
            return Err(Silence::Directory);
        }
        let directories = &self.deps.directories;
        let deadline = login.deadline.min(Instant::now() + limits::DIRECTORY_LOOKUP);
        let claim = match address {
            Some(address) => {
                directories
                    .identify(directory, name, &address.to_string(), deadline)
                    .await
            }
            None => {
                let found = directories.find(directory, name.unwrap_or_default(), deadline).await;
                found.map(|person| Claim::Person(Box::new(person)))
            }
        };
        match claim {
            Ok(claim) => Ok(Some(claim)),
            Err(DirectoryRefused::NotFound) => Ok(Some(Claim::None)),
            Err(DirectoryRefused::Wrong | DirectoryRefused::Account(_)) => Ok(Some(Claim::Unusable)),
            Err(DirectoryRefused::Down(_)) => Ok(None),
            Err(DirectoryRefused::Unavailable(_)) => Err(Silence::Directory),
        }
    }
}

fn owner(found: Option<&UserName>, own: &UserName) -> NameOwner {
    match found == Some(own) {
        true => NameOwner::SameUser,
        false => NameOwner::OtherUser,
    }
}
