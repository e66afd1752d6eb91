//! Connections whose other side has not shown yet who it is.
//!
//! Anyone who reaches the port can begin a handshake, or connect as if to join, and then say nothing. Whoever belongs
//! here needs a few round trips and is gone again. So when the lobby is full, whoever has been in it the longest has to
//! leave.

use std::collections::VecDeque;

use tokio::task::AbortHandle;

use crate::limits;

/// The tasks that find out who has connected, the oldest first.
#[derive(Default)]
pub struct PendingHandshakes(VecDeque<AbortHandle>);

impl PendingHandshakes {
    /// Whether there are so many that others first have to show that they receive what is sent to their address.
    pub fn is_crowded(&mut self) -> bool {
        self.count() >= limits::VALIDATE_FROM
    }

    /// Adds the task of another connection. Returns whether the oldest one had to be ended for it.
    pub fn enter(&mut self, task: AbortHandle) -> bool {
        let is_full = self.count() >= limits::MAX_UNIDENTIFIED;
        self.0.push_back(task);
        let oldest = if is_full { self.0.pop_front() } else { None };
        oldest.inspect(AbortHandle::abort).is_some()
    }

    fn count(&mut self) -> usize {
        self.0.retain(|task| !task.is_finished());
        self.0.len()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn the_oldest_makes_room() {
        let mut lobby = PendingHandshakes::default();
        let mut tasks: VecDeque<_> = (0..=limits::MAX_UNIDENTIFIED)
            .map(|_| tokio::spawn(std::future::pending::<()>()))
            .collect();
        let closed = tasks.iter().filter(|task| lobby.enter(task.abort_handle())).count();
        assert!(lobby.is_crowded());
        assert_eq!(closed, 1);
        let oldest = tasks.pop_front().unwrap();
        assert!(oldest.await.unwrap_err().is_cancelled());
        assert!(tasks.iter().all(|task| !task.is_finished()));
    }

    #[tokio::test]
    async fn whoever_is_known_leaves() {
        let mut lobby = PendingHandshakes::default();
        for _ in 0..=limits::MAX_UNIDENTIFIED {
            let task = tokio::spawn(async {});
            assert!(!lobby.enter(task.abort_handle()));
            task.await.unwrap();
        }
        assert!(!lobby.is_crowded());
    }
}
