//! The audit trail: list, follow, verify, retain.

pub(crate) mod keep;
pub(crate) mod shape;

use std::ops::Range;
use std::time::Duration;

use quorate_api::{
    AuditExtent, AuditPage, AuditQuery, AuditVerification, IndexProgress, JournalPage, LoginResult, Nothing,
    VerifyQuery, limits as contract,
};
use quorate_app::{AuditError, AuditFilter, Order};
use quorate_core::{ClientId, State, audit::Head};
use quorate_message::msg;
use tokio::time::Instant;

pub(crate) use self::keep::{heads, segment, set_retention, status};
use super::mirror::Mirror;
use super::paging;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<AuditPage> {
    let query: AuditQuery = call.query()?;
    let filter = filter(&call.site.replica.state(), &query)?;
    check_paging(&query)?;
    let page = match query.last {
        Some(last) => newest(&call.site, filter, last, query.before).await?,
        None => after(&call.site, &query, filter).await?,
    };
    Ok(Reply::plain(page))
}

/// Never waits, whatever `wait_s` says.
pub(crate) async fn journal(call: Call<Nothing>) -> Answer<JournalPage> {
    let (site, query): (_, AuditQuery) = (&call.site, call.query()?);
    let state = site.replica.state();
    let filter = filter(&state, &query)?;
    check_paging(&query)?;
    let (order, limit) = match query.last {
        Some(_) => (Order::NewestFirst, paging::limit(query.last, "last")?),
        None => (Order::OldestFirst, paging::limit(query.limit, "limit")?),
    };
    let Some(isolator) = site.nodes.host.isolator() else {
        return Ok(Reply::plain(JournalPage::default()));
    };
    let search = quorate_app::AuditQuery {
        filter,
        range: query.after.map_or(0, |after| after.saturating_add(1))..query.before.unwrap_or(u64::MAX),
        order,
        limit,
        deadline: Instant::now() + limits::AUDIT_SCAN,
    };
    let records = isolator.journal_records().await;
    let damaged = records.is_damaged;
    let found = site.audit.list_journal(records, search).await?;
    Ok(Reply::plain(JournalPage {
        items: Vec::from_iter(found.records.iter().map(|record| shape::record(&state, record))),
        next: found.stopped_at.filter(|_| query.last.is_none()),
        earlier: found.stopped_at.filter(|_| query.last.is_some()),
        damaged,
    }))
}

fn check_paging(query: &AuditQuery) -> Result<(), Failure> {
    match query.last {
        Some(_) if query.after.is_some() || query.limit.is_some() || query.wait_s.is_some() => {
            let problem = msg::cannot_be_combined("after, limit, wait_s");
            Err(Failure::field("last", problem, msg::set_only_one()))
        }
        None if query.before.is_some() => Err(Failure::field("before", msg::needs_last(), msg::add_last())),
        _ => Ok(()),
    }
}

pub(crate) fn filter(state: &State, query: &AuditQuery) -> Result<AuditFilter, Failure> {
    let risk = query.risk.as_deref().map(str::parse).transpose();
    let isolation = query.isolation.as_deref().map(str::parse).transpose();
    let mut filter = AuditFilter {
        actors: query.actor.iter().flat_map(|text| actors(state, text)).collect(),
        client: query.client.as_deref().map(|text| client(state, text)).transpose()?,
        result: query.result.map(LoginResult::internal),
        reason: query.reason.clone(),
        method: query.method.clone(),
        risk: risk.map_err(|_| Failure::field("risk", msg::is_invalid(), msg::use_risk_level()))?,
        kind: query.kind.clone(),
        isolated: query.isolated,
        isolation: isolation.map_err(|_| Failure::field("isolation", msg::is_invalid(), None))?,
        since_ms: query.since_ms,
        until_ms: query.until_ms,
        ..AuditFilter::default()
    };
    let Some(user) = &query.user else { return Ok(filter) };
    match user.parse() {
        Ok(id) => filter.user = Some(id),
        Err(_) => {
            let name = quorate_credentials::fold_name(user);
            filter.user_name =
                Some(name.map_err(|problem| Failure::field("user", problem.message(), msg::use_user_name()))?);
            filter.named_user = quorate_app::user_named(state, user).map(|user| (user.id, user.name.clone()));
        }
    }
    Ok(filter)
}

/// The text itself, and the IDs of those who have this name now: not every record has its actor's name.
fn actors(state: &State, text: &str) -> Vec<String> {
    let token = state.api_tokens().find(|token| &*token.name == text);
    let labels = [
        Some(text.to_lowercase()),
        quorate_app::user_named(state, text).map(|user| user.id.to_string()),
        token.map(|token| token.id.to_string()),
        state.oauth_client_by_name(text).map(|agent| agent.id.to_string()),
    ];
    labels.into_iter().flatten().collect()
}

/// A client by name, or by ID even if it no longer exists.
pub(super) fn client(state: &State, text: &str) -> Result<ClientId, Failure> {
    let named = || state.client_by_name(text).map(|client| client.id);
    let hint = msg::use_client_name_or_former_id();
    let found = text.parse().ok().or_else(named);
    found.ok_or_else(|| Failure::field("client", msg::is_not_a_radius_client(), hint))
}

/// Records after a number, oldest first. If there is none, waits for the next one if the query asks for it.
async fn after(site: &Site, query: &AuditQuery, filter: AuditFilter) -> Result<AuditPage, Failure> {
    let limit = paging::limit(query.limit, "limit")?;
    let wait_s = query.wait_s.unwrap_or(0).min(contract::FOLLOW_WAIT_MAX_S);
    let deadline = Instant::now() + Duration::from_secs(wait_s);
    let from = query.after.map_or(0, |after| after.saturating_add(1));
    let found = site.audit.follow(from, filter, limit, deadline).await?;
    let state = site.replica.state();
    let items = found.records.iter().map(|record| shape::record(&state, record));
    let next = found.left.start.max(from).saturating_sub(1);
    Ok(AuditPage {
        items: items.collect(),
        next,
        more: next.saturating_add(1) < state.audit().next_seq(),
        earlier: None,
        unavailable: found.unavailable,
        index: index_progress(site),
    })
}

/// The newest records, listed oldest first.
async fn newest(site: &Site, filter: AuditFilter, last: u32, before: Option<u64>) -> Result<AuditPage, Failure> {
    let limit = paging::limit(Some(last), "last")?;
    let state = site.replica.state();
    let next = state.audit().next_seq();
    let query = quorate_app::AuditQuery {
        filter,
        range: 0..before.unwrap_or(next).min(next),
        order: Order::NewestFirst,
        limit,
        deadline: Instant::now() + limits::AUDIT_SCAN,
    };
    let found = site.audit.list(query).await?;
    let Range { end, .. } = found.left;
    let newest_first = found.records.iter().rev();
    Ok(AuditPage {
        items: newest_first.map(|record| shape::record(&state, record)).collect(),
        next: next.saturating_sub(1),
        more: false,
        earlier: (!found.left.is_empty()).then_some(end),
        unavailable: found.unavailable,
        index: index_progress(site),
    })
}

fn index_progress(site: &Site) -> Option<IndexProgress> {
    let archive = site.audit.archive_standing();
    (archive.indexed < archive.segments).then_some(IndexProgress {
        indexed: archive.indexed,
        of: archive.segments,
    })
}

/// How much of the audit this node has, for the cluster status.
pub(super) fn extent(site: &Site) -> AuditExtent {
    AuditExtent {
        records: site.replica.state().audit().next_seq(),
        missing_segments: site.audit.archive_standing().missing,
        index: index_progress(site),
    }
}

pub(crate) async fn verify(call: Call<Nothing>) -> Answer<AuditVerification> {
    let query: VerifyQuery = call.query()?;
    let expected = query.expected_head.as_deref().map(head).transpose()?;
    Ok(Reply::plain(verification(&call.site, expected).await?))
}

pub(super) async fn verification(site: &Site, expected: Option<Head>) -> Result<AuditVerification, AuditError> {
    let standing = site.audit.standing();
    let audit = standing.state.audit();
    let (own, first_seq) = (audit.head(), audit.checkpoint().first_seq());
    let (head, records, signed, problem) = match site.audit.verify(expected).await {
        Ok(verified) => {
            let bad = verified.signed.iter().find(|signed| !signed.good);
            let problem = bad.map(|quorate_app::SignedHead { node, records, .. }| {
                format!("the signature of node {node} over {records} records is not valid")
            });
            (verified.chain.head, verified.chain.next_seq(), verified.signed, problem)
        }
        Err(error @ (AuditError::Chain(_) | AuditError::Record(_) | AuditError::Segment { .. })) => {
            let problem = match error {
                AuditError::Chain(fault) => fault.to_string(),
                error => described(&error),
            };
            (own, audit.next_seq(), standing.signed, Some(problem))
        }
        Err(error) => return Err(error),
    };
    Ok(AuditVerification {
        unreadable_seq: None,
        ok: problem.is_none(),
        first_seq,
        records,
        head: data_encoding::HEXLOWER.encode(&head),
        signed: signed.iter().map(keep::signed_head).collect(),
        problem,
    })
}

fn head(text: &str) -> Result<Head, Failure> {
    let bytes = data_encoding::HEXLOWER_PERMISSIVE.decode(text.as_bytes()).ok();
    let head = bytes.and_then(|bytes| bytes.try_into().ok());
    let hint = msg::use_hexadecimal_digits(64);
    head.ok_or_else(|| Failure::field("expected_head", msg::is_not_an_audit_head(), hint))
}

impl From<AuditError> for Failure {
    fn from(error: AuditError) -> Self {
        Failure::internal(described(&error))
    }
}

fn described(error: &AuditError) -> String {
    match std::error::Error::source(error) {
        Some(source) => format!("{error}: {source}"),
        None => error.to_string(),
    }
}
