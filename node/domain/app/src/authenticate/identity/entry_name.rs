//! Logins for one particular entry of a directory, such as LDAP binds. A namesake from elsewhere must not stand in.

use quorate_core::{Directory, State, UserName};

use crate::users::directory_user::user_name;

/// The user name under which the entry with this login name logs in. `None` if that name would lead to a local user, or
/// to a user of another directory.
#[must_use]
pub fn name_of_entry(state: &State, directory: &Directory, login_name: &str) -> Option<UserName> {
    let (name, _) = user_name(state, directory, login_name).ok()?;
    let user = state.user_by_name(&name);
    let is_own = user.is_none_or(|user| user.origin.as_ref().is_some_and(|it| it.directory == directory.id));
    (is_own && state.meant(&name) == name).then_some(name)
}
