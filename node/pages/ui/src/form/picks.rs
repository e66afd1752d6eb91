//! Values that are picked from a long list.
//!
//! The picked values are ticked boxes, followed by text fields of the same name with a `datalist`, so they need no
//! script. `pickers.js` adds the search.

use super::field::{self, Kind, Options};
use crate::prelude::*;
use crate::text::Reader;

impl Field {
    pub(super) fn options(&self) -> &[(String, Text)] {
        match &self.kind {
            Kind::Choice(options) | Kind::Choices(options) | Kind::Picks(options) => options,
            _ => &[],
        }
    }

    pub(super) fn label_of(&self, value: &str) -> Text {
        let option = self.options().iter().find(|option| option.0 == value);
        option.map_or_else(|| value.text(), |option| option.1.clone())
    }

    /// Each value once. A label that was typed stands for its value.
    pub(super) fn picked(&self, values: &Values, reader: &Reader) -> Vec<String> {
        let mut picked = Vec::new();
        for text in values.all(&self.name).map(str::trim).filter(|text| !text.is_empty()) {
            let by_value = self.options().iter().find(|option| option.0 == text);
            let by_label = || {
                self.options()
                    .iter()
                    .find(|it| it.1.read_by(reader).eq_ignore_ascii_case(text))
            };
            let value = by_value.or_else(by_label).map_or(text, |option| &option.0).to_owned();
            if !picked.contains(&value) {
                picked.push(value);
            }
        }
        picked
    }

    /// The options, arranged so that sending the form keeps what it shows: a value that is no longer offered is added,
    /// and boxes are in the order of the values.
    pub(super) fn options_for(&self, values: &Values) -> Options {
        let mut options = self.options().to_vec();
        let chosen = Vec::from_iter(values.all(&self.name).filter(|value| !value.is_empty()));
        let unknown = chosen
            .iter()
            .filter(|value| self.options().iter().all(|option| option.0 != **value));
        options.extend(unknown.map(|value| ((*value).to_owned(), value.text())));
        let place = |option: &(String, Text)| chosen.iter().position(|value| *value == option.0);
        if !options.iter().filter_map(place).is_sorted() {
            options.sort_by_key(|option| place(option).unwrap_or(usize::MAX));
        }
        options
    }
}

impl Form {
    /// The values of all fields that are [picked from](Field::picked_from) this source. `None` if there is no such field.
    pub fn picked_from(&mut self, source: &str) -> Option<Vec<String>> {
        let mut exists = false;
        self.each_from(source, |_| exists = true);
        let fields = field::in_use(&self.fields, &self.values);
        let fields = fields.iter().filter(|field| field.source == Some(source));
        let mut picked = Vec::from_iter(fields.flat_map(|field| field.picked(&self.values, &self.reader)));
        picked.sort();
        picked.dedup();
        exists.then_some(picked)
    }

    /// Gives those fields the options that they offer without scripts, and the warnings about single values.
    pub fn offer(&mut self, source: &str, options: &[String], warnings: &[(String, Text)]) {
        self.each_from(source, |field| {
            field.suggestions = options.to_vec();
            field.warnings = warnings.to_vec();
        });
    }

    fn each_from(&mut self, source: &str, mut visit: impl FnMut(&mut Field)) {
        field::each_mut(&mut self.fields, &mut |field| {
            if field.source == Some(source) {
                visit(field);
            } else if let Kind::Rows(columns) = &mut field.kind {
                columns
                    .iter_mut()
                    .filter(|it| it.source == Some(source))
                    .for_each(&mut visit);
            }
        });
    }
}
