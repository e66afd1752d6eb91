//! Delimited text (RFC 4180): records with the line where they start.
//!
//! Our own reader instead of a library, for these reasons: a quote that is never closed must spoil one row and not the
//! rest of the file, every record needs its line number, fields are borrowed from the input (every copy of a secret
//! must be wiped), and each field is decoded as UTF-8 by itself, so that a Latin-1 umlaut spoils only one row.
//!
//! Accepted beyond the RFC is what spreadsheets and people leave: `;`, `|` or a tab instead of the comma, a first line
//! that names it (`sep=;`), spaces around quotes, and rows without any content.

use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use crate::formats::{
    report::Place,
    secret::is_secret_like,
    spreadsheet,
    text::{Bytes, newlines},
};
use crate::limits;

/// One record.
pub(crate) struct Record<'a> {
    pub(crate) place: Place,
    pub(crate) fields: Vec<Bytes<'a>>,
}

impl Record<'_> {
    /// The text of a field, trimmed; `None` if it is empty or absent.
    pub(crate) fn text(&self, column: usize, name: &'static str) -> Result<Option<&str>, FieldError> {
        let text = self.verbatim(column, name)?;
        Ok(text.map(str::trim).filter(|text| !text.is_empty()))
    }

    /// Like [`text`](Self::text) but not trimmed: spaces may belong to a password.
    pub(crate) fn verbatim(&self, column: usize, name: &'static str) -> Result<Option<&str>, FieldError> {
        let Some(field) = self.fields.get(column) else {
            return Ok(None);
        };
        let text = crate::formats::text::utf8(name, field)?;
        Ok((!text.is_empty()).then_some(text))
    }

    /// How many fields have any content.
    pub(crate) fn filled(&self) -> usize {
        self.fields
            .iter()
            .filter(|field| !field.trim_ascii().is_empty())
            .count()
    }

    /// Whether it can stand above the header of a table: a comment, or a text or two.
    pub(crate) fn is_title(&self) -> bool {
        self.filled() <= 2 || self.is_comment()
    }

    /// Whether it begins with `#`, and that is not a spreadsheet's error in place of a value.
    pub(crate) fn is_comment(&self) -> bool {
        let first = self.subject(0);
        first.starts_with('#') && !spreadsheet::is_error(&first)
    }

    /// All fields in lower case, for comparison with the names of columns.
    pub(crate) fn names(&self) -> Vec<String> {
        Vec::from_iter((0..self.fields.len()).map(|index| self.subject(index).to_ascii_lowercase()))
    }

    /// A field for a report, whatever it contains.
    pub(crate) fn subject(&self, column: usize) -> String {
        let field = self.fields.get(column).map_or(&[][..], |field| field);
        String::from_utf8_lossy(&field[..field.len().min(limits::ROW_BYTES)])
            .trim()
            .to_owned()
    }
}

/// The records of a file, with their positions.
#[derive(Clone)]
pub(crate) struct Records<'a> {
    rest: &'a [u8],
    line: u64,
    row: u64,
    delimiter: u8,
}

/// What separates the fields: of the known characters, the one that occurs most regularly in the first lines, outside
/// quotes; a comma if there is none.
fn delimiter(input: &[u8]) -> u8 {
    const KNOWN: [u8; 4] = *b",;\t|";
    let (mut lines, mut counts, mut quoted) = (Vec::new(), [0u32; 4], false);
    for byte in input.iter().take(limits::ROW_BYTES).chain(b"\n") {
        match byte {
            b'"' => quoted = !quoted,
            b'\n' if !quoted && counts != [0; 4] => lines.push(std::mem::take(&mut counts)),
            other if !quoted => {
                let known = KNOWN.iter().position(|known| known == other);
                known.into_iter().for_each(|place| counts[place] += 1);
            }
            _ => {}
        }
        if lines.len() == limits::TITLE_ROWS {
            break;
        }
    }
    // How many lines have it equally often, and how often that is.
    let regularity = |place: usize| {
        let alike = |count: u32| lines.iter().filter(|line| line[place] == count && count > 0).count();
        lines.iter().map(|line| (alike(line[place]), line[place])).max()
    };
    // Of equals, `max_by_key` takes the last one.
    let best = (0..KNOWN.len()).rev().max_by_key(|place| regularity(*place));
    KNOWN[best.unwrap_or(0)]
}

/// The delimiter in a first line for Excel, and the length of that line.
fn said_delimiter(input: &[u8]) -> Option<(u8, usize)> {
    let end = input.iter().take(16).position(|byte| *byte == b'\n')?;
    let line = input[..end].trim_ascii_end();
    let line = line
        .strip_prefix(b"\"")
        .and_then(|line| line.strip_suffix(b"\""))
        .unwrap_or(line);
    match line {
        [b's' | b'S', b'e' | b'E', b'p' | b'P', b'=', delimiter] => Some((*delimiter, end + 1)),
        // The tab was trimmed.
        [b's' | b'S', b'e' | b'E', b'p' | b'P', b'='] => Some((b'\t', end + 1)),
        _ => None,
    }
}

impl<'a> Records<'a> {
    /// All records of a file, whatever separates their fields.
    pub(crate) fn of(input: &'a [u8]) -> Self {
        match said_delimiter(input) {
            Some((delimiter, len)) => {
                let mut records = Records::new(input, delimiter);
                records.advance(len);
                records
            }
            None => Records::new(input, delimiter(input)),
        }
    }

    /// All records of a file with this delimiter.
    pub(crate) fn new(input: &'a [u8], delimiter: u8) -> Self {
        Self {
            rest: input,
            line: 1,
            row: 0,
            delimiter,
        }
    }

    /// Skips the titles above a list of tokens that has no header, and returns a note on them. A row with a secret is
    /// never a title, however short it is.
    pub(crate) fn skip_titles(&mut self) -> Option<Message> {
        let is_title = |record: &Record| {
            let cells = Zeroizing::new(Vec::from_iter((0..record.fields.len()).map(|at| record.subject(at))));
            let may_be_secret = |cell: &String| {
                is_secret_like(cell) || cell.split_whitespace().any(|word| word.len() >= limits::NEAR_SYMBOLS)
            };
            record.filled() == 1 && !record.is_comment() && !cells.iter().any(may_be_secret)
        };
        let titles = self
            .clone()
            .take(limits::TITLE_ROWS)
            .position(|record| !record.is_ok_and(|it| is_title(&it)))?;
        let last = self.nth(titles.checked_sub(1)?)?.ok()?;
        self.restart_rows();
        Some(msg::title_ignored(last.place.line))
    }

    /// Restarts the row numbers after the header.
    pub(crate) fn restart_rows(&mut self) {
        self.row = 0;
    }

    /// Takes `len` bytes and counts their line breaks.
    fn advance(&mut self, len: usize) {
        let (taken, rest) = self.rest.split_at(len.min(self.rest.len()));
        self.line += newlines(taken);
        self.rest = rest;
    }

    /// Gives up on a record and continues after the line where it started.
    fn skip_line(&mut self) {
        let end = self.rest.iter().position(|byte| *byte == b'\n');
        self.advance(end.map_or(self.rest.len(), |end| end + 1));
    }
}

impl<'a> Iterator for Records<'a> {
    type Item = Result<Record<'a>, (Place, FieldError)>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if self.rest.is_empty() {
                return None;
            }
            let place = Place {
                line: self.line,
                row: self.row + 1,
            };
            match fields(self.rest, self.delimiter) {
                Ok((fields, len)) => {
                    self.advance(len);
                    if fields.iter().all(|field| is_rule(field)) {
                        continue;
                    }
                    self.row += 1;
                    return Some(Ok(Record { place, fields }));
                }
                Err(sentence) => {
                    self.skip_line();
                    self.row += 1;
                    return Some(Err((place, FieldError::new("row", sentence, None))));
                }
            }
        }
    }
}

/// Whether a field has no content: blanks, no-break spaces, or the strokes of a ruled line or a code fence.
fn is_rule(field: &[u8]) -> bool {
    let is_blank =
        |byte: &u8| byte.is_ascii_whitespace() || matches!(byte, b'-' | b'=' | b'+' | b'_' | b'`' | 0xc2 | 0xa0);
    field.iter().all(is_blank)
}

/// The fields of the first record, and its length including the line break.
fn fields(input: &[u8], delimiter: u8) -> Result<(Vec<Bytes<'_>>, usize), Message> {
    let (mut fields, mut at) = (Vec::new(), 0);
    loop {
        let (field, len) = field(&input[at..], delimiter)?;
        at += len;
        fields.push(field);
        if fields.len() > limits::COLUMNS {
            return Err(msg::has_more_fields_than(limits::COLUMNS));
        }
        if at > limits::ROW_BYTES {
            return Err(msg::is_longer_than(limits::ROW_BYTES));
        }
        match &input[at..] {
            [] => return Ok((fields, at)),
            [b'\n', ..] => return Ok((fields, at + 1)),
            [b'\r', b'\n', ..] => return Ok((fields, at + 2)),
            [next, ..] if *next == delimiter => at += 1,
            _ => return Err(msg::has_text_after_quote(fields.len())),
        }
    }
}

/// One field, and its length up to what follows it.
fn field(input: &[u8], delimiter: u8) -> Result<(Bytes<'_>, usize), Message> {
    let blanks = |from: usize| input[from..].iter().take_while(|byte| **byte == b' ').count();
    let start = blanks(0);
    if input.get(start) != Some(&b'"') {
        return Ok(plain_field(input, delimiter));
    }
    let quoted = quoted_field(&input[start + 1..]).map(|(field, len)| {
        let end = start + len;
        (field, end + blanks(end))
    });
    let ends = |end: usize| matches!(&input[end..], [] | [b'\n', ..] | [b'\r', b'\n', ..]) || input[end] == delimiter;
    match quoted {
        // Behind a space, a quote can also belong to the text.
        Ok((_, end)) if start > 0 && !ends(end) => Ok(plain_field(input, delimiter)),
        Err(_) if start > 0 => Ok(plain_field(input, delimiter)),
        quoted => quoted,
    }
}

/// A field up to a delimiter or the end of the line.
fn plain_field(input: &[u8], delimiter: u8) -> (Bytes<'_>, usize) {
    let end = input.iter().position(|byte| *byte == delimiter || *byte == b'\n');
    let end = end.unwrap_or(input.len());
    let is_line_end = input.get(end).is_none_or(|byte| *byte == b'\n');
    let end = if is_line_end && input[..end].ends_with(b"\r") && end < input.len() {
        end - 1
    } else {
        end
    };
    (Bytes::Borrowed(&input[..end]), end)
}

/// A field up to its closing quote. The length includes both quotes.
fn quoted_field(input: &[u8]) -> Result<(Bytes<'_>, usize), Message> {
    let reach = &input[..input.len().min(limits::ROW_BYTES)];
    let mut doubled = false;
    let mut at = 0;
    loop {
        let quote = reach[at..].iter().position(|byte| *byte == b'"');
        at += quote.ok_or_else(msg::has_unclosed_quote)?;
        if reach.get(at + 1) != Some(&b'"') {
            break;
        }
        doubled = true;
        at += 2;
    }
    let inside = &input[..at];
    let field = if doubled {
        Bytes::Owned(without_doubled_quotes(inside))
    } else {
        Bytes::Borrowed(inside)
    };
    Ok((field, at + 2))
}

fn without_doubled_quotes(inside: &[u8]) -> Zeroizing<Vec<u8>> {
    let mut plain = Zeroizing::new(Vec::with_capacity(inside.len()));
    let mut after_quote = false;
    for byte in inside {
        after_quote = *byte == b'"' && !after_quote;
        if !after_quote {
            plain.push(*byte);
        }
    }
    plain
}

/// Writes a field, with quotes if it needs them.
pub(crate) fn push_field(row: &mut String, text: &str) {
    let plain = !text.contains(['"', ',', ';', '\t', '\n', '\r']) && text.trim() == text;
    if plain {
        row.push_str(text);
        return;
    }
    row.push('"');
    for symbol in text.chars() {
        if symbol == '"' {
            row.push('"');
        }
        row.push(symbol);
    }
    row.push('"');
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    /// Line and fields, or line and message.
    type Seen = Result<(u64, Vec<String>), (u64, String)>;

    fn read(input: &str) -> Vec<Seen> {
        Records::of(input.as_bytes())
            .map(|record| match record {
                Ok(record) => {
                    let text = |field: &Bytes| String::from_utf8(field.to_vec()).unwrap();
                    Ok((record.place.line, record.fields.iter().map(text).collect()))
                }
                Err((place, wrong)) => Err((place.line, wrong.problem.to_string())),
            })
            .collect()
    }

    fn row(line: u64, fields: &[&str]) -> Seen {
        Ok((line, fields.iter().map(|field| (*field).to_owned()).collect()))
    }

    #[test]
    fn records_have_the_line_where_they_start() {
        let read = read("a,b\r\n\r\n\"x\r\ny\",\"say \"\"no\"\"\"\n,\n  \n---,---\nlast,");
        assert_eq!(
            read,
            [
                row(1, &["a", "b"]),
                row(3, &["x\r\ny", "say \"no\""]),
                row(8, &["last", ""])
            ],
            "rows without any content are skipped"
        );
    }

    #[test]
    fn an_invalid_row_spoils_no_other() {
        let read = read("a,b\n\"never closed,1\nc,d\n\"x\"y,2\ne,f\n");
        // The second line's quote is closed by the one in the fourth, where other text follows.
        assert_eq!(read[0], row(1, &["a", "b"]));
        assert!(read[1].as_ref().is_err_and(|(line, _)| *line == 2));
        assert_eq!(read[2], row(3, &["c", "d"]));
        assert!(read[3].as_ref().is_err_and(|(line, _)| *line == 4));
        assert_eq!(read[4], row(5, &["e", "f"]));
    }

    #[test]
    fn the_delimiter_is_detected_from_the_first_lines() {
        assert_eq!(delimiter(b"a;b;c\n1,2;3,4;5,6"), b';');
        assert_eq!(delimiter(b"List, as of today\n\na;b;c\n1,5;2;3\n"), b';');
        assert_eq!(delimiter(b"id|name\n1|alice\n"), b'|');
        assert_eq!(delimiter(b"\"a,b,c\"\td\n"), b'\t');
        assert_eq!(delimiter(b"\na,b\n"), b',');
        assert_eq!(delimiter(b""), b',');
    }

    #[test]
    fn a_first_line_can_name_the_delimiter() {
        assert_eq!(read("sep=;\r\na,1;b\r\n"), [row(2, &["a,1", "b"])]);
        assert_eq!(read("\"SEP=\t\"\na,1\tb\n"), [row(2, &["a,1", "b"])]);
    }

    #[test]
    fn spaces_around_quotes_are_no_text() {
        assert_eq!(read("a, \"b, c\" ,d\n"), [row(1, &["a", "b, c", "d"])]);
        assert_eq!(read("a, \"b\" c,d\n"), [row(1, &["a", " \"b\" c", "d"])]);
    }

    #[test]
    fn long_rows_are_refused_and_skipped() {
        let wide = "x,".repeat(300) + "\nnext,row\n";
        assert!(read(&wide)[0].is_err());
        assert_eq!(read(&wide)[1], row(2, &["next", "row"]));
        let long = "y".repeat(limits::ROW_BYTES + 1) + ",z\nnext,row\n";
        assert!(read(&long)[0].is_err());
        assert_eq!(read(&long)[1], row(2, &["next", "row"]));
    }

    proptest! {
        #[test]
        fn what_was_written_is_read(rows in proptest::collection::vec(
            proptest::collection::vec("[a-c \",;\t\r\n\"ä]{0,6}", 2..4), 1..6)
        ) {
            let has_content = |fields: &Vec<String>| fields.iter().any(|field| !is_rule(field.as_bytes()));
            let rows: Vec<_> = rows.into_iter().filter(has_content).collect();
            let mut text = String::new();
            for fields in &rows {
                for (column, field) in fields.iter().enumerate() {
                    if column > 0 {
                        text.push(',');
                    }
                    push_field(&mut text, field);
                }
                text.push('\n');
            }
            let records = Records::new(text.as_bytes(), b',');
            let read: Vec<Vec<String>> = records
                .map(|record| record.map_err(|(_, wrong)| wrong.problem).unwrap())
                .map(|record| record.fields.iter().map(|field| String::from_utf8(field.to_vec()).unwrap()).collect())
                .collect();
            prop_assert_eq!(read, rows);
        }

        #[test]
        fn no_bytes_panic_and_lines_are_counted(input in proptest::collection::vec(
            prop_oneof![Just(b'"'), Just(b','), Just(b'\n'), Just(b'\r'), any::<u8>()], 0..200)
        ) {
            let lines = newlines(&input) + 1;
            for record in Records::new(&input, b',') {
                let line = record.map_or_else(|(place, _)| place.line, |record| record.place.line);
                prop_assert!(line <= lines);
            }
        }
    }
}
