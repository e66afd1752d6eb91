//! Validation errors in settings.

use quorate_message::FieldError;

/// `Ok` if there are no problems.
pub(crate) fn none_of(problems: Vec<FieldError>) -> Result<(), Vec<FieldError>> {
    if problems.is_empty() { Ok(()) } else { Err(problems) }
}

/// A problem in the form in which mistakes in the configuration file are reported.
pub(crate) fn described(error: &FieldError) -> String {
    let hint = error.hint.as_deref().unwrap_or_default();
    format!("{}: {}; {hint}", error.field, error.problem)
}
