//! One request over UDP, with retransmissions (RFC 5080 §2.2.1).

use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

use quorate_pacing::Backoff;
use quorate_radius::limits::PACKET_MAX_BYTES;
use quorate_radius::{AttributeType, Code, Packet, ReceivedReply, Request, SharedSecret};
use tokio::net::UdpSocket;
use tokio::time::{Instant, timeout_at};

use crate::limits::FIRST_RETRANSMISSION;
use crate::{SendError, encode, random, verify};

/// Sends any request to an address, and waits for the reply, which need not have a Message-Authenticator. Each call
/// opens a socket, so the caller has to limit their number.
///
/// # Errors
/// [`SendError`].
pub async fn send_to(
    address: SocketAddr,
    secret: &SharedSecret,
    request: &Request,
    timeout: Duration,
) -> Result<ReceivedReply, SendError> {
    exchange(address, secret, request, false, Instant::now() + timeout).await
}

/// Anyone can send a datagram, so an invalid reply does not end the wait. It only explains the timeout.
pub(crate) async fn exchange(
    address: SocketAddr,
    secret: &SharedSecret,
    request: &Request,
    must_be_signed: bool,
    deadline: Instant,
) -> Result<ReceivedReply, SendError> {
    let [identifier] = random()?;
    let sent = encode(request, identifier, secret)?;
    // EAP is always signed (RFC 3579 §3.1), except by a server that rejects it without knowing what it is.
    let is_eap = Packet::decode(&sent).is_ok_and(|it| it.first(AttributeType::EAP_MESSAGE).is_some());
    let needs_signature = |code| must_be_signed || (is_eap && code != Code::AccessReject);
    let socket = match address {
        SocketAddr::V4(_) => UdpSocket::bind((Ipv4Addr::UNSPECIFIED, 0)).await?,
        SocketAddr::V6(_) => UdpSocket::bind((Ipv6Addr::UNSPECIFIED, 0)).await?,
    };
    socket.connect(address).await?;
    let mut buffer = vec![0; PACKET_MAX_BYTES];
    let (mut interval, mut failure) = (FIRST_RETRANSMISSION, SendError::Timeout);
    while Instant::now() < deadline {
        socket.send(&sent).await?;
        let until = deadline.min(Instant::now() + interval);
        while let Ok(length) = timeout_at(until, socket.recv(&mut buffer)).await {
            failure = match verify(&buffer[..length?], &sent, secret) {
                Some(reply) if reply.is_signed || !needs_signature(reply.code) => return Ok(reply),
                Some(_) => SendError::UnsignedReply,
                None => SendError::InvalidReply,
            };
        }
        interval = Backoff::new(FIRST_RETRANSMISSION, Duration::MAX).after(interval);
    }
    Err(failure)
}

#[cfg(test)]
mod tests {
    use quorate_radius::{Reply, ReplyTo};
    use radius::core::{code::Code as TheirCode, packet::Packet as TheirPacket};

    use super::*;

    #[tokio::test]
    async fn an_unsigned_accept_counts_only_if_that_is_allowed_and_never_for_eap() {
        let (secret, plain) = (SharedSecret::new(b"right"), Request::new(Code::AccessRequest));
        let eap = plain.clone().attribute(AttributeType::EAP_MESSAGE, &[2, 0, 0, 5, 1]);
        for (request, must_be_signed, expected) in [
            (&plain, false, Code::AccessAccept),
            (&plain, true, Code::AccessReject),
            (&eap, false, Code::AccessReject),
        ] {
            let server = UdpSocket::bind("127.0.0.1:0").await.unwrap();
            let serve = async {
                let mut sent = [0; 64];
                let (length, from) = server.recv_from(&mut sent).await.unwrap();
                let theirs = TheirPacket::decode(&sent[..length], b"right").unwrap();
                let unsigned = theirs.make_response_packet(TheirCode::AccessAccept).encode().unwrap();
                let to = ReplyTo::of(&Packet::decode(&sent).unwrap());
                for reply in [unsigned, Reply::reject().encode_signed(&to, &secret).unwrap()] {
                    server.send_to(&reply, from).await.unwrap();
                }
            };
            let deadline = Instant::now() + Duration::from_secs(60);
            let send = exchange(server.local_addr().unwrap(), &secret, request, must_be_signed, deadline);
            assert_eq!(tokio::join!(send, serve).0.unwrap().code, expected);
        }
    }

    #[tokio::test]
    async fn a_lost_request_is_repeated_unchanged_and_a_forged_reply_is_ignored() {
        let server = UdpSocket::bind("127.0.0.1:0").await.unwrap();
        let (secret, request) = (SharedSecret::new(b"right"), Request::new(Code::AccessRequest));
        let serve = async {
            let (mut first, mut second) = ([0; 64], [0; 64]);
            let (_, from) = server.recv_from(&mut first).await.unwrap();
            assert_eq!(server.recv_from(&mut second).await.unwrap().1, from);
            assert_eq!(first, second);
            let to = ReplyTo::of(&Packet::decode(&first).unwrap());
            for (reply, secret) in [
                (Reply::accept(), &SharedSecret::new(b"wrong")),
                (Reply::reject(), &secret),
            ] {
                server
                    .send_to(&reply.encode_signed(&to, secret).unwrap(), from)
                    .await
                    .unwrap();
            }
        };
        let send = send_to(server.local_addr().unwrap(), &secret, &request, Duration::from_secs(60));
        assert_eq!(tokio::join!(send, serve).0.unwrap().code, Code::AccessReject);
    }
}
