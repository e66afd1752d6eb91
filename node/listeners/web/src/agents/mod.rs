//! The agent API, `/agent/v1`. Its credentials open no other route, and no other credentials open these.

mod logins;

use axum::extract::{Request, State};
use axum::response::IntoResponse;
use axum::routing::{MethodRouter, post};
use axum::{Json, Router};
use data_encoding::HEXLOWER;
use quorate_agent_api::{
    self as contract, CHECK_IN_PATH, CheckIn, CheckedIn, ENROL_PATH, Enrol, Enrolled, LOGINS_PATH,
};
use quorate_api::ProblemKind;
use quorate_app::agents::{AgentError, KnownMachine};
use quorate_app::certificate_fingerprint;
use quorate_core::Cluster;
use quorate_core::audit::{ReportKind, ReportedLogon};
use quorate_message::msg;
use serde::Serialize;
use serde::de::DeserializeOwned;
use tokio::time::timeout;

use crate::failure::Failure;
use crate::peer::Peer;
use crate::site::Site;
use crate::{call, guard, limits, secret};

pub(crate) fn routes() -> Router<Site> {
    Router::new()
        .route(ENROL_PATH, prompt_route(enrol))
        .route(LOGINS_PATH, prompt_route(logins::log_in))
        .route(CHECK_IN_PATH, prompt_route(check_in))
}

/// Responds before the agent gives up, because it may take silence for being offline. The handler runs on, so that a
/// queued code is still sent and a repeated request finds its result.
fn prompt_route<Res, Fut>(handler: fn(Site, Request) -> Fut) -> MethodRouter<Site>
where
    Res: Serialize + Send + 'static,
    Fut: Future<Output = Result<Res, Failure>> + Send + 'static,
{
    post(move |State(site): State<Site>, request: Request| async move {
        let peer = request.extensions().get::<Peer>().copied();
        let running = tokio::spawn(handler(site.clone(), request));
        match timeout(limits::AGENT_RESPONSE, running).await {
            Ok(Ok(Ok(body))) => Json(body).into_response(),
            Ok(Ok(Err(failure))) => guard::refuse(&site, peer, failure).await,
            Ok(Err(panic)) => Failure::internal(panic).into_response(),
            Err(late) => Failure::new(ProblemKind::NoVerdict).because(late).into_response(),
        }
    })
}

async fn enrol(site: Site, request: Request) -> Result<Enrolled, Failure> {
    let (parts, body) = request.into_parts();
    let token = guard::bearer(&parts.headers).unwrap_or_default();
    let holder = site.agents.recognise_token(token, call::source(&parts)).await?;
    let body: Enrol = call::parse(&call::read(&parts.headers, body, limits::OPEN_BODY_BYTES).await?)?;
    let enrolled = site
        .agents
        .enrol(holder, &body.name, &body.version, &body.idempotency_key)
        .await?;
    Ok(Enrolled {
        machine: enrolled.id.to_string(),
        client: enrolled.client.name.to_string(),
        credential: secret::shown(&enrolled.credential),
    })
}

/// Checks the credential, and then reads the body. The connection gets no precedence over others, or one machine could
/// take all places.
async fn authenticated<T: DeserializeOwned>(site: &Site, request: Request) -> Result<(KnownMachine, T), Failure> {
    let (parts, body) = request.into_parts();
    let credential = guard::bearer(&parts.headers).unwrap_or_default();
    let caller = site.agents.recognise(credential, call::source(&parts)).await?;
    // A body that is held back must not carry a request past a revocation.
    let bytes = timeout(
        limits::AGENT_RESPONSE,
        call::read(&parts.headers, body, limits::AGENT_BODY_BYTES),
    )
    .await;
    let bytes = bytes.map_err(|_| Failure::new(ProblemKind::RequestTimeout))??;
    Ok((caller, call::parse(&bytes)?))
}

async fn check_in(site: Site, request: Request) -> Result<CheckedIn, Failure> {
    let (caller, body) = authenticated::<CheckIn>(&site, request).await?;
    for (field, count, max) in [
        ("logons", body.logons.len(), contract::limits::REPORTED_LOGONS),
        (
            "offline_users",
            body.offline_users.len(),
            contract::limits::OFFLINE_USERS,
        ),
    ] {
        if count > max {
            return Err(Failure::field(
                field,
                msg::has_too_many_entries(),
                msg::use_at_most(max),
            ));
        }
    }
    let (agents, logons) = (&site.agents, body.logons.into_iter().map(reported).collect());
    let acknowledged = agents.check_in(&caller, &body.version, body.enforced, logons).await?;
    // A directory that hangs must not keep the agent from learning about other users.
    let read_until = tokio::time::Instant::now() + limits::AGENT_RESPONSE / 2;
    let mut drop_offline = Vec::new();
    for offline in body.offline_users {
        if !agents.may_keep(&caller, &offline.grant, read_until).await {
            drop_offline.push(offline.user);
        }
    }
    let cluster = site.replica.state().cluster().cloned();
    let removed = cluster.iter().flat_map(|it| it.removed.iter());
    Ok(CheckedIn {
        acknowledged,
        ca_fingerprints: cluster.as_deref().map(ca_fingerprints).unwrap_or_default(),
        removed_nodes: removed.map(|node| site.certifier.subject_of(*node)).collect(),
        drop_offline,
        time_ms: site.clock.now_ms(),
    })
}

fn ca_fingerprints(cluster: &Cluster) -> Vec<String> {
    let trusted = std::iter::once(&*cluster.ca_cert).chain(cluster.other_authority());
    trusted
        .map(|ca| HEXLOWER.encode(&certificate_fingerprint(ca)))
        .collect()
}

fn reported(logon: contract::ReportedLogon) -> ReportedLogon {
    ReportedLogon {
        number: logon.number,
        time_ms: logon.time_ms,
        user_name: logon.user.into(),
        user: None,
        how: match logon.how {
            contract::ReportKind::Offline => ReportKind::Offline,
            contract::ReportKind::Emergency => ReportKind::Emergency,
            contract::ReportKind::Unprotected | contract::ReportKind::Other => ReportKind::Unprotected,
        },
        kind: logins::label(logon.kind).into(),
    }
}

impl From<AgentError> for Failure {
    fn from(error: AgentError) -> Self {
        let kind = match error {
            AgentError::Unknown => ProblemKind::Unauthorized,
            AgentError::Elsewhere(_) => ProblemKind::Forbidden,
            AgentError::TooOften => ProblemKind::TooManyRequests,
            AgentError::NoQuorum => ProblemKind::NoQuorum,
            AgentError::Failed(error) => return error.into(),
        };
        Failure::new(kind).because(error)
    }
}
