//! How long this node waits for the election in which it has voted.
//!
//! An election is a chain of flushes: the candidate's vote, the voters' votes, and the result on both. A node that
//! started the next election before this chain could end would keep any leader from being elected. So the wait includes
//! the measured time of those flushes, and doubles after each election without a result, for costs that no one measures.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::limits;
use crate::shared::Shared;
use crate::types::stored_vote;

/// The last election in which this node has voted, until it has a result.
#[derive(Default)]
pub struct Elections(Mutex<Option<Election>>);

#[derive(Clone, Copy)]
struct Election {
    term: u64,
    voted: Instant,
    /// How many elections directly before it had no result.
    failures: u32,
}

/// Records that this node votes now, for itself or another.
pub fn note_vote(shared: &Shared, term: u64) {
    let failures = undecided(shared).map_or(0, |last| last.failures + u32::from(term > last.term));
    *shared.elections.0.lock() = Some(Election {
        term,
        voted: Instant::now(),
        failures,
    });
}

/// When this node may give up the election in which it has voted; none if there is a result.
pub fn awaited_until(shared: &Shared) -> Option<Instant> {
    let election = undecided(shared)?;
    Some(election.voted + grown(usual_time(shared), election.failures))
}

/// Whether that election has not had its usual time yet. This time does not grow, so a node whose elections keep failing
/// leaves others their turn.
pub fn is_under_way(shared: &Shared) -> bool {
    undecided(shared).is_some_and(|election| election.voted.elapsed() < usual_time(shared))
}

fn undecided(shared: &Shared) -> Option<Election> {
    let vote = shared.metrics(|metrics| stored_vote(&metrics.vote));
    let mut election = shared.elections.0.lock();
    election.take_if(|election| vote.committed && vote.term >= election.term);
    *election
}

fn usual_time(shared: &Shared) -> Duration {
    shared.timers().answer(shared.peers.farthest()) + limits::ELECTION_FLUSHES * shared.longest_flush()
}

fn grown(usual: Duration, failures: u32) -> Duration {
    let doubled = usual.saturating_mul(2_u32.saturating_pow(failures));
    doubled.min(limits::ELECTION_WAIT_MAX).max(usual)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_wait_doubles_up_to_a_limit_but_is_never_shorter_than_an_election() {
        let waits = [0, 1, 2, u32::MAX].map(|failures| grown(Duration::from_millis(150), failures).as_millis());
        assert_eq!(waits, [150, 300, 600, limits::ELECTION_WAIT_MAX.as_millis()]);
        let slow = 2 * limits::ELECTION_WAIT_MAX;
        assert_eq!(grown(slow, 3), slow);
    }
}
