//! Keeps a node from presenting old data as the cluster's state.
//!
//! Before a request is served, a quorum confirms that this node has applied everything that is committed. Changes need
//! that too: previews and checks read the state. A node that turns out to be behind refuses. A node without a quorum
//! cannot know, and operators need its data most then: it answers, with [`UNCONFIRMED_HEADER`].

use axum::extract::{Request, State};
use axum::http::{HeaderValue, Method, StatusCode};
use axum::middleware::Next;
use axum::response::{IntoResponse, Response};
use quorate_api::UNCONFIRMED_HEADER;
use quorate_api::endpoint::ROOT;
use quorate_app::{AdminError, ProposeError};
use quorate_message::msg;
use tokio::time::Instant;

use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

/// What is needed to look at a node and to repair it; and logins, which ask the quorum themselves.
const EXEMPT: [&str; 6] = [
    "/cluster",
    "/authority/certify",
    "/key",
    "/upgrade",
    "/audit/retention",
    "/logins",
];

/// What an export of the audit reads. Records never change, so those of a node that is behind are only incomplete.
const AUDIT_EXPORT: [&str; 2] = ["/audit/heads", "/audit/segments/"];

/// Confirms, marks or refuses a request.
pub(crate) async fn confirm(State(site): State<Site>, request: Request, next: Next) -> Response {
    let path = request.uri().path().strip_prefix(ROOT).unwrap_or_default();
    let is_among = |prefixes: &[&str]| prefixes.iter().any(|prefix| path.starts_with(prefix));
    let (is_read, is_export) = (request.method() == Method::GET, is_among(&AUDIT_EXPORT));
    if is_among(&EXEMPT) {
        return next.run(request).await;
    }
    match ask_quorum(&site, is_export).await {
        Ok(()) => next.run(request).await,
        Err(ProposeError::Behind { disk_full }) if !is_export => behind(disk_full).into_response(),
        Err(_) => {
            let mut response = next.run(request).await;
            // A change may have waited out an election, and is then as current as any other.
            if is_read || (response.status().is_success() && !site.replica.commit_status().has_quorum) {
                let mark = HeaderValue::from_static("1");
                response.headers_mut().insert(UNCONFIRMED_HEADER, mark);
            }
            response
        }
    }
}

/// Succeeds once this node is known to have applied everything that is committed.
pub(crate) async fn ask_quorum(site: &Site, is_export: bool) -> Result<(), ProposeError> {
    let (status, leader) = (site.replica.commit_status(), site.replica.leader_id());
    // An export makes a request for each segment, and must not wait that often for a full disk.
    if !status.has_quorum || (is_export && status.disk.short) {
        return Err(ProposeError::NoLeader);
    }
    match site.replica.barrier(Instant::now() + limits::CONFIRM_STATE).await {
        Err(ProposeError::DiskFull) if leader.is_some() => Ok(()),
        confirmed => confirmed.map(drop),
    }
}

/// Holds back the response to a change until no read lease hides a revocation that the handler has seen. A handler
/// that finds nothing to do proposes no command, so nothing else would wait for the request that did the work.
pub(crate) async fn wait_for_lease_holders(State(site): State<Site>, request: Request, next: Next) -> Response {
    let path = request.uri().path().strip_prefix(ROOT).unwrap_or_default();
    let is_change = request.method() != Method::GET && !EXEMPT.iter().any(|prefix| path.starts_with(prefix));
    let response = next.run(request).await;
    let can_acknowledge = response.status().is_success() || response.status() == StatusCode::NOT_FOUND;
    let has_had_leases = || site.replica.state().cluster_settings().sites.local_reads.is_some();
    // Without a quorum, the response is marked as unconfirmed.
    if !(is_change && can_acknowledge && has_had_leases() && site.replica.commit_status().has_quorum) {
        return response;
    }
    let deadline = Instant::now() + limits::LEASE_HOLDERS;
    match site.replica.wait_for_lease_holders(None, deadline).await {
        Ok(()) => response,
        Err(_) => Failure::from(AdminError::from(ProposeError::Unknown)).into_response(),
    }
}

fn behind(disk_full: bool) -> Failure {
    match disk_full {
        true => Failure::of_full_disk().detail(msg::node_disk_full()),
        false => AdminError::Behind.into(),
    }
}
