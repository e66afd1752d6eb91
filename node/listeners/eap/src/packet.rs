//! EAP packets (RFC 3748 §4). The *body* of a request or response is its type, followed by that type's data.

use quorate_core::Failure;

const REQUEST: u8 = 1;
const RESPONSE: u8 = 2;
const SUCCESS: u8 = 3;
const FAILURE: u8 = 4;

pub(crate) const IDENTITY: u8 = 1;
pub(crate) const NAK: u8 = 3;
pub(crate) const GTC: u8 = 6;
pub(crate) const TLS: u8 = 13;
pub(crate) const TTLS: u8 = 21;
pub(crate) const PEAP: u8 = 25;
pub(crate) const MSCHAPV2: u8 = 26;
pub(crate) const EXTENSIONS: u8 = 33;

/// Code, identifier and length.
pub(crate) const HEADER_BYTES: usize = 4;

/// Whether a message starts a conversation: an EAP-Start, which is empty (RFC 3579 §2.1), or an identity.
pub fn is_opening(message: &[u8]) -> bool {
    matches!(message, [] | [RESPONSE, _, _, _, IDENTITY, ..])
}

/// The packet that an Access-Reject carries in reply to this message.
pub fn failure_for(message: &[u8]) -> Vec<u8> {
    match *message {
        // The peer wants to authenticate the server. A Nak without alternatives stops its retries (RFC 3579 §2.6.2).
        [REQUEST, identifier, ..] => encode(RESPONSE, identifier, &[NAK, 0]),
        [_, identifier, ..] => encode(FAILURE, identifier, &[]),
        _ => encode(FAILURE, 0, &[]),
    }
}

/// The identifier and the body of a response. Bytes beyond its length are padding.
pub(crate) fn response(message: &[u8]) -> Result<(u8, &[u8]), Failure> {
    let [RESPONSE, identifier, high, low, ..] = *message else {
        return Err(Failure::EapInvalid);
    };
    let body = message.get(HEADER_BYTES..usize::from(u16::from_be_bytes([high, low])));
    Ok((identifier, body.ok_or(Failure::EapInvalid)?))
}

pub(crate) fn request(identifier: u8, body: &[u8]) -> Vec<u8> {
    encode(REQUEST, identifier, body)
}

pub(crate) fn success(identifier: u8) -> Vec<u8> {
    encode(SUCCESS, identifier, &[])
}

/// Puts a header in front of `body`. MS-CHAPv2 packets have the same header as EAP packets.
pub(crate) fn encode(code: u8, identifier: u8, body: &[u8]) -> Vec<u8> {
    let length = u16::try_from(HEADER_BYTES + body.len()).expect("invariant: fragments and prompts are short");
    [&[code, identifier], &length.to_be_bytes(), body].concat()
}
