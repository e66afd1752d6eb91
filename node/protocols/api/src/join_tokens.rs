//! Join tokens, with which new nodes join the cluster.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// A join token. Its secret is shown only when it is created.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct JoinToken {
    /// `j-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "j-00c0ffee00c0ffee"))]
    pub id: String,
    pub expires_ms: u64,
    /// The node that joined with it, if any. A join token can be used once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub spent_by: Option<u64>,
}

/// A join token to create.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CreateJoinToken {
    /// How long it is valid, in seconds, at most 604,800 (one week). Default: one hour.
    pub lifetime_s: Option<u64>,
    /// The `HOST:PORT` that the new node should connect to. Default: this node's cluster address.
    pub address: Option<String>,
    /// Whether it admits only a witness, which does not get the application key.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub witness: bool,
}

/// A new join token. Its secret is shown **only in this response**.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct CreatedJoinToken {
    pub join_token: JoinToken,
    /// The token itself.
    pub token: Confidential,
    /// The complete command for the new machine: `quorate join HOST:PORT --token …`.
    pub command: Confidential,
}
