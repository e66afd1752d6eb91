//! Delivery to real servers: aiosmtpd for email, Net::SMPP for SMPP, and an HTTP gateway, a token server and a proxy in
//! separate processes.

// A panic outside a test function also fails the test.
#![allow(clippy::unwrap_used)]

mod failover;
mod fixtures;
mod http;
mod oauth2;
mod presets;
mod proxies;
mod rechecks;
mod routing;
mod scripted;
mod settings;
mod smpp;
mod smtp;
mod turns;
