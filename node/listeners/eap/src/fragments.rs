//! TLS messages in EAP packets (RFC 5216 §2.1.5). Each fragment is acknowledged before the next one is sent.

use std::borrow::Cow;
use std::mem::take;

use quorate_core::Failure;

use crate::limits::MESSAGE_MAX_BYTES;
use crate::packet::HEADER_BYTES;

const HAS_LENGTH: u8 = 0x80;
const HAS_MORE: u8 = 0x40;
/// The lowest bits of the flags are the version of PEAP or EAP-TTLS, which is always 0 here.
pub(crate) const START: u8 = 0x20;

pub(crate) enum Received<'a> {
    /// A whole message. It is empty if the supplicant only acknowledges.
    Message(Cow<'a, [u8]>),
    /// The body of the next request: an acknowledgement, or the next fragment.
    Reply(Vec<u8>),
}

pub(crate) struct Fragments {
    kind: u8,
    incoming: Vec<u8>,
    /// The length that the first incoming fragment announced.
    announced: Option<usize>,
    unsent: Vec<u8>,
}

impl Fragments {
    /// For packets of this EAP type.
    pub(crate) fn new(kind: u8) -> Self {
        Self {
            kind,
            incoming: Vec::new(),
            announced: None,
            unsent: Vec::new(),
        }
    }

    pub(crate) fn receive<'a>(&mut self, data: &'a [u8], packet_bytes: usize) -> Result<Received<'a>, Failure> {
        let (has_more, length, data) = split(data)?;
        if self.is_sending() {
            if has_more || !data.is_empty() {
                return Err(Failure::EapFragment);
            }
            return Ok(Received::Reply(self.fragment(vec![self.kind, 0], packet_bytes)));
        }
        let total = self.announced.take().or(length).unwrap_or(data.len());
        let received = self.incoming.len() + data.len();
        let fits = if has_more {
            !data.is_empty() && received < total
        } else {
            received == total
        };
        // Some supplicants repeat the length in every fragment.
        if !fits || length.is_some_and(|length| length != total) {
            return Err(Failure::EapFragment);
        }
        if data.len() == total {
            return Ok(Received::Message(data.into()));
        }
        self.incoming.extend_from_slice(data);
        if !has_more {
            return Ok(Received::Message(take(&mut self.incoming).into()));
        }
        self.announced = Some(total);
        // Windows fails on an acknowledgement without the flags.
        Ok(Received::Reply(vec![self.kind, 0]))
    }

    /// Returns the body of the first request for this message.
    pub(crate) fn send(&mut self, message: Vec<u8>, packet_bytes: usize) -> Vec<u8> {
        let mut head = vec![self.kind, 0];
        if HEADER_BYTES + head.len() + message.len() > packet_bytes {
            head[1] = HAS_LENGTH;
            head.extend(u32::try_from(message.len()).unwrap_or(u32::MAX).to_be_bytes());
        }
        self.unsent = message;
        self.fragment(head, packet_bytes)
    }

    pub(crate) fn is_sending(&self) -> bool {
        !self.unsent.is_empty()
    }

    pub(crate) fn bytes(&self) -> usize {
        self.incoming.capacity() + self.unsent.capacity()
    }

    /// Fills up a body that has its type and flags.
    fn fragment(&mut self, mut body: Vec<u8>, packet_bytes: usize) -> Vec<u8> {
        let length = self.unsent.len().min(packet_bytes - HEADER_BYTES - body.len());
        body.extend_from_slice(&self.unsent[..length]);
        self.unsent = self.unsent.split_off(length);
        if self.is_sending() {
            body[1] |= HAS_MORE;
        }
        body
    }
}

/// Whether more fragments follow, the length of the whole message if it is given, and the TLS data.
fn split(data: &[u8]) -> Result<(bool, Option<usize>, &[u8]), Failure> {
    let (flags, data) = data.split_first().unwrap_or((&0, &[]));
    let has_more = flags & HAS_MORE != 0;
    if flags & HAS_LENGTH == 0 {
        return Ok((has_more, None, data));
    }
    let (length, data) = data.split_first_chunk().ok_or(Failure::EapFragment)?;
    match usize::try_from(u32::from_be_bytes(*length)) {
        Ok(length @ ..=MESSAGE_MAX_BYTES) => Ok((has_more, Some(length), data)),
        _ => Err(Failure::EapTooLarge),
    }
}
