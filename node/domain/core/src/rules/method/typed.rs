//! Codes as users type them. Every place where a code can be typed reads it here.
//!
//! Screens show codes in groups, and the keyboard of a phone writes the digits of its own script. Blanks and dashes in
//! a code therefore do not matter, and a digit is a digit in every script. Which letters stand for which digit is known
//! to the methods.
//!
//! Caveats
//! - This is for codes only. In a password, every character counts.
//! - Only judging nodes read codes. The log contains what a code uses up, so it does not depend on these tables.

use std::ops::Deref;

use zeroize::Zeroizing;

/// A code in the form in which methods compare it: letters and digits in ASCII. Whatever cannot be part of a code is
/// still there, so that it matches nothing.
pub struct Code(Zeroizing<Vec<u8>>);

impl Code {
    /// Reads what was typed.
    pub fn read(typed: &[u8]) -> Code {
        // Allocated once in full: nothing gets longer here, and a growing buffer leaves copies behind.
        let mut plain = Zeroizing::new(Vec::with_capacity(typed.len()));
        let Ok(text) = std::str::from_utf8(typed) else {
            plain.extend_from_slice(typed);
            return Code(plain);
        };
        for c in text.chars() {
            match sign(c) {
                Sign::Letter(letter) => plain.push(letter),
                Sign::Blank | Sign::Dash => {}
                Sign::Other => plain.extend_from_slice(c.encode_utf8(&mut [0; 4]).as_bytes()),
            }
        }
        Code(plain)
    }

    /// The PIN in front, and the code after it. None if there is less than a PIN.
    pub(crate) fn behind_pin(&self, digits: usize) -> Option<(&[u8], Code)> {
        let (pin, code) = self.0.split_at_checked(digits)?;
        Some((pin, Code(Zeroizing::new(code.to_vec()))))
    }
}

impl Deref for Code {
    type Target = [u8];

    fn deref(&self) -> &[u8] {
        &self.0
    }
}

/// What a character means in a code.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Sign {
    /// This letter or digit.
    Letter(u8),
    /// A space, or a mark that shows nothing: text that was copied may contain it.
    Blank,
    Dash,
    Other,
}

fn sign(c: char) -> Sign {
    match c {
        '0'..='9' | 'A'..='Z' | 'a'..='z' => Sign::Letter(c as u8),
        // Full-width letters. They are in the same order as in ASCII.
        'Ａ'..='Ｚ' | 'ａ'..='ｚ' => Sign::Letter((u32::from(c) - 0xfee0) as u8),
        // The last two are what a Japanese keyboard writes for a dash.
        '-' | '\u{2010}'..='\u{2015}' | '\u{2212}' | '\u{fe58}' | '\u{fe63}' | '\u{ff0d}' | 'ー' | 'ｰ' => Sign::Dash,
        '\u{ad}'
        | '\u{61c}'
        | '\u{200b}'..='\u{200f}'
        | '\u{202a}'..='\u{202e}'
        | '\u{2060}'..='\u{2069}'
        | '\u{feff}' => Sign::Blank,
        _ if c.is_whitespace() => Sign::Blank,
        _ => digit(c).map_or(Sign::Other, Sign::Letter),
    }
}

/// The zeros of the scripts that phones have a keyboard for. In each of them, the other digits follow in order.
const ZEROS: [u32; 39] = [
    0x660, 0x6f0, 0x7c0, 0x966, 0x9e6, 0xa66, 0xae6, 0xb66, 0xbe6, 0xc66, 0xce6, 0xd66, 0xde6, 0xe50, 0xed0, 0xf20,
    0x1040, 0x1090, 0x17e0, 0x1810, 0x1946, 0x19d0, 0x1a80, 0x1a90, 0x1b50, 0x1bb0, 0x1c40, 0x1c50, 0xa620, 0xa8d0,
    0xa900, 0xa9d0, 0xa9f0, 0xaa50, 0xabf0, 0xff10, 0x10d30, 0x11136, 0x1e950,
];

/// A digit of another script, in ASCII.
fn digit(c: char) -> Option<u8> {
    let value = |zero: u32| u32::from(c).checked_sub(zero).filter(|value| *value < 10);
    ZEROS.into_iter().find_map(value).map(|value| b'0' + value as u8)
}

/// Whether users may take this character for a gap between two inputs.
pub(crate) fn is_blank(c: char) -> bool {
    sign(c) == Sign::Blank
}

/// Where a code of so many letters ends that a text begins with. None if there are fewer, or something else between
/// them.
pub(crate) fn end_of_first(text: &str, letters: usize) -> Option<usize> {
    let mut found = letters_of(text.char_indices());
    found
        .nth(letters.checked_sub(1)?)
        .map(|(place, letter)| place + letter.len_utf8())
}

/// Where a code of so many letters begins that a text ends with, in the same way.
pub(crate) fn start_of_last(text: &str, letters: usize) -> Option<usize> {
    let mut found = letters_of(text.char_indices().rev());
    found.nth(letters.checked_sub(1)?).map(|(place, _)| place)
}

/// The letters and digits up to the first character that cannot be in a code.
fn letters_of(text: impl Iterator<Item = (usize, char)>) -> impl Iterator<Item = (usize, char)> {
    text.take_while(|(_, c)| sign(*c) != Sign::Other)
        .filter(|(_, c)| is_letter(*c))
}

fn is_letter(c: char) -> bool {
    matches!(sign(c), Sign::Letter(_))
}

/// The lengths of the groups in which a code is typed.
pub(crate) fn groups(typed: &str) -> impl Iterator<Item = usize> {
    let groups = typed.split(|c| !is_letter(c));
    groups.map(|group| group.chars().count()).filter(|letters| *letters > 0)
}

/// Whether the input could be a date. Passwords end with dates (`24-12-31`), and no one types a code like that.
pub(super) fn is_like_date(typed: &str) -> bool {
    typed.chars().any(|c| sign(c) == Sign::Dash) && groups(typed).any(|letters| letters < 3)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_code_is_read_however_it_is_written() {
        for typed in [
            "492039",
            " 492 039 ",
            "49 20 39",
            "492-039",
            "492–039",
            "492\u{a0}039",
            "492\u{202f}039",
            "\u{202a}492039\u{202c}",
            "４９２０３９",
            "４９２　０３９",
            "４９２ー０３９",
            "٤٩٢٠٣٩",
            "۴۹۲۰۳۹",
            "४९२०३९",
            "๔๙๒๐๓๙",
            "492039\r\n",
        ] {
            assert_eq!(&*Code::read(typed.as_bytes()), b"492039", "{typed}");
        }
        assert_eq!(&*Code::read("ＡＢcd-４".as_bytes()), b"ABcd4");
    }

    #[test]
    fn what_is_no_part_of_a_code_stays_there() {
        for typed in ["492.039", "492039é", "492039²", "492_039", "①②③④⑤⑥"] {
            assert_eq!(&*Code::read(typed.as_bytes()), typed.as_bytes(), "{typed}");
        }
        assert_eq!(&*Code::read(b"492 039\xff"), b"492 039\xff", "no text at all");
        assert_eq!(&*Code::read(b" - "), b"");
    }

    #[test]
    fn a_pin_is_separated_by_its_digits() {
        let typed = Code::read("４７１１ 492-039".as_bytes());
        let (pin, code) = typed.behind_pin(4).unwrap();
        assert_eq!((pin, &*code), (&b"4711"[..], &b"492039"[..]));
        assert!(typed.behind_pin(11).is_none());
    }

    #[test]
    fn a_code_is_found_at_either_end_of_a_text() {
        for (text, letters, start) in [
            ("pw492039", 6, Some(2)),
            ("pw 492 039", 6, Some(3)),
            ("pw492 039 ", 6, Some(2)),
            ("pw４９２０３９", 6, Some(2)),
            ("pä492039", 7, None),
            ("492039", 7, None),
            ("492039", 0, None),
        ] {
            assert_eq!(start_of_last(text, letters), start, "{text}");
        }
        for (text, letters, end) in [
            ("492039pw", 6, Some(6)),
            (" 492 039 pw", 6, Some(8)),
            ("4é", 2, None),
            ("", 1, None),
        ] {
            assert_eq!(end_of_first(text, letters), end, "{text}");
        }
    }
}
