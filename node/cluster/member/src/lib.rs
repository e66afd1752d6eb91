//! What makes a machine a member of a cluster: its identity, its application key, and its place among the voters.
//!
//! | Module | Responsibility |
//! |---|---|
//! | [`identity`], [`former`], [`witness`] | the files in `certificates/` that say who this node is |
//! | [`certificates`] | renews this node's certificate, and signs for members that have no application key |
//! | [`keys`], [`key_store`] | reads and stores the application key |
//! | [`join_key`], [`key_check`] | let a joining machine check itself first, and repeat a join that has failed |
//! | [`admission`] | admits joining nodes |
//! | [`membership`], [`drain`] | becomes a voter, completes replacements, and takes this node out of service |

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

pub mod admission;
pub mod certificates;
pub mod drain;
mod error;
pub mod former;
pub mod identity;
pub mod join_key;
pub mod key_check;
pub mod key_store;
pub mod keys;
pub mod membership;
mod system;
pub mod witness;

use quorate_core::{Level, Release};

pub use self::error::MemberError;
pub use self::system::{SystemClock, SystemEntropy, random};

/// The version and feature level that this node reports to the others.
pub fn release() -> Release {
    Release {
        level: Level::CURRENT,
        version: env!("CARGO_PKG_VERSION").into(),
    }
}
