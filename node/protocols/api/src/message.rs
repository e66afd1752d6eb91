//! The code and arguments of a text, for programs and translations.

use std::collections::BTreeMap;

use quorate_message::Message;
use serde::{Deserialize, Serialize};

/// A text with its code and arguments. The English text may be reworded in any release, but a code keeps its meaning
/// and the names of its arguments. New codes may be added.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct CodedMessage {
    /// Identifies the message, such as `use_at_most`.
    pub code: String,
    /// The values in the text, by name.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub arguments: BTreeMap<String, MessageArgument>,
    /// The English text.
    pub text: String,
}

/// A value in a message.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(untagged)]
pub enum MessageArgument {
    /// A name, a number, or a text from another system.
    Value(String),
    /// Another message.
    #[cfg_attr(test, schema(no_recursion))]
    Message(CodedMessage),
}

impl CodedMessage {
    /// `None` if the message has no code.
    pub fn of(message: &Message) -> Option<Self> {
        let argument = |value| match Self::of(value) {
            Some(coded) => MessageArgument::Message(coded),
            None => MessageArgument::Value(value.to_string()),
        };
        let arguments = message
            .arguments()
            .map(|(name, value)| (name.to_owned(), argument(value)));
        Some(Self {
            code: message.code()?.to_owned(),
            arguments: arguments.collect(),
            text: message.to_string(),
        })
    }

    /// The message that was sent as `text`. Earlier releases send no codes.
    pub fn or_text(coded: Option<&Self>, text: &str) -> Message {
        coded.map_or_else(|| Message::verbatim(text), Message::from)
    }
}

impl From<&CodedMessage> for Message {
    fn from(coded: &CodedMessage) -> Self {
        let arguments = coded.arguments.iter().map(|(name, argument)| {
            let value = match argument {
                MessageArgument::Value(value) => Message::verbatim(value),
                MessageArgument::Message(coded) => coded.into(),
            };
            (name.clone().into(), value)
        });
        Message::from_parts(
            coded.code.clone().into(),
            coded.text.clone().into(),
            arguments.collect(),
        )
    }
}

#[cfg(test)]
mod tests {
    use quorate_message::msg;
    use serde_json::json;

    use super::*;

    #[test]
    fn arguments_are_strings_or_messages() {
        let message = msg::is_invalid_because(msg::template_too_long(8));
        let json = json!({
            "code": "is_invalid_because",
            "arguments": {
                "reason": {"code": "template_too_long", "arguments": {"max": "8"}, "text": "longer than 8 bytes"},
            },
            "text": "is invalid: longer than 8 bytes",
        });
        assert_eq!(
            serde_json::to_value(CodedMessage::of(&message)).expect("serialises"),
            json
        );
        let received: CodedMessage = serde_json::from_value(json).expect("parses");
        assert_eq!(Message::from(&received), message);
    }
}
