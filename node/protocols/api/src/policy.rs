//! The policy for all logins.

use serde::{Deserialize, Serialize};

use crate::{ChangePasswordRules, PasswordRules};

/// The policy.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Policy {
    /// Number of wrong one-time codes that locks a user's second factor.
    pub max_code_failures: u32,
    /// Duration of the lock, in milliseconds.
    pub lock_ms: u64,
    /// TOTP: how many timesteps before and after the current one are accepted.
    pub totp_window: u8,
    /// Time to answer a challenge, in milliseconds.
    pub challenge_ms: u64,
    /// HOTP: how many counters ahead of the next one are accepted.
    pub hotp_look_ahead: u8,
    /// How long a sent code is valid, in milliseconds.
    pub sent_code_ms: u64,
    /// Maximum number of messages to one user per day (UTC).
    pub sends_per_user: u32,
    /// Maximum number of messages per day to phone numbers with the same first four digits.
    pub sends_per_prefix: u32,
    /// Whether users have to type a PIN in front of every code.
    pub pins: Pins,
    #[serde(default)]
    pub local_domain: LocalDomain,
    pub passwords: PasswordRules,
    /// The name of the organisation that authenticator apps show above the codes.
    #[serde(default = "usual_issuer")]
    pub issuer: String,
    /// Whether a password alone may enrol a first factor. `false`: an invitation is required everywhere. `true`: each
    /// application decides. Absent: each application decides, and administrators are warned.
    pub password_enrolment: Option<bool>,
    /// Whether only super admins may change other admins' accounts and give the admin role. Absent: admins may, and
    /// administrators are warned.
    pub protect_admins: Option<bool>,
    /// Whether there are admins although `protect_admins` is not set.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_unprotected_admins: bool,
    /// How long a phone number or email address that has changed in a directory is not used, in milliseconds. Absent
    /// if it is used at once.
    pub address_wait_ms: Option<u64>,
    /// Users who have not logged in for this many milliseconds are disabled. Absent if there is no limit.
    pub idle_limit_ms: Option<u64>,
    /// The country code for phone numbers that are entered without one, such as `49`. Absent if they are rejected.
    pub default_country: Option<String>,
    /// Whether setting a local password also stores its NT hash, which MS-CHAPv2 needs.
    #[serde(default)]
    pub keep_nt_hashes: bool,
    /// How long an SMS or email code that is sent in advance is valid, in milliseconds. Absent if codes are only sent
    /// on request.
    pub advance_code_ms: Option<u64>,
    /// Whether users get an email about a password reset, and about a new, replaced or removed factor.
    #[serde(default)]
    pub notify_users: bool,
    /// Whether a user who needs an invitation gets one by email, after entering the password on a sign-in page.
    #[serde(default)]
    pub invite_at_sign_in: bool,
    /// Whether admins and super admins get important alerts by email.
    #[serde(default)]
    pub alert_administrators: bool,
    /// How many reminders follow an emailed invitation, from 0 to 5.
    #[serde(default)]
    pub reminders: u8,
    /// The days between an invitation and its reminders, from 1 to 6.
    #[serde(default)]
    pub reminder_days: u8,
    pub revision: u64,
}

/// What release 0.1 shows, which does not say so.
fn usual_issuer() -> String {
    "Quorate".to_owned()
}

/// Whether users have to type a PIN in front of every code.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum Pins {
    /// No one has to.
    Off,
    /// Users who have a PIN have to.
    IfSet,
    /// Everyone has to; users without a PIN cannot log in with a code.
    Required,
}

/// Changes to the policy. Absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangePolicy {
    pub max_code_failures: Option<u32>,
    pub lock_ms: Option<u64>,
    pub totp_window: Option<u8>,
    pub challenge_ms: Option<u64>,
    pub hotp_look_ahead: Option<u8>,
    pub sent_code_ms: Option<u64>,
    pub sends_per_user: Option<u32>,
    pub sends_per_prefix: Option<u32>,
    pub pins: Option<Pins>,
    pub local_domain: Option<LocalDomain>,
    pub passwords: Option<ChangePasswordRules>,
    /// The name of the organisation that authenticator apps show above the codes of new tokens, at most 64 bytes,
    /// without a colon. An empty value restores the name of the appearance, or else "Quorate".
    pub issuer: Option<String>,
    /// Whether a password alone may enrol a first factor. `false` requires an invitation everywhere.
    pub password_enrolment: Option<bool>,
    /// Whether only super admins may change other admins' accounts and give the admin role. Admins can still disable
    /// another admin and end that admin's sessions.
    pub protect_admins: Option<bool>,
    /// How long a phone number or email address that has changed in a directory is not used, in milliseconds: one
    /// second to 30 days, or 0 for no waiting period.
    pub address_wait_ms: Option<u64>,
    /// Disables users who have not logged in for this many milliseconds: one day to ten years, or 0 for no limit.
    pub idle_limit_ms: Option<u64>,
    /// The country code for phone numbers that are entered without one, such as `49` or `+49`; empty for none. For a
    /// directory's users, the directory's own `default_country` comes first.
    pub default_country: Option<String>,
    /// Whether setting a local password also stores its NT hash, encrypted. MS-CHAPv2 needs it. The hash is as
    /// sensitive as the password.
    pub keep_nt_hashes: Option<bool>,
    /// After a login with an SMS or email code, the next code is sent at once and is valid for this many milliseconds:
    /// one minute to 30 days, or 0 to send codes only on request.
    pub advance_code_ms: Option<u64>,
    /// Whether users get an email about a password reset, and about a new, replaced or removed factor.
    pub notify_users: Option<bool>,
    /// Whether a user who needs an invitation gets one by email, after entering the password on a sign-in page.
    pub invite_at_sign_in: Option<bool>,
    /// Whether admins and super admins get important alerts by email. Default: true.
    pub alert_administrators: Option<bool>,
    /// How many reminders follow an emailed invitation, from 0 to 5.
    pub reminders: Option<u8>,
    /// The days between an invitation and its reminders, from 1 to 6.
    pub reminder_days: Option<u8>,
}

/// The domain of users who are in no directory.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct LocalDomain {
    /// What they may type with their name, such as a NetBIOS name or an email domain; at most 16. A change replaces the
    /// whole list.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub aliases: Vec<String>,
}
