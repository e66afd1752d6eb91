use minicbor::{Decode, Encode};

use crate::values::ids::{NodeId, Sealed};

/// Which application keys are in use, by their numbers. The keys themselves are never in the log or the state.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct KeysInUse {
    /// The key that seals.
    #[n(0)]
    pub current: u32,
    /// Keys with lower numbers are retired.
    #[n(1)]
    pub oldest: u32,
    /// How long previous keys are accepted at least, in ms, so that logins in progress can end.
    #[n(2)]
    pub grace_ms: u64,
    /// The nodes whose log and snapshots hold nothing that a previous key sealed.
    #[n(3)]
    pub clean: Box<[NodeId]>,
}

impl KeysInUse {
    /// At the beginning of a rotation.
    pub(crate) fn switched(former: Option<&KeysInUse>, current: u32, grace_ms: u64) -> KeysInUse {
        KeysInUse {
            current,
            oldest: former.map_or(0, |former| former.oldest),
            grace_ms,
            clean: Box::default(),
        }
    }

    /// Whether previous keys are still accepted.
    pub fn is_rotating(&self) -> bool {
        self.oldest < self.current
    }
}

/// What was done with the application key, for the audit.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum KeyAct {
    /// This key became the current one.
    #[n(0)]
    Rotated(#[n(0)] u32),
    /// All keys but this one were retired.
    #[n(1)]
    Retired(#[n(0)] u32),
    /// This node was given its passphrase.
    #[n(2)]
    Unsealed(#[n(0)] NodeId),
}

impl Sealed {
    /// The number of the key that sealed it: its first four bytes.
    pub fn key(&self) -> u32 {
        self.0.first_chunk().map_or(0, |number| u32::from_be_bytes(*number))
    }

    /// Identifies the value, and is of no use to anyone who has its key.
    pub fn digest(&self) -> [u8; 16] {
        crate::values::digest::digest_16(b"sealed value", &[&self.0])
    }
}
