//! When a follower is told of a commit.
//!
//! After each commit, openraft sends every follower an empty AppendEntries. That doubles the exchanges, and the next
//! entry waits behind it although it would tell the same. So after routine entries the notice is put off for a moment,
//! and dropped if another request comes first. The node that has proposed them learns of the commit with their outcome.
//!
//! Only the answer that the follower has just given is repeated to the engine. Linearizable reads never get it, because
//! the engine confirms each of them with new clients.

use std::time::Duration;

use quorate_storage::LogId;
use tokio::time::Instant;

use crate::limits;

/// Routine entries that a follower has acknowledged in its last answer.
pub struct Acknowledgement {
    pub last: Option<LogId>,
    /// What it was told to be committed along with them.
    pub commit: Option<LogId>,
    pub at: Instant,
}

impl Acknowledgement {
    /// Whether an empty request with these positions is a mere notice of a commit, and not a heartbeat.
    pub fn covers(&self, prev: Option<LogId>, commit: Option<LogId>) -> bool {
        prev == self.last && commit > self.commit && self.at.elapsed() <= Duration::from_millis(limits::NOTICE_MS)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn id(index: u64) -> Option<LogId> {
        Some(LogId {
            term: 1,
            node: 1,
            index,
        })
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_prompt_notice_of_a_new_commit_is_put_off() {
        let acknowledged = Acknowledgement {
            last: id(5),
            commit: id(4),
            at: Instant::now(),
        };
        assert!(acknowledged.covers(id(5), id(5)));
        assert!(!acknowledged.covers(id(5), id(4)));
        assert!(!acknowledged.covers(id(6), id(5)));
        tokio::time::advance(Duration::from_millis(limits::HEARTBEAT_MS)).await;
        assert!(!acknowledged.covers(id(5), id(5)));
    }
}
