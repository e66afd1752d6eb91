//! Backups of the running node: on request, and on a schedule into a directory or an S3 bucket.
//! [`format`](mod@format) writes and reads their bytes.
//!
//! A backup is written from an immutable snapshot of the state, so logins never wait for it. Each node takes backups of
//! its own, unless they are turned off. Only one that was read back counts: old ones are deleted after that, and after
//! a start the newest is read again.
//!
//! Caveat: without a quorum there is no scheduled backup, so that old data never displaces a newer backup.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod credentials;
mod files;
pub mod format;
pub mod limits;
mod place;
mod s3;
mod settings;
mod signature;
mod worker;

use std::io::{self, Write};
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_alerts::Fact;
use quorate_api::{BackupStatus, CodedMessage};
use quorate_app::nodes::{Backups, ServiceKind};
use quorate_app::{Administrator, Clock as _, Replica, jobs};
use quorate_member::{SystemClock, random};
use quorate_message::{Message, msg};
use quorate_replica::Published;
use quorate_seal::KeyRing;
use tokio::time::Instant;

use self::limits::{CHECK, FIRST_DELAY, LISTING, QUORUM_POLL, RETRY_DELAY, TRANSFER};
use self::place::Reserve;
pub use self::settings::{BackupPlace, Bucket, BucketKey, Endpoint, Settings};
use self::worker::Worker;

/// What backups are made from.
pub struct Source {
    published: Arc<Published>,
    keys: Arc<KeyRing>,
}

impl Source {
    pub fn new(published: Arc<Published>, keys: Arc<KeyRing>) -> Arc<Source> {
        Arc::new(Source { published, keys })
    }

    /// Writes the current state. See [`format::BackupMetadata::is_unconfirmed`].
    ///
    /// # Errors
    /// Those of writing to `to`.
    pub fn write(&self, to: impl Write, is_unconfirmed: bool) -> io::Result<()> {
        let view = self.published.view();
        let index = view.applied.map_or(0, |at| at.index);
        format::write(&view.state, index, is_unconfirmed, &self.keys, random(), to)
    }
}

/// The newest verified backup.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct TakenBackup {
    at_ms: u64,
    bytes: u64,
}

/// The newest backup, and how the last attempt ended.
#[derive(Debug, Clone, Default)]
struct Standing {
    /// The place that `last` and `failed` are about.
    place: Option<BackupPlace>,
    last: Option<TakenBackup>,
    failed: Option<Message>,
    failures: u64,
    /// Whether `failures` includes the current attempt, which can pass a deadline and then fail as well.
    is_counted: bool,
    /// When the last attempt ended, in ms since 1970. `None` before the first, unless an older backup was found at
    /// startup.
    ended_ms: Option<u64>,
}

impl Standing {
    /// What happened at one place says nothing about another.
    fn move_to(&mut self, place: &BackupPlace) {
        if self.place.as_ref() != Some(place) {
            (self.place, self.last, self.failed, self.ended_ms) = (Some(place.clone()), None, None, None);
        }
    }
}

/// Returns the current settings; `None` while backups are turned off.
pub type CurrentSettings = Arc<dyn Fn() -> Option<Settings> + Send + Sync>;

/// The scheduled backups of a node.
pub struct Schedule {
    settings: CurrentSettings,
    source: Arc<Source>,
    administrator: Arc<Administrator>,
    replica: Arc<dyn Replica>,
    standing: Mutex<Standing>,
}

impl Schedule {
    pub fn new(
        settings: CurrentSettings,
        source: Arc<Source>,
        administrator: Arc<Administrator>,
        replica: Arc<dyn Replica>,
    ) -> Arc<Schedule> {
        Arc::new(Schedule {
            settings,
            source,
            administrator,
            replica,
            standing: Mutex::default(),
        })
    }

    /// Never returns.
    pub async fn run(self: Arc<Self>) {
        while self.replica.barrier(Instant::now() + QUORUM_POLL).await.is_err() {
            jobs::fail(msg::job_waits_for_cluster());
            jobs::pause(QUORUM_POLL).await;
        }
        loop {
            match (self.settings)() {
                Some(settings) => self.follow(&settings).await,
                None => jobs::pause(CHECK).await,
            }
        }
    }

    /// Takes backups until the settings change. A backup that is being written is finished first, if its place stays.
    async fn follow(&self, settings: &Settings) {
        self.standing.lock().move_to(&settings.place);
        let (worker, mut not_before) = (Worker::new(self, &settings.place), Instant::now());
        if self.find_newest(&worker, settings).await.is_none() {
            tracing::warn!(place = %settings.place, "no backup of this node has been verified yet");
            if settings.is_default {
                not_before += FIRST_DELAY;
            }
        }
        // When to look again at a place that did not answer. Unlike an attempt, that leaves no audit record.
        let mut look_again = None;
        let is_current = || (self.settings)().as_ref() == Some(settings);
        while is_current() {
            let is_time = Instant::now() >= not_before;
            if self.is_due(settings) && (is_time || look_again.is_some_and(|at| Instant::now() >= at)) {
                self.standing.lock().is_counted = false;
                look_again = worker.look().await;
                if (is_time || look_again.is_none())
                    && is_current()
                    && let Err(why) = self.attempt(&worker, settings).await
                    && is_current()
                {
                    self.note_failure(&settings.place, why);
                    not_before = Instant::now() + RETRY_DELAY;
                    if look_again.is_none() {
                        look_again = worker.look().await;
                    }
                }
            }
            if let Some(why) = &self.standing.lock().failed {
                jobs::fail(why.clone());
                if let BackupPlace::Bucket(bucket) = &settings.place {
                    let at = look_again.unwrap_or(not_before).min(not_before);
                    jobs::plan(ServiceKind::BackupStorage, &bucket.endpoint.authority(), at);
                }
            }
            jobs::pause(CHECK).await;
        }
    }

    /// The good backup that is already there.
    async fn find_newest(&self, worker: &Worker<'_>, settings: &Settings) -> Option<TakenBackup> {
        worker.run(LISTING, files::is_reachable).await.ok()?;
        let (node, source) = (settings.node.clone(), self.source.clone());
        let found = worker.run(TRANSFER, move |place| files::newest(place, &node, &source));
        let found = found.await.ok()?;
        let last = found
            .inspect_err(|error| tracing::warn!(%error, "cannot verify the newest backup"))
            .ok()??;
        let mut standing = self.standing.lock();
        (standing.last, standing.ended_ms) = (Some(last), Some(last.at_ms));
        Some(last)
    }

    fn note_failure(&self, place: &BackupPlace, why: Message) {
        tracing::error!(why = &*why, %place, "backup failed; retrying");
        jobs::fail(why.clone());
        let mut standing = self.standing.lock();
        standing.failed = Some(why);
        standing.failures += u64::from(!standing.is_counted);
        standing.is_counted = true;
        standing.ended_ms = Some(SystemClock.now_ms());
    }

    fn is_due(&self, settings: &Settings) -> bool {
        let (standing, every_ms) = (self.standing.lock(), u64::from(settings.every_hours) * 3_600_000);
        let is_old = |last: TakenBackup| left_ms(last.at_ms, every_ms, SystemClock.now_ms()).is_none();
        standing.failed.is_some() || standing.last.is_none_or(is_old)
    }

    async fn attempt(&self, worker: &Worker<'_>, settings: &Settings) -> Result<(), Message> {
        let permitted = self.administrator.cluster.permit_backup(None).await;
        permitted.map_err(|error| error.job_failure())?;
        let (place, at_ms) = (&settings.place, SystemClock.now_ms());
        let (node, source, reserve) = (settings.node.clone(), self.source.clone(), Reserve::of(settings));
        let written = worker.run(TRANSFER, move |place| {
            files::write(place, &node, at_ms, &source, &reserve)
        });
        let bytes = written.await??;
        // The new backup is complete and valid, whether or not old ones can be deleted.
        if let Err(error) = remove_old(worker, settings, at_ms).await {
            tracing::warn!(%error, %place, "cannot delete old backups");
        }
        tracing::info!(bytes, %place, "backup written and verified");
        let mut standing = self.standing.lock();
        standing.last = Some(TakenBackup { at_ms, bytes });
        standing.ended_ms = Some(at_ms);
        standing.failed = None;
        Ok(())
    }

    /// Where backups are stored; `None` while they are turned off, as for the report and the status.
    pub fn place(&self) -> Option<BackupPlace> {
        Some((self.settings)()?.place)
    }

    pub fn is_enabled(&self) -> bool {
        (self.settings)().is_some()
    }

    fn current(&self) -> Option<(Settings, Standing)> {
        let (settings, mut standing) = ((self.settings)()?, self.standing.lock().clone());
        standing.move_to(&settings.place);
        Some((settings, standing))
    }

    /// For the console.
    pub fn report(&self) -> Option<Backups> {
        let (settings, standing) = self.current()?;
        Some(Backups {
            directory: settings.place.to_string(),
            every_hours: settings.every_hours,
            keep: settings.keep,
            last: standing.last.map(|last| (last.at_ms, last.bytes)),
            failed: standing.failed.as_deref().map(str::to_owned),
            failed_message: standing.failed,
        })
    }

    /// For `quorate status`.
    pub fn status(&self) -> Option<BackupStatus> {
        let (settings, standing) = self.current()?;
        Some(BackupStatus {
            directory: settings.place.to_string(),
            last_ms: standing.last.map(|last| last.at_ms),
            last_bytes: standing.last.map(|last| last.bytes),
            failed: standing.failed.as_deref().map(str::to_owned),
            failed_message: standing.failed.as_ref().and_then(CodedMessage::of),
        })
    }

    /// How many scheduled backups have failed since this node started.
    pub fn failures(&self) -> u64 {
        self.standing.lock().failures
    }

    /// The result of the last attempt, and when it ended, in ms since 1970.
    pub fn fact(&self) -> Option<(u64, Fact)> {
        let standing = self.standing.lock();
        // Turning backups off ends an alert about a failed one.
        let failed = standing.failed.clone().filter(|_| self.is_enabled());
        // A later time than now comes from a clock that was ahead.
        Some((standing.ended_ms?.min(SystemClock.now_ms()), Fact::Backup { failed }))
    }
}

/// In two steps, so that an abandoned thread that wakes up cannot choose backups that were written since.
async fn remove_old(worker: &Worker<'_>, settings: &Settings, at_ms: u64) -> Result<(), Message> {
    let (node, keep) = (settings.node.clone(), settings.keep as usize);
    let old = worker.run(LISTING, move |place| files::old(place, &node, at_ms, keep));
    let old = old.await?.map_err(Message::verbatim)?;
    let removed = worker.run(TRANSFER, move |place| {
        old.iter().try_for_each(|name| place::remove(place, name))
    });
    removed.await?.map_err(Message::verbatim)
}

/// Time until the next backup; `None` if it is due. A backup with a time in the future has an unknown age, so the next
/// one is due at once.
fn left_ms(last_ms: u64, every_ms: u64, now_ms: u64) -> Option<u64> {
    let age_ms = now_ms.checked_sub(last_ms)?;
    every_ms.checked_sub(age_ms).filter(|left_ms| *left_ms > 0)
}

#[cfg(test)]
mod tests {
    use super::left_ms;

    #[test]
    fn a_backup_from_the_future_holds_up_no_other() {
        assert_eq!(left_ms(100, 50, 120), Some(30));
        assert_eq!(left_ms(100, 50, 150), None);
        assert_eq!(left_ms(100, 50, 99), None);
    }
}
