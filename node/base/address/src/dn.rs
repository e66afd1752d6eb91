//! Escapes in the distinguished names of LDAP (RFC 4514): `\,` and `\2c` both stand for a comma.

/// Splits at each of the `separators` that is not escaped.
pub fn split<'a>(text: &'a str, separators: &'static [char]) -> impl Iterator<Item = &'a str> {
    let mut escaped = false;
    text.split(move |character| {
        let separates = separators.contains(&character) && !escaped;
        escaped = character == '\\' && !escaped;
        separates
    })
}

/// Decodes a value. Returns `None` if an escape is incomplete or the result is not UTF-8.
#[must_use]
pub fn unescape(value: &str) -> Option<String> {
    let (bytes, is_well_formed) = decode(value);
    String::from_utf8(bytes).ok().filter(|_| is_well_formed)
}

/// Decodes a value from another product's export. An incomplete escape only loses its backslash.
#[must_use]
pub fn unescape_lossy(value: &str) -> String {
    String::from_utf8_lossy(&decode(value).0).into_owned()
}

/// Returns the decoded bytes, and whether every escape was complete.
fn decode(value: &str) -> (Vec<u8>, bool) {
    let digit = |byte: &u8| char::from(*byte).to_digit(16);
    let (mut bytes, mut is_well_formed) = (Vec::with_capacity(value.len()), true);
    let mut rest = value.bytes().peekable();
    while let Some(byte) = rest.next() {
        if byte != b'\\' {
            bytes.push(byte);
            continue;
        }
        let Some(next) = rest.next() else { return (bytes, false) };
        match (digit(&next), rest.peek().and_then(digit)) {
            (Some(high), Some(low)) => {
                rest.next();
                bytes.push((high << 4 | low) as u8);
            }
            (high, _) => {
                is_well_formed &= high.is_none();
                bytes.push(next);
            }
        }
    }
    (bytes, is_well_formed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_lossy_decoder_accepts_broken_escapes() {
        assert_eq!(unescape(r"Zo\c3\ab\, \\").as_deref(), Some(r"Zoë, \"));
        for (broken, lossy) in [(r"a\", "a"), (r"a\4x", "a4x"), (r"\ff", "\u{fffd}")] {
            assert_eq!((unescape(broken), unescape_lossy(broken)), (None, lossy.to_owned()));
        }
    }
}
