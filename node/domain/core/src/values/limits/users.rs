//! Limits of users, their groups, and directories.

use super::{DAY_MS, HOUR_MS};

/// Saved views of one administrator: more would not fit above a list.
pub const VIEWS_PER_USER: usize = 20;

/// Bytes of a saved view's query: every filter, with names of the usual length, percent-encoded.
pub const VIEW_QUERY_BYTES: usize = 1_024;

/// Changes that a user makes to the own account in a day (UTC). Several times what setting up every token takes, and
/// too few to flood the audit.
pub const OWN_CHANGES_PER_DAY: u32 = 200;

/// The warning before an account or API token ends: a week includes every weekday on which someone may work.
pub const END_NOTICE_MS: u64 = 7 * DAY_MS;

/// The idle limit. Uses are stored by the day, and no standard allows more than a few years.
pub const IDLE_LIMIT_MS: std::ops::RangeInclusive<u64> = DAY_MS..=3_650 * DAY_MS;

/// Directories: one per domain, administered by hand.
pub const DIRECTORIES: usize = 64;

/// Further names of a directory's domain: a NetBIOS name, and a suffix for each acquired company.
pub const DOMAIN_ALIASES: usize = 16;

/// Bytes of a directory's sealed settings: names, filters, and certificates of its CA.
pub const SETTINGS_BYTES: usize = 65_536;

/// Scopes: several for each department of a large university.
pub const SCOPES: usize = 1_000;

/// Scopes of one user, API token or OAuth agent. Each one is checked for every row of a list.
pub const SCOPES_PER_HOLDER: usize = 128;

/// Role mappings: one for each role in each scope.
pub const ROLE_MAPPINGS: usize = 3 * SCOPES;

/// Known members of a group when it is mapped to a role. A larger one is a mistake, such as `Domain Users`, and all of
/// its members would change in one log entry.
pub const MAPPED_GROUP_MEMBERS: usize = 2_000;

/// Deleted users whose restrictions are kept: decades of leavers at 50,000 users, in about 100 MB. Beyond it, deletions
/// are refused, because dropping the oldest would lift them. A restore or an undo can exceed it.
pub const KEPT_RESTRICTIONS: usize = 250_000;

/// Entries of one directory that a group's name remembers. They have to fit into a command with the rest of the object.
/// Further groups with that name match only while they have it.
pub const BOUND_ENTRIES: usize = 64;

/// Users who have left a group since the previous synchronisation count as its last members. This bounds that time: a
/// change of permissions reaches a directory's servers at different times, and a directory may never be synchronised.
pub const LAST_MEMBERS_MS: std::ops::RangeInclusive<u64> = 3_600_000..=7 * super::DAY_MS;

/// Renamed users of one directory that a rule's pattern remembers, at about 50 bytes each. Beyond that, a user whom
/// the rule refuses is not renamed.
pub const RENAMED_USERS: usize = 1_000;

/// Groups with their own enrolment deadline in one application. Each is tested at a login without a token.
pub const ROLLOUT_WAVES: usize = 32;

/// How far a user's enrolment deadline can be after the application's, in days. An extension must neither become an
/// exemption, nor reopen an application whose roll-out ended long ago.
pub const EXTENSION_DAYS: u64 = 90;

/// How long before an enrolment deadline users are reminded, in ms. An invitation lasts a week, so the link in each
/// reminder works until the deadline.
pub const DEADLINE_REMINDERS_MS: [u64; 2] = [7 * 24 * HOUR_MS, 24 * HOUR_MS];

/// Local groups of one user.
pub const GROUPS_PER_USER: usize = 256;

/// Groups that are stored for one user of a directory: twice what Active Directory puts into a ticket.
pub fn directory_groups(level: crate::Level) -> usize {
    match level >= crate::Level::THIRD {
        true => 2_048,
        false => GROUPS_PER_USER,
    }
}

/// Other names of a directory's user: a user principal name, and an address for each domain of the organisation.
pub const OTHER_NAMES: usize = 32;

/// The values of a user's attributes, from the directory and again locally. Every node keeps them in memory.
pub const USER_ATTRIBUTES: usize = 32;
pub const USER_ATTRIBUTE_NAME_BYTES: usize = 40;

/// For how long after a directory's new user has appeared a new email address still gets the automatic invitation, in
/// ms. Mailboxes are often created a few days after their accounts.
pub(crate) const NEW_USER_ADDRESS_MS: u64 = 7 * 24 * HOUR_MS;

/// Users and tokens of one import together: 500,000 users with up to two tokens each. A node keeps them in memory until
/// they are created. Larger files have to be split.
pub const IMPORT_ROWS: usize = 1_500_000;

/// Rows left out by a commit that are reported by name; the others are only counted.
pub const IMPORT_LEFT_OUT_SHOWN: usize = 100;
