//! Validation of settings: all problems at once, each with the path of its field.

use quorate_message::{FieldError, Message, msg};

/// Collects problems and warnings, and keeps track of the current path in the settings.
#[derive(Default)]
pub(crate) struct Checker {
    path: String,
    problems: Vec<FieldError>,
    warnings: Vec<FieldError>,
}

impl Checker {
    /// Runs a check inside the field `name`.
    pub(crate) fn within<T>(&mut self, name: &str, check: impl FnOnce(&mut Self) -> T) -> T {
        let before = self.path.len();
        self.path = self.path_of(name);
        let result = check(self);
        self.path.truncate(before);
        result
    }

    pub(crate) fn wrong(&mut self, field: &str, problem: Message) {
        let field = self.path_of(field);
        self.problems.push(FieldError::new(field, problem, None));
    }

    pub(crate) fn warn(&mut self, field: &str, problem: Message) {
        let field = self.path_of(field);
        self.warnings.push(FieldError::new(field, problem, None));
    }

    /// Adds a problem unless the condition holds.
    pub(crate) fn require(&mut self, holds: bool, field: &str, problem: Message) {
        if !holds {
            self.wrong(field, problem);
        }
    }

    /// Checks the length of a list.
    pub(crate) fn entries(&mut self, field: &str, len: usize, max: usize) {
        self.require(len <= max, field, msg::has_more_entries_than(max));
    }

    pub(crate) fn bytes(&mut self, field: &str, text: &str, max: usize) {
        self.require(text.len() <= max, field, msg::is_longer_than(max));
    }

    /// Checks a line of text: bounded, printable, and not empty unless allowed.
    pub(crate) fn line(&mut self, field: &str, text: &str, bytes_max: usize, may_be_empty: bool) {
        self.require(may_be_empty || !text.is_empty(), field, msg::is_empty());
        self.bytes(field, text, bytes_max);
        self.require(!text.chars().any(char::is_control), field, msg::has_line_break());
    }

    pub(crate) fn has_problems(&self) -> bool {
        !self.problems.is_empty()
    }

    pub(crate) fn finish(self) -> (Vec<FieldError>, Vec<FieldError>) {
        (self.problems, self.warnings)
    }

    /// The warnings, if there are no problems.
    pub(crate) fn into_result(self) -> Result<Vec<FieldError>, Vec<FieldError>> {
        match self.problems.is_empty() {
            true => Ok(self.warnings),
            false => Err(self.problems),
        }
    }

    fn path_of(&self, field: &str) -> String {
        match (self.path.is_empty(), field.is_empty()) {
            (true, _) => field.to_owned(),
            (false, true) => self.path.clone(),
            (false, false) => format!("{}.{field}", self.path),
        }
    }
}
