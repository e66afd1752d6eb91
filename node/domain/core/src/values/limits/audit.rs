//! Limits of the audit log.

/// Bytes of a fact from a packet: one RADIUS attribute.
pub const FACT_BYTES: usize = 253;

/// Records in an audit segment, about 2 MB. The segment closes at the same record on every node.
pub const RECORDS_PER_SEGMENT: u64 = 8_192;

/// The maximum size of an audit record, in bytes: three facts from a packet, names, and room for what later records
/// will hold.
pub const RECORD_BYTES: u32 = 16_384;

/// Values in the outline of a connection: more than any has, and with the other settings fewer than [`DIFFERENCES`].
pub const OUTLINE_VALUES: usize = 56;

/// The path of such a value: [`DIFFERENCES`] of them must fit into a record.
pub const OUTLINE_PATH_BYTES: usize = 72;

/// Such a value: a long LDAP filter.
pub const OUTLINE_VALUE_BYTES: usize = 1_024;

/// Settings with old and new values in one audit record: more than any change can touch.
pub const DIFFERENCES: usize = 64;

/// The bytes that the texts of these values share: half a record, which leaves room for labels and names.
pub const DIFFERENCES_TEXT_BYTES: usize = RECORD_BYTES as usize / 2;

/// Segments that one command may drop. If a rule becomes much stricter, several commands are needed, each of which is
/// applied within a millisecond.
pub const SEGMENTS_PRUNED_PER_COMMAND: u64 = 1_024;

/// The smallest maximum age that a retention rule may set, in ms: a day. Segments are dropped whole, and the records of
/// this morning must still be there this evening.
pub const RETENTION_AGE_MS_MIN: u64 = 86_400_000;

/// The smallest maximum size that a retention rule may set, in bytes: about half a segment of logins. Nothing smaller
/// is ever dropped.
pub const RETENTION_BYTES_MIN: u64 = 1 << 20;

/// Bytes of a signature: ECDSA P-256 in DER has at most 72, Ed25519 has 64.
pub const SIGNATURE_BYTES: usize = 128;
