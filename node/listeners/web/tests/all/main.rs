//! The router and its listeners, with the real use cases and the real core.

#![allow(clippy::unwrap_used, reason = "a panic is a failing test")]

mod access;
mod agents;
mod attestation;
mod captchas;
mod client_batches;
mod client_options;
mod configured;
mod devices;
mod directories;
mod enrolment;
mod evidence;
mod exceptions;
mod groups;
mod imports;
mod invitations;
mod isolation;
mod kept_restrictions;
mod listeners;
mod lockouts;
mod logins;
mod machines;
mod names;
mod objects;
mod operations;
mod passwords;
mod pending;
mod permissions;
mod portals;
mod ratings;
mod readers;
mod replies;
mod request_log;
mod risk_policies;
mod rollout;
mod rule_places;
mod rules;
mod scopes_assigned;
mod second_factor;
mod sessions;
mod short_keys;
mod statistics;
mod support;
mod typed;
mod weakest;
