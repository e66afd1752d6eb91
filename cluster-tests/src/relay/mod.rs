//! A relay for the datagrams between nodes. It can delay, jitter, lose, duplicate, reorder or block them on each link
//! and in each direction. It can also narrow a line, drop large datagrams, and change ports as a NAT device does.
//!
//! Each node advertises an address of the relay, its *front*, and other nodes connect to that. A datagram from node A
//! to the front of B is sent on to B from a socket that belongs to this pair. B answers to that socket, and the answer
//! reaches A from the front that A had connected to. So the relay knows the link of every datagram, and each node sees
//! one constant address for each other node. Datagrams of non-members (a joining node uses another port) pass
//! unchanged.
//!
//! A relay passes either UDP or TCP. With `QUORATE_TEST_TCP` set, every cluster on loopback gets one for TCP.
//!
//! One thread, one event loop. Random decisions come from a seed, but the order of datagrams depends on the kernel's
//! scheduler, so a run cannot be repeated exactly.

mod event_loop;
mod tcp;

use std::{
    collections::BTreeMap,
    net::{IpAddr, Ipv4Addr, SocketAddr},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering},
    },
    thread::JoinHandle,
    time::Duration,
};

use anyhow::{Result, bail};

use self::event_loop::EventLoop;
use self::tcp::RawSocket;
use crate::{Cluster, Environment, with_cluster_on};

/// The relay's address for TCP on loopback. Its raw socket gets a copy of every TCP packet to that address.
const TCP_LOOPBACK: Ipv4Addr = Ipv4Addr::new(127, 0, 77, 1);

/// What a relay passes. The other protocol does not get through.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Protocol {
    Udp,
    Tcp,
}

impl Protocol {
    /// The one for this run of the tests.
    pub fn chosen() -> Self {
        match std::env::var_os("QUORATE_TEST_TCP") {
            Some(_) => Self::Tcp,
            None => Self::Udp,
        }
    }
}

/// What a link does to datagrams.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Conditions {
    pub delay: Duration,
    /// An additional delay, evenly distributed between zero and this value.
    pub jitter: Duration,
    /// In a hundred.
    pub loss_percent: u8,
    pub duplicate_percent: u8,
    /// Percentage of datagrams that later ones overtake.
    pub reorder_percent: u8,
    /// Whether the datagrams to a node are held, overtaken by the next one, and then delivered all at once. Their sender
    /// takes them for lost, so the node gets them together with their retransmissions.
    pub late_bursts: bool,
    /// The speed of a line that all links with such a limit share, in both directions; 0 for none.
    pub kilobits_per_second: u32,
    /// The buffer of that line's router, if it is larger than `LINE_QUEUE`.
    pub queue: Duration,
    /// Larger packets are dropped without notice. It includes the headers of IP and UDP; 0 for no limit.
    pub largest_bytes: usize,
    /// The link is dead for the first time, and then works for the second, again and again.
    pub flaps: Option<[Duration; 2]>,
}

impl Conditions {
    /// Nothing gets through.
    pub const DEAD: Self = Self {
        delay: Duration::ZERO,
        jitter: Duration::ZERO,
        loss_percent: 100,
        duplicate_percent: 0,
        reorder_percent: 0,
        late_bursts: false,
        kilobits_per_second: 0,
        queue: Duration::ZERO,
        largest_bytes: 0,
        flaps: None,
    };

    /// A perfect link with this round trip, if both directions have these conditions.
    pub fn with_round_trip_ms(round_trip_ms: u64) -> Self {
        Self {
            delay: Duration::from_millis(round_trip_ms) / 2,
            ..Self::default()
        }
    }
}

/// Runs a test on a cluster whose nodes reach each other through a relay.
pub fn with_relay(size: usize, test: impl FnOnce(&mut Cluster) -> Result<()>) {
    let relay = Relay::start(size, Ipv4Addr::LOCALHOST.into(), 1).expect("a relay on loopback");
    let ground = Environment {
        relay: Some(relay),
        ..Environment::default()
    };
    with_cluster_on(ground, size, test);
}

/// What happened to datagrams between members.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counts {
    pub passed: u64,
    pub lost: u64,
    pub delayed: u64,
    pub duplicated: u64,
    pub reordered: u64,
}

/// A running relay. It stops when dropped.
pub struct Relay {
    protocol: Protocol,
    fronts: Vec<SocketAddr>,
    shared: Arc<Shared>,
    thread: Option<JoinHandle<()>>,
}

#[derive(Default)]
struct Shared {
    topology: Mutex<Topology>,
    stop: AtomicBool,
}

#[derive(Default)]
struct Topology {
    /// The addresses on which the members really listen.
    members: Vec<Option<SocketAddr>>,
    /// Whether members call from any port of their IP address.
    ignores_ports: bool,
    /// Conditions of the links (from, to) that are disturbed.
    links: BTreeMap<(usize, usize), Conditions>,
    counts: Counts,
    /// What each member has sent and was sent, with headers, whether it arrived or not.
    bytes: BTreeMap<usize, u64>,
    /// Members whose outgoing connections are to get other ports.
    rebinding: Vec<usize>,
    hidden: Option<usize>,
}

impl Relay {
    /// Starts a relay for `count` members, with all its sockets on `ip`, in the network namespace of the calling
    /// thread.
    pub fn start(count: usize, ip: IpAddr, seed: u64) -> Result<Self> {
        Self::passing(Protocol::chosen(), count, ip, seed)
    }

    /// The same for this protocol.
    pub fn passing(protocol: Protocol, count: usize, ip: IpAddr, seed: u64) -> Result<Self> {
        let raw = match (protocol, ip) {
            (Protocol::Udp, _) => None,
            (Protocol::Tcp, IpAddr::V4(ip)) if ip.is_loopback() => Some(RawSocket::open(TCP_LOOPBACK)?),
            (Protocol::Tcp, IpAddr::V4(ip)) => Some(RawSocket::open(ip)?),
            (Protocol::Tcp, IpAddr::V6(_)) => bail!("a relay for TCP needs IPv4"),
        };
        let shared = Arc::new(Shared::default());
        shared.topology().members = vec![None; count];
        shared.topology().ignores_ports = protocol == Protocol::Tcp;
        let mut event_loop = EventLoop::new(Arc::clone(&shared), count, ip, raw, seed)?;
        let fronts = event_loop.fronts();
        let thread = std::thread::spawn(move || event_loop.run());
        Ok(Self {
            protocol,
            fronts,
            shared,
            thread: Some(thread),
        })
    }

    /// Where member `at` has to listen instead of `address`. Only its IP address shows whose a TCP connection is.
    pub fn address_for(&self, at: usize, address: SocketAddr) -> SocketAddr {
        if self.protocol == Protocol::Tcp && address.ip().is_loopback() {
            return ([127, 0, 78, 1 + at as u8], address.port()).into();
        }
        address
    }

    /// Returns the address to which other nodes must connect to reach member `at`, which really listens on `address`.
    pub fn front(&self, at: usize, address: SocketAddr) -> SocketAddr {
        self.shared.topology().members[at] = Some(address);
        self.fronts[at]
    }

    /// Sets the conditions from one member to another.
    pub fn set(&self, from: usize, to: usize, conditions: Conditions) {
        self.shared.topology().links.insert((from, to), conditions);
    }

    /// Sets the same conditions on every link.
    pub fn set_all(&self, conditions: Conditions) {
        let mut topology = self.shared.topology();
        let members = 0..topology.members.len();
        topology.links = members
            .clone()
            .flat_map(|from| members.clone().map(move |to| ((from, to), conditions)))
            .collect();
    }

    /// Sets the conditions between one member and all others, in both directions.
    pub fn set_around(&self, member: usize, members: usize, conditions: Conditions) {
        for other in (0..members).filter(|other| *other != member) {
            self.set(member, other, conditions);
            self.set(other, member, conditions);
        }
    }

    /// Ends all disturbances.
    pub fn clear(&self) {
        self.shared.topology().links.clear();
    }

    /// Gives the connections that a member has opened other source ports, as a NAT device does when it restarts.
    pub fn change_ports(&self, member: usize) {
        self.shared.topology().rebinding.push(member);
    }

    /// Puts a member behind NAT without a forwarded port: only the connections that it opens work.
    pub fn hide(&self, member: usize) {
        self.shared.topology().hidden = Some(member);
    }

    /// The bytes on a member's line so far, in both directions and with headers.
    pub fn bytes_of(&self, member: usize) -> u64 {
        self.shared.topology().bytes.get(&member).copied().unwrap_or(0)
    }

    pub fn counts(&self) -> Counts {
        self.shared.topology().counts
    }
}

impl Drop for Relay {
    fn drop(&mut self) {
        self.shared.stop.store(true, Ordering::Relaxed);
        if let Some(thread) = self.thread.take() {
            let _ = thread.join();
        }
    }
}

impl Shared {
    fn topology(&self) -> MutexGuard<'_, Topology> {
        self.topology.lock().expect("invariant: no holder panics")
    }
}

impl Topology {
    fn member(&self, address: SocketAddr) -> Option<usize> {
        let is_it = |member: SocketAddr| member == address || (self.ignores_ports && member.ip() == address.ip());
        self.members.iter().position(|member| member.is_some_and(is_it))
    }
}

impl Counts {
    fn add(&mut self, other: Self) {
        self.passed += other.passed;
        self.lost += other.lost;
        self.delayed += other.delayed;
        self.duplicated += other.duplicated;
        self.reordered += other.reordered;
    }
}

#[cfg(test)]
mod tests {
    use std::net::UdpSocket;

    use super::event_loop::open;
    use super::*;
    use crate::wait;

    const LOCALHOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

    fn received(socket: &UdpSocket) -> Option<(Vec<u8>, SocketAddr)> {
        let mut buffer = [0; 64];
        let (length, from) = socket.recv_from(&mut buffer).ok()?;
        Some((buffer[..length].to_vec(), from))
    }

    fn next(socket: &UdpSocket) -> (Vec<u8>, SocketAddr) {
        wait::until("a datagram", Duration::from_secs(5), || received(socket)).unwrap()
    }

    /// A relay, its two members, and the front of the second.
    fn two_members() -> (Relay, UdpSocket, UdpSocket, SocketAddr) {
        let relay = Relay::passing(Protocol::Udp, 2, LOCALHOST, 1).unwrap();
        let (a, b) = (open(LOCALHOST).unwrap(), open(LOCALHOST).unwrap());
        relay.front(0, a.local_addr().unwrap());
        let front = relay.front(1, b.local_addr().unwrap());
        (relay, a, b, front)
    }

    #[test]
    fn one_direction_can_die_while_the_other_lives() {
        let (relay, a, b, front) = two_members();
        a.send_to(b"ask", front).unwrap();
        let (asked, pair) = next(&b);
        assert_eq!(asked, b"ask");
        b.send_to(b"answer", pair).unwrap();
        assert_eq!(next(&a), (b"answer".to_vec(), front));

        relay.set(1, 0, Conditions::DEAD);
        b.send_to(b"lost", pair).unwrap();
        wait::until("the loss", Duration::from_secs(5), || {
            (relay.counts().lost == 1).then_some(())
        })
        .unwrap();
        a.send_to(b"heard", front).unwrap();
        assert_eq!(next(&b), (b"heard".to_vec(), pair));
        assert_eq!(received(&a), None);
        relay.clear();
        b.send_to(b"again", pair).unwrap();
        assert_eq!(next(&a).0, b"again");
    }

    #[test]
    fn datagrams_are_duplicated_and_reordered() {
        let (relay, a, b, front) = two_members();
        let conditions = Conditions {
            duplicate_percent: 50,
            reorder_percent: 50,
            ..Conditions::default()
        };
        relay.set(0, 1, conditions);
        let sent: Vec<u8> = (0..100).collect();
        for byte in &sent {
            a.send_to(&[*byte], front).unwrap();
        }
        let mut seen = Vec::new();
        wait::until("all datagrams, some of them twice", Duration::from_secs(5), || {
            seen.extend(std::iter::from_fn(|| received(&b)).map(|(bytes, _)| bytes[0]));
            (seen.len() as u64 >= 100 + relay.counts().duplicated && relay.counts().passed == 100).then_some(())
        })
        .unwrap();
        assert!(!seen.is_sorted());
        seen.sort_unstable();
        assert!(seen.len() > sent.len());
        seen.dedup();
        assert_eq!(seen, sent);
    }
}
