//! Text from a file in a message: short, without characters that could manipulate a terminal, and never a secret, which
//! columns in another order put where names are expected.

use quorate_message::{Message, msg};

use crate::formats::secret::is_secret_like;
use crate::limits;

/// At most `bytes` bytes of a text, with control characters shown as `�`. A secret is left out.
pub(crate) fn shortened(text: &str, bytes: usize) -> String {
    if text.split(['@', '\\', '/', ',', ';']).any(is_secret_like) {
        return "…".to_owned();
    }
    let mut short = String::new();
    for symbol in text.chars() {
        if short.len() + symbol.len_utf8() > bytes {
            short.push('…');
            break;
        }
        short.push(if is_unprintable(symbol) { '�' } else { symbol });
    }
    short
}

/// A text in quotation marks, shortened.
pub(crate) fn quoted(text: &str) -> String {
    format!("“{}”", shortened(text, limits::QUOTED_BYTES))
}

/// A problem with a value, which is quoted unless it is longer than any word that could be meant: it may be a secret.
pub(crate) fn about_short(text: &str, problem: Message) -> Message {
    match text.trim().len() <= limits::WORD_BYTES {
        true => msg::value_has_problem(quoted(text), problem),
        false => problem,
    }
}

/// Like [`quoted`], for bytes that may not be text.
pub(crate) fn quoted_bytes(bytes: &[u8]) -> String {
    let head = &bytes[..bytes.len().min(4 * limits::QUOTED_BYTES)];
    quoted(&String::from_utf8_lossy(head))
}

/// Control characters, and those that change the direction of the text.
fn is_unprintable(symbol: char) -> bool {
    symbol.is_control() || matches!(symbol, '\u{200e}' | '\u{200f}' | '\u{202a}'..='\u{202e}' | '\u{2066}'..='\u{2069}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn quoted_text_is_short_and_harmless() {
        assert_eq!(shortened("alice", 100), "alice");
        assert_eq!(shortened("al\x1b[31mice\n", 100), "al�[31mice�");
        assert_eq!(shortened("a\u{202e}b", 100), "a�b");
        assert_eq!(shortened("ääää", 5), "ää…");
        assert_eq!(quoted_bytes(b"\xff\xfe"), "“��”");
        assert_eq!(quoted("a1b2c3d4e5f60718293a4b5c6d7e8f9001122334"), "“…”");
        assert_eq!(about_short("eleven digits or so", msg::is_empty()), msg::is_empty());
    }
}
