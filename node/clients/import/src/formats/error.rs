//! Why a file as a whole cannot be read. Errors in single rows are in the report instead.

use quorate_message::{Message, msg};

use crate::formats::charset::Charset;
use crate::limits;

/// Why a file as a whole cannot be read.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum ImportError {
    /// Larger than the limit.
    TooLarge,
    /// More rows than the limit.
    TooManyRows {
        /// The first row beyond the limit.
        line: u64,
    },
    /// The format is not recognised.
    #[error("the format cannot be detected from the content; specify it with --format")]
    UnknownFormat,
    /// Not UTF-8 where the whole file must be.
    #[error(
        "line {line}: not UTF-8, but probably in a Windows code page; save the file as UTF-8, or name the encoding, as \
         in --encoding windows-1252"
    )]
    NotUtf8 {
        /// The first line that is not UTF-8.
        line: u64,
    },
    /// Not text in the encoding that the file or the operator names.
    #[error("line {line}: not valid {charset}; save the file as UTF-8, or name its encoding with --encoding")]
    NotInCharset {
        /// The first line that cannot be decoded.
        line: u64,
        /// The encoding.
        charset: Charset,
    },
    /// The file is not text, or contains nothing that can be read.
    Unreadable(Message),
    /// The file is encrypted, and no key was given.
    #[error("the file is encrypted{hint}; supply the key or password with --key-file")]
    KeyMissing {
        /// What the file says about its key, with a leading space; may be empty.
        hint: String,
    },
    /// The key does not have the form that the file needs.
    #[error("the key file cannot be used: {0}")]
    KeyForm(Message),
    /// The key has the right form, but decrypts nothing.
    #[error("wrong key or password: it does not decrypt this file")]
    WrongKey,
    /// The header of a table, or the document that encloses everything, is invalid.
    Document {
        /// The line.
        line: u64,
        /// What is wrong.
        sentence: Message,
    },
}

impl ImportError {
    /// The error with its code. Errors that name an option of the command line have none, because the console words
    /// them itself.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::TooLarge => msg::file_too_large(limits::INPUT_BYTES >> 20),
            Self::TooManyRows { line } => msg::at_line(line, msg::file_has_too_many_rows(limits::ROWS)),
            Self::Unreadable(message) => message.clone(),
            Self::Document { line, sentence } => msg::at_line(line, sentence.clone()),
            _ => Message::verbatim(self),
        }
    }

    pub(crate) fn document(line: u64, sentence: Message) -> Self {
        Self::Document { line, sentence }
    }

    /// The error for an invalid `element` on which the whole document depends.
    pub(crate) fn element(line: u64, element: &str, problem: Message) -> Self {
        Self::document(line, msg::value_has_problem(element, problem))
    }
}
