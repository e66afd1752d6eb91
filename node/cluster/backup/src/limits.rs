//! The limits of this crate, each with its reason.

/// Bytes of a block: large enough that the tags hardly matter, small enough to hold several in memory.
pub const BLOCK_BYTES: usize = 64 * 1024;

/// Longest part of a record, in bytes. The longest row of a state, a user or a directory, has about 20 KB. Whoever has
/// the key could write longer ones, and must not be able to make us allocate memory for data that does not exist.
pub const PART_BYTES: usize = 16 * 1024 * 1024;
