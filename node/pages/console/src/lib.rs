//! The web console: pages for administrators and the helpdesk, made with [`quorate_ui`] and rendered by any node.
//!
//! ```text
//! pages/NAME ─► objects ─► routes, frame ─► quorate-ui
//!      └──────────┴──────► api ─► the handlers of /api/v1 ─► quorate-app
//! ```
//!
//! Start with `pages/mod.rs`, which lists all pages; nothing outside `pages` imports one. A page is a folder with its
//! handlers, templates and texts, and imports between pages form no cycle. A page has no rules of its own: it calls the
//! API's handlers in this process, as its visitor, or a use case that checks the visitor's permission.
//!
//! Caveat: what outside servers answer, such as the error of a directory, is shown as it came.

#![forbid(unsafe_code)]

mod api;
mod federation;
mod frame;
mod groups;
mod isolation;
mod languages;
mod limits;
mod machines;
mod objects;
mod pages;
mod portal_address;
mod prelude;
mod probe;
mod routes;
mod scopes;
mod users;
mod visit;
mod ways_in;

use std::sync::Arc;

use axum::Router;
use quorate_app::nodes::Nodes;
use quorate_core::NodeId;
use quorate_ui::{Services, csv};
use quorate_web::{InProcessApi, StaffPool};

pub use crate::pages::gateways::{Preset, PresetField};
pub use crate::pages::imports::{ImportPeers, Imports};
pub use crate::pages::setup;
pub use crate::probe::{Probe, Prober};

/// What the console of a node works with.
pub struct Console {
    pub services: Arc<Services>,
    pub api: InProcessApi,
    /// Runs every page that needs a permission.
    pub staff: StaffPool,
    /// On the first node of a cluster, if its setup was not finished when it started.
    pub setup: Option<Arc<dyn setup::Machine>>,
    pub prober: Arc<dyn Prober>,
    pub imports: Arc<Imports>,
    pub nodes: Arc<Nodes>,
    pub presets: Vec<Preset>,
    /// What the adapter uses where the `settings` of a directory leave something out.
    pub directory_defaults: serde_json::Value,
    /// The same for a message gateway.
    pub gateway_defaults: serde_json::Value,
    /// This node.
    pub node: NodeId,
}

impl Console {
    /// The console's pages. Each request needs its [`quorate_web::Peer`] in the extensions.
    pub fn router(self: &Arc<Self>) -> Router {
        pages::router(self)
    }
}
