//! Readers and writers for the users and tokens of other products.
//!
//! ```text
//!            ┌─ users_csv ─ ldif ─ freeradius ───────────────────┐            ┌─ users
//! bytes ─ text ─ privacyidea (csv, export, tables) ──────────────┼─ intake ───┼─ tokens
//!            └─ pskc ─ safenet ─ oath_csv ─ yubico_csv ─ otpauth ┘            └─ report, a line per row
//! ```
//!
//! [`read`] takes the bytes of a file and returns an [`Import`]: users and tokens, independent of any product, and a
//! [`Report`] with the result of every row. [`dry_run`] returns only the report. An invalid row never stops the others
//! from being read. Only a file with one enclosing structure (XML, an encrypted envelope) can be invalid as a whole.
//!
//! This module is pure: it opens no files, reads no clock and draws no randomness; the caller provides what it needs of
//! them. It knows nothing of Quorate's state, of existing users or of what a domain means; the caller decides about
//! that.
//!
//! Input comes from outside and can contain anything. Sizes and counts are bounded ([`crate::limits`]), no input
//! makes a reader panic, XML entities are not expanded, and the computation that a file can ask for (PBKDF2) has an
//! upper limit. Memory use is proportional to the input, which is limited to [`crate::limits::INPUT_BYTES`].
//!
//! Caveats
//! - Secrets are wiped wherever this module holds them. The input belongs to the caller, who must wipe it.
//! - Names are checked, but not normalised: `Alice` and `alice` in one file are duplicates only as far as ASCII goes.
//! - A hash is copied and not computed, so a wrong hash in the right form is only noticed at the first login.

mod active_directory;
mod charset;
pub(crate) mod columns;
mod crypto;
pub(crate) mod csv;
mod date;
mod detect;
mod drift;
mod encoding;
mod error;
pub(crate) mod fields;
mod format;
mod freeradius;
mod intake;
mod ldif;
mod migration;
mod model;
mod oath_csv;
mod oath_csv_write;
mod otpauth;
pub(crate) mod password;
mod privacyidea;
mod protobuf;
mod pskc;
pub(crate) mod quote;
mod read;
mod report;
mod restrictions;
mod safenet;
mod secret;
pub(crate) mod spreadsheet;
pub(crate) mod sql;
pub(crate) mod text;
mod users_csv;
mod users_csv_write;
mod xml;
mod yubico_csv;

pub use charset::{Charset, NoSuchCharset};
pub use detect::detect;
pub use error::ImportError;
pub use format::{Format, NoSuchFormat};
pub use freeradius::{ImportedAttribute, ImportedReply, ReplyOwner};
pub use ldif::{ldif, ldif_pieces};
pub use model::{Algorithm, ImportedPassword, ImportedToken, ImportedUser, TokenKind, UserName, YubikeyCounters};
pub use oath_csv_write::{OathCsv, oath_csv};
pub use password::{Argon2id, ForeignHash, ForeignScheme, PasswordHash, PasswordScheme};
pub use pskc::{Protection, PskcDocument, PskcWriteError, PskcWriter, pskc, shared_key};
pub use read::{Import, Options, dry_run, read};
pub use report::{Outcome, Report, RowReport, Totals};
pub use spreadsheet::guarded;
pub use users_csv_write::{Hashes, users_csv, users_csv_pieces};
