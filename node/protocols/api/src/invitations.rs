//! Invitations to enrol a first factor, and reminders.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// A user who was invited and has no factor yet, or only passkeys.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Invitation {
    pub user: String,
    pub user_id: String,
    pub groups: Vec<String>,
    /// A hint at the address; empty if the code was handed over.
    pub mailed_to: String,
    /// Whether it can still be used.
    pub valid: bool,
    /// Whether its email waits until a message gateway has room. It is valid for a week from then.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub queued: bool,
    /// In ms since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expires_ms: Option<u64>,
}

/// Whom to invite: exactly one of `users`, `group` and `everybody`. Each request does a part; repeat it with the
/// response's `next` as `after` until there is none.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct Invite {
    /// Names or IDs.
    #[serde(default)]
    pub users: Vec<String>,
    /// Its members who have no factor, or only passkeys.
    pub group: Option<String>,
    /// All users who have no factor, or only passkeys.
    #[serde(default)]
    pub everybody: bool,
    /// Send a reminder to users who were invited before. The reminder replaces their invitation.
    #[serde(default)]
    pub remind: bool,
    /// Only say what would happen.
    #[serde(default)]
    pub dry_run: bool,
    pub after: Option<String>,
}

/// The result for one user.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Invited {
    pub user: String,
    /// `mailed`, or `queued` until a message gateway has room.
    /// With a code to hand over: `mail_unconfirmed`, `no_address`, `address_waiting`, `no_gateway`,
    /// `no_password`, `has_pin`, `reset_by_email`. Skipped: `had_factor` (call `/users/{user}/allow-enrolment` first),
    /// `already_invited`, `not_invited`, `not_mailable`, `has_enrolled`, `disabled`, `above_role`, `protected_admin`,
    /// `own_approver` (the user approves your logins), `too_many_tokens`, `changed`, `nowhere_to_enrol`
    /// (no portal or application would accept the invitation).
    pub result: String,
    /// The registration code, shown only this once.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub code: Option<Confidential>,
}

/// What to block before an enrolment link is sent. Leave both fields out for a user who has no token yet, or whose
/// token is already reported lost.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SendEnrolmentLink {
    /// Report all tokens on the user's phone lost.
    #[serde(default)]
    pub lost_phone: bool,
    /// The ID of a token to report lost.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost: Option<String>,
}

/// An enrolment link. It works with the user's password until the user has enrolled, and replaces any earlier link.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct EnrolmentLink {
    /// `mailed`, or why you must hand it over: `mail_unconfirmed`, `no_address`, `address_waiting`, `no_gateway`,
    /// `no_password`, `has_pin`, `reset_by_email`.
    pub result: String,
    /// A hint at the address; empty if no email was sent.
    pub mailed_to: String,
    /// In ms since 1970.
    pub expires_ms: u64,
    /// Where the user enrols. Absent if the user enrols during a login.
    pub portal_url: Option<String>,
    /// The link to hand over, shown only this once.
    pub link: Option<Confidential>,
    /// The registration code to read out in place of the link, shown only this once.
    pub code: Option<Confidential>,
}
