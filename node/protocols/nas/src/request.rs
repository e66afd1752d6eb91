//! Requests: an Access-Request, or a probe whether the server is alive.

use radius::core::{
    avp::{AVP, AVPError, AVPType},
    code::Code,
    packet::{Packet, PacketError},
    rfc2865, rfc2869,
};
use zeroize::Zeroizing;

use crate::signature;

/// A request under construction.
///
/// Identifier and authenticator are only set by [`Request::encode`], so the same request can be sent again with new
/// ones, as a NAS does on failover.
#[derive(Clone)]
pub struct Request {
    code: Code,
    /// Without User-Password and Message-Authenticator.
    attributes: Vec<AVP>,
    password: Option<Zeroizing<Vec<u8>>>,
    signed: bool,
}

/// A request as it was sent, with what is needed to verify its reply.
#[derive(Clone, Debug)]
pub struct Sent {
    datagram: Vec<u8>,
}

/// Why a request cannot be encoded.
#[derive(Debug, PartialEq, thiserror::Error)]
pub enum EncodeError {
    /// The password is too long, or the secret is empty.
    #[error(transparent)]
    Password(#[from] AVPError),
    /// An attribute or the whole request is too long.
    #[error(transparent)]
    Packet(#[from] PacketError),
}

impl Request {
    /// An Access-Request for this User-Name (at most 253 octets).
    pub fn access(user_name: &[u8]) -> Self {
        Self::new(Code::AccessRequest).attribute(rfc2865::USER_NAME_TYPE, user_name)
    }

    /// A probe whether the server is alive (RFC 5997), answered with an Access-Accept.
    pub fn status_server() -> Self {
        Self::new(Code::StatusServer)
    }

    fn new(code: Code) -> Self {
        Self {
            code,
            attributes: Vec::new(),
            password: None,
            signed: true,
        }
    }

    /// The password, the code, or both combined, depending on the client's mode; at most 128 octets.
    #[must_use]
    pub fn password(mut self, password: &[u8]) -> Self {
        self.password = Some(Zeroizing::new(password.to_vec()));
        self
    }

    /// The State of the challenge that this request answers, unchanged.
    #[must_use]
    pub fn state(self, state: &[u8]) -> Self {
        self.attribute(rfc2865::STATE_TYPE, state)
    }

    /// The name of the NAS.
    #[must_use]
    pub fn nas_identifier(self, name: &str) -> Self {
        self.attribute(rfc2865::NAS_IDENTIFIER_TYPE, name.as_bytes())
    }

    /// Any other attribute, at most 253 octets long.
    #[must_use]
    pub fn attribute(mut self, kind: AVPType, value: &[u8]) -> Self {
        self.attributes.push(AVP::from_bytes(kind, value));
        self
    }

    /// Omits the Message-Authenticator, as old NASes do. For tests, and for finding out what a server requires; never
    /// send this over an untrusted network.
    #[must_use]
    pub fn unsigned(mut self) -> Self {
        self.signed = false;
        self
    }

    /// Encodes the request with this identifier and Request Authenticator. The authenticator must be 16 fresh random
    /// octets for every new request, because it is used to hide the password (RFC 2865 §3).
    ///
    /// # Errors
    /// [`EncodeError`] if something is too long.
    pub fn encode(&self, identifier: u8, authenticator: [u8; 16], secret: &[u8]) -> Result<Sent, EncodeError> {
        let mut packet = empty(self.code, identifier, authenticator, secret)?;
        if self.signed {
            rfc2869::add_message_authenticator(&mut packet, &[0; 16]);
        }
        self.attributes
            .iter()
            .for_each(|attribute| packet.add(attribute.clone()));
        if let Some(password) = &self.password {
            rfc2865::add_user_password(&mut packet, password)?;
        }
        let mut datagram = packet.encode()?;
        if self.signed {
            signature::sign(&mut datagram, secret);
        }
        Ok(Sent { datagram })
    }
}

/// A packet without attributes. The library draws a random authenticator for a new packet, but keeps that of a decoded
/// one.
fn empty(code: Code, identifier: u8, authenticator: [u8; 16], secret: &[u8]) -> Result<Packet, PacketError> {
    let header = [&[code as u8, identifier, 0, 20], &authenticator[..]].concat();
    Packet::decode(&header, secret)
}

/// A request that was encoded elsewhere, or changed on purpose.
///
/// # Panics
/// It is shorter than a header of 20 octets.
impl From<Vec<u8>> for Sent {
    fn from(datagram: Vec<u8>) -> Self {
        assert!(datagram.len() >= 20, "a request has a header");
        Self { datagram }
    }
}

impl Sent {
    /// The datagram to send. Sending it again unchanged is a retransmission.
    pub fn datagram(&self) -> &[u8] {
        &self.datagram
    }

    /// Must match the second octet of the reply.
    pub fn identifier(&self) -> u8 {
        self.datagram[1]
    }
}
