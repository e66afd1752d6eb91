//! What a node does with a new local password, beyond [checking its rules](quorate_credentials::broken_rules).

mod history;

use quorate_credentials::BrokenRule;
use quorate_message::Message;

pub(crate) use self::history::{History, verifier_aad};
use crate::clients::fields::FieldErrors;

/// Adds all broken rules to the errors of a request.
pub(crate) fn add_broken(errors: &mut FieldErrors, field: &str, broken: &[BrokenRule]) {
    for rule in broken {
        errors.add(field, rule.problem(), rule.hint());
    }
}

/// One sentence for each broken rule, for the user.
pub(crate) fn sentences(broken: &[BrokenRule]) -> Vec<Message> {
    broken.iter().map(|rule| rule.sentence()).collect()
}
