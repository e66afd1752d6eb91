//! Validation errors in settings.

use std::fmt;

/// An invalid value: which setting, what is wrong, and what would be valid.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Problem {
    /// Name of the field as written in the file.
    pub field: &'static str,
    /// What is wrong: the rest of a sentence that starts with the field.
    pub problem: String,
    /// What to write instead.
    pub right: String,
}

impl Problem {
    pub(crate) fn new(field: &'static str, problem: impl Into<String>, right: impl Into<String>) -> Self {
        Problem {
            field,
            problem: problem.into(),
            right: right.into(),
        }
    }
}

impl fmt::Display for Problem {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}; {}", self.field, self.problem, self.right)
    }
}

/// `Ok` if there are no problems.
pub(crate) fn none_of(problems: Vec<Problem>) -> Result<(), Vec<Problem>> {
    if problems.is_empty() { Ok(()) } else { Err(problems) }
}
