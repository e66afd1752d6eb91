//! Limits of sessions, of the pages that users see, and of CAPTCHAs.

use std::time::Duration;

use quorate_pacing::Rate;

/// Sites whose refusal at a portal a node audits within [`REFUSALS_MS`]: under 40,000 records a day in a flood.
pub const REFUSALS: usize = 256;

/// For so long, further refusals of the same site are not audited: one visit is many requests.
pub const REFUSALS_MS: u64 = 600_000;

/// How long a page waits for a quorum to confirm its session: longer than an election, shorter than users' patience.
pub const SESSION_DEADLINE: Duration = Duration::from_secs(5);

/// How long an answer of the login page can be redeemed, in seconds: one redirect, over a bad link and an election.
pub const LOGIN_ANSWER_S: u64 = 120;

/// The length of its verifier (RFC 7636, section 4.1). An application that finds none must not get by with "".
pub const VERIFIER_CHARS: std::ops::RangeInclusive<usize> = 43..=128;

/// How long a form can be sent, in ms: it may stay open over lunch.
pub const FORM_MS: u64 = 4 * 3_600_000;

/// Logins of one user at a node that need only the single sign-on cookie. Each writes audit records and can displace a
/// session. The burst allows for a browser that reopens all its tabs.
pub const SSO_LOGINS: Rate = Rate::per_second(1).with_burst(100);

/// Users who have such a limit of their own at a time.
pub const SSO_LOGIN_USERS: usize = 100_000;

/// The least contrast of the accent colour with white: it leaves the 4.5 of WCAG 2.2 AA on tinted backgrounds.
pub const ACCENT_CONTRAST: f64 = 5.4;

/// How long the puzzle of a proof of work is valid. A page that is open for half of that gets another.
pub const PUZZLE_MS: u64 = 600_000;

/// Rounds of PBKDF2 in one try of a proof of work: enough that a browser spends its time in native code, as a bot
/// does, and few enough that checking one takes less than a millisecond.
pub const PUZZLE_ROUNDS: std::num::NonZeroU32 = std::num::NonZeroU32::new(1_000).expect("invariant: not zero");

/// Bytes of an answer to a CAPTCHA. Those of reCAPTCHA have a few thousand.
pub const CAPTCHA_ANSWER_BYTES: usize = 16_384;

/// How long reCAPTCHA may take to verify an answer: a user is waiting.
pub const RECAPTCHA_DEADLINE: Duration = Duration::from_secs(10);

/// Answers that a node has reCAPTCHA verify at once. Strangers cause them, and each takes a socket.
pub const RECAPTCHAS_AT_ONCE: usize = 64;

/// Bytes of reCAPTCHA's verdict, which has five short fields.
pub const RECAPTCHA_VERDICT_BYTES: usize = 8_192;

/// Bytes of the large pages that a node holds for each audience: about 2,000 long forms.
pub const HELD_PAGES_BYTES: usize = 16 << 20;

/// Bytes of one held page of the console. It must fit into one answer between nodes.
pub const HELD_STAFF_PAGE_BYTES: usize = 3 << 20;

/// Bytes of one held page that anyone can cause, and then have sent between nodes. One with a QR code has about 4 KiB.
pub const HELD_PUBLIC_PAGE_BYTES: usize = 32 << 10;

/// How long a held page is safe from being replaced by newer ones: its browser must be able to follow the redirect.
pub const HELD_PAGE_GRACE: Duration = Duration::from_secs(30);

/// Time to fetch a held page from another node: enough for the largest one at 5 Mbit/s.
pub const HELD_PAGE_DEADLINE: Duration = Duration::from_secs(5);

/// How long Back and reload show the result of a form, in ms: as long as any challenge can be answered.
pub const KEPT_PAGE_MS: u64 = quorate_core::limits::CHALLENGE_MS_MAX;
