//! The name, logo and accent colour that every page shows.

use axum::http::{StatusCode, header};
use axum::response::IntoResponse;
use data_encoding::HEXLOWER_PERMISSIVE;
use quorate_core::Appearance;

use crate::prelude::*;

const STYLE: &str = "/appearance/accent.css";
const LOGO: &str = "/appearance/logo";
pub const PRODUCT: &str = "Quorate";

/// What the frame of every page needs.
pub fn routes(routes: Routes) -> Routes {
    routes
        .open(STYLE, |_, browser| async move { style(&browser.appearance) })
        .open(LOGO, |_, browser| async move { logo(&browser) })
}

impl Browser {
    /// The name in the head of every page.
    pub fn brand(&self) -> &str {
        self.appearance.name.as_deref().unwrap_or(PRODUCT)
    }

    /// The address of the style sheet with the accent colour, if one is set.
    pub fn accent_address(&self) -> Option<&'static str> {
        self.appearance.accent.map(|_| STYLE)
    }

    pub fn logo_address(&self) -> String {
        match self.appearance.logo {
            Some(_) => format!("{LOGO}?{}", self.appearance.revision.0),
            None => self.reader.bundle.address("mark.svg"),
        }
    }
}

/// A colour as CSS writes it.
pub fn colour(accent: [u8; 3]) -> String {
    format!("#{}", HEXLOWER_PERMISSIVE.encode(&accent))
}

fn style(appearance: &Appearance) -> Response {
    let rule = |accent| format!(":root {{ --brand: {}; }}", colour(accent));
    let rule = appearance.accent.map(rule);
    ([(header::CONTENT_TYPE, "text/css")], rule.unwrap_or_default()).into_response()
}

fn logo(browser: &Browser) -> Response {
    let Some((kind, logo)) = browser.appearance.logo_type().zip(browser.appearance.logo.clone()) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    // The page may have come from a node that is a moment ahead of this one.
    let is_current = browser.address == browser.logo_address();
    let caching = if is_current { "max-age=86400" } else { "no-store" };
    ([(header::CONTENT_TYPE, kind), (header::CACHE_CONTROL, caching)], logo).into_response()
}
