//! Masks gateway responses before they are stored: responses quote what was sent, and that contains a code, a number
//! and a password.
//!
//! Every text that leaves an attempt (error, response, test step, log line) goes through one [`Mask`]. It hides the
//! code, the number (also with separators, without its country code, or a part of it), the email address, the gateway's
//! secrets in the encodings in which they were sent, and long words of the text, such as links.

use std::ops::Range;

use data_encoding::BASE64;
use zeroize::Zeroizing;

use crate::{
    escape,
    limits::QUOTE_CHARS,
    message::{Message, Recipient},
};

/// The replacement for masked text.
const HIDDEN: &str = "***";

/// Secrets shorter than this are not masked: they would hide every other word, and they protect nothing anyway.
const WORD_BYTES: usize = 4;

/// Words of the message at least this long are links or tokens.
const LINK_BYTES: usize = 16;

/// This many digits of a number identify its owner.
const IDENTIFYING_DIGITS: usize = 7;

/// Masks what must not be stored.
pub(crate) struct Mask {
    words: Vec<Zeroizing<String>>,
    code: Zeroizing<String>,
    number: String,
}

impl Mask {
    /// A mask for one message sent through a gateway with these secrets.
    pub(crate) fn new(message: &Message, secrets: &[Zeroizing<String>]) -> Self {
        let code = message.code.expose();
        let links = message.text.split_whitespace().filter(|word| word.len() >= LINK_BYTES);
        let own = links.chain([code, message.text.as_str()]).flat_map(encodings);
        let mut words: Vec<_> = own.chain(secrets.iter().cloned()).collect();
        let mut number = String::new();
        match &message.to {
            Recipient::Phone(phone) => phone.digits().clone_into(&mut number),
            Recipient::Mail(address) => words.extend(encodings(address.as_str())),
        }
        let mut mask = Self {
            words,
            code: Zeroizing::new(digits_only(code)),
            number,
        };
        mask.order();
        mask
    }

    /// A mask for a connection that carries no message.
    pub(crate) fn of_secrets(words: Vec<Zeroizing<String>>) -> Self {
        let mut mask = Self {
            words,
            code: Zeroizing::default(),
            number: String::new(),
        };
        mask.order();
        mask
    }

    /// Adds a secret.
    pub(crate) fn hide(&mut self, secret: &str) {
        self.words.extend(encodings(secret));
        self.order();
    }

    /// Sorts the longest first, because one word may be a prefix of another.
    fn order(&mut self) {
        self.words.retain(|word| word.len() >= WORD_BYTES);
        self.words.sort_by_key(|word| std::cmp::Reverse(word.len()));
    }

    /// `text`, masked.
    pub(crate) fn hidden(&self, text: &str) -> Zeroizing<String> {
        let hidden = self.words.iter().fold(Zeroizing::new(text.to_owned()), |text, word| {
            Zeroizing::new(text.replace(word.as_str(), HIDDEN))
        });
        Zeroizing::new(self.without_digits(&hidden))
    }

    /// `text` on one line, masked, and cut to [`QUOTE_CHARS`].
    pub(crate) fn apply(&self, text: &str) -> String {
        let hidden = self.hidden(text);
        let line = hidden.split(|character: char| character.is_control() || character.is_whitespace());
        let line = line.filter(|word| !word.is_empty()).collect::<Vec<_>>().join(" ");
        match line.char_indices().nth(QUOTE_CHARS) {
            None => line,
            Some((end, _)) => format!("{}…", &line[..end]),
        }
    }

    /// Masks the text of a message, and its arguments, from which it is translated.
    pub(crate) fn message(&self, told: &quorate_message::Message) -> quorate_message::Message {
        let Some(code) = told.code() else {
            return quorate_message::Message::verbatim(self.apply(told));
        };
        let masked = |(name, value): (&str, _)| (name.to_owned().into(), self.message(value));
        let arguments = told.arguments().map(masked).collect();
        quorate_message::Message::from_parts(code.to_owned().into(), self.apply(told).into(), arguments)
    }

    /// Hides the digits of code and number, with or without separators.
    fn without_digits(&self, text: &str) -> String {
        let mut hidden = String::with_capacity(text.len());
        let mut done = 0;
        for run in runs_of_digits(text) {
            let sensitive = self.sensitive_part(&text[run.clone()]);
            if let Some(inside) = sensitive {
                hidden.push_str(&text[done..run.start + inside.start]);
                hidden.push_str(HIDDEN);
                done = run.start + inside.end;
            }
        }
        hidden.push_str(&text[done..]);
        hidden
    }

    /// The part of a run of digits that must be hidden.
    fn sensitive_part(&self, run: &str) -> Option<Range<usize>> {
        let places = Vec::from_iter(digit_places(run));
        let digits = digits_only(run);
        let end_of_number = &self.number[self.number.len().saturating_sub(IDENTIFYING_DIGITS)..];
        let code = (self.code.len() >= WORD_BYTES).then_some(self.code.as_str());
        let number = (!end_of_number.is_empty()).then_some(end_of_number);
        let found = [code, number].into_iter().flatten().filter_map(|needle| {
            let first = digits.find(needle)?;
            // Up to the last occurrence: nothing between two of them is worth keeping.
            let last = digits.rfind(needle)? + needle.len();
            Some(first..last)
        });
        let part_of_number = digits.len() >= IDENTIFYING_DIGITS && self.number.contains(&digits);
        let parts = found.chain(part_of_number.then_some(0..digits.len()));
        let whole = parts.reduce(|one, other| one.start.min(other.start)..one.end.max(other.end))?;
        Some(places[whole.start]..places[whole.end - 1] + 1)
    }
}

/// The forms in which a secret may be quoted: plain, and as encoded for URL, form, JSON and XML.
pub(crate) fn encodings(secret: &str) -> Vec<Zeroizing<String>> {
    let mut all = vec![Zeroizing::new(secret.to_owned())];
    for escape in [escape::url, escape::json, escape::xml] {
        let mut escaped = Zeroizing::new(String::with_capacity(secret.len() * 3));
        escape(secret, &mut escaped);
        all.push(escaped);
    }
    all.push(Zeroizing::new(secret.replace(' ', "+")));
    all.push(Zeroizing::new(
        serde_json::Value::from(secret).to_string().trim_matches('"').to_owned(),
    ));
    all.dedup();
    all.retain(|encoding| encoding.len() >= WORD_BYTES);
    all
}

/// `user:password`, encoded for basic authentication.
pub(crate) fn basic(user: &str, password: &str) -> Zeroizing<String> {
    let pair = Zeroizing::new(format!("{user}:{password}"));
    Zeroizing::new(BASE64.encode(pair.as_bytes()))
}

fn digits_only(text: &str) -> String {
    text.chars().filter(char::is_ascii_digit).collect()
}

fn digit_places(text: &str) -> impl Iterator<Item = usize> {
    (0..text.len()).filter(|at| text.as_bytes()[*at].is_ascii_digit())
}

/// Runs of digits with at most two separators between neighbours.
fn runs_of_digits(text: &str) -> Vec<Range<usize>> {
    let mut runs: Vec<Range<usize>> = Vec::new();
    for at in digit_places(text) {
        match runs.last_mut() {
            Some(run) if are_separators(&text.as_bytes()[run.end..at]) => run.end = at + 1,
            _ => runs.push(at..at + 1),
        }
    }
    runs
}

fn are_separators(between: &[u8]) -> bool {
    between.len() <= 2 && between.iter().all(|byte| b" -.()/+,".contains(byte))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use quorate_message::msg;

    use super::*;
    use crate::secret::Secret;

    fn mask(code: &str) -> Mask {
        let message = Message::sample(&format!("Your code is {code} https://portal.example/r/abcdef"));
        let message = message.with_code(Secret::new(code)).unwrap();
        Mask::new(&message, &encodings("s3cret & word"))
    }

    #[test]
    fn sent_secrets_are_masked() {
        for (answer, wanted) in [
            ("550 5.1.1 no such user", "550 5.1.1 no such user"),
            ("invalid To +905321234567", "invalid To +***"),
            ("invalid To 0532 123 45 67!", "invalid To ***!"),
            ("to=(532) 123-45-67", "to=(***"),
            ("550 5.7.1 492039 rejected", "550 5.7.1 *** rejected"),
            ("550 492039 or 4 9 2 0 3 9, 123", "550 *** or ***, 123"),
            ("starts 9053212 and goes on", "starts *** and goes on"),
            ("password s3cret & word is wrong", "password *** is wrong"),
            ("pass=s3cret%20%26%20word", "pass=***"),
            ("pass=s3cret &amp; word", "pass=***"),
            ("see https://portal.example/r/abcdef", "see ***"),
            ("a\r\nb\tc", "a b c"),
        ] {
            assert_eq!(mask("492039").apply(answer), wanted);
        }
        assert_eq!(mask("492039").apply(&"x".repeat(300)).chars().count(), QUOTE_CHARS + 1);
    }

    #[test]
    fn arguments_are_masked_at_every_depth() {
        let told = |body| msg::attempt_refused(msg::access_token_refused(401, body));
        assert_eq!(mask("492039").message(&told("492039 s3cret & word")), told("*** ***"));
    }

    proptest! {
        #[test]
        fn neither_code_nor_number_is_left(
            before in "\\PC{0,20}",
            between in "[ .a0-9+-]{0,8}",
            after in "\\PC{0,20}",
        ) {
            let answer = format!("{before}492039{between}5321234567{after}");
            let kept = mask("492039").apply(&answer);
            prop_assert!(!kept.contains("492039"), "{}", kept);
            prop_assert!(!kept.contains("1234567"), "{}", kept);
        }

        #[test]
        fn nothing_makes_it_panic(answer in any::<String>(), code in "\\PC{0,12}") {
            let _ = mask(&code).apply(&answer);
        }
    }
}
