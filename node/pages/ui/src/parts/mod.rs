//! The parts that pages are made of. Markup comes from templates only, so users' text stays text.

mod blocks;
mod breakable;
mod chart;
mod export;
mod inline;

use std::{fmt, sync::Arc};

use askama::{FastWritable, Template, filters::HtmlSafe};

pub use self::blocks::{Card, Facts, Notice, QrCode, Shown, Table};
pub use self::breakable::Breakable;
pub use self::chart::{Chart, Column};
pub(crate) use self::export::Exports;
pub use self::inline::{Action, Badge, FormToken, HiddenFields, Icon, Link, Tone};
use crate::form::Form;
use crate::text::{Text, ToText};

/// Any templates, one after the other.
#[derive(Clone, Default)]
pub struct Html(Vec<Arc<dyn FastWritable + Send + Sync>>);

impl Html {
    pub fn of(template: impl Template + Send + Sync + 'static) -> Self {
        Self(vec![Arc::new(template)])
    }

    /// Any number of parts; of an `Option`, one or none.
    pub fn all(parts: impl IntoIterator<Item = impl IntoHtml>) -> Self {
        parts.into_iter().fold(Self::default(), Self::and)
    }

    #[must_use]
    pub fn and(mut self, part: impl IntoHtml) -> Self {
        self.0.extend(part.html().0);
        self
    }
}

#[derive(Template)]
#[template(ext = "html", source = r#"<div class="{{ self.0 }}">{{ self.1 }}</div>"#)]
struct Block(&'static str, Html);

#[derive(Template)]
#[template(ext = "html", source = "<bdi>{{ self.0.breakable() }}</bdi>")]
struct Escaped(Text);

impl FastWritable for Html {
    fn write_into(&self, to: &mut dyn fmt::Write, values: &dyn askama::Values) -> askama::Result<()> {
        self.0.iter().try_for_each(|part| part.write_into(to, values))
    }
}

impl fmt::Display for Html {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        Ok(self.write_into(f, &())?)
    }
}

impl HtmlSafe for Html {}

/// A text or a part. A page's own template becomes one by [`Html::of`].
pub trait IntoHtml: Sized {
    fn html(self) -> Html;

    /// The same in a block with these classes of the style sheet, such as `row`, `columns` or `muted`.
    #[must_use]
    fn within(self, class: &'static str) -> Html {
        Html::of(Block(class, self.html()))
    }

    /// The same, or nothing.
    #[must_use]
    fn only_if(self, is_shown: bool) -> Html {
        Html::all(is_shown.then_some(self))
    }
}

/// A row of a table, from texts and parts of different types.
#[macro_export]
macro_rules! cells {
    ($($cell:expr),+ $(,)?) => {
        [$($crate::parts::IntoHtml::html($cell)),+]
    };
}

impl IntoHtml for Html {
    fn html(self) -> Html {
        self
    }
}

impl<T: ToText> IntoHtml for T {
    fn html(self) -> Html {
        Html::of(Escaped(self.text()))
    }
}

macro_rules! parts {
    ($($part:ty),*) => {$(
        impl HtmlSafe for $part {}

        impl IntoHtml for $part {
            fn html(self) -> Html {
                Html::of(self)
            }
        }
    )*};
}

parts!(
    Action, Badge, Card, Facts, Form, FormToken, Icon, Link, Notice, QrCode, Shown, Table
);

impl HtmlSafe for HiddenFields<'_> {}
