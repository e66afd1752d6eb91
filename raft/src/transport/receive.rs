//! Reads a request from its stream: first the head, then the tail.
//!
//! Every read is in order. quinn's `read_to_end` switches a stream to unordered reading, and quinn-proto 0.11 then
//! delivers bytes again that were already read in order, if a retransmission of them is still buffered. Its count
//! passes the stream's length, so it never reports the end, and the stream is never released.

use std::time::Duration;

use bytes::Bytes;
use quinn::RecvStream;
use tokio::time::timeout;

use super::wire::{BadFrame, Request};
use crate::limits;

const PATIENCE: Duration = Duration::from_millis(limits::STALLED_REQUEST_MS);

/// Why a request was not received.
#[derive(Debug, thiserror::Error)]
pub enum ReceiveError {
    #[error(transparent)]
    Cut(#[from] quinn::ReadExactError),
    #[error(transparent)]
    Bad(#[from] BadFrame),
    #[error("the rest of the request did not arrive")]
    Stalled(#[from] tokio::time::error::Elapsed),
}

/// Receives only the head; the tail stays in the stream.
pub async fn head(stream: &mut RecvStream) -> Result<Request, ReceiveError> {
    let mut length = [0; 4];
    timeout(PATIENCE, stream.read_exact(&mut length)).await??;
    let length = u32::from_le_bytes(length) as usize;
    if length > limits::MAX_HEAD_BYTES {
        return Err(BadFrame("the head is too long").into());
    }
    let mut head = vec![0; length];
    timeout(PATIENCE, stream.read_exact(&mut head)).await??;
    postcard::from_bytes(&head).map_err(|_| BadFrame("unknown head").into())
}

/// Receives everything after the head.
pub async fn tail(stream: &mut RecvStream) -> Result<Bytes, ReceiveError> {
    let mut tail = Vec::new();
    while let Some(piece) = piece(stream).await? {
        if tail.len() + piece.len() > limits::MAX_FRAME_BYTES {
            return Err(BadFrame("the tail is too long").into());
        }
        tail.extend_from_slice(&piece);
    }
    Ok(tail.into())
}

/// Receives the next bytes of the tail, or none at its end.
pub async fn piece(stream: &mut RecvStream) -> Result<Option<Bytes>, ReceiveError> {
    let read = timeout(PATIENCE, stream.read_chunk(limits::SNAPSHOT_CHUNK_BYTES, true)).await?;
    Ok(read.map_err(quinn::ReadExactError::from)?.map(|chunk| chunk.bytes))
}

#[cfg(test)]
mod tests {
    use std::net::SocketAddr;
    use std::ops::Range;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicBool, Ordering};

    use quinn::Connection;
    use tokio::net::UdpSocket;

    use super::*;
    use crate::pki::{ClusterCa, NodeKey, Validity};
    use crate::transport::credentials::Credentials;
    use crate::transport::{tls, wire};
    use crate::{Identity, Trust};

    /// Larger than an acknowledgement, and smaller than a probe of the MTU.
    const REQUEST_BYTES: Range<usize> = 600..1_000;

    #[tokio::test]
    async fn a_request_that_was_retransmitted_before_it_is_read_arrives_once_and_ends() {
        let pair = Pair::connect().await;
        pair.holds.store(true, Ordering::SeqCst);
        let (mut send, _answer) = pair.client.open_bi().await.unwrap();
        let payload = Bytes::from(vec![7; REQUEST_BYTES.start]);
        let mut frame = [payload.clone()];
        wire::send(&mut send, &Request::Ask, &mut frame).await.unwrap();
        // Later datagrams are acknowledged, so the client takes the held one for lost, and sends the request again.
        let (_, mut stream) = pair.server.accept_bi().await.unwrap();
        pair.holds.store(false, Ordering::SeqCst);
        while pair.server.stats().frame_rx.stream < 2 {
            assert!(pair.server.close_reason().is_none(), "the request came only once");
            tokio::time::sleep(Duration::from_millis(5)).await;
        }

        assert!(matches!(head(&mut stream).await, Ok(Request::Ask)));
        assert_eq!(tail(&mut stream).await.unwrap(), payload);
    }

    #[tokio::test]
    async fn a_request_that_never_ends_is_given_up() {
        let pair = Pair::connect().await;
        let (mut send, _answer) = pair.client.open_bi().await.unwrap();
        send.write_chunk(wire::encode_head(&Request::Ask)).await.unwrap();
        let (_, mut stream) = pair.server.accept_bi().await.unwrap();
        assert!(matches!(head(&mut stream).await, Ok(Request::Ask)));
        // The clock of another runtime passes the deadline, while the connection stays open in this one.
        let read = tokio::task::spawn_blocking(move || {
            let mut runtime = tokio::runtime::Builder::new_current_thread();
            let runtime = runtime.enable_time().start_paused(true).build().unwrap();
            runtime.block_on(tail(&mut stream))
        });
        assert!(matches!(read.await.unwrap(), Err(ReceiveError::Stalled(_))));
    }

    /// Both ends of a connection that passes through a relay.
    struct Pair {
        client: Connection,
        server: Connection,
        /// While it is set, the relay holds back the first request.
        holds: Arc<AtomicBool>,
    }

    impl Pair {
        async fn connect() -> Self {
            let (authority, key) = (ClusterCa::generate([1; 16]).unwrap(), NodeKey::generate().unwrap());
            let certificate = authority.issue(1, &key.csr_der().unwrap(), &[], Validity::Centuries);
            let identity = Identity {
                cluster_id: [1; 16],
                node_id: 1,
                certificate_der: certificate.unwrap(),
                private_key_der: key.private_key_der(),
                ca_der: authority.certificate_der().to_vec(),
                trust: Trust::default(),
            };
            let (credentials, any_port) = (Credentials::new(&identity).unwrap(), ([127, 0, 0, 1], 0).into());
            let server = tls::endpoint(any_port, &identity, &credentials).unwrap();
            let client = tls::client_endpoint(any_port).unwrap();
            let socket = UdpSocket::bind(any_port).await.unwrap();
            let (config, name) = (
                tls::client_config(&credentials).unwrap(),
                tls::server_name(&identity, 1),
            );
            let connecting = client.connect_with(config, socket.local_addr().unwrap(), &name);
            let holds = Arc::new(AtomicBool::new(false));
            let ends = [&client, &server].map(|end| end.local_addr().unwrap());
            tokio::spawn(relay(socket, ends, holds.clone()));
            let (client, server) = tokio::join!(connecting.unwrap(), async { server.accept().await.unwrap().await });
            Self {
                client: client.unwrap(),
                server: server.unwrap(),
                holds,
            }
        }
    }

    async fn relay(socket: UdpSocket, [client, server]: [SocketAddr; 2], holds: Arc<AtomicBool>) {
        let (mut buffer, mut held) = (vec![0; 65_536], None);
        while let Ok((length, from)) = socket.recv_from(&mut buffer).await {
            let (datagram, holds) = (&buffer[..length], holds.load(Ordering::SeqCst));
            if holds && held.is_none() && from == client && REQUEST_BYTES.contains(&length) {
                held = Some(datagram.to_vec());
                continue;
            }
            let to = if from == client { server } else { client };
            socket.send_to(datagram, to).await.unwrap();
            if let Some(late) = held.take_if(|_| !holds) {
                socket.send_to(&late, server).await.unwrap();
            }
        }
    }
}
