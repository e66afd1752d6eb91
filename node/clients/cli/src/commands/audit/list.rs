//! Audit records as a table, or as they arrive.

use std::collections::BTreeSet;

use quorate_api::{AuditPage, AuditQuery, AuditRecord, endpoints};
use quorate_message::{clock_off, utc};

use super::filter::cursor;
use crate::{
    api::Api,
    commands::rating,
    exit::{Done, Exit, Failure},
    names::Nodes,
    output::{Format, Table, or_dash, remark, say, shown_or},
};

pub async fn list(api: &Api, format: Format, query: &AuditQuery) -> Done {
    let page = api.ask_with(endpoints::LIST_AUDIT, &[], query).await?;
    say_what_is_missing(&page);
    let nodes = Nodes::for_output(api).await;
    format.show(&page.items, |items| table(items, &nodes).render("No matching records."));
    say_what_to_set(&page.items);
    super::journal::add_to_list(api, format, query, &nodes).await;
    Ok(())
}

pub async fn show(api: &Api, format: Format, seq: u64) -> Done {
    let query = AuditQuery {
        after: seq.checked_sub(1),
        limit: Some(1),
        ..AuditQuery::default()
    };
    let page = api.ask_with(endpoints::LIST_AUDIT, &[], &query).await?;
    say_what_is_missing(&page);
    let Some(record) = page.items.iter().find(|record| record.seq == seq) else {
        let message = format!("the audit log has no record {seq}");
        return Err(Failure::new(Exit::NotFound, message));
    };
    let nodes = Nodes::for_output(api).await;
    let mut sections = vec![table(&page.items, &nodes).render(""), details(record)];
    sections.extend(record.risk.as_ref().map(rating::describe));
    format.show(record, |_| sections.join("\n\n"));
    Ok(())
}

/// The old and new values of a change, or else all details.
fn details(record: &AuditRecord) -> String {
    let keys = record.details.keys();
    let settings: BTreeSet<&str> = keys
        .filter_map(|key| key.strip_prefix("old.").or(key.strip_prefix("new.")))
        .collect();
    if settings.is_empty() {
        let table = Table::of(&record.details).column("DETAIL", |(name, _)| name);
        return table.column("VALUE", |(_, value)| value).render("No details.");
    }
    let value = |key: String| or_dash(record.details.get(&key).map_or("", String::as_str));
    Table::of(settings)
        .column("SETTING", |setting| setting)
        .column("OLD", |setting| value(format!("old.{setting}")))
        .column("NEW", |setting| value(format!("new.{setting}")))
        .render("")
}

/// Says once per client and reason what to set on a device that cannot log anyone in, on standard error like other
/// notes.
fn say_what_to_set(records: &[AuditRecord]) {
    let noted = records.iter().filter_map(|record| {
        let (client, reason) = (record.client.as_ref()?, record.reason.as_ref()?);
        Some((client, reason, record.details.get("advice")?))
    });
    for (client, reason, advice) in noted.collect::<BTreeSet<_>>() {
        remark(format!(
            "note: logins through {client} were rejected with {reason}: {advice}"
        ));
    }
}

/// Reports gaps on standard error, so that standard output has only records.
pub fn say_what_is_missing(page: &AuditPage) {
    if page.unavailable > 0 {
        remark(format!(
            "note: {} records are missing on this node and were not searched;\n\
             the node is fetching them; until then, try another node",
            page.unavailable
        ));
    }
    if let Some(index) = page.index {
        remark(format!(
            "note: this node is still building its audit index ({} of {} segments);\nsearches take longer until then",
            index.indexed, index.of
        ));
        if let Some(before) = page.earlier {
            remark(format!(
                "note: searched back to record {before}; to continue: --before {before}"
            ));
        }
    }
}

/// Shows records as they arrive: those after `query.after`, or only new ones.
pub async fn follow(api: &Api, format: Format, mut query: AuditQuery) -> Done {
    query.after = match query.after {
        Some(after) => cursor(after),
        None => {
            let newest = AuditQuery {
                last: Some(1),
                ..AuditQuery::default()
            };
            Some(api.ask_with(endpoints::LIST_AUDIT, &[], &newest).await?.next)
        }
    };
    let nodes = Nodes::for_output(api).await;
    loop {
        let page = api.ask_with(endpoints::LIST_AUDIT, &[], &query).await?;
        let json = |record| serde_json::to_string(record).expect("invariant: a record serialises");
        match format {
            Format::Json => page.items.iter().map(json).for_each(say),
            Format::Text => table(&page.items, &nodes).unaligned().for_each(say),
        }
        query.after = Some(page.next);
    }
}

pub fn table<'a>(records: &'a [AuditRecord], nodes: &Nodes) -> Table<&'a AuditRecord> {
    let text = |field: &Option<String>| or_dash(field.as_deref().unwrap_or(""));
    let mut table = Table::of(records)
        .column("SEQ", |record| record.seq)
        .column("TIME (UTC)", |record| utc(record.at_ms))
        .column("KIND", |record| &record.kind)
        .column("USER", |record| text(&record.user))
        .column("CLIENT/OBJECT", |record| text(&subject(record)))
        .column("SOURCE", |record| text(&record.source))
        .column("NODE", |record| shown_or(record.node.map(|id| nodes.name(id)), "-"))
        .column("REASON OR ACTOR", |record| text(&reason_or_actor(record)));
    if records.iter().any(|record| record.isolated.is_some()) {
        let time = |record: &AuditRecord| record.isolated.as_ref().map(|mark| utc(mark.at_ms));
        table = table.column("IN ISOLATION (UTC)", |record| text(&time(record)));
    }
    match records.iter().any(|record| record.risk.is_some()) {
        true => table.column("RISK", |record| text(&record.risk.as_ref().map(rating::level))),
        false => table,
    }
}

fn subject(record: &AuditRecord) -> Option<String> {
    match (&record.client, record.details.get("machine")) {
        (Some(client), Some(machine)) => Some(format!("{client} ({machine})")),
        (client, _) => client.clone().or_else(|| object(record)),
    }
}

fn reason_or_actor(record: &AuditRecord) -> Option<String> {
    let actor = record.actor_name.clone().or_else(|| record.actor.clone());
    match (&record.reason, record.details.get("not_valid_yet")) {
        (_, Some(when)) => Some(format!("not valid yet {when}")),
        (Some(reason), None) => Some(format!("{reason}{}", clock(record))),
        (None, None) => actor.or_else(|| Some(format!("place {}", record.details.get("place")?))),
    }
}

/// What was changed, unless it is a user: its name, or its ID if it has none of its own.
fn object(record: &AuditRecord) -> Option<String> {
    let (object, name) = (record.details.get("object")?, record.details.get("name")?);
    let is_user = object.starts_with("u-") || object.starts_with("b-");
    let has_own_name = !name.is_empty() && record.user.as_ref() != Some(name);
    (!is_user).then(|| if has_own_name { name } else { object }.clone())
}

/// How far the clock of the user's phone is off, if the code was refused for that.
fn clock(record: &AuditRecord) -> String {
    let ahead_s = record.details.get("clock_ahead_s").and_then(|text| text.parse().ok());
    ahead_s.map_or_else(String::new, |ahead_s| format!(" ({})", clock_off(ahead_s)))
}
