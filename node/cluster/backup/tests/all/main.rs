//! Tests of the backup format.
#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod format;
