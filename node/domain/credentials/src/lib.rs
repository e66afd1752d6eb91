//! The rules for user names, local passwords and `otpauth://` URIs, which a node and the command line apply alike.
//!
//! The crate is pure. Its results depend on Unicode tables that change between versions, so replicated code must never
//! call it: a node converts and checks the input first, and proposes the result.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

pub mod limits;
mod names;
pub mod otpauth;
mod passwords;

pub use names::{NameProblem, fold_name, fold_text};
pub use passwords::{BrokenRule, broken_rules, in_normal_form, unusable};
