//! Counts of logins by hour and of users by month, and the last logins of users, tokens and configured objects.
//!
//! ```text
//!   audit ──► Follower ──► Tally ──► Store (sled) ──► Statistics ──► web
//!             (segments)   (pure)                     (port of app)
//! ```
//!
//! Everything here is derived from the replicated audit, so every node counts for itself and comes to the same counts,
//! and no login waits for it. Counts stay for two years, even if the retention rule deletes the audit records earlier.
//!
//! sled is never the only copy of a record that still exists. It survives a crash, but neither every power loss nor
//! damaged files, and may even panic over those. So an existing store is checked by a process of its own before a node
//! opens it ([`examine()`]), and whatever is wrong with it, it is removed and made again from the audit.
//!
//! Caveat: a store that is made again has no counts of records that were deleted before.
#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod active;
mod examine;
mod follower;
pub mod limits;
mod statistics;
mod store;
mod tally;
#[cfg(test)]
mod tests;

pub use examine::{Examiner, INCONCLUSIVE, examine};
pub use follower::Follower;
pub use statistics::Statistics;
pub use store::{Unusable, allocate_unused_tables};
