//! Lists as files for spreadsheets, in the reader's language.

use quorate_web::files::CSV_START;
pub use quorate_web::files::csv_line as line;

pub use crate::limits::PIECE_ROWS;
use crate::prelude::*;
use crate::{Download, protect, text::Reader};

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

/// A file of any length, which `write` sends in pieces of [`PIECE_ROWS`].
pub fn in_pieces<Writing>(name: &str, write: impl FnOnce(Download) -> Writing) -> Response
where
    Writing: Future<Output = Result<(), Refused>> + Send + 'static,
{
    Download::start(&format!("{name}.csv"), MEDIA_TYPE, write)
}

/// A short file.
pub fn download(name: &str, file: String) -> Response {
    protect::download(&format!("{name}.csv"), MEDIA_TYPE, file)
}
