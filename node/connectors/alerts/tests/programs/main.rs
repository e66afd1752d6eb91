//! Syslog and webhooks with real receivers.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod rsyslog;
mod webhook;
mod world;
