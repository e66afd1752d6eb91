//! What a tunnel asks of the kernel's TCP.

use std::io;
use std::os::fd::AsFd;
use std::time::Duration;

use nix::sys::socket::getsockopt;
use socket2::{SockRef, Socket};

use crate::limits;

/// The start of Linux's `struct tcp_info`, as far as Linux 4.6 fills it. Fields are only ever added at the end.
type TcpInfoBytes = [u8; 160];
const TOTAL_RETRANS_OFFSET: usize = 100;
const DATA_SEGS_OUT_OFFSET: usize = 156;

#[derive(Clone, Copy)]
struct TcpInfo;

nix::getsockopt_impl!(
    TcpInfo,
    libc::IPPROTO_TCP,
    libc::TCP_INFO,
    TcpInfoBytes,
    nix::sys::socket::sockopt::GetStruct<TcpInfoBytes>
);

/// The segments with data that a connection has sent.
#[derive(Clone, Copy, Debug)]
pub struct Segments {
    pub sent: u32,
    /// Those of them that repeat an earlier one.
    pub retransmitted: u32,
}

/// Has the kernel send at once, hold little that it cannot send, and give up on what is not acknowledged.
pub fn tune(socket: &Socket) -> io::Result<()> {
    socket.set_tcp_nodelay(true)?;
    socket.set_tcp_notsent_lowat(limits::TUNNEL_UNSENT_BYTES)?;
    socket.set_tcp_user_timeout(Some(Duration::from_millis(limits::TUNNEL_STALL_MS)))
}

/// Before a connection is opened: keeps the packets of both ends as small as QUIC's. Firewalls often drop the messages
/// from which TCP would learn that larger ones do not fit.
pub fn limit_segments(socket: &impl AsFd) -> io::Result<()> {
    SockRef::from(socket).set_tcp_mss(limits::TUNNEL_SEGMENT_BYTES)
}

pub fn segments(socket: &Socket) -> Option<Segments> {
    let info = getsockopt(socket, TcpInfo).ok()?;
    let field = |offset: usize| Some(u32::from_ne_bytes(*info[offset..].first_chunk()?));
    Some(Segments {
        sent: field(DATA_SEGS_OUT_OFFSET)?,
        retransmitted: field(TOTAL_RETRANS_OFFSET)?,
    })
}
