//! The alerts that are sent.

use std::fmt;

use quorate_message::Message;
use serde::Serialize;
use sha2::{Digest, Sha256};

use super::RuleKind;

/// One message about one rule and subject.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Alert {
    /// The same for every delivery attempt, and different for every message.
    pub id: AlertId,
    /// The node that raised the alert.
    pub node: String,
    /// The rule.
    pub rule: RuleKind,
    /// The subject, such as a gateway or certificate. Empty for rules with a single subject.
    pub subject: String,
    /// Whether the condition began, continues or is over.
    pub phase: Phase,
    /// How soon someone should react.
    pub urgency: Urgency,
    /// Number of occurrences since the last message, including those during hold-down.
    pub count: u64,
    /// When the condition began, in ms since 1970.
    pub since_ms: u64,
    /// When the alert was raised, in ms since 1970.
    pub at_ms: u64,
    /// A sentence for people.
    #[serde(serialize_with = "english")]
    pub text: Message,
    /// The section of the manual that says what to do: a path, until the sender puts the console's address before it.
    pub manual: String,
}

fn english<S: serde::Serializer>(message: &Message, to: S) -> Result<S::Ok, S::Error> {
    to.serialize_str(message)
}

/// Distinguishes a repeated delivery from another alert: 32 hexadecimal digits.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Serialize)]
#[serde(transparent)]
pub struct AlertId(String);

impl AlertId {
    /// Derived from the fields that make the message unique, so no randomness is needed.
    pub(super) fn of(node: &str, place: usize, subject: &str, phase: Phase, since_ms: u64, at_ms: u64) -> Self {
        let mut hash = Sha256::new();
        for part in [node.as_bytes(), subject.as_bytes(), phase.into_str().as_bytes()] {
            hash.update((part.len() as u64).to_be_bytes());
            hash.update(part);
        }
        for number in [place as u64, since_ms, at_ms] {
            hash.update(number.to_be_bytes());
        }
        AlertId(data_encoding::HEXLOWER.encode(&hash.finalize()[..16]))
    }

    /// The hexadecimal digits.
    #[must_use]
    pub fn as_str(&self) -> &str {
        &self.0
    }
}

impl fmt::Display for AlertId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

/// The phase of a condition.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Phase {
    /// It began.
    Begun,
    /// It happened again, or still is.
    Continues,
    /// It is over. Without an earlier `Begun`, it ended during hold-down.
    Over,
}

/// How soon someone should react.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, strum::IntoStaticStr)]
#[serde(rename_all = "snake_case")]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Urgency {
    /// Now: logins fail, or evidence is at stake.
    Critical,
    /// Today.
    Warning,
}
