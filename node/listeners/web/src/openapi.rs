//! `/api/v1/openapi.json`: the API that this node serves, for tools that generate clients. Open to everyone, because it
//! is the same on every node of a release.

use std::sync::LazyLock;

use axum::body::Bytes;
use axum::http::header;
use axum::response::{IntoResponse, Response};

/// Made once, so that a request costs no more than its answer.
static DOCUMENT: LazyLock<Bytes> = LazyLock::new(|| quorate_api::openapi::document().into());

pub(crate) async fn document() -> Response {
    ([(header::CONTENT_TYPE, "application/json")], DOCUMENT.clone()).into_response()
}
