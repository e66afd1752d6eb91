//! Scheduled synchronisation of directories. The leader runs it. A new leader synchronises every directory again, which
//! is harmless: users that have not changed stay as they are. It also completes the names of groups that an earlier
//! release stored, and looks up the configured names between synchronisations.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_app::{Administrator, SyncOrder, jobs};
use quorate_core::{Directory, DirectoryId, Level, Revision};
use quorate_message::{Message, msg};
use tokio::time::{Instant, sleep};

/// How often to check whether a synchronisation is due.
const POLL_INTERVAL: Duration = Duration::from_secs(10);

/// How often to check, in between, whether group settings have changed. An administrator is waiting for the result.
const GROUPS_POLL_INTERVAL: Duration = Duration::from_secs(1);

/// How often the configured names are looked up. An exempt service account that has moved does not work until then.
const NAMES_INTERVAL: Duration = Duration::from_secs(60);

/// Thousands of names keep a directory busy for seconds. The next lookup waits this many times as long as one took.
const NAMES_FACTOR: u32 = 100;

/// The longest such wait, because a lookup is also slow during an outage.
const NAMES_INTERVAL_MAX: Duration = Duration::from_secs(600);

/// How long the default schedule waits after a change of the settings, so that an operator can test and preview first.
const PREVIEW_TIME: Duration = Duration::from_secs(300);

/// How soon a failed synchronisation is repeated: with the poll, within a minute of the directory's repair.
const RETRY: Duration = Duration::from_secs(45);

/// One that fails late waits this many times as long as it took, so that it does not keep the directory busy.
const RETRY_FACTOR: u32 = 10;

/// When each directory is synchronised next, as long as its settings have this revision.
type Schedule = BTreeMap<DirectoryId, (Revision, Instant)>;

/// Why the last synchronisation of a directory failed, with its name.
type Failures = BTreeMap<DirectoryId, Message>;

/// Never returns.
pub async fn synchronise(is_leader: impl Fn() -> bool, administrator: Arc<Administrator>) {
    let mut failures = Failures::new();
    let (mut schedule, mut are_groups_folded) = (Schedule::new(), false);
    let mut names_due = Instant::now() + NAMES_INTERVAL;
    loop {
        if let Some(all) = failures.values().cloned().reduce(msg::several_failures) {
            jobs::fail(all);
        }
        jobs::idle(pause(&administrator, &schedule)).await;
        if !is_leader() {
            schedule.clear();
            failures.clear();
            continue;
        }
        if names_due <= Instant::now() {
            let began = Instant::now();
            administrator.directories.follow_names().await;
            names_due = Instant::now() + (NAMES_FACTOR * began.elapsed()).clamp(NAMES_INTERVAL, NAMES_INTERVAL_MAX);
        }
        let state = administrator.state();
        if !are_groups_folded && state.level() >= Level::THIRD {
            are_groups_folded = administrator.directories.fold_groups().await.is_ok();
        }
        let is_scheduled = |it: &Arc<Directory>| it.enabled && administrator.directories.sync_interval(it).is_some();
        failures.retain(|id, _| state.directory(*id).is_some_and(is_scheduled));
        for directory in state.directories().filter(|directory| directory.enabled) {
            let Some(interval) = administrator.directories.sync_interval(directory) else {
                continue;
            };
            let next = next_time(&mut schedule, directory);
            if *next <= Instant::now() {
                let began = Instant::now();
                synchronise_directory(&administrator, directory, &mut failures).await;
                *next = began
                    + match failures.contains_key(&directory.id) {
                        true => RETRY.max(RETRY_FACTOR * began.elapsed()).min(interval),
                        false => interval,
                    };
            }
        }
    }
}

/// Waits until the next check, or until a directory with new group settings has to be scheduled.
async fn pause(administrator: &Administrator, schedule: &Schedule) {
    let until = Instant::now() + POLL_INTERVAL;
    let is_waiting = |directory: &Arc<Directory>| {
        is_urgent(directory)
            && schedule
                .get(&directory.id)
                .is_none_or(|next| next.0 != directory.revision)
            && administrator.directories.sync_interval(directory).is_some()
    };
    loop {
        sleep(GROUPS_POLL_INTERVAL).await;
        if Instant::now() >= until || administrator.state().directories().any(is_waiting) {
            return;
        }
    }
}

/// Rules and previews rely on the stored groups. The first synchronisation, and one that may find other users, still
/// wait for the operator's preview.
fn is_urgent(directory: &Directory) -> bool {
    let keeps_users = directory.group_changes.is_some_and(|changes| !changes.changes_users);
    directory.enabled && directory.has_outdated_groups() && directory.synced_ms.is_some() && keeps_users
}

fn next_time<'a>(schedule: &'a mut Schedule, directory: &Directory) -> &'a mut Instant {
    let wait = if directory.has_default_schedule && !is_urgent(directory) {
        PREVIEW_TIME
    } else {
        Duration::ZERO
    };
    let first = (directory.revision, Instant::now() + wait);
    let next = schedule.entry(directory.id).or_insert(first);
    if next.0 != directory.revision {
        *next = first;
    }
    &mut next.1
}

async fn synchronise_directory(administrator: &Administrator, directory: &Directory, failures: &mut Failures) {
    let name = &directory.name;
    let result = administrator
        .directories
        .sync_directory(directory, SyncOrder::default())
        .await;
    failures.remove(&directory.id);
    match result {
        Ok(report) => tracing::info!(
            directory = %name, seen = report.seen, created = report.created, updated = report.updated,
            gone = report.gone,
            refused = report.refused_count, "directory synchronised"
        ),
        Err(error) => {
            let failure = msg::with_detail(Message::verbatim(name), error.job_failure());
            failures.insert(directory.id, failure);
            tracing::warn!(directory = %name, %error, "cannot synchronise a directory; retrying")
        }
    }
}
