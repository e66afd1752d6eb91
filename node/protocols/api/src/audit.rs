//! The audit trail: every verdict and every change, in a hash chain.

use serde::{Deserialize, Serialize};

use crate::{Isolated, LoginRating};

/// An audit record.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuditRecord {
    /// Position in the chain, from 0 and without gaps.
    pub seq: u64,
    pub at_ms: u64,
    /// What happened: `login_accepted`, `login_rejected`, `create_user`, `node_admitted`, …
    pub kind: String,
    /// The user name as typed, or the user that was changed, or whose token was. Absent if no user is involved.
    pub user: Option<String>,
    /// The name of the client, or its ID if it no longer exists.
    pub client: Option<String>,
    /// The exact reason why a login was rejected. It is never disclosed to the client.
    pub reason: Option<String>,
    /// The address that the request came from.
    pub source: Option<String>,
    /// The node that verified the login or received the change.
    pub node: Option<u64>,
    /// Who made the change: the local user of the root socket, such as `uid 0`, or the ID of an API token, directory or
    /// user.
    pub actor: Option<String>,
    /// The name of the API token, directory or user that made the change, at that time. Records that do not have it
    /// give the current name, if there is one.
    pub actor_name: Option<String>,
    /// The rating of a login, if its application has a risk policy.
    pub risk: Option<LoginRating>,
    /// Present if a node has made the record while it was isolated.
    pub isolated: Option<Isolated>,
    /// Further details, depending on the kind of record. A change has `old.SETTING` and `new.SETTING` for each setting
    /// that it changed; one is absent if the setting had or has no value.
    #[serde(default, skip_serializing_if = "std::collections::BTreeMap::is_empty")]
    pub details: std::collections::BTreeMap<String, String>,
}

/// A page of audit records, in order.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuditPage {
    pub items: Vec<AuditRecord>,
    /// Send it as `after` to get the following records. Always present: after the last record, it is the position at
    /// which to wait for new ones.
    pub next: u64,
    /// Whether more records are available now.
    pub more: bool,
    /// Only with `last`: send it as `before` to get older records. Absent if there are none.
    pub earlier: Option<u64>,
    /// Number of records in the searched range that this node does not have at the moment. It is fetching them from
    /// other nodes, which may have them.
    #[serde(default, skip_serializing_if = "is_zero")]
    pub unavailable: u64,
    /// Present while this node's index is being built. Results are complete, but may take seconds.
    pub index: Option<IndexProgress>,
}

fn is_zero(number: &u64) -> bool {
    *number == 0
}

/// Progress of the index over closed segments.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IndexProgress {
    /// Segments in the index.
    pub indexed: u64,
    /// All segments.
    pub of: u64,
}

/// The result of a login.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum LoginResult {
    Accepted,
    Rejected,
}

/// Which records to return. A record must match all given filters.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct AuditQuery {
    /// Only records after this `seq`. Default: from the oldest one.
    pub after: Option<u64>,
    /// Return this many of the newest records, instead of the oldest. Cannot be combined with `after`.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub last: Option<u32>,
    /// With `last`: return the newest records before this `seq`.
    pub before: Option<u64>,
    /// Maximum number of records, 1 to 1,000. Default: 100.
    #[cfg_attr(test, param(minimum = 1, maximum = 1000))]
    pub limit: Option<u32>,
    /// Only records of this user, by ID or name. The name need not belong to an existing user.
    pub user: Option<String>,
    /// Only what this user, API token, OAuth client or directory did, by name or ID. Root is `uid 0`.
    pub actor: Option<String>,
    /// Only records of this client, by name, or by ID if it no longer exists.
    pub client: Option<String>,
    /// Only logins with this result.
    #[cfg_attr(test, param(inline))]
    pub result: Option<LoginResult>,
    /// Only logins rejected for this reason, such as `wrong_code`.
    pub reason: Option<String>,
    /// Only logins by this method, such as `two_step`.
    pub method: Option<String>,
    /// Only logins with this risk level: `safe`, `low`, `moderate` or `high`.
    pub risk: Option<String>,
    /// Only records of this kind, or of a class such as `configuration` or `invitation`.
    pub kind: Option<String>,
    /// Only records that were made in isolation, or with `false` only the others.
    pub isolated: Option<bool>,
    /// Only records of the isolation with this ID, including what was found on the node's return.
    pub isolation: Option<String>,
    /// Only records from this time on, in milliseconds since 1970.
    pub since_ms: Option<u64>,
    /// Only records before this time, in milliseconds since 1970.
    pub until_ms: Option<u64>,
    /// If there is no matching record yet, wait for one for up to this many seconds (at most 30). Use it to follow the
    /// audit.
    #[cfg_attr(test, param(maximum = 30))]
    pub wait_s: Option<u64>,
}

/// The period of the evidence.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct EvidenceQuery {
    /// The start of the period, in milliseconds since 1970.
    pub since_ms: u64,
    /// The first moment after the period, in milliseconds since 1970.
    pub until_ms: u64,
    /// The kind of archive. Default: `tar`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[cfg_attr(test, param(inline))]
    pub format: Option<EvidenceFormat>,
}

/// The kind of archive that holds the evidence.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum EvidenceFormat {
    Tar,
    Zip,
}

/// What to compare the chain with.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::IntoParams))]
#[serde(deny_unknown_fields)]
#[cfg_attr(test, into_params(parameter_in = Query))]
pub struct VerifyQuery {
    /// The head at which the chain must end, from another node or an earlier export, as 64 hexadecimal digits. Default:
    /// this node's own head.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub expected_head: Option<String>,
}

/// The result of verifying the audit.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuditVerification {
    /// Whether the chain is intact and all signatures are valid.
    pub ok: bool,
    /// The oldest record. Above 0 if the retention rule has deleted older ones.
    pub first_seq: u64,
    /// Number of records covered by the head, including deleted ones.
    pub records: u64,
    /// SHA-256 over all records, as 64 hexadecimal digits. Store it elsewhere, to use it as `expected_head` later.
    pub head: String,
    /// Heads of this chain that nodes have signed.
    pub signed: Vec<SignedHead>,
    /// Where the verification failed, and why.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub problem: Option<String>,
    /// Set if the only problem is that this record, and perhaps later ones, come from a later release.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub unreadable_seq: Option<u64>,
}

/// A head signed by a node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct SignedHead {
    pub node: u64,
    /// Number of records covered by the head.
    pub records: u64,
    /// As 64 hexadecimal digits.
    pub head: String,
    /// Whether this is the node's valid signature over this head, with a certificate of the cluster.
    pub good: bool,
}

/// The state of the audit on the responding node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuditStatus {
    pub node: u64,
    /// The oldest retained record.
    pub first_seq: u64,
    /// Number of records ever written, including deleted ones.
    pub records: u64,
    /// SHA-256 over all records, as 64 hexadecimal digits.
    pub head: String,
    /// Closed segments that are retained.
    pub segments: u64,
    /// Retained segments that are missing or damaged on this node; it is fetching them from other nodes.
    pub missing: u64,
    /// Segments that were read and verified since this node started.
    pub checked: u64,
    /// Whether the index is being built. Until it is complete, queries may take seconds.
    pub index_building: bool,
    /// Segments in the index.
    pub indexed: u64,
    pub index_bytes: u64,
    pub signed: Vec<SignedHead>,
    pub retention: Retention,
    /// The time of the oldest retained record, in milliseconds since 1970. Absent if this node cannot read it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub oldest_ms: Option<u64>,
    /// Whether that record has outlived the maximum age by more than a day. Only full segments are deleted.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub exceeds_max_age: bool,
}

/// How much of the audit is retained. Only whole segments of 8,192 records are deleted, the oldest first.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Retention {
    /// Maximum age of records, in milliseconds. Absent: no limit.
    pub max_age_ms: Option<u64>,
    /// Maximum size of the audit, in bytes. Absent: no limit.
    pub max_bytes: Option<u64>,
    pub revision: u64,
}

/// The new retention rule. It replaces the current one completely: absent fields mean no limit.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SetRetention {
    /// At least one day.
    pub max_age_ms: Option<u64>,
    /// At least 1 MiB.
    pub max_bytes: Option<u64>,
}

/// The current head and all signed ones, with everything that an auditor needs to verify them elsewhere.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuditHeads {
    /// As 32 hexadecimal digits.
    pub cluster_id: String,
    /// The cluster's CA certificate, as DER in Base64. Compare it with a copy from another source.
    pub ca_certificate: String,
    /// The cluster's other CAs, if it has rotated its CA. Heads that were signed earlier are verified with them.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub other_ca_certificates: Vec<String>,
    /// The oldest retained record.
    pub first_seq: u64,
    /// The head before the oldest record, as 64 hexadecimal digits; all zeros if nothing was deleted.
    pub base: String,
    /// The current head, signed by the responding node.
    pub now: HeadSignature,
    /// The heads at the ends of segments, signed by the nodes.
    pub signed: Vec<HeadSignature>,
    /// True if no quorum has confirmed the current head, so newer records may exist.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unconfirmed: bool,
}

/// A head with a node's signature.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct HeadSignature {
    pub node: u64,
    /// Number of records covered by the head.
    pub records: u64,
    /// As 64 hexadecimal digits.
    pub head: String,
    /// ECDSA P-256 signature with SHA-256, as DER in Base64, over: the text `Quorate audit head 1`, a zero byte, the
    /// cluster ID (16 bytes), `records` (8 bytes, big-endian), `head` (32 bytes).
    pub signature: String,
    /// The node's certificate, as DER in Base64.
    pub certificate: String,
}

/// An audit segment; identical on every node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AuditSegment {
    pub number: u64,
    /// Number of records in it: 8,192, or fewer in the open segment.
    pub records: u64,
    /// The segment in Base64. The operator's guide describes the format.
    pub content: String,
}
