//! The requests that import rows through one node: begin, pages of rows, commit.

use std::collections::BTreeSet;

use quorate_api::{CommitImport, GatherRows, Import, ImportRow, endpoints, limits as contract};
use quorate_message::msg;

use crate::formats::Report;
use crate::rows::{self, OutgoingRow};
use crate::{Destination, ErrorImpact, Phase, limits};

/// Has a node check all rows without keeping them. Invalid rows are marked in the report and removed from `rows`.
///
/// # Errors
/// The node does not answer, or refuses the request.
pub async fn look<D: Destination>(api: &D, rows: &mut Vec<OutgoingRow>, report: &mut Report) -> Result<(), D::Error> {
    let import: Import = api.call(endpoints::BEGIN_IMPORT, &[], None).await?;
    let said = gather(api, &import, rows, true, report).await;
    // This import holds nothing; if the request fails, the node forgets it after half an hour.
    let _ = api.call(endpoints::DROP_IMPORT, &[&import.id], None).await;
    let wrong = said?;
    let mut place = 0;
    rows.retain(|_| {
        place += 1;
        !wrong.contains(&(place - 1))
    });
    Ok(())
}

/// Sends all rows, then commits the import.
///
/// # Errors
/// A row has become invalid in the meantime and `skip_wrong` is not set, or no node answers. What was created until
/// then stays.
pub async fn send<D: Destination>(
    api: &D,
    rows: &[OutgoingRow],
    report: &mut Report,
    skip_wrong: bool,
) -> Result<Import, D::Error> {
    let import: Import = api.call(endpoints::BEGIN_IMPORT, &[], None).await?;
    let done = async {
        gather(api, &import, rows, false, report).await?;
        commit(api, &import.id, rows.len(), skip_wrong).await
    };
    let done = done.await;
    // Whatever the result, the next attempt begins a new import, and a node holds only a few. If this request fails,
    // the node forgets the import after half an hour.
    let _ = api.call(endpoints::DROP_IMPORT, &[&import.id], None).await;
    done
}

/// Sends the rows, and returns the positions of the invalid ones.
async fn gather<D: Destination>(
    api: &D,
    import: &Import,
    rows: &[OutgoingRow],
    only_look: bool,
    report: &mut Report,
) -> Result<BTreeSet<usize>, D::Error> {
    let mut wrong = BTreeSet::new();
    let mut sent = 0;
    let phase = if only_look { Phase::Checking } else { Phase::Preparing };
    while sent < rows.len() {
        api.progress(phase, sent, rows.len());
        let page = page(&rows[sent..], only_look);
        let mut asked = GatherRows {
            only_look,
            rows: rows[sent..sent + page].iter().map(|one| one.row.clone()).collect(),
        };
        if !import.takes_invitation_email {
            leave_out_addresses(&mut asked.rows, report);
        }
        let said = api.call(endpoints::GATHER_ROWS, &[&import.id], Some(&asked)).await?;
        for row in said.wrong {
            let place = sent + row.row as usize;
            if let Some(one) = rows.get(place) {
                rows::refuse(report, one.from, &row.errors);
                wrong.insert(place);
            }
        }
        if only_look {
            let there = said.there.iter().map(|row| (*row, msg::row_exists()));
            for (row, note) in there.chain(said.notes.iter().map(|it| (it.row, (&it.note).into()))) {
                if let Some(one) = rows.get(sent + row as usize) {
                    rows::note(report, one.from, note);
                }
            }
        }
        sent += page;
    }
    Ok(wrong)
}

fn leave_out_addresses(rows: &mut [ImportRow], report: &mut Report) {
    let note = msg::node_takes_no_addresses();
    for row in rows {
        if let ImportRow::User(user) = row
            && user.invitation_email.take().is_some()
            && !report.notes.contains(&note)
        {
            report.notes.push(note.clone());
        }
    }
}

/// How many rows go into one request. Limits: its size, and the passwords that a node can hash before it must answer.
fn page(rows: &[OutgoingRow], only_look: bool) -> usize {
    let (mut count, mut bytes, mut hashes) = (0, 0, 0);
    for one in rows.iter().take(contract::IMPORT_MAX) {
        bytes += serde_json::to_vec(&one.row).map_or(0, |text| text.len() + 1);
        hashes += usize::from(is_hashed(&one.row));
        let full = bytes > limits::IMPORT_PAGE_BYTES || (!only_look && hashes > limits::IMPORT_PAGE_HASHES);
        if full && count > 0 {
            break;
        }
        count += 1;
    }
    count
}

/// Whether the node computes an Argon2id hash for it, over a clear-text password or over another product's hash.
fn is_hashed(row: &ImportRow) -> bool {
    matches!(row, ImportRow::User(user) if user.password.is_some() || user.foreign_hash.is_some())
}

/// Commits until no rows are waiting. A node that cannot do so at the moment is asked again: no row is created twice.
async fn commit<D: Destination>(api: &D, import: &str, rows: usize, skip_wrong: bool) -> Result<Import, D::Error> {
    let (mut patience, mut waiting) = (limits::IMPORT_ORDERS, rows);
    loop {
        api.progress(Phase::Creating, rows.saturating_sub(waiting), rows);
        let order = CommitImport { skip_wrong };
        match api.call(endpoints::COMMIT_IMPORT, &[import], Some(&order)).await {
            Ok(standing) if standing.waiting == 0 => return Ok(standing),
            Ok(standing) => {
                patience = limits::IMPORT_ORDERS;
                waiting = standing.waiting as usize;
            }
            Err(error) if D::setback(&error) != ErrorImpact::Passing => return Err(error),
            Err(error) if patience == 1 => return Err(D::interrupted(error, Phase::Creating)),
            Err(_) => {
                patience -= 1;
                tokio::time::sleep(limits::IMPORT_PAUSE).await;
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_api::{Confidential, ImportedUser};

    use super::*;

    fn users(count: usize, password: Option<&str>, group: usize) -> Vec<OutgoingRow> {
        let user = |place: usize| ImportedUser {
            name: format!("u{place}"),
            password: password.map(Confidential::from),
            groups: vec!["g".repeat(group)],
            ..ImportedUser::default()
        };
        (0..count)
            .map(|place| OutgoingRow {
                row: ImportRow::User(user(place)),
                from: place as u64,
            })
            .collect()
    }

    #[test]
    fn a_page_is_bounded_by_rows_bytes_and_hashes() {
        assert_eq!(page(&users(2_000, None, 1), false), contract::IMPORT_MAX);
        assert_eq!(page(&users(2_000, Some("p"), 1), false), limits::IMPORT_PAGE_HASHES);
        assert_eq!(page(&users(2_000, Some("p"), 1), true), contract::IMPORT_MAX);
        let wide = page(&users(2_000, None, 10_000), false);
        assert!(wide > 10 && wide * 10_000 <= limits::IMPORT_PAGE_BYTES, "{wide}");
        assert_eq!(
            page(&users(1, None, limits::IMPORT_PAGE_BYTES), false),
            1,
            "one always goes"
        );
    }
}
