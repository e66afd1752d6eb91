//! Limits of administration, imports and bulk actions.

use std::time::Duration;

/// Objects that are named when they keep another one from being deleted: what fits into a sentence.
pub const REFERRERS_NAMED: usize = 5;

/// How long an administrative request may take. As for a login: after that the outcome is *unknown*, and the caller may
/// retry.
pub const ADMINISTRATION_DEADLINE: Duration = Duration::from_secs(10);

/// Rows of an import, or users in a directory, in one atomic command: about 75 KB for users with a token each, well
/// below the 256 KB of a log entry, which leaves room for logins.
pub const ROWS_PER_COMMAND: usize = 256;

/// Imports in progress on one node: an operator has one, and an interrupted script leaves another.
pub const IMPORTS: usize = 4;

/// How long an import is kept after its last request. Rows arrive every few seconds; an operator who reads a report
/// takes longer.
pub const IMPORT_LIFETIME: Duration = Duration::from_secs(1_800);

/// Approximate size of one import command in bytes: less than half of a log entry, which leaves room for logins.
pub const IMPORT_BYTES_PER_COMMAND: usize = 96 * 1024;

/// How long one commit request of an import runs before it reports its progress: well below the request's deadline.
pub const COMMIT_SLICE: Duration = Duration::from_secs(3);

/// Tokens that expire within this many ms are no longer imported: the leader's clock checks them a little later.
pub const IMPORT_END_MS: u64 = 10_000;

/// Users or tokens in one export command, and in one answer: 500 KB for users with everything that belongs to them.
pub const EXPORTED_PER_COMMAND: usize = 500;

/// Tokens or users whose last uses are looked up one by one. For more, reading all uses at once is faster.
pub const USES_READ_SINGLY: usize = 1_000;

/// Rows of one bulk action. The job travels with every step, at 15 bytes a row.
pub const BULK_ROWS: usize = 50_000;

/// Bytes of the name that a job keeps of a row that it deletes: enough to recognise it.
pub const BULK_NAME_BYTES: usize = 80;

/// Bytes of a sealed job at most: its rows and their names, in Base64.
pub const BULK_JOB_BYTES: usize = BULK_ROWS * (BULK_NAME_BYTES + 16) * 4 / 3;

/// Rows of a bulk action in one command: logins wait a few milliseconds behind it.
pub const BULK_BATCH: usize = 200;

/// How long a bulk action works before it reports its progress.
pub const BULK_STEP: Duration = Duration::from_millis(800);

/// How long a bulk action may rest between two steps, in ms: enough to read a long preview, or to hand out codes.
pub const BULK_IDLE_MS: u64 = 3_600_000;

/// Networks that one list may grow to while its ranges are expanded: more than any setting accepts.
pub const TYPED_NETWORKS: usize = 1_024;

/// Characters of an invalid entry that an error quotes: the longest IPv6 range has 79.
pub const QUOTED_ENTRY_CHARS: usize = 80;

/// Characters of a search that are used: the longest email address has 254.
pub const SEARCH_CHARS: usize = 254;

/// Users that are listed by name if a change would lock them out: enough to recognise who is affected.
pub const LOCKOUTS_NAMED: usize = 50;

/// Bytes of the changes of one configuration file. They are one command, whose log entry also needs room for its
/// header.
pub const STAGED_BYTES: usize = quorate_core::limits::COMMAND_BYTES - 1024;

/// A name, path or URL in the cluster's settings. S3 allows keys of this length.
pub const SETTING_BYTES: usize = 1_024;
