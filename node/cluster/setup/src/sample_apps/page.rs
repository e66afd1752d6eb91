//! The one page of a sample application.

use askama::Template;
use axum::http::{StatusCode, header};
use axum::response::{Html, IntoResponse, Response};
use quorate_outbound::BoxError;

/// Names with their values.
pub type Rows = Vec<(String, String)>;

#[derive(Template)]
#[template(path = "sample_apps/page.html")]
pub struct Page<'a> {
    pub protocol: &'a str,
    /// What the protocol's proof of a sign-in is called.
    pub proof: &'a str,
    pub home: &'a str,
    pub portal: &'a str,
    pub content: Content,
}

pub enum Content {
    SignedOut,
    SignedIn(Rows),
    Failed(BoxError),
}

impl IntoResponse for Page<'_> {
    fn into_response(self) -> Response {
        let status = match self.content {
            Content::Failed(_) => StatusCode::BAD_REQUEST,
            Content::SignedOut | Content::SignedIn(_) => StatusCode::OK,
        };
        let policy = "default-src 'none'; style-src 'unsafe-inline'; img-src data:; frame-ancestors 'none'";
        let headers = [
            (header::CACHE_CONTROL, "no-store"),
            (header::CONTENT_SECURITY_POLICY, policy),
        ];
        (status, headers, Html(self.to_string())).into_response()
    }
}
