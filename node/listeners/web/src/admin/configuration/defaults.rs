//! A setting that a request leaves out keeps its value, but one that a document leaves out returns to its default.

use quorate_api::configuration::stored_secret;
use serde_json::{Value, json};

use super::tree::join;

/// The exceptions of a section, by path.
#[derive(Clone, Copy)]
pub(super) struct Omitted {
    /// Settings that keep their value, because they have no fixed default.
    pub kept: &'static [&'static str],
    /// Tables that a request replaces as a whole, so that nothing has to be filled in.
    pub whole: &'static [&'static str],
}

impl Omitted {
    pub(super) const fn kept(kept: &'static [&'static str]) -> Self {
        Self { kept, whole: &[] }
    }

    pub(super) const fn whole(self, whole: &'static [&'static str]) -> Self {
        Self { whole, ..self }
    }

    /// Adds the default of each current setting that `asked` leaves out. Returns the paths at which the two then differ.
    pub(super) fn fill(self, asked: &mut Value, current: &Value, defaults: &Value, path: &str) -> Vec<String> {
        let (asked, current) = match (asked, current) {
            (Value::Object(fields), Value::Object(now)) if self.is_merged(current, path) => (fields, now),
            (asked, _) => return Vec::from_iter((asked != current).then(|| path.to_owned())),
        };
        let added = asked.keys().filter(|key| !current.contains_key(*key));
        let mut differing = Vec::from_iter(added.map(|key| join(path, key)));
        for (key, now) in current {
            let path = join(path, key);
            if !asked.contains_key(key) && (self.kept.contains(&path.as_str()) || *now == stored_secret()) {
                continue;
            }
            let default = defaults.get(key).filter(|_| !self.is_merged(now, &path));
            let value = asked
                .entry(key)
                .or_insert_with(|| default.cloned().unwrap_or_else(|| removal_of(now)));
            differing.extend(self.fill(value, now, &defaults[key], &path));
        }
        differing
    }

    fn is_merged(self, value: &Value, path: &str) -> bool {
        value.is_object() && *value != stored_secret() && !self.whole.contains(&path)
    }
}

/// What removes an optional setting in a request.
fn removal_of(value: &Value) -> Value {
    match value {
        Value::Null | Value::String(_) => json!(""),
        Value::Bool(_) => json!(false),
        Value::Number(_) => json!(0),
        Value::Array(_) => json!([]),
        Value::Object(_) => json!({}),
    }
}
