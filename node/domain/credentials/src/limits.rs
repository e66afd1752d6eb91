//! All limits of this crate, each with its reason.

/// Length of a local password in bytes. RFC 2865 section 5.2 carries 128, and in one-step logins a code of up to eight
/// digits follows in the same field.
pub const PASSWORD_BYTES: std::ops::RangeInclusive<usize> = 1..=120;

/// User names with fewer characters may be part of a password: one or two letters occur in half of all passwords.
pub const NAME_CHARS_BARRED: usize = 3;

/// Digits and special characters that can be added to a common password without making it uncommon: a year and two
/// more.
pub const COMMON_PASSWORD_EXTRAS: usize = 6;

/// The different characters that a passphrase must have. Any four ordinary words have more.
pub const PASSPHRASE_DIFFERENT_CHARS: usize = 8;
