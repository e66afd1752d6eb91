//! Limits of risk ratings and address sources.

use std::time::Duration;

use super::DAY_MS;

/// The highest score of a login. Scores are points, not probabilities.
pub const RISK_SCORE_MAX: u8 = 100;

/// Signals in one rating: more than there are kinds of them.
pub const RISK_SIGNALS: usize = 32;

/// Addresses in a user's history. Together with [`RISK_BROWSERS`], they fill 1 kB.
pub const RISK_ADDRESSES: usize = 15;

/// Browsers in a user's history.
pub const RISK_BROWSERS: usize = 7;

/// How long an unused address or browser stays familiar: longer than a semester break.
pub const RISK_HISTORY_MS: u64 = 180 * DAY_MS;

/// How long a reported login, a denied push, a reset or a new factor counts as recent: a long weekend.
pub const RISK_INCIDENT_MS: u64 = 3 * DAY_MS;

/// The window in which failures are counted, for a user and for an address.
pub const RISK_FAILURES_MS: u64 = 3_600_000;

/// How long a user's logins are not rated High after the helpdesk has cleared a false alarm.
pub const RISK_CLEARED_MS: u64 = DAY_MS;

/// Names that must fail from one address before it counts as spraying: more than one user mistypes.
pub const SPRAYED_NAMES_MIN: usize = 10;

/// Failed names that are remembered for one address, at four bytes each.
pub const SPRAYED_NAMES_MAX: usize = 200;

/// Addresses whose failed names are remembered: 16 MB at most. The oldest one makes room for a new one.
pub const SPRAYING_ADDRESSES: usize = 20_000;

/// Countries of one trip. They are part of the user's history.
pub const TRIP_COUNTRIES: usize = 5;

/// How far in the future a trip may end. It has to end before the history expires.
pub const TRIP_MS: u64 = 120 * DAY_MS;

/// Two databases and several lists of each kind, for IPv4 and IPv6. Every login is looked up in all of them.
pub const ADDRESS_SOURCES: usize = 32;

/// Entries in the settings of an address list. They are searched one by one; longer lists belong in a file.
pub const ADDRESS_ENTRIES: usize = 200;

/// Up to a year between two refreshes of an address source; 0 turns the schedule off.
pub const ADDRESS_REFRESH_HOURS: std::ops::RangeInclusive<u32> = 0..=366 * 24;

/// How long a download or a copy may take: a city database at about 1 Mbit/s.
pub const ADDRESS_FETCH_DEADLINE: Duration = Duration::from_secs(20 * 60);
