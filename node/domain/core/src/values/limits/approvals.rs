//! Limits of push requests and of approvals by other users.

use super::DAY_MS;

/// How long a phone is asked about a login, in ms: longer than a NAS retransmits, and no longer than a user looks for
/// the phone. After that, a question on a lock screen means nothing any more.
pub const QUESTION_MS: u64 = 120_000;

/// The strain at which a user's phones become quiet. A question adds 1: someone who looks for the phone tries a few
/// times, someone who wants to wear its owner down keeps trying.
pub const STRAIN_MAX: u32 = 6;

/// What a denial adds to the strain of its question: one may be a slip of the finger, two are not.
pub const STRAIN_OF_DENIAL: u32 = 2;

/// How long strain lasts, in ms: long enough to change the password, short enough to wait for.
pub const QUIET_MS: u64 = 900_000;

/// How long approvers may be given, in ms. After an hour, no one sits in front of the login any more.
pub const APPROVAL_MS: std::ops::RangeInclusive<u64> = 10_000..=3_600_000;

/// How long they have by default, in ms: enough for an email to arrive and be read.
pub const APPROVAL_MS_DEFAULT: u64 = 600_000;

/// How long after its time limit an approved login can still be completed, in ms: an approval in the last second
/// counts.
pub const APPROVAL_GRACE_MS: u64 = 60_000;

/// The maximum age that a client can set for a sign-in: from one second, which means a sign-in for every request.
pub const MAX_AGE_MS: std::ops::RangeInclusive<u64> = 1_000..=30 * DAY_MS;

/// How much older than its client's maximum age a sign-in may be for its first answer. The user may have a notice to
/// read or a device to confirm, so a maximum age of a second would otherwise admit no one.
pub const FIRST_ANSWER_MS: u64 = 120_000;

/// Approvals that one login can need: four eyes.
pub const APPROVALS_NEEDED: usize = 2;

/// Users who are asked about one login, so that a wrongly chosen group does not get thousands of emails.
pub const APPROVERS: usize = 25;

/// Logins that wait for approval or have just had it, up to 3 kB each.
pub const WAITING_LOGINS: usize = 20_000;

/// Characters of the user's location, as the client reports it, that a phone shows: enough for an IPv6 address, or for
/// a hardware address and a network name.
pub const STATION_CHARS: usize = 64;
