//! Lengths of time in which other limits are stated.

/// An hour, in ms.
pub const HOUR_MS: u64 = 3_600_000;

/// A day, in ms. Messages are counted per day of replicated time, from midnight UTC.
pub const DAY_MS: u64 = 86_400_000;
