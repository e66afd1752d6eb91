//! Limits of reports, diagnoses and the audit log.

use std::time::Duration;

/// Results of one kind that a search lists: what fits on a screen. A longer search text narrows the list.
pub const FINDINGS: usize = 8;

/// Records of a user that are read besides the logins to tell: changes and messages in between, and the earlier use
/// of a code, which is rarely more than a few attempts back.
pub const STORY_LOOK_BACK: usize = 64;

/// Accepted logins on a user's own page: about a week's.
pub const OWN_ACCEPTS: usize = 10;

/// Rejected ones. A few show that someone is trying.
pub const OWN_REJECTS: usize = 5;

/// How long the console shows that a user has reported a login, in ms: a week, which outlasts any holiday weekend.
pub const DISOWNED_MS: u64 = 7 * 86_400_000;

/// How long a page waits for a directory's health. The page must also load quickly during an outage.
pub const DIAGNOSIS_DEADLINE: Duration = Duration::from_millis(200);

/// Records of each kind that are read to find a caller's failed password reset. Strangers can add to them.
pub const RESETS_LOOK_BACK: usize = 256;

/// Most audit records in one page of a listing: a few megabytes.
pub const AUDIT_PAGE_MAX: usize = 10_000;

/// Past logins that one request evaluates with draft rules: a few milliseconds of planning.
pub const WHAT_IF_RECORDS: usize = 4_000;

/// Logins that are replayed with a draft risk policy: enough to show a rate of 1 in 10,000, and few enough for a
/// slider.
pub const RISK_REPLAY_LOGINS: u64 = 100_000;

/// Time for such a replay: less than load balancers and the command line wait for a response.
pub const RISK_REPLAY: Duration = Duration::from_secs(4);

/// How long a listing may search without an index, if its caller does not wait longer: a few dozen segments.
pub const AUDIT_LOOK: Duration = Duration::from_secs(2);

/// How long records are counted for staff with scopes. Each one has to be read, and a page must not wait for that.
pub const SCOPED_AUDIT_COUNT: Duration = Duration::from_millis(100);

/// The period over which the audit's growth is averaged, in ms: a week has both busy and quiet days.
pub const AUDIT_GROWTH_WINDOW_MS: u64 = 7 * 86_400_000;

/// The shortest such period, in ms, so that an import into a new cluster does not pass for its usual pace.
pub const AUDIT_GROWTH_WINDOW_MIN_MS: u64 = 86_400_000;

/// Disk space for 100 bytes of audit records, with their framing and their index.
pub const AUDIT_ON_DISK_PERCENT: u64 = 125;

/// How often a node checks whether a head has to be signed or records have to be pruned. A segment takes minutes to
/// fill.
pub const AUDIT_KEEPING_INTERVAL: Duration = Duration::from_secs(2);

/// Groups in one answer of the statistics: a year by day and client for 25 clients, about 1 MB of JSON.
pub const LOGIN_GROUPS: usize = 10_000;

/// Failures in an hour below which there is no rise: one user with a new phone makes a few.
pub const RISE_FAILURES: u64 = 10;

/// Percentage points by which the share of failures must exceed the usual one: more than a Monday morning does.
pub const RISE_POINTS: u64 = 20;

/// Hours over which the usual share is taken: every day of the week once.
pub const RISE_USUAL_HOURS: u64 = 7 * 24;

/// Earlier logins that a usual share needs: with fewer, a single typo moves it by more than five points.
pub const RISE_HISTORY_LOGINS: u64 = 20;

/// Hours that these logins must reach back: the trials of a cluster's first day are not usual.
pub const RISE_HISTORY_HOURS: u64 = 24;

/// The share of failures that is reported without a usual one: the default of the alert `failure_rate`.
pub const RISE_PERCENT_WITHOUT_HISTORY: u64 = 50;

/// Hours for which a rise is shown: the morning shift sees that of the night.
pub const RISE_SHOWN_HOURS: u64 = 24;

/// Changes that are named with a rise: as many as are read at a glance.
pub const RISE_CHANGES: usize = 5;

/// How long the report of the weakest ways in is reused if no administrator changes anything. Enrolments by users and
/// the passing of time change the answer too, but not the state's revision.
pub const WEAKEST_REPORT_AGE: Duration = Duration::from_secs(60);

/// How long a request for that report waits: enough for a search of 30 seconds that waits for another one, and less
/// than the command line waits for an answer.
pub const WEAKEST_REPORT_WAIT: Duration = Duration::from_secs(70);

/// How long the dashboard waits for that report before it shows the previous one: too short to notice.
pub const WEAKEST_DASHBOARD_WAIT: Duration = Duration::from_millis(200);

/// How long a preview waits for the ways in that a change would weaken: enough for one search over a million users.
pub const WEAKEST_PREVIEW_WAIT: Duration = Duration::from_secs(10);

/// How long the answer to a change waits for the same. The change is already made, and scripts make many in a row.
pub const WEAKEST_CHANGE_WAIT: Duration = Duration::from_secs(1);

/// The records after a login that its story shows. The audit log has the rest.
pub const STORY_LOOK_AHEAD: usize = 5;

/// Up to this many users, every page computes who can log in again. That takes a few milliseconds for each client.
pub const READINESS_FRESH_USERS: usize = 2_000;

/// With more users, a report is reused for this long if the configuration is unchanged.
pub const READINESS_AGE: Duration = Duration::from_secs(10);

/// How long a page waits for a newer report before it shows the previous one: too short to notice.
pub const READINESS_REFRESH_WAIT: Duration = Duration::from_millis(100);

/// How long a page waits if there is no report for the current configuration.
pub const READINESS_WAIT: Duration = Duration::from_secs(10);

/// The fewest users whose deadlines are planned together for a page of the roll-out. Users who are alike share one plan.
pub const ROLLOUT_BATCH: usize = 1_000;
