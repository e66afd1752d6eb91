//! RADIUS over real sockets.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod dropping;
mod house;
mod programs;
mod serving;
