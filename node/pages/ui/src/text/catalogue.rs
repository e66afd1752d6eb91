//! The translations of the bundle.

use quorate_message::{Message, countries};

use super::Reader;
use crate::Translation;

pub(super) fn own(english: &'static str, reader: &Reader) -> &'static str {
    find(reader.bundle.texts, english, reader).unwrap_or(english)
}

/// A message stays English if it has no code, or a code that only a later release knows.
pub(super) fn message(message: &Message, reader: &Reader) -> String {
    if let Some(name) = countries::translate(message, reader.language.tag()) {
        return name.to_owned();
    }
    let translated = |code| find(reader.bundle.messages, code, reader);
    let Some(text) = message.code().and_then(translated) else {
        return message.to_string();
    };
    fill(text, |name| {
        let (_, value) = message.arguments().find(|(own, _)| *own == name)?;
        Some(self::message(value, reader))
    })
}

fn find(table: &[Translation], key: &str, reader: &Reader) -> Option<&'static str> {
    let row = table.binary_search_by_key(&key, |entry| entry.0).ok()?;
    Some(table[row].1[reader.language.column()?])
}

/// Replaces placeholders in one pass, so that a value cannot bring in another. Those without a value stay.
pub(super) fn fill(text: &str, value: impl Fn(&str) -> Option<String>) -> String {
    let mut pieces = text.split('{');
    let first = pieces.next().unwrap_or_default().to_owned();
    pieces.fold(first, |filled, piece| {
        let known = piece.split_once('}').and_then(|(name, rest)| Some(value(name)? + rest));
        filled + &known.unwrap_or_else(|| format!("{{{piece}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::text::Language;

    #[test]
    fn a_value_is_no_placeholder() {
        let value = |name: &str| (name != "c").then(|| "{b}".to_owned());
        assert_eq!(fill("{a} and {c} {", value), "{b} and {c} {");
    }

    #[test]
    fn a_message_is_translated_by_its_code() {
        static MESSAGES: [Translation; 2] = [
            ("is_invalid_because", ["ist ungültig: {reason}"; 5]),
            ("template_too_long", ["länger als {max} Bytes"; 5]),
        ];
        static BUNDLE: crate::Bundle = crate::Bundle::new(&[], &MESSAGES, &[]);
        let reader = Reader::of(&BUNDLE, &axum::http::HeaderMap::new(), 0);
        let read = |said: Message, language| message(&said, &reader.speaking(language));
        let nested = || quorate_message::msg::is_invalid_because(quorate_message::msg::template_too_long(8));
        assert_eq!(read(nested(), Language::German), "ist ungültig: länger als 8 Bytes");
        assert_eq!(read(nested(), Language::English), "is invalid: longer than 8 bytes");
        let later = Message::from_parts("later".into(), "is new".into(), Vec::new());
        assert_eq!(read(later, Language::German), "is new");
    }
}
