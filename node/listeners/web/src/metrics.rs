//! `/metrics` for Prometheus, in its text format. It contains counters and names of clients, but no secrets and no
//! users.

use axum::extract::State;
use axum::http::header;
use axum::response::{IntoResponse, Response};
use prometheus::{Encoder, TextEncoder};

use crate::failure::Failure;
use crate::health;
use crate::site::Site;

/// Updates gauges that are not set when their value changes: Raft, queues, the process.
pub type Refresh = Box<dyn Fn() + Send + Sync>;

pub(crate) async fn scrape(State(site): State<Site>) -> Result<Response, Failure> {
    site.counts.ready.set(health::is_ready(&site).await.into());
    (site.refresh)();
    let encoder = TextEncoder::new();
    let mut text = Vec::new();
    encoder
        .encode(&site.registry.gather(), &mut text)
        .map_err(Failure::internal)?;
    Ok(([(header::CONTENT_TYPE, encoder.format_type().to_owned())], text).into_response())
}
