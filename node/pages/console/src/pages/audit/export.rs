//! Downloads: the filtered list for a spreadsheet, and the whole chain for an auditor.
//!
//! Both are sent while they are read. If a part cannot be read or the session ends, the download is aborted: a file
//! that arrives is complete.

use std::ops::Range;

use data_encoding::BASE64;
use quorate_api::AuditHeads;
use quorate_app::AuditFilter;
use quorate_core::State;
use quorate_core::audit::{AuditRecord, Difference, Entry, Value};
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_ui::{Download, protect, routes, words};
use quorate_web::files::{TAR_END, tar_member};

use super::{events::Event, filters::Filters, newest, settings};
use crate::prelude::*;
use crate::{csv, limits};

pub(super) async fn list(visit: Visit) -> Outcome {
    let filter = Filters::of(&visit).read(&visit)?;
    let end = visit.query.get("before").parse().unwrap_or(u64::MAX);
    let write = |to| write_list(visit, filter, 0..end, to);
    Ok(Download::start("audit.csv", csv::MEDIA_TYPE, write))
}

pub(super) async fn heads(visit: Visit) -> Outcome {
    let file = visit.api(AUDIT_HEADS).file().await?;
    Ok(protect::download("heads.json", "application/json", file))
}

/// The files of `quorate audit export`.
pub(super) async fn archive(visit: Visit) -> Outcome {
    let heads = visit.api(AUDIT_HEADS).call().await?;
    let write = |to| write_archive(visit, heads, to);
    Ok(Download::start("audit.tar", "application/x-tar", write))
}

async fn write_list(visit: Visit, filter: AuditFilter, mut left: Range<u64>, to: Download) -> Result<(), Refused> {
    let columns = [
        t("Record"),
        t("Time"),
        t("Event"),
        t("Target"),
        t("Source"),
        t("Address"),
        t("Node"),
        t("Details"),
        // Scripts rely on the places of released columns, so new ones go last.
        t("User"),
        t("User ID"),
        t("Client"),
        t("Actor"),
        t("Waived factor"),
    ];
    let mut lines = csv::begin(columns, &visit.reader);
    loop {
        let found = newest(&visit, &filter, left, limits::AUDIT_EXPORT_ROWS).await?;
        if found.unavailable > 0 {
            return Err(Refused::internal("audit records are missing on this node"));
        }
        let state = visit.state();
        for record in &found.records {
            csv::line(&mut lines, cells(&visit, &state, record));
        }
        to.send(std::mem::take(&mut lines)).await?;
        left = found.left;
        if left.is_empty() {
            return Ok(());
        }
        let session = routes::resume(&visit.services, &visit).await;
        session.map_err(|_| ProblemKind::Unauthorized)?;
    }
}

fn cells(visit: &Visit, state: &State, record: &AuditRecord) -> [String; 13] {
    let (event, reader) = (Event::of(visit, state, record), &visit.reader);
    let read = |text: Text| text.read_by(reader);
    let value = |value: &Option<Value>| read(value.as_ref().map(settings::value).text());
    let changed = |object, one: &Difference| {
        let name = read(settings::name(visit, object, &one.setting));
        format!("{name}: {} → {}", value(&one.old), value(&one.new))
    };
    let details = match &record.entry {
        Entry::Changed(change) => {
            let differences = change.differences.iter().flatten();
            Vec::from_iter(differences.map(|one| changed(change.object, one))).join(" | ")
        }
        _ => {
            let rating = event.rating.map(|it| it.in_full());
            let parts = event.note.into_iter().chain(certificate(&record.entry)).chain(rating);
            read(Text::Joined(parts.collect(), " · "))
        }
    };
    let (user_id, user) = quorate_app::audited_user(state, &record.entry).unzip();
    let waiver = match &record.entry {
        Entry::Login(login) => login.waiver.map(words::waiver),
        _ => None,
    };
    [
        record.seq.to_string(),
        reader.format(record.at_ms, "%Y-%m-%dT%H:%M:%S%.3f%:z"),
        read(event.title),
        event.subject.map(read).unwrap_or_default(),
        read(event.origin),
        event.source.unwrap_or_default(),
        read(event.node),
        details,
        user.unwrap_or_default(),
        user_id.map(|id| id.to_string()).unwrap_or_default(),
        event.client.unwrap_or_default(),
        event.actor.unwrap_or_default(),
        waiver.map(read).unwrap_or_default(),
    ]
}

fn certificate(entry: &Entry) -> Option<Text> {
    let Entry::Login(login) = entry else { return None };
    Some(login.facts.network.as_ref()?.certificate.as_ref()?.text())
}

async fn write_archive(visit: Visit, heads: AuditHeads, to: Download) -> Result<(), Refused> {
    let now_s = visit.reader.now_ms / 1_000;
    for number in heads.first_seq / RECORDS_PER_SEGMENT..heads.now.records.div_ceil(RECORDS_PER_SEGMENT) {
        let segment = visit.api(AUDIT_SEGMENT).at(&number.to_string()).call().await?;
        let content = BASE64.decode(segment.content.as_bytes()).map_err(Refused::internal)?;
        to.send(tar_member(
            &format!("audit/segments/{number:020}.segment"),
            now_s,
            &content,
        ))
        .await?;
    }
    let heads = serde_json::to_vec_pretty(&heads).map_err(Refused::internal)?;
    to.send(tar_member("audit/heads.json", now_s, &heads)).await?;
    to.send(TAR_END).await
}
