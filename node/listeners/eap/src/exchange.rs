//! An identity, the negotiation of a method (RFC 3748 §5.3), and that method. The same steps run inside a tunnel.

use quorate_core::RadiusMethod::{
    Chap, EapGtc, EapMschapv2, EapTls, Mschapv2, Pap, PeapGtc, PeapMschapv2, TtlsMschapv2, TtlsPap,
};
use quorate_core::{Failure, RadiusMethod};
use zeroize::Zeroizing;

use crate::limits::IDENTITY_MAX_BYTES;
use crate::method::{Context, Login, Next, Verdict};
use crate::mschapv2::MsChap;
use crate::packet::{GTC, IDENTITY, MSCHAPV2, NAK, PEAP, TLS, TTLS};
use crate::tunnel::Tunnel;

/// What carries an exchange.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Carrier {
    Radius,
    Peap,
    Ttls,
}

impl Carrier {
    /// The EAP type under which this carrier offers a method, if it does.
    pub(crate) fn type_of(self, method: RadiusMethod) -> Option<u8> {
        let (outer, inner) = match method {
            Pap | Chap | Mschapv2 => return None,
            EapGtc => (GTC, None),
            EapMschapv2 => (MSCHAPV2, None),
            EapTls => (TLS, None),
            // Like PAP, GTC sends the password through the tunnel as text.
            TtlsPap => (TTLS, Some(GTC)),
            TtlsMschapv2 => (TTLS, Some(MSCHAPV2)),
            PeapGtc => (PEAP, Some(GTC)),
            PeapMschapv2 => (PEAP, Some(MSCHAPV2)),
        };
        match self {
            Self::Radius => Some(outer),
            Self::Peap => inner.filter(|_| outer == PEAP),
            Self::Ttls => inner.filter(|_| outer == TTLS),
        }
    }
}

/// Reads the bodies of responses, and writes the bodies of requests.
pub(crate) struct Exchange {
    carrier: Carrier,
    /// The methods that can still be offered, with their types. Empty once the supplicant has agreed to one.
    remaining: Vec<(u8, RadiusMethod)>,
    identity: Zeroizing<Vec<u8>>,
    /// The type that was offered last, and its state. `None` until the identity has arrived.
    current: Option<(u8, Method)>,
}

enum Method {
    Gtc(RadiusMethod),
    MsChap(MsChap),
    Tunnel(Box<Tunnel>),
}

impl Exchange {
    pub(crate) fn new(carrier: Carrier, methods: &[RadiusMethod]) -> Self {
        let with_type = |method: &RadiusMethod| Some((carrier.type_of(*method)?, *method));
        Self {
            carrier,
            remaining: methods.iter().filter_map(with_type).collect(),
            identity: Zeroizing::default(),
            current: None,
        }
    }

    pub(crate) fn receive(&mut self, body: &[u8], context: &mut Context) -> Result<Next, Failure> {
        let (&kind, data) = body.split_first().ok_or(Failure::EapInvalid)?;
        match &mut self.current {
            None if kind == IDENTITY => self.identify(data, context),
            // The NAS has started EAP-TLS by itself, which needs no identity (RFC 3579, Appendix A).
            None if kind == TLS => {
                self.offer(|kind| kind == TLS, context)?;
                self.receive(body, context)
            }
            None => Err(Failure::EapInvalid),
            Some(_) if kind == NAK => self.offer(|kind| data.contains(&kind), context),
            Some((offered, _)) if kind != *offered => Err(Failure::MethodNotAllowed),
            Some((_, method)) => {
                self.remaining.clear();
                match method {
                    Method::Gtc(method) => Login::typed(*method, &self.identity, data).map(Next::Check),
                    Method::MsChap(mschap) => mschap.receive(data, &self.identity, context),
                    Method::Tunnel(tunnel) => tunnel.receive(data, context),
                }
            }
        }
    }

    pub(crate) fn decide(&mut self, verdict: Verdict<'_>, context: &mut Context) -> Result<Next, Failure> {
        let (_, method) = self.current.as_mut().ok_or(Failure::EapInvalid)?;
        match (method, verdict) {
            (Method::Gtc(_), Verdict::Accept(_)) => Ok(Next::Succeed(None)),
            (Method::Gtc(_), Verdict::Prompt(prompt)) => Ok(Next::Send(gtc_request(prompt))),
            (Method::Gtc(_), Verdict::Reject(_)) => Ok(Next::Fail),
            (Method::MsChap(mschap), _) => Ok(mschap.decide(verdict)),
            (Method::Tunnel(tunnel), _) => tunnel.decide(verdict, context),
        }
    }

    pub(crate) fn awaits_identity(&self) -> bool {
        self.current.is_none()
    }

    pub(crate) fn tunnel(&self) -> Option<&Tunnel> {
        match &self.current {
            Some((_, Method::Tunnel(tunnel))) => Some(tunnel),
            _ => None,
        }
    }

    /// The body of a request with the alert, if TLS has failed with one.
    pub(crate) fn into_alert(self) -> Option<Vec<u8>> {
        match self.current {
            Some((_, Method::Tunnel(tunnel))) => tunnel.alert,
            _ => None,
        }
    }

    fn identify(&mut self, identity: &[u8], context: &mut Context) -> Result<Next, Failure> {
        if identity.len() > IDENTITY_MAX_BYTES {
            return Err(Failure::EapTooLarge);
        }
        self.identity = identity.to_vec().into();
        if self.carrier != Carrier::Radius {
            context.user_name.clone_from(&self.identity);
            // A supplicant without a preference takes the first method, and gets no second try.
            if self.remaining.len() > 1 && !(context.settings.can_check_mschapv2)(identity) {
                self.remaining.sort_by_key(|(kind, _)| *kind == MSCHAPV2);
            }
        }
        self.offer(|_| true, context)
    }

    /// Starts the first remaining method that the supplicant wants. No type is offered twice.
    fn offer(&mut self, is_wanted: impl Fn(u8) -> bool, context: &Context) -> Result<Next, Failure> {
        let wanted = self.remaining.iter().find(|(kind, _)| is_wanted(*kind));
        let (kind, method) = *wanted.ok_or(Failure::MethodNotAllowed)?;
        self.remaining.retain(|(other, _)| *other != kind);
        let (method, request) = match kind {
            GTC => (Method::Gtc(method), gtc_request("Password")),
            MSCHAPV2 => {
                let (mschap, request) = MsChap::start(method, context);
                (Method::MsChap(mschap), request)
            }
            _ => {
                let (tunnel, request) = Tunnel::start(kind);
                (Method::Tunnel(Box::new(tunnel)), request)
            }
        };
        self.current = Some((kind, method));
        Ok(Next::Send(request))
    }
}

fn gtc_request(prompt: &str) -> Vec<u8> {
    [&[GTC], prompt.as_bytes()].concat()
}
