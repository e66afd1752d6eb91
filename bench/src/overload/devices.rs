//! Impatient devices, on one thread. Each waits 3 s for a reply, then starts its login again at the next server, and
//! ignores late replies. It gives up when it has tried every server.

use std::collections::VecDeque;
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::Result;
use cluster_tests::freeradius::SECRET;
use cluster_tests::wire::{ACCESS_ACCEPT, ACCESS_CHALLENGE};
use quorate_nas::Sent;

use crate::radius::access_point::SOURCE;
use crate::sockets::Sockets;

/// The default of FreeRADIUS's proxy, of pam_radius and of many switches.
const PATIENCE: Duration = Duration::from_secs(3);

/// As much as the generator makes up for when it was off the processor.
const BEHIND: Duration = Duration::from_millis(100);

/// Room for 27,000 unanswered requests a second at each server, within the usual limit of 1,024 open files.
const SOCKETS_PER_SERVER: usize = 320;

/// Requests between two looks at the replies, which would otherwise overflow the buffers.
const BURST: usize = 64;

/// One device's login.
pub trait Login {
    /// The request that answers this challenge, or else the first one.
    fn request(&mut self, challenge: Option<&[u8]>, identifier: u8) -> Result<Sent>;
}

/// Makes the next login; none if its user has no unused code.
pub type Arrivals<'a> = Box<dyn FnMut() -> Option<Box<dyn Login + 'a>> + 'a>;

/// What became of the logins that began in one second.
#[derive(Clone, Copy, Debug, Default)]
pub struct Second {
    pub begun: usize,
    pub accepted: usize,
    pub rejected: usize,
    /// The accepts that arrived in this second, whenever their logins began.
    pub accepts_heard: usize,
}

struct Device<'a> {
    login: Box<dyn Login + 'a>,
    second: usize,
    server: usize,
    tries_left: usize,
}

struct Flight<'a> {
    device: Device<'a>,
    sent: Sent,
    expires: Instant,
}

/// A socket and an Identifier.
type Slot = (usize, u8);

pub struct Devices<'a> {
    arrivals: Arrivals<'a>,
    sockets: Sockets,
    flights: Vec<[Option<Flight<'a>>; 256]>,
    /// For each server.
    free: Vec<VecDeque<Slot>>,
    /// In the order of time. An entry is stale if its slot's flight expires at another time.
    timers: VecDeque<(Instant, Slot)>,
    waiting: usize,
    arrived: usize,
    started: Instant,
    seconds: Vec<Second>,
}

impl<'a> Devices<'a> {
    pub fn open(servers: &[SocketAddr], arrivals: Arrivals<'a>) -> Result<Self> {
        let sockets = Sockets::open(SOURCE.into(), servers, SOCKETS_PER_SERVER)?;
        let slots_of = |server: usize| {
            let own = (server..sockets.count()).step_by(servers.len());
            VecDeque::from_iter((0..=u8::MAX).flat_map(|id| own.clone().map(move |socket| (socket, id))))
        };
        Ok(Self {
            arrivals,
            flights: Vec::from_iter((0..sockets.count()).map(|_| [const { None }; 256])),
            free: Vec::from_iter((0..servers.len()).map(slots_of)),
            sockets,
            timers: VecDeque::new(),
            waiting: 0,
            arrived: 0,
            started: Instant::now(),
            seconds: Vec::new(),
        })
    }

    /// Starts a new login whenever one has ended.
    pub fn keep(&mut self, in_flight: usize, lasts: Duration) -> Result<()> {
        let until = Instant::now() + lasts;
        while Instant::now() < until {
            for _ in self.waiting..in_flight {
                self.begin()?;
            }
            self.attend(Duration::from_millis(20))?;
        }
        Ok(())
    }

    /// Starts logins at this rate, whatever is answered. Those for which the generator is too slow are left out.
    pub fn offer(&mut self, per_second: f64, lasts: Duration) -> Result<()> {
        let (mut due, apart) = (Instant::now(), Duration::from_secs_f64(1.0 / per_second));
        let until = due + lasts;
        while Instant::now() < until {
            let now = Instant::now();
            due = due.max(now.checked_sub(BEHIND).unwrap_or(now));
            for _ in 0..BURST {
                if due <= now {
                    self.begin()?;
                    due += apart;
                }
            }
            self.attend(due.saturating_duration_since(now).min(Duration::from_millis(20)))?;
        }
        Ok(())
    }

    /// Starts this many logins at once.
    pub fn release(&mut self, backlog: usize) -> Result<()> {
        for number in 1..=backlog {
            self.begin()?;
            if number.is_multiple_of(BURST) {
                self.attend(Duration::ZERO)?;
            }
        }
        Ok(())
    }

    /// Waits until every device has an answer or has given up.
    pub fn finish(mut self) -> Result<Vec<Second>> {
        while self.waiting > 0 {
            self.attend(Duration::from_millis(20))?;
        }
        Ok(self.seconds)
    }

    /// The index of the present second.
    fn second(&mut self) -> usize {
        let second = self.started.elapsed().as_secs() as usize;
        self.seconds.resize(second + 1, Second::default());
        second
    }

    fn begin(&mut self) -> Result<()> {
        let Some(login) = (self.arrivals)() else {
            return Ok(());
        };
        let (second, servers) = (self.second(), self.free.len());
        self.arrived += 1;
        self.seconds[second].begun += 1;
        let device = Device {
            login,
            second,
            server: self.arrived % servers,
            tries_left: servers - 1,
        };
        self.send(device, None)
    }

    fn send(&mut self, mut device: Device<'a>, challenge: Option<&[u8]>) -> Result<()> {
        let slot = self.free[device.server].pop_front();
        let (socket, identifier) = slot.ok_or_else(|| anyhow::anyhow!("too many requests wait; lower --processors"))?;
        let (sent, expires) = (device.login.request(challenge, identifier)?, Instant::now() + PATIENCE);
        self.sockets.send(socket, sent.datagram());
        self.timers.push_back((expires, (socket, identifier)));
        self.flights[socket][usize::from(identifier)] = Some(Flight { device, sent, expires });
        self.waiting += 1;
        Ok(())
    }

    /// Takes a flight out of its slot, if it meets the condition.
    fn land(&mut self, slot: Slot, is_meant: impl FnOnce(&mut Flight<'a>) -> bool) -> Option<Device<'a>> {
        let device = self.flights[slot.0][usize::from(slot.1)].take_if(is_meant)?.device;
        self.free[device.server].push_back(slot);
        self.waiting -= 1;
        Some(device)
    }

    /// Handles the replies and the timeouts.
    fn attend(&mut self, wait: Duration) -> Result<()> {
        let mut replies = Vec::new();
        self.sockets
            .receive(wait, |socket, it| replies.push((socket, it.to_vec())))?;
        while let Some((at, slot)) = self.timers.pop_front_if(|(at, _)| *at <= Instant::now()) {
            let device = self.land(slot, |flight| flight.expires == at);
            if let Some(mut device) = device.filter(|it| it.tries_left > 0) {
                (device.server, device.tries_left) = ((device.server + 1) % self.free.len(), device.tries_left - 1);
                self.send(device, None)?;
            }
        }
        for (socket, reply) in replies.iter().filter(|(_, reply)| reply.len() >= 20) {
            let is_answered = |flight: &mut Flight<'a>| flight.sent.is_answered_by(reply, SECRET.as_bytes());
            let Some(device) = self.land((*socket, reply[1]), is_answered) else {
                continue;
            };
            match reply[0] {
                ACCESS_CHALLENGE => self.send(device, Some(reply))?,
                ACCESS_ACCEPT => {
                    let present = self.second();
                    self.seconds[present].accepts_heard += 1;
                    self.seconds[device.second].accepted += 1;
                }
                _ => self.seconds[device.second].rejected += 1,
            }
        }
        Ok(())
    }
}
