//! What a form says about the default of each field.

use serde_json::Value;

use super::field::{self, Kind};
use super::json;
use crate::prelude::*;
use crate::text::Reader;

#[derive(Clone, Default)]
pub(super) enum DefaultValue {
    /// Nothing is said, unless [`Field::stating_defaults`] finds one.
    #[default]
    Unknown,
    /// The field is a decision that has no default.
    None,
    /// As the API writes it.
    Value(Value),
    Described(Text),
}

impl Field {
    /// Makes these fields state their defaults: what an untouched form sends. Where it sends nothing, the server
    /// decides, and `defaults` has that value at the field's path.
    pub fn stating_defaults(fields: Vec<Field>, defaults: &Value) -> Vec<Field> {
        Self::stating(fields, |field| {
            let value = field.blank_value();
            value.or_else(|| json::find(defaults, &field.name).cloned())
        })
    }

    /// The same for settings that always exist, such as the policy. Their form is never blank, so the defaults are the
    /// values of a new cluster.
    pub fn stating_initial_values(fields: Vec<Field>, initial: &Value) -> Vec<Field> {
        Self::stating(fields, |field| {
            let value = json::find(initial, &field.name).cloned();
            value.or_else(|| field.blank_value())
        })
    }

    fn stating(mut fields: Vec<Field>, default_of: impl Fn(&Field) -> Option<Value>) -> Vec<Field> {
        field::each_mut(&mut fields, &mut |field| {
            if let (DefaultValue::Unknown, Some(value)) = (&field.default, default_of(field)) {
                field.default = DefaultValue::Value(value);
            }
        });
        fields
    }

    /// States a default without filling it in.
    pub fn by_default(mut self, value: impl Into<Value>) -> Self {
        self.default = DefaultValue::Value(value.into());
        self
    }

    /// States a default that is not a fixed value.
    pub fn default_text(mut self, text: Text) -> Self {
        self.default = DefaultValue::Described(text);
        self
    }

    /// For a field whose initial value is only a proposal.
    pub fn without_default(mut self) -> Self {
        self.default = DefaultValue::None;
        self
    }

    /// What a new form sends if the field is not touched.
    fn blank_value(&self) -> Option<Value> {
        let value = match &self.kind {
            Kind::Line | Kind::Choice(_) if self.is_required => return None,
            _ if !self.initial.is_null() => self.initial.clone(),
            Kind::Switch | Kind::Optional(_) => false.into(),
            Kind::Choice(options) => options.first()?.0.as_str().into(),
            _ => self.if_empty.clone(),
        };
        (!value.is_null()).then_some(value)
    }

    /// Nothing is said about a text or a list that is simply empty.
    pub(super) fn default_in_words(&self) -> Option<Text> {
        let value = match &self.default {
            DefaultValue::Unknown | DefaultValue::None => return None,
            DefaultValue::Described(text) => return Some(text.clone()),
            DefaultValue::Value(value) => value,
        };
        let (text, items) = (json::plain(value), value.as_array().filter(|items| !items.is_empty()));
        Some(match &self.kind {
            Kind::Switch | Kind::Optional(_) if *value == false => t("off"),
            Kind::Switch | Kind::Optional(_) => t("on"),
            Kind::Duration(_) | Kind::Moment if *value == 0 => t("none"),
            Kind::Duration(own_ms) => Text::duration(value.as_u64()?.saturating_mul(*own_ms)),
            Kind::Choice(_) if self.label_of(&text) == "–".text() => t("none"),
            Kind::Choice(_) => self.label_of(&text),
            Kind::Choices(options) if items?.len() == options.len() => t("All"),
            Kind::Choices(_) | Kind::List => Text::list(items?.iter().map(|item| self.label_of(&json::plain(item)))),
            Kind::Line | Kind::Number if !text.is_empty() => text.text(),
            _ => return None,
        })
    }

    /// Whether the field holds something other than its default. An empty field stands for the default.
    pub(super) fn differs_from_default(&self, values: &Values, reader: &Reader) -> bool {
        let DefaultValue::Value(default) = &self.default else {
            return false;
        };
        if matches!(self.kind, Kind::Switch | Kind::Optional(_)) {
            return values.has(&self.name) == (*default == false);
        }
        let texts = |value: &Value| match value {
            Value::Array(items) => items.iter().map(json::plain).collect(),
            one => std::collections::BTreeSet::from([json::plain(one)]),
        };
        json::read_one(self, values, reader).is_ok_and(|value| !value.is_null() && texts(&value) != texts(default))
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn a_switch_states_what_a_new_form_sends() {
        let reader = Reader::english();
        for (is_on, words) in [(false, "off"), (true, "on")] {
            let groups = Field::optional("groups", "".text(), Vec::new()).initially(is_on);
            let fields = Field::stating_defaults(vec![groups], &json!({"groups": {"filter": "(cn=*)"}}));
            assert_eq!(fields[0].default_in_words().unwrap().to_string(), words);
            let blank = json::show(&fields, &Value::Null, &reader);
            assert_eq!(blank.has("groups"), is_on);
            assert!(!fields[0].differs_from_default(&blank, &reader));

            let stored_without = json::show(&fields, &json!({}), &reader);
            assert!(!stored_without.has("groups"));
            assert_eq!(fields[0].differs_from_default(&stored_without, &reader), is_on);
        }
    }
}
