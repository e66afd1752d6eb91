//! Directories, segments and posting lists on real files.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod datadir;
mod postings;
mod segments;
