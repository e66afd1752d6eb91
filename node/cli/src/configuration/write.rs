//! Writes a configuration as TOML. The same configuration always gives the same text, with one setting on each line.

use std::collections::BTreeSet;

use quorate_api::configuration::{Configuration, stored_secret};
use serde_json::{Map, Value};

use super::references::SOURCES;

const HEADER: &str = "\
# The configuration of a Quorate cluster. Apply it with: quorate config apply FILE
#
# A secret is read from { env = \"VARIABLE\" } or from { file = \"PATH\" }. With keep = true,
# the cluster keeps the secret that it has if the variable or file does not exist.";

/// A longer list gets a line for each item.
const LIST_CHARS: usize = 80;

pub(super) fn document(Configuration(sections): &Configuration) -> String {
    let mut writer = Writer {
        lines: vec![HEADER.to_owned()],
        variables: BTreeSet::new(),
        owner: String::new(),
    };
    for (key, single) in sections.iter().filter(|(_, section)| section.is_object()) {
        writer.entry(key, format!("\n[{key}]"), single);
    }
    for (key, list) in sections {
        for entry in list.as_array().into_iter().flatten() {
            writer.entry(key, format!("\n[[{key}]]"), entry);
        }
    }
    writer.lines.join("\n")
}

struct Writer {
    lines: Vec<String>,
    /// The environment variables that were named so far.
    variables: BTreeSet<String>,
    /// The section and name of the current entry.
    owner: String,
}

impl Writer {
    fn entry(&mut self, section: &str, header: String, entry: &Value) {
        self.lines.push(header);
        self.owner = format!("{section} {}", entry["name"].as_str().unwrap_or_default());
        if let Value::Object(fields) = entry {
            self.settings("", fields);
        }
    }

    /// Nested tables become dotted keys, so that an entry is one paragraph.
    fn settings(&mut self, prefix: &str, fields: &Map<String, Value>) {
        for (name, value) in ordered(fields) {
            let path = if prefix.is_empty() {
                name.clone()
            } else {
                format!("{prefix}{}", key(name))
            };
            match table(value) {
                Some(inner) => self.settings(&format!("{path}."), inner),
                None => {
                    let value = self.value(name, value);
                    self.lines.push(format!("{path} = {value}"));
                }
            }
        }
    }

    fn value(&mut self, name: &str, value: &Value) -> String {
        match value {
            _ if *value == stored_secret() => format!("{{ env = \"{}\", keep = true }}", self.variable(name)),
            Value::String(text) => toml::Value::from(text.as_str()).to_string(),
            Value::Array(items) => {
                let items = Vec::from_iter(items.iter().map(|item| self.value(name, item)));
                match items.join(", ") {
                    line if line.len() <= LIST_CHARS => format!("[{line}]"),
                    _ => format!("[\n    {},\n]", items.join(",\n    ")),
                }
            }
            Value::Object(fields) if !fields.is_empty() => {
                let pairs = ordered(fields)
                    .into_iter()
                    .map(|(name, it)| format!("{} = {}", key(name), self.value(name, it)));
                format!("{{ {} }}", Vec::from_iter(pairs).join(", "))
            }
            other => other.to_string(),
        }
    }

    /// A variable for a secret of the current entry. Names that differ only in punctuation get a number.
    fn variable(&mut self, setting: &str) -> String {
        let words = format!("quorate {} {setting}", self.owner).to_ascii_uppercase();
        let words = words.split(|letter: char| !letter.is_ascii_alphanumeric());
        let plain = Vec::from_iter(words.filter(|word| !word.is_empty())).join("_");
        let mut names = std::iter::once(plain.clone()).chain((2..u32::MAX).map(|number| format!("{plain}_{number}")));
        names
            .find(|name| self.variables.insert(name.clone()))
            .unwrap_or_default()
    }
}

fn table(value: &Value) -> Option<&Map<String, Value>> {
    value
        .as_object()
        .filter(|fields| !fields.is_empty() && *value != stored_secret())
}

/// The name first, and nested tables last.
fn ordered(fields: &Map<String, Value>) -> Vec<(&String, &Value)> {
    let mut fields = Vec::from_iter(fields);
    fields.sort_by_key(|(name, value)| (*name != "name", table(value).is_some(), *name));
    fields
}

/// A nested key. Stored data must never turn into a reference, which would read the files of anyone who applies it.
fn key(name: &str) -> String {
    match !name.is_empty()
        && !SOURCES.contains(&name)
        && name.chars().all(|it| it.is_ascii_alphanumeric() || "_-".contains(it))
    {
        true => name.to_owned(),
        false => Value::from(name).to_string(),
    }
}
