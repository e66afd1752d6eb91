//! The settings that all nodes share, unless a node's own file overrides them, and how the nodes differ.
//!
//! In a change, absent fields keep their value. `storage` and `certificate` are replaced as a whole, except that an
//! absent secret is kept. Responses never contain secrets.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// The backups that each node takes.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct BackupSchedule {
    pub enabled: bool,
    pub every_hours: u32,
    /// How many backups each node keeps.
    pub keep: u32,
    pub storage: BackupStorage,
    pub revision: u64,
}

/// Changes to the backup schedule. Absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeBackupSchedule {
    pub enabled: Option<bool>,
    pub every_hours: Option<u32>,
    pub keep: Option<u32>,
    pub storage: Option<BackupStorage>,
}

/// Where backups are stored.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum BackupStorage {
    Directory(BackupDirectory),
    S3(S3Storage),
}

/// A directory on each node.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct BackupDirectory {
    /// An absolute path; absent for each node's default.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub path: Option<String>,
}

/// S3-compatible storage.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct S3Storage {
    /// Such as `s3://backups/quorate`.
    pub bucket: String,
    /// Such as `https://s3.example.org`.
    pub endpoint: String,
    /// Default: `us-east-1`.
    pub region: Option<String>,
    pub key_id: String,
    /// Never shown. Required again when the endpoint, key ID, proxy or CAs change.
    pub secret: Option<Confidential>,
    /// `[USER@]HOST:PORT` of an HTTP proxy.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// The CAs that verify the server, instead of the system's.
    pub ca_pem: Option<String>,
}

/// The scheduled backups in the responding node's directory or bucket.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct StoredBackups {
    pub place: String,
    /// Paths or `s3://` addresses, the oldest first.
    pub backups: Vec<String>,
}

/// The names and the certificate of the HTTPS listeners.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct HttpsSettings {
    /// Host names and addresses for certificates from the cluster's CA or ACME.
    pub names: Vec<String>,
    pub certificate: HttpsCertificate,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub uploaded_certificate: Option<CertificateSummary>,
    pub revision: u64,
}

/// Changes to the HTTPS settings. Absent fields keep their value.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeHttps {
    #[serde(deserialize_with = "crate::lists::entries")]
    pub names: Option<Vec<String>>,
    pub certificate: Option<HttpsCertificate>,
}

/// Where the certificate comes from. Clients that ask for a name that it lacks get one from the cluster's CA.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum HttpsCertificate {
    ClusterCa,
    Uploaded(UploadedCertificate),
    Acme(AcmeSettings),
}

/// A certificate from your own CA or a commercial one.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct UploadedCertificate {
    /// The certificate and its issuers, in any order. In a change, it may also contain the key.
    pub certificate_pem: String,
    /// Never shown. If it is absent, the stored key is kept.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub key_pem: Option<Confidential>,
}

/// What the uploaded certificate says.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct CertificateSummary {
    pub names: Vec<String>,
    pub issuer: String,
    /// In ms since 1970.
    pub expires_ms: u64,
}

/// A certificate authority that supports ACME.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct AcmeSettings {
    /// The URL of its directory.
    pub directory: String,
    /// Must be true.
    #[serde(default)]
    pub agree_to_terms: bool,
    /// An email address for the account.
    pub contact: Option<String>,
    /// For external account binding.
    pub eab_key_id: Option<String>,
    /// In base64url. Never shown. Required again when the directory, key ID, proxy or CAs change.
    pub eab_key: Option<Confidential>,
    /// `[USER@]HOST:PORT` of an HTTP proxy.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// The CAs that verify the server, instead of the system's.
    pub ca_pem: Option<String>,
}

/// The push services that nodes may contact.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WebPushSettings {
    /// `HOST` or `*.DOMAIN`, with `:PORT` unless that is 443. If it is empty, no phone is notified.
    pub services: Vec<String>,
    /// An email address for the services.
    pub contact: Option<String>,
    /// `[USER@]HOST:PORT` of an HTTP proxy.
    pub proxy: Option<String>,
    /// The CAs that verify the server, instead of the system's.
    pub ca_pem: Option<String>,
    pub revision: u64,
}

/// Changes to the Web Push settings. Absent fields keep their value, and an empty text removes it.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeWebPush {
    #[serde(deserialize_with = "crate::lists::entries")]
    pub services: Option<Vec<String>>,
    pub contact: Option<String>,
    /// `[USER@]HOST:PORT` of an HTTP proxy.
    pub proxy: Option<String>,
    /// The password of the proxy's user; never shown. Required again when `proxy` changes.
    pub proxy_password: Option<Confidential>,
    /// The CAs that verify the server, instead of the system's.
    pub ca_pem: Option<String>,
}

/// Where the leader should be, and whether other nodes answer without it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SiteSettings {
    /// The best site first.
    pub preferred: Vec<String>,
    /// Whether nodes check passes and access tokens without asking the leader. Revocations then wait for those nodes.
    #[serde(default)]
    pub local_reads: bool,
    pub revision: u64,
}

/// Changes to the settings for sites.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ChangeSites {
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[serde(deserialize_with = "crate::lists::entries")]
    pub preferred: Option<Vec<String>>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub local_reads: Option<bool>,
}

/// The settings that should be the same on all nodes, as each running node uses them.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeSettings {
    pub settings: Vec<ComparedSetting>,
    /// The nodes that did not answer, or run a release that does not report its settings.
    pub unknown: Vec<String>,
}

/// One setting on all nodes. Values are descriptions for display, and contain no secrets.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ComparedSetting {
    /// Its section or key in the configuration file.
    pub name: String,
    /// The cluster's value; absent if the setting exists only in the files.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub cluster: Option<String>,
    /// Whether any node differs from another node or from the cluster.
    pub differs: bool,
    /// The values in the nodes' files. A node that is not listed uses the cluster's value.
    pub values: Vec<NodeValue>,
}

/// A value, and the nodes that have it.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct NodeValue {
    pub value: String,
    pub nodes: Vec<String>,
}
