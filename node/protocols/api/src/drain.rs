//! Taking one node out of service.

use serde::{Deserialize, Serialize};

/// The drain of the node that answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DrainStatus {
    /// The node's ID.
    pub node: u64,
    pub stage: DrainStage,
}

/// How far a drain is. In every stage, the node answers the logins that reach it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum DrainStage {
    /// In service.
    Serving,
    /// Not ready, and waiting for balancers to notice.
    Waiting,
    /// Handing over leadership, if it leads.
    HandingOver,
    /// Finishing the logins in progress.
    Finishing,
    /// It can be stopped.
    Drained,
    /// In service again, because no other voter took over leadership.
    NoSuccessor,
    /// The process is ending.
    Stopping,
}
