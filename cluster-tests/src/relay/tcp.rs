//! Lets the relay pass TCP packet by packet, so that the nodes' kernels meet the loss and the delays, as on a real line.
//!
//! A raw socket gets the packets to the relay's ports, and sends them on with other ports, as a NAT device does. That
//! needs root.

use std::io::Read;
use std::net::{Ipv4Addr, SocketAddr};

use anyhow::{Context, Result};
use socket2::{Domain, Protocol, SockFilter, Socket, Type};

/// The data in a packet of the nodes. On loopback, the kernel hands over many packets as one.
const SEGMENT_BYTES: usize = 1_208;

const FIN_AND_PSH: u8 = 0b1001;

pub struct RawSocket {
    pub socket: Socket,
    ip: Ipv4Addr,
}

/// The TCP packets that have arrived as one.
pub struct Arrival {
    pub from: SocketAddr,
    pub port: u16,
    pub segments: Vec<Vec<u8>>,
}

impl RawSocket {
    pub fn open(ip: Ipv4Addr) -> Result<Self> {
        let socket = Socket::new(Domain::IPV4, Type::RAW, Some(Protocol::TCP)).context("a relay for TCP needs root")?;
        socket.bind(&SocketAddr::from((ip, 0)).into())?;
        socket.set_nonblocking(true)?;
        rustix::net::sockopt::set_socket_recv_buffer_size_force(&socket, 16 << 20)?;
        Ok(Self { socket, ip })
    }

    /// Takes a port. It listens and drops everything, so that the kernel neither accepts nor refuses a connection.
    pub fn take_port(&self) -> Result<Socket> {
        const RETURN: u16 = 0x06;
        let socket = Socket::new(Domain::IPV4, Type::STREAM, None)?;
        socket.attach_filter(&[SockFilter::new(RETURN, 0, 0, 0)])?;
        socket.bind(&SocketAddr::from((self.ip, 0)).into())?;
        socket.listen(1)?;
        Ok(socket)
    }

    pub fn receive(&self, buffer: &mut [u8]) -> Option<Arrival> {
        let length = (&self.socket).read(buffer).ok()?;
        let (ip_header, segment) = buffer[..length].split_at(4 * usize::from(buffer[0] & 0x0f));
        let source: [u8; 4] = *ip_header[12..].first_chunk()?;
        let port_at = |at: usize| u16::from_be_bytes([segment[at], segment[at + 1]]);
        Some(Arrival {
            from: (source, port_at(0)).into(),
            port: port_at(2),
            segments: split(segment),
        })
    }

    /// A packet that cannot be sent is lost.
    pub fn send(&self, from_port: u16, to: SocketAddr, segment: &[u8]) {
        let SocketAddr::V4(to) = to else { return };
        let mut segment = segment.to_vec();
        segment[..2].copy_from_slice(&from_port.to_be_bytes());
        segment[2..4].copy_from_slice(&to.port().to_be_bytes());
        segment[16..18].fill(0);
        let sum = checksum(self.ip, *to.ip(), &segment);
        segment[16..18].copy_from_slice(&sum.to_be_bytes());
        let _ = self.socket.send_to(&segment, &SocketAddr::from((*to.ip(), 0)).into());
    }
}

/// Does what a network card does with a large segment.
fn split(segment: &[u8]) -> Vec<Vec<u8>> {
    let (header, data) = segment.split_at(4 * usize::from(segment[12] >> 4));
    if data.is_empty() {
        return vec![header.to_vec()];
    }
    let first = u32::from_be_bytes([header[4], header[5], header[6], header[7]]);
    let piece = |(number, piece): (usize, &[u8])| {
        let (mut segment, offset) = ([header, piece].concat(), number * SEGMENT_BYTES);
        segment[4..8].copy_from_slice(&first.wrapping_add(offset as u32).to_be_bytes());
        if offset + piece.len() < data.len() {
            segment[13] &= !FIN_AND_PSH;
        }
        segment
    };
    data.chunks(SEGMENT_BYTES).enumerate().map(piece).collect()
}

/// RFC 9293, section 3.1.
fn checksum(from: Ipv4Addr, to: Ipv4Addr, segment: &[u8]) -> u16 {
    let words = |bytes: &[u8]| -> u32 {
        let word = |pair: &[u8]| u32::from(u16::from_be_bytes([pair[0], pair.get(1).copied().unwrap_or(0)]));
        bytes.chunks(2).map(word).sum()
    };
    let mut sum = words(&from.octets()) + words(&to.octets()) + 6 + segment.len() as u32 + words(segment);
    while sum > 0xffff {
        sum = (sum & 0xffff) + (sum >> 16);
    }
    !(sum as u16)
}
