//! `/api/v1/openapi.json`: the API that this node serves, for tools that generate clients. Open to everyone, because it
//! is the same on every node of a release.

use axum::http::header;
use axum::response::{IntoResponse, Response};

/// A test of `quorate-api` keeps the file current.
static DOCUMENT: &str = include_str!("../../../../docs/openapi.json");

pub(crate) async fn document() -> Response {
    ([(header::CONTENT_TYPE, "application/json")], DOCUMENT).into_response()
}
