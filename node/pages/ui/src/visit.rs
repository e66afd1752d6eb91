//! A request of someone who is signed in.

use std::ops::Deref;
use std::sync::{Arc, OnceLock};

use quorate_app::Session;
use quorate_core::{Actor, Permission, State};

use crate::Services;
use crate::browser::Browser;
use crate::text::Text;

/// A request with a valid session and the permission that its route names. It answers through `layout`.
#[derive(Clone)]
pub struct Visit {
    /// For staff with scopes, these see only the users in the scopes.
    pub services: Arc<Services>,
    pub session: Arc<Session>,
    pub browser: Arc<Browser>,
    /// See [`Self::warn`].
    pub(crate) warning: Arc<OnceLock<String>>,
}

impl Visit {
    pub fn new(services: Arc<Services>, session: Session, browser: Browser) -> Self {
        let filter = session.scope_filter(&services.administrator.state());
        Self {
            services: filter.map_or_else(|| services.clone(), |filter| Arc::new(services.filtered(filter))),
            session: session.into(),
            browser: browser.into(),
            warning: Arc::default(),
        }
    }

    pub fn actor(&self) -> Actor {
        self.session.actor
    }

    /// Has the response warn of what this request has caused, even after a redirect. Only the first warning is shown.
    /// The topic is a word by which the frame knows what to offer with it.
    pub fn warn(&self, topic: &str, sentence: &Text) {
        self.warning
            .get_or_init(|| format!("{topic} {}", sentence.read_by(&self.reader)));
    }

    /// Whether to offer something. The use case checks again.
    pub fn may(&self, permission: Permission) -> bool {
        self.session.has(permission)
    }

    /// The state, with everything that any node had acknowledged when the request came.
    pub fn state(&self) -> Arc<State> {
        self.services.administrator.state()
    }
}

impl Deref for Visit {
    type Target = Browser;

    fn deref(&self) -> &Browser {
        &self.browser
    }
}
