//! What QUIC sees of a tunnel: a datagram socket with one peer.
//!
//! While the tunnel cannot send, the socket is not writable. QUIC then makes no packets, and chooses afterwards what is
//! still worth sending.

use std::io::{self, IoSliceMut};
use std::net::{Ipv6Addr, SocketAddr};
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Waker, ready};

use parking_lot::Mutex;
use quinn::udp::{RecvMeta, Transmit};
use quinn::{AsyncUdpSocket, UdpPoller};
use tokio::sync::{Notify, mpsc};

use super::frames;
use crate::limits;

#[derive(Debug)]
pub struct Socket {
    peer: SocketAddr,
    received: Mutex<mpsc::Receiver<Vec<u8>>>,
    queue: Mutex<Queue>,
    has_frames: Notify,
}

#[derive(Debug, Default)]
struct Queue {
    frames: Vec<u8>,
    /// How often it has been emptied.
    rounds: u64,
    waiting: Vec<Waker>,
}

impl Socket {
    /// Also returns where to put the datagrams that arrive.
    pub fn new(peer: SocketAddr) -> (Arc<Self>, mpsc::Sender<Vec<u8>>) {
        let (arriving, received) = mpsc::channel(limits::TUNNEL_RECEIVED_DATAGRAMS);
        let socket = Self {
            peer,
            received: Mutex::new(received),
            queue: Mutex::default(),
            has_frames: Notify::new(),
        };
        (Arc::new(socket), arriving)
    }

    /// Waits for frames to send, and exchanges them for this buffer.
    pub async fn take_frames(&self, buffer: &mut Vec<u8>) {
        buffer.clear();
        while buffer.is_empty() {
            self.has_frames.notified().await;
            let mut queue = self.queue.lock();
            std::mem::swap(&mut queue.frames, buffer);
            queue.rounds += 1;
            queue.waiting.drain(..).for_each(Waker::wake);
        }
    }
}

impl AsyncUdpSocket for Socket {
    fn create_io_poller(self: Arc<Self>) -> Pin<Box<dyn UdpPoller>> {
        Box::pin(Poller {
            socket: self,
            waits_since: None,
        })
    }

    fn try_send(&self, transmit: &Transmit<'_>) -> io::Result<()> {
        let mut queue = self.queue.lock();
        // Resets and refusals are sent without asking whether there is room.
        if queue.frames.len() < 2 * limits::TUNNEL_QUEUE_BYTES {
            frames::write(transmit.contents, &mut queue.frames);
            self.has_frames.notify_one();
        }
        Ok(())
    }

    fn poll_recv(
        &self,
        cx: &mut Context<'_>,
        buffers: &mut [IoSliceMut<'_>],
        metas: &mut [RecvMeta],
    ) -> Poll<io::Result<usize>> {
        // At the end of the tunnel, its endpoint is closed. An error would hide why the peer has closed a connection.
        let Some(datagram) = ready!(self.received.lock().poll_recv(cx)) else {
            return Poll::Pending;
        };
        buffers[0][..datagram.len()].copy_from_slice(&datagram);
        metas[0] = RecvMeta {
            addr: self.peer,
            len: datagram.len(),
            stride: datagram.len(),
            ..RecvMeta::default()
        };
        Poll::Ready(Ok(1))
    }

    /// QUIC uses only its family, which has to be the peer's.
    fn local_addr(&self) -> io::Result<SocketAddr> {
        Ok(match self.peer {
            SocketAddr::V4(_) => ([0; 4], 0).into(),
            SocketAddr::V6(_) => (Ipv6Addr::UNSPECIFIED, 0).into(),
        })
    }
}

/// Tells one QUIC connection when it may send.
#[derive(Debug)]
struct Poller {
    socket: Arc<Socket>,
    /// The round in which it found the queue full.
    waits_since: Option<u64>,
}

impl UdpPoller for Poller {
    fn poll_writable(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        let Self { socket, waits_since } = &mut *self;
        let mut queue = socket.queue.lock();
        // A snapshot would otherwise fill the queue again before a heartbeat has had its turn.
        let has_waited = waits_since.is_some_and(|round| round < queue.rounds);
        if has_waited || queue.frames.len() < limits::TUNNEL_QUEUE_BYTES {
            *waits_since = None;
            return Poll::Ready(Ok(()));
        }
        *waits_since = Some(queue.rounds);
        if !queue.waiting.iter().any(|waker| waker.will_wake(cx.waker())) {
            queue.waiting.push(cx.waker().clone());
        }
        Poll::Pending
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Sends as a QUIC connection with endless data does, and returns the number of datagrams.
    fn send_while_writable(socket: &Socket, poller: &mut Pin<Box<dyn UdpPoller>>) -> usize {
        let mut count = 0;
        while (poller.as_mut().poll_writable(&mut Context::from_waker(Waker::noop()))).is_ready() {
            send(socket);
            count += 1;
        }
        count
    }

    fn send(socket: &Socket) {
        let transmit = Transmit {
            destination: socket.peer,
            ecn: None,
            contents: &[0; 1_022],
            segment_size: None,
            src_ip: None,
        };
        socket.try_send(&transmit).unwrap();
    }

    #[tokio::test]
    async fn a_stalled_tunnel_holds_little_and_then_serves_every_connection() {
        let (socket, _arriving) = Socket::new(([127, 0, 0, 1], 7443).into());
        let [mut snapshot, mut heartbeats] = [0; 2].map(|_| socket.clone().create_io_poller());
        let room = limits::TUNNEL_QUEUE_BYTES / 1_024;
        assert_eq!(send_while_writable(&socket, &mut snapshot), room);
        assert_eq!(send_while_writable(&socket, &mut heartbeats), 0);
        (0..1_000).for_each(|_| send(&socket));

        let mut frames = Vec::new();
        socket.take_frames(&mut frames).await;
        assert_eq!(frames.len(), 2 * limits::TUNNEL_QUEUE_BYTES);
        assert_eq!(send_while_writable(&socket, &mut snapshot), room);
        assert_eq!(send_while_writable(&socket, &mut heartbeats), 1);
    }
}
