//! Names in the configuration whose directory entries have changed.

use serde::{Deserialize, Serialize};

use crate::CodedMessage;

/// The names that an administrator should know about.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DirectoryReferences {
    /// The first 200 of each directory, starting with the most urgent.
    pub references: Vec<DirectoryReference>,
}

/// One name in one configured object, and what has happened to its entries in one directory.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DirectoryReference {
    /// The kind and the name of the object, such as `rule keep-out`.
    pub object: String,
    /// The ID of the object.
    pub object_id: String,
    /// The name as it is configured.
    pub name: String,
    /// The ID of the directory.
    pub directory: String,
    /// `replaced`, `gone`, `changed`, `emptied`, `missing`, `no_unique_id`, or `moved`, which needs no action.
    pub status: String,
    /// What has happened, in English.
    pub said: String,
    /// The same with its code.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub said_message: Option<CodedMessage>,
    /// Confirms exactly this change. Absent if there is nothing to confirm.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub digest: Option<String>,
}

/// Binds a name to the entries that have it now. This needs the permission to change its object.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ConfirmReference {
    /// The digest of a listed reference.
    pub digest: String,
}
