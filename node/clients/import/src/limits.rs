//! Limits of this crate, with reasons.

use std::ops::RangeInclusive;
use std::time::Duration;

/// Bytes of a file. A million users with a token each are about 200 MB of CSV.
pub const INPUT_BYTES: usize = 256 << 20;

/// Size of a file of clients, in bytes: a full batch with long comments.
pub const CLIENT_FILE_BYTES: usize = 2 << 20;

/// Rows that are read and reported. One cluster is designed for a million users, and nobody would read a longer report.
pub const ROWS: usize = 1_000_000;

/// Bytes of one row of CSV, one value in a dump or one attribute in LDIF. The longest in practice are users' lists of
/// groups. This also limits how far a quote that is never closed is followed.
pub const ROW_BYTES: usize = 64 << 10;

/// Rows in which the header of a table is looked for. Titles and export details above it have a few lines.
pub const TITLE_ROWS: usize = 20;

/// Texts in a dump that are followed to the end of the file because their closing quote is missing.
pub const ENDLESS_TEXTS: usize = 8;

/// Columns of a table. Exports of directories have up to a hundred.
pub const COLUMNS: usize = 256;

/// Attribute lines of one LDIF entry. A group of a large site has one for each member.
pub const ENTRY_LINES: usize = 1_000_000;

/// Bytes of the name of a user, group or domain: one RADIUS attribute (RFC 2865 section 5), as everywhere in Quorate.
pub const NAME_BYTES: usize = 253;

/// Bytes of a descriptive text (display name, mail address, token name, issuer). RFC 5321 section 4.5.3.1 limits
/// addresses to 256.
pub const TEXT_BYTES: usize = 256;

/// Groups of one user. Active Directory refuses a logon with more than 1,015.
pub const GROUPS_PER_USER: usize = 1_024;

/// Bytes of a clear-text password: what a RADIUS packet carries (RFC 2865 section 5.2), less a code in the same field.
pub const PASSWORD_BYTES: RangeInclusive<usize> = 1..=120;

/// Bytes of a password hash as text. The longest known, PBKDF2 with SHA-512 and a long salt, has about 250.
pub const HASH_BYTES: usize = 512;

/// Bytes of a token secret that Quorate accepts: RFC 4226 section 4 requires 16, and 64 is the output of SHA-512.
pub const SECRET_BYTES: RangeInclusive<usize> = 16..=64;

/// The same if an administrator allows short keys. Some products still issue 80 bits, or 16 characters of base 32.
pub const SHORT_SECRET_BYTES: RangeInclusive<usize> = 10..=64;

/// Bytes of a secret that readers decode at all, whatever the caller allows.
pub const SECRET_BYTES_MAX: usize = 256;

/// Symbols from which on a text with a single mistake is recognised as a secret: 10 bytes in base 32, as early apps
/// had.
pub const NEAR_SYMBOLS: usize = 16;

/// Symbols of one encoding in a row that show which one is meant: the shortest valid secret in base 32.
pub const RUN_SYMBOLS: usize = 26;

/// Digits of a code: at least 6 (RFC 4226 section 5.3), and nobody types more than 8.
pub const DIGITS: RangeInclusive<u8> = 6..=8;

/// TOTP periods of the tokens in use, in seconds.
pub const PERIOD_S: RangeInclusive<u32> = 15..=300;

/// Timesteps by which a token's clock may be off (`quorate-core` has the same, with the reason).
pub const DRIFT_STEPS: i8 = 60;

/// Bytes of a YubiKey's public ID: six by default, sixteen at most.
pub const YUBIKEY_PUBLIC_ID_BYTES: RangeInclusive<usize> = 1..=16;

/// Bytes of a YubiKey's AES key.
pub const YUBIKEY_KEY_BYTES: usize = 16;

/// Bytes of a key file. The longest is privacyIDEA's with 96 bytes, possibly with some more keys after it.
pub const KEY_FILE_BYTES: usize = 4_096;

/// PBKDF2 iterations that a file may ask for: about five seconds on one core. Without a limit, a file could ask for a
/// week.
pub const PBKDF2_ITERATIONS_MAX: u32 = 5_000_000;

/// PBKDF2 iterations with HMAC-SHA-256 in written files: OWASP's recommendation for passwords.
pub const PBKDF2_ITERATIONS_WRITTEN: u32 = 600_000;

/// Bytes of a PBKDF2 salt that is read.
pub const SALT_BYTES_MAX: usize = 256;

/// Bytes of a PBKDF2 salt that is written (RFC 8018 section 4.1 asks for at least eight).
pub const SALT_BYTES_WRITTEN: usize = 16;

/// Nesting of XML elements. RFC 6030 needs nine.
pub const XML_DEPTH: usize = 32;

/// Elements in one part of a PSKC document that is held in memory as a whole (a key package, the encryption key). RFC
/// 6030 needs about thirty.
pub const XML_ELEMENTS: usize = 512;

/// Bytes of text and attributes in such a part. Certificates are the longest.
pub const XML_PART_BYTES: usize = 256 << 10;

/// Accounts in one migration URI. A QR code holds about ten.
pub const MIGRATION_ACCOUNTS: usize = 1_000;

/// Bytes of the subject in a report, and of text that a message quotes from the file.
pub const QUOTED_BYTES: usize = 100;

/// Bytes of a number or keyword that a message quotes. A secret is longer.
pub const WORD_BYTES: usize = 15;

/// Notes on a whole file in a report. Beyond this, they only repeat the same problem.
pub const NOTES: usize = 100;

/// Bytes at the start of a file that are examined to detect its format.
pub const DETECTED_BYTES: usize = 64 << 10;

/// Users in one piece of a written file.
pub const ROWS_PER_PIECE: usize = 500;

/// Characters in a line of written LDIF (RFC 2849 note 10).
pub const LDIF_LINE: usize = 76;

/// Bytes of rows in one request of an import: half of what a node accepts.
pub const IMPORT_PAGE_BYTES: usize = quorate_api::limits::BODY_MAX_BYTES / 2;

/// Passwords in one request of an import. They take 30 to 40 ms each, one after the other. A request that misses its
/// ten seconds ends the whole import, so there must be room for a node that is twenty times slower under load.
pub const IMPORT_PAGE_HASHES: usize = 10;

/// How often the commit of an import is retried while the node has no quorum or does not answer: for about a minute,
/// longer than any failover.
pub const IMPORT_ORDERS: u32 = 8;

/// Pause before each of these retries.
pub const IMPORT_PAUSE: Duration = Duration::from_secs(1);

/// How many hashes of PINs are computed only to make a note exact. Each takes about a third of a second.
pub const PINS_CHECKED: usize = 16;

/// How many users or tokens a warning names. The dry run has a note at each row.
pub const WARNING_SUBJECTS: usize = 20;
