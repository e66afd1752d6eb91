//! What a handler gives to the frame.

use axum::http::StatusCode;
use quorate_message::manual::Help;

use crate::prelude::*;

/// A page without its frame.
#[derive(Default)]
#[must_use]
pub struct Page {
    pub title: Text,
    pub lead: Option<Text>,
    pub parent: Option<Html>,
    pub badges: Vec<Html>,
    pub actions: Vec<Html>,
    pub parts: Vec<Html>,
    pub head: Vec<Html>,
    pub(crate) allowed: Vec<(&'static str, String)>,
    pub symbol: Option<Html>,
    /// Replaces the section of the manual that the frame has for the address.
    pub help: Option<Help>,
    pub(crate) status: StatusCode,
    /// Whether a reload must not repeat its request, even though that was no form.
    pub(crate) follows_action: bool,
    pub(crate) hides_exports: bool,
}

#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<script type="module" src="{{ asset(self.0) }}"></script>"#
)]
struct Script(&'static str);

#[derive(Template)]
#[template(
    ext = "html",
    source = r#"<span class="symbol {{ self.0 }}">{{ icon(self.0) }}</span>"#
)]
struct Symbol(&'static str);

impl Page {
    pub fn new(title: impl ToText) -> Self {
        Self {
            title: title.text(),
            ..Self::default()
        }
    }

    /// A sentence below the title.
    pub fn lead(mut self, lead: impl ToText) -> Self {
        self.lead = Some(lead.text());
        self
    }

    /// The page that this one belongs to.
    pub fn under(mut self, label: impl ToText, address: impl Into<String>) -> Self {
        self.parent = Some(Link::new(label, address).html());
        self
    }

    pub fn badge(mut self, badge: impl Into<Option<Badge>>) -> Self {
        self.badges.extend(badge.into().map(Badge::html));
        self
    }

    /// A button beside the title.
    pub fn action(mut self, action: impl IntoHtml) -> Self {
        self.actions.push(action.html());
        self
    }

    pub fn part(mut self, part: impl IntoHtml) -> Self {
        self.parts.push(part.html());
        self
    }

    /// A script of `assets` that only this page needs.
    pub fn script(self, name: &'static str) -> Self {
        self.head(Html::of(Script(name)))
    }

    /// An element for the head of the document.
    pub fn head(mut self, element: impl IntoHtml) -> Self {
        self.head.push(element.html());
        self
    }

    /// Widens the Content-Security-Policy of this page alone; see [`crate::protect::allow`].
    pub fn allow(mut self, directive: &'static str, source: impl Into<String>) -> Self {
        self.allowed.push((directive, source.into()));
        self
    }

    /// An icon that a portal shows above the title.
    pub fn symbol(mut self, name: &'static str) -> Self {
        self.symbol = Some(Html::of(Symbol(name)));
        self
    }

    /// For a page that can appear at any address.
    pub fn help(mut self, help: Help) -> Self {
        self.help = Some(help);
        self
    }

    /// For a page that has its own export, or whose tables are excerpts of other lists.
    pub fn without_table_exports(mut self) -> Self {
        self.hides_exports = true;
        self
    }

    pub fn status(mut self, status: StatusCode) -> Self {
        self.status = status;
        self
    }
}
