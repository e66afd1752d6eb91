//! One message to one person, fully rendered and ready to be sent.
//!
//! The text contains a code, so a message has no `Debug`, and its text is wiped on drop.

use serde::{Deserialize, Serialize};
use thiserror::Error;
use zeroize::Zeroizing;

use crate::{
    Layout, Logo, MailAddress, Phone,
    limits::{CODE_BYTES, NAME_BYTES, REFERENCE_BYTES, SUBJECT_BYTES, TEXT_BYTES},
    secret::Secret,
};

/// How a message reaches a person.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum Channel {
    /// SMS.
    Sms,
    /// A voice call that reads the text aloud.
    Voice,
    /// Email.
    Email,
}

impl Channel {
    /// The name used in settings and labels.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Sms => "sms",
            Self::Voice => "voice",
            Self::Email => "email",
        }
    }
}

/// The recipient of a message.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Recipient {
    /// For SMS and voice.
    Phone(Phone),
    /// For email.
    Mail(MailAddress),
}

impl Recipient {
    /// The number with its plus sign, or the address.
    #[must_use]
    pub fn as_str(&self) -> &str {
        match self {
            Self::Phone(phone) => phone.as_str(),
            Self::Mail(address) => address.as_str(),
        }
    }
}

/// A message to one person.
pub struct Message {
    pub(crate) channel: Channel,
    pub(crate) to: Recipient,
    pub(crate) reference: String,
    pub(crate) subject: String,
    pub(crate) text: Zeroizing<String>,
    pub(crate) code: Secret,
    pub(crate) user: String,
    pub(crate) application: String,
    pub(crate) language: String,
    pub(crate) layout: Option<Layout>,
}

/// Why a message is not valid.
#[derive(Debug, Clone, PartialEq, Eq, Error)]
pub enum MessageError {
    /// An email to a phone number, or an SMS or call to an email address.
    #[error("{} cannot reach this kind of recipient", .0.name())]
    Recipient(Channel),
    /// A reference that is not valid in a Message-ID.
    #[error("the reference must be 1 to {REFERENCE_BYTES} characters of A-Z a-z 0-9 . _ -")]
    Reference,
    /// The text is empty or too long.
    #[error("the text is empty or longer than {TEXT_BYTES} bytes")]
    Text,
    /// Another part is too long or contains a control character.
    #[error("the {0} is too long or contains a control character")]
    Part(&'static str),
}

impl Message {
    /// Creates a message. The `reference` is unique, reveals nothing about the person, and stays the same when the same
    /// message is sent again: it becomes the Message-ID of an email and, where the template uses it, the provider's
    /// idempotency key.
    ///
    /// # Errors
    ///
    /// The channel does not fit the recipient, or a part is not valid.
    pub fn new(
        channel: Channel,
        to: Recipient,
        reference: impl Into<String>,
        text: Zeroizing<String>,
    ) -> Result<Self, MessageError> {
        let reference = reference.into();
        if matches!(to, Recipient::Mail(_)) != (channel == Channel::Email) {
            return Err(MessageError::Recipient(channel));
        }
        if !is_reference(&reference) {
            return Err(MessageError::Reference);
        }
        if text.trim().is_empty() || text.len() > TEXT_BYTES {
            return Err(MessageError::Text);
        }
        Ok(Self {
            channel,
            to,
            reference,
            subject: String::new(),
            text,
            code: Secret::default(),
            user: String::new(),
            application: String::new(),
            language: String::new(),
            layout: None,
        })
    }

    /// Adds the subject of an email.
    ///
    /// # Errors
    ///
    /// It is too long or contains a control character.
    pub fn with_subject(mut self, subject: impl Into<String>) -> Result<Self, MessageError> {
        self.subject = line("subject", subject.into(), SUBJECT_BYTES)?;
        Ok(self)
    }

    /// Adds the code on its own, for gateways that speak it or have a field for it. It is also masked wherever a
    /// response quotes it.
    ///
    /// # Errors
    ///
    /// It is too long or contains a control character.
    pub fn with_code(mut self, code: Secret) -> Result<Self, MessageError> {
        if code.expose().len() > CODE_BYTES || code.expose().chars().any(char::is_control) {
            return Err(MessageError::Part("code"));
        }
        self.code = code;
        Ok(self)
    }

    /// Adds the user name, application name and language (`tr`, `en-GB`), for gateways that have fields for them.
    ///
    /// # Errors
    ///
    /// One of them is too long or contains a control character.
    pub fn with_context(mut self, user: &str, application: &str, language: &str) -> Result<Self, MessageError> {
        self.user = line("user", user.to_owned(), NAME_BYTES)?;
        self.application = line("application", application.to_owned(), NAME_BYTES)?;
        self.language = line("language", language.to_owned(), NAME_BYTES)?;
        Ok(self)
    }

    /// Gives an email an HTML part and a footer.
    #[must_use]
    pub fn with_layout(self, layout: Option<Layout>) -> Self {
        Self { layout, ..self }
    }

    /// The text with its footer, if it has one.
    pub(crate) fn full_text(&self) -> Zeroizing<String> {
        self.layout
            .as_ref()
            .map_or_else(|| self.text.clone(), |layout| layout.text(&self.text))
    }

    pub(crate) fn html(&self, attaches_logo: bool) -> Zeroizing<String> {
        let plain = Layout::default();
        self.layout
            .as_ref()
            .unwrap_or(&plain)
            .html(&self.subject, &self.text, attaches_logo)
    }

    pub(crate) fn logo(&self) -> Option<&Logo> {
        self.layout.as_ref()?.logo.as_ref()
    }

    /// An SMS with this text.
    #[cfg(test)]
    pub(crate) fn sample(text: &str) -> Self {
        let to = Recipient::Phone(Phone::parse("+905321234567", "").unwrap());
        Self::new(Channel::Sms, to, "r1", Zeroizing::new(text.to_owned())).unwrap()
    }
}

fn is_reference(reference: &str) -> bool {
    let allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"._-".contains(&byte);
    (1..=REFERENCE_BYTES).contains(&reference.len()) && reference.bytes().all(allowed)
}

fn line(part: &'static str, text: String, bytes_max: usize) -> Result<String, MessageError> {
    if text.len() > bytes_max || text.chars().any(char::is_control) {
        return Err(MessageError::Part(part));
    }
    Ok(text)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_messages_are_rejected() {
        let phone = Recipient::Phone(Phone::parse("+905321234567", "").unwrap());
        let mail = Recipient::Mail(MailAddress::parse("a@b.c").unwrap());
        let new = |channel, to: &Recipient, reference: &str, text: &str| {
            Message::new(channel, to.clone(), reference, Zeroizing::new(text.to_owned()))
                .err()
                .unwrap()
        };
        for (channel, to) in [(Channel::Email, &phone), (Channel::Voice, &mail)] {
            assert_eq!(new(channel, to, "1", "x"), MessageError::Recipient(channel));
        }
        for reference in ["", "a b", "a\r\n", "a@b", &"a".repeat(65)] {
            assert_eq!(new(Channel::Email, &mail, reference, "x"), MessageError::Reference);
        }
        for text in [" ", &"x".repeat(TEXT_BYTES + 1)] {
            assert_eq!(new(Channel::Sms, &phone, "1", text), MessageError::Text);
        }
        for (made, part) in [
            (Message::sample("x").with_subject("a\r\nBcc: b@c.d"), "subject"),
            (Message::sample("x").with_context("a\nb", "", ""), "user"),
            (Message::sample("x").with_code(Secret::new("1\n")), "code"),
        ] {
            assert_eq!(made.err(), Some(MessageError::Part(part)));
        }
    }
}
