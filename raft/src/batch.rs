//! The encoding of a log entry: the same in the log, on the wire and in memory, encoded once.
//!
//! ```text
//! blank       0
//! batch       1 ‖ stamp_ms u64 ‖ count u32 ‖ count × (length u32 ‖ command)     little-endian
//! membership  2 ‖ postcard of [`WireMembership`]
//! ```
//!
//! Decoding a batch copies nothing: commands are slices of the entry. Integrity is not checked here, because the log
//! has checksums and the wire has TLS.

use std::collections::{BTreeMap, BTreeSet};

use bytes::{BufMut, Bytes, BytesMut};
use openraft::{EntryPayload, Membership, StoredMembership};
use quorate_storage::LogId;
use serde::{Deserialize, Serialize};

use crate::types::{Batch, EngineMembership, EngineNode, EnginePayload, engine_log_id, stored_log_id};

const BLANK: u8 = 0;
const BATCH: u8 = 1;
const MEMBERSHIP: u8 = 2;
const BATCH_HEAD_BYTES: usize = 1 + 8 + 4;

/// Framing bytes of each command in a batch.
pub const COMMAND_FRAME_BYTES: usize = 4;

/// An entry that cannot be decoded although its checksum was right.
#[derive(Debug, thiserror::Error)]
#[error("a log entry cannot be decoded: {0}")]
pub struct Malformed(&'static str);

/// Encodes commands as one batch.
pub fn encode<'a>(stamp_ms: u64, commands: impl Iterator<Item = &'a Bytes> + Clone) -> Bytes {
    let (count, bytes) = commands.clone().fold((0u32, 0), |(count, bytes), command| {
        (count + 1, bytes + COMMAND_FRAME_BYTES + command.len())
    });
    let mut out = BytesMut::with_capacity(BATCH_HEAD_BYTES + bytes);
    out.put_u8(BATCH);
    out.put_u64_le(stamp_ms);
    out.put_u32_le(count);
    for command in commands {
        out.put_u32_le(u32::try_from(command.len()).expect("invariant: commands are bounded"));
        out.put_slice(command);
    }
    out.freeze()
}

/// Decodes a batch into its stamp and commands.
///
/// # Errors
/// When the framing is inconsistent.
pub fn decode(encoded: &Bytes) -> Result<(u64, Vec<Bytes>), Malformed> {
    let (stamp_ms, count, mut rest) = split_head(encoded)?;
    let mut commands = Vec::with_capacity(count);
    for _ in 0..count {
        let command = take_framed(&mut rest).ok_or(Malformed("a command is truncated"))?;
        commands.push(encoded.slice_ref(command));
    }
    if rest.is_empty() {
        Ok((stamp_ms, commands))
    } else {
        Err(Malformed("bytes after the last command"))
    }
}

/// The stamp of this entry, if it is a batch.
pub fn stamp_ms(encoded: &[u8]) -> Option<u64> {
    split_head(encoded).ok().map(|(stamp_ms, _, _)| stamp_ms)
}

/// Whether this entry is a batch, and all of its commands are routine.
pub fn is_all(encoded: &[u8], routine: crate::Routine) -> bool {
    split_head(encoded)
        .is_ok_and(|(_, count, mut rest)| (0..count).all(|_| take_framed(&mut rest).is_some_and(routine)))
}

/// A batch's stamp, the number of its commands, and their bytes.
fn split_head(encoded: &[u8]) -> Result<(u64, usize, &[u8]), Malformed> {
    if encoded.len() < BATCH_HEAD_BYTES || encoded[0] != BATCH {
        return Err(Malformed("not a batch"));
    }
    let stamp_ms = u64::from_le_bytes(encoded[1..9].try_into().expect("invariant: 8 bytes"));
    let count = u32::from_le_bytes(encoded[9..13].try_into().expect("invariant: 4 bytes")) as usize;
    if count > encoded.len() / COMMAND_FRAME_BYTES {
        return Err(Malformed("more commands than bytes"));
    }
    Ok((stamp_ms, count, &encoded[BATCH_HEAD_BYTES..]))
}

fn take_framed<'a>(rest: &mut &'a [u8]) -> Option<&'a [u8]> {
    let (length, framed) = rest.split_first_chunk()?;
    let (command, after) = framed.split_at_checked(u32::from_le_bytes(*length) as usize)?;
    *rest = after;
    Some(command)
}

/// Encodes an entry's payload.
pub fn encode_payload(payload: &EnginePayload) -> Bytes {
    match payload {
        EntryPayload::Blank => Bytes::from_static(&[BLANK]),
        EntryPayload::Normal(batch) => batch.encoded.clone(),
        EntryPayload::Membership(membership) => {
            let mut bytes = vec![MEMBERSHIP];
            postcard::to_extend(&WireMembership::of(membership), &mut bytes)
                .expect("invariant: a membership serializes");
            Bytes::from(bytes)
        }
    }
}

/// Decodes an entry's payload. The contents of a batch are not checked.
///
/// # Errors
/// When the tag is unknown or a membership does not decode.
pub fn decode_payload(bytes: Bytes) -> Result<EnginePayload, Malformed> {
    match bytes.first() {
        Some(&BLANK) => Ok(EntryPayload::Blank),
        Some(&BATCH) => Ok(EntryPayload::Normal(Batch::stored(bytes))),
        Some(&MEMBERSHIP) => postcard::from_bytes::<WireMembership>(&bytes[1..])
            .map_err(|_| Malformed("invalid membership"))
            .and_then(WireMembership::into_engine)
            .map(EntryPayload::Membership),
        Some(_) => Err(Malformed("unknown tag")),
        None => Err(Malformed("empty")),
    }
}

/// A membership in our own format, so that an upgrade of the engine changes no stored byte.
#[derive(Serialize, Deserialize)]
pub struct WireMembership {
    configs: Vec<BTreeSet<u64>>,
    nodes: BTreeMap<u64, EngineNode>,
}

impl WireMembership {
    pub fn of(membership: &Membership<u64, EngineNode>) -> Self {
        Self {
            configs: membership.get_joint_config().clone(),
            nodes: membership.nodes().map(|(id, info)| (*id, info.clone())).collect(),
        }
    }

    pub fn into_engine(self) -> Result<Membership<u64, EngineNode>, Malformed> {
        Membership::new(self.configs, self.nodes).map_err(|_| Malformed("a voter is no member"))
    }
}

/// Encodes a membership with the log position it was written at: the form that the machine keeps for us and snapshots
/// carry.
pub fn encode_stored_membership(stored: &EngineMembership) -> Vec<u8> {
    let at = stored.log_id().as_ref().map(stored_log_id);
    postcard::to_vec(&(at, WireMembership::of(stored.membership()))).expect("invariant: a membership serializes")
}

/// Decodes what [`encode_stored_membership`] encoded; no bytes stand for the empty membership.
///
/// # Errors
/// When the bytes do not decode.
pub fn decode_stored_membership(bytes: &[u8]) -> Result<EngineMembership, Malformed> {
    if bytes.is_empty() {
        return Ok(StoredMembership::default());
    }
    let (at, membership): (Option<LogId>, WireMembership) =
        postcard::from_bytes(bytes).map_err(|_| Malformed("invalid stored membership"))?;
    Ok(StoredMembership::new(at.map(engine_log_id), membership.into_engine()?))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::NodeInfo;

    #[test]
    fn a_batch_comes_back_as_it_went() {
        let commands = [Bytes::from_static(b"one"), Bytes::new(), Bytes::from_static(b"three")];
        let encoded = encode(1_700_000_000_123, commands.iter());
        let (stamp_ms, decoded) = decode(&encoded).unwrap();
        assert_eq!(stamp_ms, 1_700_000_000_123);
        assert_eq!(decoded, commands);
    }

    #[test]
    fn every_cut_of_a_batch_is_refused() {
        let encoded = encode(7, [Bytes::from_static(b"one"), Bytes::from_static(b"two")].iter());
        for length in 0..encoded.len() {
            assert!(decode(&encoded.slice(..length)).is_err(), "cut at {length}");
        }
    }

    #[test]
    fn a_batch_is_routine_only_if_it_is_whole_and_each_of_its_commands_is() {
        let of = |commands: [&'static str; 2]| encode(7, commands.map(Bytes::from).iter());
        let is_login = |command: &[u8]| command == b"login";
        let logins = of(["login", "login"]);
        assert!(is_all(&logins, is_login));
        assert!(!is_all(&of(["login", "import"]), is_login));
        assert!((0..logins.len()).all(|length| !is_all(&logins[..length], |_| true)));
        assert!(!is_all(&[BLANK], |_| true));
    }

    #[test]
    fn a_count_beyond_the_bytes_is_refused() {
        let mut encoded = encode(7, [Bytes::from_static(b"one")].iter()).to_vec();
        encoded[9..13].copy_from_slice(&u32::MAX.to_le_bytes());
        assert!(decode(&Bytes::from(encoded)).is_err());
    }

    #[test]
    fn a_membership_comes_back_as_it_went() {
        let nodes = BTreeMap::from([
            (
                1,
                EngineNode::new(NodeInfo {
                    name: "a".into(),
                    ..NodeInfo::default()
                }),
            ),
            (2, EngineNode::default()),
        ]);
        let membership = Membership::new(vec![BTreeSet::from([1])], nodes).unwrap();
        let payload = decode_payload(encode_payload(&EntryPayload::Membership(membership.clone()))).unwrap();
        assert!(matches!(payload, EntryPayload::Membership(decoded) if decoded == membership));
    }
}
