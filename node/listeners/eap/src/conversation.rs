//! One conversation with a supplicant, from its identity to success or failure.

use quorate_core::{Failure, RadiusMethod};
use zeroize::Zeroizing;

use crate::exchange::{Carrier, Exchange};
use crate::limits::{PACKET_MAX_BYTES, PACKET_MIN_BYTES, ROUNDS_MAX};
use crate::method::{Context, Keys, Login, Next, Settings, TlsSettings, Verdict};
use crate::packet::{self, IDENTITY, NAK, TLS};
use crate::sessions::NewSession;
use crate::tunnel::Tunnel;

/// Framed-MTU includes the EAPOL header (RFC 3579 §2.4).
const EAPOL_HEADER_BYTES: usize = 4;

/// What the caller does next.
pub enum Step {
    /// Send this packet in an Access-Challenge, and pass the response to [`Conversation::receive`].
    Request(Vec<u8>),
    /// Evaluate this login, and pass the verdict to [`Conversation::decide`].
    Login(Login),
    /// Send an Access-Accept.
    Success(Success),
    /// Send an Access-Reject with [`crate::failure_for`] the last message.
    Failure,
}

/// The result of a conversation in which the login was accepted and the supplicant has confirmed it.
pub struct Success {
    /// The EAP-Success packet.
    pub message: Vec<u8>,
    /// Plain EAP-GTC derives no keys.
    pub keys: Option<Keys>,
    /// The TLS session that the supplicant may resume from now on.
    pub session: Option<NewSession>,
}

/// The server's side of a conversation. The caller handles retransmissions, and passes each message only once.
pub struct Conversation {
    context: Context,
    /// `None` after the end, which frees the TLS connection.
    exchange: Option<Exchange>,
    /// A TLS alert that tells the supplicant why the conversation has failed.
    alert: Option<Vec<u8>>,
    /// The method of the last login.
    method: Option<RadiusMethod>,
    awaits_verdict: bool,
    rounds: u8,
}

impl Conversation {
    /// A conversation that waits for its first message.
    pub fn new(settings: Settings) -> Self {
        Self {
            exchange: Some(Exchange::new(Carrier::Radius, &settings.methods)),
            context: Context {
                settings,
                identifier: 0,
                packet_bytes: PACKET_MAX_BYTES,
                user_name: Zeroizing::default(),
                session: None,
            },
            alert: None,
            method: None,
            awaits_verdict: false,
            rounds: 0,
        }
    }

    /// Takes the joined EAP-Message attributes of a request, and its Framed-MTU.
    pub fn receive(&mut self, message: &[u8], framed_mtu: Option<u32>) -> Step {
        if let Some(mtu) = framed_mtu.and_then(|mtu| usize::try_from(mtu).ok()) {
            self.context.packet_bytes = mtu
                .saturating_sub(EAPOL_HEADER_BYTES)
                .clamp(PACKET_MIN_BYTES, PACKET_MAX_BYTES);
        }
        let next = self.read(message);
        self.step(next)
    }

    /// Takes the verdict on the last [`Step::Login`].
    pub fn decide(&mut self, verdict: Verdict<'_>) -> Step {
        let next = match &mut self.exchange {
            Some(exchange) if self.awaits_verdict => exchange.decide(verdict, &mut self.context),
            _ => Ok(self.alert.take().map_or(Next::Fail, Next::Send)),
        };
        self.step(next)
    }

    /// Replaces [`Settings::tls`], so that a certificate is verified with the current CAs and revocation lists.
    pub fn set_tls(&mut self, tls: Option<TlsSettings>) {
        self.context.settings.tls = tls;
    }

    /// Whether the supplicant has been asked for its identity, and nothing else has happened.
    pub fn awaits_identity(&self) -> bool {
        self.rounds > 0 && self.exchange.as_ref().is_some_and(Exchange::awaits_identity)
    }

    /// Whether this next message can take public-key operations to process.
    pub fn is_handshake(&self, message: &[u8]) -> bool {
        let starts_tls = matches!(packet::response(message), Ok((_, [TLS, ..])));
        self.tunnel().map_or(starts_tls, Tunnel::expects_handshake)
    }

    /// Whether PEAP was offered, and no TLS message has followed. A supplicant that insists on PEAPv1 stops here.
    pub fn awaits_peap_hello(&self) -> bool {
        self.tunnel().is_some_and(Tunnel::awaits_peap_hello)
    }

    /// Whether the supplicant was sent the server's certificate and has not presented anything since.
    pub fn awaits_trust(&self) -> bool {
        self.tunnel().is_some_and(Tunnel::awaits_trust)
    }

    /// An estimate of the memory that TLS and its fragments occupy.
    pub fn tunnel_bytes(&self) -> usize {
        self.tunnel().map_or(0, Tunnel::bytes)
    }

    fn tunnel(&self) -> Option<&Tunnel> {
        self.exchange.as_ref()?.tunnel()
    }

    fn read(&mut self, message: &[u8]) -> Result<Next, Failure> {
        let Some(exchange) = self.exchange.as_mut().filter(|_| !self.awaits_verdict) else {
            return Ok(Next::Fail);
        };
        let is_first = self.rounds == 0;
        self.rounds += 1;
        if self.rounds > ROUNDS_MAX {
            return Err(Failure::EapTooLarge);
        }
        if is_first && message.is_empty() {
            return Ok(Next::Send(vec![IDENTITY]));
        }
        let (identifier, body) = packet::response(message)?;
        if !is_first && identifier != self.context.identifier {
            return Err(exchange.tunnel().map_or(Failure::EapInvalid, |_| Failure::EapFragment));
        }
        self.context.identifier = identifier.wrapping_add(1);
        match body {
            // The supplicant has declined a method that the NAS offered by itself (RFC 3579 §2.1).
            [NAK, ..] if is_first => Ok(Next::Send(vec![IDENTITY])),
            _ => exchange.receive(body, &mut self.context),
        }
    }

    fn step(&mut self, next: Result<Next, Failure>) -> Step {
        self.awaits_verdict = matches!(next, Ok(Next::Check(_)));
        match next {
            Ok(Next::Send(body)) => Step::Request(packet::request(self.context.identifier, &body)),
            Ok(Next::Check(login)) => {
                self.method = login.method;
                self.context.user_name.clone_from(&login.user_name);
                Step::Login(login)
            }
            Ok(Next::Succeed(keys)) => {
                self.exchange = None;
                Step::Success(Success {
                    message: packet::success(self.context.identifier.wrapping_sub(1)),
                    keys,
                    session: self.context.session.take(),
                })
            }
            Ok(Next::Fail) => {
                self.exchange = None;
                Step::Failure
            }
            Err(failure) => {
                let rejected_certificate = self.tunnel().and_then(Tunnel::rejected_certificate);
                self.alert = self.exchange.take().and_then(Exchange::into_alert);
                Step::Login(Login {
                    method: self
                        .method
                        .or(rejected_certificate.as_ref().map(|_| RadiusMethod::EapTls)),
                    rejected_certificate,
                    user_name: self.context.user_name.clone(),
                    ..Login::refused(failure)
                })
            }
        }
    }
}
