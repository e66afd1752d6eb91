//! Every limit of this crate, each with its reason.

use std::time::Duration;

/// Answers in one login: three factors, and several tries at a new password.
pub const STEPS: usize = 16;

/// For TCP and TLS together. A dead node delays each login that tries it by this much.
pub const CONNECT: Duration = Duration::from_secs(3);

/// For one request. A node gives up after ten seconds.
pub const RESPONSE: Duration = Duration::from_secs(15);

/// How long a request is repeated by default: as long as a phone can answer.
pub const WAIT: Duration = Duration::from_secs(120);

/// Pause after all nodes were tried: about one election.
pub const PAUSE: Duration = Duration::from_millis(500);

/// A request or response is a few hundred bytes.
pub const BODY_BYTES: usize = 16 * 1024;
