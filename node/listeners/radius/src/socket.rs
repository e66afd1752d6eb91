//! UDP sockets: bound exclusively to this process, read in batches, and answered from the address that received the
//! request.
//!
//! A node may have several addresses, including a floating one. NASes drop replies from any address other than the one
//! they sent to. The kernel is therefore asked for the destination of each datagram (`IP_PKTINFO`), which becomes the
//! source of the reply.

use std::io::{self, IoSliceMut};
use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::sync::Arc;

use nix::sys::socket::{setsockopt, sockopt};
use quinn_udp::{RecvMeta, Transmit, UdpSocketState};
use socket2::{Domain, Protocol, Socket, Type};
use thiserror::Error;
use tokio::io::Interest;
use tokio::net::UdpSocket;

use crate::limits::{BATCH, DATAGRAM_BYTES};
use crate::sink::ReplySink;

/// Why an address cannot be served, with a remedy where there is one.
#[derive(Debug, Error)]
pub enum BindError {
    #[error(
        "cannot serve RADIUS on {address}: the port is used by another process (`ss -ulpn` shows which); \
         stop that process or configure another port"
    )]
    InUse { address: SocketAddr },
    #[error("cannot serve RADIUS on {address}: not permitted; ports below 1024 need CAP_NET_BIND_SERVICE")]
    NotPermitted { address: SocketAddr },
    #[error(
        "cannot serve RADIUS on {address}: this machine does not have this address (`ip address` lists its addresses)"
    )]
    NoSuchAddress { address: SocketAddr },
    #[error("cannot serve RADIUS on {address}")]
    Other {
        address: SocketAddr,
        #[source]
        source: io::Error,
    },
}

impl BindError {
    fn new(address: SocketAddr, source: io::Error) -> Self {
        match source.kind() {
            io::ErrorKind::AddrInUse => Self::InUse { address },
            io::ErrorKind::PermissionDenied => Self::NotPermitted { address },
            io::ErrorKind::AddrNotAvailable => Self::NoSuchAddress { address },
            _ => Self::Other { address, source },
        }
    }
}

/// A UDP socket that serves RADIUS.
pub(crate) struct RadiusSocket {
    socket: UdpSocket,
    calls: UdpSocketState,
}

/// The sender of a datagram, and the local address at which it arrived.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Peer {
    /// As reported by the kernel: on a dual-stack socket, IPv4 addresses are mapped.
    raw: SocketAddr,
    /// The same, or the NAS behind it if that is a declared balancer.
    origin: SocketAddr,
    /// The local address that the request was sent to.
    local: Option<IpAddr>,
}

impl Peer {
    /// The other end of a TCP connection.
    pub(crate) fn connected(address: SocketAddr) -> Self {
        Self {
            raw: address,
            origin: address,
            local: None,
        }
    }

    /// The sender's address; IPv4 addresses are never mapped, whatever the socket.
    pub(crate) fn address(&self) -> SocketAddr {
        SocketAddr::new(self.origin.ip().to_canonical(), self.origin.port())
    }

    /// The NAS behind this balancer. Replies still go to the balancer.
    pub(crate) fn on_behalf_of(self, origin: SocketAddr) -> Self {
        Self { origin, ..self }
    }
}

/// Binds `count` sockets to one address. `[::]` also serves IPv4; on a machine without IPv6 it becomes `0.0.0.0`.
///
/// # Errors
/// [`BindError`]; no socket is left open.
pub(crate) fn open(
    address: SocketAddr,
    count: usize,
    receive_buffer_bytes: usize,
) -> Result<Vec<Arc<RadiusSocket>>, BindError> {
    let address = quorate_sockets::available(address);
    let fail = |source| BindError::new(address, source);
    // Exclusively first: with SO_REUSEPORT, the kernel would admit a second process of the same user and give it half
    // of the packets. A separate socket for this check could live on in a child process, and block the port.
    let first = bound(address, false, receive_buffer_bytes).map_err(fail)?;
    first.set_reuse_port(count > 1).map_err(fail)?;
    let chosen = first.local_addr().map_err(fail)?.as_socket().unwrap_or(address);
    let mut sockets = vec![RadiusSocket::new(first).map_err(fail)?];
    for _ in 1..count {
        let next = bound(chosen, true, receive_buffer_bytes).map_err(fail)?;
        sockets.push(RadiusSocket::new(next).map_err(fail)?);
    }
    Ok(sockets.into_iter().map(Arc::new).collect())
}

fn bound(address: SocketAddr, shared: bool, buffer_bytes: usize) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), Type::DGRAM, Some(Protocol::UDP))?;
    socket.set_nonblocking(true)?;
    if address.is_ipv6() {
        socket.set_only_v6(false)?;
        setsockopt(&socket, sockopt::Ipv6RecvPacketInfo, &true)?;
    } else {
        setsockopt(&socket, sockopt::Ipv4PacketInfo, &true)?;
    }
    if shared {
        socket.set_reuse_port(true)?;
    }
    // Root may exceed net.core.rmem_max; others get what the kernel allows.
    if setsockopt(&socket, sockopt::RcvBufForce, &buffer_bytes).is_err() {
        socket.set_recv_buffer_size(buffer_bytes)?;
    }
    socket.bind(&address.into())?;
    Ok(socket)
}

impl RadiusSocket {
    fn new(socket: Socket) -> io::Result<Self> {
        // `UdpSocketState::new` would forbid fragmentation, which QUIC needs but a RADIUS reply of 4,096 octets does
        // not survive, and would turn on segment coalescing. The state is not tied to a socket, so a scratch socket
        // takes those options; ours gets the one that it needs in `bound`.
        let scratch = std::net::UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        let calls = UdpSocketState::new((&scratch).into())?;
        Ok(Self {
            socket: UdpSocket::from_std(socket.into())?,
            calls,
        })
    }

    pub(crate) fn local_addr(&self) -> io::Result<SocketAddr> {
        self.socket.local_addr()
    }

    /// The buffer size granted by the kernel, comparable to the requested one: the kernel doubles it for its own
    /// bookkeeping and reports the doubled value.
    pub(crate) fn receive_buffer_bytes(&self) -> io::Result<usize> {
        Ok(socket2::SockRef::from(&self.socket).recv_buffer_size()? / 2)
    }

    /// Waits for datagrams and reads all that are available, up to one batch.
    pub(crate) async fn receive(&self, batch: &mut Batch) -> io::Result<()> {
        batch.filled = 0;
        loop {
            self.socket.readable().await?;
            match self
                .socket
                .try_io(Interest::READABLE, || batch.fill(&self.calls, &self.socket))
            {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                done => return done,
            }
        }
    }
}

impl ReplySink for RadiusSocket {
    fn send(&self, datagram: &[u8], peer: &Peer) -> io::Result<()> {
        let transmit = Transmit {
            destination: peer.raw,
            ecn: None,
            contents: datagram,
            segment_size: None,
            src_ip: peer.local,
        };
        self.socket.try_io(Interest::WRITABLE, || {
            self.calls.try_send((&self.socket).into(), &transmit)
        })
    }
}

/// A reusable buffer for a batch of datagrams.
pub(crate) struct Batch {
    buffer: Vec<u8>,
    metadata: [RecvMeta; BATCH],
    filled: usize,
}

impl Batch {
    pub(crate) fn new() -> Self {
        let buffer = vec![0; BATCH * DATAGRAM_BYTES];
        Self {
            buffer,
            metadata: [RecvMeta::default(); BATCH],
            filled: 0,
        }
    }

    fn fill(&mut self, calls: &UdpSocketState, socket: &UdpSocket) -> io::Result<()> {
        let mut slots = self.buffer.as_chunks_mut::<DATAGRAM_BYTES>().0.iter_mut();
        let mut buffers: [IoSliceMut<'_>; BATCH] =
            std::array::from_fn(|_| IoSliceMut::new(slots.next().expect("invariant: buffer for a whole batch")));
        self.filled = calls.recv(socket.into(), &mut buffers, &mut self.metadata)?;
        Ok(())
    }

    /// The datagrams of the last [`RadiusSocket::receive`].
    pub(crate) fn datagrams(&self) -> impl Iterator<Item = (&[u8], Peer)> {
        let slots = self.buffer.as_chunks::<DATAGRAM_BYTES>().0;
        self.metadata[..self.filled].iter().zip(slots).map(|(metadata, slot)| {
            let peer = Peer {
                raw: metadata.addr,
                origin: metadata.addr,
                local: metadata.dst_ip,
            };
            (&slot[..metadata.len.min(slot.len())], peer)
        })
    }
}

#[cfg(test)]
mod tests {
    use std::process::Command;

    use super::*;

    /// A node checks its statistics in a child process while it opens its ports.
    #[tokio::test]
    async fn child_processes_do_not_make_a_free_port_look_used() {
        let reserved = std::net::UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).unwrap();
        let port = reserved.local_addr().unwrap().port();
        let mut child = Command::new(std::env::current_exe().unwrap());
        child.arg("--help");
        let children = std::thread::spawn(move || (0..200).all(|_| child.output().unwrap().status.success()));
        // A new address each time, because a child may still hold the previous sockets.
        for host in Ipv4Addr::new(127, 1, 0, 0)..Ipv4Addr::new(127, 2, 0, 0) {
            open((host, port).into(), 2, DATAGRAM_BYTES).unwrap();
            if children.is_finished() {
                break;
            }
        }
        assert!(children.join().unwrap());
    }
}
