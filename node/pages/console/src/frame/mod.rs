//! The frame around every page of the console: search, menu, and the notices that are not the page's own.

pub(crate) mod help;
pub(crate) mod menu;

use std::sync::Arc;

use askama::FastWritable;
use quorate_message::manual::Help;
use quorate_ui::{Content, Frame};

use self::menu::{Menu, Navigation};
use crate::prelude::*;
use crate::{isolation, ways_in};

/// The frame on a node. What it shows about other pages is passed in, so that it depends on none of them.
pub(crate) struct Full {
    pub(crate) console: Arc<Console>,
    pub(crate) menu: &'static Menu,
    /// Shown above the title.
    pub(crate) banner: fn(&Visit) -> Option<Html>,
    /// Shown below the title.
    pub(crate) reminder: fn(&Visit) -> Option<Notice>,
    /// Shown in place of every page while there is no quorum.
    pub(crate) outage: fn(&Console, &Browser) -> Option<Response>,
}

/// The frame on a machine that has no node yet, where no one can sign in.
pub(crate) struct Bare;

#[derive(Template)]
#[template(path = "frame/frame.html")]
struct Document<'a> {
    page: Page,
    browser: &'a Browser,
    visit: Option<&'a quorate_ui::Visit>,
    notice: Option<Notice>,
    /// The address of the page's section in the manual.
    help: Option<String>,
    extras: Extras,
}

/// What only a visitor who is signed in sees.
#[derive(Default)]
struct Extras {
    navigation: Navigation,
    pending: usize,
    banner: Option<Html>,
    reminder: Option<Notice>,
}

impl Frame for Full {
    fn without_quorum(&self, browser: &Browser) -> Option<Response> {
        (self.outage)(&self.console, browser)
    }

    fn weakening(&self, found: &quorate_api::WaysIn) -> Html {
        ways_in::preview(found)
    }

    fn around<'a>(&self, content: Content<'a>) -> Box<dyn FastWritable + 'a> {
        let extras = content.visit.map(|base| {
            let visit = Visit::new(base.clone(), self.console.clone(), self.menu);
            Extras {
                navigation: Navigation::of(&visit),
                pending: pending(&visit),
                banner: (self.banner)(&visit),
                reminder: (self.reminder)(&visit),
            }
        });
        Box::new(Document::new(content, extras.unwrap_or_default()))
    }
}

impl Frame for Bare {
    fn around<'a>(&self, content: Content<'a>) -> Box<dyn FastWritable + 'a> {
        Box::new(Document::new(content, Extras::default()))
    }
}

impl<'a> Document<'a> {
    fn new(mut content: Content<'a>, extras: Extras) -> Self {
        if let Some((topic, sentence)) = content.warning {
            let warning = match topic.as_str() {
                isolation::PATH => {
                    // It may say that the change holds on all nodes.
                    content.notice = None;
                    isolation::unheard_notice(sentence).html()
                }
                ways_in::PATH => ways_in::warning(sentence),
                _ => Notice::warning(sentence).html(),
            };
            content.page.parts.insert(0, warning);
        }
        let help = content.page.help.or_else(|| help::of(content.browser.path()));
        Self {
            help: help.map(Help::path),
            page: content.page,
            browser: content.browser,
            visit: content.visit,
            notice: content.notice,
            extras,
        }
    }
}

/// How many changes will be undone unless this visitor, or someone else, confirms them.
fn pending(visit: &Visit) -> usize {
    match visit.may(Permission::SettleChanges) && visit.path() != "/pending" {
        true => visit.state().pending().count(),
        false => 0,
    }
}
