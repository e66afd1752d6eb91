//! UTF-16 strings for passwords. Each conversion allocates once, so that no copy escapes being wiped.

use zeroize::Zeroizing;

/// Encodes text and appends a zero.
pub fn encode(text: &str) -> Zeroizing<Vec<u16>> {
    let mut units = Zeroizing::new(Vec::with_capacity(text.len() + 1));
    units.extend(text.encode_utf16().chain([0]));
    units
}

/// Decodes the units before the first zero.
pub fn decode(units: &[u16]) -> Zeroizing<String> {
    let units = before_zero(units);
    let mut text = Zeroizing::new(String::with_capacity(units.len() * 3));
    text.extend(char::decode_utf16(units.iter().copied()).map(|unit| unit.unwrap_or(char::REPLACEMENT_CHARACTER)));
    text
}

/// The units before the first zero, or all of them.
pub fn before_zero(units: &[u16]) -> &[u16] {
    units.split(|&unit| unit == 0).next().unwrap_or_default()
}
