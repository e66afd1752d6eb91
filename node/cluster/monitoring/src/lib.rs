//! Tells operators how a node is doing. It only observes: no login depends on this crate.
//!
//! | Module | Responsibility |
//! |---|---|
//! | [`alerting`] | evaluates the alert rules, and sends the alerts |
//! | [`syslog`] | exports the audit log to syslog servers |
//! | [`metrics`] | Prometheus metrics of consensus, state and process |
//! | [`certificates`] | when the certificates in this node's files expire |
//! | [`resilience`] | the metrics of how many failures the cluster survives |
//! | [`services`] | the one list of outside services and their health |
//! | [`destination`] | the configured servers, whose names are kept resolved |
//! | [`external`] | the health of directories and message gateways |
//! | [`onsets`] | when each problem started |
//! | [`report`] | the summary that the console and other nodes receive |
//!
//! `quorate-alerts` has the rules and the protocols, and knows nothing of a node.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

pub mod alerting;
pub mod certificates;
pub mod destination;
pub mod external;
pub mod metrics;
pub mod onsets;
mod pressure;
pub mod report;
pub mod resilience;
pub mod services;
pub mod syslog;

/// Why monitoring cannot start, or cannot apply new settings.
#[derive(Debug, thiserror::Error)]
pub enum MonitoringError {
    /// A syslog server or a webhook cannot be used as configured.
    #[error("{0}")]
    Settings(String),
    #[error(transparent)]
    Metrics(#[from] prometheus::Error),
}

/// Whether a member is a replica. One that is being demoted counts as a voter while it has a vote.
fn is_replica(status: &quorate_raft::RaftStatus, state: &quorate_core::State, id: u64) -> bool {
    state.is_replica(quorate_core::NodeId(id)) && !status.voters.contains(&id)
}
