//! The encodings of text files. Everything behind [`text`](crate::formats::text) sees UTF-8.

use std::{fmt, str::FromStr};

use encoding_rs::{DecoderResult, Encoding, UTF_16BE, UTF_16LE};
use zeroize::Zeroizing;

use crate::formats::{error::ImportError, text::newlines};

/// The encoding of a text file, by any name that browsers know: `windows-1252`, `latin2`, `gbk`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Charset(&'static Encoding);

/// Not the name of an encoding.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("unknown encoding; use a name such as windows-1252, windows-1250, windows-1251, iso-8859-15, gbk or shift_jis")]
pub struct NoSuchCharset;

impl FromStr for Charset {
    type Err = NoSuchCharset;

    fn from_str(name: &str) -> Result<Self, NoSuchCharset> {
        Encoding::for_label(name.as_bytes()).map(Charset).ok_or(NoSuchCharset)
    }
}

impl fmt::Display for Charset {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        to.write_str(self.0.name())
    }
}

impl Charset {
    pub(crate) const UTF_16LE: Charset = Charset(UTF_16LE);
    pub(crate) const UTF_16BE: Charset = Charset(UTF_16BE);

    /// Whether UTF-8 text in this encoding can only be meant as UTF-8: no other text looks like it by chance.
    pub(crate) fn yields_to_utf8(self) -> bool {
        self.0.is_ascii_compatible()
    }

    /// The text in UTF-8. It is decoded twice, to allocate once: a buffer that grows would leave secrets behind.
    pub(crate) fn decode(self, input: &[u8]) -> Result<Zeroizing<Vec<u8>>, ImportError> {
        let (mut bytes, mut lines) = (0, 0);
        let whole = self.pieces(input, |piece| {
            bytes += piece.len();
            lines += newlines(piece);
        });
        if !whole {
            return Err(ImportError::NotInCharset {
                line: lines + 1,
                charset: self,
            });
        }
        let mut text = Zeroizing::new(Vec::with_capacity(bytes));
        self.pieces(input, |piece| text.extend_from_slice(piece));
        Ok(text)
    }

    /// Decodes piece by piece. Returns whether all of the input is text in this encoding.
    fn pieces(self, mut input: &[u8], mut take: impl FnMut(&[u8])) -> bool {
        let mut decoder = self.0.new_decoder_without_bom_handling();
        let mut piece = Zeroizing::new([0; 4_096]);
        loop {
            let (result, read, written) = decoder.decode_to_utf8_without_replacement(input, &mut piece[..], true);
            take(&piece[..written]);
            input = &input[read..];
            match result {
                DecoderResult::InputEmpty => return true,
                DecoderResult::OutputFull => {}
                DecoderResult::Malformed(..) => return false,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_as_people_write_them() {
        for name in ["windows-1252", "CP1252", "latin1", "Shift_JIS", "gbk", "ISO-8859-15"] {
            assert!(name.parse::<Charset>().is_ok(), "{name}");
        }
        assert_eq!("windows".parse::<Charset>(), Err(NoSuchCharset));
    }

    #[test]
    fn text_longer_than_a_piece_is_decoded_to_its_end() {
        let charset: Charset = "windows-1252".parse().unwrap();
        let input = [b'\xfc'; 10_000];
        assert!(
            charset
                .decode(&input)
                .is_ok_and(|text| *text == "ü".repeat(10_000).into_bytes())
        );
        let odd = Charset::UTF_16LE.decode(b"a\0\n\0b");
        assert!(matches!(odd, Err(ImportError::NotInCharset { line: 2, .. })));
    }
}
