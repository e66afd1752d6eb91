//! Microsoft's attributes: MS-CHAPv2 and the MPPE session keys (RFC 2548).

use data_encoding::HEXUPPER_PERMISSIVE;
use quorate_chap::{MsChapError, MsChapV2, Success};
use zeroize::Zeroizing;

use crate::attribute::{self, AttributeType};
use crate::{Packet, ReceivedReply, Reply, ReplyTo, Request, SharedSecret};

/// Microsoft's enterprise number.
pub(crate) const VENDOR: u32 = 311;

const CHAP_RESPONSE: u8 = 1;
const CHAP_ERROR: u8 = 2;
const ENCRYPTION_POLICY: u8 = 7;
const ENCRYPTION_TYPES: u8 = 8;
const CHAP_CHALLENGE: u8 = 11;
pub(crate) const CHAP_KEYS: u8 = 12;
pub(crate) const SEND_KEY: u8 = 16;
pub(crate) const RECEIVE_KEY: u8 = 17;
const CHAP2_RESPONSE: u8 = 25;
const CHAP2_SUCCESS: u8 = 26;

/// The attributes that a reply needs for MS-CHAP and link encryption.
pub(crate) const IN_REPLIES: [u8; 7] = [
    CHAP_ERROR,
    ENCRYPTION_POLICY,
    ENCRYPTION_TYPES,
    CHAP_KEYS,
    SEND_KEY,
    RECEIVE_KEY,
    CHAP2_SUCCESS,
];

/// The NAS decides whether the link has to be encrypted (§2.4.4).
const ENCRYPTION_ALLOWED: u32 = 1;
/// Keys of 128 bits only (§2.4.5).
const LONG_KEYS: u32 = 4;

/// Whether this is one of the settings of link encryption, of which a reply may have one each (§4).
pub(crate) fn occurs_once(vendor: u32, kind: u8) -> bool {
    vendor == VENDOR && [ENCRYPTION_POLICY, ENCRYPTION_TYPES].contains(&kind)
}

impl<'a> Packet<'a> {
    /// Whether the request uses either version of MS-CHAP, even if it is malformed.
    pub(crate) fn has_mschap(&self) -> bool {
        let starts_so = |value: &[u8]| {
            let kind = value.strip_prefix(&VENDOR.to_be_bytes()).and_then(<[u8]>::first);
            matches!(kind, Some(&(CHAP_RESPONSE | CHAP_CHALLENGE | CHAP2_RESPONSE)))
        };
        self.all(AttributeType::VENDOR_SPECIFIC).any(starts_so) || self.microsoft(CHAP_CHALLENGE).is_some()
    }

    /// MS-CHAP2-Response is an identifier, flags, the peer's challenge, 8 reserved octets and the response (§2.3.2).
    pub(crate) fn mschap(&self, user_name: &[u8]) -> Option<MsChapV2> {
        let response = self.microsoft(CHAP2_RESPONSE)?;
        Some(MsChapV2 {
            authenticator_challenge: self.microsoft(CHAP_CHALLENGE)?.try_into().ok()?,
            peer_challenge: response.get(2..18)?.try_into().ok()?,
            nt_response: response.get(26..)?.try_into().ok()?,
            user_name: Zeroizing::new(user_name.to_vec()),
        })
    }

    pub(crate) fn mschap_identifier(&self) -> Option<u8> {
        self.microsoft(CHAP2_RESPONSE)?.first().copied()
    }

    fn microsoft(&self, kind: u8) -> Option<&'a [u8]> {
        let vendors = self
            .all(AttributeType::VENDOR_SPECIFIC)
            .filter_map(attribute::split_vendor);
        let mut attributes = vendors
            .filter(|(vendor, _)| *vendor == VENDOR)
            .flat_map(|(_, inner)| inner);
        Some(attributes.find(|attribute| attribute.kind.0 == kind)?.value)
    }
}

impl Reply {
    /// Adds MS-MPPE-Send-Key and MS-MPPE-Recv-Key, hidden with the secret that will sign the reply. The directions are
    /// those of the NAS. With a key over 239 octets, [`Reply::encode_signed`] fails.
    #[must_use]
    pub fn session_keys(mut self, to: &ReplyTo, secret: &SharedSecret, send: &[u8], receive: &[u8]) -> Self {
        for (kind, key) in [(SEND_KEY, send), (RECEIVE_KEY, receive)] {
            let hidden = self.hide(to, secret, VENDOR, kind, key);
            self = self.microsoft(kind, &hidden);
        }
        self
    }

    /// Adds MS-CHAP2-Success and the session keys to the accept of an MS-CHAPv2 request.
    #[must_use]
    pub fn mschap_success(self, to: &ReplyTo, secret: &SharedSecret, success: &Success) -> Self {
        self.mschap_result(to, CHAP2_SUCCESS, || success.message())
            .session_keys(to, secret, &success.send_key, &success.receive_key)
            .microsoft(ENCRYPTION_POLICY, &ENCRYPTION_ALLOWED.to_be_bytes())
            .microsoft(ENCRYPTION_TYPES, &LONG_KEYS.to_be_bytes())
    }

    /// Adds MS-CHAP-Error if the request used MS-CHAPv2. The error allows no retry, so its challenge is never used
    /// (RFC 2759 §6).
    #[must_use]
    pub fn mschap_error(self, to: &ReplyTo, error: MsChapError) -> Self {
        self.mschap_result(to, CHAP_ERROR, || error.message(&to.authenticator))
    }

    fn mschap_result(self, to: &ReplyTo, kind: u8, text: impl FnOnce() -> String) -> Self {
        match to.mschap_identifier {
            Some(identifier) => self.microsoft(kind, &[&[identifier], text().as_bytes()].concat()),
            None => self,
        }
    }

    fn microsoft(self, kind: u8, value: &[u8]) -> Self {
        self.attribute(
            AttributeType::VENDOR_SPECIFIC,
            &attribute::vendor_value(VENDOR, kind, value),
        )
    }
}

impl Request {
    pub(crate) fn mschap(self, mschap: &MsChapV2) -> Self {
        let response = [&[0; 2][..], &mschap.peer_challenge, &[0; 8], &mschap.nt_response].concat();
        let challenge = attribute::vendor_value(VENDOR, CHAP_CHALLENGE, &mschap.authenticator_challenge);
        let response = attribute::vendor_value(VENDOR, CHAP2_RESPONSE, &response);
        self.attribute(AttributeType::VENDOR_SPECIFIC, &challenge)
            .attribute(AttributeType::VENDOR_SPECIFIC, &response)
    }
}

impl ReceivedReply {
    /// The authenticator response and the keys of an accepted MS-CHAPv2 request, if all three are present.
    pub fn mschap_success(&self) -> Option<Success> {
        let first = |kind| self.values(VENDOR, kind).next();
        let digits = first(CHAP2_SUCCESS)?.get(1..43)?.strip_prefix(b"S=")?;
        Some(Success {
            authenticator_response: HEXUPPER_PERMISSIVE.decode(digits).ok()?.try_into().ok()?,
            send_key: first(SEND_KEY)?.try_into().ok()?,
            receive_key: first(RECEIVE_KEY)?.try_into().ok()?,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rule_replaces_the_settings_of_link_encryption() {
        let request = [&[1, 0, 0, 20][..], &[0; 16]].concat();
        let (to, secret) = (
            ReplyTo::of(&Packet::decode(&request).unwrap()),
            SharedSecret::new(b"secret"),
        );
        let success = Success {
            authenticator_response: [1; 20],
            send_key: [2; 16],
            receive_key: [3; 16],
        };
        let (mut reply, required) = (Reply::accept().mschap_success(&to, &secret, &success), [0, 0, 0, 2]);
        reply
            .try_add(&to, &secret, VENDOR, ENCRYPTION_POLICY, &required)
            .unwrap();
        let encoded = reply.encode_signed(&to, &secret).unwrap();
        let accept = Packet::decode(&encoded).unwrap();
        assert_eq!(accept.all(AttributeType::VENDOR_SPECIFIC).count(), 4);
        assert_eq!(accept.microsoft(ENCRYPTION_POLICY), Some(&required[..]));
        assert_eq!(accept.microsoft(ENCRYPTION_TYPES), Some(&LONG_KEYS.to_be_bytes()[..]));
    }
}
