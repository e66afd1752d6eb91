//! How long to wait: [`Backoff`] for retries, and [`Bucket`] and [`Buckets`] for rate limits.
//!
//! The crate is pure: time and random numbers are arguments. Each caller keeps its numbers in its own `limits` module.

#![forbid(unsafe_code)]
#![warn(missing_docs)]

mod backoff;
mod bucket;
mod buckets;
mod limits;

pub use backoff::{Backoff, jittered};
pub use bucket::{Bucket, Rate};
pub use buckets::Buckets;
