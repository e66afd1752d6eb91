//! Many concurrent RADIUS logins, each sent like a NAS does: after `retry`, the identical datagram goes to the next
//! server in its list, until there is an answer or no try is left. Everything runs in one event loop on one thread.
//! Every request in flight has its own socket, so identifiers never run out and a late reply cannot be mistaken for
//! another's. Timeouts count only the time in which the machine let this process run ([`crate::pulse`]).

use std::net::{IpAddr, Ipv4Addr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use rustix::event::{PollFd, PollFlags, Timespec, poll};

use crate::codes::{Outcome, Use};
use crate::wire::{Reply, Request, Secret};
use crate::{limits, pulse};

/// What to send, to which servers, and how often.
#[derive(Clone)]
pub struct Login {
    pub request: Request,
    /// Tried in turn, starting with the first.
    pub servers: Vec<SocketAddr>,
    pub retry: Duration,
    pub tries: u32,
}

impl Login {
    /// One try at one server, with the longest time that a reply may take.
    pub fn once(request: Request, server: SocketAddr) -> Self {
        Self {
            request,
            servers: vec![server],
            retry: limits::LAST_REPLY,
            tries: 1,
        }
    }

    /// Sent like a NAS with a list of servers does.
    pub fn with_retries(request: Request, servers: Vec<SocketAddr>) -> Self {
        Self {
            request,
            servers,
            retry: limits::NAS_RETRY,
            tries: limits::NAS_TRIES,
        }
    }
}

/// How a login ended.
#[derive(Clone, Debug)]
pub struct Ended<Tag> {
    pub tag: Tag,
    /// `None` if no try was answered.
    pub reply: Option<Reply>,
    /// From the first datagram to the answer, or until giving up.
    pub took: Duration,
    pub at: Instant,
}

impl<Tag> Ended<Tag> {
    pub fn is_accept(&self) -> bool {
        self.reply.as_ref().is_some_and(Reply::is_accept)
    }

    /// The login as a use of the code of `timestep`.
    pub fn as_use(&self, timestep: u64) -> Use {
        let outcome = match &self.reply {
            Some(reply) if reply.is_accept() => Outcome::Accepted(self.at),
            Some(_) => Outcome::Rejected(self.at),
            None => Outcome::Unknown,
        };
        Use {
            timestep,
            begun: self.at - self.took,
            outcome,
        }
    }
}

struct Flight<Tag> {
    tag: Tag,
    login: Login,
    socket: UdpSocket,
    begun: Instant,
    /// Measured by the clock of [`pulse`].
    again_at: Instant,
    tries: u32,
}

/// Logins in flight, with a common source address and secret.
pub struct Crowd<Tag> {
    secret: Secret,
    source: IpAddr,
    flights: Vec<Flight<Tag>>,
    idle: Vec<UdpSocket>,
}

impl<Tag> Crowd<Tag> {
    pub fn new(secret: &str, source: IpAddr) -> Self {
        Self {
            secret: Secret::new(secret),
            source,
            flights: Vec::new(),
            idle: Vec::new(),
        }
    }

    pub fn from_loopback(secret: &str) -> Self {
        Self::new(secret, Ipv4Addr::LOCALHOST.into())
    }

    pub fn secret(&self) -> &Secret {
        &self.secret
    }

    pub fn in_flight(&self) -> usize {
        self.flights.len()
    }

    /// Sends the first datagram of `login`.
    pub fn send(&mut self, tag: Tag, login: Login) -> Result<()> {
        let socket = match self.idle.pop() {
            Some(socket) => socket,
            None => open(self.source)?,
        };
        let begun = Instant::now();
        let mut flight = Flight {
            tag,
            login,
            socket,
            begun,
            again_at: begun,
            tries: 0,
        };
        flight.transmit();
        self.flights.push(flight);
        Ok(())
    }

    /// Returns the logins that have ended, as soon as there are any, but after `patience` at the latest.
    pub fn ended(&mut self, patience: Duration) -> Result<Vec<Ended<Tag>>> {
        let until = pulse::now() + patience;
        loop {
            let ended = self.collect();
            let now = pulse::now();
            if !ended.is_empty() || now >= until || self.flights.is_empty() {
                return Ok(ended);
            }
            let retries = self.flights.iter().map(|flight| flight.again_at);
            let next = retries.fold(until, Instant::min);
            self.sleep_until_readable(next.saturating_duration_since(now))?;
        }
    }

    /// Waits for all logins in flight.
    pub fn all_ended(&mut self) -> Result<Vec<Ended<Tag>>> {
        let mut all = Vec::new();
        while !self.flights.is_empty() {
            all.extend(self.ended(limits::LAST_REPLY)?);
        }
        Ok(all)
    }

    fn sleep_until_readable(&self, longest: Duration) -> Result<()> {
        let mut readable: Vec<PollFd<'_>> = self
            .flights
            .iter()
            .map(|flight| PollFd::new(&flight.socket, PollFlags::IN))
            .collect();
        let longest = Timespec::try_from(longest.max(Duration::from_micros(100))).context("the timeout is too long")?;
        match poll(&mut readable, Some(&longest)) {
            Ok(_) | Err(rustix::io::Errno::INTR) => Ok(()),
            Err(error) => Err(error).context("poll failed"),
        }
    }

    fn collect(&mut self) -> Vec<Ended<Tag>> {
        let mut ended = Vec::new();
        let mut at = 0;
        while at < self.flights.len() {
            let now = Instant::now();
            let reply = self.flights[at].reply(&self.secret);
            if reply.is_none() && !self.flights[at].is_given_up() {
                at += 1;
                continue;
            }
            let flight = self.flights.swap_remove(at);
            self.idle.push(flight.socket);
            ended.push(Ended {
                tag: flight.tag,
                reply,
                took: now - flight.begun,
                at: now,
            });
        }
        ended
    }
}

impl Crowd<()> {
    /// Sends a login, and waits for its reply; `None` if no try is answered.
    pub fn ask(&mut self, login: Login) -> Result<Option<Reply>> {
        self.send((), login)?;
        Ok(self.all_ended()?.pop().and_then(|ended| ended.reply))
    }
}

impl<Tag> Flight<Tag> {
    fn transmit(&mut self) {
        let server = self.login.servers[self.tries as usize % self.login.servers.len()];
        // A refused datagram (the server's process is dead) counts as lost: the next try deals with it.
        let _ = self.socket.send_to(self.login.request.datagram(), server);
        self.tries += 1;
        self.again_at = pulse::now() + self.login.retry;
    }

    /// The first waiting datagram that is a valid reply to this request; all others are ignored.
    fn reply(&self, secret: &Secret) -> Option<Reply> {
        let mut buffer = [0; 4096];
        loop {
            match self.socket.recv(&mut buffer) {
                Ok(length) => {
                    if let Some(reply) = self.login.request.reply(secret, &buffer[..length]) {
                        return Some(reply);
                    }
                }
                Err(error) if error.kind() == std::io::ErrorKind::ConnectionRefused => {}
                Err(_) => return None,
            }
        }
    }

    /// Retries when it is time; true if no try is left.
    fn is_given_up(&mut self) -> bool {
        if pulse::now() < self.again_at {
            return false;
        }
        if self.tries >= self.login.tries {
            return true;
        }
        self.transmit();
        false
    }
}

fn open(source: IpAddr) -> Result<UdpSocket> {
    let socket =
        UdpSocket::bind(SocketAddr::new(source, 0)).with_context(|| format!("cannot open a socket on {source}"))?;
    socket.set_nonblocking(true)?;
    Ok(socket)
}
