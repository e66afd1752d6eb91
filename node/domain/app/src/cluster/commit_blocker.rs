//! Why a node cannot get anything into the log. Timeouts and full queues are only its symptoms.

use crate::ports::CommitStatus;

/// What keeps every login and change at this node from being committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum CommitBlocker {
    /// This node's disk is full.
    #[error("this node's disk is full")]
    DiskFull,
    /// This node has space, but too few of the voters do.
    #[error("the disks of too many other nodes are full")]
    OtherDisksFull,
    /// This node reaches no quorum, or not well enough to commit.
    #[error("this node reaches no quorum")]
    NoQuorum,
}

impl CommitBlocker {
    /// The cause, if there is one.
    #[must_use]
    pub fn of(status: &CommitStatus) -> Option<Self> {
        let causes = [
            (status.disk.short, Self::DiskFull),
            (status.disk.majority_short, Self::OtherDisksFull),
            (!status.can_commit(), Self::NoQuorum),
        ];
        causes.into_iter().find_map(|(holds, cause)| holds.then_some(cause))
    }
}
