//! Limits of codes and notices that are sent to users, and of message gateways.

use super::{CONVERSATION_MEMORY_MS, DAY_MS};

/// Messages of one user in a day (UTC) to addresses that the user has typed and not confirmed. Enough for a typing
/// error and a slow provider; too few to earn from premium numbers or to pester a stranger.
pub const UNCONFIRMED_SENDS_PER_DAY: u32 = 5;

/// Such messages get one in so many of a region's daily messages. The rest is kept for logins.
pub const UNCONFIRMED_SHARE: u32 = 10;

/// Notices that wait to be sent: two for each row of the largest bulk action. Each takes about 200 bytes.
pub const NOTICES: usize = 100_000;

/// How long a notice waits for a message gateway: an outage over a long weekend, or the time to send a full queue.
pub const NOTICE_MS: u64 = 4 * DAY_MS;

/// How long a sent code may be valid, in ms: long enough for a slow provider, and never more than a quarter of an hour.
pub const SENT_CODE_MS: std::ops::RangeInclusive<u64> = 30_000..=900_000;

/// How long a sent code is remembered after it has expired, in ms, so that a user who types it late is not taken for a
/// guesser.
pub const SENT_CODE_MEMORY_MS: u64 = 300_000;

/// How long a code that is sent in advance may be valid, in ms. A month covers a holiday.
pub const ADVANCE_CODE_MS: std::ops::RangeInclusive<u64> = 60_000..=30 * DAY_MS;

/// As [`SENT_CODE_MEMORY_MS`], for a code that was sent in advance: its user may return weeks too late.
pub const ADVANCE_CODE_MEMORY_MS: u64 = 30 * DAY_MS;

/// Digits of a sent code. It is typed from a screen, and few guesses are allowed at a million codes.
pub const SENT_CODE_DIGITS: usize = 6;

/// The largest daily limit of messages to one user that a policy may set: no one logs in so often.
pub const SENDS_PER_USER_MAX: u32 = 1_000;

/// The largest daily limit of messages to one region that a policy may set: more than any operator would pay for
/// without noticing.
pub const SENDS_PER_PREFIX_MAX: u32 = 10_000_000;

/// Sent codes and questions that are valid at once, about 250 bytes each. They live for at most fifteen minutes, and
/// each needs a right password or whatever other factor comes before it.
pub const SENT_CODES: usize = 200_000;

/// Requests for codes remembered at once, about 100 bytes each.
pub const DISPATCHES: usize = 500_000;

/// Message counts remembered at once: one per user who was sent something today, and one per region.
pub const SEND_COUNTS: usize = 2_000_000;

/// How long a request for a code is remembered, in ms: as long as the resulting challenge can be answered.
pub const DISPATCH_MEMORY_MS: u64 = CONVERSATION_MEMORY_MS;

/// Bytes of a gateway's sealed settings: templates, headers, certificates of a private CA.
pub const GATEWAY_BYTES: usize = 65_536;

/// Gateways: each message may try all of them, one after the other.
pub const GATEWAYS: usize = 64;

/// How many messages a gateway may be allowed to take at a time. Beyond the upper bound, a provider has no limit that a
/// cluster could reach, and every message would still cost two entries in the log.
pub const AT_ONCE: std::ops::RangeInclusive<u16> = 1..=1_000;

/// The daily limits that a gateway can have. Beyond the upper bound, the entry that each message costs would matter.
pub const DAILY_LIMIT: std::ops::RangeInclusive<u32> = 1..=10_000_000;

/// The part of a daily limit that bulk messages leave free, as a divisor. Codes of the last 24 hours count too, so this is
/// room for their growth, which a roll-out causes.
pub const CODES_SHARE: u32 = 4;

/// The longest turn at such a gateway, in ms: the longest attempt that can be configured (two minutes), and a margin
/// for clocks that differ.
pub const TURN_MS_MAX: u64 = 180_000;

/// Texts of messages that operators can set: 64 languages in each of three channels. With [`TEXT_BYTES`] this is less
/// than a MB in total.
pub const TEXTS: usize = 192;

/// Bytes of one text. An email with a code has a few hundred, and ten text messages hold 1,340 characters.
pub const TEXT_BYTES: usize = 4_096;

/// Bytes of an email's subject. Once encoded, it has to fit into a line (RFC 5322 section 2.1.1: 998).
pub const SUBJECT_BYTES: usize = 512;

/// Scheduled reminders of one invitation. A user who ignores five needs a call, not a sixth.
pub const REMINDERS: std::ops::RangeInclusive<u8> = 0..=5;

/// Days between reminders. An invitation lasts a week, and an expired one is never renewed automatically.
pub const REMINDER_DAYS: std::ops::RangeInclusive<u8> = 1..=6;

/// How long a changed address in a directory may be kept waiting, in ms. Its owner needs time to read the notice, and
/// more than a month would only lock users out.
pub const ADDRESS_WAIT_MS: std::ops::RangeInclusive<u64> = 1_000..=30 * DAY_MS;

/// Country codes have one to three digits (E.164).
pub const COUNTRY_CODES: std::ops::RangeInclusive<u16> = 1..=999;
