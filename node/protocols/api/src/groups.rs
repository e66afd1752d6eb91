//! Groups of users.

use serde::{Deserialize, Serialize};

/// A group that a user is in, or that the configuration names. Groups with the same name count as one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Group {
    pub name: String,
    /// The number of members, including disabled ones.
    pub members: u64,
    /// Whether some members were added in Quorate.
    pub local: bool,
    /// The names of the directories from which it has members.
    pub directories: Vec<String>,
}
