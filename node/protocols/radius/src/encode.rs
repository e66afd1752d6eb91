//! Assembles and signs packets, for both requests and replies.

use thiserror::Error;

use crate::attribute::AttributeType;
use crate::limits::{PACKET_MAX_BYTES, PACKET_MIN_BYTES, VALUE_MAX_BYTES};
use crate::packet::Code;
use crate::signature::{Authenticator, SharedSecret, message_authenticator, response_authenticator};

/// Octets of the header and the Message-Authenticator that follows it.
pub(crate) const SIGNED_HEADER_BYTES: usize = PACKET_MIN_BYTES + 18;

/// Why a packet cannot be encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum EncodeError {
    #[error("{0} is longer than {VALUE_MAX_BYTES} octets")]
    ValueTooLong(AttributeType),
    #[error("the packet would exceed {PACKET_MAX_BYTES} octets")]
    PacketTooLong,
}

/// Encoded attributes. A value that is too long is reported when the packet is encoded.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct AttributeList {
    bytes: Vec<u8>,
    too_long: Option<AttributeType>,
}

impl AttributeList {
    pub(crate) fn push(&mut self, kind: AttributeType, value: &[u8]) {
        let Ok(length) = u8::try_from(value.len() + 2) else {
            self.too_long.get_or_insert(kind);
            return;
        };
        self.bytes.reserve(length.into());
        self.bytes.extend_from_slice(&[kind.0, length]);
        self.bytes.extend_from_slice(value);
    }

    /// Removes the attributes of this kind whose value starts with `start`.
    pub(crate) fn remove(&mut self, kind: AttributeType, start: &[u8]) {
        let mut at = 0;
        while let Some(&[found, length]) = self.bytes.get(at..at + 2) {
            let end = at + usize::from(length);
            match found == kind.0 && self.bytes[at + 2..end].starts_with(start) {
                true => drop(self.bytes.drain(at..end)),
                false => at = end,
            }
        }
    }

    /// `None` if a value was too long.
    pub(crate) fn bytes(&self) -> Option<&[u8]> {
        self.too_long.is_none().then_some(&self.bytes)
    }

    pub(crate) fn octets(&self) -> usize {
        self.bytes.len()
    }
}

/// Encodes a packet, with a Message-Authenticator first unless it is for accounting. Unless the code has a random
/// authenticator, `authenticator` is replaced by the digest of the packet.
pub(crate) fn signed(
    (code, identifier, authenticator): (Code, u8, &Authenticator),
    lists: &[&AttributeList],
    secret: &SharedSecret,
) -> Result<Vec<u8>, EncodeError> {
    if let Some(kind) = lists.iter().find_map(|list| list.too_long) {
        return Err(EncodeError::ValueTooLong(kind));
    }
    let header_bytes = if code.is_accounting() {
        PACKET_MIN_BYTES
    } else {
        SIGNED_HEADER_BYTES
    };
    let length = header_bytes + lists.iter().map(|list| list.octets()).sum::<usize>();
    if length > PACKET_MAX_BYTES {
        return Err(EncodeError::PacketTooLong);
    }
    let mut packet = Vec::with_capacity(length);
    packet.extend_from_slice(&[code.octet(), identifier]);
    packet.extend_from_slice(&u16::try_from(length).expect("invariant: at most 4096").to_be_bytes());
    packet.extend_from_slice(authenticator);
    packet.resize(header_bytes, 0);
    for list in lists {
        packet.extend_from_slice(&list.bytes);
    }
    if !code.is_accounting() {
        let at = PACKET_MIN_BYTES + 2;
        packet[PACKET_MIN_BYTES..at].copy_from_slice(&[AttributeType::MESSAGE_AUTHENTICATOR.0, 18]);
        let signature = message_authenticator(&packet, at, secret, authenticator);
        packet[at..SIGNED_HEADER_BYTES].copy_from_slice(&signature);
    }
    if !code.has_random_authenticator() {
        let digest = response_authenticator(&packet, secret, authenticator);
        packet[4..PACKET_MIN_BYTES].copy_from_slice(&digest);
    }
    Ok(packet)
}
