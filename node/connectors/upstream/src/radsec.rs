//! One RadSec connection to a server (RFC 6614). Requests share it, and are told apart by their identifiers.

use std::collections::HashMap;
use std::io;
use std::pin::pin;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_outbound::Stream;
use quorate_radius::{ReceivedReply, Request, SharedSecret};
use tokio::io::AsyncRead;
use tokio::sync::{mpsc, oneshot};
use tokio::time::timeout;

use crate::limits::{IDLE_CONNECTION, OUTSTANDING_MAX};
use crate::stream::{read_packet, write_packets};
use crate::{SendError, encode, verify};

/// The connection is closed when this is dropped.
pub(crate) struct Connection {
    queue: mpsc::Sender<Vec<u8>>,
    outstanding: Arc<Mutex<Outstanding>>,
}

#[derive(Default)]
struct Outstanding {
    /// Each request as it was sent, by identifier.
    requests: HashMap<u8, (Vec<u8>, oneshot::Sender<ReceivedReply>)>,
    /// Identifiers are used in turn, so that a server has the longest possible time to forget each.
    next: u8,
    /// Why the connection has ended.
    ended: Option<String>,
}

impl Connection {
    pub(crate) fn new(stream: impl Stream + 'static) -> Self {
        let (queue, queued) = mpsc::channel(OUTSTANDING_MAX);
        let outstanding = Arc::<Mutex<Outstanding>>::default();
        let shared = Arc::clone(&outstanding);
        tokio::spawn(async move {
            let (reader, writer) = tokio::io::split(stream);
            let result = tokio::select! {
                result = read_replies(reader, &shared) => result,
                result = write_packets(writer, queued) => result,
            };
            let mut outstanding = shared.lock();
            outstanding.ended = Some(result.err().map(|error| error.to_string()).unwrap_or_default());
            outstanding.requests.clear();
        });
        Self { queue, outstanding }
    }

    /// Sends a request once, and waits for its reply without a time limit.
    pub(crate) async fn exchange(&self, request: &Request) -> Result<ReceivedReply, SendError> {
        let closed = |_| SendError::Closed(self.outstanding.lock().ended.clone().unwrap_or_default());
        self.enqueue(request)?.await.map_err(closed)
    }

    pub(crate) fn is_open(&self) -> bool {
        !self.queue.is_closed()
    }

    fn enqueue(&self, request: &Request) -> Result<oneshot::Receiver<ReceivedReply>, SendError> {
        let mut outstanding = self.outstanding.lock();
        if let Some(why) = &outstanding.ended {
            return Err(SendError::Closed(why.clone()));
        }
        let is_free = |identifier: &u8| {
            outstanding
                .requests
                .get(identifier)
                .is_none_or(|(_, it)| it.is_closed())
        };
        let mut identifiers = (0..=u8::MAX).map(|step| outstanding.next.wrapping_add(step));
        let identifier = identifiers.find(is_free).ok_or(SendError::Busy)?;
        let packet = encode(request, identifier, &SharedSecret::radsec())?;
        // If the queue has just been closed, the connection's task is about to end all requests.
        if let Err(mpsc::error::TrySendError::Full(_)) = self.queue.try_send(packet.clone()) {
            return Err(SendError::Busy);
        }
        let (sender, receiver) = oneshot::channel();
        outstanding.requests.insert(identifier, (packet, sender));
        outstanding.next = identifier.wrapping_add(1);
        Ok(receiver)
    }
}

/// TLS protects the replies, so they need no Message-Authenticator. A reply that matches no request has come too late.
async fn read_replies(mut reader: impl AsyncRead + Unpin, outstanding: &Mutex<Outstanding>) -> io::Result<()> {
    let secret = SharedSecret::radsec();
    loop {
        let mut next = pin!(read_packet(&mut reader));
        let packet = loop {
            match timeout(IDLE_CONNECTION, &mut next).await {
                Ok(packet) => break packet?,
                // On a new connection, the server would see the request's one-time code a second time.
                Err(_) if outstanding.lock().requests.values().any(|(_, it)| !it.is_closed()) => {}
                Err(idle) => return Err(idle.into()),
            }
        };
        let (identifier, requests) = (packet[1], &mut outstanding.lock().requests);
        if let Some(reply) = requests
            .get(&identifier)
            .and_then(|(sent, _)| verify(&packet, sent, &secret))
            && let Some((_, waiting)) = requests.remove(&identifier)
        {
            // The caller may have given up.
            let _ = waiting.send(reply);
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_radius::{Code, Packet, Reply, ReplyTo};
    use tokio::io::AsyncWriteExt;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_connection_is_idle_only_while_no_request_waits() {
        let (ours, _server) = tokio::io::duplex(65_536);
        let connection = Connection::new(ours);
        let waiting = connection.enqueue(&Request::new(Code::AccessRequest)).unwrap();
        assert!(timeout(2 * IDLE_CONNECTION, waiting).await.is_err());
        assert!(timeout(2 * IDLE_CONNECTION, connection.queue.closed()).await.is_ok());
    }

    #[tokio::test]
    async fn identifiers_are_limited_and_a_late_reply_does_not_answer_their_next_request() {
        let (ours, mut server) = tokio::io::duplex(65_536);
        let (connection, request) = (Connection::new(ours), Request::new(Code::AccessRequest));
        let mut waiting = Vec::from_iter((0..OUTSTANDING_MAX).map(|_| connection.enqueue(&request).unwrap()));
        let mut abandoned = Vec::new();
        for _ in &waiting {
            abandoned = read_packet(&mut server).await.unwrap();
        }
        assert!(matches!(connection.enqueue(&request), Err(SendError::Busy)));
        drop(waiting.pop());
        let next = connection.enqueue(&request).unwrap();
        let current = read_packet(&mut server).await.unwrap();
        assert_eq!(current[1], abandoned[1]);
        for (reply, request) in [(Reply::accept(), abandoned), (Reply::reject(), current)] {
            let to = ReplyTo::of(&Packet::decode(&request).unwrap());
            server
                .write_all(&reply.encode_signed(&to, &SharedSecret::radsec()).unwrap())
                .await
                .unwrap();
        }
        assert_eq!(next.await.unwrap().code, Code::AccessReject);
        drop(server);
        assert!(waiting.remove(0).await.is_err() && !connection.is_open());
    }
}
