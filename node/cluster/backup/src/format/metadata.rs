use minicbor::{Decode, Encode};
use quorate_core::State;

/// Metadata of a backup.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct BackupMetadata {
    /// The cluster that it was taken from.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub cluster: [u8; 16],
    /// The last log entry included in the backup.
    #[n(1)]
    pub log_index: u64,
    /// Replicated time, in ms since 1970.
    #[n(2)]
    pub at_ms: u64,
    /// Number of audit records.
    #[n(3)]
    pub audit_records: u64,
    /// The audit head over those records.
    #[cbor(n(4), with = "minicbor::bytes")]
    pub audit_head: [u8; 32],
    /// Absent instead of false, as in the backups of earlier releases.
    #[n(5)]
    unconfirmed: Option<bool>,
}

impl BackupMetadata {
    /// Whether it was taken without a quorum, and so may be behind the cluster.
    pub fn is_unconfirmed(&self) -> bool {
        self.unconfirmed == Some(true)
    }

    pub(crate) fn of(state: &State, log_index: u64, is_unconfirmed: bool) -> BackupMetadata {
        BackupMetadata {
            cluster: state.cluster().map(|cluster| cluster.id).unwrap_or_default(),
            log_index,
            at_ms: state.stamp().ms,
            audit_records: state.audit().next_seq(),
            audit_head: state.audit().head(),
            unconfirmed: is_unconfirmed.then_some(true),
        }
    }

    pub(crate) fn to_bytes(&self) -> Vec<u8> {
        minicbor::to_vec(self).expect("invariant: writing to memory does not fail")
    }

    pub(crate) fn from_bytes(bytes: &[u8]) -> Result<BackupMetadata, minicbor::decode::Error> {
        minicbor::decode(bytes)
    }
}
