//! Limits of this crate, with reasons.

/// A full table of buckets is searched for room at most once in this time, in ms: not for each packet of a flood.
pub const SWEEP_MS: u64 = 100;
