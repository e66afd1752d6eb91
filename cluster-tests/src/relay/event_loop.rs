//! The relay's thread: receives each datagram, applies the conditions of its link, and sends it on when it is due.

use std::{
    cmp::Reverse,
    collections::{BTreeMap, BinaryHeap},
    net::{IpAddr, SocketAddr, UdpSocket},
    sync::{Arc, atomic::Ordering},
    time::{Duration, Instant},
};

use anyhow::{Context, Result};
use rustix::event::{PollFd, PollFlags, Timespec, epoll, poll};
use rustix::{buffer::spare_capacity, fd::AsFd, fd::OwnedFd};

use super::tcp::RawSocket;
use super::{Conditions, Counts, Shared};
use crate::dice::Dice;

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

pub struct EventLoop {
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
    /// Opens the fronts of `count` members.
    pub fn new(shared: Arc<Shared>, count: usize, ip: IpAddr, raw: Option<RawSocket>, seed: u64) -> Result<Self> {
        let mut event_loop = Self {
            ip,
            raw,
            sockets: Vec::new(),
            epoll: epoll::create(epoll::CreateFlags::CLOEXEC)?,
            shared,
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
        Ok(event_loop)
    }

    pub fn fronts(&self) -> Vec<SocketAddr> {
        let fronts = self
            .sockets
            .iter()
            .filter(|socket| matches!(socket.role, Role::Front(_)));
        fronts.map(|socket| socket.address).collect()
    }

    pub fn run(&mut self) {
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

pub fn open(ip: IpAddr) -> Result<UdpSocket> {
    let socket = UdpSocket::bind(SocketAddr::new(ip, 0)).with_context(|| format!("cannot open a socket on {ip}"))?;
    socket.set_nonblocking(true)?;
    Ok(socket)
}
