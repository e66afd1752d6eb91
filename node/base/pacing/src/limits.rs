//! Limits of this crate, with reasons.

use std::time::Duration;

/// A full table of buckets is searched for room at most once in this time, in ms: not for each packet of a flood.
pub const SWEEP_MS: u64 = 100;

/// The first pause after a server has failed. It doubles with every further failure.
pub const FIRST_PAUSE: Duration = Duration::from_secs(1);

/// The longest pause while another server works. One request in half a minute finds out whether this one is back.
pub const LONGEST_PAUSE: Duration = Duration::from_secs(30);

/// The pause while no other server works: another attempt costs nothing then.
pub const PAUSE_WHEN_ALONE: Duration = Duration::from_secs(1);

/// The pause after a server has refused our account, or its password for the first time. A new password may not have
/// reached that server yet.
pub const PAUSE_AFTER_ACCOUNT: Duration = Duration::from_secs(60);

/// The pause after further wrong passwords. Usual lockout policies forget a failure sooner: Active Directory by default
/// after at most 30 minutes.
pub const PAUSE_AFTER_WRONG_PASSWORDS: Duration = Duration::from_secs(3_600);

/// A server is slow if its operations take this long. Many devices give a whole login only three seconds.
pub const SLOW_ANSWER: Duration = Duration::from_secs(1);
