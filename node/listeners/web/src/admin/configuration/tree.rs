//! JSON values, addressed by the paths that errors use: `when.networks[0]`.

use std::borrow::Cow;

use quorate_api::configuration::stored_secret;
use quorate_message::times;
use serde::de::DeserializeOwned;
use serde_json::Value;

use crate::call;
use crate::failure::Failure;

pub(super) fn join(parent: &str, key: &str) -> String {
    match parent.is_empty() || key.is_empty() {
        true => format!("{parent}{key}"),
        false => format!("{parent}.{key}"),
    }
}

/// Whether a path is `parent` itself, or leads into it.
pub(super) fn is_within(path: &str, parent: &str) -> bool {
    path.strip_prefix(parent)
        .is_some_and(|rest| rest.is_empty() || rest.starts_with(['.', '[']))
}

/// The last key of a path, with its index if it has one.
pub(super) fn last(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or_default()
}

/// The path as a JSON pointer (RFC 6901).
pub(super) fn pointer(path: &str) -> String {
    let steps = path.split(['.', '[', ']']).filter(|step| !step.is_empty());
    steps.flat_map(|step| ["/", step]).collect()
}

pub(super) fn remove(root: &mut Value, path: &str) -> Option<Value> {
    let pointer = pointer(path);
    let (parent, step) = pointer.rsplit_once('/')?;
    match root.pointer_mut(parent)? {
        Value::Object(fields) => fields.remove(step),
        Value::Array(items) => {
            let index = step.parse().ok().filter(|index| *index < items.len())?;
            Some(items.remove(index))
        }
        _ => None,
    }
}

/// Sets a field, if the object that it belongs in exists.
pub(super) fn set(root: &mut Value, path: &str, value: impl Into<Value>) {
    let (parent, key) = path.rsplit_once('.').unwrap_or(("", path));
    if let Some(Value::Object(fields)) = root.pointer_mut(&pointer(parent)) {
        fields.insert(key.to_owned(), value.into());
    }
}

pub(super) fn set_if_absent(root: &mut Value, path: &str, value: impl Into<Value>) {
    if root.pointer(&pointer(path)).is_none() {
        set(root, path, value);
    }
}

/// Parses an entry as the body of a request. A text can stand for the number of a duration or a date.
pub(super) fn parse<T: DeserializeOwned>(entry: &Value) -> Result<T, Failure> {
    let mut entry = Cow::Borrowed(entry);
    loop {
        let error = match serde_path_to_error::deserialize(&*entry) {
            Ok(parsed) => return Ok(parsed),
            Err(error) => error,
        };
        // Only a text that was refused is read, because the keys of some tables are the operator's own.
        let path = error.path().to_string();
        let text = entry.pointer(&pointer(&path)).and_then(Value::as_str);
        match text.and_then(|text| times::setting(last(&path), text)) {
            Some(number) => set(entry.to_mut(), &path, number),
            None => return Err(call::shape_problem(error.path(), error.inner())),
        }
    }
}

/// Removes and parses a field that the request itself does not have.
pub(super) fn take<T: DeserializeOwned>(entry: &mut Value, key: &str) -> Result<Option<T>, Failure> {
    parse(&remove(entry, key).unwrap_or_default()).map_err(|failure| failure.renaming("body", key))
}

/// The settings in a response: those of its fields that are set, and that a request has too.
pub(super) fn settings_of(mut shown: Value, request_fields: &[&str]) -> Value {
    if let Value::Object(fields) = &mut shown {
        fields.retain(|name, _| request_fields.contains(&name.as_str()));
    }
    remove_nulls(&mut shown);
    shown
}

pub(super) fn remove_nulls(value: &mut Value) {
    match value {
        Value::Object(fields) => {
            fields.retain(|_, value| !value.is_null());
            fields.values_mut().for_each(remove_nulls);
        }
        Value::Array(items) => items.iter_mut().for_each(remove_nulls),
        _ => {}
    }
}

/// The paths of the placeholders for stored secrets.
pub(super) fn stored_secrets(value: &Value, path: &str) -> Vec<String> {
    match value {
        Value::Object(_) if *value == stored_secret() => vec![path.to_owned()],
        Value::Object(fields) => fields
            .iter()
            .flat_map(|(key, it)| stored_secrets(it, &join(path, key)))
            .collect(),
        Value::Array(items) => {
            let numbered = items.iter().enumerate();
            numbered
                .flat_map(|(index, it)| stored_secrets(it, &format!("{path}[{index}]")))
                .collect()
        }
        _ => Vec::new(),
    }
}
