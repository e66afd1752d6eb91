//! What phones, word processors and address books do to a text, undone.

use std::borrow::Cow;

use crate::limits::DOMAIN_INPUT_BYTES;

/// What keyboards with automatic punctuation write in place of `'`.
const APOSTROPHES: [char; 3] = ['\u{2018}', '\u{2019}', '\u{2BC}'];

/// Removes spaces and invisible characters from both ends.
#[must_use]
pub fn trim_pasted(text: &str) -> &str {
    text.trim_matches(|character: char| character.is_whitespace() || is_invisible(character))
}

/// Direction marks, zero-width characters and the soft hyphen, which are copied along with visible text.
pub(crate) fn is_invisible(character: char) -> bool {
    matches!(
        character,
        '\u{200B}'..='\u{200F}' | '\u{202A}'..='\u{202E}' | '\u{2066}'..='\u{2069}'
    ) || "\u{AD}\u{61C}\u{2060}\u{FEFF}".contains(character)
}

/// Replaces curly apostrophes by `'`.
#[must_use]
pub fn straight_apostrophes(text: &str) -> Cow<'_, str> {
    match text.contains(APOSTROPHES) {
        true => text.replace(APOSTROPHES, "'").into(),
        false => text.into(),
    }
}

/// A domain as DNS knows it: `örnek.example` becomes `xn--rnek-4qa.example` (UTS 46). An ASCII text is returned
/// unchanged and unchecked. `None` if the domain cannot be converted.
#[must_use]
pub fn ascii_domain(domain: &str) -> Option<Cow<'_, str>> {
    if domain.is_ascii() {
        return Some(domain.into());
    }
    if domain.len() > DOMAIN_INPUT_BYTES {
        return None;
    }
    idna::domain_to_ascii_cow(domain.as_bytes(), idna::AsciiDenyList::URL).ok()
}
