//! The toolkit that the pages of the console and of the portals are made with.
//!
//! ```text
//! request ─► protect ─► routes ─────────► a handler ─► layout, parts, form ─► HTML
//!            origin,    session, form
//!            headers    token, permission
//! ```
//!
//! This crate knows no page of the console or of a portal. Each of them gives it a table of [`Routes`](routes::Routes)
//! and a [`Frame`]. It contains the few pages that both need, such as [`sign_in`] and [`trouble`].
//!
//! A node keeps nothing between two requests. What a conversation needs travels in a cookie or a form, or is in the
//! replicated state, so every request can go to another node.

#![forbid(unsafe_code)]

mod assets;
pub mod browser;
mod bundle;
pub mod captcha;
pub mod csv;
mod download;
pub mod form;
pub mod geography;
pub mod handover;
pub mod kept;
pub mod layout;
pub mod limits;
mod multipart;
mod pages;
pub mod parts;
pub mod password_rules;
pub mod prelude;
pub mod protect;
pub mod recovery_codes;
mod refused;
pub mod routes;
pub mod text;
pub mod trips;
mod visit;
pub mod words;

use std::sync::Arc;

use quorate_app::{Administrator, AuditReader, Clock, LoginStatistics, Recaptcha, Sessions};

pub use crate::assets::Asset;
pub use crate::bundle::{Bundle, Translation};
pub use crate::download::Download;
pub use crate::layout::{Content, Frame};
pub use crate::pages::{branding, language, passkeys, sign_in, trouble};
pub use crate::refused::Refused;
pub use crate::visit::Visit;

/// What both the console and the portals of a node work with.
#[derive(Clone)]
pub struct Services {
    pub administrator: Arc<Administrator>,
    pub sessions: Arc<Sessions>,
    pub identity_provider: Arc<quorate_app::federation::IdentityProvider>,
    pub audit: AuditReader,
    pub statistics: Arc<dyn LoginStatistics>,
    pub recaptcha: Arc<dyn Recaptcha>,
    pub clock: Arc<dyn Clock>,
    pub bundle: &'static Bundle,
}

impl Services {
    fn filtered(&self, filter: quorate_core::ScopeFilter) -> Self {
        let administrator = self.administrator.filtered(filter);
        Self {
            audit: self.audit.on(administrator.replica()),
            administrator: Arc::new(administrator),
            ..self.clone()
        }
    }
}
