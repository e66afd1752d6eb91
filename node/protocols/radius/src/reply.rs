//! Replies: Access-Accept, Access-Reject, Access-Challenge, always signed.
//!
//! The Message-Authenticator comes first, before anything that an attacker can influence. This prevents BlastRADIUS
//! (CVE-2024-3596): its chosen-prefix collision needs attacker-controlled octets early in the packet, usually an echoed
//! Proxy-State, and a reply that no one verifies by HMAC.

use std::borrow::Cow;

use crate::attribute::{AttributeType, vendor_value};
use crate::encode::{self, AttributeList, EncodeError, SIGNED_HEADER_BYTES};
use crate::hidden::{Hiding, Salts};
use crate::limits::{PACKET_MAX_BYTES, VALUE_MAX_BYTES};
use crate::packet::{Code, Packet};
use crate::signature::{Authenticator, SharedSecret};

/// The parts of a request that its reply repeats or signs. Owned, so that it outlives the datagram.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ReplyTo {
    identifier: u8,
    pub(crate) authenticator: Authenticator,
    /// The identifier in MS-CHAP2-Response, if the request has one.
    pub(crate) mschap_identifier: Option<u8>,
    /// The request's Proxy-State attributes as received (RFC 2865 §5.33).
    proxy_states: AttributeList,
}

impl ReplyTo {
    /// Copies what a reply to `request` needs. Allocates only if there is a Proxy-State.
    pub fn of(request: &Packet<'_>) -> Self {
        let mut proxy_states = AttributeList::default();
        for value in request.all(AttributeType::PROXY_STATE) {
            proxy_states.push(AttributeType::PROXY_STATE, value);
        }
        Self {
            identifier: request.identifier(),
            authenticator: request.authenticator(),
            mschap_identifier: request.mschap_identifier(),
            proxy_states,
        }
    }

    /// Encodes the Accounting-Response to this request (RFC 2866 §4.2).
    ///
    /// # Errors
    /// [`EncodeError`] if the packet is too long.
    pub fn accounting_response(&self, secret: &SharedSecret) -> Result<Vec<u8>, EncodeError> {
        let header = (Code::AccountingResponse, self.identifier, &self.authenticator);
        encode::signed(header, &[&self.proxy_states], secret)
    }

    /// Encodes the NAK with which a RadSec server refuses a Disconnect-Request or a CoA-Request (RFC 6614 §2.5). `None`
    /// for any other `code`, or if the packet is too long.
    pub fn unsupported_extension(&self, code: Code, secret: &SharedSecret) -> Option<Vec<u8>> {
        const COA_REQUEST: Code = Code::Other(43);
        const COA_NAK: Code = Code::Other(45);
        const UNSUPPORTED_EXTENSION: u32 = 406;
        let nak = match code {
            Code::DisconnectRequest => Code::DisconnectNak,
            COA_REQUEST => COA_NAK,
            _ => return None,
        };
        let mut cause = AttributeList::default();
        cause.push(AttributeType::ERROR_CAUSE, &UNSUPPORTED_EXTENSION.to_be_bytes());
        let header = (nak, self.identifier, &self.authenticator);
        encode::signed(header, &[&cause, &self.proxy_states], secret).ok()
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

/// A reply under construction.
#[derive(Clone, Debug)]
pub struct Reply {
    code: ReplyCode,
    /// Encoded attributes between Message-Authenticator and Proxy-State.
    attributes: AttributeList,
    salts: Salts,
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
            attributes: AttributeList::default(),
            salts: Salts::default(),
        }
    }

    /// Adds text for the user: one Reply-Message, or several if it is longer than 253 octets, split between characters
    /// (RFC 2865 §5.18). Empty text adds nothing.
    #[must_use]
    pub fn message(mut self, text: &str) -> Self {
        let mut rest = text;
        while !rest.is_empty() {
            let (head, tail) = rest.split_at(rest.floor_char_boundary(VALUE_MAX_BYTES));
            self.attributes.push(AttributeType::REPLY_MESSAGE, head.as_bytes());
            rest = tail;
        }
        self
    }

    /// Adds any other attribute. With a value over 253 octets, [`Reply::encode_signed`] fails.
    #[must_use]
    pub fn attribute(mut self, kind: AttributeType, value: &[u8]) -> Self {
        self.attributes.push(kind, value);
        self
    }

    /// Adds an EAP packet, split into as many EAP-Message attributes as it needs (RFC 3579 §3.1).
    #[must_use]
    pub fn eap(self, message: &[u8]) -> Self {
        let parts = message.chunks(VALUE_MAX_BYTES);
        parts.fold(self, |reply, part| reply.attribute(AttributeType::EAP_MESSAGE, part))
    }

    /// Adds an attribute of this vendor (RFC 2865 §5.26), or a standard one for vendor 0, if the packet has room for it
    /// beside the request's Proxy-States. Session keys are hidden, and so is Tunnel-Password after its tag octet.
    /// The two settings of link encryption replace the values that the reply has.
    ///
    /// # Errors
    /// [`EncodeError`]: the reply stays as it was, and can be sent without this attribute.
    pub fn try_add(
        &mut self,
        to: &ReplyTo,
        secret: &SharedSecret,
        vendor: u32,
        kind: u8,
        value: &[u8],
    ) -> Result<(), EncodeError> {
        let replaces = crate::microsoft::occurs_once(vendor, kind);
        let value = self.hide(to, secret, vendor, kind, value);
        let (kind, value) = match vendor {
            0 => (AttributeType(kind), value),
            vendor => (
                AttributeType::VENDOR_SPECIFIC,
                vendor_value(vendor, kind, &value).into(),
            ),
        };
        if value.len() > VALUE_MAX_BYTES {
            return Err(EncodeError::ValueTooLong(kind));
        }
        let taken = SIGNED_HEADER_BYTES + self.attributes.octets() + to.proxy_states.octets();
        if taken + 2 + value.len() > PACKET_MAX_BYTES {
            return Err(EncodeError::PacketTooLong);
        }
        if replaces {
            // The vendor's number, and its own type.
            self.attributes.remove(kind, &value[..5]);
        }
        self.attributes.push(kind, &value);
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
        let header = (self.code.code(), request.identifier, &request.authenticator);
        encode::signed(header, &[&self.attributes, &request.proxy_states], secret)
    }

    /// The value as it is sent: hidden if the attribute requires that, and otherwise unchanged.
    pub(crate) fn hide<'a>(
        &mut self,
        to: &ReplyTo,
        secret: &SharedSecret,
        vendor: u32,
        kind: u8,
        value: &'a [u8],
    ) -> Cow<'a, [u8]> {
        match Hiding::of(vendor, kind) {
            Some(hiding) => hiding.hide(value, &mut self.salts, secret, &to.authenticator).into(),
            None => value.into(),
        }
    }
}
