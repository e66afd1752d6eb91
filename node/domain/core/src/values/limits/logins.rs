//! Limits of logins, and of what the state remembers about them.

/// Verdicts remembered at once, by the request's fingerprint. 30,000 logins a second (the most that one node is
/// designed for) over 120 s, about 130 bytes each. Beyond it a login gets [`crate::Refusal::LimitReached`]: silence,
/// and the NAS tries again.
pub const FINGERPRINTS: usize = 4_000_000;

/// Spent conversations remembered at once. A conversation needs a right password, and one Argon2id costs 30 ms of a
/// core, so 64 cores need 11 minutes to fill it.
pub const CONVERSATIONS: usize = 1_000_000;

/// Spent tickets remembered at once: 1,600 proofs of work a second. Beyond that, tickets expire sooner.
pub const TICKETS: usize = 1_000_000;

/// Spent tickets that stay after their expiry, in case the clocks are set back: a day's worth at one per second.
pub(crate) const TICKETS_KEPT: usize = 100_000;

/// The shortest time that a fingerprint is remembered, in ms: the longest sum of retries seen in practice is 90 s.
pub const RETENTION_MS_MIN: u64 = 120_000;

/// The longest time that a fingerprint is remembered, in ms: a client cannot claim memory for ever.
pub const RETENTION_MS_MAX: u64 = 900_000;

/// The longest time, in ms, in which a device can send an accepted login again as another request: longer than the
/// retries of any device, and short, because someone else may have seen what was typed.
pub const SAME_LOGIN_MS_MAX: u64 = 120_000;

/// Accepted logins remembered at once by what stays the same in them, about 130 bytes each. Beyond that no more are,
/// and a device that sends one again gets a reject.
pub const SAME_LOGINS: usize = 1_000_000;

/// A verdict that was judged longer ago than this, in ms, is refused, and no reply is sent later than that. Also how
/// far the judging node's clock may be ahead.
pub const JUDGEMENT_MS: u64 = 10_000;

/// The longest time in which a challenge can be answered, in ms; the policy chooses a value up to this.
pub const CHALLENGE_MS_MAX: u64 = 600_000;

/// Further tries at a code in one sign-in. Malformed codes do not count towards a lock, but each spends a conversation.
pub const CODE_RETRIES: u8 = 10;

/// How long a spent conversation is remembered, in ms: longer than any challenge lives, with both clocks at their
/// worst.
pub const CONVERSATION_MEMORY_MS: u64 = CHALLENGE_MS_MAX + 2 * JUDGEMENT_MS;

/// The longest user name that a verdict holds without an allocation, in bytes: enough for most email addresses.
pub(crate) const INLINE_NAME_BYTES: usize = 31;

/// Factors that an application may ask for. A record of those already proven has to fit into a State attribute.
pub const FACTORS_PER_APPLICATION: usize = 3;

/// Bytes of a masked address.
pub const HINT_BYTES: usize = 48;

/// Bytes of a challenge's sealed content: a State attribute holds 253 (RFC 2865, section 5.24), of which sealing takes
/// 44.
pub const CONVERSATION_BYTES: usize = 209;

/// Bytes of input that is kept until a later packet, when it can be judged: what [`CONVERSATION_BYTES`] leaves room
/// for. Two codes of a YubiKey, each behind the longest PIN.
pub const KEPT_BYTES: usize = 112;

/// Bytes of a challenge's text: one Reply-Message (RFC 2865, section 5.18).
pub const PROMPT_BYTES: usize = 253;

/// How much of a phone's name a menu shows, so that several fit into a prompt.
pub const MENU_NAME_BYTES: usize = 32;

/// RADIUS clients of one device type that users are told by name. More are a fleet, whose names mean nothing to users.
pub const DEVICES_NAMED: usize = 3;

/// Clients for which a user is told how to log in: about one screen of a phone.
pub const INSTRUCTIONS: usize = 6;

/// Bytes of a portal's address that leave room in a challenge for its sentence and the rest of a link.
pub const PROMPT_URL_BYTES: usize = 130;
