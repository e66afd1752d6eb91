use minicbor::{Decode, Encode};

use crate::{ids::Revision, records::Channel};

/// A text that an operator has set for messages in one language and channel. It replaces the built-in one.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MessageText {
    /// The channel of these messages.
    #[n(0)]
    pub channel: Channel,
    /// The language tag, as [`crate::names::language`] writes it, such as `de` or `pt-br`.
    #[n(1)]
    pub language: Box<str>,
    /// The subject of an email; empty for the other channels.
    #[n(2)]
    pub subject: Box<str>,
    /// The text, with placeholders that the adapter defines.
    #[n(3)]
    pub text: Box<str>,
    /// Set by every administrative change.
    #[n(4)]
    pub revision: Revision,
}

/// The language of messages to users whose own language has no text.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DefaultLanguage {
    /// The language tag, as [`crate::names::language`] writes it.
    #[n(0)]
    pub language: Box<str>,
    /// Set by every change.
    #[n(1)]
    pub revision: Revision,
}

impl Default for DefaultLanguage {
    fn default() -> Self {
        DefaultLanguage {
            language: "en".into(),
            revision: Revision(0),
        }
    }
}
