//! The logins of an isolation as its own node shows them, before the cluster has recorded them.

use serde::{Deserialize, Serialize};

use crate::AuditRecord;

/// Records from the journal of the responding node, the oldest first. Their `seq` and `at_ms` are the number and the
/// time of their journal entry, and differ from those that they get in the audit. The records of one entry are always
/// on the same page, even beyond the limit.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct JournalPage {
    /// Empty if the node is not isolated.
    pub items: Vec<AuditRecord>,
    /// Send it as `after` to get the following records. Absent if there are none, and with `last`.
    pub next: Option<u64>,
    /// Only with `last`: send it as `before` to get older records. Absent if there are none.
    pub earlier: Option<u64>,
    /// Whether a part of the journal could not be read or written.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub damaged: bool,
}

/// The logins of an isolation so far.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IsolatedLogins {
    pub accepted: u64,
    pub rejected: u64,
    /// The names of the users whom wrong codes have locked in this isolation, and who are still locked.
    pub locked: Vec<String>,
}

/// A user's wrong codes and locks at a node that serves in isolation. The fields are those of the user.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct IsolatedLocks {
    pub code_failures: u32,
    pub locked_until_ms: Option<u64>,
    pub passwordless_locked_until_ms: Option<u64>,
    pub machines_locked_until_ms: Option<u64>,
}
