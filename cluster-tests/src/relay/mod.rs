//! A relay for the datagrams between nodes. It can delay, jitter, lose, duplicate, reorder or block them on each link
//! and in each direction. It can also narrow a line, drop large datagrams, and change ports as a NAT device does.
//!
//! Each node advertises an address of the relay, its *front*, and other nodes connect to that. A datagram from node A
//! to the front of B is sent on to B from a socket that belongs to this pair. B answers to that socket, and the answer
//! reaches A from the front that A had connected to. So the relay knows the link of every datagram, and each node sees
//! one constant address for each other node. Datagrams of non-members (a joining node uses another port) pass
//! unchanged.
//!
//! A relay passes either UDP or [TCP](tcp). With `QUORATE_TEST_TCP` set, every cluster on loopback gets one for TCP.
//!
//! One thread, one event loop. Random decisions come from a seed, but the order of datagrams depends on the kernel's
//! scheduler, so a run cannot be repeated exactly.

mod tcp;

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap},
    net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket},
    sync::{
        Arc, Mutex, MutexGuard,
        atomic::{AtomicBool, Ordering},
    },
    thread::JoinHandle,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, bail};
use rustix::event::{PollFd, PollFlags, Timespec, epoll, poll};
use rustix::{buffer::spare_capacity, fd::AsFd, fd::OwnedFd};

use self::tcp::RawSocket;
use crate::{Cluster, Environment, dice::Dice, with_cluster_on};

/// The longest sleep of the loop, which has to notice when it should stop.
const NAP: Duration = Duration::from_millis(50);

/// How long a datagram is held back so that others overtake it: longer than the gap between datagrams on a busy link,
/// but shorter than a heartbeat.
const OVERTAKEN: Duration = Duration::from_millis(8);

/// On a link with [`Conditions::late_bursts`], how long datagrams are gathered, and how much later they are delivered.
const BURST: Duration = Duration::from_millis(100);
const BURST_LATE: Duration = Duration::from_millis(40);

/// The buffer of the router in front of a slow line.
const LINE_QUEUE: Duration = Duration::from_millis(100);

/// The headers of IPv4 and UDP. A TCP packet is counted with eight bytes too many.
const HEADER_BYTES: usize = 28;

/// Larger than any datagram.
const DATAGRAM_BYTES: usize = 65_536;

/// A pair's port is given to another pair after this time without a packet. Each TCP connection is a new pair.
const PAIR_LIFETIME: Duration = Duration::from_secs(70);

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
        let mut event_loop = EventLoop {
            ip,
            raw,
            sockets: Vec::new(),
            epoll: epoll::create(epoll::CreateFlags::CLOEXEC)?,
            shared: Arc::clone(&shared),
            dice: Dice::new(seed),
            later: BinaryHeap::new(),
            sequence: 0,
            line_free: Instant::now(),
            started: Instant::now(),
            overtaken: BTreeMap::new(),
        };
        if let Some(raw) = &event_loop.raw {
            event_loop.watch(&raw.socket, RAW)?;
        }
        for at in 0..count {
            event_loop.open_at(at, Role::Front(at))?;
        }
        let fronts = event_loop.sockets.iter().map(|one| one.address).collect();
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

/// A socket of the relay.
struct RelaySocket {
    port: Port,
    address: SocketAddr,
    role: Role,
    used: Instant,
}

enum Port {
    Udp(UdpSocket),
    /// Its packets come and go through the raw socket.
    Tcp {
        _taken: socket2::Socket,
    },
}

/// Stands for the raw socket among the positions of the others.
const RAW: usize = usize::MAX;

#[derive(Clone, Copy, PartialEq, Eq)]
enum Role {
    /// The address that this member advertises.
    Front(usize),
    /// Forwards datagrams from the address `from` to the member `to`.
    Pair { from: SocketAddr, to: usize },
}

/// A delayed datagram: when it is due, a sequence number, the index of the socket to send it from, its destination, and
/// its content.
type Delayed = (Instant, u64, usize, SocketAddr, Vec<u8>);

/// The event loop.
struct EventLoop {
    ip: IpAddr,
    /// Only for TCP.
    raw: Option<RawSocket>,
    sockets: Vec<RelaySocket>,
    /// There is a socket for each pair of members, which is too many to poll one by one.
    epoll: OwnedFd,
    shared: Arc<Shared>,
    dice: Dice,
    later: BinaryHeap<Reverse<Delayed>>,
    sequence: u64,
    /// When the shared line will have sent everything that waits for it.
    line_free: Instant,
    started: Instant,
    /// For each socket and destination, the last burst that a datagram has overtaken.
    overtaken: BTreeMap<(usize, SocketAddr), u128>,
}

impl EventLoop {
    fn run(&mut self) {
        let mut buffer = vec![0; DATAGRAM_BYTES];
        while !self.shared.stop.load(Ordering::Relaxed) {
            for index in self.wait() {
                match index {
                    RAW => self.receive_tcp(&mut buffer),
                    _ => self.receive_udp(index, &mut buffer),
                }
            }
            self.deliver_what_is_due();
            self.rebind();
        }
    }

    fn receive_udp(&mut self, index: usize, buffer: &mut [u8]) {
        while let Port::Udp(socket) = &self.sockets[index].port
            && let Ok((length, from)) = socket.recv_from(buffer)
        {
            self.forward(index, from, &buffer[..length]);
        }
    }

    fn receive_tcp(&mut self, buffer: &mut [u8]) {
        while let Some(arrival) = self.raw.as_ref().and_then(|raw| raw.receive(buffer)) {
            if let Some(index) = self.sockets.iter().position(|one| one.address.port() == arrival.port) {
                for segment in &arrival.segments {
                    self.forward(index, arrival.from, segment);
                }
            }
        }
    }

    fn rebind(&mut self) {
        let members = std::mem::take(&mut self.shared.topology().rebinding);
        if members.is_empty() {
            return;
        }
        for index in 0..self.sockets.len() {
            let role = self.sockets[index].role;
            let Role::Pair { from, .. } = role else { continue };
            let caller = self.shared.topology().member(from);
            if caller.is_some_and(|caller| members.contains(&caller)) {
                self.open_at(index, role).expect("another port");
            }
        }
    }

    /// Returns the positions of the sockets that have datagrams.
    fn wait(&self) -> Vec<usize> {
        let now = Instant::now();
        let next = self
            .later
            .peek()
            .map(|Reverse(delayed)| delayed.0.saturating_duration_since(now));
        let longest = next.unwrap_or(NAP).min(NAP);
        let longest = Timespec::try_from(longest).expect("invariant: a nap is short");
        // The timeout of epoll is rounded to milliseconds. If woken too early, or by a signal, the loop checks again.
        let _ = poll(&mut [PollFd::new(&self.epoll, PollFlags::IN)], Some(&longest));
        let mut ready = Vec::with_capacity(self.sockets.len());
        let _ = epoll::wait(&self.epoll, spare_capacity(&mut ready), Some(&Timespec::default()));
        ready.iter().map(|event| { event.data }.u64() as usize).collect()
    }

    /// Determines the link of a datagram, and the socket from which to send it on.
    fn forward(&mut self, index: usize, from: SocketAddr, bytes: &[u8]) {
        let shared = Arc::clone(&self.shared);
        let mut topology = shared.topology();
        let (link, leaves, address) = match self.sockets[index].role {
            Role::Front(to) => {
                let Some(address) = topology.members[to].filter(|_| topology.hidden != Some(to)) else {
                    return;
                };
                let link = topology.member(from).map(|from| (from, to));
                (link, self.socket_for(Role::Pair { from, to }), address)
            }
            Role::Pair { from: asker, to } => {
                // Only the member itself may answer here.
                if topology.members[to] != Some(from) {
                    return;
                }
                let link = topology.member(asker).map(|asker| (to, asker));
                (link, Some(to), asker)
            }
        };
        let Some(leaves) = leaves else { return };
        let conditions = link.and_then(|link| topology.links.get(&link)).copied();
        for end in link.into_iter().flat_map(<[usize; 2]>::from) {
            *topology.bytes.entry(end).or_default() += (bytes.len() + HEADER_BYTES) as u64;
        }
        drop(topology);
        self.send(conditions.unwrap_or_default(), link.is_some(), leaves, address, bytes);
    }

    fn send(&mut self, conditions: Conditions, counted: bool, leaves: usize, address: SocketAddr, bytes: &[u8]) {
        let mut counts = Counts::default();
        let is_too_large = (1..bytes.len() + HEADER_BYTES).contains(&conditions.largest_bytes);
        let is_down =
            |[down, up]: [Duration; 2]| self.started.elapsed().as_millis() % (down + up).as_millis() < down.as_millis();
        if is_too_large || conditions.flaps.is_some_and(is_down) || self.chance(conditions.loss_percent) {
            counts.lost = 1;
        } else {
            counts.passed = 1;
            let copies = 1 + u64::from(self.chance(conditions.duplicate_percent));
            counts.duplicated = copies - 1;
            for _ in 0..copies {
                let Some(queued) = self.queue_for_line(conditions, bytes.len() + HEADER_BYTES) else {
                    counts.lost += 1;
                    continue;
                };
                let mut late = queued + conditions.delay + self.up_to(conditions.jitter);
                if self.chance(conditions.reorder_percent) {
                    counts.reordered += 1;
                    late += OVERTAKEN;
                }
                if conditions.late_bursts
                    && let Some(held) = self.hold_for_burst((leaves, address))
                {
                    counts.reordered += 1;
                    late += held;
                }
                counts.delayed += u64::from(!late.is_zero());
                self.dispatch(late, leaves, address, bytes);
            }
        }
        if counted {
            self.shared.topology().counts.add(counts);
        }
    }

    /// How long a datagram waits for the shared line; none if its queue is full.
    fn queue_for_line(&mut self, conditions: Conditions, bytes: usize) -> Option<Duration> {
        if conditions.kilobits_per_second == 0 {
            return Some(Duration::ZERO);
        }
        let now = Instant::now();
        let queued = Some(self.line_free.saturating_duration_since(now))
            .filter(|queued| *queued < LINE_QUEUE.max(conditions.queue))?;
        self.line_free = now + queued + Duration::from_millis(8 * bytes as u64) / conditions.kilobits_per_second;
        Some(self.line_free - now)
    }

    /// How long a datagram is held; none for the first one after [`BURST`], which overtakes the others.
    fn hold_for_burst(&mut self, flow: (usize, SocketAddr)) -> Option<Duration> {
        let (elapsed, period) = (self.started.elapsed().as_micros(), (BURST + BURST_LATE).as_micros());
        let (round, into) = (elapsed / period, Duration::from_micros((elapsed % period) as u64));
        let overtakes = into >= BURST && self.overtaken.insert(flow, round) != Some(round);
        (!overtakes).then(|| BURST + BURST_LATE - into)
    }

    fn dispatch(&mut self, late: Duration, leaves: usize, address: SocketAddr, bytes: &[u8]) {
        if late.is_zero() {
            return self.deliver(leaves, address, bytes);
        }
        self.sequence += 1;
        let delayed = (Instant::now() + late, self.sequence, leaves, address, bytes.to_vec());
        self.later.push(Reverse(delayed));
    }

    fn deliver_what_is_due(&mut self) {
        let now = Instant::now();
        while self.later.peek().is_some_and(|Reverse(delayed)| delayed.0 <= now) {
            if let Some(Reverse((_, _, leaves, address, bytes))) = self.later.pop() {
                self.deliver(leaves, address, &bytes);
            }
        }
    }

    fn deliver(&self, leaves: usize, address: SocketAddr, bytes: &[u8]) {
        let one = &self.sockets[leaves];
        match (&one.port, &self.raw) {
            // A datagram that cannot be sent is lost, as with UDP in general.
            (Port::Udp(socket), _) => drop(socket.send_to(bytes, address)),
            (Port::Tcp { .. }, raw) => raw.iter().for_each(|raw| raw.send(one.address.port(), address, bytes)),
        }
    }

    /// Returns the socket of this pair, and opens it for the first datagram.
    fn socket_for(&mut self, role: Role) -> Option<usize> {
        if let Some(there) = self.sockets.iter().position(|one| one.role == role) {
            self.sockets[there].used = Instant::now();
            return Some(there);
        }
        let is_spent = |one: &RelaySocket| matches!(one.role, Role::Pair { .. }) && one.used.elapsed() > PAIR_LIFETIME;
        let index = self.sockets.iter().position(is_spent).unwrap_or(self.sockets.len());
        self.open_at(index, role).ok().map(|()| index)
    }

    /// Opens a port, in place of the one at this position or after the last.
    fn open_at(&mut self, index: usize, role: Role) -> Result<()> {
        let (address, port) = match &self.raw {
            Some(raw) => {
                let taken = raw.take_port()?;
                let address = taken.local_addr()?.as_socket().context("no IP address")?;
                (address, Port::Tcp { _taken: taken })
            }
            None => {
                let socket = open(self.ip)?;
                self.watch(&socket, index)?;
                (socket.local_addr()?, Port::Udp(socket))
            }
        };
        let used = Instant::now();
        let opened = RelaySocket {
            port,
            address,
            role,
            used,
        };
        match self.sockets.get_mut(index) {
            Some(previous) => *previous = opened,
            None => self.sockets.push(opened),
        }
        Ok(())
    }

    fn watch(&self, socket: &impl AsFd, index: usize) -> Result<()> {
        let data = epoll::EventData::new_u64(index as u64);
        Ok(epoll::add(&self.epoll, socket, data, epoll::EventFlags::IN)?)
    }

    fn chance(&mut self, percent: u8) -> bool {
        percent > 0 && self.dice.of(0..100) < u64::from(percent)
    }

    fn up_to(&mut self, most: Duration) -> Duration {
        let most_us = u64::try_from(most.as_micros()).unwrap_or(u64::MAX);
        Duration::from_micros(self.dice.of(0..most_us.saturating_add(1)))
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

fn open(ip: IpAddr) -> Result<UdpSocket> {
    let socket = UdpSocket::bind(SocketAddr::new(ip, 0)).with_context(|| format!("cannot open a socket on {ip}"))?;
    socket.set_nonblocking(true)?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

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
