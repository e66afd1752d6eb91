//! The background jobs, and their deadlines.

use std::time::Duration;

use crate::limits;

/// Work that a node does in the background. The names are part of the API and the metrics.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::IntoStaticStr, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Job {
    Synchronisation,
    /// Checks, repairs and indexes audit segments.
    Archive,
    /// Signs heads, and prunes by the retention rule.
    Signing,
    /// Undoes changes that were not confirmed.
    Undo,
    Statistics,
    Backups,
    /// Records the rejects and step-ups that have no log entry of their own.
    AuditSummaries,
    Syslog,
    /// Joins, replaces, drains and upgrades nodes.
    Membership,
    Isolation,
    /// Corrects the log's time.
    Clock,
    KeyRotation,
    NodeCertificate,
    HttpsCertificates,
    RevocationLists,
    SamlMetadata,
    AddressData,
    /// Sends logouts and disconnects, and ends accounts and abandoned EAP conversations.
    Sessions,
    Accounting,
    /// Sends invitations, reminders and notices.
    Emails,
    /// Resolves their names, and tries failed ones again.
    OutsideServers,
    /// Evaluates alert rules and metrics.
    Monitoring,
}

impl Job {
    /// How long a round may take before the job counts as failing.
    pub(super) fn deadline(self) -> Duration {
        match self {
            Self::Synchronisation | Self::Backups | Self::KeyRotation | Self::Membership | Self::Emails => {
                limits::LONG_JOB_ROUND
            }
            _ => limits::JOB_ROUND,
        }
    }
}
