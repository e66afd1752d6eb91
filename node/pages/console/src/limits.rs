//! Limits of the console.

use std::time::Duration;

/// Rows on a page of users, groups, tokens or a bulk action: two screens.
pub(crate) const LIST_ROWS: usize = 50;

/// Rows that a report shows of its list, so that the next report stays in sight.
pub(crate) const REPORT_ROWS: usize = 4;

/// Audit records that the statistics may lag behind before a list of unused tokens warns. A busy node always lags.
pub(crate) const UNCOUNTED_RECORDS: u64 = 1_000;

/// Size of a backup that the setup restores, in MiB. It is held in memory; `quorate restore` reads any size.
pub(crate) const BACKUP_MIB: usize = 256;

/// Records on a page of the audit: a few screens.
pub(crate) const AUDIT_ROWS: usize = 50;

/// Records that an export reads at a time: some milliseconds of work between two pieces of the download.
pub(crate) const AUDIT_EXPORT_ROWS: usize = 1_000;

/// How long a page searches or counts in the audit. If that is not enough, it shows how far it came.
pub(crate) const AUDIT_SEARCH: Duration = Duration::from_secs(2);

/// A list names the settings of a change if they are so few that they fit on a line.
pub(crate) const AUDIT_SETTINGS_NAMED: usize = 3;

/// Size of a file to import, in bytes: as CSV, more users than one import takes. The node holds it in memory.
pub(crate) const IMPORT_BYTES: usize = 64 << 20;

/// Files that a node holds at a time. With their rows and reports, each can take some hundred megabytes.
pub(crate) const IMPORTS: usize = 2;

/// Rows of a dry run on one page: a few screens.
pub(crate) const IMPORT_LINES: usize = 100;

/// How long a page waits for an import before it shows the progress instead.
pub(crate) const IMPORT_WAIT: Duration = Duration::from_secs(1);

/// Audit records on the dashboard.
pub(crate) const LAST_EVENTS: usize = 10;

/// Methods or reasons on the dashboard: the most frequent ones.
pub(crate) const SHARES: usize = 8;

/// Spraying addresses on the dashboard. A botnet has thousands, so the others are only counted.
pub(crate) const SPRAYING_ADDRESSES: usize = 10;

/// Seconds of logins on the cluster's page: a hand-over with some time before and after.
pub(crate) const PULSE_S: u64 = 60;

/// Characters of a node's name that fit into the drawing.
pub(crate) const DRAWN_NAME_CHARS: usize = 16;

/// How late a scheduled backup may be, in ms: as in the default of the alert.
pub(crate) const BACKUP_LATE_MS: u64 = quorate_app::limits::BACKUP_LATE_HOURS as u64 * 3_600_000;

/// People named on the page of an outage. Its export has all.
pub(crate) const STRANDED_SHOWN: usize = 100;

/// Logins on a person's page: those that a caller is likely to ask about.
pub(crate) const LAST_LOGINS: usize = 6;

/// Logins on a page of a person's history: about two screens.
pub(crate) const LOGINS_PER_PAGE: usize = 25;

/// Logins in the export of that history: about a year's. The export of the audit log has no limit.
pub(crate) const EXPORTED_LOGINS: usize = 2_000;

/// Bytes of a sealed batch of clients, about 600 of them. It has to fit into an ordinary form, also during a step-up.
pub(crate) const CLIENT_BATCH_BYTES: usize = 220 * 1024;

/// Clients that a warning names. The rest are only counted.
pub(crate) const CLIENTS_IN_WARNING: usize = 10;

/// Logins that users have reported as not theirs, on one page. The audit has all.
pub(crate) const DISOWNED: usize = 20;

/// Rows on a page of clients, rules and the like.
pub(crate) const OBJECTS_PER_PAGE: usize = 50;

/// The time that is offered for confirming a change, in ms: enough to try a login.
pub(crate) const UNDO_MS: u64 = 600_000;

/// Time for trying a rule on past logins: less than load balancers wait for a response.
pub(crate) const TRIAL: Duration = Duration::from_secs(20);

/// The same while the rule is being typed.
pub(crate) const LIVE_TRIAL: Duration = Duration::from_secs(2);

/// The clients and roles that are listed under one cause. The export has all of them.
pub(crate) const INSTANCES_OF_CAUSE: usize = 250;

/// The exceptions of one kind that their page lists. The export has all of them.
pub(crate) const EXCEPTIONS_OF_KIND: usize = 50;

/// Affected users on the page of a risk policy: few enough to keep its settings within reach.
pub(crate) const RISK_USERS_SHOWN: usize = 10;

/// How long a page waits for the first synchronisation of a directory. A large one continues in the background.
pub(crate) const FIRST_SYNC_WAIT: Duration = Duration::from_secs(10);

/// The passphrase length that the setup gives a new cluster: about four words.
pub(crate) const PASSPHRASE_CHARS: u8 = 20;

/// Up to this many users, the setup offers a list to pick its first user from. At larger sites, the name is typed.
pub(crate) const SUGGESTED_USERS: usize = 500;

/// With more nodes, the lines in the cluster's drawing cross, and only the table has room for their round trips.
pub(crate) const LABELLED_NODES: usize = 3;

/// Clients that one row of a user's page names before the rest is folded away.
pub(crate) const CLIENTS_NAMED: usize = 6;

/// How often the dashboard reads its counts until they agree. The statistics advance about once a second.
pub(crate) const DASHBOARD_READS: u32 = 3;

/// New users whom a directory's page lists because no email can reach them. The preview of an invitation has them all.
pub(crate) const UNINVITED_USERS: usize = 10;
