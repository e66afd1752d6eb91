//! Whether a node is alive and ready, for load balancers and operators.

use serde::{Deserialize, Serialize};

/// Whether this node can verify logins now.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Readiness {
    pub ready: bool,
    /// The individual checks, if requested with `verbose`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub checks: Vec<Check>,
}

/// Whether this node serves any logins now. It does if one of the two fields is true.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Serving {
    /// It has a quorum, and serves all clients.
    pub ready: bool,
    /// It serves only the clients that allow isolation.
    pub isolated: bool,
}

/// The result of a check.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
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
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct ReadinessQuery {
    /// Present, with or without a value: return every check.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub verbose: Option<String>,
}
