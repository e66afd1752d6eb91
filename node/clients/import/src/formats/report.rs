//! The result of every row: for people to read before they import anything, and for scripts.
//!
//! A report never contains a secret, a password or a hash. Subjects are names and serials, and messages quote at most
//! names.

use std::borrow::Cow;

use quorate_message::{FieldError, Message};
use serde::{Serialize, Serializer};

use crate::formats::{format::Format, quote::shortened};
use crate::limits;

/// What a reader found in one file.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Report {
    /// The format as which it was read.
    pub format: Format,
    /// Notes on the whole file: unknown columns, missing batches, a signature that was not verified.
    #[serde(serialize_with = "all_english")]
    pub notes: Vec<Message>,
    /// One for each row of data, in the file's order.
    pub rows: Vec<RowReport>,
}

/// The result of one row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct RowReport {
    /// The line where the row starts, from 1. Rows of a database dump can share one.
    pub line: u64,
    /// Number of the row, entry or key package, from 1. A header does not count.
    pub row: u64,
    /// A user's name or a token's serial. Empty if it could not be read.
    pub subject: String,
    /// The result.
    #[serde(flatten)]
    pub outcome: Outcome,
    /// What an operator should know although the row is valid: "the {SSHA} hash cannot be verified".
    #[serde(skip_serializing_if = "Vec::is_empty")]
    #[serde(serialize_with = "all_english")]
    pub notes: Vec<Message>,
}

/// The result of a row.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(tag = "outcome", rename_all = "lowercase")]
pub enum Outcome {
    /// The row was read.
    Ok {
        /// What it contains: "user, clear-text password", "TOTP (SHA1, 6 digits, 30 s) of “alice”".
        #[serde(serialize_with = "english")]
        summary: Message,
    },
    /// The row was not read, because this field is invalid.
    Wrong {
        /// The column, attribute or element.
        field: Cow<'static, str>,
        /// What is wrong with the field. It continues a sentence that starts with the field's name.
        #[serde(serialize_with = "english")]
        sentence: Message,
    },
    /// The row was read, but contains nothing to import: another kind of object.
    Skipped {
        /// The reason.
        #[serde(serialize_with = "english")]
        reason: Message,
    },
}

/// The number of rows with each outcome.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize)]
pub struct Totals {
    /// All rows.
    pub rows: usize,
    /// Rows that were read.
    pub ok: usize,
    /// Those of them that have notes.
    pub with_notes: usize,
    /// Rows that were not read, because they are invalid.
    pub wrong: usize,
    /// Rows with nothing to import.
    pub skipped: usize,
}

fn english<S: Serializer>(message: &Message, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(message)
}

fn all_english<S: Serializer>(messages: &[Message], to: S) -> Result<S::Ok, S::Error> {
    to.collect_seq(messages.iter().map(|message| &**message))
}

impl Report {
    /// Counts the outcomes.
    #[must_use]
    pub fn totals(&self) -> Totals {
        let mut totals = Totals::default();
        for row in &self.rows {
            totals.rows += 1;
            match row.outcome {
                Outcome::Ok { .. } => totals.ok += 1,
                Outcome::Wrong { .. } => totals.wrong += 1,
                Outcome::Skipped { .. } => totals.skipped += 1,
            }
            totals.with_notes += usize::from(row.outcome.is_ok() && !row.notes.is_empty());
        }
        totals
    }

    /// The rows that were not read.
    pub fn wrong(&self) -> impl Iterator<Item = &RowReport> {
        self.rows
            .iter()
            .filter(|row| matches!(row.outcome, Outcome::Wrong { .. }))
    }
}

impl Outcome {
    /// Whether the row was read.
    #[must_use]
    pub fn is_ok(&self) -> bool {
        matches!(self, Outcome::Ok { .. })
    }

    /// The outcome as a word, for a table.
    #[must_use]
    pub fn word(&self) -> &'static str {
        match self {
            Outcome::Ok { .. } => "ok",
            Outcome::Wrong { .. } => "wrong",
            Outcome::Skipped { .. } => "skipped",
        }
    }

    /// The explanation, for a table.
    #[must_use]
    pub fn sentence(&self) -> String {
        match self {
            Outcome::Ok { summary } => summary.to_string(),
            Outcome::Wrong { field, sentence } => format!("{field} {sentence}"),
            Outcome::Skipped { reason } => reason.to_string(),
        }
    }
}

/// The position of a row.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Place {
    pub(crate) line: u64,
    pub(crate) row: u64,
}

impl RowReport {
    pub(crate) fn new(place: Place, subject: &str, outcome: Outcome, notes: Vec<Message>) -> Self {
        Self {
            line: place.line,
            row: place.row,
            subject: shortened(subject, limits::QUOTED_BYTES),
            outcome,
            notes,
        }
    }
}

impl From<FieldError> for Outcome {
    fn from(wrong: FieldError) -> Self {
        Outcome::Wrong {
            field: wrong.field.into(),
            sentence: wrong.problem,
        }
    }
}
