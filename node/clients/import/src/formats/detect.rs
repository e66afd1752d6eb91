//! Detects the format of a file from its content. The file name does not help: everything is called `tokens.csv`.

use crate::formats::{
    columns::Column,
    csv::{Record, Records},
    format::Format,
    freeradius, migration, oath_csv, otpauth, privacyidea, safenet,
    secret::is_secret_like,
    sql, text, users_csv, yubico_csv,
};
use crate::limits;

/// The format of a file; `None` if it is not recognised. This check is tolerant: reading the file may still fail.
#[must_use]
pub fn detect(input: &[u8]) -> Option<Format> {
    detect_text(&text::decoded(input, None).ok()?)
}

/// The same for text that is already decoded.
pub(crate) fn detect_text(input: &[u8]) -> Option<Format> {
    let head = &input[..input.len().min(limits::DETECTED_BYTES)];
    let start = head.trim_ascii_start();
    if start.starts_with(b"<") {
        let is_pskc = contains_ignoring_case(head, b"keycontainer");
        return match is_pskc {
            true => Some(Format::Pskc),
            false => safenet::is_safenet(head).then_some(Format::SafenetXml),
        };
    }
    if privacyidea::is_export(start) {
        return Some(Format::PrivacyideaExport);
    }
    by_first_line(head)
        .or_else(|| sql::mentions(input, &freeradius::TABLE_NAMES).then_some(Format::Freeradius))
        .or_else(|| sql::mentions(input, &["token"]).then_some(Format::PrivacyideaTables))
        .or_else(|| by_table(head))
}

/// URIs and LDIF, by the first line that is not a comment.
fn by_first_line(head: &[u8]) -> Option<Format> {
    let mut lines = text::lines(head).map(|(_, line)| line.trim_ascii());
    let line = lines.find(|line| !line.is_empty() && !line.starts_with(b"#"))?;
    let line = String::from_utf8_lossy(line);
    if otpauth::starts_with(&line, "otpauth://") || otpauth::starts_with(&line, migration::MIGRATION) {
        Some(Format::Otpauth)
    } else if otpauth::starts_with(&line, "version:") || otpauth::starts_with(&line, "dn:") {
        Some(Format::Ldif)
    } else {
        None
    }
}

/// Tables, by their header, which may have a title above it, or by the content of the first row.
fn by_table(head: &[u8]) -> Option<Format> {
    let first = || Records::of(head).take(limits::TITLE_ROWS).filter_map(Result::ok);
    for record in first() {
        let cells = record.names();
        if cells.iter().any(|cell| cell == "key_enc") {
            return Some(Format::PrivacyideaTables);
        }
        if freeradius::is_header(&cells) {
            return Some(Format::Freeradius);
        }
        let found = by_header(&record);
        if found.is_some() || !record.is_title() {
            return found.or_else(|| by_row(&record));
        }
    }
    by_row(&first().find(|record| !record.is_comment())?)
}

/// Tokens are distinguished from users by columns that only users have.
fn by_header(first: &Record) -> Option<Format> {
    let columns: Vec<Column> = first.fields.iter().filter_map(|cell| Column::named(cell)).collect();
    let has = |wanted: &[Column]| wanted.iter().any(|column| columns.contains(column));
    let of_users = [
        Column::DisplayName,
        Column::Mail,
        Column::Mobile,
        Column::Groups,
        Column::MemberOf,
        Column::Password,
        Column::PasswordHash,
        Column::Enabled,
        Column::Language,
    ];
    if oath_csv::is_header(first) && !has(&of_users) {
        Some(Format::OathCsv)
    } else if users_csv::is_header(first) && (columns.len() > 1 || first.fields.len() == 1) {
        Some(Format::UsersCsv)
    } else {
        None
    }
}

/// Formats without a header, by a row of data.
fn by_row(record: &Record) -> Option<Format> {
    let cell = |index: usize| record.subject(index);
    let is_secret = |index: usize| is_secret_like(&cell(index));
    if yubico_csv::is_traditional(&cell(0)) {
        Some(Format::YubicoCsv)
    } else if oath_csv::is_kind(&cell(3)) && is_secret(2) {
        Some(Format::PrivacyideaCsv)
    } else if oath_csv::Order::of_row(record).is_some() {
        Some(Format::OathCsv)
    } else if record.fields.len() >= 6 && is_secret(3) {
        Some(Format::YubicoCsv)
    } else {
        None
    }
}

fn contains_ignoring_case(text: &[u8], wanted: &[u8]) -> bool {
    text.windows(wanted.len())
        .any(|window| window.eq_ignore_ascii_case(wanted))
}
