//! The whole configuration as one document, and the plan for applying such a document.

use serde::{Deserialize, Serialize};
use serde_json::{Map, Value, json};

use crate::{CodedMessage, Confidential, FieldProblem, Lockouts, PendingChange};

/// The configuration by section. A section is an object, such as `policy`, or a list of named objects, such as `client`.
/// Their fields are those of the requests that change them. `{"stored": true}` stands for a secret that the cluster has.
// There is no `Debug`, because a request can contain secrets.
#[derive(Clone, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[cfg_attr(test, schema(value_type = Object))]
pub struct Configuration(pub Map<String, Value>);

/// What a [`Configuration`] has in place of a secret.
pub fn stored_secret() -> Value {
    json!({"stored": true})
}

/// A configuration to compare with that of the cluster.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PlanConfiguration {
    pub configuration: Configuration,
    /// Delete the objects that the configuration does not list.
    #[serde(default)]
    pub prune: bool,
}

/// A configuration to apply, all or nothing.
#[derive(Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ApplyConfiguration {
    pub configuration: Configuration,
    /// Delete the objects that the configuration does not list.
    #[serde(default)]
    pub prune: bool,
    /// The `id` of the plan that was reviewed. The request is refused if the plan is now a different one.
    pub plan: String,
    /// Apply the plan even if it locks out users.
    #[serde(default)]
    pub allow_lockout: bool,
}

/// What applying a configuration does.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ConfigurationPlan {
    /// Empty if there are mistakes.
    pub id: String,
    /// Each has a path such as `client[2].networks[0]`. If there are any, the rest of the plan is empty.
    pub mistakes: Vec<FieldProblem>,
    pub changes: Vec<PlannedChange>,
    /// The objects that stay although the configuration does not list them, and that `prune` would delete.
    pub unlisted: Vec<ConfigurationEntry>,
    /// The effect on users. Absent if nothing changes.
    pub effect: Option<Lockouts>,
    /// Lockouts that do not need `allow_lockout`, such as those from a disabled message gateway. `effect` then names no
    /// users, because scripts stop if it does.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lockout_warning: Option<Lockouts>,
    /// What is valid, but may not be intended.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<PlanWarning>,
}

/// A warning about some clients of a plan.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PlanWarning {
    pub message: CodedMessage,
    /// Their names.
    pub clients: Vec<String>,
}

/// An object or a group of settings in a configuration.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ConfigurationEntry {
    pub section: String,
    /// Empty if the section is not a list.
    pub name: String,
}

impl std::fmt::Display for ConfigurationEntry {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        match self.name.as_str() {
            "" => f.write_str(&self.section),
            name => write!(f, "{} {name:?}", self.section),
        }
    }
}

/// What a plan does to one entry.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PlannedChange {
    pub action: PlannedAction,
    pub entry: ConfigurationEntry,
    pub settings: Vec<PlannedSetting>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum PlannedAction {
    Create,
    Change,
    Delete,
}

/// A setting that a plan changes. A secret that is replaced has `{"stored": true}` as both values.
#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PlannedSetting {
    /// Its path in the entry, such as `radius.methods`.
    pub setting: String,
    /// Null if it is not set.
    pub old: Value,
    /// Null if it will not be set.
    pub new: Value,
}

/// The result of applying a configuration.
#[derive(Clone, Debug, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AppliedConfiguration {
    /// The secrets that were generated for new objects. They are shown only this once.
    pub secrets: Vec<GeneratedSecret>,
    /// Present if the changes have to be confirmed.
    pub pending: Option<PendingChange>,
}

#[derive(Clone, Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct GeneratedSecret {
    pub entry: ConfigurationEntry,
    pub secret: Confidential,
}
