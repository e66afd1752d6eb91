//! Opens ports.

use std::io;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};

use socket2::{Domain, Socket, Type};
use tokio::net::TcpListener;

use crate::limits::BACKLOG;

/// Opens a TCP port. `[::]` also accepts IPv4, as mapped addresses. Must be called on a runtime.
///
/// # Errors
/// Those of the system.
pub fn bind_tcp(address: SocketAddr) -> io::Result<TcpListener> {
    let address = available(address);
    let socket = open(address, Type::STREAM)?;
    // A restarted node must not wait until its previous connections have timed out.
    socket.set_reuse_address(true)?;
    socket.set_nonblocking(true)?;
    socket.bind(&address.into())?;
    socket.listen(BACKLOG)?;
    TcpListener::from_std(socket.into())
}

/// Opens a UDP port. `[::]` also sends and receives IPv4, as mapped addresses.
///
/// # Errors
/// Those of the system.
pub fn bind_udp(address: SocketAddr) -> io::Result<UdpSocket> {
    let address = available(address);
    let socket = open(address, Type::DGRAM)?;
    socket.bind(&address.into())?;
    Ok(socket.into())
}

/// The address itself, except that `[::]` becomes `0.0.0.0` on a system without IPv6.
#[must_use]
pub fn available(address: SocketAddr) -> SocketAddr {
    let is_all = address.is_ipv6() && address.ip().is_unspecified();
    if is_all && Socket::new(Domain::IPV6, Type::DGRAM, None).is_err() {
        return SocketAddr::new(Ipv4Addr::UNSPECIFIED.into(), address.port());
    }
    address
}

fn open(address: SocketAddr, kind: Type) -> io::Result<Socket> {
    let socket = Socket::new(Domain::for_address(address), kind, None)?;
    if address.is_ipv6() {
        socket.set_only_v6(false)?;
    }
    Ok(socket)
}
