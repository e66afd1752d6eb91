//! Errors, hints and alerts with stable codes.
//!
//! A [`Message`] has a code, named arguments and an English text. Each one is declared once in [`msg`], as a function
//! whose name is the code and whose parameters are the arguments:
//!
//! ```text
//! msg::use_at_most(8)         code "use_at_most", max = "8", text "use at most 8"
//! ```
//!
//! Programs and translations rely on the code, so the English text can be reworded freely. A code and the names of its
//! arguments are part of the API: a message whose meaning or arguments change needs a new code.
//!
//! The translations are kept with the pages, because a change to this crate rebuilds almost everything.

pub mod countries;
mod declare;
mod field_error;
pub mod manual;
pub mod msg;
mod numbers;
pub mod times;

use std::{borrow::Cow, fmt, ops::Deref};

use minicbor::{Decode, Encode};

pub use crate::declare::Declaration;
pub use crate::field_error::FieldError;
pub use crate::numbers::{clock_off, counted, utc, utc_minute};

/// A text for people, with the code and the arguments from which it can be translated. It dereferences to its English
/// text.
///
/// Nodes of different releases exchange messages. Each message includes its text, so that a node can show one whose
/// code it does not know.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(transparent)]
pub struct Message(#[n(0)] Box<Parts>);

#[derive(Clone, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
struct Parts {
    #[n(0)]
    text: Str,
    #[n(1)]
    code: Option<Str>,
    #[n(2)]
    arguments: Vec<(Str, Message)>,
}

/// Borrowed if it comes from the catalogue, and owned if it was received.
type Str = Cow<'static, str>;

impl Message {
    /// A text without a code, which is the same in every language: a name, a number, another system's own error, or a
    /// technical diagnosis.
    pub fn verbatim(text: impl fmt::Display) -> Self {
        Self(Box::new(Parts {
            text: text.to_string().into(),
            code: None,
            arguments: Vec::new(),
        }))
    }

    /// Rebuilds a message that was received. To create one, use the functions in [`msg`].
    pub fn from_parts(code: Str, text: Str, arguments: Vec<(Str, Message)>) -> Self {
        let code = Some(code);
        Self(Box::new(Parts { text, code, arguments }))
    }

    /// Limits the length of the text, including the ellipsis that marks the cut. A longer message loses its code
    /// together with its end, so that its arguments are bounded too.
    #[must_use]
    pub fn truncated(self, max_bytes: usize) -> Self {
        if self.len() <= max_bytes {
            return self;
        }
        let end = self.floor_char_boundary(max_bytes.saturating_sub('…'.len_utf8()));
        Self::verbatim(format!("{}…", &self[..end]))
    }

    /// The stable code, unless the message is [verbatim](Self::verbatim).
    pub fn code(&self) -> Option<&str> {
        self.0.code.as_deref()
    }

    /// The arguments with their names. A plain value is a verbatim message.
    pub fn arguments(&self) -> impl Iterator<Item = (&str, &Message)> {
        self.0.arguments.iter().map(|(name, value)| (&**name, value))
    }
}

/// Allows a message to keep its code inside an `io::Error`.
impl std::error::Error for Message {}

impl Deref for Message {
    type Target = str;

    fn deref(&self) -> &str {
        &self.0.text
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(self)
    }
}

impl fmt::Debug for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Debug::fmt(&**self, f)
    }
}

impl PartialEq<&str> for Message {
    fn eq(&self, text: &&str) -> bool {
        **self == **text
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn a_message_has_a_code_arguments_and_a_text() {
        let message = msg::is_invalid_because(msg::template_too_long(8));
        assert_eq!(message, "is invalid: longer than 8 bytes");
        assert_eq!(message.code(), Some("is_invalid_because"));
        let reason = msg::template_too_long(8);
        assert_eq!(Vec::from_iter(message.arguments()), [("reason", &reason)]);
        assert_eq!(Vec::from_iter(reason.arguments()), [("max", &Message::verbatim(8))]);
    }

    #[test]
    fn an_argument_is_not_searched_for_placeholders() {
        assert_eq!(msg::user_found("{entry}", "cn=a"), "{entry} is cn=a");
    }

    #[test]
    fn the_encoding_between_nodes_does_not_change() {
        let bytes = b"\x83\x6duse at most 8\x6buse_at_most\x81\x82\x63max\x83\x618\xf6\x80";
        assert_eq!(minicbor::to_vec(msg::use_at_most(8)).expect("encodes"), bytes);
        assert_eq!(
            minicbor::decode::<Message>(bytes).expect("decodes"),
            msg::use_at_most(8)
        );
    }

    #[test]
    fn no_two_codes_have_the_same_text() {
        let mut texts = BTreeSet::new();
        for declared in msg::all() {
            assert!(texts.insert(declared.english), "{} repeats a text", declared.code);
        }
    }
}
