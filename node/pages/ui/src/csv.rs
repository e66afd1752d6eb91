//! Lists as files for spreadsheets, in the reader's language.

use quorate_web::files::CSV_START;
pub use quorate_web::files::csv_line as line;

use crate::prelude::*;
use crate::{protect, text::Reader};

pub const MEDIA_TYPE: &str = "text/csv; charset=utf-8";

/// The start of a file, with the names of its columns.
pub fn begin(columns: impl IntoIterator<Item = impl ToText>, reader: &Reader) -> String {
    let mut file = CSV_START.to_owned();
    translated_line(&mut file, columns, reader);
    file
}

pub fn translated_line(into: &mut String, cells: impl IntoIterator<Item = impl ToText>, reader: &Reader) {
    line(into, cells.into_iter().map(|cell| cell.text().read_by(reader)));
}

pub fn download(name: &str, file: String) -> Response {
    protect::download(&format!("{name}.csv"), MEDIA_TYPE, file)
}
