//! Linking users again whose entry in a directory has a new unique ID.

use serde::{Deserialize, Serialize};

use crate::Role;

/// Which users to link again. Without `confirm`, the request is a preview and changes nothing.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RelinkUsers {
    /// Only these users, by name or ID. Default: all users of the directory.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub users: Vec<String>,
    /// Not these users, by name or ID.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub except: Vec<String>,
    /// The `digest` of a preview with the same `users` and `except`. Only a super admin can confirm. If a preview would
    /// now show something else, nothing is changed and the request fails with status 412.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirm: Option<String>,
}

/// The users who were linked again, or would be.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RelinkedUsers {
    /// At most 5,000 users, in the order of their names.
    pub users: Vec<RelinkedUser>,
    /// How many more users there are. The next preview shows them after these were confirmed.
    pub remaining: u64,
    /// Send it as `confirm` to link exactly these users.
    pub digest: String,
    /// Whether the users were linked; `false` in a preview.
    pub linked: bool,
}

/// A user whose entry is gone while a new entry has the same name.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RelinkedUser {
    pub id: String,
    pub name: String,
    pub role: Role,
    /// Number of the user's tokens.
    pub tokens: u32,
    pub previous: LinkedEntry,
    pub new: LinkedEntry,
    /// Whether the account of the new entry is disabled or expired.
    pub disabled_in_directory: bool,
}

/// What identifies the holder of a directory entry. A missing value is empty.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct LinkedEntry {
    pub unique_id: String,
    pub display_name: String,
    pub mail: String,
    pub mobile: String,
}

impl RelinkedUser {
    /// The previous and the new value of the display name, the email address and the mobile number, where they differ.
    /// A difference may mean that the new entry belongs to someone else.
    pub fn differences(&self) -> impl Iterator<Item = (&str, &str)> {
        let (previous, new) = (&self.previous, &self.new);
        let pairs = [
            (&*previous.display_name, &*new.display_name),
            (&*previous.mail, &*new.mail),
            (&*previous.mobile, &*new.mobile),
        ];
        pairs.into_iter().filter(|(previous, new)| previous != new)
    }
}
