//! Changes to many clients, which are planned and applied like a configuration.

use serde::{Deserialize, Serialize};

use crate::ClientSettings;

/// Clients to create, or a change to existing ones. At most 1,000 clients; all changes are made, or none.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ClientBatch {
    /// New clients. If a name exists, its client is left unchanged. Mistakes have paths such as `client[2].secret`.
    #[serde(default)]
    pub create: Vec<ClientSettings>,
    /// IDs or names of the clients to change. Those of the console, portals and password resets are left unchanged.
    #[serde(default)]
    pub clients: Vec<String>,
    /// Also change all clients that have this label.
    pub with_label: Option<String>,
    #[serde(default, deserialize_with = "crate::lists::entries")]
    pub add_labels: Vec<String>,
    #[serde(default, deserialize_with = "crate::lists::entries")]
    pub remove_labels: Vec<String>,
    /// ID or name of their new application.
    pub application: Option<String>,
    /// Replaces their required groups; empty: all users.
    pub required_groups: Option<Vec<String>>,
    pub enabled: Option<bool>,
    /// Delete them instead of changing them.
    #[serde(default)]
    pub delete: bool,
}

/// A batch to apply.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ApplyClientBatch {
    pub batch: ClientBatch,
    /// The `id` of the plan that was reviewed. The request is refused if the plan is now a different one.
    pub plan: String,
    /// Apply the plan even if it locks out users.
    #[serde(default)]
    pub allow_lockout: bool,
}
