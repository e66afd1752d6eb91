//! Limits of passwords and their hashing.

use std::time::Duration;

/// How long an idle hash thread keeps its 19 MiB: throughout a busy hour, but not overnight.
pub const HASH_MEMORY_KEPT: Duration = Duration::from_secs(5);

/// Passwords of one user from one source that may wait to be hashed, in addition to the one in progress: a second of
/// work, enough for an application that opens a pool of connections with one account.
pub const HASHES_WAITING_PER_USER: usize = 30;

/// Passwords that may wait per hash thread: at 30 to 40 ms each, a device that waits for ten seconds still gets the
/// last answer.
pub const HASHES_WAITING_PER_THREAD: usize = 240;

/// How many of those may come through one client, so that a flooded gateway leaves room for the others.
pub const HASHES_WAITING_PER_CLIENT_AND_THREAD: usize = 180;

/// How many of a client's may come from one user address: two seconds of work, enough for an office behind one address.
pub const HASHES_WAITING_PER_ADDRESS_AND_THREAD: usize = 60;

/// The part of a login's time that is reserved when a directory does not answer but a password is remembered: for a
/// queued Argon2id and the verdict.
pub const RECALL_RESERVE: Duration = Duration::from_secs(3);

/// The part of a login's time that its first hash must leave for the others and the verdict. Otherwise a wrong password,
/// which can need six hashes, could run out of time and remain uncounted where the right one gets a reply.
pub const FURTHER_HASHES_RESERVE: Duration = Duration::from_secs(1);

/// The same for an imported hash, for each character set that is tried. Each of three readings can take half a second,
/// after waiting as long for another login's hash.
pub const FURTHER_FOREIGN_HASHES_RESERVE: Duration = Duration::from_secs(3);

/// How long a login's background task tries to replace an imported password hash. The next login tries again.
pub const REHASH_DEADLINE: Duration = Duration::from_secs(10);

/// How long a login waits for its password to be remembered; after that it continues without.
pub const REMEMBER_PATIENCE: Duration = Duration::from_secs(2);

/// Users whose remembered password a node keeps track of: 16 bytes each. For any others, one more Argon2id per login.
pub const REMEMBERED_USERS: usize = 100_000;
