//! The audit: a filtered list whose address can be sent, single records, exports, verification and retention.

mod events;
mod export;
mod filters;
pub(super) mod integrity;
mod kinds;
mod presets;
mod record;
mod settings;

use std::{ops::Range, time::Duration};

use axum::{http::StatusCode, response::IntoResponse};
use quorate_app::{AuditFilter, AuditPage, AuditQuery, Order};
use quorate_core::audit::AuditRecord;
use quorate_ui::protect;
use tokio::time::Instant;

pub(crate) use self::events::{Events, actor_words};
use self::filters::Filters;
pub(crate) use self::kinds::change_words;
use crate::limits;
use crate::prelude::*;

pub(crate) fn routes(routes: Routes) -> Routes {
    routes
        .page("/audit", Permission::ReadAudit, list)
        .page("/audit/{seq}", Permission::ReadAudit, record::show)
        .page("/audit/export.csv", Permission::ReadAudit, export::list)
        .page("/audit/export.tar", Permission::ReadWholeAudit, export::archive)
        .page("/audit/heads.json", Permission::ReadWholeAudit, export::heads)
        .page("/audit/integrity", Permission::ReadWholeAudit, integrity::show)
        .ask("/audit/integrity/verify", Permission::ReadWholeAudit, integrity::verify)
        .dangerous("/audit/integrity/retention", Permission::ManageAudit, integrity::retain)
}

#[derive(Template)]
#[template(path = "pages/audit/list.html")]
struct List {
    heading: Text,
    /// Where to ask for news, while the list follows the audit.
    live: Option<String>,
    actions: Html,
    gap: Option<Notice>,
    events: Events,
    paging: Html,
}

async fn list(visit: Visit) -> Outcome {
    let end = visit.state().audit().next_seq();
    if visit.is_live() && visit.query.get("seen").parse() == Ok(end) {
        return Ok(StatusCode::NO_CONTENT.into_response());
    }
    let mut filters = Filters::of(&visit);
    let list = match filters.read(&visit) {
        Err(_) => None,
        // The form has times in the reader's zone; an address that is sent on must mean the same everywhere.
        Ok(_) if visit.query.all("since").next().is_some() => {
            return Ok(protect::redirect(&filters.query.at("/audit")));
        }
        Ok(filter) => Some(Html::of(List::of(&visit, filter, &filters.query, end).await?)),
    };
    if visit.is_live() {
        return visit.fragment(Html::all(list));
    }
    let page = Page::new(t("Audit log"));
    let page = match visit.may(Permission::ReadWholeAudit) {
        true => page
            .lead(t("All logins and changes, from all nodes."))
            .action(Link::new(t("Integrity and retention"), "/audit/integrity").class("button")),
        false => page.lead(t("The records about the users in your scopes, and your own changes.")),
    };
    visit.show(page.part(Html::of(filters)).part(Html::all(list)))
}

impl List {
    /// A page of the matching records before number `end`.
    async fn of(visit: &Visit, filter: AuditFilter, query: &Values, end: u64) -> Result<Self, Refused> {
        let is_live = visit.query.has("live");
        let before = visit.query.get("before").parse().ok().filter(|_| !is_live);
        // One more than is shown tells whether there is another page.
        let mut found = newest(visit, &filter, 0..before.unwrap_or(end), limits::AUDIT_ROWS + 1).await?;
        let older = match found.records.get(limits::AUDIT_ROWS) {
            Some(next) => Some(next.seq + 1),
            None => (!found.left.is_empty()).then_some(found.left.end),
        };
        found.records.truncate(limits::AUDIT_ROWS);

        let button = |label, query: &Values, path| Link::new(label, query.at(path)).class("button small");
        let following = query.with("live", 1);
        let heading = match is_live {
            true => t("New records appear as they arrive"),
            false => count(visit, filter, end).await?,
        };
        let switch = match is_live {
            true => button(t("Stop live updates"), query, "/audit"),
            false => button(t("Start live updates"), &following, "/audit"),
        };
        let export = button(t("Export as CSV"), &query.with("before", end), "/audit/export.csv");
        let paging = [
            before.map(|_| button(t("Newest records"), query, "/audit")),
            older.map(|seq| button(t("Older records"), &query.with("before", seq), "/audit")),
        ];
        Ok(Self {
            heading,
            live: is_live.then(|| following.with("seen", end).at("/audit")),
            actions: switch.class("button small scripted").html().and(export),
            gap: (found.unavailable > 0).then(gap),
            events: Events::new(visit, &found.records),
            paging: Html::all(paging.into_iter().flatten()),
        })
    }
}

async fn count(visit: &Visit, filter: AuditFilter, end: u64) -> Result<Text, Refused> {
    let deadline = Instant::now() + limits::AUDIT_SEARCH;
    let counted = visit.services.audit.count(filter, end, deadline).await;
    let count = counted.map_err(Refused::internal)?;
    let words = match count.is_complete {
        true => t("{n} record|{n} records"),
        false => t("At least {n} record|At least {n} records"),
    };
    Ok(words.with("n", count.records))
}

/// The last records that match, newest first. Empty for a visitor who may not read the audit log.
pub(crate) async fn recent(visit: &Visit, filter: AuditFilter, limit: usize) -> Result<Vec<AuditRecord>, Refused> {
    if !visit.may(Permission::ReadAudit) {
        return Ok(Vec::new());
    }
    let found = search(visit, filter, 0..u64::MAX, limit, quorate_app::limits::AUDIT_LOOK).await?;
    Ok(found.records)
}

async fn newest(visit: &Visit, filter: &AuditFilter, range: Range<u64>, limit: usize) -> Result<AuditPage, Refused> {
    search(visit, filter.clone(), range, limit, limits::AUDIT_SEARCH).await
}

async fn search(
    visit: &Visit,
    filter: AuditFilter,
    range: Range<u64>,
    limit: usize,
    patience: Duration,
) -> Result<AuditPage, Refused> {
    let query = AuditQuery {
        filter,
        range,
        order: Order::NewestFirst,
        limit,
        deadline: Instant::now() + patience,
    };
    visit.services.audit.list(query).await.map_err(Refused::internal)
}

fn gap() -> Notice {
    Notice::warning(t(
        "This node is still fetching some missing records. Another node may have them.",
    ))
}
