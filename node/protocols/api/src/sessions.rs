//! The sessions of users, and their other remembered logins.

use serde::{Deserialize, Serialize};

/// A session or another remembered login that has not ended. It is listed until it expires, even if it has been idle for too long to be used.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct UserSession {
    /// `e-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "e-00c0ffee00c0ffee"))]
    pub id: String,
    /// `session`, `single_sign_on`, `offline_grant`, `trusted_browser`, `station`, `tls_session`, `advance_code`,
    /// `registration_code`, `challenge` or `approval`.
    #[serde(default)]
    pub kind: String,
    /// Whether it is a single sign-on session, which several clients can share.
    pub single_sign_on: bool,
    /// Whether it is the offline access of an OpenID Connect client, which no browser holds.
    pub offline: bool,
    /// The names of the clients that the user has signed in to with it.
    pub clients: Vec<String>,
    /// The IP address from which it started; empty if that is not stored.
    pub address: String,
    /// A description of the browser, or the name of the station or token; may be empty.
    pub browser: String,
    /// When it started, in milliseconds since 1970; 0 if that is not stored.
    pub started_ms: u64,
    /// When it ends at the latest, in milliseconds since 1970; 0 if it does not expire.
    pub expires_ms: u64,
}
