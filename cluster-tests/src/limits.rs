//! How long the tests wait, and why. Every wait ends with its condition; a limit only turns a hang into a failure, so
//! it is generous: two cores carry three nodes, the load and perhaps a compiler.

use std::time::Duration;

/// Between two checks of a condition: short compared with anything measured, long compared with the cost of a check.
pub const POLL: Duration = Duration::from_millis(10);

/// The same for a check that starts a process, which would otherwise take a whole core from the nodes.
pub const COMMAND_POLL: Duration = Duration::from_millis(100);

/// For a node to start after a clean or unclean stop, or for a cluster to elect a leader.
pub const READY: Duration = Duration::from_secs(30);

/// For work of low priority, such as indexing, which gets a tenth of the time of any other thread on a busy machine.
pub const CHORE: Duration = Duration::from_secs(180);

/// For a learner to catch up under load and become a voter.
pub const VOTER: Duration = Duration::from_secs(60);

/// For a node that was cut off to serve in isolation, which takes 30 s.
pub const ISOLATION: Duration = Duration::from_secs(90);

/// For the task of a closed connection between nodes to end. QUIC keeps it for three probe timeouts (RFC 9000 §10.2),
/// which are nine times the first round trip. In a stalled handshake, that round trip can take 8 s.
pub const QUIC_DRAINING: Duration = Duration::from_secs(90);

/// For the next TOTP code of a user, which takes up to 30 s.
pub const CODE: Duration = Duration::from_secs(60);

/// For a balancer to start, which may be a machine in software emulation.
pub const BOOT: Duration = Duration::from_secs(180);

/// For a process to exit on request, before it is killed.
pub const STOP: Duration = Duration::from_secs(15);

/// For one command of the CLI.
pub const COMMAND: Duration = Duration::from_secs(60);

/// For an import of 50,000 users, which can take over a minute in a development build.
pub const LARGE_IMPORT: Duration = Duration::from_secs(180);

/// For a page of the console to show something, which may need an election first.
pub const PAGE: Duration = Duration::from_secs(20);

/// For a script in the browser. The longest requests every page and form of the console.
pub const SCRIPT: Duration = Duration::from_secs(180);

/// The usual settings of a NAS: retry after one second, three times, each time at the next server.
pub const NAS_RETRY: Duration = Duration::from_secs(1);
pub const NAS_TRIES: u32 = 4;

/// The settings that the guide recommends for a NAS.
pub const GUIDE_RETRY: Duration = Duration::from_secs(3);
pub const GUIDE_TRIES: u32 = 3;

/// How long no answer must come before it counts as silence: longer than an election, and longer than the second after
/// which a waiting proposal would have been answered.
pub const SILENCE: Duration = Duration::from_secs(3);

/// A reply is never sent later than 10 s after receipt, so after this time no more replies can arrive.
pub const LAST_REPLY: Duration = Duration::from_secs(11);

/// Between two sizes of a sickness that creeps in: longer than a helper process takes to start.
pub const SICKNESS_STEP: Duration = Duration::from_millis(250);

/// For a login after a failure that `status` had said the cluster survives, and how long the device waits for each
/// answer. The guarantees state both.
pub const LOGIN_AFTER_FAILURE: Duration = Duration::from_secs(60);
pub const PATIENT_DEVICE: Duration = Duration::from_secs(10);
