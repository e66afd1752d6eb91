//! One RadSec connection, from its handshake to its last reply.

use std::io;
use std::pin::pin;
use std::sync::Arc;

use quorate_app::places::{Place, Places};
use quorate_proxy_header as proxy_header;
use quorate_radius::Packet;
use quorate_upstream::stream::{read_packet, write_packets};
use socket2::{SockRef, TcpKeepalive};
use tokio::io::AsyncRead;
use tokio::net::TcpStream;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, timeout, timeout_at};
use tokio_rustls::server::TlsStream;

use super::RadSec;
use super::trust::{Refusal, VerifiedPeer, profile_for};
use crate::drops::DropReason;
use crate::intake::Intake;
use crate::limits::{RADSEC_HANDSHAKE, RADSEC_KEEPALIVE, RADSEC_QUEUE, RADSEC_VERIFY_INTERVAL, REPLY_WITHIN};
use crate::port::Logins;
use crate::sink::ReplySink;
use crate::socket::Peer;

pub(super) struct Connection<L> {
    pub radsec: Arc<RadSec>,
    pub intake: Arc<Intake<L>>,
    pub places: Arc<Places>,
    pub peer: Peer,
}

type Established = (VerifiedPeer, TlsStream<TcpStream>);

impl<L: Logins> Connection<L> {
    /// Takes a place for the peer. Strangers get none, so that they cannot displace the handshakes of clients.
    pub(super) fn admit(&self) -> Result<Place, Refusal> {
        let source = self.peer.address().ip();
        if !self.intake.is_balancer(source) {
            profile_for(&self.radsec.replica.state(), source)?;
        }
        self.places
            .take(source)
            .map_err(|limit| Refusal(DropReason::TooManyConnections, limit.into_str().to_owned()))
    }

    pub(super) async fn serve(mut self, stream: TcpStream, place: Place, stop: watch::Receiver<bool>) {
        if let Err(Refusal(reason, why)) = self.run(stream, place, stop).await {
            self.intake.discard_with(reason, &self.peer, &why);
        }
    }

    async fn run(
        &mut self,
        mut stream: TcpStream,
        mut place: Place,
        stop: watch::Receiver<bool>,
    ) -> Result<(), Refusal> {
        let deadline = Instant::now() + RADSEC_HANDSHAKE;
        // A health check leaves without sending anything.
        if !matches!(within(&place, deadline, stream.peek(&mut [0])).await?, Ok(1)) {
            return Ok(());
        }
        stream.set_nodelay(true)?;
        SockRef::from(&stream).set_tcp_keepalive(&TcpKeepalive::new().with_time(RADSEC_KEEPALIVE))?;
        if self.intake.is_balancer(self.peer.address().ip()) {
            let header = within(&place, deadline, proxy_header::read(&mut stream)).await??;
            let missing = || Refusal(DropReason::ProxyHeader, "it sent no valid PROXY header".to_owned());
            let (origin, _) = proxy_header::split(&header, self.peer.address()).ok_or_else(missing)?;
            self.peer = self.peer.on_behalf_of(origin);
            // Otherwise all devices would share the limit of the balancer's address.
            drop(place);
            place = self.admit()?;
        }
        let handshake = VerifiedPeer::accept(&self.radsec, stream, self.peer.address().ip());
        let (mut verified, stream) = within(&place, deadline, handshake).await??;
        verified.candidates(&self.radsec)?;
        place.caller.has_authenticated();
        self.intake.metrics.radsec_connections.inc();
        let result = self.exchange((verified, stream), stop).await;
        self.intake.metrics.radsec_connections.dec();
        result
    }

    /// A refusal closes the connection at once. Otherwise, the logins in progress are still answered.
    async fn exchange(&self, (verified, stream): Established, mut stop: watch::Receiver<bool>) -> Result<(), Refusal> {
        let (reader, writer) = tokio::io::split(stream);
        let (replies, queue) = mpsc::channel(RADSEC_QUEUE);
        let mut writing = pin!(write_packets(writer, queue));
        tokio::select! {
            ended = self.read(reader, verified, Arc::new(replies)) => ended?,
            ended = &mut writing => return ended.map_err(|why| Refusal(DropReason::SendFailed, why.to_string())),
            _ = stop.wait_for(|stop| *stop) => {}
        }
        // The peer has usually gone already.
        let _ = timeout(REPLY_WITHIN, writing).await;
        Ok(())
    }

    /// A malformed or wrongly signed packet ends the connection (RFC 6613 §2.6.4).
    async fn read(
        &self,
        mut reader: impl AsyncRead + Unpin,
        mut verified: VerifiedPeer,
        sink: Arc<dyn ReplySink>,
    ) -> Result<(), Refusal> {
        let malformed = |why| Refusal(DropReason::Malformed, why);
        loop {
            let mut next = pin!(read_packet(&mut reader));
            let packet = loop {
                match timeout(RADSEC_VERIFY_INTERVAL, &mut next).await {
                    Ok(Ok(packet)) => break packet,
                    Ok(Err(why)) if why.kind() == io::ErrorKind::InvalidData => return Err(malformed(why.to_string())),
                    Ok(Err(_closed)) => return Ok(()),
                    Err(_idle) => verified.candidates(&self.radsec)?,
                };
            };
            let packet = Packet::decode(&packet).map_err(|why| malformed(why.to_string()))?;
            let candidates = verified.candidates(&self.radsec)?;
            let secret = candidates.first().and_then(|it| it.secrets.first());
            let nak = |secret| quorate_radius::ReplyTo::of(&packet).unsupported_extension(packet.code(), secret);
            if let Some(nak) = secret
                .filter(|_| packet.code() != quorate_radius::Code::AccessRequest)
                .and_then(nak)
            {
                // As any other reply, it is lost if the peer does not read.
                _ = sink.send(&nak, &self.peer);
            }
            match self.intake.dispatch(packet, candidates, self.peer, &sink) {
                Ok(()) => {}
                Err(reason @ DropReason::WrongMessageAuthenticator) => {
                    return Err(Refusal(reason, "with RadSec, the secret must be \"radsec\"".to_owned()));
                }
                Err(reason) => self.intake.discard(reason, &self.peer),
            }
        }
    }
}

/// Waits for a step of the handshake, until the deadline or until a newer connection needs the place.
async fn within<T>(place: &Place, deadline: Instant, step: impl Future<Output = T>) -> Result<T, Refusal> {
    tokio::select! {
        done = timeout_at(deadline, step) => Ok(done.map_err(io::Error::from)?),
        () = place.caller.makes_room() => {
            Err(Refusal(DropReason::TooManyConnections, "the oldest handshake was closed".to_owned()))
        }
    }
}

impl ReplySink for mpsc::Sender<Vec<u8>> {
    fn send(&self, packet: &[u8], _: &Peer) -> io::Result<()> {
        let queued = self.try_send(packet.to_vec());
        queued.map_err(|_| io::Error::other("the RadSec connection is closed or congested"))
    }
}
