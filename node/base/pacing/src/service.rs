//! The kinds of outside service.

#![allow(missing_docs, reason = "strum generates a method without any")]

/// Everything that a node connects to, other than its cluster.
///
/// A new kind does not compile until it has destinations, a source of health, and a row in the test of guarantee 26.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::EnumIter, strum::EnumString, strum::IntoStaticStr,
)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum ServiceKind {
    /// LDAP and Netlogon.
    Directory,
    /// Other RADIUS servers.
    Upstream,
    /// Sends email, SMS or calls.
    Gateway,
    /// Receives the audit log.
    SyslogServer,
    /// A webhook or a mailbox.
    AlertReceiver,
    /// The system's resolver.
    NameServer,
    /// Wakes phones.
    PushService,
    /// Verifies browsers.
    Recaptcha,
    /// The signing keys of Entra ID, or of an OpenID Connect client.
    KeySet,
    /// A client's URL for back-channel logouts.
    LogoutReceiver,
    /// A service provider's metadata URL.
    SamlMetadata,
    /// A URL in a TLS profile.
    RevocationList,
    /// Publishes address data.
    AddressSource,
    /// S3.
    BackupStorage,
    /// Issues HTTPS certificates.
    Acme,
    /// Receives Disconnect-Requests.
    RadiusDevice,
}
