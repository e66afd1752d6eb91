//! Limits of this crate, with reasons.

use std::time::Duration;

/// A full table of buckets is searched for room at most once in this time, in ms: not for each packet of a flood.
pub const SWEEP_MS: u64 = 100;

/// The first pause after a server has failed. It doubles with every further failure.
pub const FIRST_PAUSE: Duration = Duration::from_secs(1);

/// The longest pause while another server works. One request in half a minute finds out whether this one is back.
pub const LONGEST_PAUSE: Duration = Duration::from_secs(30);

/// How often a receiver with a backlog is tried. An attempt that hangs and the next one both fit into a minute.
pub const BACKLOG_PROBE: Duration = Duration::from_secs(20);

/// The pause while no other server works: another attempt costs nothing then.
pub const PAUSE_WHEN_ALONE: Duration = Duration::from_secs(1);

/// The pause after a server has refused our password for the first time. A new one may not have reached it yet.
pub const PAUSE_AFTER_WRONG_PASSWORD: Duration = Duration::from_secs(60);

/// The pause after further wrong passwords: the retry comes within an hour, and after [`WRONG_PASSWORDS_KEPT`].
pub const PAUSE_AFTER_WRONG_PASSWORDS: Duration = Duration::from_secs(55 * 60);

/// Wrong passwords in a row after which an account gets only one more attempt. Strict policies lock it at five.
pub const WRONG_PASSWORDS_MAX: u32 = 3;

/// For so long after the last one, wrong passwords count. Usual lockout policies forget them sooner: Active Directory
/// by default after at most 30 minutes.
pub const WRONG_PASSWORDS_KEPT: Duration = Duration::from_secs(50 * 60);

/// How long a retry of a password holds up others if its result does not become known: as long as a login may take.
pub const PASSWORD_RETRY: Duration = Duration::from_secs(10);

/// A server is slow if its operations take this long. Many devices give a whole login only three seconds.
pub const SLOW_ANSWER: Duration = Duration::from_secs(1);
