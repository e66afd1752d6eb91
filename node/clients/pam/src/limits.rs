//! Every limit of this crate, each with its reason.

use std::time::Duration;

/// Answers in one login: three factors, and several tries at a new password.
pub const STEPS: usize = 16;

/// How long a request is repeated by default: as long as a phone can answer.
pub const WAIT: Duration = Duration::from_secs(120);

/// Pause after all nodes were tried: about one election.
pub const PAUSE: Duration = Duration::from_millis(500);
