//! The entry points: from the bytes of a file and some options to an import or its report.

use std::ops::RangeInclusive;

use quorate_message::msg;
use zeroize::Zeroizing;

use crate::formats::{
    charset::Charset,
    detect::detect_text,
    error::ImportError,
    format::Format,
    freeradius::{self, ImportedReply},
    intake::Intake,
    ldif,
    model::{ImportedToken, ImportedUser},
    oath_csv, otpauth, privacyidea, pskc,
    report::Report,
    safenet,
    text::decoded,
    users_csv, yubico_csv,
};
use crate::limits;

/// What the file itself does not say.
pub struct Options {
    /// The format; detected from the content if `None`.
    pub format: Option<Format>,
    /// The encoding of a file that is neither UTF-8 nor UTF-16 and does not name its own.
    pub charset: Option<Charset>,
    /// The content of a key file. What it must contain (a key in hexadecimal, in base 64 or as bytes, or a password)
    /// depends on the format.
    pub key_file: Option<Zeroizing<Vec<u8>>>,
    /// The allowed length of a token secret, in bytes.
    pub secret_bytes: RangeInclusive<usize>,
    /// Seconds since 1970, to note which tokens have expired. Without it, there are no such notes.
    pub now_s: Option<i64>,
}

impl Default for Options {
    fn default() -> Self {
        Self {
            format: None,
            charset: None,
            key_file: None,
            secret_bytes: limits::SECRET_BYTES,
            now_s: None,
        }
    }
}

impl Options {
    /// The default options. With `allows_short_keys`, token secrets may be shorter than RFC 4226 requires.
    pub fn with_short_keys(allows_short_keys: bool) -> Self {
        Self {
            secret_bytes: match allows_short_keys {
                true => limits::SHORT_SECRET_BYTES,
                false => limits::SECRET_BYTES,
            },
            ..Self::default()
        }
    }
}

/// The content of a file.
pub struct Import {
    /// The users, in the file's order.
    pub users: Vec<ImportedUser>,
    /// The tokens, in the file's order. A token of a user in the same file names that user as its owner.
    pub tokens: Vec<ImportedToken>,
    /// For each user, the first row (from 1) that mentions them.
    pub user_rows: Vec<u64>,
    /// The same for each token.
    pub token_rows: Vec<u64>,
    /// What accepted logins carry, in the order in which it counts.
    pub replies: Vec<ImportedReply>,
    /// The result of every row.
    pub report: Report,
}

/// Reads a file.
///
/// # Errors
/// [`ImportError`] if the file as a whole cannot be read. Invalid rows are not an error: they are in the report.
pub fn read(input: &[u8], options: &Options) -> Result<Import, ImportError> {
    read_into(input, options, true)
}

/// Reads a file and returns only the report, which is the same as that of [`read`].
///
/// # Errors
/// As [`read`].
pub fn dry_run(input: &[u8], options: &Options) -> Result<Report, ImportError> {
    Ok(read_into(input, options, false)?.report)
}

fn read_into(input: &[u8], options: &Options, keep: bool) -> Result<Import, ImportError> {
    if input.len() > limits::INPUT_BYTES {
        return Err(ImportError::TooLarge);
    }
    let text = decoded(input, options.charset)?;
    let input = &text[..];
    let format = match options.format {
        Some(format) => format,
        None if input.trim_ascii().is_empty() => return Err(ImportError::Unreadable(msg::file_is_empty())),
        None => detect_text(input).ok_or(ImportError::UnknownFormat)?,
    };
    let mut intake = Intake::new(format, options, keep);
    match format {
        Format::UsersCsv => users_csv::read(input, &mut intake)?,
        Format::Ldif => ldif::read(input, &mut intake)?,
        Format::PrivacyideaCsv => privacyidea::read_csv(input, &mut intake)?,
        Format::PrivacyideaExport => privacyidea::read_export(input, &mut intake)?,
        Format::PrivacyideaTables => privacyidea::read_tables(input, &mut intake)?,
        Format::Freeradius => freeradius::read(input, &mut intake)?,
        Format::Pskc => pskc::read(input, &mut intake)?,
        Format::SafenetXml => safenet::read(input, &mut intake)?,
        Format::OathCsv => oath_csv::read(input, &mut intake)?,
        Format::YubicoCsv => yubico_csv::read(input, &mut intake)?,
        Format::Otpauth => otpauth::read(input, &mut intake)?,
    }
    Ok(intake.finish())
}
