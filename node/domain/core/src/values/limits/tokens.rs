//! Limits of tokens and their codes.

use super::DAY_MS;

/// Tokens of one user: a phone, a spare, a tablet and some old ones.
pub const TOKENS_PER_USER: usize = 16;

/// Attestation sources: the FIDO metadata, and the CAs of a few vendors. A login with a list of models reads each.
pub const ATTESTATION_SOURCES: usize = 32;

/// Bytes of a stored attestation source, which must fit into one command, and in base64 into a form of the console. The
/// FIDO metadata takes about a third of this.
pub const ATTESTATION_SOURCE_BYTES: usize = 176 * 1024;

/// Models in an application or beside uploaded CAs: every variant of a large vendor. The audit log lists them all.
pub const LISTED_PASSKEY_MODELS: usize = 100;

/// Anchors that an attestation can lead to. The longest known chains have four certificates.
pub const ATTESTATION_CHAIN: usize = 8;

/// How long a user has to finish registering a factor, in ms: enough to install an app first.
pub const AWAITED_MS: u64 = 1_800_000;

/// Wrong guesses after which the code that confirms an address is void: as many as lock a user by default.
pub const GUESSES_PER_FIRST_CODE: u32 = 5;

/// Bytes of the issuer that authenticator apps show, and of a label that is set: the QR code has to fit on a screen.
pub const ISSUER_BYTES: usize = 64;

/// Timesteps before and after the current one that a policy may accept. Each step makes two more codes guessable.
pub const TOTP_WINDOW_MAX: u8 = 10;

/// The largest number of wrong codes that a policy may allow before a lock. With more, a six-digit code could be
/// guessed.
pub const CODE_FAILURES_MAX: u32 = 100;

/// The longest lock that a policy may set, in ms: one day. For longer, disable the user.
pub const LOCK_MS_MAX: u64 = 86_400_000;

/// Counters ahead that a policy may accept. Each makes one more code guessable, and 100 accidental presses are many.
pub const HOTP_LOOK_AHEAD_MAX: u8 = 100;

/// Timesteps by which logins adjust a token's clock, one by one: half an hour at 30 s.
pub const DRIFT_MAX: i8 = 60;

/// Timesteps that a token's clock may be off for two consecutive codes to correct it, and for a refused code to show
/// it: an hour at 30 s. A phone that is off by more shows the wrong time on its screen.
pub const CLOCK_OFF_MAX: i8 = 120;

/// Tokens of a user whose clocks a refused code is compared with: a phone, a tablet, and their spares. It is compared
/// as often for users who have fewer, so that the time of a reject says nothing about them.
pub const CLOCKS_COMPARED: usize = 4;

/// Counters that are searched for two consecutive codes. A wrong pair matches once in a thousand million tries.
pub const RESYNC_COUNTERS: u64 = 1_000;

/// Codes on a recovery sheet: one bit each.
pub const CODES_PER_SHEET: u8 = 32;

/// How often a temporary code may be used: twice an hour for its fourteen days.
pub const TEMPORARY_USES_MAX: u32 = 672;

/// The longest validity of a temporary code, in ms: fourteen days.
pub const TEMPORARY_MS_MAX: u64 = 14 * 86_400_000;

/// Tokens in stock: a large delivery.
pub const STOCK: usize = 200_000;

/// Digits of a code (RFC 4226, section 5.3: at least 6; no one types more than 8).
pub const CODE_DIGITS: std::ops::RangeInclusive<u8> = 6..=8;

/// TOTP periods of tokens in the field, in seconds (RFC 6238 recommends 30).
pub const TOTP_PERIOD_S: std::ops::RangeInclusive<u32> = 15..=300;

/// How often the code of a first token is asked for in one login: more tries do not correct a wrong clock.
pub const FIRST_CODES_PER_LOGIN: u8 = 5;

/// Wrong codes that are remembered at once. If one is displaced, it counts once more.
pub const WRONG_CODES: usize = 100_000;

/// How long a wrong code is remembered after it was last sent, in ms. A device that was off for a weekend sends it
/// again.
pub const WRONG_CODE_MS: u64 = 7 * DAY_MS;
