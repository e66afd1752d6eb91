//! Packets from both sides: client and server.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod both_sides;
mod dialogues;
mod hostile;
mod outgoing;
