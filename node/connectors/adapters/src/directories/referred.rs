//! Decides what it means that a name was not found while a server named in a referral could not be asked.
//!
//! It is an outage only for users who were last found through a referral. For any other name the controller's answer is
//! final, or one broken referral would keep deleted users logged in, and reveal which names exist.

use quorate_app::name_of_entry;
use quorate_core::Directory;
use quorate_credentials::fold_name;
use quorate_directory::{AuthenticateError, Denied, Failure, FindError, Unavailable};

use super::LdapDirectories;

impl LdapDirectories {
    /// Turns the error into [`FindError::NotFound`] where that is what it means. `names` are the login name and the
    /// address that were searched for.
    pub fn settle(&self, directory: &Directory, names: &[&str], error: FindError) -> FindError {
        match error {
            FindError::Unavailable(why) if self.is_unknown(directory, names, &why) => FindError::NotFound,
            other => other,
        }
    }

    /// The same for a login.
    pub(super) fn settle_login(
        &self,
        directory: &Directory,
        name: &str,
        error: AuthenticateError,
    ) -> AuthenticateError {
        match error {
            AuthenticateError::Unavailable(why) if self.is_unknown(directory, &[name], &why) => Denied::NotFound.into(),
            other => other,
        }
    }

    fn is_unknown(&self, directory: &Directory, names: &[&str], why: &Unavailable) -> bool {
        let state = self.replica.state();
        let users = names.iter().flat_map(|name| {
            let own = name_of_entry(&state, directory, name).and_then(|own| state.user_by_name(&own));
            let other = fold_name(name).ok().and_then(|other| state.user_by_other_name(&other));
            own.into_iter().chain(other)
        });
        let mut origins = users.filter_map(|user| user.origin.as_ref());
        is_incomplete(why) && !origins.any(|origin| origin.directory == directory.id && origin.is_referred)
    }
}

/// Whether the controller has answered, and only a referral has failed.
pub(super) fn is_incomplete(why: &Unavailable) -> bool {
    matches!(why, Unavailable::Refused(_, Failure::NotFoundSoFar(_)))
}
