//! The second factor of a logon whose password the machine has checked.

use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// One step of a login. The first has neither `typed` nor `state`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentLogin))]
pub struct Login {
    /// The user name, the same in every step.
    pub user: String,
    /// A code, or the `answer` of a choice. Empty to ask whether the user has approved. Never the password.
    #[serde(default)]
    pub typed: Confidential,
    /// The `state` of the latest challenge.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<String>,
    /// The user's own IP address, such as that of a Remote Desktop client.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(feature = "openapi", schema(value_type = Option<String>))]
    pub address: Option<IpAddr>,
    pub kind: LogonKind,
    /// 16 to 128 random bytes of text, new for each step. The same request gets the same verdict on every node.
    pub idempotency_key: String,
}

/// What the user is logging on to. Rules see it as the attribute NAS-Port-Id.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentLogonKind))]
#[serde(rename_all = "snake_case")]
pub enum LogonKind {
    /// A logon at the machine itself.
    Logon,
    /// Unlocking a session at the machine itself.
    Unlock,
    /// A logon or an unlock through Remote Desktop.
    Remote,
    /// A prompt of User Account Control.
    Elevation,
    /// A sign-in at AD FS.
    Adfs,
    /// A value from a later release.
    #[serde(other)]
    Other,
}

/// The result of one step. The reason for a rejection is recorded only in the audit.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentLoginResult))]
pub struct LoginResult {
    pub result: Verdict,
    /// Present if the result is `challenge`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub challenge: Option<Challenge>,
    /// Present if this accept starts or renews the user's offline allowance. Otherwise an earlier one runs on.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub offline: Option<OfflineAllowance>,
    /// The application's own text for an accept or a rejection.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub message: Option<String>,
}

/// The verdict on a step. Treat an unknown one as a rejection.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentVerdict))]
#[serde(rename_all = "snake_case")]
pub enum Verdict {
    Accepted,
    /// The login is over. Another attempt starts without a `state`.
    Rejected,
    /// Another answer is needed.
    Challenge,
    /// No one has approved yet. The latest challenge still applies: send the same request again in a second.
    Waiting,
    /// A value from a later release.
    #[serde(other)]
    Other,
}

/// What to ask the user.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentChallenge))]
#[serde(default)]
pub struct Challenge {
    /// Send it with the answer, to any node.
    pub state: String,
    /// The question in English, for agents that do not write their own.
    pub prompt: String,
    /// The user has a code to type. Otherwise only a recovery code could be typed.
    pub takes_code: bool,
    /// The PIN comes in front of the code.
    pub has_pin: bool,
    /// The login waits for a phone, an email link or approvers: answer with nothing typed.
    pub waits: bool,
    /// The number to enter on the phone, or on the page of the link.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<String>,
    /// A hint at the address to which a code or a link was just sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub sent_to: Option<String>,
    /// Other methods that the user can choose.
    pub choices: Vec<Choice>,
}

/// A method that the user can choose.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentChoice))]
pub struct Choice {
    /// What to send as `typed` to choose it.
    pub answer: String,
    pub method: Method,
    /// A hint at the address, or the name of the phone.
    pub hint: String,
}

/// How a choice reaches the user.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentMethod))]
#[serde(rename_all = "snake_case")]
pub enum Method {
    Push,
    Sms,
    Email,
    Voice,
    /// A value from a later release.
    #[serde(other)]
    Other,
}

/// How long and how often the user may log on to this machine without the cluster, from now on.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "openapi", derive(utoipa::ToSchema), schema(as = AgentOfflineAllowance))]
pub struct OfflineAllowance {
    /// Whole days, rounded down if the user's token expires first.
    pub days: u32,
    /// The same time in seconds, not rounded. Use it in place of `days`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lifetime_s: Option<u64>,
    pub logons: u32,
    /// Store it with the offline credential, and send it with each check-in. If an allowance brings a different one,
    /// delete the credential: it may be on a phone that was lost.
    pub grant: String,
    /// Send it with each check-in in place of `grant`, so that the cluster can also check the tokens that were used.
    /// It can change with each login, and that is no reason to delete the credential.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub proof: Option<String>,
}
