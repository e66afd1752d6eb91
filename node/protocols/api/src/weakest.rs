//! The weakest ways in: the smallest sets of things with which an intruder can log in to each client.

use serde::{Deserialize, Serialize};

use crate::{Role, Strength};

/// The header that reports a change that made a way in weaker.
///
/// A request that has it, with any value, asks the node to check its changes to the configuration. If they make a way
/// in weaker, or the check is incomplete, the response has the header too: [`WaysIn`] as JSON, with only the weakest
/// way and the first cause.
pub const WEAKENED_HEADER: &str = "quorate-weakened";

/// Which ways in to list.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct WaysInQuery {
    /// Only the ways into this client, by ID or name.
    pub client: Option<String>,
    /// Only the ways in as users with this role.
    #[cfg_attr(test, param(inline))]
    pub role: Option<Role>,
    /// Only the ways in as this user, by ID or name. Needs the permission `read_users`.
    pub user: Option<String>,
    /// Whether to list also the ways that take the admin role or a stolen remembered login. Default: false.
    pub extended: Option<bool>,
    /// How many ways to list: 1 to 1000. Default: 100.
    pub limit: Option<u32>,
    /// How many ways to skip.
    pub offset: Option<u32>,
}

/// Ways in, the weakest first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WaysIn {
    /// The listed ways. There may be more; see `total`.
    pub ways: Vec<WayIn>,
    /// How many ways were found, including those that are not listed.
    pub total: u64,
    /// For how many of all found ways one thing alone is enough.
    pub single_factor: u64,
    /// How many users were not examined, because the search reached its limit. There may be weaker ways in as them.
    pub unexamined_users: u64,
    /// All found ways by their cause, whatever `limit` and `offset` are. Those with a single factor come first, ranked by
    /// the users whom they expose.
    #[serde(default)]
    pub causes: Vec<WayCause>,
    /// How many causes there are. A header lists only the first.
    #[serde(default)]
    pub total_causes: u64,
    /// The enrolment deadlines that a change removes, so that their users have longer.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub removed_deadlines: Vec<RemovedDeadline>,
}

/// The ways in that need the same things, take the same steps before the client, and have the same fix.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WayCause {
    /// The way that works for the most users.
    pub widest: WayIn,
    /// The users whom it exposes. Those of each role are counted at the client where they are most.
    pub users: u64,
    /// How many clients it opens.
    pub clients: u64,
    /// How many ways it has: one for each client and role.
    pub total: u64,
    /// Up to 1,000 of them, those with the most users first. Empty in a header.
    pub instances: Vec<WayInstance>,
}

/// A client and a role at which a cause applies.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WayInstance {
    pub client: String,
    pub role: Role,
    pub users: u64,
}

/// An enrolment deadline that a change removes.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RemovedDeadline {
    pub application: String,
    /// Absent for the deadline of everyone else.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub group: Option<String>,
    /// In ms since 1970.
    pub until_ms: u64,
}

/// A set of things that opens a client for some users of a role. For those users, no part of the set is enough.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WayIn {
    /// The client's name.
    pub client: String,
    pub client_id: String,
    /// The strength that the client requests in a step-up, and is told. Absent for its usual login.
    pub requested: Option<Strength>,
    pub role: Role,
    /// What the intruder needs.
    pub things: Vec<WayThing>,
    /// Whether one thing alone is enough. A passkey counts as two, because it verifies its user.
    pub single_factor: bool,
    /// For how many users it works. 0 means that it would work for a new user.
    pub users: u64,
    /// The name of one of these users. Absent without the permission `read_users`.
    pub example: Option<String>,
    /// The things and steps in words, such as `mailbox → reset at staff → password → enrolment at staff → vpn`.
    pub chain: String,
    /// What the intruder does, in order.
    pub steps: Vec<WayStep>,
    /// The first setting that breaks the chain. Absent for an ordinary login with two factors, or if none was found.
    pub fix: Option<WayFix>,
}

/// Something that an intruder has taken from a user, or has access to.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum WayThing {
    Password,
    Mailbox,
    PhoneNumber,
    TrustedBrowser,
    /// An address in a network that a client, a rule or a geographic profile names.
    Network,
    HelpdeskRole,
    /// The user's apps, hardware tokens and written codes.
    Token,
    Passkey,
    /// The PIN in front of the user's codes.
    Pin,
    /// The consent of the approvers.
    Approval,
    /// The user's certificate for EAP-TLS, with its private key.
    Certificate,
    /// A TOTP code that the user has just used elsewhere, which an isolated node accepts once more.
    UsedCode,
    /// Listed only with `extended`, as are the following things.
    AdminRole,
    /// The right to add an account to a directory group that gives a role.
    MappedGroup,
    /// The cookies of a browser that is signed in.
    Session,
    /// The OpenID Connect tokens that an application has for the user.
    RefreshToken,
    /// What a device keeps to resume an EAP login.
    TlsSession,
    /// The password and the code of a recent LDAP bind.
    ObservedBind,
    /// The secret of the user's offline codes on a machine.
    OfflineCredential,
    /// Credentials that were revoked after a node was cut off.
    RevokedCredentials,
}

/// One step of a chain.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WayStep {
    pub action: WayAction,
    /// The name of the client, reset profile or role mapping. Absent for actions of the helpdesk and of admins.
    pub at: Option<String>,
    /// The network that the intruder has to be in.
    pub network: Option<String>,
    /// The country, region or autonomous system that the intruder has to come from. A VPN or proxy is enough for that.
    pub place: Option<String>,
    /// The setting that prevents this step.
    pub fix: Option<WayFix>,
}

impl WayStep {
    /// Whether the step is the choice of an invited user's first password.
    #[must_use]
    pub fn chooses_password(&self) -> bool {
        self.action == WayAction::Reset && self.at.is_none()
    }
}

/// What an intruder does in one step.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum WayAction {
    LogIn,
    /// Logs in, and enrols a factor.
    Enrol,
    /// Resets the password. Without `at`, chooses a new user's first password with an emailed invitation.
    Reset,
    /// Gives the user a temporary code, as the helpdesk.
    GiveTemporaryCode,
    /// Gives the user a registration code as the helpdesk, or waits until an administrator emails one.
    Invite,
    /// Reports a token lost and replaces it, as the helpdesk.
    ReplaceToken,
    /// Replaces the user's credentials or weakens the client, as an admin.
    Administer,
    /// Joins the group of a role mapping, and so gets its role.
    JoinGroup,
}

/// A setting that breaks a chain.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WayFix {
    pub setting: WaySetting,
    /// The ID of the application, client, rule, reset profile or role mapping that has the setting.
    pub id: Option<String>,
    /// The name of that object.
    pub name: Option<String>,
    /// What to change, in words.
    pub advice: String,
    /// A command that changes the setting.
    pub command: String,
}

/// The kinds of settings that break chains.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum WaySetting {
    /// The factors of an application, or whether it accepts self-enrolled tokens.
    Factors,
    /// The period in which an application accepts users without a token.
    Migration,
    /// Whether an application accepts trusted browsers.
    Trust,
    /// The trusted networks of a client.
    TrustedNetworks,
    /// Whether a client remembers stations.
    RememberedStations,
    /// Whether a certificate alone is enough at a client.
    CertificateAlone,
    /// The DNs that bind at an LDAP client with only a password.
    ExemptDns,
    /// The upstreams to which a client proxies logins.
    ProxiedRealms,
    /// Whether computers can log in to a client.
    Computers,
    /// The devices that a client accepts by their MAC address.
    MacBypass,
    /// Whether nodes may serve a client in isolation.
    Isolation,
    /// Whether a client accepts TOTP codes in isolation.
    IsolationLevel,
    /// A rule that chooses the application.
    Rule,
    /// Whether the policy lets a password alone enrol a first factor.
    /// With `id`: whether users enrol their first token at that second-factor-only client.
    PasswordEnrolment,
    /// Whether a reset profile requires a factor.
    RequireFactor,
    /// Whether a reset profile is enabled.
    ResetProfile,
    /// Who has the helpdesk role.
    HelpdeskRole,
    /// Who has the admin role.
    AdminRole,
    /// A role mapping, and who can change its group.
    RoleMapping,
}
