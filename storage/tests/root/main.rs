//! Tests that mount file systems.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod full_disk;
