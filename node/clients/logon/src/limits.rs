//! Limits, each with its reason.

use std::time::Duration;

/// Command links on one screen. A provider has to declare all its fields in advance.
pub const MAX_LINKS: usize = 8;
/// The time between check-ins, and so the longest that a connected machine keeps a disabled user's offline credential.
pub const CHECK_IN_INTERVAL: Duration = Duration::from_secs(300);
/// How long a checked password, and then an approval, stays usable on a screen that may be unattended.
pub(crate) const ATTEMPT_LIFETIME_S: u64 = 300;
/// A session that opens this soon after an approval belongs to it. Loading a profile can take minutes.
pub(crate) const SESSION_START_S: u64 = 300;
/// Bytes in a text box: room for Windows' longest names and passwords.
pub(crate) const FIELD_BYTES: usize = 2048;
/// Wrong offline codes in a row. With three valid codes at a time, guessing succeeds once in 33,000 cases.
pub(crate) const OFFLINE_GUESSES: u32 = 10;
/// How far the clock may step back, or differ from the cluster's. Time synchronisation makes smaller corrections.
pub(crate) const CLOCK_TOLERANCE_S: u64 = 60;
/// A code that is off by at most this many timesteps points to a wrong clock. It covers a missed daylight saving hour.
pub(crate) const WRONG_CLOCK_STEPS: u16 = 121;
/// Logons of each kind that wait for the audit: months of use, in a file that is still quick to rewrite.
pub(crate) const UNREPORTED_LOGONS: usize = 2000;
/// Requests in one check-in, which shares the machine's rate limit with logons.
pub(crate) const CHECK_IN_REQUESTS: usize = 5;
/// The longest wait for the files' lock. A process that hangs must not freeze the logon screen.
pub(crate) const LOCK_WAIT: Duration = Duration::from_secs(5);
/// The pause between attempts to take the lock, which is about as long as one update holds it.
pub(crate) const LOCK_RETRY: Duration = Duration::from_millis(5);
