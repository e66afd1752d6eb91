//! `/livez`, `/readyz` and `/servez`, for load balancers. These cannot send a token, so all are open to everyone and
//! disclose nothing that would help an attacker.
//!
//! `/livez` reports that the process responds. `/readyz` reports whether this node can verify a login now: it asks a
//! quorum for the commit index and waits until the local state has reached it (a linearizable read), within
//! [`limits::READY`]. The node's continuous check of its progress must pass too. With `?verbose` it lists each check.
//! `/servez` also succeeds while this node serves some clients in isolation.

use axum::extract::{RawQuery, State};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use axum::{Extension, Json, Router};
use quorate_api::{
    Check, ProblemKind, Readiness,
    health::{ReadinessQuery, Serving},
};
use quorate_app::{ClockStatus, DiskStatus, ProposeError, Role, TimeAhead};
use quorate_message::msg;
use tokio::time::Instant;

use crate::call::parse_query;
use crate::failure::Failure;
use crate::limits;
use crate::peer::Peer;
use crate::site::Site;

/// A check added by the composition root, such as "the RADIUS sockets are bound". Must not block.
pub type ExtraCheck = Box<dyn Fn() -> Check + Send + Sync>;

/// Caches the last result, so that a flood of probes does not cause a flood of barriers.
#[derive(Default)]
pub(crate) struct ReadinessCache(tokio::sync::Mutex<Option<(Instant, Vec<Check>)>>);

pub(crate) async fn livez() -> Response {
    (StatusCode::OK, "alive\n").into_response()
}

pub(crate) async fn readyz(
    State(site): State<Site>,
    Extension(peer): Extension<Peer>,
    RawQuery(query): RawQuery,
) -> Result<Response, Failure> {
    let asked: ReadinessQuery = parse_query(query.as_deref().unwrap_or_default())?;
    let mut checks = checks_for(&site, peer).await;
    let ready = checks.iter().all(|check| check.ok);
    if asked.verbose.is_none() {
        checks.clear();
    }
    Ok(answer(ready, checks))
}

pub(crate) async fn servez(State(site): State<Site>, Extension(peer): Extension<Peer>) -> Response {
    // An isolated node must not keep a balancer waiting for the quorum that it lacks.
    let serving = match site.nodes.host.isolator().is_some_and(|it| it.is_serving()) {
        true => Serving {
            ready: false,
            isolated: is_in_service(&site, peer, true),
        },
        false => Serving {
            ready: checks_for(&site, peer).await.iter().all(|check| check.ok),
            isolated: false,
        },
    };
    answer_serving(serving)
}

/// Whether `/readyz` would succeed now, for the metrics. Without a quorum it does not wait for one: a scrape must not
/// time out in the outage that it is to report.
pub(crate) async fn is_ready(site: &Site) -> bool {
    // As on the socket, because a scrape is no promise to a balancer.
    let peer = Peer::Unix { uid: 0 };
    site.replica.commit_status().can_commit() && checks_for(site, peer).await.iter().all(|check| check.ok)
}

async fn checks_for(site: &Site, peer: Peer) -> Vec<Check> {
    let mut checks = recent_or_new(site).await;
    // Never from the cache: the first check after a drain has begun must fail.
    if !is_in_service(site, peer, checks.iter().all(|check| check.ok)) {
        let detail = "this node is drained or stopping; `quorate drain --undo` ends a drain";
        checks.push(finding("drain", false, detail));
    } else if !site.nodes.drain.stage().is_in_service() {
        let detail = "this node is drained, but reports ready because no other full node does";
        checks.push(finding("drain", true, detail));
    }
    checks
}

/// Whether no drain stands in the way. A node that tells a balancer that it serves waits for it before it stops.
fn is_in_service(site: &Site, peer: Peer, is_able: bool) -> bool {
    match peer {
        Peer::Tls(_) if is_able => site.nodes.drain.promise(),
        Peer::Tls(_) | Peer::Unix { .. } => site.nodes.drain.allows_ready(),
    }
}

fn answer(ready: bool, checks: Vec<Check>) -> Response {
    (status(ready), Json(Readiness { ready, checks })).into_response()
}

fn answer_serving(serving: Serving) -> Response {
    (status(serving.ready || serving.isolated), Json(serving)).into_response()
}

fn status(is_up: bool) -> StatusCode {
    match is_up {
        true => StatusCode::OK,
        false => StatusCode::SERVICE_UNAVAILABLE,
    }
}

/// The answers of a machine that waits for its setup: alive, and not ready.
pub(crate) fn before_node() -> Router {
    Router::new()
        .route("/livez", get(livez))
        .route("/readyz", get(|| async { answer(false, Vec::new()) }))
        .route("/servez", get(|| async { answer_serving(Serving::default()) }))
        .fallback(|| async { Failure::new(ProblemKind::NoQuorum).detail(msg::node_not_in_cluster()) })
}

/// Callers that wait for the lock while a check is running get the result of that check.
async fn recent_or_new(site: &Site) -> Vec<Check> {
    let mut memory = site.readiness.0.lock().await;
    if let Some((at, checks)) = memory.as_ref()
        && at.elapsed() < limits::READY_REUSE
    {
        return checks.clone();
    }
    let checks = check(site).await;
    *memory = Some((Instant::now(), checks.clone()));
    checks
}

async fn check(site: &Site) -> Vec<Check> {
    let quorum = quorum(site).await;
    let status = site.replica.status();
    let ahead = TimeAhead::of(&site.replica.state(), &status, site.clock.now_ms());
    let mut checks = vec![
        member(status.role, site.replica.state().is_replica(status.node)),
        quorum,
        clock(status.clock),
        disk(status.disk),
        time(ahead.as_ref()),
    ];
    if site.nodes.host.isolator().is_some_and(|it| it.is_serving()) {
        checks.push(finding("isolation", false, &*msg::isolation_waits_for_link()));
    }
    let name = if site.keys.is_witness() { "witness" } else { "key" };
    checks.extend(site.keys.hindrance().map(|why| finding(name, false, &*why)));
    checks.extend(site.extra_checks.iter().map(|extra| extra()));
    checks
}

fn member(role: Role, is_replica: bool) -> Check {
    let (ok, detail) = match role {
        Role::Leader => (true, "leader"),
        Role::Follower => (true, "follower"),
        Role::Candidate => (true, "candidate"),
        Role::Learner if is_replica => (true, "replica"),
        Role::Learner => (false, "learner: it cannot vote yet"),
        Role::Aside => (false, "stepped aside: see `quorate status` and the log"),
    };
    finding("member", ok, detail)
}

/// The result of a check that takes no time.
fn finding(name: &str, ok: bool, detail: impl Into<String>) -> Check {
    Check {
        name: name.into(),
        ok,
        detail: detail.into(),
        took_ms: 0,
    }
}

async fn quorum(site: &Site) -> Check {
    let since = Instant::now();
    let confirmed = site
        .replica
        .barrier(since + limits::READY.max(4 * site.replica.round_trip()))
        .await;
    let (ok, detail) = match (confirmed, site.replica.status().blocked()) {
        // One small request can get through a link on which logins fail.
        (Ok(_), Some(why)) => (false, format!("this node cannot commit: {}", why.message())),
        (Ok(index), None) => (
            true,
            format!("a quorum confirmed index {index}, which this node has applied"),
        ),
        // The check of the disk fails, and names the cause.
        (Err(ProposeError::DiskFull | ProposeError::Behind { disk_full: true }), _) => {
            (true, "a majority of the voters answer".to_owned())
        }
        (Err(error), Some(why)) => (false, format!("{error}; {}", why.message())),
        (Err(error), None) => (false, error.to_string()),
    };
    Check {
        took_ms: u64::try_from(since.elapsed().as_millis()).unwrap_or(u64::MAX),
        ..finding("quorum", ok, detail)
    }
}

/// Whether this node can verify time-based codes.
fn clock(standing: ClockStatus) -> Check {
    let ClockStatus { in_time, ahead_ms, .. } = standing;
    let detail = match ahead_ms {
        None => "the cluster's time is not known: the clocks of most nodes must agree".to_owned(),
        Some(ahead_ms) if in_time => format!("{ahead_ms:+} ms from the cluster's time"),
        Some(ahead_ms) => {
            format!(
                "{ahead_ms:+} ms from the cluster's time; this node verifies no time-based codes until its clock is \
                 set right"
            )
        }
    };
    finding("clock", in_time, detail)
}

/// Whether the log's time lets any node answer logins.
fn time(ahead: Option<&TimeAhead>) -> Check {
    match ahead {
        Some(ahead) => finding("time", false, ahead.to_string()),
        None => finding("time", true, "the log's time is not ahead of the clocks"),
    }
}

/// Whether this node can write what other nodes send it.
fn disk(standing: DiskStatus) -> Check {
    let DiskStatus {
        short,
        majority_short,
        free_bytes,
        stalled,
        waiting_ms,
    } = standing;
    let free = free_bytes.map_or("an unknown number of".to_owned(), |bytes| (bytes >> 20).to_string());
    let detail = match (short, stalled) {
        (true, _) => format!("full, {free} MiB are left; free some space, or limit the audit: quorate audit retention"),
        (false, _) if majority_short => {
            "too many other nodes have full disks; free some space, or limit the audit: quorate audit retention"
                .to_owned()
        }
        (false, true) => format!("a write has been waiting for {waiting_ms} ms"),
        (false, false) => format!("{free} MiB are free, not counting the reserve"),
    };
    finding("disk", !short && !majority_short && !stalled, detail)
}
