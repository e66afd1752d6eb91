//! The audit as files for an auditor: `segments/`, identical on every node, and `heads.json`.

use std::{
    fs,
    ops::Range,
    path::{Path, PathBuf},
};

use quorate_api::{AuditHeads, endpoints};
use quorate_core::{
    audit::{AuditRecord, Entry, Segment},
    limits::RECORDS_PER_SEGMENT,
};
use quorate_message::counted;
use serde::Serialize;

use crate::{
    Context,
    api::{Api, Connection},
    exit::{Done, Failure, OrFail},
    output::{json, say_aside},
};

/// The file of an export with the heads that the segments must lead to.
pub const HEADS: &str = "heads.json";

/// The result of an export.
#[derive(Serialize)]
struct Exported {
    records: u64,
    segments_fetched: u64,
    segments_kept: u64,
    head: String,
    /// Whether it may be behind the cluster.
    unconfirmed: bool,
}

/// The audit log in the files of a stopped node.
pub struct StoredAudit {
    pub heads: AuditHeads,
    /// The bytes of the segment with a number.
    pub segment: Box<dyn Fn(u64) -> Done<Vec<u8>>>,
}

pub(super) async fn export(context: &Context, at: &Connection, dir: &Path) -> Done {
    let api = at.api(context)?;
    // The heads come first: records that are appended in the meantime are in the segments too, but are ignored.
    let StoredAudit { heads, segment } = match api.ask(endpoints::AUDIT_HEADS, &[]).await {
        Ok(heads) => return write_all(context, dir, &heads, async |number| fetch(&api, number).await).await,
        Err(failure) => context.local.read_audit(context, at, failure)?,
    };
    if read_heads(&dir.join(HEADS)).is_ok_and(|earlier| earlier.now.records > heads.now.records) {
        let said = format!("the export in {} has more records than this node", dir.display());
        return Err(Failure::refused(said).advise("keep it, and export to another directory"));
    }
    write_all(context, dir, &heads, async |number| segment(number)).await
}

async fn write_all(
    context: &Context,
    dir: &Path,
    heads: &AuditHeads,
    segment: impl AsyncFn(u64) -> Done<Vec<u8>>,
) -> Done {
    let segments = dir.join("segments");
    fs::create_dir_all(&segments).or_fail(segments.display())?;
    // The last records of a stopped node may never have been committed. The cluster then has others in their place.
    let unconfirmed = read_heads(&dir.join(HEADS)).ok().filter(|earlier| earlier.unconfirmed);
    let committed = unconfirmed.map_or(u64::MAX, |it| {
        it.signed.iter().map(|head| head.records).max().unwrap_or(0)
    });
    let mut exported = Exported {
        records: heads.now.records,
        segments_fetched: 0,
        segments_kept: 0,
        head: heads.now.head.clone(),
        unconfirmed: heads.unconfirmed,
    };
    let numbers = heads.first_seq / RECORDS_PER_SEGMENT..heads.now.records.div_ceil(RECORDS_PER_SEGMENT);
    for number in numbers.clone() {
        if number < committed / RECORDS_PER_SEGMENT && is_whole(&segment_file(dir, number)) {
            exported.segments_kept += 1;
            continue;
        }
        write(&segment_file(dir, number), &segment(number).await?)?;
        exported.segments_fetched += 1;
        if exported.segments_fetched.is_multiple_of(100) {
            say_aside(format!("fetched segment {number} of {}", numbers.end));
        }
    }
    write(&dir.join(HEADS), json(heads).as_bytes())?;
    context.format.show(&exported, |exported| {
        format!(
            "Exported {} to {} ({} fetched, {} already there).\nhead {}\n\
             Verify it: quorate audit verify --dir {}",
            counted(exported.records, "record"),
            dir.display(),
            counted(exported.segments_fetched, "segment"),
            exported.segments_kept,
            exported.head,
            dir.display(),
        )
    });
    Ok(())
}

/// The file of a segment in an export.
fn segment_file(dir: &Path, number: u64) -> PathBuf {
    dir.join("segments").join(format!("{number:020}.segment"))
}

/// Reads the heads of an export.
///
/// # Errors
/// The file cannot be read, or has other content.
pub fn read_heads(file: &Path) -> Done<AuditHeads> {
    let text = fs::read(file).or_fail(file.display())?;
    serde_json::from_slice(&text).map_err(|error| unreadable(format_args!("{}: {error}", file.display())))
}

/// Reads a segment of an export; `None` if it is missing or damaged.
///
/// # Errors
/// The file exists but cannot be read.
pub fn read_segment(dir: &Path, number: u64) -> Done<Option<Segment>> {
    let file = segment_file(dir, number);
    match fs::read(&file) {
        Ok(bytes) => Ok(Segment::from_bytes(&bytes).ok()),
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
        Err(error) => Err(Failure::system(file.display(), error)),
    }
}

/// The first record that the retention rule kept when it last deleted any, if the export has a record of that.
pub(super) fn last_pruned_to(dir: &Path, kept: Range<u64>) -> Done<Option<u64>> {
    for number in (kept.start / RECORDS_PER_SEGMENT..kept.end.div_ceil(RECORDS_PER_SEGMENT)).rev() {
        let segment = read_segment(dir, number)?.ok_or_else(|| unreadable("a segment is missing"))?;
        for record in segment.records().iter().rev() {
            let record = AuditRecord::from_bytes(record).map_err(unreadable)?;
            if let (Entry::AuditPruned { first_seq, .. }, true) = (record.entry, kept.contains(&record.seq)) {
                return Ok(Some(first_seq));
            }
        }
    }
    Ok(None)
}

/// The failure for files that are not a valid export.
pub fn unreadable(why: impl std::fmt::Display) -> Failure {
    Failure::refused(format!("this is not an audit export: {why}"))
}

/// Closed segments never change; the one that was open at the last export may have.
fn is_whole(file: &Path) -> bool {
    let segment = fs::read(file).ok().and_then(|bytes| Segment::from_bytes(&bytes).ok());
    segment.is_some_and(|segment| segment.records().len() as u64 == RECORDS_PER_SEGMENT)
}

async fn fetch(api: &Api, number: u64) -> Done<Vec<u8>> {
    let segment = api.ask(endpoints::AUDIT_SEGMENT, &[&number.to_string()]).await?;
    data_encoding::BASE64
        .decode(segment.content.as_bytes())
        .or_fail(format_args!("cannot read segment {number}"))
}

/// Writes the whole file or nothing.
fn write(path: &Path, bytes: &[u8]) -> Done {
    let unfinished = path.with_extension("tmp");
    let written = fs::write(&unfinished, bytes).and_then(|()| fs::rename(&unfinished, path));
    written.or_fail(path.display())
}
