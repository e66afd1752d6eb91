//! Replies: verified first, then read.

use radius::core::{
    avp::{AVP, AVPType},
    code::Code,
    packet::Packet,
    rfc2865, rfc2869,
};

use crate::{request::Sent, signature};

const HEADER: usize = 20;

/// A verified reply to a request, from someone who knows the secret.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Answer {
    pub code: ReplyCode,
    /// All Reply-Messages in order; octets that are not UTF-8 are replaced.
    pub messages: Vec<String>,
    /// The State to return with the next request, if this is a challenge.
    pub state: Option<Vec<u8>>,
    /// Whether the reply carried a valid Message-Authenticator.
    pub signed: bool,
    /// All other attributes in order, without Proxy-State.
    pub attributes: Vec<Received>,
}

/// An attribute of a reply.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Received {
    /// The vendor (RFC 2865 §5.26); 0 for a standard attribute.
    pub vendor: u32,
    /// Its number, among those of its vendor.
    pub number: u8,
    /// Its octets.
    pub value: Vec<u8>,
}

/// The three replies to an Access-Request (RFC 2865 §4.2 to §4.4).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReplyCode {
    Accept,
    Reject,
    Challenge,
}

/// Why a reply is not valid. A careful NAS drops it and keeps waiting.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ReplyError {
    #[error("not a RADIUS packet")]
    Malformed,
    #[error("an answer to another request (identifier {0})")]
    OtherRequest(u8),
    #[error("not a reply to an Access-Request (code {0})")]
    NotAReply(u8),
    #[error("the Response Authenticator does not match: the shared secret differs, or the reply is forged")]
    ResponseAuthenticator,
    #[error("the Message-Authenticator does not match: the shared secret differs, or the reply is forged")]
    MessageAuthenticator,
    #[error("the reply has no Message-Authenticator: the server is open to BlastRADIUS (CVE-2024-3596)")]
    Unsigned,
}

/// The attributes that have no field of their own in an answer. Their lengths were checked when the packet was decoded.
fn others(attributes: &[u8]) -> Vec<Received> {
    const OWN_FIELD: [u8; 4] = [
        rfc2865::REPLY_MESSAGE_TYPE,
        rfc2865::STATE_TYPE,
        rfc2865::PROXY_STATE_TYPE,
        rfc2869::MESSAGE_AUTHENTICATOR_TYPE,
    ];
    let mut others = Vec::new();
    for (number, value) in all(attributes).filter(|(number, _)| !OWN_FIELD.contains(number)) {
        match value {
            [a, b, c, d, of_vendor @ ..] if number == rfc2865::VENDOR_SPECIFIC_TYPE && first(of_vendor).is_some() => {
                let vendor = u32::from_be_bytes([*a, *b, *c, *d]);
                others.extend(all(of_vendor).map(|(number, value)| received(vendor, number, value)));
            }
            value => others.push(received(0, number, value)),
        }
    }
    others
}

fn received(vendor: u32, number: u8, value: &[u8]) -> Received {
    Received {
        vendor,
        number,
        value: value.to_vec(),
    }
}

fn all(mut attributes: &[u8]) -> impl Iterator<Item = (u8, &[u8])> {
    std::iter::from_fn(move || {
        let (number, value, rest) = first(attributes)?;
        attributes = rest;
        Some((number, value))
    })
}

/// The number and the value of the first attribute, and what follows it.
fn first(attributes: &[u8]) -> Option<(u8, &[u8], &[u8])> {
    let [number, length, ..] = attributes else { return None };
    let (whole, rest) = attributes.split_at_checked(usize::from(*length))?;
    Some((*number, whole.get(2..)?, rest))
}

impl Sent {
    /// Whether the Response Authenticator of a reply is right: that it answers this request, and who sent it knew the
    /// secret. For load generators, which look no further.
    pub fn is_answered_by(&self, reply: &[u8], secret: &[u8]) -> bool {
        Packet::is_authentic_response(reply, self.datagram(), secret)
    }

    /// Verifies a reply, and requires a Message-Authenticator.
    ///
    /// # Errors
    /// [`ReplyError`], in the order of the checks.
    pub fn verify(&self, datagram: &[u8], secret: &[u8]) -> Result<Answer, ReplyError> {
        let answer = self.verify_leniently(datagram, secret)?;
        if !answer.signed {
            return Err(ReplyError::Unsigned);
        }
        Ok(answer)
    }

    /// The same, but a reply without a Message-Authenticator is accepted with [`Answer::signed`] set to false.
    ///
    /// # Errors
    /// Every [`ReplyError`] but [`ReplyError::Unsigned`].
    pub fn verify_leniently(&self, datagram: &[u8], secret: &[u8]) -> Result<Answer, ReplyError> {
        let reply = Packet::decode(datagram, secret).map_err(|_| ReplyError::Malformed)?;
        let code = match reply.get_code() {
            Code::AccessAccept => ReplyCode::Accept,
            Code::AccessReject => ReplyCode::Reject,
            Code::AccessChallenge => ReplyCode::Challenge,
            _ => return Err(ReplyError::NotAReply(datagram[0])),
        };
        if reply.get_identifier() != self.identifier() {
            return Err(ReplyError::OtherRequest(reply.get_identifier()));
        }
        // What follows the packet is padding.
        let datagram = &datagram[..usize::from(u16::from_be_bytes([datagram[2], datagram[3]]))];
        if !self.is_answered_by(datagram, secret) {
            return Err(ReplyError::ResponseAuthenticator);
        }
        let signed = signature::is_valid(datagram, self.datagram(), secret);
        if signed == Some(false) {
            return Err(ReplyError::MessageAuthenticator);
        }
        let all = |kind: AVPType| reply.lookup_all(kind).into_iter().map(AVP::encode_bytes);
        let text = |octets: Vec<u8>| String::from_utf8_lossy(&octets).into_owned();
        Ok(Answer {
            code,
            messages: all(rfc2865::REPLY_MESSAGE_TYPE).map(text).collect(),
            state: all(rfc2865::STATE_TYPE).next(),
            signed: signed.is_some(),
            attributes: others(&datagram[HEADER..]),
        })
    }
}
