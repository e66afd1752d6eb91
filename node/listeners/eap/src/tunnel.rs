//! The methods that start with a TLS handshake: EAP-TLS (RFC 5216, RFC 9190), EAP-TTLS and PEAP (RFC 9427).

use quorate_core::Failure;

use crate::fragments::{Fragments, Received, START};
use crate::method::{Context, Keys, Next, Verdict};
use crate::packet::PEAP;
use crate::peap::Peap;
use crate::tls::Connection;
use crate::ttls::Ttls;

/// Under TLS 1.3, this application data tells the supplicant that the server has accepted it (RFC 9190 §2.5).
const PROTECTED_SUCCESS: u8 = 0;

pub(crate) struct Tunnel {
    /// The EAP type.
    kind: u8,
    fragments: Fragments,
    /// Created for the first TLS message, so that an unanswered offer costs little.
    connection: Option<Box<Connection>>,
    phase: Phase,
    /// Whether the supplicant has presented a certificate, a session or any data in the tunnel.
    is_trusted: bool,
    /// The body of a request with the alert with which TLS has failed.
    pub alert: Option<Vec<u8>>,
}

enum Phase {
    Handshake,
    /// The handshake is the whole login, and its verdict is outstanding.
    Proven,
    /// That login was accepted, and the supplicant has to acknowledge the last records.
    Accepted,
    Peap(Peap),
    Ttls(Ttls),
}

impl Tunnel {
    /// The method of this EAP type, and its first request.
    pub(crate) fn start(kind: u8) -> (Self, Vec<u8>) {
        let tunnel = Self {
            kind,
            fragments: Fragments::new(kind),
            connection: None,
            phase: Phase::Handshake,
            is_trusted: false,
            alert: None,
        };
        (tunnel, vec![kind, START])
    }

    pub(crate) fn receive(&mut self, data: &[u8], context: &mut Context) -> Result<Next, Failure> {
        match self.fragments.receive(data, context.packet_bytes)? {
            Received::Reply(body) => Ok(Next::Send(body)),
            Received::Message(records) => {
                let next = self.read(&records, context)?;
                self.wrap(next, context)
            }
        }
    }

    pub(crate) fn decide(&mut self, verdict: Verdict<'_>, context: &mut Context) -> Result<Next, Failure> {
        self.is_trusted = true;
        let connection = self.connection.as_ref().ok_or(Failure::EapInvalid)?;
        let next = match (&mut self.phase, verdict) {
            (Phase::Peap(peap), _) => peap.decide(verdict, connection, context)?,
            (Phase::Ttls(ttls), _) => ttls.decide(verdict, context)?,
            (Phase::Proven, Verdict::Accept(_)) => {
                self.phase = Phase::Accepted;
                match (connection.is_tls13(), connection.has_unsent()) {
                    (true, _) => Next::Send(vec![PROTECTED_SUCCESS]),
                    (false, true) => Next::Send(Vec::new()),
                    (false, false) => Next::Succeed(None),
                }
            }
            (Phase::Handshake | Phase::Proven | Phase::Accepted, _) => Next::Fail,
        };
        self.wrap(next, context)
    }

    pub(crate) fn expects_handshake(&self) -> bool {
        matches!(self.phase, Phase::Handshake) && !self.fragments.is_sending()
    }

    pub(crate) fn awaits_peap_hello(&self) -> bool {
        self.kind == PEAP && self.connection.is_none()
    }

    pub(crate) fn awaits_trust(&self) -> bool {
        !self.is_trusted
            && self
                .connection
                .as_ref()
                .is_some_and(|connection| !connection.is_resumed())
    }

    /// The certificate of a handshake that has failed, if a trusted CA has issued it; or what is unsupported in it.
    pub(crate) fn rejected_certificate(&self) -> Option<Box<str>> {
        let rejected = self.connection.as_ref()?.rejected_certificate();
        rejected.filter(|_| matches!(self.phase, Phase::Handshake))
    }

    pub(crate) fn bytes(&self) -> usize {
        self.fragments.bytes() + self.connection.as_deref().map_or(0, Connection::bytes)
    }

    /// Takes a whole TLS message. What it asks to send is application data.
    fn read(&mut self, records: &[u8], context: &mut Context) -> Result<Next, Failure> {
        let settings = context.settings.tls.as_ref().ok_or(Failure::TlsProfileUnusable)?;
        let connection = match &mut self.connection {
            None if records.is_empty() => return Err(Failure::EapInvalid),
            None => self.connection.insert(Box::new(Connection::new(self.kind, settings)?)),
            Some(connection) => connection,
        };
        let data = connection.read(records).inspect_err(|_| {
            let alert = connection.write(&[]).ok().filter(|alert| !alert.is_empty());
            self.alert = alert.map(|alert| self.fragments.send(alert, context.packet_bytes));
        })?;
        self.is_trusted |= !data.is_empty();
        if matches!(self.phase, Phase::Handshake) && !connection.is_handshaking() {
            let login = connection.login(settings)?;
            self.phase = match (self.kind, &login) {
                (PEAP, Some(_)) => Phase::Peap(Peap::Resumed),
                (PEAP, None) => Phase::Peap(Peap::Established),
                (_, Some(_)) => Phase::Proven,
                (_, None) => Phase::Ttls(Ttls::Established),
            };
            if let Some(login) = login {
                return Ok(Next::Check(login));
            }
        }
        match &mut self.phase {
            Phase::Handshake if connection.has_unsent() => Ok(Next::Send(Vec::new())),
            Phase::Handshake if records.is_empty() => Err(Failure::EapAbandoned),
            // The message was marked as complete, but TLS still waits for a part of it.
            Phase::Handshake => Err(Failure::EapFragment),
            Phase::Accepted if data.is_empty() => Ok(Next::Succeed(None)),
            Phase::Proven | Phase::Accepted => Err(Failure::EapInvalid),
            Phase::Peap(peap) => peap.receive(&data, connection, context),
            Phase::Ttls(ttls) => ttls.receive(&data, connection, context),
        }
    }

    /// Encrypts and fragments application data, and gives a success the tunnel's keys unless it has its own.
    fn wrap(&mut self, next: Next, context: &mut Context) -> Result<Next, Failure> {
        let connection = self.connection.as_mut().ok_or(Failure::EapInvalid)?;
        Ok(match next {
            Next::Send(data) => Next::Send(self.fragments.send(connection.write(&data)?, context.packet_bytes)),
            Next::Succeed(keys) => {
                context.session = connection.take_session();
                Next::Succeed(Some(match keys {
                    Some(keys) => keys,
                    None => Keys::from_material(&*connection.key_material()?),
                }))
            }
            Next::Check(_) | Next::Fail => next,
        })
    }
}
