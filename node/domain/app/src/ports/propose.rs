//! Proposing a command until its outcome is known: after a timeout it is unknown, not failed.

use quorate_core::Command;
use quorate_pacing::Backoff;
use tokio::time::{Instant, sleep_until};

use crate::limits;
use crate::ports::{ProposeError, Proposed, Replica};

/// Proposes the same command repeatedly until its outcome is known or the deadline passes. This is safe because every
/// command has a fingerprint or request ID by which a repetition is recognised.
///
/// The outcome of a command that can revoke access is held back until no read lease hides it. That includes a refusal,
/// which may only mean that another request has just done the same.
///
/// # Errors
/// [`ProposeError::Unknown`] if one of the attempts may have been committed; otherwise the last error.
pub async fn propose_until_known(
    replica: &dyn Replica,
    command: &Command,
    deadline: Instant,
) -> Result<Proposed, ProposeError> {
    let mut pause = limits::RETRY_PAUSE_MIN;
    let mut patience = limits::PROPOSE_FIRST_TRY + 3 * replica.round_trip();
    let mut may_be_committed = false;
    loop {
        let this_try = deadline.min(Instant::now() + patience);
        let error = match replica.propose(command, this_try).await {
            Ok(proposed) if command.can_revoke() => {
                let waited = replica.wait_for_lease_holders(Some(proposed.index), deadline).await;
                return waited.map(|()| proposed).map_err(|_| ProposeError::Unknown);
            }
            Ok(proposed) => return Ok(proposed),
            Err(error) => error,
        };
        if error == ProposeError::Unknown {
            may_be_committed = true;
            patience = Backoff::new(limits::PROPOSE_FIRST_TRY, limits::PROPOSE_LONGEST_TRY).after(patience);
        }
        let next_try = Instant::now() + pause;
        // Neither disk space nor a quorum that has long been lost returns within a deadline.
        if next_try >= deadline
            || error == ProposeError::DiskFull
            || (error == ProposeError::NoLeader && replica.is_cut_off())
        {
            return Err(if may_be_committed { ProposeError::Unknown } else { error });
        }
        sleep_until(next_try).await;
        pause = Backoff::new(limits::RETRY_PAUSE_MIN, limits::RETRY_PAUSE_MAX).after(pause);
    }
}

/// Splits items into batches whose commands leave room for logins.
pub(crate) fn batches_by_size<T>(items: impl IntoIterator<Item = T>, size: impl Fn(&T) -> usize) -> Vec<Vec<T>> {
    let (mut all, mut batch, mut bytes) = (Vec::new(), Vec::new(), 0);
    for item in items {
        bytes += size(&item);
        batch.push(item);
        if bytes > limits::SYNC_BYTES_PER_COMMAND || batch.len() >= limits::ROWS_PER_COMMAND {
            all.push(std::mem::take(&mut batch));
            bytes = 0;
        }
    }
    all.extend((!batch.is_empty()).then_some(batch));
    all
}
