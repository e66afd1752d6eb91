//! Lists as files for spreadsheets (RFC 4180), in which users' text stays text.

/// The start of a file. Without it, Excel reads UTF-8 as the system's code page.
pub(crate) const BEGIN: &str = "\u{feff}";

pub(crate) const MEDIA_TYPE: &str = "text/csv; charset=utf-8";

/// Appends one line. A cell that a spreadsheet would take for a formula gets an apostrophe in front; so does such a
/// text after a semicolon, where spreadsheets in much of Europe begin a new cell.
pub(crate) fn line(into: &mut String, cells: impl IntoIterator<Item = impl AsRef<str>>) {
    for (place, cell) in cells.into_iter().enumerate() {
        into.push_str(if place == 0 { "\"" } else { ",\"" });
        let mut at_start = true;
        for character in cell.as_ref().chars() {
            match character {
                '=' | '+' | '-' | '@' | '＝' | '＋' | '－' | '＠' if at_start => into.push('\''),
                '"' => into.push('"'),
                _ => {}
            }
            into.push(character);
            let is_skipped = character.is_whitespace() || character == '"';
            at_start = matches!(character, ';' | '\t' | '\r' | '\n') || (at_start && is_skipped);
        }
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
