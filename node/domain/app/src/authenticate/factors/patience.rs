//! How long a login can wait for a phone: as long as the NAS waits for its reply, and not longer.
//!
//! A NAS that gets no reply takes the node for dead and sends everyone's logins elsewhere. So a login whose phone
//! stays silent ends in a reject, shortly before that. When it does, the client's settings say: its timeout, and its
//! tries. Many clients were never told. The defaults are therefore only a guess, which counts as long as the copies of
//! the request come as it says.

use std::time::Duration;

use quorate_core::ClientSettings;
use quorate_core::limits::QUESTION_MS;
use tokio::time::Instant;

use crate::limits;

/// The NAS that waits for a reply, as its listener sees it.
pub trait WaitingNas: Send + Sync {
    /// The longest time so far between two copies of the request, or since the last one.
    fn longest_gap(&self) -> Duration;

    /// When the latest copy of the request has arrived. None if its listener gets no copies.
    fn last_copy(&self) -> Option<Instant> {
        None
    }

    /// The login waits for a user and is answered by this time.
    fn hold_until(&self, until: Instant);

    /// The user's directory has accepted this part of the input as the password. The login can still fail.
    fn note_directory_password(&self, _password: &[u8]) {}
}

/// How long after the first request a login has to end, given the longest time without a copy of it.
pub(in crate::authenticate) fn patience(client: &ClientSettings, longest_gap: Duration) -> Duration {
    let usual = ClientSettings::default();
    let timeout = Duration::from_millis(client.retry_timeout_ms.into());
    let is_guess = client.retry_timeout_ms == usual.retry_timeout_ms && client.retry_tries == usual.retry_tries;
    let is_as_guessed = longest_gap <= timeout * 3 / 2;
    let waits = match is_guess && !is_as_guessed {
        true => limits::USUAL_PATIENCE,
        false => timeout * u32::from(client.retry_tries),
    };
    let waits = waits.min(Duration::from_millis(QUESTION_MS));
    // Leaves time for the verdict, and most of a short time to the user.
    waits - limits::PHONE_RESERVE.min(waits / 4)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn seconds(timeout_ms: u32, tries: u8, gap_s: u64) -> f32 {
        let client = ClientSettings {
            retry_timeout_ms: timeout_ms,
            retry_tries: tries,
            ..ClientSettings::default()
        };
        patience(&client, Duration::from_secs(gap_s)).as_secs_f32()
    }

    #[test]
    fn a_login_ends_shortly_before_the_nas_gives_up() {
        assert_eq!(seconds(20_000, 3, 20), 58.5);
        assert_eq!(seconds(60_000, 1, 58), 58.5, "without a single copy");
        assert_eq!(seconds(1_000, 4, 1), 3.0);
        assert_eq!(seconds(60_000, 10, 60), 118.5, "the question has expired");
        assert_eq!(seconds(u32::MAX, u8::MAX, 0), 118.5);
    }

    #[test]
    fn defaults_count_while_the_copies_confirm_them() {
        assert_eq!(seconds(3_000, 3, 3), 7.5);
        assert_eq!(seconds(3_000, 3, 5), 48.5);
        assert_eq!(seconds(3_000, 4, 5), 10.5, "someone has set this");
    }
}
