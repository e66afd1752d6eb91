//! Fewer, larger requests to a follower that the majority does not need.
//!
//! While logins follow each other closely, the same followers are the first to acknowledge them, and the others only
//! confirm what is already committed. An exchange and a flush cost nearly the same however much they carry, so such a
//! follower gets its next routine entries only after a short rest, together.
//!
//! Nothing has to notice when it is needed again: its answer then comes before the commit, and it gets no rest.
//!
//! Caveats: when a faster follower falls silent, the logins under way wait for two rests at most. So does a login that
//! needs the newest state at the resting follower, for a challenge or for reply rules.

use std::time::Duration;

use quorate_storage::LogId;
use tokio::time::{Instant, sleep_until};

use crate::limits;

/// Until when a follower rests, if it does.
#[derive(Default)]
pub struct Rest(Option<Instant>);

impl Rest {
    /// Notes that the follower has acknowledged the entries up to `last`, and what was committed without that.
    pub fn acknowledged(&mut self, last: Option<LogId>, committed: Option<LogId>) {
        self.0 = (committed >= last).then(|| Instant::now() + Duration::from_millis(limits::FOLLOWER_REST_MS));
    }

    pub async fn wait(&self) {
        if let Some(until) = self.0.filter(|until| *until > Instant::now()) {
            sleep_until(until).await;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_follower_rests_only_while_others_commit_without_it() {
        let id = |index| {
            Some(LogId {
                index,
                ..LogId::default()
            })
        };
        let mut rest = Rest::default();
        for (committed, rest_ms) in [(4, 0), (5, limits::FOLLOWER_REST_MS), (4, 0)] {
            let begun = Instant::now();
            rest.acknowledged(id(5), id(committed));
            rest.wait().await;
            assert_eq!(begun.elapsed(), Duration::from_millis(rest_ms));
        }
    }
}
