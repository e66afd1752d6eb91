//! Filling the form for a new object from an existing one.

use serde::Serialize;

use super::field::{self, Kind};
use super::json;
use crate::prelude::*;

impl Form {
    /// The parameter and hidden field with the ID of the object that is being copied.
    pub const COPY: &str = "copy";

    /// Shows `original` under another name, without its secrets. `own_fields` are the fields of its own form, which
    /// also know the values that are derived from it.
    pub fn copying(mut self, original: &impl Serialize, own_fields: &[Field], name: &str) -> Self {
        let original = serde_json::to_value(original).unwrap_or_default();
        let own = json::show(own_fields, &original, &self.reader);
        let mut values = json::show(&self.fields, &original, &self.reader);
        for field in field::in_use(own_fields, &own) {
            values = values.with(&field.name, "");
            own.all(&field.name).for_each(|value| values.add(&field.name, value));
        }
        for field in field::in_use(&self.fields, &values) {
            if field.is_left_out_of_copies || matches!(field.kind, Kind::Secret | Kind::Password) {
                values = values.with(&field.name, "");
            }
        }
        self.values = values.with("name", name).with(Self::COPY, json::plain(&original["id"]));
        self
    }
}
