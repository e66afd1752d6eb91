//! The outermost layer: gives each request its ID, counts and times it, writes its log line, and turns a [`Failure`]
//! into the problem document for the client.

use std::time::Instant;

use axum::extract::{MatchedPath, Request, State};
use axum::http::{HeaderValue, Method, Response, StatusCode, header};
use axum::middleware::Next;
use axum::{body::Body, response::IntoResponse};
use prometheus::core::Collector;
use prometheus::{HistogramOpts, HistogramVec, IntCounterVec, IntGauge, Opts, Registry};
use quorate_app::Decision;
use quorate_core::Actor;

use crate::failure::Failure;
use crate::limits::LOGGED_PATH_BYTES;
use crate::peer::Peer;
use crate::site::Site;

/// The response header with the request ID.
pub const REQUEST_ID: &str = "x-request-id";

/// The metrics of this crate. The number of label values is bounded: routes are templates, and unknown methods are
/// combined.
#[derive(Clone)]
pub(crate) struct Counts {
    requests: IntCounterVec,
    seconds: HistogramVec,
    pub(crate) refused_connections: IntCounterVec,
    /// Authenticated requests whose role lacks the permission.
    forbidden: IntCounterVec,
    /// Requests without a valid token.
    strangers: IntCounterVec,
    logins: IntCounterVec,
    silences: IntCounterVec,
    pub(crate) ready: IntGauge,
}

impl Counts {
    /// Registers `quorate_http_…`.
    ///
    /// # Errors
    /// One of the names is already registered.
    pub(crate) fn register(registry: &Registry) -> prometheus::Result<Self> {
        let counter = |name: &str, help: &str, labels: &[&str]| {
            registered(registry, IntCounterVec::new(Opts::new(name, help), labels)?)
        };
        let seconds = HistogramOpts::new(
            "quorate_http_request_duration_seconds",
            "Time from the head of an HTTP request to its response.",
        );
        let seconds = seconds.buckets(vec![
            0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0, 30.0,
        ]);
        let ready = IntGauge::new("quorate_ready", "1 while /readyz of this node succeeds, else 0.")?;
        Ok(Self {
            requests: counter(
                "quorate_http_requests_total",
                "HTTP requests by method, route and status.",
                &["method", "route", "code"],
            )?,
            seconds: registered(registry, HistogramVec::new(seconds, &["method", "route"])?)?,
            refused_connections: counter(
                "quorate_http_refused_connections_total",
                "Connections refused, or closed to make room, by listener and reason.",
                &["listener", "reason"],
            )?,
            forbidden: counter(
                "quorate_http_forbidden_total",
                "Requests refused because the role lacks a permission, by permission.",
                &["permission"],
            )?,
            strangers: counter(
                "quorate_http_unauthorized_total",
                "Requests without a valid token, by whether the response was delayed.",
                &["held_back"],
            )?,
            logins: counter(
                "quorate_http_logins_total",
                "Logins verified for applications, by result.",
                &["result"],
            )?,
            silences: counter(
                "quorate_http_login_silences_total",
                "Logins of applications that got no verdict, by cause.",
                &["cause"],
            )?,
            ready: registered(registry, ready)?,
        })
    }

    /// Counts a request without a valid token.
    pub(crate) fn count_unauthorized(&self, held_back: bool) {
        let label = if held_back { "yes" } else { "no" };
        self.strangers.with_label_values(&[label]).inc();
    }

    /// Counts a login of an application.
    pub(crate) fn judged(&self, decision: &Decision) {
        let result = match decision {
            Decision::Accept(_) => "accepted",
            Decision::Reject(_) => "rejected",
            Decision::Challenge { .. } => "challenge",
            Decision::Silent(cause) => {
                self.silences.with_label_values(&[cause.into_str()]).inc();
                "no_verdict"
            }
        };
        self.logins.with_label_values(&[result]).inc();
    }

    fn count(&self, request: &RequestLog, status: StatusCode) {
        let (method, route) = (method_label(&request.method), request.route.as_str());
        self.requests.with_label_values(&[method, route, status.as_str()]).inc();
        let seconds = request.since.elapsed().as_secs_f64();
        self.seconds.with_label_values(&[method, route]).observe(seconds);
    }
}

pub(crate) fn registered<M: Collector + Clone + 'static>(registry: &Registry, metric: M) -> prometheus::Result<M> {
    registry.register(Box::new(metric.clone())).map(|()| metric)
}

/// What is known of a request for its log line.
struct RequestLog {
    id: String,
    method: Method,
    path: String,
    route: String,
    peer: Option<Peer>,
    since: Instant,
}

pub(crate) async fn observe(State(site): State<Site>, request: Request, next: Next) -> Response<Body> {
    let route = request.extensions().get::<MatchedPath>();
    let seen = RequestLog {
        id: site.next_request_id(),
        method: request.method().clone(),
        // Only the path: a query may contain a user name.
        path: shortened(request.uri().path()),
        route: route.map_or("none", MatchedPath::as_str).to_owned(),
        peer: request.extensions().get::<Peer>().copied(),
        since: Instant::now(),
    };
    let mut response = next.run(request).await;
    let failure = response.extensions_mut().remove::<Failure>();
    site.counts.count(&seen, response.status());
    if let Some(permission) = failure.as_ref().and_then(|it| it.problem.permission.as_deref()) {
        site.counts.forbidden.with_label_values(&[permission]).inc();
    }
    seen.log(&site, &response, failure.as_ref());
    finish(response, failure, seen.id)
}

impl RequestLog {
    fn log(&self, site: &Site, response: &Response<Body>, failure: Option<&Failure>) {
        let status = response.status().as_u16();
        let took_ms = self.since.elapsed().as_secs_f64() * 1_000.0;
        let actor = response.extensions().get::<Actor>();
        let caller = actor.map(caller).unwrap_or_default();
        let peer = self.peer.map(|peer| peer.to_string()).unwrap_or_default();
        let cause = failure.and_then(|failure| failure.cause.as_deref()).unwrap_or_default();
        let (request, method, path) = (self.id.as_str(), method_label(&self.method), self.path.as_str());
        // For load balancers that probe every second, "not ready" is a normal response and not a failure.
        let warning = match status {
            403 => Some("request forbidden"),
            500.. if self.route != "/readyz" && self.route != "/servez" => Some("request failed"),
            _ => None,
        };
        let is_notable = (warning.is_some() || self.method != Method::GET)
            && (actor.is_some() || site.anonymous_lines.take(warning.is_some(), site.clock.now_ms()));
        if !is_notable {
            tracing::debug!(request, method, path, status, took_ms, caller, peer, cause, "request");
        } else if let Some(warning) = warning {
            tracing::warn!(request, method, path, status, took_ms, caller, peer, cause, "{warning}");
        } else {
            tracing::info!(request, method, path, status, took_ms, caller, peer, cause, "request");
        }
    }
}

fn shortened(path: &str) -> String {
    match path.len() > LOGGED_PATH_BYTES {
        true => format!("{}…", &path[..path.floor_char_boundary(LOGGED_PATH_BYTES)]),
        false => path.to_owned(),
    }
}

fn finish(response: Response<Body>, failure: Option<Failure>, id: String) -> Response<Body> {
    let id_header = HeaderValue::from_str(&id).ok();
    let mut response = match failure {
        Some(failure) => problem_response(response, failure, id),
        None => response,
    };
    let headers = response.headers_mut();
    if let Some(id) = id_header {
        headers.insert(REQUEST_ID, id);
    }
    headers
        .entry(header::CACHE_CONTROL)
        .or_insert(HeaderValue::from_static("no-store"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

fn problem_response(response: Response<Body>, mut failure: Failure, id: String) -> Response<Body> {
    failure.problem.request_id = id;
    let body = serde_json::to_vec(&failure.problem).unwrap_or_default();
    let (mut parts, _) = response.into_parts();
    parts.headers.remove(header::CONTENT_LENGTH);
    let content_type = HeaderValue::from_static(quorate_api::problem::CONTENT_TYPE);
    parts.headers.insert(header::CONTENT_TYPE, content_type);
    (parts, body).into_response()
}

fn caller(actor: &Actor) -> String {
    match actor {
        Actor::Root { .. } => "root".to_owned(),
        Actor::ApiToken { id, .. } => id.to_string(),
        Actor::Agent { id, .. } => id.to_string(),
        Actor::Directory { id } => id.to_string(),
        Actor::Visitor { source } | Actor::Nas { source, .. } => source.to_string(),
        Actor::Owner { user } | Actor::Session { user, .. } => user.to_string(),
    }
}

/// Clients can send any token as a method; only known ones appear in labels and in the log.
fn method_label(method: &Method) -> &'static str {
    match *method {
        Method::GET => "GET",
        Method::HEAD => "HEAD",
        Method::POST => "POST",
        Method::PUT => "PUT",
        Method::PATCH => "PATCH",
        Method::DELETE => "DELETE",
        _ => "other",
    }
}
