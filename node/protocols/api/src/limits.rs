//! Limits that clients of the API can run into. They are part of the interface; limits that only protect the server are
//! in `quorate-web`.

/// Default number of items on a page: a screenful, a few kilobytes.
pub const PAGE_DEFAULT: u32 = 100;

/// Maximum number of items on a page: about 500 KB of users, so that no response occupies the server for long.
pub const PAGE_MAX: u32 = 1_000;

/// Maximum number of users in one import request. Even with long names, a user with a token takes less than 2 KB of
/// JSON, so a full request fits into [`BODY_MAX_BYTES`], and its two log entries into the request's deadline.
pub const IMPORT_MAX: usize = 500;

/// Maximum number of clients in a batch, which has to fit into one log entry.
pub const CLIENT_BATCH_MAX: usize = 1_000;

/// Maximum size of a request body, in bytes: a full import with room to spare.
pub const BODY_MAX_BYTES: usize = 1024 * 1024;

/// Maximum size of a request with a whole configuration or a TLS profile, in bytes: about 30,000 clients, or revocation
/// lists with 200,000 entries.
pub const CONFIGURATION_MAX_BYTES: usize = 16 * BODY_MAX_BYTES;

/// Maximum size of a request with a FIDO metadata file, in bytes. The file had 12 MB in 2026, and grows with each model.
pub const FIDO_METADATA_MAX_BYTES: usize = 32 * BODY_MAX_BYTES;

/// How long a request for audit records may wait for new ones, in seconds: less than the idle timeout of common proxies
/// (60 s).
pub const FOLLOW_WAIT_MAX_S: u64 = 30;

/// Default lifetime of a join token, in seconds. An hour is enough to set up the other machine, and too short for a
/// token found in last week's chat.
pub const JOIN_TOKEN_LIFETIME_S: u64 = 3_600;

/// Default lifetime of a machine token, in seconds: a day, in which deployment tools reach most machines.
pub const MACHINE_TOKEN_LIFETIME_S: u64 = 86_400;
