//! The records in the journal of an isolated node. They have their own numbers, so they are never mixed with those of
//! the audit log.

use quorate_api::{AuditQuery, AuditRecord, JournalPage, endpoints, limits::PAGE_MAX};

use super::list::table;
use crate::{
    api::Api,
    exit::{Done, Exit},
    names::Nodes,
    output::{Format, remark, say},
};

/// `quorate audit list --journal`.
pub async fn list(api: &Api, format: Format, query: &AuditQuery) -> Done {
    let page = api.ask_with(endpoints::LIST_JOURNAL, &[], query).await?;
    let nodes = Nodes::for_output(api).await;
    let none = "No matching records in this node's journal.";
    format.show(&page.items, |items| table(items, &nodes).render(none));
    remark_on(&page);
    Ok(())
}

/// Shows the journal's matching records below the newest ones of the audit log. JSON and other pages only get a note.
pub async fn add_to_list(api: &Api, format: Format, query: &AuditQuery, nodes: &Nodes) {
    let is_shown = format == Format::Text && query.last.is_some() && query.before.is_none();
    let newest = AuditQuery {
        last: query.last.filter(|_| is_shown).or(Some(1)),
        before: None,
        after: None,
        limit: None,
        ..query.clone()
    };
    let page = match api.ask_with(endpoints::LIST_JOURNAL, &[], &newest).await {
        Ok(page) => page,
        // Earlier releases and some OAuth agents do not have this endpoint.
        Err(failure) if matches!(failure.exit, Exit::NotFound | Exit::NotAllowed) => return,
        Err(failure) => {
            let why = failure.message;
            return remark(format!(
                "warning: if this node is isolated, its journal has more records: {why}"
            ));
        }
    };
    if !is_shown && !page.items.is_empty() {
        return remark("note: this node is isolated, and its journal has more records; to list them, add --journal");
    }
    if !page.items.is_empty() {
        let records = table(&page.items, nodes).render("");
        say(format!("\nIn the journal of this isolated node:\n{records}"));
    }
    remark_on(&page);
}

/// The whole journal.
pub async fn all(api: &Api) -> Done<Vec<AuditRecord>> {
    let mut query = AuditQuery {
        limit: Some(PAGE_MAX),
        ..AuditQuery::default()
    };
    let mut records = Vec::new();
    loop {
        let mut page = api.ask_with(endpoints::LIST_JOURNAL, &[], &query).await?;
        records.append(&mut page.items);
        if page.next.is_none() {
            remark_on(&page);
            return Ok(records);
        }
        query.after = page.next;
    }
}

/// Says what a page leaves out.
pub fn remark_on(page: &JournalPage) {
    let more = |option: &str, seq: u64| format!("note: the journal has more; to continue: --journal --{option} {seq}");
    let damaged = "warning: the journal is damaged, so some records may be missing";
    let notes = [
        page.earlier.map(|seq| more("before", seq)),
        page.next.map(|seq| more("after", seq)),
        page.damaged.then(|| damaged.to_owned()),
    ];
    notes.into_iter().flatten().for_each(remark);
}
