//! The application key. No request or response contains it.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// Which application key is in use, and how far its rotation has come.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct KeyStatus {
    /// The number of the key that seals.
    pub key: u32,
    pub phase: KeyPhase,
    /// Secrets that are still sealed with a previous key.
    pub remaining: u64,
    pub nodes: Vec<NodeKey>,
}

/// A rotation goes through these in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum KeyPhase {
    /// Secrets are being sealed anew.
    Resealing,
    /// Logins that started under a previous key can still finish.
    Grace,
    /// Former keys are retired; some node has yet to delete its old log and snapshots.
    Cleaning,
    /// No rotation is in progress.
    Settled,
}

/// One node, as far as the key is concerned.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeKey {
    pub id: u64,
    pub name: String,
    /// Whether it is a replica, without which a rotation can be forced.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub replica: bool,
    pub state: NodeKeyState,
    /// The highest number among its keys; 0 if that is not known.
    pub newest: u32,
    /// Whether its log and snapshots are free of data that previous keys sealed.
    pub clean: bool,
}

/// Whether a node has the key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum NodeKeyState {
    Unsealed,
    /// Unsealed, but it cannot store a new key by itself.
    ReadOnly,
    Sealed,
    /// A replica that has missed a rotation. It needs the key file of another node.
    Outdated,
    NoAnswer,
    /// It never has the key.
    Witness,
}

/// Rotates the application key.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct RotateKey {
    /// How long logins in progress may still use the previous key; at most an hour. Default: as long as a challenge can
    /// be answered.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub grace_ms: Option<u64>,
    /// Continue without replicas that are down or sealed. They answer no logins until they are given the new key.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub force: bool,
}

/// Gives a sealed node its passphrase.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Unseal {
    /// Name or number. Default: the node that receives the request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub node: Option<String>,
    pub passphrase: Confidential,
}
