//! Tokens: create, verify, assign and withdraw them.

#[cfg(test)]
mod address_tests;
pub(super) mod lifecycle;
pub(super) mod spec;
#[cfg(test)]
mod tests;
mod typed_addresses;

use std::sync::Arc;

pub use self::spec::{Enrolment, Material, TokenSpec};
use super::Submitter;
use crate::ports::{Deps, Directories};

/// The tokens of users, and unassigned tokens.
#[derive(Clone)]
pub struct Tokens {
    submitter: Arc<Submitter>,
    directories: Arc<dyn Directories>,
}

impl Tokens {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            directories: Arc::clone(&deps.directories),
        }
    }
}
