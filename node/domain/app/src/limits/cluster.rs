//! Limits of proposing commands, and of the nodes, keys, clocks and upgrades of the cluster.

use std::time::Duration;

use super::LOGIN_DEADLINE;

/// First pause before a command is proposed again if there is no leader. A failover takes a few hundred milliseconds.
pub const RETRY_PAUSE_MIN: Duration = Duration::from_millis(10);

/// Longest such pause: the most that a login loses after a new leader is elected.
pub const RETRY_PAUSE_MAX: Duration = Duration::from_millis(100);

/// Timeout for the first attempt to propose a command. A leader that fails before it answers never will, and the same
/// command is then proposed to the next leader. The timeout is shorter than the second after which an eager NAS repeats
/// its request, and longer than a commit on a slow disk. It doubles with every attempt, so that retries do not overload
/// a slow cluster.
pub const PROPOSE_FIRST_TRY: Duration = Duration::from_millis(700);

/// Longest such timeout: the time limit for a whole login.
pub const PROPOSE_LONGEST_TRY: Duration = LOGIN_DEADLINE;

/// Length of a join token's secret in bytes.
pub const JOIN_TOKEN_SECRET_BYTES: usize = 32;

/// Longest lifetime of a join token: the machine may still be in the post.
pub const JOIN_TOKEN_LIFETIME_MAX: Duration = Duration::from_secs(7 * 24 * 3600);

/// How often a node checks whether a key rotation has work for it, and a sealed node whether it was unsealed.
pub const KEY_INTERVAL: Duration = Duration::from_millis(200);

/// Previous keys are accepted at least this long: every healthy node has noticed the switch by then.
pub const KEY_GRACE_MIN: Duration = Duration::from_secs(1);

/// Nothing that is in progress needs a previous key for longer.
pub const KEY_GRACE_MS_MAX: u64 = 3_600_000;

/// How long a node may take to say which keys it has. An operator waits for this, once for each dead node.
pub const KEY_REPORT_PATIENCE: Duration = Duration::from_secs(2);

/// Pause of a rotation that needs an operator, so that it floods neither the log nor a processor.
pub const KEY_STUCK_PAUSE: Duration = Duration::from_secs(60);

/// A scheduled backup is overdue when it is this late: enough for a slow one, or for several attempts.
pub const BACKUP_LATE_HOURS: u32 = 2;

/// The deadline for a round of a background job: twice the longest single step, which is an ACME order.
pub const JOB_ROUND: Duration = Duration::from_secs(600);

/// The same for jobs whose rounds grow with the number of users.
pub const LONG_JOB_ROUND: Duration = Duration::from_secs(3_600);

/// Sealed bytes after which a command of a rotation is full: some 400 values, which delay a login by about a
/// millisecond. The largest value still fits behind them.
pub const RESEAL_BYTES: usize = 32 << 10;

/// How often a node checks which levels the members know.
pub const LEVEL_INTERVAL: Duration = Duration::from_secs(10);

/// How often a node compares the log's time with the clocks.
pub const TIME_INTERVAL: Duration = Duration::from_secs(1);

/// How long most clocks must agree on an earlier time before the log's time is turned back: a time service corrects the
/// clock of a machine that has just started within seconds.
pub const TIME_PATIENCE: Duration = Duration::from_secs(30);

// A jump makes the cluster forget its verdicts. Once it is corrected, their commands must be too old to apply again.
const _: () = assert!(TIME_PATIENCE.as_millis() > quorate_core::limits::JUDGEMENT_MS as u128);

/// 2026-01-01, which is before this release. A clock that shows an earlier time is wrong, like that of a machine whose
/// battery is empty.
pub const EARLIEST_MS: u64 = 1_767_225_600_000;

/// How often the leader checks for overdue pending changes: they are undone at most this much late.
pub const PENDING_INTERVAL: Duration = Duration::from_millis(500);

/// How far a member may be behind while another one restarts: each login would then wait that long for it.
pub const HEALTH_CATCH_UP: Duration = Duration::from_secs(1);

/// Time for asking the members about their health, one after the other: six round trips between continents.
pub const HEALTH_DEADLINE: Duration = Duration::from_secs(3);

/// A node that has just paused for this long is not counted on. Its connections to other nodes do not outlast such a
/// pause, so it can answer a question between two of them, but not finish an election.
pub const STANDSTILL: Duration = Duration::from_secs(2);

/// Size of an upgrade file, in bytes: several times today's. The node that gets it from the browser holds it in memory.
pub const UPGRADE_BYTES: usize = 128 << 20;

/// Bytes of it that go to another node at a time: as many as of a snapshot, so that no heartbeat is late.
pub const UPGRADE_PIECE_BYTES: usize = 256 << 10;

/// How long an order for a node waits for its audit record: enough for a commit, but not for a missing quorum.
pub const ORDER_RECORD: Duration = Duration::from_secs(2);

/// How long a member's report is waited for: [`REPORT_CATCH_UP`] and a busy machine. The round trip is added to it.
pub const REPORT_DEADLINE: Duration = Duration::from_millis(500);

/// A link with this round trip is called slow, in microseconds: well above the 300 ms that Quorate is tested with.
pub const SLOW_LINK_US: u64 = 350_000;

/// A link that loses this many packets in a thousand is called lossy: one login in five then waits for a
/// retransmission.
pub const LOSSY_LINK_PERMILLE: u16 = 50;
/// From this loss, a quorum does not count on a link. One that has lost a whole probe reports at least as much.
pub const UNRELIABLE_LINK_PERMILLE: u16 = 200;

/// How long a member waits for the entries that the asking node has applied: about one heartbeat.
pub const REPORT_CATCH_UP: Duration = Duration::from_millis(150);

/// How long a removal waits until the new membership is committed: a hand-over, or the three seconds after which a
/// removed node is told to stop. It is shorter than a request may take, so that the answer can say what was recorded.
pub const REMOVAL_DEADLINE: Duration = Duration::from_secs(6);

/// How long a promotion or demotion waits until the new membership is committed. It may need a hand-over too.
pub const ROLE_CHANGE_DEADLINE: Duration = REMOVAL_DEADLINE;

/// How often it checks meanwhile: often compared to the half second in which the change starts.
pub const ROLE_CHANGE_CHECK: Duration = Duration::from_millis(50);

/// How long a leader tries to hand over at an administrator's request: several elections.
pub const HAND_OVER_DEADLINE: Duration = Duration::from_secs(5);

/// How often the leader compares the members' addresses with those in the state: more often than a node can restart.
pub const ADDRESS_CHECK: Duration = Duration::from_millis(500);

/// How often the leader looks for dead voters and their spares: seldom enough to cost nothing.
pub const SPARE_CHECK: Duration = Duration::from_millis(500);

/// How long a learner must have kept up to count as a spare. Any other learner has become a voter by then.
pub const SPARE_STEADY: Duration = Duration::from_secs(5);

/// Entries that a spare may lack: as many as consensus allows a learner that becomes a voter.
pub const SPARE_LAG_ENTRIES: u64 = 100;
