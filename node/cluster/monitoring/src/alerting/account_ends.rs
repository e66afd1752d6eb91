//! Finds the subjects of the rule `accounts_ending`.

use std::sync::Arc;

use quorate_app::jobs;
use quorate_app::limits::ACCOUNT_END_POLL;
use quorate_message::Message;
use tokio::sync::watch;

use crate::report::Process;

pub(super) type Subjects = Vec<(String, Message)>;

/// Keeps the subjects current. It reads all users, for which the other rules must not wait.
pub(super) async fn keep(process: Arc<Process>, current: watch::Sender<Subjects>) {
    loop {
        // The first pause leaves time to elect the leader, which sends these alerts.
        jobs::pause(ACCOUNT_END_POLL).await;
        let users = process.outside.administrator.users.clone();
        if let Ok(subjects) = tokio::task::spawn_blocking(move || users.upcoming_ends()).await {
            current.send_replace(subjects);
        }
    }
}
