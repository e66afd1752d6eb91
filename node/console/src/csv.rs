//! Lists as files for spreadsheets (RFC 4180), in which users' text stays text.

/// The start of a file. Without it, Excel reads UTF-8 as the system's code page.
pub(crate) const BEGIN: &str = "\u{feff}";

pub(crate) const MEDIA_TYPE: &str = "text/csv; charset=utf-8";

/// Appends one line.
pub(crate) fn line(into: &mut String, cells: impl IntoIterator<Item = impl AsRef<str>>) {
    for (place, cell) in cells.into_iter().enumerate() {
        into.push_str(if place == 0 { "\"" } else { ",\"" });
        into.push_str(&quorate_import::guarded(cell.as_ref()).replace('"', "\"\""));
        into.push('"');
    }
    into.push_str("\r\n");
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
