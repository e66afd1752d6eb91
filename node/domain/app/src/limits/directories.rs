//! Limits of directories and their synchronisation.

use std::time::Duration;

/// How long a change in a directory may take: its controllers are tried in turn, and one that received the change is
/// waited for.
pub const DIRECTORY_CHANGE_DEADLINE: Duration = Duration::from_secs(10);

/// Approximate size of one synchronisation command in bytes: half of a log entry, which leaves room for logins. The
/// last user in it can add [`GROUP_BYTES_PER_USER`].
pub const SYNC_BYTES_PER_COMMAND: usize = 128 * 1024;

/// Size of the groups of one user in a command: 2,048 groups with names of usual length, and less than the other half
/// of a log entry.
pub const GROUP_BYTES_PER_USER: usize = 104 * 1024;

/// Groups in the result of one search: more than an object can name, and few enough for a list of options.
pub const GROUPS_PER_SEARCH: usize = 200;

/// Searches for groups that a node sends to directories at a time. They share their connections with logins.
pub const GROUP_SEARCHES: usize = 2;

/// Time limit for what a login asks a directory before anything is checked. A slow controller has to answer a bind and
/// two searches in it, or it counts as down. It leaves as much time for the password check.
pub const DIRECTORY_LOOKUP: Duration = Duration::from_secs(4);

/// The same for a page, or for a login that is probably proxied. Neither should wait long for a directory.
pub const OPTIONAL_LOOKUP: Duration = Duration::from_secs(2);

/// Time limit for looking up all configured names in one directory: a few hundred searches at the largest sites.
pub const NAMES_LOOKUP: Duration = Duration::from_secs(30);

/// Findings about configured names for one directory or among the alerts. More appear as these are settled.
pub const REFERENCES_SHOWN: usize = 200;

/// Without a password check, a user is read from the directory again if the last read is older than this.
pub const USER_READ_AFTER: Duration = Duration::from_secs(300);

/// Users for whom a node remembers when it last read them, at 40 bytes each. Beyond that, it starts again with none.
pub const LAST_READS: usize = 1_000_000;

/// Users who may always lose access in one synchronisation without confirmation, whatever their share: a team in a
/// small office.
pub const SYNC_LEAVERS: u64 = 10;

/// The same as a percentage of the directory's users. If a company really loses a fifth of its staff between two
/// synchronisations, someone knows about it; if a filter was mistyped, no one does.
pub const SYNC_LEAVERS_PERCENT: u64 = 20;

/// How often an unavailable directory is reported: a node may ask it a thousand times a second.
pub const OUTAGE_NOTICE_INTERVAL: Duration = Duration::from_secs(60);

/// Directory entries that could not become users and are named in the result of a synchronisation.
pub const SYNC_REFUSALS_SHOWN: usize = 100;

/// Users in one preview of relinking: about 2 MB in a response. The preview says how many are left for the next one.
pub const RELINKS_PER_PREVIEW: usize = 5_000;

/// How long a synchronisation retries one command: it has to survive a change of leader.
pub const SYNC_COMMAND_DEADLINE: Duration = Duration::from_secs(60);

/// Users who take each other's names in one command. Each costs a search during a login, and a swap needs only two.
pub const RENAMES_AT_ONCE: usize = 16;
