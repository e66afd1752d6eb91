//! What the search knows about forms: their labels, and how an address leads to one field.

use super::field::{self, Kind};
use crate::prelude::*;

/// The label of a field, or a heading in a form.
pub struct Label {
    pub text: Text,
    /// The heading or the choice that it is under.
    pub section: Option<Text>,
    /// The name of the field. A heading has that of its first field.
    pub field: String,
}

impl Field {
    /// The labels of these fields and of all that they contain, whatever is chosen.
    pub fn labels(fields: &[Field]) -> Vec<Label> {
        labels_under(None, fields)
    }
}

impl Form {
    /// The parameter of an address that names a field, and the ID that this field then has.
    pub const SOUGHT: &'static str = "setting";

    pub fn labels(&self) -> Vec<Label> {
        Field::labels(&self.fields)
    }

    /// The address of a page at which this field is unfolded, marked and scrolled to.
    pub fn address_of_field(page: &str, field: &str) -> String {
        let (path, query) = page.split_once('?').unwrap_or((page, ""));
        let query = Values::parse(query.as_bytes()).with(Self::SOUGHT, field);
        format!("{}#{}", query.at(path), Self::SOUGHT)
    }

    /// The name of the field that the address leads to. If a choice hides that field, the name of the choice.
    pub(super) fn sought_field(&self) -> Option<String> {
        let name = self.sought.as_ref()?;
        let shown = field::in_use(&self.fields, &self.values);
        let exact = shown.iter().find(|field| field.name == *name);
        exact
            .or_else(|| field::meant(&shown, name))
            .map(|field| field.name.clone())
    }
}

/// The field that the address names, if it is one of these.
pub(super) fn sought(browser: &Browser, fields: &[Field]) -> Option<String> {
    let name = browser.query.filled(Form::SOUGHT)?;
    let is_here = Field::labels(fields).iter().any(|label| label.field == name);
    is_here.then(|| name.to_owned())
}

fn labels_under(section: Option<&Text>, fields: &[Field]) -> Vec<Label> {
    let mut labels = Vec::new();
    for field in fields {
        let label = |text: &Text, name: &str| Label {
            text: text.clone(),
            section: section.cloned(),
            field: name.to_owned(),
        };
        let headed = |heading: &Text, inner: &[Field]| {
            let inner = labels_under(Some(heading), inner);
            let first = inner.first().map(|first| label(heading, &first.field));
            first.into_iter().chain(inner)
        };
        match &field.kind {
            Kind::Hidden | Kind::Part(_) => {}
            Kind::Group(inner) | Kind::Folded(inner) => labels.extend(headed(&field.label, inner)),
            Kind::Optional(inner) => {
                labels.push(label(&field.label, &field.name));
                labels.extend(labels_under(Some(&field.label), inner));
            }
            Kind::Variants(ways) => {
                labels.push(label(&field.label, &field.name));
                labels.extend(ways.iter().flat_map(|way| headed(&way.1, &way.2)));
            }
            Kind::Rows(columns) => {
                labels.push(label(&field.label, &field.name));
                let columns = labels_under(Some(&field.label), columns).into_iter();
                labels.extend(columns.map(|column| Label {
                    field: field.name.clone(),
                    ..column
                }));
            }
            _ => labels.push(label(&field.label, &field.name)),
        }
    }
    labels
}
