//! Writes a configuration as TOML. The same configuration always gives the same text, with one setting on each line.

use quorate_api::configuration::{Configuration, stored_secret};
use serde_json::{Map, Value};

use super::references::SOURCES;
use super::variables::Variables;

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
        variables: Variables::default(),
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
    /// Those of the current entry.
    variables: Variables,
}

impl Writer {
    fn entry(&mut self, section: &str, header: String, entry: &Value) {
        self.lines.push(header);
        self.variables = Variables::of(section, entry["name"].as_str().unwrap_or_default());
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
                    let value = self.value(&path, name, value);
                    self.lines.push(format!("{path} = {value}"));
                }
            }
        }
    }

    fn value(&mut self, path: &str, name: &str, value: &Value) -> String {
        match value {
            _ if *value == stored_secret() => {
                format!("{{ env = \"{}\", keep = true }}", self.variables.name(path, name))
            }
            Value::String(text) => toml::Value::from(text.as_str()).to_string(),
            Value::Array(items) => {
                let items = items.iter().enumerate();
                let items = Vec::from_iter(items.map(|(at, item)| self.value(&format!("{path}[{at}]"), name, item)));
                match items.join(", ") {
                    line if line.len() <= LIST_CHARS => format!("[{line}]"),
                    _ => format!("[\n    {},\n]", items.join(",\n    ")),
                }
            }
            Value::Object(fields) if !fields.is_empty() => {
                let pairs = ordered(fields).into_iter().map(|(name, it)| {
                    let key = key(name);
                    format!("{key} = {}", self.value(&format!("{path}.{key}"), name, it))
                });
                format!("{{ {} }}", Vec::from_iter(pairs).join(", "))
            }
            other => other.to_string(),
        }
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
