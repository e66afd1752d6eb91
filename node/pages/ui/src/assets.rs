//! Styles, scripts and icons. They are part of the program; nothing is fetched from elsewhere.

use std::fmt;

use askama::FastWritable;
use axum::extract::{Path, RawQuery, State};
use axum::http::{StatusCode, header};
use axum::response::{IntoResponse, Response};

use crate::{Bundle, layout::Context};

/// The address of an asset, in a template.
pub struct Asset(pub(crate) &'static str);

impl FastWritable for Asset {
    fn write_into(&self, to: &mut dyn fmt::Write, values: &dyn askama::Values) -> askama::Result<()> {
        Ok(to.write_str(&Context::of(values)?.reader.bundle.address(self.0))?)
    }
}

/// The name. Templates require it, but write through [`FastWritable`], which knows the version.
impl fmt::Display for Asset {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.0)
    }
}

pub(crate) async fn serve(
    State(bundle): State<&'static Bundle>,
    Path(name): Path<String>,
    RawQuery(version): RawQuery,
) -> Response {
    let Some((_, content)) = bundle.assets.iter().find(|(known, _)| *known == name) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let kind = match name.rsplit('.').next() {
        Some("css") => "text/css; charset=utf-8",
        Some("svg") => "image/svg+xml",
        _ => "text/javascript; charset=utf-8",
    };
    // During an upgrade, the page may have come from a node with another release.
    let caching = match version.as_deref() == Some(bundle.version()) {
        true => "public, max-age=31536000, immutable",
        false => "no-store",
    };
    let headers = [(header::CONTENT_TYPE, kind), (header::CACHE_CONTROL, caching)];
    (headers, *content).into_response()
}
