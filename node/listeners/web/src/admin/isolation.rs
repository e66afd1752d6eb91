//! Isolation: its status and reports, what root can do at an isolated node, and which nodes have missed a change.

use std::collections::BTreeMap;

use axum::http::HeaderValue;
use quorate_api::endpoints::*;
use quorate_api::{
    Client, ConfiguredObject, IsolatedClient, IsolatedNode, Isolation, IsolationAllowance, IsolationReport,
    IsolationStatus, Nothing, Page, ProblemKind,
};
use quorate_app::isolation::{IsolationError, Isolator, Stop};
use quorate_app::nodes::possibly_isolated;
use quorate_core::Actor;
use quorate_core::isolation::Allowance;
use quorate_message::msg;
use serde::de::IgnoredAny;

use super::{name_of, user_name};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::site::Site;

/// The operations whose responses always report the nodes that have not heard of them. That makes them wait while a
/// client allows isolation, so operations that only grant access are not listed.
const WITHDRAW_ACCESS: [&str; 22] = [
    DISABLE_USER.id,
    DELETE_USER.id,
    CHANGE_ACCESS.id,
    SET_PASSWORD.id,
    SET_PIN.id,
    DISABLE_TOKEN.id,
    DELETE_TOKEN.id,
    LOSE_TOKEN.id,
    REPLACE_TOKENS.id,
    END_SESSION.id,
    END_SESSIONS.id,
    REVOKE_DEVICE.id,
    REVOKE_DEVICES.id,
    REVOKE_MACHINE.id,
    DELETE_MACHINE.id,
    DELETE_API_TOKEN.id,
    ROTATE_SECRET.id,
    Client::DISABLE.id,
    Client::DELETE.id,
    APPLY_CONFIGURATION.id,
    APPLY_CLIENT_BATCH.id,
    REMOVE_NODE.id,
];

/// Whether a request may withdraw access. A change does unless it sets only fields on which no login depends.
pub(crate) fn may_withdraw_access(operation_id: &str, body: &[u8]) -> bool {
    let harmless: &[&str] = match operation_id {
        id if id == CHANGE_USER.id => &["display_name", "language"],
        id if id == Client::CHANGE.id => &["note"],
        id => return WITHDRAW_ACCESS.contains(&id),
    };
    let fields = serde_json::from_slice::<BTreeMap<String, IgnoredAny>>(body);
    !fields.is_ok_and(|fields| fields.keys().all(|name| harmless.contains(&name.as_str())))
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<IsolationStatus> {
    let site = &call.site;
    let (state, now_ms) = (site.replica.state(), site.clock.now_ms());
    let absent = possibly_isolated(&state, &site.replica.status(), now_ms);
    let allowances = state.allowances().map(|allowance| {
        let clients = state.clients().filter(|client| {
            let options = client.isolation.as_ref();
            options.is_some_and(|it| it.names(&allowance.name))
        });
        IsolationAllowance {
            node: allowance.node.0,
            name: allowance.name.to_string(),
            renewed_ms: allowance.renewed_ms,
            until_ms: allowance.until_ms(),
            clients: clients.map(|client| client.name.to_string()).collect(),
            has_all_changes: allowance.terms.heard >= state.revision(),
            may_be_isolated: absent.contains(&allowance),
        }
    });
    let isolator = site.nodes.host.isolator();
    let not_started = isolator.and_then(Isolator::why_not_started);
    let barred = isolator.into_iter().flat_map(Isolator::barred);
    Ok(Reply::plain(IsolationStatus {
        not_started: not_started.map(|stop| stop.into_str().to_owned()),
        not_started_text: not_started.map(|stop| explain(site, stop)),
        barred: barred.map(|id| user_name(&state, id)).collect(),
        node: site.node.0,
        isolation: own(site),
        allowances: allowances.collect(),
    }))
}

pub(crate) async fn reports(call: Call<Nothing>) -> Answer<Page<IsolationReport>> {
    let state = call.site.replica.state();
    let reports = state.isolation_reports().map(|report| IsolationReport {
        id: report.isolation.to_string(),
        node: report.node.0,
        name: (state.node(report.node)).map_or_else(|| report.node.to_string(), |node| node.name.to_string()),
        started_ms: report.began_ms,
        returned_ms: report.returned_ms,
        accepted: report.accepted,
        rejected: report.rejected,
        reused_codes: report.reused_codes,
        withdrawn: report.withdrawn,
        lost_entries: report.lost_entries,
        first_seq: report.first_seq,
        last_seq: report.last_seq,
    });
    Ok(Reply::plain(Page::whole(reports.collect())))
}

pub(crate) async fn bar(call: Call<Nothing>) -> Answer<IsolationStatus> {
    let (isolator, uid) = as_root(&call)?;
    isolator.bar(call.user()?.id, uid).await?;
    show(call).await
}

pub(crate) async fn unbar(call: Call<Nothing>) -> Answer<IsolationStatus> {
    let (isolator, uid) = as_root(&call)?;
    isolator.unbar(call.user()?.id, uid).await?;
    show(call).await
}

pub(crate) async fn end(call: Call<Nothing>) -> Answer<IsolationStatus> {
    let (isolator, uid) = as_root(&call)?;
    isolator.end(uid).await?;
    show(call).await
}

/// This node's isolator, and the user ID of the process that calls it.
fn as_root(call: &Call<Nothing>) -> Result<(&Isolator, u32), Failure> {
    match (call.site.nodes.host.isolator(), call.actor) {
        (None, _) => Err(IsolationError::NotIsolated.into()),
        (Some(isolator), Actor::Root { uid }) => Ok((isolator, uid)),
        (Some(it), _) if it.isolation_status().is_none() => Err(Failure::conflict(msg::isolation_needs_root())),
        (Some(_), _) => Err(Failure::new(ProblemKind::Forbidden).detail(msg::isolation_needs_root())),
    }
}

impl From<IsolationError> for Failure {
    fn from(error: IsolationError) -> Self {
        match error {
            IsolationError::NotIsolated => Failure::conflict(msg::node_not_isolated()),
            IsolationError::LevelTooLow => Failure::conflict(msg::isolation_unlock_needs_upgrade()),
            IsolationError::Journal => Failure::internal(error).detail(msg::isolation_act_not_stored()),
        }
    }
}

/// A node that lacks the current key counts as sealed, but needs another remedy.
fn explain(site: &Site, stop: Stop) -> String {
    let lacks_key = site
        .keys
        .hindrance()
        .filter(|_| stop == Stop::Sealed && !site.keys.is_keyless());
    lacks_key.unwrap_or_else(|| stop.message()).to_string()
}

/// This node's isolation, if it is isolated.
pub(super) fn own(site: &Site) -> Option<Isolation> {
    let (status, state) = (site.nodes.isolation()?, site.replica.state());
    let clients = status.clients.iter().map(|&(id, until_ms)| IsolatedClient {
        name: name_of(&state, id),
        until_ms,
    });
    Some(Isolation {
        id: status.id.to_string(),
        started_ms: status.began_ms,
        until_ms: status.until_ms,
        serving: status.stopped.is_none(),
        stopped: status.stopped.map(|stop| stop.into_str().to_owned()),
        stopped_text: status.stopped.map(|stop| explain(site, stop)),
        returns_in_ms: status.returns_in.map(|time| time.as_millis() as u64),
        clients: clients.collect(),
        barred: status.barred.iter().map(|id| user_name(&state, *id)).collect(),
        logins: super::isolated_users::logins(site),
        journal_entries: status.journal_entries,
        journal_bytes: status.journal_bytes,
        journal_max_bytes: quorate_app::limits::JOURNAL_BYTES,
    })
}

/// The value of [`quorate_api::UNHEARD_HEADER`], after a change.
pub(crate) async fn unheard_header(site: &Site) -> Option<HeaderValue> {
    let unheard = site.nodes.unheard(site.clock.now_ms()).await;
    let nodes = Some(Vec::from_iter(unheard.iter().map(isolated_node))).filter(|all| !all.is_empty())?;
    HeaderValue::from_bytes(&serde_json::to_vec(&nodes).ok()?).ok()
}

pub(super) fn isolated_node(allowance: &Allowance) -> IsolatedNode {
    IsolatedNode {
        id: allowance.node.0,
        name: allowance.name.to_string(),
        until_ms: allowance.until_ms(),
    }
}
