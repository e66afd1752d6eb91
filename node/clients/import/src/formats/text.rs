//! Makes UTF-8 with line feeds of what people have, and counts lines.
//!
//! Files arrive in UTF-16 (Notepad, PowerShell, Excel's "Unicode text"), in code pages, with a byte order mark, or with
//! the line ends of old Macs. Readers do not have to know that.

use std::ops::Deref;

use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use crate::formats::{charset::Charset, error::ImportError};

/// A value of the input: borrowed if it appears there unchanged, otherwise a copy that is wiped.
pub(crate) enum Bytes<'a> {
    Borrowed(&'a [u8]),
    Owned(Zeroizing<Vec<u8>>),
}

impl Deref for Bytes<'_> {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        match self {
            Bytes::Borrowed(bytes) => bytes,
            Bytes::Owned(bytes) => bytes,
        }
    }
}

/// Says what a file is, and what to do with it.
type Advice = fn() -> Message;

/// Files that contain the right thing, but not as text, by their first bytes.
const PACKED: [(&[u8], Advice); 8] = [
    (b"PK\x03\x04", msg::file_is_zip),
    (b"\xd0\xcf\x11\xe0", msg::file_is_excel),
    (b"\x1f\x8b", || msg::file_is_compressed("gzip", "gunzip FILE")),
    (b"BZh", || msg::file_is_compressed("bzip2", "bunzip2 FILE")),
    (b"\xfd7zXZ", || msg::file_is_compressed("xz", "unxz FILE")),
    (b"-----BEGIN PGP MESSAGE", || msg::file_is_pgp("gpg --decrypt FILE")),
    (b"SQLite format 3", || {
        msg::file_is_database("SQLite", "sqlite3 FILE .dump")
    }),
    (b"PGDMP", || {
        msg::file_is_database("PostgreSQL", "pg_restore -f dump.sql FILE")
    }),
];

/// The whole file in UTF-8, without a byte order mark and with `\n` or `\r\n` at the end of every line. `charset` is
/// what the operator said; what the file itself says, or proves, comes first.
pub(crate) fn decoded(input: &[u8], charset: Option<Charset>) -> Result<Bytes<'_>, ImportError> {
    if let Some((_, what)) = PACKED.iter().find(|(start, _)| input.starts_with(start)) {
        return Err(ImportError::Unreadable(what()));
    }
    if input.starts_with(b"\xff\xfe\0\0") || input.starts_with(b"\0\0\xfe\xff") {
        return Err(ImportError::Unreadable(msg::file_is_utf32()));
    }
    let (sure, text) = match input {
        [0xef, 0xbb, 0xbf, text @ ..] => (None, text),
        [0xff, 0xfe, text @ ..] => (Some(Charset::UTF_16LE), text),
        [0xfe, 0xff, text @ ..] => (Some(Charset::UTF_16BE), text),
        // Without a mark: the zeroes between ASCII letters.
        [1..=255, 0, 1..=255, 0, ..] => (Some(Charset::UTF_16LE), input),
        [0, 1..=255, 0, 1..=255, ..] => (Some(Charset::UTF_16BE), input),
        _ => (None, input),
    };
    let said = || {
        let charset = charset.or_else(|| declared(text))?;
        let is_utf8 = charset.yields_to_utf8() && std::str::from_utf8(text).is_ok();
        (!is_utf8).then_some(charset)
    };
    let text = match sure.or_else(said) {
        Some(charset) => Bytes::Owned(charset.decode(text)?),
        None => Bytes::Borrowed(text),
    };
    Ok(with_line_feeds(text))
}

/// The encoding in an XML declaration.
fn declared(text: &[u8]) -> Option<Charset> {
    let head = text.strip_prefix(b"<?xml")?;
    let head = std::str::from_utf8(&head[..head.iter().take(200).position(|byte| *byte == b'>')?]).ok()?;
    let (_, rest) = head.split_once("encoding")?;
    let charset: Charset = rest.split(['"', '\'']).nth(1)?.parse().ok()?;
    // What can be read up to here is not UTF-16, whatever it says.
    charset.yields_to_utf8().then_some(charset)
}

/// Turns every carriage return that ends a line alone into a line feed.
fn with_line_feeds(text: Bytes<'_>) -> Bytes<'_> {
    let is_alone = |text: &[u8], at: usize| text[at] == b'\r' && text.get(at + 1) != Some(&b'\n');
    if !(0..text.len()).any(|at| is_alone(&text, at)) {
        return text;
    }
    let mut text = match text {
        Bytes::Borrowed(text) => Zeroizing::new(text.to_vec()),
        Bytes::Owned(text) => text,
    };
    for at in 0..text.len() {
        if is_alone(&text, at) {
            text[at] = b'\n';
        }
    }
    Bytes::Owned(text)
}

/// A field's text.
pub(crate) fn utf8<'a>(field: &'static str, bytes: &'a [u8]) -> Result<&'a str, FieldError> {
    std::str::from_utf8(bytes).map_err(|_| FieldError::new(field, msg::is_not_utf8(), None))
}

/// A whole file's text.
pub(crate) fn whole(input: &[u8]) -> Result<&str, ImportError> {
    std::str::from_utf8(input).map_err(|error| ImportError::NotUtf8 {
        line: 1 + newlines(&input[..error.valid_up_to()]),
    })
}

/// The number of line breaks.
pub(crate) fn newlines(bytes: &[u8]) -> u64 {
    bytes.iter().filter(|byte| **byte == b'\n').count() as u64
}

/// Lines without their line breaks, with their numbers from 1.
pub(crate) fn lines(input: &[u8]) -> impl Iterator<Item = (u64, &[u8])> {
    input
        .split(|byte| *byte == b'\n')
        .map(|line| line.strip_suffix(b"\r").unwrap_or(line))
        .zip(1..)
        .map(|(line, number)| (number, line))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(input: &[u8], charset: &str) -> Result<String, ImportError> {
        decoded(input, charset.parse().ok()).map(|text| String::from_utf8(text.to_vec()).unwrap())
    }

    #[test]
    fn one_text_in_many_encodings() {
        let utf16 = |mark: &[u8], unit: fn(u16) -> [u8; 2]| {
            let units: Vec<u8> = "dü\r\n".encode_utf16().flat_map(unit).collect();
            [mark, &units].concat()
        };
        for (input, charset) in [
            ("dü\r\n".as_bytes().to_vec(), ""),
            ("\u{feff}dü\r\n".as_bytes().to_vec(), ""),
            (utf16(b"\xff\xfe", u16::to_le_bytes), ""),
            (utf16(b"\xfe\xff", u16::to_be_bytes), "windows-1252"),
            (b"d\xfc\r\n".to_vec(), "windows-1252"),
        ] {
            assert_eq!(read(&input, charset), Ok("dü\r\n".to_owned()), "{input:?}");
        }
        assert_eq!(read(b"a\0b\0", ""), Ok("ab".to_owned()));
        assert_eq!(
            read("ü".as_bytes(), "windows-1252"),
            Ok("ü".to_owned()),
            "it is UTF-8 after all"
        );
        let xml = b"<?xml version='1.0' encoding=\"ISO-8859-1\" standalone=\"yes\"?><a>\xfc</a>";
        assert!(read(xml, "").is_ok_and(|text| text.ends_with("<a>ü</a>")));
    }

    #[test]
    fn every_line_end_becomes_one_that_readers_know() {
        assert_eq!(read(b"a\rb\r\nc\n\r\rd\r", ""), Ok("a\nb\r\nc\n\n\nd\n".to_owned()));
    }

    #[test]
    fn what_is_no_text_is_named() {
        for (input, word) in [
            (&b"PK\x03\x04..."[..], "workbook"),
            (b"\x1f\x8b\x08", "gunzip"),
            (b"\xff\xfe\0\0a\0\0\0", "UTF-32"),
        ] {
            let error = read(input, "").unwrap_err().to_string();
            assert!(error.contains(word), "{error}");
        }
    }
}
