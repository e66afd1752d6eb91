//! The risk ratings of logins, and what the risk model knows about a user.

use serde::{Deserialize, Serialize};

use crate::CodedMessage;

/// How a risk policy rated a login.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct LoginRating {
    /// The name of the policy, or its ID if it no longer exists.
    pub policy: String,
    /// `safe`, `low`, `moderate` or `high`.
    pub level: String,
    /// The sum of the signals' points, up to 100.
    pub score: u8,
    /// What the policy did: `observed`, `unchanged`, `stepped_up`, `refused`, `refused_without_token`,
    /// `allowed_without_token`, `refused_without_prompt` or `allowed_without_prompt`.
    pub action: Option<String>,
    /// The signal with the most points comes first. Empty if everything was familiar.
    pub signals: Vec<RatingSignal>,
    /// Absent if the client did not report the user's address.
    pub origin: Option<LoginOrigin>,
    /// The browser and operating system, such as `Firefox, Linux`.
    pub browser: Option<String>,
}

/// One finding about a login.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RatingSignal {
    /// A stable name, such as `new_country`. New names may be added.
    pub signal: String,
    /// Zero for a signal that only explains or limits the level.
    pub points: u8,
    pub message: CodedMessage,
}

/// Where a login came from.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct LoginOrigin {
    /// An IPv4 address, or the /64 network of an IPv6 address.
    pub address: String,
    /// The number of the autonomous system.
    pub asn: Option<u32>,
    /// A code of ISO 3166-1, such as `PT`.
    pub country: Option<String>,
}

/// What a user's logins are compared with.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskProfile {
    /// The most recent one comes first.
    pub networks: Vec<KnownNetwork>,
    /// The most recent one comes first.
    pub browsers: Vec<KnownBrowser>,
    pub incidents: Vec<RiskIncident>,
    /// The number of wrong passwords and codes within an hour.
    pub failures: u16,
    /// A false alarm was cleared, and the user's logins are not rated High until this time.
    pub cleared_until_ms: Option<u64>,
    /// The current or upcoming trip.
    pub trip: Option<Trip>,
}

/// An address from which a user has completed a login.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct KnownNetwork {
    pub origin: LoginOrigin,
    /// The count restarts at zero when the user reports someone else's login.
    pub logins: u16,
    pub last_login_ms: u64,
}

/// A browser in which a user has completed a login.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct KnownBrowser {
    /// Such as `Firefox, Linux`. Absent if neither the browser nor the operating system was recognised.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub name: Option<String>,
    /// The count restarts at zero when the user reports someone else's login.
    pub logins: u16,
    pub last_login_ms: u64,
}

/// A recent event that can raise the score of a user's logins.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RiskIncident {
    /// `reported`, `denied_push`, `password_reset` or `new_factor`.
    pub kind: String,
    pub at_ms: u64,
    pub message: CodedMessage,
}

/// An announced trip. Its countries do not count as new, and getting there is not impossible travel.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Trip {
    /// Codes of ISO 3166-1, such as `PT`.
    pub countries: Vec<String>,
    pub from_ms: u64,
    pub until_ms: u64,
}

/// A trip that replaces the user's current one.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetTrip {
    /// One to five codes of ISO 3166-1, such as `PT`.
    pub countries: Vec<String>,
    /// Default: now.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub from_ms: Option<u64>,
    /// At most 120 days from now.
    pub until_ms: u64,
}
