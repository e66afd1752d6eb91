//! Finds the user whom a second-factor-only client names.
//!
//! The client has checked the password of the entry that has the name now, so the directory is asked before the request
//! is bound to a user. Whether that user may log in is left to the login.

use std::sync::Arc;

use quorate_core::{Client, State, User, UserId};
use quorate_credentials::fold_name;
use tokio::time::Instant;

use crate::authenticate::{Authenticator, Silence};
use crate::limits;
use crate::users::directory_user::{Identified, directory_of, identify, sync_person};
use crate::users::names::{is_address, name_at, user_by_own_name, user_named, with_default_domain};

impl Authenticator {
    /// The user with this name or principal name. An email address is not enough: a user who can edit their own could
    /// then answer for someone else.
    pub(crate) async fn named_user(&self, client: &Client, name: &str) -> Result<Option<UserId>, Silence> {
        let (state, deadline) = (self.deps.state(), Instant::now() + limits::LOGIN_DEADLINE);
        if let Some(user) = stored_user(&state, client, name)
            && let Some(directory) = directory_of(&state, user)
        {
            self.read_account(&state, directory, user, deadline).await?;
        }
        let state = self.deps.state();
        if stored_user(&state, client, name).is_none() {
            self.store_named(&state, client, name, deadline).await?;
        }
        let state = self.deps.state();
        Ok(stored_user(&state, client, name).map(|user| user.id))
    }

    /// Creates or updates the user whose entry has this name, if there is one.
    async fn store_named(&self, state: &State, client: &Client, typed: &str, deadline: Instant) -> Result<(), Silence> {
        let Ok(name) = fold_name(typed).map(|name| name_at(state, client, name)) else {
            return Ok(());
        };
        let (directory, person) = match self.find_newcomer(state, &name, typed, deadline).await? {
            Some(found) => found,
            None if !is_address(typed) => return Ok(()),
            None => match identify(state, &*self.deps.directories, &name, deadline).await {
                Identified::Person(directory, person) => (directory, *person),
                Identified::Busy => return Err(Silence::Directory),
                Identified::User(_) | Identified::Unknown => return Ok(()),
            },
        };
        let suspended = person.suspended();
        match sync_person(state, &self.deps.keys, &*self.deps.entropy, &directory, person) {
            Ok(sync) => self.store(state, &directory, sync, suspended, deadline).await.map(drop),
            Err(_) => Ok(()),
        }
    }
}

fn stored_user<'a>(state: &'a State, client: &Client, name: &str) -> Option<&'a Arc<User>> {
    let by_principal_name =
        || user_named(state, name).filter(|user| user.attribute("upn").iter().any(|it| it.eq_ignore_ascii_case(name)));
    user_by_own_name(state, &with_default_domain(state, client.id, name)).or_else(by_principal_name)
}
