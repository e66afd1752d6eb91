//! Applications: the factors that a login needs, in order.

use serde::{Deserialize, Serialize};

use crate::Wave;
use crate::configured::configured;

configured!(Application {
    settings: ApplicationSettings,
    created: Application,
    path: "/applications" / "application",
    operation_ids: "Application" / "Applications",
    tag: "Applications",
    nouns: "an" "application" / "applications",
    order: "by name",
    when_disabled: "its logins are rejected",
    safeguards: { create: Preview, change: LockoutCheck, state: Confirmation },
});

/// An application.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Application {
    /// `a-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "a-00c0ffee00c0ffee"))]
    pub id: String,
    pub name: String,
    /// The factors, in the order in which they are requested.
    pub factors: Vec<Factor>,
    /// The kinds of codes that are added if a client asks for a stronger login, or if the user requires MFA.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub on_request: Vec<Way>,
    /// With `on_request`: whether a token counts fully even if its user enrolled it after a weaker login.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub accept_self_enrolled: bool,
    /// Until this time, in milliseconds since 1970, users who never had an active token can log in with only their
    /// password.
    pub passthru_until_ms: Option<u64>,
    /// The groups that have their own date in place of `passthru_until_ms`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub waves: Vec<Wave>,
    /// Whether users in no wave need only their password for as long as `passthru_until_ms` is absent.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub others_wait: bool,
    /// Whether users with a date are invited and reminded automatically.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub rollout_emails: bool,
    pub enrolment: Enrolment,
    /// Whether codes are required even in a trusted browser.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refuses_trust: bool,
    /// Whether portals reject recovery and temporary codes that the factors do not list.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub refuses_spare_codes: bool,
    /// Whether passkeys that can be synced between devices are rejected.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub device_bound_passkeys: bool,
    /// The AAGUIDs of the only passkey models that are accepted. Absent if every model is.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub passkey_models: Vec<String>,
    /// The name of the risk policy that rates its logins.
    pub risk_policy: Option<String>,
    /// The factors that Low and Moderate logins must prove.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub risk_factors: Vec<Factor>,
    /// Absent if its logins need no approval.
    pub approval: Option<Approval>,
    /// Settings that replace those of the policy for this application's logins.
    #[serde(default, skip_serializing_if = "OwnRules::is_empty")]
    pub own: OwnRules,
    /// Texts that users see instead of the default ones.
    #[serde(default, skip_serializing_if = "ReplyTexts::is_empty")]
    pub replies: ReplyTexts,
    pub enabled: bool,
    pub revision: u64,
}

/// Who approves a login after its factors are proven. In a change, absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct Approval {
    /// Whether the user's manager is asked.
    pub manager: Option<bool>,
    /// The group whose members are asked; empty for none.
    pub group: Option<String>,
    /// How many different users have to approve: 1, the default, or 2.
    pub needed: Option<u8>,
    /// How long they have, in milliseconds: 10 seconds to an hour. Default: 10 minutes.
    pub within_ms: Option<u64>,
}

/// An application's own settings. Absent fields: the policy applies.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct OwnRules {
    /// Number of wrong one-time codes that locks a user's second factor. Counted per user, over all applications.
    pub max_code_failures: Option<u32>,
    /// Duration of the lock, in milliseconds.
    pub lock_ms: Option<u64>,
    /// TOTP: how many timesteps before and after the current one are accepted.
    pub totp_window: Option<u8>,
    /// HOTP: how many counters ahead of the next one are accepted.
    pub hotp_look_ahead: Option<u8>,
    /// Time to answer a challenge, in milliseconds.
    pub challenge_ms: Option<u64>,
}

impl OwnRules {
    /// Whether the policy applies to everything.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Texts that users see through the clients of an application: one line of at most 253 bytes each. An empty text counts
/// as absent.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct ReplyTexts {
    /// Shown when a login is accepted.
    pub accept: Option<String>,
    /// Shown when a login is rejected, whatever the reason.
    pub reject: Option<String>,
    /// Shown when a code is requested, unless the user has to choose between several options.
    pub challenge: Option<String>,
}

impl ReplyTexts {
    /// Whether no text is set.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }
}

/// Whether users who never had an active token can enrol their first one during a login.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Enrolment {
    /// They cannot.
    #[default]
    Off,
    /// After the correct password, the user is shown the seed of a new token. The password is the only protection
    /// against strangers.
    Password,
    /// After a valid registration code, the user is shown the seed of a new token.
    RegistrationCode,
}

/// One factor, as a list of alternative ways to prove it. A password is always a factor of its own, and the first or
/// the last one.
pub type Factor = Vec<Way>;

/// A way to prove a factor.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum Way {
    /// The user's password.
    Password,
    /// Any code that the user has: all of the following except static codes.
    Code,
    /// A time-based one-time code (RFC 6238).
    Totp,
    /// A counter-based one-time code (RFC 4226).
    Hotp,
    /// A Yubico OTP.
    Yubikey,
    /// A code from a sheet of recovery codes.
    Recovery,
    /// A temporary code issued by the helpdesk.
    Temporary,
    /// A code sent by text message.
    Sms,
    /// A code sent by email.
    Email,
    /// A link sent by email, after the password. Not part of `code`.
    Link,
    /// A code read out in a phone call.
    Voice,
    /// Approval on the user's phone.
    Push,
    /// Approval on a phone that scans the login's QR code; in browsers and over the API only.
    Qr,
    /// A passkey, in the console only. It replaces the password too.
    Passkey,
    /// A static code; a weak second factor.
    Static,
    /// A registration code, which lets the user enrol a first token. Applications cannot request it otherwise.
    Registration,
}

/// What can be set about an application. Absent fields keep their value; those of a new application have a default,
/// except `name` and `factors`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ApplicationSettings {
    pub name: Option<String>,
    /// One to three factors: codes, optionally with one password before or after them.
    pub factors: Option<Vec<Factor>>,
    /// The kinds of codes that are added if a client asks for a stronger login, or if the user requires MFA. Default:
    /// empty, which adds none.
    pub on_request: Option<Vec<Way>>,
    /// With `on_request`: whether a token counts fully even if its user enrolled it after a weaker login. Default:
    /// `false`.
    pub accept_self_enrolled: Option<bool>,
    /// Until this time, in milliseconds since 1970, users who never had an active token can log in with only their
    /// password. 0: never, which is the default. That also resets `waves`, `others_wait` and `rollout_emails`, unless
    /// they are in the request.
    pub passthru_until_ms: Option<u64>,
    /// The groups that have their own date in place of `passthru_until_ms`. A user in several has the earliest date.
    pub waves: Option<Vec<Wave>>,
    /// Whether users in no wave need only their password for as long as they have no date. Default: `false`.
    pub others_wait: Option<bool>,
    /// Whether users with a date are invited and reminded automatically. Default: `false`.
    pub rollout_emails: Option<bool>,
    /// Default: `off`.
    pub enrolment: Option<Enrolment>,
    /// Whether codes are required even in a trusted browser. Default: `false`.
    pub refuses_trust: Option<bool>,
    /// Whether portals reject recovery and temporary codes that the factors do not list. Default: `false`.
    pub refuses_spare_codes: Option<bool>,
    /// Whether passkeys that can be synced between devices are rejected. Default: `false`.
    pub device_bound_passkeys: Option<bool>,
    /// The AAGUIDs of the only passkey models that are accepted. An attestation source must prove a passkey's model.
    /// Default: empty, which accepts every model.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub passkey_models: Option<Vec<String>>,
    /// ID or name of the risk policy that rates its logins. An empty text removes the policy and `risk_factors`.
    pub risk_policy: Option<String>,
    /// The factors that Low and Moderate logins must prove. An entry that equals one of `factors` turns on risk
    /// analysis for that factor; any other entry is requested only as an extra factor. Default: the codes among `factors`.
    pub risk_factors: Option<Vec<Factor>>,
    /// With neither a manager nor a group, logins need no approval, which is the default.
    pub approval: Option<Approval>,
    /// Removes all of the application's own settings, so that the policy applies again. Settings in `own` are applied
    /// afterwards.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub as_policy: bool,
    /// Settings that replace those of the policy for this application's logins. Absent fields keep their value.
    #[serde(default, skip_serializing_if = "OwnRules::is_empty")]
    pub own: OwnRules,
    /// Absent texts stay as they are; an empty text removes the current one.
    #[serde(default, skip_serializing_if = "ReplyTexts::is_empty")]
    pub replies: ReplyTexts,
}
