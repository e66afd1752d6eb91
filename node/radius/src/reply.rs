//! Replies: Access-Accept, Access-Reject, Access-Challenge, always signed.
//!
//! The Message-Authenticator comes first, before anything that an attacker can influence. This prevents BlastRADIUS
//! (CVE-2024-3596): its chosen-prefix collision needs attacker-controlled octets early in the packet, usually an echoed
//! Proxy-State, and a reply that no one verifies by HMAC.

use std::borrow::Cow;

use thiserror::Error;

use crate::attribute::AttributeType;
use crate::limits::{PACKET_MAX_BYTES, PACKET_MIN_BYTES, VALUE_MAX_BYTES};
use crate::packet::{Code, Packet};
use crate::session_key::{self, MICROSOFT, RECEIVE_KEY, SEND_KEY};
use crate::signature::{Authenticator, SharedSecret, message_authenticator, response_authenticator};

/// Position of the signature in every packet created here: right after the header.
const MESSAGE_AUTHENTICATOR_AT: usize = PACKET_MIN_BYTES + 2;

/// The parts of a request that its reply repeats or signs. Owned, so that it outlives the datagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplyTo {
    identifier: u8,
    authenticator: Authenticator,
    /// The request's Proxy-State attributes as received (RFC 2865 §5.33).
    proxy_states: Vec<u8>,
}

impl ReplyTo {
    /// Copies what a reply to `request` needs. Allocates only if there is a Proxy-State.
    pub fn of(request: &Packet<'_>) -> Self {
        let mut proxy_states = Vec::new();
        for value in request.all(AttributeType::PROXY_STATE) {
            push(&mut proxy_states, AttributeType::PROXY_STATE, value);
        }
        Self {
            identifier: request.identifier(),
            authenticator: request.authenticator(),
            proxy_states,
        }
    }
}

/// The three replies to an Access-Request (RFC 2865 §4.2 to §4.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplyCode {
    Accept,
    Reject,
    Challenge,
}

impl ReplyCode {
    /// The corresponding packet code.
    pub fn code(self) -> Code {
        match self {
            Self::Accept => Code::AccessAccept,
            Self::Reject => Code::AccessReject,
            Self::Challenge => Code::AccessChallenge,
        }
    }
}

/// Why a packet cannot be encoded.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum EncodeError {
    #[error("{0} is longer than {VALUE_MAX_BYTES} octets")]
    ValueTooLong(AttributeType),
    #[error("the packet would exceed {PACKET_MAX_BYTES} octets")]
    PacketTooLong,
}

/// A reply under construction.
#[derive(Clone, Debug)]
pub struct Reply {
    code: ReplyCode,
    /// Encoded attributes between Message-Authenticator and Proxy-State.
    attributes: Vec<u8>,
    too_long: Option<AttributeType>,
}

impl Reply {
    /// Access-Accept; also the reply to a Status-Server (RFC 5997 §3).
    pub fn accept() -> Self {
        Self::new(ReplyCode::Accept)
    }

    /// Access-Reject. Final for the NAS, whereas silence makes it try another server.
    pub fn reject() -> Self {
        Self::new(ReplyCode::Reject)
    }

    /// Access-Challenge with the State that the NAS returns (at most 253 octets). A challenge without State could never
    /// be answered, so it cannot be created.
    pub fn challenge(state: &[u8]) -> Self {
        Self::new(ReplyCode::Challenge).attribute(AttributeType::STATE, state)
    }

    fn new(code: ReplyCode) -> Self {
        Self {
            code,
            attributes: Vec::new(),
            too_long: None,
        }
    }

    /// Adds text for the user: one Reply-Message, or several if it is longer than 253 octets, split between characters
    /// (RFC 2865 §5.18). Empty text adds nothing.
    #[must_use]
    pub fn message(mut self, text: &str) -> Self {
        let mut rest = text;
        while !rest.is_empty() {
            let (head, tail) = rest.split_at(rest.floor_char_boundary(VALUE_MAX_BYTES));
            push(&mut self.attributes, AttributeType::REPLY_MESSAGE, head.as_bytes());
            rest = tail;
        }
        self
    }

    /// Adds any other attribute. With a value over 253 octets, [`Reply::encode_signed`] fails.
    #[must_use]
    pub fn attribute(mut self, kind: AttributeType, value: &[u8]) -> Self {
        if value.len() > VALUE_MAX_BYTES {
            self.too_long.get_or_insert(kind);
        } else {
            push(&mut self.attributes, kind, value);
        }
        self
    }

    /// Adds MS-MPPE-Send-Key and MS-MPPE-Recv-Key (RFC 2548), hidden with the secret that will sign the reply. The
    /// directions are those of the NAS. With a key over 239 octets, [`Reply::encode_signed`] fails.
    #[must_use]
    pub fn session_keys(mut self, to: &ReplyTo, secret: &SharedSecret, send: &[u8], receive: &[u8]) -> Self {
        for (kind, key) in [(SEND_KEY, send), (RECEIVE_KEY, receive)] {
            let hidden = session_key::hide(key, session_key::salt(kind, key, secret), secret, &to.authenticator);
            self = self.attribute(AttributeType::VENDOR_SPECIFIC, &vendor_value(MICROSOFT, kind, &hidden));
        }
        self
    }

    /// Adds an attribute of this vendor (RFC 2865 §5.26), or a standard one for vendor 0, if the packet has room for it
    /// beside the request's Proxy-States.
    ///
    /// # Errors
    /// [`EncodeError`]: the reply stays as it was, and can be sent without this attribute.
    pub fn try_add(&mut self, to: &ReplyTo, vendor: u32, kind: u8, value: &[u8]) -> Result<(), EncodeError> {
        let (kind, value) = match vendor {
            0 => (AttributeType(kind), Cow::from(value)),
            vendor => (AttributeType::VENDOR_SPECIFIC, vendor_value(vendor, kind, value).into()),
        };
        if value.len() > VALUE_MAX_BYTES {
            return Err(EncodeError::ValueTooLong(kind));
        }
        let taken = MESSAGE_AUTHENTICATOR_AT + 16 + self.attributes.len() + to.proxy_states.len();
        if taken + 2 + value.len() > PACKET_MAX_BYTES {
            return Err(EncodeError::PacketTooLong);
        }
        push(&mut self.attributes, kind, &value);
        Ok(())
    }

    /// The type of this reply.
    pub fn code(&self) -> ReplyCode {
        self.code
    }

    /// Encodes the reply: the Message-Authenticator first, then its own attributes, then the request's Proxy-States in
    /// order, signed twice (RFC 3579 §3.2, RFC 2865 §3). The same reply to the same request always has the same octets.
    ///
    /// # Errors
    /// [`EncodeError`] if a value or the packet is too long; then there is nothing to send.
    pub fn encode_signed(&self, request: &ReplyTo, secret: &SharedSecret) -> Result<Vec<u8>, EncodeError> {
        if let Some(kind) = self.too_long {
            return Err(EncodeError::ValueTooLong(kind));
        }
        let parts = [&self.attributes[..], &request.proxy_states[..]];
        let header = (self.code.code(), request.identifier, &request.authenticator);
        let mut datagram = assemble(header, &[&EMPTY_SIGNATURE[..], parts[0], parts[1]])?;
        let signature = message_authenticator(&datagram, MESSAGE_AUTHENTICATOR_AT, secret, &request.authenticator);
        datagram[MESSAGE_AUTHENTICATOR_AT..][..16].copy_from_slice(&signature);
        let response = response_authenticator(&datagram, secret, &request.authenticator);
        datagram[4..PACKET_MIN_BYTES].copy_from_slice(&response);
        Ok(datagram)
    }
}

/// The value of a Vendor-Specific with a single attribute: vendor, type, length, value. Longer than any attribute can
/// be, if the length does not fit into its octet.
fn vendor_value(vendor: u32, kind: u8, value: &[u8]) -> Vec<u8> {
    let length = u8::try_from(value.len() + 2).unwrap_or(u8::MAX);
    [&vendor.to_be_bytes(), &[kind, length][..], value].concat()
}

/// A Message-Authenticator whose value is still zero.
const EMPTY_SIGNATURE: [u8; 18] = {
    let mut attribute = [0; 18];
    attribute[0] = AttributeType::MESSAGE_AUTHENTICATOR.0;
    attribute[1] = 18;
    attribute
};

/// Combines header and encoded attributes into a packet with the correct Length.
fn assemble(
    (code, identifier, authenticator): (Code, u8, &Authenticator),
    attributes: &[&[u8]],
) -> Result<Vec<u8>, EncodeError> {
    let length = PACKET_MIN_BYTES + attributes.iter().map(|part| part.len()).sum::<usize>();
    if length > PACKET_MAX_BYTES {
        return Err(EncodeError::PacketTooLong);
    }
    let length_field = u16::try_from(length).expect("invariant: at most 4096").to_be_bytes();
    let mut packet = Vec::with_capacity(length);
    packet.extend_from_slice(&[code.octet(), identifier]);
    packet.extend_from_slice(&length_field);
    packet.extend_from_slice(authenticator);
    for part in attributes {
        packet.extend_from_slice(part);
    }
    Ok(packet)
}

/// Appends an attribute; its value must have at most 253 octets.
fn push(attributes: &mut Vec<u8>, kind: AttributeType, value: &[u8]) {
    let length = u8::try_from(value.len() + 2).expect("invariant: values are at most 253 octets");
    attributes.reserve(value.len() + 2);
    attributes.extend_from_slice(&[kind.0, length]);
    attributes.extend_from_slice(value);
}
