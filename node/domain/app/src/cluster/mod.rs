//! A node as a member of its cluster.
//!
//! What keeps the service running belongs here, whichever users and clients it has: the log's time, levels, spares,
//! draining, isolation, detours, background jobs, expiry dates, and the places of sealed values.

pub(crate) mod aad;
pub(crate) mod commit_blocker;
pub mod detours;
pub(crate) mod drain;
pub mod expiry;
pub mod isolation;
pub mod jobs;
pub(crate) mod levels;
pub(crate) mod log_time;
pub mod spares;
