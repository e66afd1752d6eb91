//! Finds the subjects of the rule `enrolment_deadline`. That reads every user, so only the leader does it, and a new
//! leader reports them again.

use std::sync::Arc;
use std::time::Duration;

use quorate_app::jobs;
use quorate_message::Message;
use quorate_raft::{Raft, Role};
use tokio::sync::watch;
use tokio::time::Instant;

use crate::report::Process;

/// Soon enough for an administrator who has set a date and is watching the console.
const MIN_PAUSE: Duration = Duration::from_secs(2);

/// A search that has waited for a busy machine must not delay the next one for long.
const MAX_PAUSE: Duration = Duration::from_secs(15);

/// Between these, the searches take a hundredth of one processor.
const PAUSE_PER_SEARCH_TIME: u32 = 100;

pub(super) type Subjects = Vec<(String, Message)>;

/// Keeps the subjects current. Never returns.
pub(super) async fn keep(process: Arc<Process>, raft: Raft, current: watch::Sender<Subjects>) {
    loop {
        let (started, leads) = (Instant::now(), raft.role() == Role::Leader);
        if !leads {
            current.send_replace(Vec::new());
        } else if let Ok(subjects) = process.outside.administrator.bulk.deadline_alerts().await {
            current.send_replace(subjects);
        }
        jobs::pause((started.elapsed() * PAUSE_PER_SEARCH_TIME).clamp(MIN_PAUSE, MAX_PAUSE)).await;
    }
}
