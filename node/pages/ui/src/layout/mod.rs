//! How a handler answers: with a page in its [`Frame`], a fragment or a redirect.

mod page;

use std::any::Any;

use askama::FastWritable;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use data_encoding::BASE64URL_NOPAD;
use quorate_core::State;

pub use self::page::Page;
use crate::assets::Asset;
use crate::kept::KeptPage;
use crate::parts::{Exports, FormToken, Icon};
use crate::prelude::*;
use crate::text::Reader;
use crate::{limits, protect};

/// The field of every form that shows that we made it, for this session.
pub(crate) const FORM_TOKEN: &str = "form_token";

/// The cookie that carries a sentence across a redirect.
const NOTICE: &str = "notice";

/// The cookie that carries a warning across a redirect.
const WARNING: &str = "weakened";

/// What differs between the console and the portals in the pages that this crate writes.
pub trait Frame: Send + Sync {
    /// The whole document. Its template extends `layout/document.html`.
    fn around<'a>(&self, content: Content<'a>) -> Box<dyn FastWritable + 'a>;

    /// Links below the first form of a sign-in.
    fn sign_in_links(&self, _state: &State, _browser: &Browser) -> Html {
        Html::default()
    }

    /// The response to a request for a page that the cluster did not confirm, in place of the usual one.
    fn without_quorum(&self, _browser: &Browser) -> Option<Response> {
        None
    }

    /// The ways in that a change would weaken, for the question whether to make it.
    fn weakening(&self, _found: &quorate_api::WaysIn) -> Html {
        Html::default()
    }

    /// What the page of a refusal says, if the usual sentence does not suit its readers.
    fn sentence(&self, _refused: &Refused) -> Option<Text> {
        None
    }
}

/// What a [`Frame`] surrounds.
pub struct Content<'a> {
    pub page: Page,
    pub browser: &'a Browser,
    /// `None` if no one is signed in.
    pub visit: Option<&'a Visit>,
    /// What the previous request has done.
    pub notice: Option<Notice>,
    /// The topic and the sentence of [`Visit::warn`], from this request or the previous one.
    pub warning: Option<(String, String)>,
}

fn respond(mut page: Page, browser: &Browser, visit: Option<&Visit>) -> Response {
    let carried = |name| browser.cookie(name).filter(|_| !browser.is_live());
    let read = |name| String::from_utf8(BASE64URL_NOPAD.decode(carried(name)?.as_bytes()).ok()?).ok();
    let (status, allowed) = (page.status, std::mem::take(&mut page.allowed));
    let mut context = Context::new(browser, visit);
    if visit.is_none() || page.hides_exports || page.follows_action {
        context.exports = None;
    } else if let Some(file) = Exports::find(browser, &page.parts) {
        return file;
    }
    let is_kept = (browser.is_post || page.follows_action) && browser.has_history();
    let kept = is_kept.then(|| KeptPage::of(&page, &context, browser, visit));
    let warning = visit.and_then(|visit| visit.warning.get().cloned().or_else(|| read(WARNING)));
    let document = browser.frame.around(Content {
        page,
        browser,
        visit,
        notice: read(NOTICE).map(Notice::good),
        warning: warning
            .as_ref()
            .and_then(|it| it.split_once(' '))
            .map(|(topic, sentence)| (topic.into(), sentence.into())),
    });
    let mut response = context.respond(status, &*document);
    if let Some(kept) = kept.flatten() {
        response.extensions_mut().insert(kept);
    }
    for (directive, source) in allowed {
        protect::allow(&mut response, directive, source);
    }
    for name in [NOTICE, WARNING].into_iter().filter(|name| carried(name).is_some()) {
        protect::set_cookie(&mut response, name, "", Some(0));
    }
    response
}

impl Browser {
    /// A page without the menu.
    pub fn show(&self, page: Page) -> Response {
        respond(page, self, None)
    }

    /// Goes to a page, which says what was done.
    pub fn done(&self, to: &str, sentence: Text) -> Response {
        let mut response = protect::redirect(to);
        carry(&mut response, &sentence.read_by(&self.reader));
        response
    }
}

impl Visit {
    pub fn show(&self, page: Page) -> Outcome {
        Ok(self.render(page))
    }

    pub(crate) fn render(&self, page: Page) -> Response {
        respond(page, self, Some(self))
    }

    /// A part of a page, for htmx to put in.
    pub fn fragment(&self, part: impl IntoHtml) -> Outcome {
        let part = part.html();
        let file = Exports::find(self, std::slice::from_ref(&part));
        Ok(file.unwrap_or_else(|| Context::new(self, Some(self)).respond(StatusCode::OK, &part)))
    }

    /// After a change: goes to a page, which says what was done.
    pub fn done(&self, to: &str, sentence: Text) -> Outcome {
        let mut response = Browser::done(self, to, sentence);
        if let Some(warning) = self.warning.get() {
            carry_in(&mut response, WARNING, warning);
        }
        Ok(response)
    }
}

/// Has the next page say a sentence.
pub fn carry(response: &mut Response, sentence: &str) {
    carry_in(response, NOTICE, sentence);
}

fn carry_in(response: &mut Response, cookie: &str, sentence: &str) {
    let encoded = BASE64URL_NOPAD.encode(sentence.as_bytes());
    protect::set_cookie(response, cookie, &encoded, Some(limits::NOTICE_S));
}

/// What every template can know while it is written.
pub(crate) struct Context {
    pub(crate) reader: Reader,
    pub(crate) form_token: String,
    pub(crate) exports: Option<Exports>,
}

impl Context {
    fn new(browser: &Browser, visit: Option<&Visit>) -> Self {
        let form_token = match visit {
            Some(visit) => visit.services.sessions.form_token(&visit.session),
            // A form that found no quorum is sent again as it was.
            None => browser.form.get(FORM_TOKEN).to_owned(),
        };
        Self {
            reader: browser.reader.clone(),
            form_token,
            exports: Exports::of(browser),
        }
    }

    /// For markup that no browser gets.
    pub(crate) fn for_text(reader: Reader) -> Self {
        Self {
            reader,
            form_token: String::new(),
            exports: None,
        }
    }

    pub(crate) fn of(values: &dyn askama::Values) -> askama::Result<&Self> {
        askama::get_value(values, "context")
    }

    pub(crate) fn write(&self, what: &dyn FastWritable) -> askama::Result<String> {
        let mut html = String::new();
        what.write_into(&mut html, &("context", self as &dyn Any))?;
        Ok(html)
    }

    fn respond(&self, status: StatusCode, what: &dyn FastWritable) -> Response {
        match self.write(what) {
            Ok(html) => (status, axum::response::Html(html)).into_response(),
            Err(error) => {
                tracing::error!(%error, "a page of the console cannot be written");
                StatusCode::INTERNAL_SERVER_ERROR.into_response()
            }
        }
    }
}

/// Functions for templates, which call them as methods of their own type.
pub trait TemplateFunctions {
    fn t(&self, english: &'static str) -> Text {
        t(english)
    }

    /// A symbol of `assets/icons.svg`.
    fn icon(&self, name: &'static str) -> Icon {
        Icon(name)
    }

    /// The address of a script, style sheet or drawing.
    fn asset(&self, name: &'static str) -> Asset {
        Asset(name)
    }

    /// The hidden field that every form with POST needs.
    fn form_token(&self) -> FormToken {
        FormToken
    }
}

impl<T: Template> TemplateFunctions for T {}
