//! Basic values that never change: identifiers, revisions, digests, time.
//!
//! Identifiers are random numbers chosen by the node that proposes a creation, because `decide` has no randomness. A
//! collision is refused there, like a name that is already taken. They print as a letter and sixteen hexadecimal digits
//! (`u-00c0ffee00c0ffee`), so that a user cannot be mistaken for a token in a log line. The IDs of configured
//! objects are declared in the files of their kinds.

use std::fmt;

use minicbor::{Decode, Encode};

/// Why a text is not an identifier of the expected kind.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("expected {expected} followed by sixteen hexadecimal digits")]
pub struct MalformedId {
    /// The prefix that was expected, such as `u-`.
    pub expected: &'static str,
}

/// Declares an ID with its prefix, which no other ID may have.
macro_rules! identifier {
    ($(#[$doc:meta])* $name:ident, $prefix:literal) => {
        $(#[$doc])*
        #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, minicbor::Encode, minicbor::Decode)]
        #[cbor(transparent)]
        pub struct $name(#[n(0)] pub u64);

        impl std::fmt::Display for $name {
            fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
                write!(f, concat!($prefix, "{:016x}"), self.0)
            }
        }

        impl std::str::FromStr for $name {
            type Err = $crate::values::ids::MalformedId;

            fn from_str(text: &str) -> Result<Self, Self::Err> {
                $crate::values::ids::parse_id(text, $prefix).map(Self)
            }
        }
    };
}
pub(crate) use identifier;

identifier!(
    /// A user.
    UserId,
    "u-"
);
identifier!(
    /// A token: one source of one-time codes. Belongs to one user or to stock.
    TokenId,
    "t-"
);
identifier!(
    /// A bearer token for the HTTP API.
    ApiTokenId,
    "k-"
);
identifier!(
    /// A join token: allows one node to join, once.
    JoinTokenId,
    "j-"
);

identifier!(
    /// A code that was sent, or a question to a phone.
    CodeId,
    "s-"
);
identifier!(
    /// One attempt to reset a password.
    ResetId,
    "reset-"
);
identifier!(
    /// A pending change.
    PendingId,
    "p-"
);

identifier!(
    /// A trusted device: one browser.
    DeviceId,
    "b-"
);

identifier!(
    /// A session of a browser.
    SessionId,
    "e-"
);

pub(crate) fn parse_id(text: &str, prefix: &'static str) -> Result<u64, MalformedId> {
    let is_hexadecimal = |digits: &&str| digits.len() == 16 && digits.bytes().all(|b| b.is_ascii_hexdigit());
    let digits = text.strip_prefix(prefix).filter(is_hexadecimal);
    let number = digits.and_then(|digits| u64::from_str_radix(digits, 16).ok());
    number.ok_or(MalformedId { expected: prefix })
}

/// A node of the cluster. Numbers count up from 1 and are never reused.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct NodeId(#[n(0)] pub u64);

impl fmt::Display for NodeId {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// The number of the administrative command that last changed an object; one sequence for the whole cluster.
///
/// Counters that logins change (wrong codes, the last timestep) do not renew it: otherwise 300 parallel guesses would
/// make each other stale.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Encode, Decode)]
#[cbor(transparent)]
pub struct Revision(#[n(0)] pub u64);

impl fmt::Display for Revision {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0)
    }
}

/// Replicated time: set by the leader, clamped by [`crate::advance`] so that it runs back only if a command says so.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default, Encode, Decode)]
#[cbor(transparent)]
pub struct Stamp {
    /// Milliseconds since 1970-01-01T00:00:00Z.
    #[n(0)]
    pub ms: u64,
}

macro_rules! digest_16 {
    ($(#[$doc:meta])* $name:ident) => {
        $(#[$doc])*
        #[derive(Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
        #[cbor(transparent)]
        pub struct $name(#[cbor(n(0), with = "minicbor::bytes")] pub [u8; 16]);

        // Compared as one number: tables of millions are searched by these, and comparing byte arrays costs a call each
        // time.
        impl Ord for $name {
            fn cmp(&self, other: &Self) -> std::cmp::Ordering {
                u128::from_be_bytes(self.0).cmp(&u128::from_be_bytes(other.0))
            }
        }

        impl PartialOrd for $name {
            fn partial_cmp(&self, other: &Self) -> Option<std::cmp::Ordering> {
                Some(self.cmp(other))
            }
        }

        impl fmt::Display for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
            }
        }

        impl fmt::Debug for $name {
            fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
                write!(f, concat!(stringify!($name), "({})"), self)
            }
        }
    };
}

digest_16!(
    /// Digest of the client ID and the datagram (up to its Length): the same packet has the same one on every node.
    /// Administrative commands carry a random one, by which a repeated proposal is recognised.
    Fingerprint
);
digest_16!(
    /// A login that takes several packets; derived from the fingerprint of the first.
    ConversationId
);
digest_16!(
    /// Keyed digest of the user's input: distinguishes answers without storing them.
    ProofDigest
);

digest_16!(
    /// Keyed digest of what stays the same when a device sends a login again as another request: who logs in with what,
    /// from where, in which session.
    LoginDigest
);

digest_16!(
    /// Stands for a user name in an index.
    NameDigest
);

/// A secret or verifier, sealed under the application key. Opaque here.
#[derive(Clone, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(transparent)]
pub struct Sealed(#[cbor(n(0), with = "minicbor::bytes")] pub Box<[u8]>);

impl Sealed {
    /// The sealed bytes.
    pub fn as_bytes(&self) -> &[u8] {
        &self.0
    }
}

impl From<Vec<u8>> for Sealed {
    fn from(bytes: Vec<u8>) -> Self {
        Sealed(bytes.into_boxed_slice())
    }
}

impl fmt::Debug for Sealed {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Sealed({} bytes)", self.0.len())
    }
}
