//! External user directories: LDAP and Active Directory.

use serde::{Deserialize, Serialize};

use crate::configured::configured;
use crate::{Confidential, DirectoryReference};

configured!(Directory {
    settings: DirectorySettings,
    created: Directory,
    path: "/directories" / "directory",
    operation_ids: "Directory" / "Directories",
    tag: "Directories",
    nouns: "a" "directory" / "directories",
    order: "by ID",
    when_disabled: "it is no longer queried",
    safeguards: { create: Preview, change: Confirmation, state: Confirmation },
});

/// A directory. Passwords and private keys are never shown.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Directory {
    /// `d-` and 16 hexadecimal digits.
    #[cfg_attr(test, schema(example = "d-00c0ffee00c0ffee"))]
    pub id: String,
    pub name: String,
    /// The domain of its users; empty for the default one.
    pub domain: String,
    /// Other names of that domain that users may type.
    pub aliases: Vec<String>,
    /// Whether a name without a domain that belongs to no local user refers to a user of this directory.
    pub is_default: bool,
    /// How many hours correct passwords are cached, for logins while none of the controllers responds. 0: never.
    pub remember_passwords_h: u16,
    /// Whether users who appear after the first synchronisation are invited by email.
    #[serde(default)]
    pub invite_new_users: bool,
    /// Only new users in one of these groups are invited. Empty: all new users.
    #[serde(default)]
    pub invited_groups: Vec<String>,
    /// When the last complete synchronisation started, in milliseconds since 1970.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub synced_ms: Option<u64>,
    pub settings: DirectoryConnection,
    /// The state of its controllers, as seen from the responding node. Netlogon and the servers named in
    /// referrals have entries of their own.
    pub controllers: Vec<ControllerState>,
    /// What cannot work with these settings, such as rules that use groups while none are looked up. Lists omit them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<crate::CodedMessage>,
    pub enabled: bool,
    pub revision: u64,
}

/// A domain controller or LDAP server as seen from one node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ControllerState {
    pub controller: String,
    pub well: bool,
    /// The last error, or whether it is in use.
    pub said: String,
    /// `said` with its code and arguments.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub said_message: Option<crate::CodedMessage>,
    /// When its TLS certificate expires, if this node has seen it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub certificate_expires_ms: Option<u64>,
}

/// How to reach and search a directory.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct DirectoryConnection {
    #[serde(default)]
    pub kind: DirectoryKind,
    /// Servers in order of preference: `ldaps://host`, `starttls://host` or `plain://host`, each with `:port` unless it
    /// uses the default port.
    #[cfg_attr(test, schema(example = json!(["ldaps://dc1.example.org", "ldaps://dc2.example.org"])))]
    #[serde(deserialize_with = "crate::lists::entries")]
    pub controllers: Vec<String>,
    /// The base DN for searches for users.
    #[cfg_attr(test, schema(example = "ou=people,dc=example,dc=org"))]
    pub base: String,
    /// The service account, as a distinguished name or, in Active Directory, a user principal name.
    pub account: String,
    /// Password of the service account. Never shown. If absent in a change, the current password is kept.
    /// An admin must send it again to add a controller, change `ca_pem` or `pins`, or turn on `referrals`.
    pub account_password: Option<Confidential>,
    /// Trusted CA certificates, in PEM. If neither these nor `pins` are set, the CAs of the system are trusted.
    pub ca_pem: Option<String>,
    /// SHA-256 digests of the controllers' certificates, in hexadecimal. If set, only these certificates are accepted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(deserialize_with = "crate::lists::entries")]
    pub pins: Vec<String>,
    /// A client certificate for servers that require one, in PEM, followed by any intermediate certificates.
    pub client_certificate_pem: Option<String>,
    /// Its private key, in PEM. Never shown. If absent in a change, the current key is kept as long as there is a
    /// certificate. An admin must send it again in the same cases as `account_password`.
    pub client_key_pem: Option<Confidential>,
    /// The search filter (RFC 4515) that finds a user; `{name}` is replaced with the user name.
    pub user_filter: Option<String>,
    /// An additional filter that users must match to be able to log in.
    pub member_filter: Option<String>,
    /// Attribute names. Absent ones have the defaults for the kind of directory.
    #[serde(default)]
    pub attributes: DirectoryAttributes,
    /// How to find groups. If absent, groups are not looked up.
    pub groups: Option<DirectoryGroups>,
    /// Interval between automatic synchronisations of its users, in seconds, at least 60; 0 turns them off. If it is
    /// absent, a new directory gets 3,600 and keeps that until another value is given; any other directory gets none.
    pub sync_every_s: Option<u32>,
    /// For how many seconds a user's entry is relied on while the directory is down, in token refreshes, in single
    /// sign-on and in logins that do not check the password there. If `groups.max_age_s` is set too, the shorter one
    /// applies. Default: 86,400.
    pub max_age_s: Option<u32>,
    /// To which addresses of a user codes can be sent without a token being assigned first: `sms` and `voice` use the
    /// mobile number, `email` the email address.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    #[serde(deserialize_with = "crate::lists::entries")]
    pub send_codes_to: Vec<String>,
    /// Country code for phone numbers that the directory stores without one, such as `90`. Absent if all have one.
    pub default_country: Option<String>,
    /// Whether administrators can set the passwords of its users, with the rights of the service account.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub reset_passwords: bool,
    /// Whether its users can change their own password here, given the current one.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub change_passwords: bool,
    /// Whether administrators can change the mobile numbers and email addresses of its users in the directory, with the
    /// rights of the service account.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub write_contacts: bool,
    /// Whether to follow referrals. The password of the service account is sent to the servers they point to.
    #[serde(default)]
    pub referrals: bool,
    /// Timeout for connecting, in milliseconds. Default: 2,000.
    pub connect_timeout_ms: Option<u32>,
    /// Timeout for a request, in milliseconds. Default: 4,000.
    pub operation_timeout_ms: Option<u32>,
    /// Maximum number of concurrent operations per node. Default: 32.
    pub width: Option<u16>,
    /// Has the controllers check MS-CHAPv2 responses. Only for Active Directory.
    pub netlogon: Option<DirectoryNetlogon>,
    /// Checks MS-CHAPv2 responses against the NT hash in this attribute, such as `sambaNTPassword` or `ipaNTHash`.
    /// Every controller must use TLS. Cannot be combined with `netlogon`.
    pub nt_hash_attribute: Option<String>,
}

/// How the nodes log in to the Netlogon service of the controllers.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct DirectoryNetlogon {
    /// The NetBIOS name of the domain.
    #[serde(default)]
    #[cfg_attr(test, schema(example = "CORP"))]
    pub domain: String,
    /// One account for each node. A node without one does not answer MS-CHAPv2 logins of the directory's users.
    #[serde(default)]
    pub accounts: Vec<ComputerAccount>,
    /// The TCP port of the controllers' RPC endpoint mapper. Default: 135.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub mapper_port: Option<u16>,
}

/// The computer account of one node in an Active Directory domain.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct ComputerAccount {
    /// The name of the node. It does not have to be in the cluster yet.
    pub node: String,
    /// The name of the computer, with or without the final `$`.
    #[cfg_attr(test, schema(example = "QUORATE1"))]
    pub computer: String,
    /// Never shown. If absent in a change, the current password of this computer is kept. An admin must send it again
    /// to add a controller or to change `mapper_port`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub password: Option<Confidential>,
}

/// The type of directory server.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum DirectoryKind {
    /// OpenLDAP, 389 Directory Server and similar servers.
    #[default]
    Ldap,
    ActiveDirectory,
}

/// Attribute names. An empty name means that the directory has no such attribute.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct DirectoryAttributes {
    pub name: Option<String>,
    pub unique_id: Option<String>,
    pub display_name: Option<String>,
    pub mail: Option<String>,
    pub mobile: Option<String>,
    pub phone: Option<String>,
    pub language: Option<String>,
    pub manager: Option<String>,
    /// The attribute with a name of the form `name@domain` that users can log in with. Default: `userPrincipalName` in
    /// Active Directory, otherwise none.
    pub principal_name: Option<String>,
    /// The attribute with email addresses that users can log in with. Default: the same as `mail`.
    pub login_mail: Option<String>,
    /// Further attributes of users, for claims and SAML attributes: `{"department": "departmentNumber"}`. `given_name`,
    /// `surname` and `upn` are read by default.
    #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub extra: std::collections::BTreeMap<String, String>,
}

/// How to find groups. Absent fields have the defaults for the kind of directory.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct DirectoryGroups {
    pub base: Option<String>,
    pub filter: Option<String>,
    pub member_attribute: Option<String>,
    /// Whether groups list their members by login name (`memberUid`) instead of distinguished name.
    #[serde(default)]
    pub members_are_names: bool,
    /// Whether nested groups count. Default: yes.
    pub nested: Option<bool>,
    /// How many seconds each node caches a user's groups. 0: no caching.
    #[serde(default)]
    pub remember_s: u32,
    /// How old a user's groups may be, in seconds, in a login that checks no password. If they are older and the
    /// directory does not answer, the login gets no answer. Default: 86,400.
    pub max_age_s: Option<u32>,
}

/// What can be set about a directory. Absent fields keep their value; a new directory needs `name` and `settings`.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct DirectorySettings {
    pub name: Option<String>,
    /// Only for a new directory: the domain of its users, as they type it. Default: the default domain.
    pub domain: Option<String>,
    /// Other names of that domain that users may type, such as a NetBIOS name or other suffixes. At most 16. Replaces
    /// the whole list.
    #[serde(deserialize_with = "crate::lists::entries")]
    pub aliases: Option<Vec<String>>,
    /// Whether a name without a domain that belongs to no local user refers to a user of this directory. Only one
    /// directory can be the default.
    pub is_default: Option<bool>,
    /// How many hours correct passwords are cached, for logins while none of the controllers responds. At most 168. 0:
    /// never, which also deletes all cached ones.
    pub remember_passwords_h: Option<u16>,
    /// Whether users who appear after the first synchronisation are invited by email, each once. Default: no.
    pub invite_new_users: Option<bool>,
    /// Only new users in one of these groups are invited. Empty: all new users. Replaces the whole list.
    pub invited_groups: Option<Vec<String>>,
    /// Replaced as a whole, except for passwords and the private key.
    pub settings: Option<DirectoryConnection>,
    /// Changes single fields of `settings` and keeps the others, as a JSON merge patch (RFC 7396): `null` restores a
    /// field's default, and a list is replaced as a whole. Cannot be combined with `settings`.
    #[cfg_attr(test, schema(value_type = Option<Object>, example = json!({"sync_every_s": 600, "member_filter": null})))]
    pub settings_patch: Option<serde_json::Map<String, serde_json::Value>>,
}

/// The login to test. Without a user, only the controllers, the service account and the search settings are tested.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ExamineDirectory {
    /// The user name as it is typed at a login. A name without a domain is taken to be in this directory.
    pub user: Option<String>,
    pub password: Option<Confidential>,
}

/// The result of testing a directory or a gateway.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Examination {
    pub steps: Vec<ExaminedStep>,
}

/// One step of a test.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExaminedStep {
    pub step: String,
    /// `ok`, `warning`, `failed` or `skipped`.
    pub outcome: String,
    pub took_ms: u64,
    pub said: String,
    /// The code and arguments of `said`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub said_message: Option<crate::CodedMessage>,
}

/// How to synchronise.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SyncDirectory {
    /// Only report what would change.
    #[serde(default)]
    pub dry_run: bool,
    /// How many users may lose access. Default: a fifth of the directory's users or 10, whichever is more, but none if
    /// the directory returns no users. If more would lose access, no one is removed, and the request fails with a
    /// conflict that states the number.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub allow_leavers: Option<u64>,
}

/// What a synchronisation changed, or would change.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct DirectorySync {
    /// Users in the directory who can log in.
    pub seen: u64,
    pub created: u64,
    pub updated: u64,
    /// Users who lost access, because the directory no longer has them or has closed their account.
    pub gone: u64,
    /// How many users were allowed to lose access.
    pub gone_allowed: u64,
    /// The first hundred entries that cannot become users, each with name and reason.
    pub refused: Vec<[String; 2]>,
    /// How many entries cannot become users.
    #[serde(default)]
    pub refused_count: u64,
    /// The configured names whose entries in this directory have changed. A dry run does not look them up again.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub references: Vec<DirectoryReference>,
}
