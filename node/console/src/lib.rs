//! The web console: pages for administrators and the helpdesk, rendered by any node.
//!
//! ```text
//! request ─► protect ─► routes ─────────► pages/NAME ─► layout, parts, form ─► HTML
//!            origin,    session, form      │
//!            headers    token, permission  └─► api ─► the handlers of /api/v1 ─► quorate-app
//! ```
//!
//! Start with `pages/mod.rs`. A page is a folder with its handler, its templates and its texts. It has no rules of its
//! own: it calls the API's handlers in this process, as its visitor, or a use case that checks the visitor's
//! permission.
//!
//! A node keeps nothing between two requests. What a conversation needs travels in a cookie or a form, or is in the
//! replicated state, so every request can go to another node.
//!
//! Caveat: what outside servers answer, such as the error of a directory, is shown as it came.

#![forbid(unsafe_code)]

mod api;
mod assets;
mod browser;
mod captcha;
mod csv;
mod form;
mod layout;
mod limits;
mod objects;
mod pages;
mod parts;
mod portal;
mod prelude;
mod protect;
mod routes;
mod text;
mod visit;
mod words;

use std::sync::Arc;

use axum::Router;
use quorate_app::nodes::Nodes;
use quorate_app::{Administrator, AuditReader, Clock, LoginStatistics, Sessions};
use quorate_core::NodeId;
use quorate_web::Inside;

pub use crate::pages::gateways::{Preset, PresetField};
pub use crate::pages::imports::{ImportPeers, Imports};
pub use crate::pages::setup;

/// What the pages of a node work with.
pub struct Console {
    pub api: Inside,
    /// On the first node of a cluster, if its setup was not finished when it started.
    pub setup: Option<Arc<dyn setup::Machine>>,
    pub imports: Arc<Imports>,
    pub administrator: Arc<Administrator>,
    pub sessions: Arc<Sessions>,
    pub nodes: Arc<Nodes>,
    pub audit: AuditReader,
    pub statistics: Arc<dyn LoginStatistics>,
    pub presets: Vec<Preset>,
    pub recaptcha: Box<dyn quorate_app::Recaptcha>,
    pub clock: Arc<dyn Clock>,
    /// This node.
    pub node: NodeId,
}

impl Console {
    /// The console's pages. Each request needs its [`quorate_web::Peer`] in the extensions.
    pub fn router(self: &Arc<Self>) -> Router {
        protect::around(pages::routes().finish(self.clone()))
    }

    /// The pages of portals, for [`quorate_web::Web::with_portals`].
    pub fn portal_router(self: &Arc<Self>) -> Router {
        protect::around_servers(portal::for_servers(self)).merge(protect::around(portal::router(self)))
    }

    /// What portals show in their place while the node is sealed.
    pub fn sealed_portal_router(self: &Arc<Self>) -> Router {
        protect::around(portal::while_sealed(self))
    }
}
