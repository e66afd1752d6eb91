//! The texts of messages: the built-in ones, and those set by operators.

use serde::{Deserialize, Serialize};

use crate::FieldProblem;

/// The current text of messages for a channel and language.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct MessageText {
    /// `sms`, `email` or `voice`.
    pub channel: String,
    /// What the message is for; absent for login codes. In a path or a preview, it follows the channel after a dot,
    /// as in `email.invitation`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub purpose: Option<String>,
    /// The language tag, in lower case.
    #[cfg_attr(test, schema(example = "pt-br"))]
    pub language: String,
    /// Whether this is a built-in text; otherwise an operator has set it.
    pub built_in: bool,
    /// Only for email.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
    /// The text with its placeholders.
    pub text: String,
    /// Problems that do not prevent the text from being used.
    pub warnings: Vec<FieldProblem>,
    /// 0 for built-in texts.
    pub revision: u64,
}

impl MessageText {
    /// Its channel and purpose as they are written in a path.
    #[must_use]
    pub fn name(&self) -> String {
        match &self.purpose {
            Some(purpose) => format!("{}.{purpose}", self.channel),
            None => self.channel.clone(),
        }
    }
}

/// A message text to set.
///
/// Placeholders: `{code}` or `<%TOKEN%>`, `{code_spoken}` (digit by digit, for calls), `{user}`, `{application}`,
/// `{client}`, `{minutes}`. The text must contain one of the three for the code. Write `{{` for a literal brace.
/// Texts for other purposes than login codes have their own placeholders, which a preview lists.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetText {
    /// Required for email, and only allowed there; one line of at most 512 bytes.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
    /// At most 4,096 bytes. SMS: at most ten segments.
    #[cfg_attr(test, schema(example = "Ihr Code ist <%TOKEN%>."))]
    pub text: String,
}

/// A message to preview. Without `text`, the current text for this language is used; with it, the given one.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PreviewText {
    /// `sms`, `email` or `voice`, or a channel with a purpose, such as `email.invitation`.
    pub channel: String,
    pub language: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub text: Option<String>,
}

/// A message with sample values.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct TextPreview {
    pub channel: String,
    /// The language of the text that is used: the closest one available.
    pub language: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub subject: String,
    pub text: String,
    /// Only for email: the HTML part. It refers to the logo as `cid:logo@quorate`.
    pub html: Option<String>,
    /// The names of the placeholders that the text may contain.
    #[serde(default)]
    pub placeholders: Vec<String>,
    /// Only for SMS.
    pub segments: Option<TextSegments>,
    /// Problems that do not prevent the given text from being used.
    pub warnings: Vec<FieldProblem>,
}

/// The length of an SMS in segments, which determines its cost.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct TextSegments {
    /// Number of messages on the phone network.
    pub count: u32,
    /// The first character that is not in the GSM alphabet. It reduces the length of a segment from 160 to 70
    /// characters.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub odd_one: Option<char>,
}

/// The language of messages to users whose own language has no text. English is used if this language has no text
/// either.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DefaultLanguage {
    pub language: String,
    pub revision: u64,
}

/// A new default language. It must have a text for at least one channel.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetDefaultLanguage {
    #[cfg_attr(test, schema(example = "de"))]
    pub language: String,
}
