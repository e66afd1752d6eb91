//! Runs file operations that may never return, as on a hung network share.
//!
//! Each gets a thread of its own, because a runtime would wait for its blocking threads when the node stops.

use std::sync::Arc;
use std::time::Duration;

use quorate_message::{Message, msg};
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout};

use crate::limits::{ABANDON, ABANDONED_THREADS, CHECK, LISTING, PLACE_RETRY};
use crate::{BackupPlace, Schedule, files};

/// The operations at one place.
pub(crate) struct Worker<'a> {
    schedule: &'a Schedule,
    place: &'a BackupPlace,
    /// Each thread holds a reference.
    threads: Arc<()>,
}

impl<'a> Worker<'a> {
    pub fn new(schedule: &'a Schedule, place: &'a BackupPlace) -> Self {
        let threads = Arc::default();
        Self {
            schedule,
            place,
            threads,
        }
    }

    /// None if the place answers, and otherwise when to look again.
    pub async fn look(&self) -> Option<Instant> {
        let is_reachable = self.run(LISTING, files::is_reachable).await.unwrap_or(false);
        (!is_reachable).then(|| Instant::now() + PLACE_RETRY)
    }

    /// After the `deadline` the backup counts as failed, but the work may still finish. It is abandoned much later, or
    /// as soon as another place is chosen.
    pub async fn run<T: Send + 'static>(
        &self,
        deadline: Duration,
        work: impl FnOnce(&BackupPlace) -> T + Send + 'static,
    ) -> Result<T, Message> {
        let (sender, mut result) = oneshot::channel();
        let (place, counted) = (self.place.clone(), self.threads.clone());
        let thread = std::thread::Builder::new().name("backup".to_owned()).spawn(move || {
            let _ = sender.send(work(&place));
            drop(counted);
        });
        thread.map_err(Message::verbatim)?;
        let silent = || msg::with_detail(Message::verbatim(self.place), msg::server_silent(deadline.as_secs()));
        let (began, mut is_late) = (Instant::now(), false);
        loop {
            if let Ok(ended) = timeout(CHECK, &mut result).await {
                return ended.map_err(|_| msg::job_stopped());
            }
            let may_abandon = began.elapsed() > ABANDON && Arc::strong_count(&self.threads) <= ABANDONED_THREADS;
            if may_abandon || self.schedule.place().as_ref() != Some(self.place) {
                return Err(silent());
            }
            if !is_late && began.elapsed() > deadline {
                is_late = true;
                self.schedule.note_failure(self.place, silent());
            }
        }
    }
}
