//! Layer 3, rules: what a login must prove, which codes are valid, and who gets access.
//!
//! Code belongs here if it answers a question about a state, for commands and the login conversation alike. This layer
//! uses `values` and `stored`.

pub(crate) mod departures;
pub mod gate;
pub(crate) mod mapped_roles;
pub mod method;
pub mod otp;
pub mod phone;
pub mod plan;
pub(crate) mod promotion;
pub(crate) mod renamed_users;
pub mod reply;
pub mod tightening;
