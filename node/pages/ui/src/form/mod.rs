//! Forms. A field is named by its path in the API's request, so one list of fields shows an object, reads what was
//! typed, and puts each of the API's errors at its place.

mod copy;
mod defaults;
mod field;
mod json;
mod labels;
mod picks;
mod view;

use quorate_api::{Lockouts, Problem};
use serde::Serialize;
use serde_json::Value;

pub use self::field::Field;
pub use self::labels::Label;
use self::view::FieldView;
use crate::pages::trouble;
use crate::prelude::*;
use crate::text::Reader;

/// A form with what is typed in it and what is wrong with that.
#[derive(Template)]
#[template(path = "form/form.html")]
#[must_use]
pub struct Form {
    action: String,
    fields: Vec<Field>,
    /// Label and address. The Enter key presses the first.
    buttons: Vec<(Text, String)>,
    question: Option<Text>,
    values: Values,
    errors: Vec<(String, Text)>,
    above: Html,
    /// The name and label of a check box that must be ticked before the change is made.
    confirmation: Option<(&'static str, Text)>,
    frame: std::sync::Arc<dyn crate::Frame>,
    /// The field that the address leads to.
    sought: Option<String>,
    reader: Reader,
}

impl Form {
    /// The form with what the browser has sent, if it was this form; otherwise with the initial values of its fields.
    pub fn new(browser: &Browser, action: impl Into<String>, button: Text, fields: Vec<Field>) -> Self {
        let action = action.into();
        let values = match browser.form.get("form") == action {
            true => browser.form.clone(),
            false => json::show(&fields, &Value::Null, &browser.reader),
        };
        Self {
            buttons: vec![(button, action.clone())],
            sought: labels::sought(browser, &fields),
            action,
            fields,
            values,
            question: None,
            errors: Vec::new(),
            above: Html::default(),
            confirmation: None,
            frame: browser.frame.clone(),
            reader: browser.reader.clone(),
        }
    }

    /// Shows an object of the API and notes its revision, unless the form already has what was typed.
    pub fn showing(mut self, object: &impl Serialize) -> Self {
        if !self.was_sent() {
            self.values = self.values_of(&serde_json::to_value(object).unwrap_or_default());
        }
        self
    }

    /// Shows what was typed in another form with these fields.
    pub fn typed(self, values: Values) -> Self {
        Self { values, ..self }
    }

    pub fn was_sent(&self) -> bool {
        self.values.has("form")
    }

    fn values_of(&self, object: &Value) -> Values {
        json::show(&self.fields, object, &self.reader).with("revision", json::plain(&object["revision"]))
    }

    /// Another button, which sends the same fields elsewhere.
    pub fn button(mut self, label: Text, address: impl Into<String>) -> Self {
        self.buttons.push((label, address.into()));
        self
    }

    /// For a change that cannot be undone: the first button is not highlighted, and asks this before it submits.
    pub fn confirmed(mut self, question: Text) -> Self {
        self.question = Some(question);
        self
    }

    /// Only to be read, unless the visitor may send it.
    pub fn editable(mut self, may: bool) -> Self {
        self.buttons.retain(|_| may);
        self
    }

    /// What was typed, as the body of a request.
    pub fn read(&self) -> Result<Value, Refused> {
        let read = json::read(&self.fields, &self.values, &self.reader);
        read.map_err(|errors| Refused(Box::new(Problem::new(ProblemKind::Invalid).errors(errors))))
    }

    /// Whether what was typed for this JSON pointer is still what the form showed for the object.
    pub fn unchanged(&self, object: &impl Serialize, pointer: &str) -> bool {
        let part = |values: &Values| {
            let request = json::read(&self.fields, values, &self.reader).ok()?;
            request.pointer(pointer).cloned()
        };
        part(&self.values) == part(&self.values_of(&serde_json::to_value(object).unwrap_or_default()))
    }

    /// Puts something above the fields.
    pub fn part(mut self, part: impl IntoHtml) -> Self {
        self.above = self.above.and(part);
        self
    }

    pub fn error(mut self, field: &str, text: Text) -> Self {
        self.errors.push((field.to_owned(), text));
        self
    }

    /// Says why it was refused: at the fields that are meant, otherwise above them.
    pub fn refused(mut self, refused: &Refused) -> Self {
        if let Some(lockouts) = &refused.lockouts {
            let (name, label, why) = confirmation(lockouts, &*self.frame);
            self.confirmation = Some((name, label));
            return self.part(why);
        }
        let shown = field::in_use(&self.fields, &self.values);
        let mut notice = Notice::bad(trouble::sentence(refused));
        for error in &refused.errors {
            match field::meant(&shown, &error.field) {
                Some(field) => {
                    let label = self.label_for(field, &error.field);
                    self = self.error(&field.name, trouble::about(label, error));
                }
                None => notice = notice.part(trouble::about(&error.field, error)),
            }
        }
        self.part(notice)
    }

    /// As [`Self::refused`]; if someone else has changed the object, shows both versions. Sending the form again then
    /// replaces theirs.
    pub fn refused_beside(mut self, refused: &Refused, current: &impl Serialize) -> Self {
        if refused.kind != ProblemKind::Stale {
            return self.refused(refused);
        }
        let theirs = self.values_of(&serde_json::to_value(current).unwrap_or_default());
        self.values = self.values.with("revision", theirs.get("revision"));
        let versions = view::differences(&self.fields, &theirs, &self.values);
        let sentence =
            t("Someone else changed this while you were editing. Compare, then save again to keep your version.");
        self.part(Notice::warning(sentence).part(versions))
    }

    /// Why it would be refused, for a place beside the form while it is being typed.
    pub fn complaints(&self, refused: &Refused) -> Html {
        let shown = field::in_use(&self.fields, &self.values);
        let errors = refused.errors.iter().map(|error| {
            let label = field::meant(&shown, &error.field)
                .map_or(error.field.text(), |field| self.label_for(field, &error.field));
            trouble::about(label, error)
        });
        let general = refused.errors.is_empty().then(|| trouble::sentence(refused));
        Html::all(errors.chain(general).map(Notice::warning))
    }

    /// The label for an error at this path: for an entry of a list, with the line in which it was typed.
    fn label_for(&self, field: &Field, path: &str) -> Text {
        match json::line_of(field, &self.values, path) {
            Some(line) => t("{label}, line {line}").with("label", &field.label).with("line", line),
            None => field.label.clone(),
        }
    }

    fn views(&self, fields: &[Field]) -> Vec<FieldView<'_>> {
        fields.iter().map(|field| FieldView::new(self, field.clone())).collect()
    }

    fn has_files(&self) -> bool {
        let shown = field::in_use(&self.fields, &self.values);
        shown.iter().any(|field| matches!(field.kind, field::Kind::File))
    }
}

/// For a change that has to be confirmed: the field that confirms it, the label of that field, and the reason.
pub(crate) fn confirmation(refused: &Lockouts, frame: &dyn crate::Frame) -> (&'static str, Text, Html) {
    match &refused.weakened {
        Some(ways) => ("allow_weaker", t("Allow these weaker logins"), frame.weakening(ways)),
        None => ("allow_lockout", t("Lock out these users"), locked_out(refused).html()),
    }
}

/// Whom a change would lock out.
pub fn locked_out(lockouts: &Lockouts) -> Notice {
    if lockouts.would_lock_out == 0 {
        return Notice::good(t("No users would be locked out."));
    }
    let sentence = t("This would lock out {n} user.|This would lock out {n} users.");
    let rows = lockouts.first.iter().map(|one| cells![&one.user, &one.application]);
    Notice::warning(sentence.with("n", lockouts.would_lock_out)).part(Table::new([t("User"), t("Application")], rows))
}
