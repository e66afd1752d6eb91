//! The one type for an invalid field, whether it is in a request, in settings or in an imported row.

use std::fmt;

use crate::Message;

/// An invalid field.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldError {
    /// Its path, such as `name` or `networks[2]`.
    pub field: String,
    /// What is wrong, as the rest of a sentence that begins with the field.
    pub problem: Message,
    /// How to correct it.
    pub hint: Option<Message>,
}

impl FieldError {
    /// Describes an invalid field.
    pub fn new(field: impl Into<String>, problem: Message, hint: impl Into<Option<Message>>) -> Self {
        FieldError {
            field: field.into(),
            problem,
            hint: hint.into(),
        }
    }
}

impl fmt::Display for FieldError {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{} {}", self.field, self.problem)?;
        match &self.hint {
            Some(hint) => write!(f, ": {hint}"),
            None => Ok(()),
        }
    }
}
