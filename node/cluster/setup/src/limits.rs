//! The limits of the first start, and of the demo's sample applications.

use std::time::Duration;

use quorate_pacing::Rate;

/// Random bytes of the code: 80 bits, which are 16 characters to read from a screen.
pub const CODE_BYTES: usize = 10;

/// Codes that one address may try: enough for typing errors. Nothing locks, so strangers cannot stop a setup.
pub const GUESSES: Rate = Rate::per_second(1).with_burst(5);

/// Addresses whose guesses are counted apart; all others share one limit.
pub const GUESSING_ADDRESSES: usize = 256;

/// How often a waiting machine looks whether a command has made its node: sooner than the next command is typed.
pub const LOOK: Duration = Duration::from_millis(200);

/// How long the answer to an order waits for the node, so that the browser's next request finds a listener. It must be
/// sent before the setup's listener has drained.
pub const HAND_OVER: Duration = quorate_web::limits::DRAIN.saturating_sub(Duration::from_secs(1));

/// How long a page waits for a quorum: the first one comes while the new node is still electing itself.
pub const QUORUM: Duration = Duration::from_secs(10);

/// For each step of the test of a name; a person is waiting.
pub const PROBE: Duration = Duration::from_secs(3);

/// Sessions, and sign-ins under way, that a sample application remembers: far more than one user of a demo needs.
pub const SAMPLE_SESSIONS: usize = 256;

/// For one request of a sample application to the portal: as long as a node may take.
pub const SAMPLE_REQUEST: Duration = quorate_web::limits::REQUEST;

/// The largest response that a sample application reads. A key set with its certificates has a few kilobytes.
pub const SAMPLE_RESPONSE_BYTES: usize = 256 * 1024;
