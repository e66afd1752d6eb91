//! Limits of sessions and trusted browsers.

use super::{DAY_MS, HOUR_MS};

/// How long a device is trusted unless the policy says otherwise, in ms: 30 days.
pub const TRUST_MS_DEFAULT: u64 = 30 * DAY_MS;

/// How long a policy may have a device trusted, in ms: an hour to a year. Less is useless, and more is practically for
/// ever.
pub const TRUST_MS: std::ops::RangeInclusive<u64> = 3_600_000..=366 * DAY_MS;

/// Devices that one user trusts at once: a browser or two on each machine that the user works at. A new one replaces
/// the oldest.
pub const DEVICES_PER_USER: usize = 16;

/// Devices that are trusted at once, about 350 bytes each with their indexes. Each needs a login with a code.
pub const DEVICES: usize = 1_000_000;

/// Bytes of a device's name: which browser it is, and on which system.
pub const DEVICE_NAME_BYTES: usize = 128;

/// How long after a login its device may be trusted, in ms: as long as someone looks at the question.
pub const TRUST_OFFER_MS: u64 = 300_000;

/// Offers to trust a device at once, about 100 bytes each. Beyond that no more offers are made, and logins work as
/// before.
pub const TRUST_OFFERS: usize = 500_000;

/// How long after an accepted login its session may begin, in ms: the node that judged it asks at once.
pub const SESSION_OFFER_MS: u64 = 60_000;

/// How long a sign-in link works, in ms: long enough to carry it from a terminal to a browser.
pub const SIGN_IN_LINK_MS: u64 = 900_000;

/// Sessions at once, about 250 bytes each: five for each of 100,000 users. There can be as many SSO sessions.
pub const SESSIONS: usize = 500_000;

/// Offers of a session at once. All but links are taken within moments.
pub const SESSION_OFFERS: usize = 20_000;

/// Sessions, and offers of one, that only the console can take: users must not be able to keep administrators out.
pub const RESERVED_FOR_CONSOLE: usize = 10_000;

/// How long a session at a portal lasts at most, in ms: users come for one job, often from a shared computer.
pub const PORTAL_SESSION_MS: u64 = HOUR_MS;

/// The same at another identity provider, for which a session only carries one answer.
pub const EXTERNAL_MFA_SESSION_MS: u64 = 600_000;

/// Sessions of one user at the console, and as many elsewhere; one more ends the oldest. No one uses more in a day.
pub const SESSIONS_PER_USER: usize = 32;

/// Sent forms that a session remembers. A form that has stayed open while so many newer ones were sent has expired.
pub const FORMS_PER_SESSION: usize = 64;

/// The limits that can be set for sessions, in ms. No one should be signed in for more than a week.
pub const SESSION_MS: std::ops::RangeInclusive<u64> = 1_000..=7 * DAY_MS;

/// The idle timeout of single sign-on at a new portal: a working day, because work in an application is not activity.
pub const DEFAULT_SSO_IDLE_MS: u64 = 8 * HOUR_MS;
