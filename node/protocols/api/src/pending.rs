//! Pending changes, which wait to be confirmed.

use serde::{Deserialize, Serialize};

/// Whether the change has to be confirmed.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct ConfirmQuery {
    /// Undo the change after this time, in milliseconds (1000 to 86400000), unless it is confirmed
    /// (`/pending-changes`). Until then no one else can change the object.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub confirm_within_ms: Option<u64>,
}

/// A change that is undone automatically unless it is confirmed in time.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PendingChange {
    pub id: String,
    /// The kind of change, as in the audit: `change_rule`.
    pub change: String,
    /// The ID of the object, `policy`, or `configuration`.
    pub object: String,
    /// The name of the object; if it was deleted, its previous name.
    pub name: String,
    /// Who made the change: the local user of the root socket, such as `uid 0`, or the ID of an API token.
    pub actor: String,
    /// When it was made, in milliseconds since 1970.
    pub changed_ms: u64,
    /// The deadline for confirming it, in milliseconds since 1970.
    pub until_ms: u64,
    /// The revision of the object after the change.
    pub revision: u64,
}
