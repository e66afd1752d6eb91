//! The files of scheduled backups: `quorate-2026-01-31T02-00-00Z-NODE.backup`. Several nodes may share a place; each
//! handles only its own files.

use std::io;

use quorate_alerts::rfc3339;
use quorate_message::{Message, msg};

use crate::format::{self, BackupError, BackupMetadata};
use crate::place::{self, Reserve};
use crate::settings::BackupPlace;
use crate::{Source, TakenBackup};

const PREFIX: &str = "quorate-";
const SUFFIX: &str = ".backup";

/// Length of the time in a file name.
const TIME: usize = "2026-01-31T02-00-00Z".len();

/// Writes a backup, reads it back to verify it, and returns its size in bytes.
///
/// # Errors
/// A message for operators. A backup that fails verification is deleted, or it would push a good one out.
pub fn write(place: &BackupPlace, node: &str, at_ms: u64, source: &Source, reserve: &Reserve) -> Result<u64, Message> {
    let name = name(node, at_ms);
    let address = place::address(place, &name);
    place::store(place, &name, source, reserve).map_err(|error| {
        let cause = error.downcast::<Message>().unwrap_or_else(Message::verbatim);
        msg::backup_not_created(&address, cause)
    })?;
    verify(place, &name, source).map(|(_, bytes)| bytes).map_err(|error| {
        let _ = place::remove(place, &name);
        msg::backup_not_verified(&address, error)
    })
}

fn verify(place: &BackupPlace, name: &str, source: &Source) -> Result<(BackupMetadata, u64), BackupError> {
    let (content, bytes) = place::open(place, name).map_err(BackupError::Io)?;
    Ok((format::check(&source.keys, content)?, bytes))
}

/// The names of all but the newest `keep` backups, and of unfinished files left by a crash. The backup of `at_ms`, which
/// was just written, always stays; those with a later time were made while the clock was ahead, and count as the oldest.
///
/// # Errors
/// Those of the place.
pub fn old(place: &BackupPlace, node: &str, at_ms: u64, keep: usize) -> io::Result<Vec<String>> {
    let mut names = own(place, node, SUFFIX)?;
    let written = name(node, at_ms);
    names.sort_by_key(|name| *name <= written);
    names.truncate(names.len().saturating_sub(keep.max(1)));
    names.extend(own(place, node, ".backup.tmp")?);
    Ok(names)
}

/// The newest backup of this node, unless there is none, or it is that of a former cluster.
///
/// # Errors
/// It cannot be read, or fails verification.
pub fn newest(place: &BackupPlace, node: &str, source: &Source) -> Result<Option<TakenBackup>, BackupError> {
    let Some(name) = own(place, node, SUFFIX).map_err(BackupError::Io)?.pop() else {
        return Ok(None);
    };
    let (BackupMetadata { cluster, at_ms, .. }, bytes) = verify(place, &name, source)?;
    let state = source.published.state();
    let is_ours = state.cluster().is_some_and(|ours| ours.id == cluster);
    Ok(is_ours.then_some(TakenBackup { at_ms, bytes }))
}

/// Whether the place answers.
pub fn is_reachable(place: &BackupPlace) -> bool {
    place::names(place, PREFIX).is_ok()
}

/// The addresses of the scheduled backups of all nodes, the oldest first.
///
/// # Errors
/// Those of the place.
pub fn list(place: &BackupPlace) -> io::Result<Vec<String>> {
    let names = place::names(place, PREFIX)?;
    let finished = names.iter().filter(|name| name.ends_with(SUFFIX));
    Ok(finished.map(|name| place::address(place, name)).collect())
}

fn name(node: &str, at_ms: u64) -> String {
    let time = rfc3339(at_ms).unwrap_or_default().replace(':', "-");
    let to_the_second = time.split('.').next().unwrap_or_default();
    format!("{PREFIX}{to_the_second}Z-{node}{SUFFIX}")
}

/// This node's files with this suffix, the oldest first.
fn own(place: &BackupPlace, node: &str, suffix: &str) -> io::Result<Vec<String>> {
    let is_own = |name: &str| {
        let rest = name.strip_prefix(PREFIX).and_then(|rest| rest.get(TIME..));
        rest.and_then(|rest| rest.strip_prefix('-')?.strip_suffix(suffix)) == Some(node)
    };
    let mut names = place::names(place, PREFIX)?;
    names.retain(|name| is_own(name));
    Ok(names)
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOUR_MS: u64 = 3_600_000;

    #[test]
    fn the_backup_that_was_just_written_stays_whatever_the_clock_said_before() {
        let directory = tempfile::tempdir().unwrap();
        let now_ms = 1_800_000_000_000;
        let [old, now, ahead, far_ahead] = [now_ms - HOUR_MS, now_ms, now_ms + HOUR_MS, now_ms + 9_000 * HOUR_MS];
        for at_ms in [old, now, ahead, far_ahead] {
            std::fs::write(directory.path().join(name("a", at_ms)), "").unwrap();
        }
        let place = BackupPlace::Directory(directory.path().into());
        let removed = |keep| super::old(&place, "a", now, keep).unwrap();
        let path = |at_ms| name("a", at_ms);
        assert_eq!(removed(3), [path(ahead)]);
        assert_eq!(removed(2), [path(ahead), path(far_ahead)]);
        assert_eq!(removed(1), [path(ahead), path(far_ahead), path(old)]);
    }
}
