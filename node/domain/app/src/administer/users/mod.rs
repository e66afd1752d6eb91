//! Users: their accounts, passwords, PINs and trusted browsers, both local and in a directory.

mod accounts;
mod devices;
mod ends;
mod in_directory;
#[cfg(test)]
mod in_directory_tests;
mod invitation_address;
pub(super) mod local_attributes;
mod own_password;
#[cfg(test)]
mod password_tests;
mod pins;
mod radius_sessions;
mod sessions;

use std::sync::Arc;

pub use self::accounts::{NewUser, UserChange};
pub use self::own_password::OwnPasswordChange;
pub use self::radius_sessions::RadiusSessionFilter;
use super::{ChangeOptions, Submitter, Tokens};
use crate::ports::hash_queue::HashQueue;
use crate::ports::{Deps, Directories};
use crate::users::directory_passwords::DirectoryPasswords;

/// Users with their passwords, PINs and trusted browsers.
#[derive(Clone)]
pub struct Users {
    submitter: Arc<Submitter>,
    tokens: Tokens,
    hashes: Arc<HashQueue>,
    directories: Arc<dyn Directories>,
    directory_passwords: DirectoryPasswords,
}

impl Users {
    /// Sends the notices of changed passwords and factors, while this node leads. Never returns.
    pub async fn send_notices(self) {
        self.submitter.courier.clone().send_notices().await;
    }

    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>, tokens: &Tokens) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            tokens: tokens.clone(),
            hashes: Arc::clone(&deps.hashes),
            directories: Arc::clone(&deps.directories),
            directory_passwords: DirectoryPasswords::new(deps),
        }
    }

    /// A copy that makes its changes with these options.
    #[must_use]
    pub fn with_options(&self, options: ChangeOptions) -> Self {
        Self {
            submitter: Arc::new(self.submitter.with_options(options)),
            ..self.clone()
        }
    }
}
