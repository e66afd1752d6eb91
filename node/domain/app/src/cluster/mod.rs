//! A node as a member of its cluster.
//!
//! What keeps the service running belongs here, whichever users and clients it has: reports and orders between nodes,
//! the application key, the log's time, spares, draining, isolation, detours, background jobs and expiry dates.

pub(crate) mod aad;
pub(crate) mod commit_blocker;
pub mod detours;
pub(crate) mod drain;
pub mod expiry;
pub mod isolation;
pub mod jobs;
pub(crate) mod log_time;
pub mod spares;
