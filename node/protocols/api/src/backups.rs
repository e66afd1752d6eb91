//! Backups.

use serde::{Deserialize, Serialize};

/// A file. The response is not JSON but `application/octet-stream`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Binary;

/// The scheduled backups of the responding node.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct BackupStatus {
    /// The directory that contains them.
    pub directory: String,
    /// Time of the newest verified backup, in milliseconds since 1970.
    pub last_ms: Option<u64>,
    pub last_bytes: Option<u64>,
    /// Why the last attempt failed; absent if it succeeded.
    pub failed: Option<String>,
    /// `failed` with its code and arguments.
    pub failed_message: Option<crate::CodedMessage>,
}
