//! The sessions that RADIUS devices report by accounting.

use serde::{Deserialize, Serialize};

/// A session at a VPN gateway, a Wi-Fi controller or another RADIUS device. Times are in milliseconds since 1970.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RadiusSession {
    /// `acct-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "acct-00c0ffee00c0ffee"))]
    pub id: String,
    /// User-Name as the device reports it, without a code.
    pub user_name: String,
    /// The ID of the user with that name, if there is one.
    pub user: Option<String>,
    /// The name of the client, or its ID if it has been deleted.
    pub client: String,
    /// The address from which the device reports.
    pub device_address: String,
    /// The device's own ID for the session.
    pub acct_session_id: String,
    /// Calling-Station-Id: the user's public address or MAC address.
    pub station: Option<String>,
    /// The IP address that the user was given.
    pub framed_address: Option<String>,
    pub started_ms: u64,
    /// The time of the latest report, or of the end.
    pub updated_ms: u64,
    /// What the device has received from the user.
    pub input_bytes: u64,
    /// What the device has sent to the user.
    pub output_bytes: u64,
    pub status: RadiusSessionStatus,
    /// The Error-Cause with which the device rejected a Disconnect-Request (RFC 5176, section 3.5).
    pub error_cause: Option<u32>,
    /// Whether the session is active, and its client accepts Disconnect-Requests.
    pub can_disconnect: bool,
}

/// Whether a session is active, and the result of a request to disconnect it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum RadiusSessionStatus {
    Active,
    /// Disconnect-Requests are being sent.
    Disconnecting,
    /// The device has rejected the request. The session may still be active.
    DisconnectRejected,
    /// The device could not be reached. The session may still be active.
    DisconnectUnanswered,
    /// The device has confirmed the request.
    Disconnected,
    Ended,
}

/// Which sessions to list.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct RadiusSessionQuery {
    /// Maximum number of items, 1 to 1,000. Default: 100.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub limit: Option<u32>,
    /// The `next` of the previous page. Absent for the first page.
    pub after: Option<String>,
    /// The name or ID of a user.
    pub user: Option<String>,
    /// The name or ID of a client.
    pub client: Option<String>,
    /// A part of the user name, the station or the assigned address.
    pub contains: Option<String>,
    /// Also list sessions that ended in the last ten minutes, or were disconnected in the last day.
    pub include_ended: Option<bool>,
}
