//! The options for inviting a directory's new users automatically.

use clap::Args;
use quorate_api::{Directory, DirectorySettings};

use crate::options::{filled, given};

#[derive(Debug, Args)]
pub struct InvitationOptions {
    /// Email an invitation to each user who appears after the first synchronisation
    #[arg(long)]
    invite_new_users: Option<bool>,
    /// Invite only the new users in this group. Replaces the current list; repeat for more, "" for all new users
    #[arg(long, value_name = "GROUP")]
    invited_group: Vec<String>,
}

impl InvitationOptions {
    /// The request with these options.
    pub fn added_to(self, request: DirectorySettings) -> DirectorySettings {
        DirectorySettings {
            invite_new_users: self.invite_new_users,
            invited_groups: given(self.invited_group).map(filled),
            ..request
        }
    }
}

/// Who is invited automatically.
pub fn invited(directory: &Directory) -> String {
    match (directory.invite_new_users, &directory.invited_groups[..]) {
        (false, _) => "no".to_owned(),
        (true, []) => "yes".to_owned(),
        (true, groups) => format!("in {}", groups.join(", ")),
    }
}
