//! Validation that reports all invalid fields at once.
//!
//! The rules for settings are in the core ([`Settings::check`]); what it finds becomes errors here.

use quorate_address::list;
use quorate_core::{AttributeKind, Cidr, Settings, State, Violations, names};
use quorate_message::{FieldError, Message, msg};
use strum::IntoEnumIterator;

use crate::clients::networks::parse_networks;
use crate::limits;

/// The settings that a request asks for, as far as they could be read, and what could not. A use case reports that
/// together with every rule that the settings break.
#[derive(Debug, Clone)]
pub struct Draft<S> {
    pub settings: S,
    pub errors: FieldErrors,
}

impl<S> From<S> for Draft<S> {
    fn from(settings: S) -> Self {
        Draft {
            settings,
            errors: FieldErrors::default(),
        }
    }
}

impl<S: Settings> Draft<S> {
    /// The settings, if all could be read and break no rule.
    pub(crate) fn check(self, state: &State) -> Result<S, Vec<FieldError>> {
        let Draft { settings, mut errors } = self;
        errors.add_violations(settings.check(state));
        errors.finish().map(|()| settings)
    }
}

/// Collects the invalid fields of a request.
#[derive(Debug, Clone, Default)]
pub struct FieldErrors(Vec<FieldError>);

impl FieldErrors {
    /// Checks the end date of a user or an API token.
    pub(crate) fn check_end_date(&mut self, ends_ms: Option<u64>, now_ms: u64) {
        if ends_ms.is_some_and(|ends_ms| ends_ms <= now_ms) {
            self.add("ends_ms", msg::is_in_the_past(), msg::choose_later_end_date());
        }
    }

    /// Adds an error.
    pub fn add(&mut self, field: impl Into<String>, problem: Message, hint: impl Into<Option<Message>>) {
        self.0.push(FieldError::new(field, problem, hint));
    }

    /// Adds errors of a part whose fields begin with `prefix`.
    pub(crate) fn extend_under(&mut self, prefix: &str, found: Vec<FieldError>) {
        self.0.extend(found.into_iter().map(|error| FieldError {
            field: format!("{prefix}{}", error.field),
            ..error
        }));
    }

    /// Adds errors that were found elsewhere.
    pub(crate) fn extend(&mut self, found: Vec<FieldError>) {
        self.0.extend(found);
    }

    /// Adds the rules that settings break. Of a field that could not be read, that is all there is to say.
    pub(crate) fn add_violations(&mut self, violations: Violations) {
        let whole = |field: &str| field.split('[').next().unwrap_or_default().to_owned();
        let unread: Vec<String> = self.0.iter().map(|error| whole(&error.field)).collect();
        let found = violations.into_iter();
        self.0
            .extend(found.filter(|error| !unread.contains(&whole(&error.field))));
    }

    /// Adds an error unless the condition holds.
    pub(crate) fn require(&mut self, holds: bool, field: &str, problem: Message, hint: impl Into<Option<Message>>) {
        if !holds {
            self.add(field, problem, hint);
        }
    }

    /// Checks the name of anything but a user: printable, not too long, and not empty unless that is allowed.
    pub(crate) fn check_label(&mut self, field: &str, text: &str, may_be_empty: bool) {
        let max = quorate_core::limits::NAME_BYTES;
        if text.is_empty() && !may_be_empty {
            self.add(field, msg::is_empty(), msg::enter_name());
        }
        if text.len() > max {
            self.add(field, msg::is_too_long(), msg::use_at_most_utf8_bytes(max));
        }
        if text.trim() != text || text.chars().any(char::is_control) {
            let hint = msg::use_printable_characters();
            self.add(field, msg::has_control_character_or_space(), hint);
        }
    }

    /// Checks the number of entries in a list.
    pub(crate) fn check_count(&mut self, field: &str, count: usize, max: usize) {
        self.require(count <= max, field, msg::has_too_many_entries(), msg::use_at_most(max));
    }

    /// Parses a language tag and returns it in canonical spelling.
    pub(crate) fn check_language(&mut self, field: &str, typed: &str) -> Option<Box<str>> {
        let language = names::language(typed);
        if language.is_none() {
            self.add(field, msg::is_not_a_language(), msg::use_language_tag());
        }
        language
    }

    /// Checks a list of group names.
    pub(crate) fn check_groups(&mut self, field: &str, groups: &[String], max: usize) {
        self.check_count(field, groups.len(), max);
        for (place, group) in groups.iter().enumerate() {
            self.check_label(&format!("{field}[{place}]"), group, false);
        }
    }

    /// Parses a list of networks. Each text may name several.
    pub fn read_networks(&mut self, field: &str, texts: &[String]) -> Box<[Cidr]> {
        self.read_list(field, texts, parse_entry).into()
    }

    /// Parses a single text that names one or more networks.
    pub fn read_network_text(&mut self, field: &str, text: &str) -> Vec<Cidr> {
        self.read_entries(
            field,
            list::entries(text).into_iter().map(|entry| (None, entry)),
            parse_entry,
        )
    }

    /// Parses a list whose texts may each have several entries, and whose entries may each stand for several values.
    /// A value that is listed twice counts once. `parse` returns the problem and the hint for an invalid entry.
    pub fn read_list<T: PartialEq>(
        &mut self,
        field: &str,
        texts: &[String],
        parse: impl Fn(&str) -> Result<Vec<T>, (Message, Message)>,
    ) -> Vec<T> {
        let numbered = texts.iter().enumerate();
        let entries =
            numbered.flat_map(|(place, text)| list::entries(text).into_iter().map(move |entry| (Some(place), entry)));
        self.read_entries(field, entries, parse)
    }

    fn read_entries<'a, T: PartialEq>(
        &mut self,
        field: &str,
        entries: impl Iterator<Item = (Option<usize>, &'a str)>,
        parse: impl Fn(&str) -> Result<Vec<T>, (Message, Message)>,
    ) -> Vec<T> {
        let (mut values, mut count) = (Vec::new(), 0);
        for (place, entry) in entries {
            let parsed = parse(entry).unwrap_or_else(|(problem, hint)| {
                let path = place.map_or_else(|| field.to_owned(), |place| format!("{field}[{place}]"));
                self.add(path, problem, hint);
                Vec::new()
            });
            count += parsed.len().max(1);
            if count > limits::TYPED_NETWORKS {
                self.add(field, msg::has_too_many_entries(), None);
                break;
            }
            for value in parsed {
                if !values.contains(&value) {
                    values.push(value);
                }
            }
        }
        values
    }

    /// Finds a RADIUS attribute that rules can test.
    pub fn read_attribute(&mut self, field: &str, name: &str) -> Option<AttributeKind> {
        let kind = name.parse::<AttributeKind>().ok();
        if kind.is_none() {
            let names = Vec::from_iter(AttributeKind::iter().map(|kind| kind.into_str())).join(", ");
            self.add(field, msg::is_not_for_rules(), msg::use_one_of(names));
        }
        kind
    }

    /// The checked value, or the collected errors. The value may only be missing if an error was added.
    pub(crate) fn finish_with<T>(self, value: Option<T>) -> Result<T, Vec<FieldError>> {
        match value {
            Some(value) if self.0.is_empty() => Ok(value),
            Some(_) | None => Err(self.0),
        }
    }

    /// Returns the collected errors, if there are any.
    pub(crate) fn finish(self) -> Result<(), Vec<FieldError>> {
        if self.0.is_empty() { Ok(()) } else { Err(self.0) }
    }
}

/// The problem quotes the entry, because its text may have several.
fn parse_entry(entry: &str) -> Result<Vec<Cidr>, (Message, Message)> {
    parse_networks(entry).map_err(|hint| {
        let quoted: String = entry.chars().take(limits::QUOTED_ENTRY_CHARS).collect();
        let problem = msg::has_invalid_network(format!("{quoted:?}"));
        (problem, hint.message())
    })
}
