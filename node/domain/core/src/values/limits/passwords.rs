//! Limits of passwords and PINs, of the delays after wrong ones, and of password resets.

use super::{HOUR_MS, SEND_COUNTS};

/// Pairs of user and source with wrong passwords, remembered at once.
pub const PASSWORD_DELAYS: usize = 1_000_000;

/// Pairs of source and directory name that no user has, with wrong passwords, remembered at once: about 10 MB. Anyone
/// can invent names, so a new pair replaces the oldest one. Displacing one delay takes this many failed logins.
pub const NAME_DELAYS: usize = 100_000;

/// Sources whose delay one unlock ends. A user has a handful of them; an attacker's sources need not be cleared.
pub const DELAYS_CLEARED: usize = 1_000;

/// Wrong passwords from one source that cause no delay: users mistype.
pub const FREE_WRONG_PASSWORDS: u32 = 3;

/// The longest delay after a wrong password, in ms: tolerable for a user, too slow for guessing.
pub const PASSWORD_DELAY_MS_MAX: u64 = 60_000;

/// Wrong passwords are forgotten this long after the last one, in ms.
pub const PASSWORD_MEMORY_MS: u64 = 900_000;

/// The longest time for which right passwords of a directory's users are remembered, in hours: enough for a long
/// weekend, but a password that was changed in the directory does not stay valid here for ever.
pub const REMEMBER_HOURS_MAX: u16 = 168;

/// How long Active Directory accepts the previous password after a change: one hour by default
/// (`OldPasswordAllowedPeriod`), plus the five minutes by which Kerberos lets the clocks of a domain differ.
pub const PREVIOUS_PASSWORD_MS: u64 = HOUR_MS + 5 * 60 * 1_000;

/// Users whose password Quorate has set in Active Directory within that time, about 200 bytes each. Each of them needed
/// a successful change there.
pub const RECENT_PASSWORDS: usize = 200_000;

/// Password resets under way. Strangers can begin them, at about 200 bytes each.
pub const RESETS: usize = 100_000;

/// No reset begins while there are so many daily counters, so that strangers leave room for those of logins.
pub const RESET_COUNTS: usize = SEND_COUNTS / 2;

/// How long a code of a reset can be valid, in seconds: as long as that of a login.
pub const RESET_CODE_S: std::ops::RangeInclusive<u32> = 30..=900;

/// Tries at each code of a reset: enough for two slips.
pub const RESET_CODE_TRIES: u8 = 3;

/// Time to think of a password, in seconds.
pub const RESET_PASSWORD_S: u32 = 900;

/// Passwords that may be refused. Active Directory does not say which rule was broken, so users need several tries.
pub const RESET_PASSWORD_TRIES: u8 = 10;

/// How long a reset is kept after its end: for late answers of directories, and browsers that lost their connection.
pub const RESET_MEMORY_MS: u64 = 600_000;

/// PINs per user and day. Even at the upper bound, guessing one takes nine years on average.
pub const RESETS_PER_USER: std::ops::RangeInclusive<u32> = 1..=100;

/// Resets per IP address and day. A whole company may be behind one address, but it must not fill [`RESETS`].
pub const RESETS_PER_ADDRESS: std::ops::RangeInclusive<u32> = 1..=10_000;

/// Attempts beyond the limit of an address that still get a record. After that, a stranger would only fill the audit.
pub const RESET_REFUSALS_RECORDED: u32 = 100;

/// Failed CAPTCHAs of resets that get a record in a day, from all addresses. Failing costs a robot nothing.
pub const FAILED_CAPTCHAS_RECORDED: u32 = 10_000;

/// The minimum password length that a policy may set, in characters: less than four is no password, and no one types
/// more than 64.
pub const PASSWORD_CHARS_MIN: std::ops::RangeInclusive<u8> = 4..=64;

/// The length from which a policy may treat a password as a passphrase. A shorter text is often a single word.
pub const PASSPHRASE_CHARS_MIN: std::ops::RangeInclusive<u8> = 15..=64;

/// Previous passwords per user that a policy may have remembered. Each costs an Argon2id, 30 to 40 ms, whenever a
/// password is set, and 100 bytes for as long as the user exists.
pub const PASSWORD_HISTORY_MAX: u8 = 24;

/// The maximum password age that a policy may set, in days: ten years are practically for ever.
pub const PASSWORD_AGE_DAYS: std::ops::RangeInclusive<u16> = 1..=3_650;

/// New passwords that may be tried in one login: each is compared with all that are remembered.
pub const NEW_PASSWORDS_PER_LOGIN: u8 = 5;

/// Logins that wait for a new password in their directory, or have just set one. Each stays for about ten minutes, so
/// there is room for a whole site whose passwords have expired at once.
pub const RENEWING_LOGINS: usize = 50_000;

/// How many characters at the end of a field may be its code: from the shortest possible code to a YubiKey's behind the
/// longest PIN.
pub const CUT_LENGTH: std::ops::RangeInclusive<u8> = 6..=56;

/// Digits of a PIN. Someone who holds the token could guess fewer; more would be written on it.
pub const PIN_DIGITS: std::ops::RangeInclusive<u8> = 4..=12;
