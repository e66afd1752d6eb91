use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{limits, stored::violation::Violations, values::outcome::Field};

/// What the audit may say about settings that are sealed as a whole: paths and values, without any secret. The node
/// that seals the settings writes it. Nothing is decided by it.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(transparent)]
pub struct Outline(#[n(0)] pub Vec<(String, String)>);

impl Outline {
    pub(crate) fn check(&self, found: &mut Violations) {
        let fits = |(path, value): &(String, String)| {
            path.len() <= limits::OUTLINE_PATH_BYTES && value.len() <= limits::OUTLINE_VALUE_BYTES
        };
        if self.0.len() > limits::OUTLINE_VALUES || !self.0.iter().all(fits) {
            let hint = msg::use_at_most(limits::OUTLINE_VALUES);
            found.add(Field::Settings, msg::has_too_many_entries(), hint);
        }
    }
}
