//! What nodes say to each other about detours. Nodes of different releases exchange it, so numbers are never used
//! again and new fields are optional.

use std::convert::Infallible;
use std::time::Duration;

use minicbor::encode::Write;
use minicbor::{Decode, Decoder, Encode, Encoder, decode, encode};
use quorate_core::Revision;
use zeroize::Zeroizing;

use super::{Connector, Outside, RouteHealth};

/// The answer of a peer that has sent nothing to the service: CBOR's `undefined`, which no result encodes to. An empty
/// answer does not say so, because it is also what remains of a task that panics or is stopped halfway.
pub(super) const DECLINED: [u8; 1] = [0xf7];

#[derive(Encode, Decode)]
pub(super) struct Question {
    #[n(0)]
    pub service: Outside,
    /// Of the service's settings.
    #[n(1)]
    pub revision: Revision,
    /// The revision of the asking node's state, and the log index that it has applied.
    #[n(2)]
    pub known: (Revision, u64),
    #[n(3)]
    pub about: About,
}

#[derive(Encode, Decode)]
pub(super) enum About {
    /// The answer is a [`Probed`].
    #[n(0)]
    Route,
    #[n(1)]
    Work {
        #[n(0)]
        connector: Connector,
        #[n(1)]
        work: Wiped,
        #[n(2)]
        patience: Duration,
        /// How long its login has spent in the queues of the asking node.
        #[n(3)]
        waited: Duration,
    },
    /// The asking node is on a detour. The answer says nothing.
    #[n(2)]
    Notice,
}

#[derive(Encode, Decode)]
pub(super) struct Probed {
    #[n(0)]
    pub health: RouteHealth,
    /// How long the answer waited for the probe.
    #[n(1)]
    pub waited: Duration,
    #[n(2)]
    pub is_reluctant: bool,
}

/// Bytes in a message between nodes that may be secret.
#[derive(Clone, Default)]
pub struct Wiped(pub Zeroizing<Vec<u8>>);

impl Wiped {
    pub fn new(bytes: impl AsRef<[u8]>) -> Self {
        Self(Zeroizing::new(bytes.as_ref().to_vec()))
    }

    /// Encodes a value. Its size is counted first, because a buffer that grows leaves copies behind.
    pub fn encoded(value: &impl Encode<()>) -> Self {
        let mut bytes = Zeroizing::new(Vec::with_capacity(encoded_len(value)));
        minicbor::encode(value, &mut *bytes).expect("invariant: writing to memory does not fail");
        Self(bytes)
    }

    /// Empty unless the bytes are UTF-8.
    #[must_use]
    pub fn text(&self) -> Zeroizing<String> {
        Zeroizing::new(std::str::from_utf8(&self.0).unwrap_or_default().to_owned())
    }
}

pub(crate) fn encoded_len(value: &impl Encode<()>) -> usize {
    struct Counter(usize);

    impl Write for Counter {
        type Error = Infallible;

        fn write_all(&mut self, bytes: &[u8]) -> Result<(), Infallible> {
            self.0 += bytes.len();
            Ok(())
        }
    }

    let mut encoder = Encoder::new(Counter(0));
    encoder.encode(value).expect("invariant: counting does not fail");
    encoder.writer().0
}

impl<C> Encode<C> for Wiped {
    fn encode<W: Write>(&self, encoder: &mut Encoder<W>, _: &mut C) -> Result<(), encode::Error<W::Error>> {
        encoder.bytes(&self.0)?.ok()
    }
}

impl<C> Decode<'_, C> for Wiped {
    fn decode(decoder: &mut Decoder<'_>, _: &mut C) -> Result<Self, decode::Error> {
        decoder.bytes().map(Self::new)
    }
}
