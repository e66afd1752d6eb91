//! Assertions on what a command printed or the API returned. On a failure, they show all of it.

use anyhow::{Result, ensure};
use serde_json::Value;

/// Something that is compared with a description of its relevant parts.
pub trait Expect<Parts> {
    /// Fails unless it has all of these parts. It may have others too.
    fn must_have(&self, parts: Parts) -> Result<()>;
}

/// A text contains each of these strings.
impl<const N: usize> Expect<[&str; N]> for str {
    fn must_have(&self, parts: [&str; N]) -> Result<()> {
        for part in parts {
            ensure!(self.contains(part), "{part:?} is missing in: {self}");
        }
        Ok(())
    }
}

/// An object has each of these fields, with an equal value. A missing field counts as null.
impl Expect<Value> for Value {
    fn must_have(&self, fields: Value) -> Result<()> {
        for (name, value) in fields.as_object().expect("invariant: tests pass an object") {
            ensure!(self[name] == *value, "{name} is not {value} in {self}");
        }
        Ok(())
    }
}
