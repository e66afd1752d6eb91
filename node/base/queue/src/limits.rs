//! The limits of this crate, each with its reason.

use std::time::Duration;

/// The part of a device's timeout that is left for the rest of a login, as a divisor: half a second of the usual three.
pub const REPLY_SHARE: u32 = 6;

/// A request never counts as late this soon. If the work itself takes nearly all of a device's timeout, the requests
/// that have just arrived have the only chance.
pub const NEVER_LATE: Duration = Duration::from_millis(250);

/// How often a queue asks which requests were repeated. Asking takes a lock of the listener.
pub const REVIEW_INTERVAL: Duration = Duration::from_millis(50);

/// How long a queue remembers who has had a turn: a device's usual timeout, so that a login which comes back after it
/// has tried the other nodes is new again.
pub const TURN_MEMORY: Duration = Duration::from_secs(3);

/// How many of the latest turns make up the usual time of the work.
pub const AVERAGED_TURNS: u32 = 8;

/// A gate narrows to this part of its running work, as a divisor, when the work alone makes replies late.
pub const NARROWING: usize = 4;

/// It widens again while the work takes less than this, which leaves most of a device's usual timeout for waiting.
pub const QUICK_WORK: Duration = Duration::from_secs(1);
