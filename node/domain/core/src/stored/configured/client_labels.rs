//! Labels, by which rules and reply rules name many clients at once.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    limits,
    stored::violation::Violations,
    values::{
        level::{Level, LevelRule},
        outcome::Field,
    },
};

/// The labels that a client has, or that a rule names. They are in lower case, sorted, and without duplicates.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
#[cbor(transparent)]
pub struct ClientLabels(#[n(0)] Box<[Box<str>]>);

impl ClientLabels {
    /// The labels that these texts stand for.
    pub fn new(texts: impl IntoIterator<Item: AsRef<str>>) -> Self {
        let mut all = Vec::from_iter(texts.into_iter().map(|it| it.as_ref().to_ascii_lowercase()));
        all.sort();
        all.dedup();
        Self(all.into_iter().map(String::into_boxed_str).collect())
    }

    /// Whether there are none.
    pub fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// The labels in alphabetical order.
    pub fn iter(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(|label| &**label)
    }

    /// Whether this is one of them, in any case.
    pub fn contains(&self, label: &str) -> bool {
        self.iter().any(|own| own.eq_ignore_ascii_case(label))
    }

    /// As a condition: whether it is not set, or a client has any of these labels.
    pub(crate) fn select(&self, of_client: &Self) -> bool {
        self.is_empty() || self.iter().any(|label| of_client.contains(label))
    }

    pub(crate) fn required_level(&self) -> Level {
        match self.is_empty() {
            true => Level::FIRST,
            false => LevelRule::ClientLabels.level(),
        }
    }

    pub(crate) fn check(&self, path: &'static str, found: &mut Violations) {
        found.count(Field::Settings.named(path), self.0.len(), limits::CLIENT_LABELS);
        if !self.iter().all(is_valid) {
            let hint = msg::use_client_label(limits::CLIENT_LABEL_BYTES);
            found.add(Field::Settings.named(path), msg::has_invalid_value(), hint);
        }
    }
}

/// Only ASCII is allowed: a label that merely looks like another would silently escape a rule.
fn is_valid(label: &str) -> bool {
    let is_plain = |it: char| it.is_ascii_lowercase() || it.is_ascii_digit();
    let is_word = |word: &str| !word.is_empty() && word.chars().all(is_plain);
    label.len() <= limits::CLIENT_LABEL_BYTES && label.split(['-', '_', '.', ':']).all(is_word)
}
