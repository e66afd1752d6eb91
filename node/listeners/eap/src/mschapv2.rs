//! EAP-MSCHAPv2: the packets of RFC 2759 in EAP. Passwords cannot be changed or retried within a conversation.

use quorate_chap::MsChapV2;
use quorate_core::{Failure, RadiusMethod};

use crate::method::{Context, Keys, Login, Next, Verdict};
use crate::packet::{self, MSCHAPV2};

const CHALLENGE: u8 = 1;
const RESPONSE: u8 = 2;
const SUCCESS: u8 = 3;
const FAILURE: u8 = 4;

/// The peer's challenge, eight reserved bytes, the NT-Response and a byte of flags.
const VALUE_BYTES: u8 = 49;

pub(crate) struct MsChap {
    method: RadiusMethod,
    identifier: u8,
    sent: Sent,
}

enum Sent {
    Challenge,
    Success(quorate_chap::Success),
    Failure,
}

impl MsChap {
    /// The method and its first request.
    pub(crate) fn start(method: RadiusMethod, context: &Context) -> (Self, Vec<u8>) {
        let mschap = Self {
            method,
            identifier: context.identifier,
            sent: Sent::Challenge,
        };
        let request = mschap.request(
            CHALLENGE,
            &[&[16], &context.settings.challenge[..], b"quorate"].concat(),
        );
        (mschap, request)
    }

    pub(crate) fn receive(&self, data: &[u8], identity: &[u8], context: &Context) -> Result<Next, Failure> {
        match (&self.sent, data) {
            (Sent::Challenge, [RESPONSE, _, _, _, VALUE_BYTES, rest @ ..]) => {
                let (value, name) = rest.split_at_checked(VALUE_BYTES.into()).ok_or(Failure::EapInvalid)?;
                // A response that was calculated for another account must not verify, whichever server checks it.
                let name = if name.eq_ignore_ascii_case(identity) {
                    name
                } else {
                    identity
                };
                let response = read_response(context.settings.challenge, value, name).ok_or(Failure::EapInvalid)?;
                Ok(Next::Check(Login::mschap(self.method, identity, response)))
            }
            (Sent::Success(proof), [SUCCESS, ..]) => {
                Ok(Next::Succeed(Some(Keys::new(&proof.receive_key, &proof.send_key))))
            }
            (Sent::Failure, _) => Ok(Next::Fail),
            _ => Err(Failure::EapInvalid),
        }
    }

    pub(crate) fn decide(&mut self, verdict: Verdict<'_>) -> Next {
        let Verdict::Accept(Some(proof)) = verdict else {
            self.sent = Sent::Failure;
            let error = match verdict {
                Verdict::Reject(error) => error,
                Verdict::Accept(_) | Verdict::Prompt(_) => quorate_chap::MsChapError::AuthenticationFailed,
            };
            return Next::Send(self.request(FAILURE, error.message(&[0; 16]).as_bytes()));
        };
        self.sent = Sent::Success(proof.clone());
        Next::Send(self.request(SUCCESS, format!("{} M=OK", proof.message()).as_bytes()))
    }

    fn request(&self, code: u8, data: &[u8]) -> Vec<u8> {
        [&[MSCHAPV2], &packet::encode(code, self.identifier, data)[..]].concat()
    }
}

/// Reads a value that starts with the peer's challenge, eight reserved bytes and the NT-Response.
pub(crate) fn read_response(authenticator_challenge: [u8; 16], value: &[u8], name: &[u8]) -> Option<MsChapV2> {
    Some(MsChapV2 {
        authenticator_challenge,
        peer_challenge: *value.first_chunk()?,
        nt_response: *value.get(24..)?.first_chunk()?,
        user_name: name.to_vec().into(),
    })
}
