//! Layer 1, values: identifiers, levels, limits, results, and their encoding.
//!
//! A type belongs here if it has a meaning without any record or state. This layer uses no other.

pub(crate) mod codec;
pub(crate) mod digest;
pub(crate) mod glob;
pub(crate) mod ids;
pub(crate) mod level;
pub mod limits;
pub mod names;
pub(crate) mod outcome;
pub(crate) mod require;
pub(crate) mod short_list;
