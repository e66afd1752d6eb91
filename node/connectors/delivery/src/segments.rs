//! Counts the messages that a text needs on a mobile network: the alphabet is that of 3GPP TS 23.038, segmentation that
//! of TS 23.040 section 9.2.3.24.1.
//!
//! A text in the GSM alphabet has room for 160 septets in a single message and 153 in each of several. One character
//! outside that alphabet turns the whole text into UCS-2, with 70 and 67 units. A character of the extension table
//! takes two septets, one beyond the Basic Multilingual Plane two units; neither is split between two messages.

use zeroize::Zeroizing;

/// The alphabet of a text message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Alphabet {
    /// 7 bits per character.
    Gsm7,
    /// 16 bits per unit.
    Ucs2,
}

/// The size of a text in messages.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Segments {
    /// The alphabet it needs.
    pub alphabet: Alphabet,
    /// Number of messages; 0 for an empty text.
    pub count: usize,
    /// The first character that is not in the GSM alphabet.
    pub odd_one: Option<char>,
}

/// An encoded text, segmented in the same way as it is counted.
pub(crate) struct EncodedText {
    pub(crate) alphabet: Alphabet,
    /// One message each, without user data headers.
    pub(crate) parts: Vec<Zeroizing<Vec<u8>>>,
}

/// Octets of the user data header at the start of each of several parts.
pub(crate) const UDH_BYTES: usize = 6;

/// Escape to the extension table (TS 23.038 section 6.2.1.1).
const ESCAPE: u8 = 0x1B;

const GSM7: &str = "@£$¥èéùìòÇ\nØø\rÅåΔ_ΦΓΛΩΠΨΣΘΞÆæßÉ !\"#¤%&'()*+,-./0123456789:;<=>?\
                    ¡ABCDEFGHIJKLMNOPQRSTUVWXYZÄÖÑÜ§¿abcdefghijklmnopqrstuvwxyzäöñüà";
const GSM7_EXTENSION: &str = "\u{c}^{}\\[~]|€";
const GSM7_EXTENSION_OCTETS: [u8; 10] = [0x0A, 0x14, 0x28, 0x29, 0x2F, 0x3C, 0x3D, 0x3E, 0x40, 0x65];

impl Segments {
    /// Counts the messages that `text` needs.
    #[must_use]
    pub fn of(text: &str) -> Self {
        let odd_one = text.chars().find(|character| septets(*character).is_none());
        let (alphabet, sizes) = divide(text, false);
        Self {
            alphabet,
            count: sizes.len(),
            odd_one,
        }
    }
}

impl EncodedText {
    /// Encodes `text` in the alphabet that it needs, or always in UCS-2. The GSM alphabet is not packed: each septet
    /// takes an octet.
    pub(crate) fn of(text: &str, always_ucs2: bool) -> Self {
        let (alphabet, sizes) = divide(text, always_ucs2);
        let mut rest = text.chars();
        let mut part = |characters: usize| {
            // Enough room for the whole part: a growing buffer would leave copies behind.
            let mut part = Zeroizing::new(Vec::with_capacity(4 * characters));
            for character in rest.by_ref().take(characters) {
                match alphabet {
                    Alphabet::Gsm7 => part.extend(gsm7(character)),
                    Alphabet::Ucs2 => part.extend(ucs2(character)),
                }
            }
            part
        };
        let parts = sizes.into_iter().map(&mut part).collect();
        Self { alphabet, parts }
    }

    /// The octets of all parts in one buffer.
    pub(crate) fn whole(&self) -> Zeroizing<Vec<u8>> {
        let length = self.parts.iter().map(|part| part.len()).sum();
        let mut whole = Zeroizing::new(Vec::with_capacity(length));
        self.parts.iter().for_each(|part| whole.extend_from_slice(part));
        whole
    }
}

/// The alphabet of a text, and the number of characters in each of its messages.
fn divide(text: &str, always_ucs2: bool) -> (Alphabet, Vec<usize>) {
    match !always_ucs2 && text.chars().all(|character| septets(character).is_some()) {
        true => (Alphabet::Gsm7, parts(text.chars().filter_map(septets), 160, 153)),
        false => (Alphabet::Ucs2, parts(text.chars().map(char::len_utf16), 70, 67)),
    }
}

/// The octets of a character in the GSM alphabet; empty if it is not in it.
fn gsm7(character: char) -> impl Iterator<Item = u8> {
    // The escape comes between Ξ and Æ and is not in the table.
    let code = |place: usize| u8::try_from(place).map_or(0, |place| place + u8::from(place >= ESCAPE));
    let plain = GSM7.chars().position(|one| one == character).map(code);
    let extended = GSM7_EXTENSION.chars().position(|one| one == character);
    let extended = extended.map(|place| [ESCAPE, GSM7_EXTENSION_OCTETS[place]]);
    plain.into_iter().chain(extended.into_iter().flatten())
}

fn ucs2(character: char) -> impl Iterator<Item = u8> {
    let mut units = [0; 2];
    let count = character.encode_utf16(&mut units).len();
    units.into_iter().take(count).flat_map(u16::to_be_bytes)
}

/// Septets of a character in the GSM alphabet; `None` if it is not in it.
fn septets(character: char) -> Option<usize> {
    if GSM7.contains(character) {
        Some(1)
    } else {
        GSM7_EXTENSION.contains(character).then_some(2)
    }
}

/// The number of characters in each message, given the sizes of all characters.
fn parts(sizes: impl Iterator<Item = usize>, alone: usize, together: usize) -> Vec<usize> {
    let (mut total, mut parts, mut filled) = (0, Vec::new(), together);
    for size in sizes {
        total += size;
        if filled + size > together {
            parts.push(0);
            filled = 0;
        }
        filled += size;
        if let Some(characters) = parts.last_mut() {
            *characters += 1;
        }
    }
    match total <= alone && !parts.is_empty() {
        true => vec![parts.iter().sum()],
        false => parts,
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn segments_are_counted_as_networks_do() {
        let count = |text: &str| (Segments::of(text).alphabet, Segments::of(text).count);
        for (text, wanted) in [
            (String::new(), (Alphabet::Gsm7, 0)),
            ("a".repeat(160), (Alphabet::Gsm7, 1)),
            ("a".repeat(161), (Alphabet::Gsm7, 2)),
            ("a".repeat(306), (Alphabet::Gsm7, 2)),
            ("a".repeat(307), (Alphabet::Gsm7, 3)),
            ("€".repeat(80), (Alphabet::Gsm7, 1)),
            ("€".repeat(81), (Alphabet::Gsm7, 2)),
            // 76 of them fill 152 of 153 septets; the last one stays empty.
            ("€".repeat(153), (Alphabet::Gsm7, 3)),
            ("ş".repeat(70), (Alphabet::Ucs2, 1)),
            ("ş".repeat(71), (Alphabet::Ucs2, 2)),
            ("ş".repeat(134), (Alphabet::Ucs2, 2)),
            ("ş".repeat(135), (Alphabet::Ucs2, 3)),
            ("😀".repeat(35), (Alphabet::Ucs2, 1)),
            ("😀".repeat(67), (Alphabet::Ucs2, 3)),
        ] {
            assert_eq!(count(&text), wanted, "{text}");
        }
        assert_eq!(Segments::of("code ığ").odd_one, Some('ı'));
        assert_eq!(Segments::of("ÄÖÜ ñ @ {}").odd_one, None);
        assert_eq!(GSM7.chars().count(), 127, "128 with the escape");
    }

    #[test]
    fn octets_are_those_of_the_tables() {
        let octets = |text: &str, always_ucs2: bool| EncodedText::of(text, always_ucs2).whole();
        assert_eq!(octets("@Ξ Æaà€", false).as_slice(), b"\x00\x1A\x20\x1Ca\x7F\x1B\x65");
        assert_eq!(octets("aş😀", false).as_slice(), b"\0a\x01\x5F\xD8\x3D\xDE\x00");
        assert_eq!(octets("a", true).as_slice(), b"\0a");
        assert!(EncodedText::of("", false).parts.is_empty());
    }

    proptest! {
        #[test]
        fn a_text_is_divided_as_it_is_counted(text in "[a€ş😀]{0,400}") {
            let (coded, counted) = (EncodedText::of(&text, false), Segments::of(&text));
            prop_assert_eq!((coded.alphabet, coded.parts.len()), (counted.alphabet, counted.count));
            let most = match (coded.alphabet, counted.count) {
                (Alphabet::Gsm7, 1) => 160,
                (Alphabet::Gsm7, _) => 153,
                (Alphabet::Ucs2, 1) => 140,
                (Alphabet::Ucs2, _) => 134,
            };
            prop_assert!(coded.parts.iter().all(|part| (1..=most).contains(&part.len())));
            let all: Vec<u8> = match coded.alphabet {
                Alphabet::Gsm7 => text.chars().flat_map(gsm7).collect(),
                Alphabet::Ucs2 => text.encode_utf16().flat_map(u16::to_be_bytes).collect(),
            };
            prop_assert_eq!(coded.whole().to_vec(), all);
            prop_assert!(coded.parts.iter().all(|part| is_of_whole_characters(coded.alphabet, part)));
        }
    }

    fn is_of_whole_characters(alphabet: Alphabet, part: &[u8]) -> bool {
        match alphabet {
            Alphabet::Gsm7 => part.last() != Some(&ESCAPE),
            Alphabet::Ucs2 => {
                let units = part.chunks(2).map(|unit| u16::from_be_bytes([unit[0], unit[1]]));
                char::decode_utf16(units).all(|character| character.is_ok())
            }
        }
    }
}
