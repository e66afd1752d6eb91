//! Limits, each with its reason.

/// The blocks of one file, which are compared with each other. An operating system's bundle has about 150.
pub(crate) const BLOCKS: usize = 1_000;
