//! How long to wait: [`Backoff`] for retries, [`Bucket`] and [`Buckets`] for rate limits, and [`Health`] for outside
//! servers, with [`PasswordHealth`] for our account there and [`Backlog`] for the messages that wait for them.
//!
//! The crate is pure: time and random numbers are arguments. For retries and rate limits, each caller keeps its numbers
//! in its own `limits` module.

#![forbid(unsafe_code)]
#![warn(missing_docs)]

mod backlog;
mod backoff;
mod bucket;
mod buckets;
mod health;
mod limits;
mod password;
mod service;

pub use backlog::Backlog;
pub use backoff::{Backoff, jittered};
pub use bucket::{Bucket, Rate};
pub use buckets::Buckets;
pub use health::{Fault, Health, Outage};
pub use limits::LONGEST_PAUSE;
pub use password::{PasswordHealth, REFERRED};
pub use service::ServiceKind;
