//! Parts that take a block of their own: notices, cards, tables, facts, secrets.

use std::sync::Arc;

use zeroize::Zeroizing;

use super::breakable::Pieces;
use crate::prelude::*;

/// A sentence that screen readers announce, and that stays.
#[derive(Clone, Template)]
#[template(path = "parts/notice.html")]
pub struct Notice {
    tone: Tone,
    text: Text,
    more: Html,
}

impl Notice {
    pub fn new(tone: Tone, text: impl ToText) -> Self {
        Self {
            tone,
            text: text.text(),
            more: Html::default(),
        }
    }

    pub fn good(text: impl ToText) -> Self {
        Self::new(Tone::Good, text)
    }

    pub fn warning(text: impl ToText) -> Self {
        Self::new(Tone::Warning, text)
    }

    pub fn bad(text: impl ToText) -> Self {
        Self::new(Tone::Bad, text)
    }

    /// Adds the remedy, or details.
    pub fn part(mut self, part: impl IntoHtml) -> Self {
        self.more = self.more.and(part);
        self
    }
}

/// A section of a page, with a heading.
#[derive(Default, Template)]
#[template(path = "parts/card.html")]
pub struct Card {
    title: Text,
    lead: Option<Text>,
    actions: Html,
    parts: Html,
}

impl Card {
    pub fn new(title: impl ToText) -> Self {
        Self {
            title: title.text(),
            ..Self::default()
        }
    }

    pub fn lead(mut self, lead: Text) -> Self {
        self.lead = Some(lead);
        self
    }

    pub fn action(mut self, action: impl IntoHtml) -> Self {
        self.actions = self.actions.and(action);
        self
    }

    pub fn part(mut self, part: impl IntoHtml) -> Self {
        self.parts = self.parts.and(part);
        self
    }
}

/// A table. On a narrow screen, each row becomes a block.
#[derive(Clone, Template)]
#[template(path = "parts/table.html")]
pub struct Table {
    pub(super) columns: Vec<Text>,
    pub(super) len: usize,
    pub(super) row: Arc<dyn Fn(usize) -> Option<Vec<Html>> + Send + Sync>,
    pub(super) omission: Option<Text>,
    empty: Text,
}

impl Table {
    pub fn new(columns: impl Into<Vec<Text>>, rows: impl IntoIterator<Item: Into<Vec<Html>>>) -> Self {
        let rows: Vec<Vec<Html>> = rows.into_iter().map(Into::into).collect();
        Self::of(columns, rows, |row| Some(row.clone()))
    }

    /// A table whose rows are made while it is written, for a list that can be as long as the site has users.
    pub fn of<T: Send + Sync + 'static, R: Into<Vec<Html>>>(
        columns: impl Into<Vec<Text>>,
        items: Vec<T>,
        row: impl Fn(&T) -> Option<R> + Send + Sync + 'static,
    ) -> Self {
        Self {
            columns: columns.into(),
            len: items.len(),
            row: Arc::new(move |place| row(items.get(place)?).map(Into::into)),
            omission: None,
            empty: t("No entries yet."),
        }
    }

    /// What to say if it has no rows.
    pub fn or(self, empty: Text) -> Self {
        Self { empty, ..self }
    }

    /// What to say about rows that are left out: below the table, and in the last row of its file.
    pub fn omitting(self, omission: Option<Text>) -> Self {
        Self { omission, ..self }
    }
}

/// Labels with their values.
#[derive(Default, Template)]
#[template(path = "parts/facts.html")]
pub struct Facts(Vec<(Text, Html)>);

impl Facts {
    pub fn with(mut self, label: impl ToText, value: impl IntoHtml) -> Self {
        self.0.push((label.text(), value.html()));
        self
    }

    /// Leaves the line out if there is no value.
    pub fn optional(mut self, label: Text, value: Option<impl IntoHtml>) -> Self {
        self.0.extend(value.map(|value| (label, value.html())));
        self
    }
}

/// A secret, code or command to read out or copy.
#[derive(Template)]
#[template(path = "parts/shown.html")]
pub struct Shown {
    label: Text,
    value: Zeroizing<String>,
}

impl Shown {
    pub fn new(label: Text, value: &str) -> Self {
        Self {
            label,
            value: value.to_owned().into(),
        }
    }
}

#[derive(Template)]
#[template(path = "parts/qr_code.html")]
pub struct QrCode {
    width: usize,
    path: String,
}

impl QrCode {
    /// `None` if the text is too long for one.
    pub fn of(text: &str) -> Option<Self> {
        let code = qrcode::QrCode::new(text).ok()?;
        let (width, modules) = (code.width(), code.into_colors());
        // One dashed line for each row compresses well enough for a kept page.
        let run = |run: &[qrcode::Color]| match run[0] {
            qrcode::Color::Dark => format!("h{}", run.len()),
            qrcode::Color::Light => format!("m{} 0", run.len()),
        };
        let lines = modules
            .chunks(width)
            .map(|row| String::from_iter(row.chunk_by(PartialEq::eq).map(run)));
        Some(Self {
            width,
            path: format!("M0 .5{}", Vec::from_iter(lines).join(&format!("m-{width} 1"))),
        })
    }
}
