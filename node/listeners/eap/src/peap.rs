//! The inside of a PEAPv0 tunnel (Microsoft's MS-PEAP): an EAP exchange without headers, and then the result, which
//! both sides confirm in a packet of TLVs that has its header.

use quorate_core::Failure;

use crate::cryptobinding::{self, Binding};
use crate::exchange::{Carrier, Exchange};
use crate::method::{Context, Next, Verdict};
use crate::packet::{self, EXTENSIONS, IDENTITY};
use crate::tls::Connection;

const MANDATORY: u8 = 0x80;
const RESULT: u8 = 3;
const SUCCESS: u8 = 1;
const FAILURE: u8 = 2;

pub(crate) enum Peap {
    /// After a full handshake.
    Established,
    /// After a resumed handshake, whose verdict is outstanding.
    Resumed,
    Inner(Exchange),
    SentSuccess(Binding),
    SentFailure,
}

impl Peap {
    pub(crate) fn receive(&mut self, data: &[u8], tls: &Connection, context: &mut Context) -> Result<Next, Failure> {
        match self {
            // Under TLS 1.2, the supplicant acknowledges the server's Finished before the tunnel carries anything.
            Self::Established if tls.has_unsent() && !tls.is_tls13() => Ok(Next::Send(Vec::new())),
            Self::Established => {
                *self = Self::Inner(Exchange::new(Carrier::Peap, &context.settings.methods));
                Ok(Next::Send(vec![IDENTITY]))
            }
            Self::Inner(exchange) => {
                let next = exchange.receive(data, context)?;
                self.after_inner(next, tls, context)
            }
            Self::SentSuccess(binding) => confirm(data, binding, context.settings.requires_cryptobinding),
            Self::Resumed | Self::SentFailure => Ok(Next::Fail),
        }
    }

    pub(crate) fn decide(
        &mut self,
        verdict: Verdict<'_>,
        tls: &Connection,
        context: &mut Context,
    ) -> Result<Next, Failure> {
        match (&mut *self, verdict) {
            (Self::Inner(exchange), _) => {
                let next = exchange.decide(verdict, context)?;
                self.after_inner(next, tls, context)
            }
            (Self::Resumed, Verdict::Accept(_)) => Ok(self.succeed(Binding::resumed(&*tls.key_material()?), context)),
            _ => Ok(self.fail(context)),
        }
    }

    fn after_inner(&mut self, next: Next, tls: &Connection, context: &Context) -> Result<Next, Failure> {
        Ok(match next {
            Next::Succeed(keys) => self.succeed(Binding::new(&*tls.key_material()?, keys.as_ref()), context),
            Next::Fail => self.fail(context),
            Next::Send(_) | Next::Check(_) => next,
        })
    }

    fn succeed(&mut self, binding: Binding, context: &Context) -> Next {
        let next = result(SUCCESS, &binding.request(&context.settings.nonce), context);
        *self = Self::SentSuccess(binding);
        next
    }

    fn fail(&mut self, context: &Context) -> Next {
        *self = Self::SentFailure;
        result(FAILURE, &[], context)
    }
}

fn result(status: u8, other_tlvs: &[u8], context: &Context) -> Next {
    let body = [&[EXTENSIONS, MANDATORY, RESULT, 0, 2, 0, status], other_tlvs].concat();
    Next::Send(packet::request(context.identifier, &body))
}

/// Checks the supplicant's answer to a successful result.
fn confirm(data: &[u8], binding: &Binding, requires_cryptobinding: bool) -> Result<Next, Failure> {
    let (_, body) = packet::response(data)?;
    let mut rest = body.strip_prefix(&[EXTENSIONS]).ok_or(Failure::EapInvalid)?;
    let (mut is_success, mut response) = (false, None);
    while !rest.is_empty() {
        let [flags, kind, high, low] = *rest.first_chunk().ok_or(Failure::EapInvalid)?;
        let length = 4 + usize::from(u16::from_be_bytes([high, low]));
        let tlv = rest.split_off(..length).ok_or(Failure::EapInvalid)?;
        match (flags & !MANDATORY, kind) {
            (0, RESULT) => is_success = tlv[4..] == [0, SUCCESS],
            (0, cryptobinding::TLV) => response = Some(tlv),
            _ if flags & MANDATORY != 0 => return Err(Failure::EapInvalid),
            _ => {}
        }
    }
    match response {
        Some(response) if is_success && binding.verify(response) => Ok(Next::Succeed(Some(binding.keys()))),
        None if is_success && !requires_cryptobinding => Ok(Next::Succeed(None)),
        // A supplicant answers a success with a failure if it cannot verify the server's cryptobinding.
        _ => Err(Failure::CryptobindingFailed),
    }
}
