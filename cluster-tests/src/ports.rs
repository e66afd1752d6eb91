//! Free ports, below the kernel's ephemeral range, so that no client socket of a test takes one between the check and
//! the moment a node binds it.

use std::{
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener, UdpSocket},
    ops::Range,
    os::{
        linux::net::SocketAddrExt,
        unix::net::{self, UnixDatagram},
    },
    sync::Mutex,
};

const FIRST: u16 = 12_000;

/// Test processes run side by side, so each claims whole blocks of ports for itself.
const BLOCK: u16 = 40;
const BLOCKS: u16 = 500;

/// The ports of this process.
struct Claimed {
    unused: Range<u16>,
    /// One socket for each block. Its abstract name keeps other processes away until this one ends.
    locks: Vec<UnixDatagram>,
}

/// Like [`free_for`], on loopback.
pub fn free() -> SocketAddr {
    free_for(Ipv4Addr::LOCALHOST.into())
}

/// An address on `ip` whose port is free for UDP and TCP, and which no running test has been given before.
pub fn free_for(ip: IpAddr) -> SocketAddr {
    static CLAIMED: Mutex<Claimed> = Mutex::new(Claimed {
        unused: 0..0,
        locks: Vec::new(),
    });
    let mut claimed = CLAIMED
        .lock()
        .expect("invariant: free ports were left for every caller");
    loop {
        let Some(port) = claimed.unused.next() else {
            claimed.claim_block();
            continue;
        };
        // Checked on any address: `ip` may belong to another network namespace.
        let here = (Ipv4Addr::UNSPECIFIED, port);
        if UdpSocket::bind(here).is_ok() && TcpListener::bind(here).is_ok() {
            return SocketAddr::new(ip, port);
        }
    }
}

impl Claimed {
    fn claim_block(&mut self) {
        // Starting elsewhere avoids the ports of a test that has just ended.
        let start = u16::try_from(std::process::id() % u32::from(BLOCKS)).expect("invariant: below BLOCKS");
        let claim = |block: u16| {
            let name = net::SocketAddr::from_abstract_name(format!("quorate-test-ports-{block}")).ok()?;
            Some((FIRST + block * BLOCK, UnixDatagram::bind_addr(&name).ok()?))
        };
        let mut blocks = (0..BLOCKS).map(|step| (start + step) % BLOCKS);
        let (first, lock) = blocks
            .find_map(claim)
            .expect("invariant: tests need fewer than 20,000 ports");
        self.unused = first..first + BLOCK;
        self.locks.push(lock);
    }
}
