//! Clusters of a few nodes in one process.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod certificates;
mod cluster;
mod common;
mod former;
mod join;
mod lines;
mod measurements;
mod replacement;
mod strangers;
mod tunnels;
