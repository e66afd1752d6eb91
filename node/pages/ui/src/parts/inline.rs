//! Parts within a line: links, buttons, badges, icons.

use crate::layout::Context;
use crate::prelude::*;

/// How things stand. Colour never says it alone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum Tone {
    Neutral,
    Good,
    Warning,
    Bad,
}

impl Tone {
    /// The class in the style sheet, and the name of the icon.
    pub fn name(self) -> &'static str {
        self.into()
    }
}

/// A state in a word or two.
#[derive(Clone, Template)]
#[template(
    ext = "html",
    source = r#"<span class="badge {{ self.0.name() }}">{{ self.1 }}</span>"#
)]
pub struct Badge(pub Tone, pub Text);

#[derive(Template)]
#[template(path = "parts/icon.html")]
pub struct Icon(pub &'static str);

#[derive(Template)]
#[template(path = "parts/form_token.html")]
pub struct FormToken;

#[derive(Template)]
#[template(path = "parts/hidden_fields.html")]
pub struct HiddenFields<'a>(pub &'a Values);

#[derive(Clone, Template)]
#[template(
    ext = "html",
    source = r#"<a class="{{ class }}" href="{{ address }}"><bdi>{{ label.breakable() }}</bdi></a>"#
)]
pub struct Link {
    label: Text,
    address: String,
    class: &'static str,
}

impl Link {
    pub fn new(label: impl ToText, address: impl Into<String>) -> Self {
        Self {
            label: label.text(),
            address: address.into(),
            class: "",
        }
    }

    /// Classes of the style sheet, such as `button primary`.
    pub fn class(self, class: &'static str) -> Self {
        Self { class, ..self }
    }
}

/// A button that sends a form of its own.
#[derive(Clone, Default, Template)]
#[template(path = "parts/action.html")]
pub struct Action {
    label: Text,
    address: String,
    class: &'static str,
    values: Values,
    question: Option<Text>,
    title: Option<Text>,
    trial: Option<(u64, Text)>,
}

impl Action {
    pub fn new(label: Text, address: impl Into<String>) -> Self {
        Self {
            label,
            address: address.into(),
            ..Self::default()
        }
    }

    /// Classes of the style sheet: `primary`, `danger`, `quiet`, `small`.
    pub fn class(self, class: &'static str) -> Self {
        Self { class, ..self }
    }

    /// Adds a hidden field.
    pub fn with(mut self, name: &str, value: impl ToString) -> Self {
        self.values.add(name, value);
        self
    }

    /// Says what will happen, and asks for a second click.
    pub fn confirmed(mut self, question: Text) -> Self {
        self.question = Some(question);
        self
    }

    /// Gives the question a heading.
    pub fn titled(mut self, title: Text) -> Self {
        self.title = Some(title);
        self
    }

    /// Lets the question also offer to undo the change after this time, unless it is confirmed.
    pub fn on_trial(self, trial_ms: Option<u64>) -> Self {
        let trial = trial_ms.map(|ms| (ms, t("Try it for {time}").with("time", Text::duration(ms))));
        Self { trial, ..self }
    }

    fn id(&self) -> String {
        self.values.at(&self.address)
    }
}
