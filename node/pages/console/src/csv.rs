//! Lists as files for spreadsheets (RFC 4180), in which users' text stays text.

use quorate_ui::{protect, text::Reader};

use crate::prelude::*;

pub(crate) const MEDIA_TYPE: &str = "text/csv; charset=utf-8";

/// The start of a file, with the names of its columns.
pub(crate) fn begin(columns: impl IntoIterator<Item = impl ToText>, reader: &Reader) -> String {
    // Without this mark, Excel reads UTF-8 as the system's code page.
    let mut file = "\u{feff}".to_owned();
    translated_line(&mut file, columns, reader);
    file
}

pub(crate) fn translated_line(into: &mut String, cells: impl IntoIterator<Item = impl ToText>, reader: &Reader) {
    line(into, cells.into_iter().map(|cell| cell.text().read_by(reader)));
}

/// Appends one line.
pub(crate) fn line(into: &mut String, cells: impl IntoIterator<Item = impl AsRef<str>>) {
    for (place, cell) in cells.into_iter().enumerate() {
        into.push_str(if place == 0 { "\"" } else { ",\"" });
        into.push_str(&quorate_import::formats::guarded(cell.as_ref()).replace('"', "\"\""));
        into.push('"');
    }
    into.push_str("\r\n");
}

pub(crate) fn download(name: &str, file: String) -> Response {
    protect::download(&format!("{name}.csv"), MEDIA_TYPE, file)
}

#[cfg(test)]
mod tests {
    #[test]
    fn formulas_and_quotes_stay_text() {
        let mut file = String::new();
        super::line(&mut file, ["=1+1", " @x", "a;=b", "say \"a,b\"", "a@b-c"]);
        assert_eq!(file, "\"'=1+1\",\" '@x\",\"a;'=b\",\"say \"\"a,b\"\"\",\"a@b-c\"\r\n");
    }
}
