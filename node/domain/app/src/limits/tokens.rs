//! Limits of tokens, phones and passkeys.

use std::time::Duration;

use quorate_pacing::Rate;

/// The part of a login's time that is reserved for committing the verdict after waiting for a phone, even if the leader
/// changes.
pub const PHONE_RESERVE: Duration = Duration::from_millis(1_500);

/// How long a NAS waits for a phone if no one has said so, and it is not as impatient as the defaults: five seconds and
/// ten tries, as the guide recommends.
pub const USUAL_PATIENCE: Duration = Duration::from_secs(50);

/// Phones that may wait for a question on one node at a time. Each uses a connection, and administrators and API
/// callers need some too; phones behind one proxy use at most half of what one address may have.
pub const PHONES_LISTENING: usize = 64;

/// Logins over the API that may wait on one node for the answer to one question: a request, its repetition, and another
/// attempt by an impatient user. More would use up connections that others need.
pub const LOGINS_PER_QUESTION: usize = 3;

/// The same for RADIUS, which has no connections: some NASes sign every try anew and only hear the reply to the last
/// one.
pub const REQUESTS_PER_QUESTION: usize = 16;

/// How far a phone's clock may be off when it waits for questions. Phones get the time from their network.
pub const PHONE_CLOCK: Duration = Duration::from_secs(60);

/// Bytes of the endpoint of a subscription to Web Push. Those of Windows, the longest, have about 500.
pub const PUSH_ENDPOINT_BYTES: usize = 2_048;

/// Changes of one phone's subscription. Each is a log entry, and a phone needs one in months.
pub const SUBSCRIBING: Rate = Rate::per_second(1).with_burst(5);

/// Delay for callers that are not known phones, once they have used up a budget like the one for rejects.
pub const STRANGER_DELAY: Duration = Duration::from_secs(1);

/// How long a phone can be enrolled by default: the user either scans the code from a screen or has to find an email.
pub const PHONE_ENROLMENT_LIFETIME: Duration = Duration::from_secs(24 * 3600);

/// Length in bytes of the secret that a phone enrols with.
pub const PHONE_SECRET_BYTES: usize = 32;

/// How long a passkey ceremony may take: time enough to fetch a phone or a key.
pub const CEREMONY_MS: u64 = 300_000;

/// Length of a token's seed in bytes. RFC 4226 section 4 requires 16 and recommends 20; SHA-512 uses 64.
pub const SEED_BYTES: std::ops::RangeInclusive<usize> = 16..=64;

/// The same if an administrator allows a short key. Some products still issue 80 bits, or 16 characters of base 32.
pub const SHORT_SEED_BYTES: std::ops::RangeInclusive<usize> = 10..=64;

/// Default number of codes on a recovery sheet.
pub const RECOVERY_CODES: u8 = 10;

/// Default lifetime of a temporary code: a working day and the following night.
pub const TEMPORARY_LIFETIME: Duration = Duration::from_secs(24 * 3600);

/// Default lifetime of a registration code: a letter takes a few days. The invitation emails state it.
pub const REGISTRATION_LIFETIME: Duration = Duration::from_secs(7 * 86_400);

/// Default number of times that a temporary code can be used.
pub const TEMPORARY_USES: u32 = 20;

/// Length of a YubiKey's AES key in bytes.
pub const YUBIKEY_KEY_BYTES: usize = 16;

/// Length of a YubiKey's private ID in bytes.
pub const YUBIKEY_PRIVATE_ID_BYTES: usize = 6;
