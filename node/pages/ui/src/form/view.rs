//! How a field looks.

use askama::filters::HtmlSafe;

use super::field::{self, Kind};
use super::json;
use crate::limits;
use crate::prelude::*;

#[derive(Template)]
#[template(path = "form/field.html")]
pub(super) struct FieldView<'a> {
    form: &'a Form,
    field: Field,
    /// Unique among all forms of a page.
    id: String,
    errors: Vec<&'a Text>,
}

impl HtmlSafe for FieldView<'_> {}

impl<'a> FieldView<'a> {
    pub(super) fn new(form: &'a Form, field: Field) -> Self {
        let own = form.errors.iter().filter(|error| error.0 == field.name);
        let errors = own.map(|error| &error.1).collect();
        let id = format!("f{}-{}", form.action, field.name).replace(|c: char| !c.is_ascii_alphanumeric(), "-");
        Self {
            form,
            field,
            id,
            errors,
        }
    }

    fn value(&self) -> &str {
        match self.field.kind {
            Kind::Password => "",
            Kind::Hidden => self.field.initial.as_str().unwrap_or_default(),
            _ => self.form.values.get(&self.field.name),
        }
    }

    /// What a file in DER is labelled as, if the field takes PEM. Every such field can be filled from files.
    fn pem_label(&self) -> Option<&'static str> {
        quorate_pem::label_of_field(&self.field.name).filter(|_| matches!(self.field.kind, Kind::Area))
    }

    fn files_label(&self) -> Text {
        t("Load from files: {field}").with("field", self.field.label.clone())
    }

    fn is_chosen(&self, option: &str) -> bool {
        self.form.values.all(&self.field.name).any(|value| value == option)
    }

    fn has_focus(&self) -> bool {
        let first_error = self.form.errors.first();
        first_error.map_or(self.field.has_focus, |error| error.0 == self.field.name)
    }

    fn needs_attention(&self) -> bool {
        let inner = field::in_use(std::slice::from_ref(&self.field), &self.form.values);
        let is_within = |name: &String| inner.iter().any(|field| field.name == *name);
        let has_warning = |field: &Field| !Self::new(self.form, field.clone()).warnings().is_empty();
        self.form.errors.iter().any(|error| is_within(&error.0)) || inner.iter().any(has_warning)
    }

    fn is_sought(&self) -> bool {
        self.form.sought_field().is_some_and(|name| name == self.field.name)
    }

    fn contains_sought(&self) -> bool {
        let inner = || field::in_use(std::slice::from_ref(&self.field), &self.form.values);
        let name = self.form.sought_field();
        name.is_some_and(|name| inner().iter().any(|field| field.name == name))
    }

    fn picked(&self) -> Vec<String> {
        self.field.picked(&self.form.values, &self.form.reader)
    }

    fn warnings(&self) -> Vec<&(String, Text)> {
        self.field
            .warnings
            .iter()
            .filter(|it| self.picked().contains(&it.0))
            .collect()
    }

    fn is_flagged(&self, value: &str) -> bool {
        self.field.warnings.iter().any(|warning| warning.0 == value)
    }

    fn options(&self) -> field::Options {
        self.field.options_for(&self.form.values)
    }

    fn is_changed(&self) -> bool {
        self.field.differs_from_default(&self.form.values, &self.form.reader)
    }

    fn is_wide(&self) -> bool {
        matches!(self.field.kind, Kind::Area | Kind::File)
    }

    fn input_type(&self) -> &'static str {
        match self.field.kind {
            Kind::Secret | Kind::Password => "password",
            Kind::Number => "number",
            Kind::Day => "date",
            Kind::Moment => "datetime-local",
            _ => "text",
        }
    }

    /// Browsers ignore `off` for passwords, and would fill in the visitor's own.
    fn autocomplete(&self) -> &'static str {
        match self.field.kind {
            Kind::Secret => "new-password",
            _ => self.field.autocomplete,
        }
    }

    /// The units that the API can express, and whether each is chosen.
    fn units(&self, own_ms: &u64) -> Vec<(u64, Text, bool)> {
        let chosen = self.form.values.get(&json::unit_name(&self.field));
        let chosen = chosen.parse().unwrap_or(60_000.max(*own_ms));
        let units = json::units().into_iter().filter(|unit| unit.0 >= *own_ms);
        units.map(|(ms, label)| (ms, label, ms == chosen)).collect()
    }

    fn rows(&self, columns: &[Field]) -> Vec<Vec<Self>> {
        let filled = self.field.filled_rows(columns, &self.form.values);
        let filled = filled.last().map_or(0, |last| last + 1);
        (0..filled + limits::SPARE_ROWS)
            .map(|place| self.form.views(&self.field.row(columns, place)))
            .collect()
    }
}

/// The fields in which two versions differ.
pub(super) fn differences(fields: &[Field], theirs: &Values, yours: &Values) -> Table {
    let mut both = field::in_use(fields, yours);
    let mut more = field::in_use(fields, theirs);
    more.retain(|field| both.iter().all(|known| known.name != field.name));
    both.extend(more);
    let row = |field: &Field| [field.label.clone(), in_words(field, theirs), in_words(field, yours)];
    let rows = both.iter().map(row).filter(|[_, theirs, yours]| theirs != yours);
    let rows = rows.map(|row| row.map(IntoHtml::html));
    Table::new([t("Setting"), t("Their version"), t("Your version")], rows)
        .or(t("There are no differences in this form’s fields."))
}

fn in_words(field: &Field, values: &Values) -> Text {
    let text = values.get(&field.name).trim();
    let is_chosen = |option: &str| values.all(&field.name).any(|value| value == option);
    match &field.kind {
        Kind::Switch | Kind::Optional(_) => (!text.is_empty()).text(),
        Kind::Secret | Kind::Password | Kind::Hidden => "".text(),
        _ if text.is_empty() => "–".text(),
        Kind::Choice(of) | Kind::Choices(of) => Text::list(of.iter().filter(|one| is_chosen(&one.0)).map(|one| &one.1)),
        Kind::Picks(_) => Text::list(
            values
                .all(&field.name)
                .filter(|it| !it.is_empty())
                .map(|it| field.label_of(it)),
        ),
        Kind::Presets(of) => Text::list(of.iter().filter(|one| is_chosen(one.0)).map(|one| &one.1)),
        Kind::Variants(of) => Text::list(of.iter().filter(|one| is_chosen(one.0)).map(|one| &one.1)),
        Kind::Duration(_) => {
            let chosen = values.get(&json::unit_name(field)).parse();
            match json::units().into_iter().find(|unit| chosen == Ok(unit.0)) {
                Some((_, unit)) if text != "0" => Text::Joined(vec![text.text(), unit], " "),
                _ => text.text(),
            }
        }
        _ => Text::list(text.lines()),
    }
}
