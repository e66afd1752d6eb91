//! The words, names and texts of SQL.

use quorate_message::{FieldError, msg};
use zeroize::Zeroizing;

use crate::formats::{
    encoding,
    text::{Bytes, newlines},
};
use crate::limits;

/// A name without quotes and schema, in lower case.
fn bare(name: &str) -> String {
    let last = name.rsplit('.').next().unwrap_or(name);
    last.trim_matches(['`', '"', '[', ']', '\'']).to_ascii_lowercase()
}

fn is_word(byte: &u8) -> bool {
    byte.is_ascii_alphanumeric() || *byte == b'_'
}

pub(super) struct Scanner<'a> {
    rest: &'a [u8],
    pub(super) line: u64,
    /// Whether a backslash is an escape in text.
    backslash: bool,
    /// Texts without an end so far. Each was followed to the end of the file.
    endless: usize,
}

impl<'a> Scanner<'a> {
    pub(super) fn new(input: &'a [u8]) -> Self {
        // MySQL and MariaDB say so in the first comment, and show it by their backquotes.
        let head = String::from_utf8_lossy(&input[..input.len().min(limits::NAME_BYTES)]);
        Self {
            rest: input,
            line: 1,
            backslash: head.contains("MySQL dump") || head.contains("MariaDB dump"),
            endless: 0,
        }
    }

    fn advance(&mut self, len: usize) -> &'a [u8] {
        let (taken, rest) = self.rest.split_at(len.min(self.rest.len()));
        self.line += newlines(taken);
        self.rest = rest;
        taken
    }

    /// Skips blanks and comments. What MySQL executes in `/*!40101 … */` counts as a comment.
    pub(super) fn skip_blanks(&mut self) {
        loop {
            let blank = self.rest.iter().take_while(|byte| byte.is_ascii_whitespace()).count();
            self.advance(blank);
            if self.rest.starts_with(b"--") || self.rest.starts_with(b"#") {
                self.advance_behind(b"\n");
            } else if self.rest.starts_with(b"/*") {
                self.advance_behind(b"*/");
            } else {
                return;
            }
        }
    }

    fn advance_behind(&mut self, end: &[u8]) {
        let at = self.rest.windows(end.len()).position(|window| window == end);
        self.advance(at.map_or(self.rest.len(), |at| at + end.len()));
    }

    /// The first word of the next statement, which may be empty.
    pub(super) fn statement(&mut self) -> Option<&'a [u8]> {
        self.skip_blanks();
        while self.takes(b';') {
            self.skip_blanks();
        }
        (!self.rest.is_empty()).then(|| self.word())
    }

    fn word(&mut self) -> &'a [u8] {
        self.advance(self.rest.iter().take_while(|byte| is_word(byte)).count())
    }

    pub(super) fn keyword(&mut self, word: &str) -> Option<()> {
        self.skip_blanks();
        let head = self.rest.get(..word.len())?;
        let continues = self.rest.get(word.len()).is_some_and(u8::is_ascii_alphanumeric);
        if continues || !head.eq_ignore_ascii_case(word.as_bytes()) {
            return None;
        }
        self.advance(word.len());
        Some(())
    }

    pub(super) fn takes(&mut self, byte: u8) -> bool {
        self.skip_blanks();
        let there = self.rest.first() == Some(&byte);
        if there {
            self.advance(1);
        }
        there
    }

    /// The name of a table or column, quoted or not, without its schema.
    pub(super) fn name(&mut self) -> Option<String> {
        self.skip_blanks();
        let end = self
            .rest
            .iter()
            .take(4 * limits::NAME_BYTES)
            .position(|byte| byte.is_ascii_whitespace() || matches!(byte, b'(' | b')' | b',' | b';'))?;
        self.backslash |= self.rest[..end].contains(&b'`');
        let name = self.advance(end);
        (end > 0).then(|| bare(&String::from_utf8_lossy(name)))
    }

    /// `(name, name, …)`.
    pub(super) fn names(&mut self) -> Option<Vec<String>> {
        if !self.takes(b'(') {
            return None;
        }
        let mut names = Vec::new();
        while names.len() <= limits::COLUMNS {
            names.push(self.name()?);
            if !self.takes(b',') {
                break;
            }
        }
        self.takes(b')').then_some(names)
    }

    /// The names in `(name type …, name type …, KEY …)`.
    pub(super) fn definitions(&mut self) -> Option<Vec<String>> {
        const NO_COLUMN: [&str; 9] = [
            "primary",
            "key",
            "unique",
            "constraint",
            "index",
            "foreign",
            "check",
            "fulltext",
            "spatial",
        ];
        if !self.takes(b'(') {
            return None;
        }
        let mut names = Vec::new();
        while names.len() <= limits::COLUMNS {
            self.skip_blanks();
            let quoted = matches!(self.rest.first(), Some(b'`' | b'"'));
            let name = self.name()?;
            if quoted || !NO_COLUMN.contains(&name.as_str()) {
                names.push(name);
            }
            if self.skip_until_comma()? == b')' {
                return Some(names);
            }
        }
        None
    }

    /// Skips text and parentheses up to a comma or the closing parenthesis, and that as well.
    fn skip_until_comma(&mut self) -> Option<u8> {
        let mut depth = 0u32;
        loop {
            self.skip_blanks();
            match *self.rest.first()? {
                b'\'' | b'"' | b'`' => {
                    self.text()?;
                    continue;
                }
                b'(' => depth += 1,
                end @ (b')' | b',') if depth == 0 => {
                    self.advance(1);
                    return Some(end);
                }
                b')' => depth -= 1,
                b';' => return None,
                _ => {}
            }
            self.advance(1);
        }
    }

    /// Skips the rest of a statement, up to a semicolon outside text.
    pub(super) fn skip_statement(&mut self) {
        loop {
            self.skip_blanks();
            match self.rest.first() {
                None => return,
                Some(b';') => {
                    self.advance(1);
                    return;
                }
                Some(b'\'' | b'"' | b'`') => self.skip_text(),
                Some(b'$') => self.skip_dollars(),
                Some(_) => {
                    self.advance(1);
                }
            }
        }
    }

    /// Skips a text of any length. One without an end spoils its line, but not many times: that would take too long.
    fn skip_text(&mut self) {
        match self.text_len(self.rest) {
            Some((len, _)) => {
                self.advance(len);
            }
            None if self.endless < limits::ENDLESS_TEXTS => {
                self.endless += 1;
                self.advance_behind(b"\n");
            }
            None => {
                self.advance(self.rest.len());
            }
        }
    }

    /// Skips `$$ … $$` or `$body$ … $body$`, in which PostgreSQL writes functions.
    fn skip_dollars(&mut self) {
        let tag = self.rest[1..].iter().take_while(|byte| is_word(byte)).count() + 2;
        match self.rest.get(tag - 1) {
            Some(b'$') => {
                let tag = self.advance(tag);
                self.advance_behind(tag);
            }
            _ => {
                self.advance(1);
            }
        }
    }

    /// `(value, value, …)`.
    pub(super) fn tuple(&mut self) -> Result<Vec<Option<Bytes<'a>>>, FieldError> {
        let broken = || FieldError::new("row", msg::is_not_a_value_list(), None);
        if !self.takes(b'(') {
            return Err(broken());
        }
        let mut values = Vec::new();
        while values.len() <= limits::COLUMNS {
            values.push(self.value().ok_or_else(broken)?);
            if self.takes(b')') {
                return Ok(values);
            }
            if !self.takes(b',') {
                return Err(broken());
            }
        }
        Err(broken())
    }

    /// NULL, text, a number or bytes.
    fn value(&mut self) -> Option<Option<Bytes<'a>>> {
        self.skip_blanks();
        if self.keyword("null").is_some() {
            return Some(None);
        }
        // The character set of the text: `_binary 'x'`.
        if self.rest.starts_with(b"_") {
            self.word();
            self.skip_blanks();
        }
        match *self.rest.first()? {
            b'\'' => self.text().map(Some),
            b'E' | b'e' | b'N' | b'n' if self.rest.get(1) == Some(&b'\'') => {
                let backslash = std::mem::replace(&mut self.backslash, true);
                self.advance(1);
                let text = self.text();
                self.backslash = backslash;
                text.map(Some)
            }
            b'X' | b'x' if self.rest.get(1) == Some(&b'\'') => {
                self.advance(1);
                let digits = self.text()?;
                bytes(&digits).map(Some)
            }
            b'0' if matches!(self.rest.get(1), Some(b'x')) => {
                self.advance(2);
                bytes(self.word()).map(Some)
            }
            _ => self.bare_value().map(Some),
        }
    }

    fn bare_value(&mut self) -> Option<Bytes<'a>> {
        let len = self
            .rest
            .iter()
            .take(64)
            .take_while(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'-' | b'+' | b'.'))
            .count();
        (len > 0).then(|| Bytes::Borrowed(self.advance(len)))
    }

    /// Text between quotes of one kind. Quotes inside are doubled.
    fn text(&mut self) -> Option<Bytes<'a>> {
        let quote = *self.rest.first()?;
        let (len, escaped) = self.text_len(&self.rest[..self.rest.len().min(limits::ROW_BYTES)])?;
        let inside = &self.advance(len)[1..len - 1];
        Some(if escaped {
            Bytes::Owned(unescaped(inside, quote, self.backslash))
        } else {
            Bytes::Borrowed(inside)
        })
    }

    /// The length of the text at the start with its quotes, and whether it has escapes. `None` if it does not end.
    fn text_len(&self, input: &[u8]) -> Option<(usize, bool)> {
        let quote = *input.first()?;
        let (mut at, mut escaped) = (1, false);
        loop {
            match input.get(at)? {
                b'\\' if self.backslash => {
                    escaped = true;
                    at += 2;
                }
                byte if *byte == quote && input.get(at + 1) == Some(&quote) => {
                    escaped = true;
                    at += 2;
                }
                byte if *byte == quote => return Some((at + 1, escaped)),
                _ => at += 1,
            }
        }
    }

    /// Whether rows follow in parentheses.
    pub(super) fn enters_values(&mut self) -> bool {
        if self.keyword("overriding").is_some() {
            let _ = self.keyword("system").or_else(|| self.keyword("user"));
            let _ = self.keyword("value");
        }
        self.keyword("values").or_else(|| self.keyword("value")).is_some()
    }

    /// Skips the rest of a COPY statement. Returns whether its rows follow, from the next line on.
    pub(super) fn enters_block(&mut self) -> bool {
        let follows = self.keyword("from").and_then(|()| self.keyword("stdin")).is_some();
        self.skip_statement();
        if follows {
            self.advance_behind(b"\n");
        }
        follows
    }

    /// The next line of a COPY block, and its number; `None` at its end.
    pub(super) fn block_line(&mut self) -> Option<(u64, &'a [u8])> {
        let number = self.line;
        let end = self.rest.iter().position(|byte| *byte == b'\n');
        let line = self.advance(end.map_or(self.rest.len(), |end| end + 1));
        let is_end = line.is_empty() || line.trim_ascii_end() == b"\\.";
        let line = line.strip_suffix(b"\n").unwrap_or(line);
        (!is_end).then(|| (number, line.strip_suffix(b"\r").unwrap_or(line)))
    }
}

/// A value of a COPY block; `None` for NULL.
pub(super) fn copied_value(text: &[u8]) -> Option<Bytes<'_>> {
    if text == b"\\N" {
        return None;
    }
    if !text.contains(&b'\\') {
        return Some(Bytes::Borrowed(text));
    }
    let mut plain = Zeroizing::new(Vec::with_capacity(text.len()));
    let mut rest = text;
    while let Some((byte, after)) = rest.split_first() {
        rest = after;
        if *byte != b'\\' {
            plain.push(*byte);
            continue;
        }
        let digits = |text: &[u8], radix: u32, most: usize| {
            let are_digits = text
                .iter()
                .take(most)
                .take_while(|digit| char::from(**digit).is_digit(radix));
            are_digits.count()
        };
        let (value, len) = match after {
            [b'0'..=b'7', ..] => (number(&after[..digits(after, 8, 3)], 8), digits(after, 8, 3)),
            [b'x', hex @ ..] if digits(hex, 16, 2) > 0 => {
                let len = digits(hex, 16, 2);
                (number(&hex[..len], 16), 1 + len)
            }
            [symbol, ..] => (control(*symbol), 1),
            [] => (b'\\', 0),
        };
        plain.push(value);
        rest = &after[len..];
    }
    Some(Bytes::Owned(plain))
}

fn number(digits: &[u8], radix: u32) -> u8 {
    let digits = digits.iter().filter_map(|digit| char::from(*digit).to_digit(radix));
    digits.fold(0, |number, digit| number * radix + digit) as u8
}

/// The character that a letter behind a backslash stands for in a COPY block.
fn control(letter: u8) -> u8 {
    match letter {
        b'b' => 8,
        b't' => b'\t',
        b'n' => b'\n',
        b'v' => 11,
        b'f' => 12,
        b'r' => b'\r',
        other => other,
    }
}

fn bytes<'b>(digits: &[u8]) -> Option<Bytes<'b>> {
    let text = std::str::from_utf8(digits).ok()?;
    encoding::hex(text).map(Bytes::Owned)
}

fn unescaped(inside: &[u8], quote: u8, backslash: bool) -> Zeroizing<Vec<u8>> {
    let mut plain = Zeroizing::new(Vec::with_capacity(inside.len()));
    let mut rest = inside.iter().copied();
    while let Some(byte) = rest.next() {
        if byte == b'\\' && backslash {
            plain.extend(rest.next().map(|next| match next {
                b'0' => 0,
                b'n' => b'\n',
                b'r' => b'\r',
                b't' => b'\t',
                b'b' => 8,
                b'Z' => 26,
                other => other,
            }));
            continue;
        }
        plain.push(byte);
        if byte == quote {
            // Skips the second quote of a doubled one.
            rest.next();
        }
    }
    plain
}
