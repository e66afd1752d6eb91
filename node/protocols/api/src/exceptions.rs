//! The settings that allow a login without the usual second factor.

use serde::{Deserialize, Serialize};
use serde_json::Value;

/// Which exceptions to list.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct ExceptionsQuery {
    /// Only the exceptions with exactly this `subject`.
    pub subject: Option<String>,
    /// Whether to count their uses in the audit log, which can take five seconds. Default: true.
    pub uses: Option<bool>,
}

/// Every way in which a code can be skipped.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Exceptions {
    pub items: Vec<Exception>,
    /// The start of the period in which uses were counted, in ms since 1970. Absent if the audit log could not be read
    /// completely, with `uses=false`, or without the permission `read_audit`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub counted_since_ms: Option<u64>,
}

/// One setting or token that lets someone skip a code.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Exception {
    pub kind: ExceptionKind,
    /// The kind in English words.
    pub title: String,
    /// The kind of object that has the setting.
    pub owner: ExceptionOwner,
    pub owner_id: String,
    pub owner_name: String,
    /// The group, network, account, device, token or other object to which it is limited.
    pub subject: Option<String>,
    /// When it ends by itself, in ms since 1970.
    pub until_ms: Option<u64>,
    /// The accepted logins that have used it. Absent if the audit log does not say.
    pub uses: Option<u64>,
    /// Absent if ending it takes a choice, such as another application. One of a client's several MAC addresses has it
    /// only if the parameter `subject` names that address.
    pub end: Option<ExceptionEnd>,
}

/// How to end an exception.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExceptionEnd {
    /// The command that does it. Absent if it would have to repeat the rest of a list.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub command: Option<String>,
    /// The method of the request that does it.
    pub method: String,
    /// Its path below `/api/v1`.
    pub path: String,
    /// Null if the request has none.
    #[cfg_attr(test, schema(value_type = Option<Object>))]
    pub body: Value,
    /// The value for `If-Match`. The body may repeat a list, which would undo what others have changed since.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub revision: Option<u64>,
}

/// The kinds of objects that have exceptions.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ExceptionOwner {
    Policy,
    Role,
    Application,
    Rule,
    Client,
    User,
}

/// The ways in which a code can be skipped.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ExceptionKind {
    OneFactor,
    GracePeriod,
    OwnDeadline,
    TrustedNetwork,
    PasswordEnrolment,
    SelfEnrolledStepUp,
    LogonWithoutCode,
    ServiceAccount,
    CertificateAlone,
    ComputerCertificate,
    ListedDevice,
    Upstream,
    RoleWithoutMfa,
    ExemptUser,
    TemporaryCode,
    StaticCode,
    RememberedStation,
    ResumedSession,
    TrustedBrowser,
    SingleSignOn,
}
