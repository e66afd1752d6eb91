//! Searches the journal of an isolation as the audit is searched: with the same filters, and within the reader's
//! scopes.

use std::io;

use quorate_core::State;
use quorate_core::audit::AuditRecord;
use tokio::time::Instant;

use super::{AuditError, AuditQuery, AuditReader, scoped};
use crate::cluster::isolation::JournalRecords;
use crate::ports::Order;
use crate::run_blocking;

/// Records of a journal, the oldest first.
#[derive(Debug, Default)]
pub struct JournalPage {
    pub records: Vec<AuditRecord>,
    /// The last entry that was searched, if the search has stopped before the end of its range.
    pub stopped_at: Option<u64>,
}

impl AuditReader {
    /// The query's range is one of journal entries. The records of one entry stay together, even beyond the limit.
    ///
    /// # Errors
    /// The node is stopping.
    pub async fn list_journal(&self, journal: JournalRecords, query: AuditQuery) -> Result<JournalPage, AuditError> {
        let state = self.replica.state();
        let searched = run_blocking(move || {
            let entries = journal.by_entry(query.range.clone());
            let mut page = match query.order {
                Order::NewestFirst => search(entries.rev(), &state, &query),
                Order::OldestFirst => search(entries, &state, &query),
            };
            page.records.sort_by_key(|record| record.seq);
            page
        });
        Ok(searched.await.map_err(io::Error::other)?)
    }
}

fn search(entries: impl Iterator<Item = Vec<AuditRecord>>, state: &State, query: &AuditQuery) -> JournalPage {
    let shown = |record| match state.filter() {
        Some(_) => scoped::show(state, record),
        None => Some(record),
    };
    let is_too_old = |record: &AuditRecord| query.filter.since_ms.is_some_and(|since_ms| record.at_ms < since_ms);
    let (mut page, mut searched) = (JournalPage::default(), None);
    for records in entries {
        let Some(first) = records.first() else { continue };
        // The times of a journal never decrease.
        if matches!(query.order, Order::NewestFirst) && is_too_old(first) {
            break;
        }
        let seq = first.seq;
        let matching = records.into_iter().filter_map(shown);
        let matching = Vec::from_iter(matching.filter(|record| query.filter.matches(record)));
        let is_full = page.records.len() >= query.limit && !matching.is_empty();
        if searched.is_some() && (is_full || Instant::now() >= query.deadline) {
            page.stopped_at = searched;
            break;
        }
        page.records.extend(matching);
        searched = Some(seq);
    }
    page
}
