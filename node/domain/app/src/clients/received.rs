//! Text from devices. It should be UTF-8 (RFC 2865, section 5), but some send the bytes of their own character set.
//!
//! What is not UTF-8 is read as Windows-1252. Latin-1 differs from it only in control characters that no one types, and
//! every byte has a meaning, so there is one such reading, from which the bytes can be restored.

use std::borrow::Cow;

use zeroize::Zeroizing;

/// The characters of 0x80 to 0x9f. Five of these bytes stand for nothing there and are control characters, as in
/// Latin-1.
const WINDOWS: [char; 32] = [
    '€', '\u{81}', '‚', 'ƒ', '„', '…', '†', '‡', 'ˆ', '‰', 'Š', '‹', 'Œ', '\u{8d}', 'Ž', '\u{8f}', '\u{90}', '‘', '’',
    '“', '”', '•', '–', '—', '˜', '™', 'š', '›', 'œ', '\u{9d}', 'ž', 'Ÿ',
];

/// Reads a name or another text that is no secret.
#[must_use]
pub fn received_text(received: &[u8]) -> Cow<'_, str> {
    match std::str::from_utf8(received) {
        Ok(text) => Cow::Borrowed(text),
        Err(_) => Cow::Owned(received.iter().map(|byte| character(*byte)).collect()),
    }
}

/// What the user typed, in UTF-8.
pub(crate) struct Typed {
    pub(crate) text: Zeroizing<Vec<u8>>,
    /// Whether it had to be read as Windows-1252.
    pub(crate) is_converted: bool,
}

impl Typed {
    pub(crate) fn read(received: Zeroizing<Vec<u8>>) -> Self {
        if std::str::from_utf8(&received).is_ok() {
            return Self {
                text: received,
                is_converted: false,
            };
        }
        // Allocated once in full: a growing buffer leaves copies behind that are never wiped.
        let mut text = Zeroizing::new(Vec::with_capacity(3 * received.len()));
        for byte in received.iter() {
            text.extend_from_slice(character(*byte).encode_utf8(&mut [0; 4]).as_bytes());
        }
        Self {
            text,
            is_converted: true,
        }
    }
}

/// The bytes as they were received, for a part of a text that had to be converted.
pub(crate) fn as_received(converted: &[u8]) -> Zeroizing<Vec<u8>> {
    let mut received = Zeroizing::new(Vec::with_capacity(converted.len()));
    let text = std::str::from_utf8(converted).unwrap_or_default();
    received.extend(text.chars().filter_map(byte));
    received
}

fn character(byte: u8) -> char {
    match byte {
        0x80..=0x9f => WINDOWS[usize::from(byte - 0x80)],
        _ => char::from(byte),
    }
}

fn byte(character: char) -> Option<u8> {
    let place = (0x80..).zip(WINDOWS).find(|(_, other)| *other == character);
    place.map(|(byte, _)| byte).or_else(|| u8::try_from(character).ok())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn latin_1_and_windows_1252_are_read_where_utf_8_is_not() {
        for (received, text) in [
            (&b"J\xfcrgen"[..], "Jürgen"),
            ("Jürgen".as_bytes(), "Jürgen"),
            (b"gr\xf6\xdfe \x80 \x9c", "größe € œ"),
            (b"\x81\xe9", "\u{81}é"),
            (b"", ""),
        ] {
            assert_eq!(received_text(received), text);
            let typed = Typed::read(Zeroizing::new(received.to_vec()));
            assert_eq!(&**typed.text, text.as_bytes());
            assert_eq!(typed.is_converted, std::str::from_utf8(received).is_err());
        }
    }

    #[test]
    fn every_byte_comes_back() {
        let all: Vec<u8> = (0..=255).collect();
        let typed = Typed::read(Zeroizing::new(all.clone()));
        assert_eq!(*as_received(&typed.text), all);
    }
}
