//! One entry of a document, and the mistakes that were found in it.
//!
//! Parsing a request stops at the first unknown field or wrong type. To find all of them, the field is discarded and the
//! entry is tried again. A missing field gets a stand-in for the same reason.

use std::collections::BTreeMap;

use quorate_api::FieldProblem;
use quorate_api::configuration::ConfigurationEntry;
use quorate_message::{Message, msg};
use serde_json::{Value, json};

use super::sections::Section;
use super::tree;
use crate::limits;

pub(super) struct Entry {
    pub section: &'static dyn Section,
    pub name: String,
    pub value: Value,
    /// The ID that it gets if it is a new object.
    pub id: u64,
    /// Why the last attempt to stage it failed. Staging other entries may fix that.
    pub refused: Vec<FieldProblem>,
    /// Where the document has it: `client[2]`.
    path: String,
    /// The mistakes that no other entry can fix.
    found: Vec<FieldProblem>,
    /// The paths of the discarded values, each as it was at that time.
    discarded: Vec<String>,
    /// How many stand-ins each missing field has had.
    stand_ins: BTreeMap<String, usize>,
}

impl Entry {
    /// `value` must be an object.
    pub(super) fn new(section: &'static dyn Section, path: String, mut value: Value, id: u64) -> Self {
        tree::remove_nulls(&mut value);
        section.complete(&mut value);
        let naming = section.naming_fields().iter().copied();
        let name = Vec::from_iter(naming.clone().map(|key| value[key].as_str().unwrap_or_default())).join("/");
        let missing = naming
            .chain(section.required_field())
            .filter(|key| value.get(key).is_none());
        let found = missing
            .map(|key| FieldProblem::new(key, msg::is_missing(), None))
            .collect();
        Self {
            section,
            name,
            value,
            id,
            refused: Vec::new(),
            path,
            found,
            discarded: Vec::new(),
            stand_ins: BTreeMap::new(),
        }
    }

    pub(super) fn label(&self) -> ConfigurationEntry {
        label(self.section, &self.name)
    }

    /// Records a mistake that no other entry can fix.
    pub(super) fn add(&mut self, mut mistake: FieldProblem) {
        if self.found.len() > limits::MISTAKES {
            return;
        }
        mistake.field = self.original(&mistake.field);
        if !self.follows_from_found(&mistake) {
            self.found.push(mistake);
        }
    }

    /// How many mistakes were found that no other entry can fix, including those that only follow from others.
    pub(super) fn mistake_count(&self) -> usize {
        self.found.len().max(self.discarded.len())
    }

    /// Takes the errors of an attempt. Returns true if an unreadable value was discarded or a missing one filled in,
    /// so that another attempt can get further.
    pub(super) fn refuse(&mut self, errors: Vec<FieldProblem>) -> bool {
        self.refused = errors.into_iter().map(located).collect();
        let Some(unreadable) = self.refused.iter().find(|error| is_unreadable(error)).cloned() else {
            return false;
        };
        let path = unreadable.field.clone();
        let mistake = with_missing_field(unreadable);
        if code(&mistake) == "is_missing" && self.stand_in_for(&mistake.field) {
            self.add(mistake);
            return true;
        }
        if tree::remove(&mut self.value, &path).is_none() {
            return false;
        }
        self.add(mistake);
        self.discarded.push(path);
        true
    }

    /// The type of the field is unknown here, so each call tries another one. Returns false if none is left.
    fn stand_in_for(&mut self, path: &str) -> bool {
        let original = self.original(path);
        let tried = self.stand_ins.entry(original).or_default();
        let text = self.section.stand_in(path).unwrap_or_default();
        let Some(value) = [json!(text), json!([]), json!(0), json!(false)].into_iter().nth(*tried) else {
            return false;
        };
        *tried += 1;
        tree::set_if_absent(&mut self.value, path, value);
        true
    }

    /// The mistakes, with their paths in the document. A reference to one of the `failed` entries is not a mistake.
    pub(super) fn mistakes(&self, failed: &[&Self]) -> Vec<FieldProblem> {
        let own = self
            .refused
            .iter()
            .filter(|error| !failed.iter().any(|other| self.refers_to(&error.field, other)));
        let own = own.map(|error| {
            with_missing_field(FieldProblem {
                field: self.original(&error.field),
                ..error.clone()
            })
        });
        let all = self
            .found
            .iter()
            .cloned()
            .chain(own.filter(|error| !self.follows_from_found(error)));
        all.map(|error| FieldProblem {
            field: tree::join(&self.path, &error.field),
            ..error
        })
        .collect()
    }

    /// A field that refers to a kind is named after it: `directories`, `eap_profile`.
    fn refers_to(&self, field: &str, other: &Self) -> bool {
        let noun = other
            .section
            .key()
            .rsplit('_')
            .next()
            .unwrap_or_default()
            .trim_end_matches('y');
        let has_name = || match self.value.pointer(&tree::pointer(field)) {
            Some(Value::Array(names)) => names.iter().any(|name| *name == *other.name),
            name => name.is_some_and(|name| *name == *other.name),
        };
        field.contains(noun) && has_name()
    }

    /// Whether an error only reports the absence of a value that was already found to be wrong.
    fn follows_from_found(&self, error: &FieldProblem) -> bool {
        let is_reported = |found: &FieldProblem| match code(found) {
            // Message gateways shorten the paths of their secrets.
            "has_no_stored_secret" if code(error) != code(found) => {
                tree::last(&found.field) == tree::last(&error.field)
            }
            // A variant that was discarded leaves an empty table behind.
            _ if code(error) == "has_wrong_type" => tree::is_within(&found.field, &error.field),
            _ => found.field == error.field || found.field.starts_with(&format!("{}[", error.field)),
        };
        let is_discarded = |path: &String| !path.contains('[') && tree::is_within(&error.field, path);
        self.found.iter().any(is_reported) || self.discarded.iter().any(is_discarded)
    }

    /// The path that a value had before earlier items of its list were discarded.
    fn original(&self, path: &str) -> String {
        let shifted = |path: &str, discarded: &str| {
            let (list, gone) = discarded.strip_suffix(']')?.rsplit_once('[')?;
            let (index, rest) = path.strip_prefix(list)?.strip_prefix('[')?.split_once(']')?;
            let index: usize = index.parse().ok()?;
            (index >= gone.parse().ok()?).then(|| format!("{list}[{}]{rest}", index + 1))
        };
        self.discarded
            .iter()
            .rfold(path.to_owned(), |path, gone| shifted(&path, gone).unwrap_or(path))
    }
}

pub(super) fn label(section: &dyn Section, name: &str) -> ConfigurationEntry {
    ConfigurationEntry {
        section: section.key().to_owned(),
        name: name.to_owned(),
    }
}

fn code(error: &FieldProblem) -> &str {
    error.problem_message.as_ref().map_or("", |message| &message.code)
}

fn argument(error: &FieldProblem) -> String {
    let message: Message = error.problem();
    message.arguments().map(|(_, value)| value.to_string()).collect()
}

fn is_unreadable(error: &FieldProblem) -> bool {
    matches!(
        code(error),
        "has_wrong_type" | "unknown_body_field" | "unknown_body_variant" | "missing_body_field" | "cannot_be_set_here"
    )
}

/// The parser reports a missing field at the table that lacks it.
fn with_missing_field(error: FieldProblem) -> FieldProblem {
    match code(&error) {
        "missing_body_field" => FieldProblem::new(tree::join(&error.field, &argument(&error)), msg::is_missing(), None),
        _ => error,
    }
}

/// Gives an error its exact path in the entry.
fn located(error: FieldProblem) -> FieldProblem {
    match (error.field.as_str(), code(&error)) {
        ("body", _) => FieldProblem {
            field: String::new(),
            ..error
        },
        // The adapter of a message gateway parses its own settings, and starts its reason with the path.
        ("settings", "cannot_be_read") => {
            let reason = argument(&error);
            let (path, sentence) = reason.split_once(": ").unwrap_or(("", &reason));
            let (problem, hint) = crate::call::serde_problem(sentence);
            FieldProblem::new(tree::join("settings", path), problem, hint)
        }
        _ => error,
    }
}
