//! The inside of an EAP-TTLS tunnel (RFC 5281): attribute-value pairs (AVPs) with PAP, MS-CHAPv2 or another EAP
//! exchange. The supplicant chooses by what it sends first.

use quorate_core::Failure;
use quorate_core::RadiusMethod::{TtlsMschapv2, TtlsPap};

use crate::exchange::{Carrier, Exchange};
use crate::limits::IDENTITY_MAX_BYTES;
use crate::method::{Context, Login, Next, Verdict};
use crate::mschapv2::read_response;
use crate::packet;
use crate::tls::Connection;

/// The vendor and the code of an AVP.
type Kind = (u32, u32);

const USER_NAME: Kind = (0, 1);
const USER_PASSWORD: Kind = (0, 2);
const EAP_MESSAGE: Kind = (0, 79);
const MS_CHAP_CHALLENGE: Kind = (311, 11);
const MS_CHAP2_RESPONSE: Kind = (311, 25);
const MS_CHAP2_SUCCESS: Kind = (311, 26);

const HAS_VENDOR: u32 = 1 << 31;
const MANDATORY: u32 = 1 << 30;
const LENGTH_MASK: u32 = 0x00ff_ffff;

pub(crate) enum Ttls {
    Established,
    Pap,
    MsChap { identifier: u8 },
    SentMsChapSuccess,
    Inner(Exchange),
}

impl Ttls {
    pub(crate) fn receive(&mut self, data: &[u8], tls: &Connection, context: &mut Context) -> Result<Next, Failure> {
        let avps = Avps::read(data)?;
        if matches!(self, Self::Established) && avps.eap.is_some() {
            *self = Self::Inner(Exchange::new(Carrier::Ttls, &context.settings.methods));
        }
        match self {
            // The supplicant speaks first, once it has the rest of the handshake.
            Self::Established if data.is_empty() => Ok(Next::Send(Vec::new())),
            Self::Established => self.login(&avps, tls, context).map(Next::Check),
            Self::Inner(exchange) => {
                let (_, body) = packet::response(avps.eap.unwrap_or_default())?;
                Ok(wrap(exchange.receive(body, context)?, context))
            }
            Self::SentMsChapSuccess if data.is_empty() => Ok(Next::Succeed(None)),
            Self::Pap | Self::MsChap { .. } | Self::SentMsChapSuccess => Err(Failure::EapInvalid),
        }
    }

    pub(crate) fn decide(&mut self, verdict: Verdict<'_>, context: &mut Context) -> Result<Next, Failure> {
        Ok(match (&mut *self, verdict) {
            (Self::Inner(exchange), _) => wrap(exchange.decide(verdict, context)?, context),
            (Self::Pap, Verdict::Accept(_)) => Next::Succeed(None),
            (Self::MsChap { identifier }, Verdict::Accept(Some(proof))) => {
                let value = [&[*identifier], proof.message().as_bytes()].concat();
                *self = Self::SentMsChapSuccess;
                Next::Send(encode(MS_CHAP2_SUCCESS, &value))
            }
            _ => Next::Fail,
        })
    }

    fn login(&mut self, avps: &Avps<'_>, tls: &Connection, context: &mut Context) -> Result<Login, Failure> {
        let name = avps
            .user_name
            .filter(|name| name.len() <= IDENTITY_MAX_BYTES)
            .ok_or(Failure::EapInvalid)?;
        context.user_name = name.to_vec().into();
        let allowed = &context.settings.methods;
        match (avps.password, avps.response) {
            (Some(password), None) if allowed.contains(&TtlsPap) => {
                *self = Self::Pap;
                Login::typed(TtlsPap, name, password)
            }
            (None, Some([sent_identifier, _flags, value @ ..])) if allowed.contains(&TtlsMschapv2) => {
                // A supplicant that could choose the challenge could replay a recorded response (RFC 5281 §11.2.4).
                let [challenge @ .., identifier] = *tls.export::<17>(b"ttls challenge", None)?;
                let is_derived = avps.challenge == Some(&challenge[..]) && *sent_identifier == identifier;
                let response = read_response(challenge, value, name).filter(|_| is_derived);
                *self = Self::MsChap { identifier };
                Ok(Login::mschap(TtlsMschapv2, name, response.ok_or(Failure::EapInvalid)?))
            }
            _ => Err(Failure::MethodNotAllowed),
        }
    }
}

/// Puts an inner request into an AVP. The keys of an inner method are not used.
fn wrap(next: Next, context: &Context) -> Next {
    match next {
        Next::Send(body) => Next::Send(encode(EAP_MESSAGE, &packet::request(context.identifier, &body))),
        Next::Succeed(_) => Next::Succeed(None),
        Next::Check(_) | Next::Fail => next,
    }
}

#[derive(Default)]
struct Avps<'a> {
    user_name: Option<&'a [u8]>,
    password: Option<&'a [u8]>,
    challenge: Option<&'a [u8]>,
    response: Option<&'a [u8]>,
    eap: Option<&'a [u8]>,
}

impl<'a> Avps<'a> {
    fn read(mut data: &'a [u8]) -> Result<Self, Failure> {
        let mut avps = Self::default();
        while !data.is_empty() {
            let (kind, is_mandatory, value) = take_avp(&mut data).ok_or(Failure::EapInvalid)?;
            let field = match kind {
                USER_NAME => &mut avps.user_name,
                USER_PASSWORD => &mut avps.password,
                MS_CHAP_CHALLENGE => &mut avps.challenge,
                MS_CHAP2_RESPONSE => &mut avps.response,
                EAP_MESSAGE => &mut avps.eap,
                // In practice, these belong to CHAP or MS-CHAPv1.
                _ if is_mandatory => return Err(Failure::MethodNotAllowed),
                _ => continue,
            };
            if field.replace(value).is_some() {
                return Err(Failure::EapInvalid);
            }
        }
        Ok(avps)
    }
}

/// Removes the first AVP (RFC 5281 §10.1), and returns its kind, whether it is mandatory, and its value.
fn take_avp<'a>(data: &mut &'a [u8]) -> Option<(Kind, bool, &'a [u8])> {
    let avp = *data;
    let word = |at: usize| Some(u32::from_be_bytes(*avp.get(at..)?.first_chunk()?));
    let (code, flags) = (word(0)?, word(4)?);
    let (vendor, start) = if flags & HAS_VENDOR == 0 {
        (0, 8)
    } else {
        (word(8)?, 12)
    };
    let length = usize::try_from(flags & LENGTH_MASK).ok()?;
    *data = avp.get(length.next_multiple_of(4)..).unwrap_or_default();
    Some(((vendor, code), flags & MANDATORY != 0, avp.get(start..length)?))
}

fn encode((vendor, code): Kind, value: &[u8]) -> Vec<u8> {
    let length = u32::try_from(value.len()).expect("invariant: inner requests are short");
    let header: &[u32] = match vendor {
        0 => &[code, MANDATORY | (8 + length)],
        _ => &[code, HAS_VENDOR | MANDATORY | (12 + length), vendor],
    };
    let mut avp: Vec<u8> = header.iter().flat_map(|word| word.to_be_bytes()).collect();
    avp.extend_from_slice(value);
    avp.resize(avp.len().next_multiple_of(4), 0);
    avp
}
