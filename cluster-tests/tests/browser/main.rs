//! The console and the portals in a real browser, against real nodes.
//!
//! Each scenario is a test with its own cluster and browser. Tests in a module named `root` or `releases` need those
//! too, and tests in one named `extended` run only with `ops/test --all`.

mod address_sources;
mod appearance;
mod appliance;
mod audit;
mod demo;
mod enrolment;
mod exceptions;
mod forms;
mod gateway_secrets;
mod groups;
mod harness;
mod harness_checks;
mod helpdesk;
mod https;
mod imports;
mod invitations;
mod key;
mod lists;
mod machines;
mod manual;
mod many_devices;
mod operations;
mod overviews;
mod passkey_policy;
mod passkeys;
mod pickers;
mod portal;
mod radius_sessions;
mod readiness;
mod risk_thresholds;
mod role_mappings;
mod scopes_assigned;
mod search;
mod sessions;
mod settings;
mod setup;
mod sign_in;
mod tls_profiles;
mod tour;
mod user;
mod weakest;
