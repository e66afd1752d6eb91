//! Whether a node is alive and ready, for load balancers and operators.

use serde::{Deserialize, Serialize};
use utoipa::{IntoParams, ToSchema};

/// Whether this node can verify logins now.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Readiness {
    pub ready: bool,
    /// The individual checks, if requested with `verbose`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<Check>,
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, ToSchema)]
pub struct Check {
    /// `quorum`, `state`, …
    pub name: String,
    pub ok: bool,
    /// The finding.
    pub detail: String,
    /// Duration of the check, in milliseconds.
    pub took_ms: u64,
}

/// How much detail to return.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize, IntoParams)]
#[serde(deny_unknown_fields)]
#[into_params(parameter_in = Query)]
pub struct ReadinessQuery {
    /// Present, with or without a value: return every check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verbose: Option<String>,
}
