//! A parsed Access-Request: complete, with its password revealed.

use quorate_chap::{Chap, Response};
use thiserror::Error;
use zeroize::Zeroizing;

use crate::attribute::AttributeType;
use crate::packet::{Code, Packet};
use crate::password;
use crate::reply::ReplyTo;
use crate::signature::{MessageAuthenticator, SharedSecret};

/// How the NAS sent what the user typed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Protocol {
    /// As a User-Password.
    Pap,
    /// Not at all: the NAS sent a name alone.
    Absent,
    /// As a digest (RFC 2865 §2.2).
    Chap,
    /// As a digest of Microsoft's, in either version (RFC 2548 §2.1, §2.3).
    MsChap,
    /// In a conversation of its own (RFC 3579).
    Eap,
}

/// A login attempt (RFC 2865 §4.1). It owns its data, so the datagram buffer can be reused.
///
/// Created only by [`AccessRequest::parse`].
#[derive(Clone)]
#[non_exhaustive]
pub struct AccessRequest {
    /// Up to 253 octets as received, in any encoding. It can be empty only with EAP, which asks for the name itself.
    pub user_name: Vec<u8>,
    pub protocol: Protocol,
    /// 0 to 128 octets, and none unless the protocol is PAP; wiped on drop.
    pub password: Zeroizing<Vec<u8>>,
    /// The CHAP or MS-CHAPv2 exchange. A malformed one and MS-CHAPv1 have none.
    pub response: Option<Response>,
    /// All EAP-Message attributes, joined. With [`Protocol::Eap`], an empty one is an EAP-Start (RFC 3579 §2.1).
    pub eap: Vec<u8>,
    /// The MTU of the link between the NAS and the user's device, in octets.
    pub framed_mtu: Option<u32>,
    /// The State of the challenge that this request answers, if any.
    pub state: Option<Vec<u8>>,
    pub nas_identifier: Option<Vec<u8>>,
    /// The user's location as seen by the NAS: a network address, phone number or MAC address.
    pub calling_station_id: Option<Vec<u8>>,
    /// What the reply has to repeat.
    pub reply_to: ReplyTo,
}

/// Why a well-formed packet is not a login that can be processed.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum ParseError {
    #[error("not an Access-Request")]
    NotAccessRequest,
    #[error("{0} is there more than once")]
    Repeated(AttributeType),
    #[error("User-Password is not 16, 32, … 128 octets")]
    PasswordLength,
    #[error("User-Password together with CHAP-Password or EAP-Message")]
    MixedMethods,
    #[error("EAP-Message without Message-Authenticator (RFC 3579 §3.1)")]
    UnsignedEap,
    #[error("no User-Name, or an empty one")]
    NoUserName,
}

impl ParseError {
    /// Whether to reply with an Access-Reject. Requests that violate the protocol are dropped; those that are valid,
    /// but no login, are rejected, so that the NAS does not retry in vain.
    pub fn is_answered(self) -> bool {
        match self {
            Self::NoUserName => true,
            Self::NotAccessRequest
            | Self::Repeated(_)
            | Self::PasswordLength
            | Self::MixedMethods
            | Self::UnsignedEap => false,
        }
    }
}

impl AccessRequest {
    /// Parses a request whose Message-Authenticator was checked with the same `secret`.
    ///
    /// Both NAS-IP-Address and NAS-Identifier may be missing, although RFC 2865 §4.1 requires one of them: common NASes
    /// and radclient omit both, and nothing here depends on them.
    ///
    /// # Errors
    /// [`ParseError`]; [`ParseError::is_answered`] says whether to reply.
    pub fn parse(packet: &Packet<'_>, secret: &SharedSecret) -> Result<Self, ParseError> {
        if packet.code() != Code::AccessRequest {
            return Err(ParseError::NotAccessRequest);
        }
        let hidden = single(packet, AttributeType::USER_PASSWORD)?;
        let protocol = protocol(packet, hidden.is_some())?;
        let user_name = single(packet, AttributeType::USER_NAME)?
            .filter(|name| !name.is_empty())
            .or((protocol == Protocol::Eap).then_some(&[]))
            .ok_or(ParseError::NoUserName)?;
        let password = match hidden {
            Some(hidden) => password::reveal(hidden, secret, &packet.authenticator()).map(password::terminated),
            None => Some(Zeroizing::default()),
        };
        let owned = |kind| single(packet, kind).map(|value| value.map(<[u8]>::to_vec));
        Ok(Self {
            user_name: without_terminator(user_name).to_vec(),
            protocol,
            password: password.ok_or(ParseError::PasswordLength)?,
            response: match protocol {
                Protocol::Chap => chap(packet).map(Response::Chap),
                Protocol::MsChap => packet.mschap(user_name).map(Response::MsChapV2),
                Protocol::Pap | Protocol::Absent | Protocol::Eap => None,
            },
            eap: Vec::from_iter(packet.all(AttributeType::EAP_MESSAGE)).concat(),
            framed_mtu: packet
                .first(AttributeType::FRAMED_MTU)
                .and_then(|value| value.try_into().ok())
                .map(u32::from_be_bytes),
            state: owned(AttributeType::STATE)?,
            nas_identifier: owned(AttributeType::NAS_IDENTIFIER)?,
            calling_station_id: owned(AttributeType::CALLING_STATION_ID)?,
            reply_to: ReplyTo::of(packet),
        })
    }
}

/// Some devices send the NUL that ends a string in C.
fn without_terminator(name: &[u8]) -> &[u8] {
    match name {
        [text @ .., 0] if !text.is_empty() => text,
        _ => name,
    }
}

/// The protocol, if the packet does not mix several (RFC 2865 §4.1, RFC 3579 §3.1).
fn protocol(packet: &Packet<'_>, pap: bool) -> Result<Protocol, ParseError> {
    let chap = packet.first(AttributeType::CHAP_PASSWORD).is_some();
    let eap = packet.first(AttributeType::EAP_MESSAGE).is_some();
    match (pap, chap, eap) {
        (_, _, true) if packet.message_authenticator_at.is_none() => Err(ParseError::UnsignedEap),
        (true, true, _) | (true, _, true) | (_, true, true) => Err(ParseError::MixedMethods),
        (true, false, false) => Ok(Protocol::Pap),
        (false, true, false) => Ok(Protocol::Chap),
        (false, false, true) => Ok(Protocol::Eap),
        (false, false, false) if packet.has_mschap() => Ok(Protocol::MsChap),
        (false, false, false) => Ok(Protocol::Absent),
    }
}

/// Without CHAP-Challenge, the challenge is the Request Authenticator (RFC 2865 §2.2).
fn chap(packet: &Packet<'_>) -> Option<Chap> {
    let (&identifier, response) = packet.first(AttributeType::CHAP_PASSWORD)?.split_first()?;
    let challenge = packet.first(AttributeType::CHAP_CHALLENGE);
    Some(Chap {
        identifier,
        challenge: challenge.unwrap_or(&packet.authenticator()).to_vec(),
        response: response.try_into().ok()?,
    })
}

/// The value of an attribute that may occur only once (RFC 2865 §5.44).
fn single<'a>(packet: &Packet<'a>, kind: AttributeType) -> Result<Option<&'a [u8]>, ParseError> {
    let mut values = packet.all(kind);
    let first = values.next();
    if values.next().is_some() {
        return Err(ParseError::Repeated(kind));
    }
    Ok(first)
}

impl Packet<'_> {
    /// Whether this is a Status-Server with a valid Message-Authenticator under `secret`; others must not be answered
    /// (RFC 5997 §3). The reply is [`crate::Reply::accept`]: the authentication port responds with Access-Accept.
    pub fn is_signed_status_server(&self, secret: &SharedSecret) -> bool {
        self.code() == Code::StatusServer && self.message_authenticator(secret) == MessageAuthenticator::Valid
    }
}
