//! Quorate as it is driven beside the others: the whole passcode-only login over RADIUS, spread over the three nodes.
//!
//! It does more than they do for the same word "consume": it checks a signature, opens a sealed seed, computes the
//! codes of the window, counts wrong guesses, and writes an audit record in the same entry.

use std::sync::{Arc, Mutex};
use std::time::{Duration, Instant};
use std::{io::ErrorKind, net::UdpSocket};

use anyhow::{Context, Result, bail};
use cluster_tests::wire::{Request, Secret};
use cluster_tests::{Cluster, Environment, Node, Person, cluster::SECRET};

use super::system::{Client, System};
use super::wire::Verdict;
use crate::generator::{Outcome, Pace};
use crate::{armed::Armed, usage};

/// No more logins a second than this can be done with so many in flight; so many are signed beforehand.
fn at_most_per_second(in_flight: usize) -> f64 {
    2_500.0 + 30_000.0 * in_flight as f64 / (in_flight as f64 + 40.0)
}

/// People who log in while leaders are killed, for each login a second: their codes last.
const RESERVE_S: usize = 36;

pub const NAME: &str = "Quorate";
pub const BASELINE: &str = "baseline";

pub struct Quorate {
    name: &'static str,
    armed: Armed,
    reserve: Arc<Mutex<Reserve>>,
}

/// People in turn.
struct Reserve {
    people: Vec<Person>,
    next: usize,
}

impl Quorate {
    /// Makes a cluster with `users` for the rates and others for the kills, and leaves it stopped.
    pub fn make(ground: Environment, users: usize, per_second: u32) -> Result<Self> {
        let name = if ground.program.is_some() { BASELINE } else { NAME };
        let armed = Armed::start_on(ground, super::system::NODES, users)?;
        let reserve = armed.cluster.add_users("k", per_second as usize * RESERVE_S)?;
        let mut quorate = Self {
            name,
            armed,
            reserve: Arc::new(Mutex::new(Reserve {
                people: reserve,
                next: 0,
            })),
        };
        quorate.stop()?;
        Ok(quorate)
    }

    pub fn cluster(&self) -> &Cluster {
        &self.armed.cluster
    }
}

impl System for Quorate {
    fn name(&self) -> &'static str {
        self.name
    }

    fn start(&mut self) -> Result<()> {
        let cluster = &mut self.armed.cluster;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        cluster.nodes.iter().try_for_each(Node::ready)?;
        cluster.converged()
    }

    fn stop(&mut self) -> Result<()> {
        self.armed.cluster.nodes.iter_mut().try_for_each(Node::stop)
    }

    fn pids(&self) -> Result<Vec<u32>> {
        usage::pids(&self.armed.cluster)
    }

    fn prepare(&mut self, in_flight: usize, lasts: Duration) -> Result<()> {
        self.armed.load(at_most_per_second(in_flight), lasts);
        Ok(())
    }

    fn drive(&mut self, in_flight: usize, lasts: Duration) -> Result<Outcome> {
        self.armed.fire(Pace::Closed { in_flight }, lasts)
    }

    fn client(&mut self) -> Result<Box<dyn Client>> {
        let cluster = &self.armed.cluster;
        let sockets = cluster.servers().into_iter().map(|server| {
            let socket = UdpSocket::bind((cluster.sources.passcode, 0))?;
            socket.connect(server)?;
            Ok(socket)
        });
        Ok(Box::new(Gateway {
            reserve: Arc::clone(&self.reserve),
            secret: Secret::new(SECRET),
            sockets: sockets.collect::<Result<_>>()?,
            login: None,
        }))
    }

    fn leader(&self) -> Result<usize> {
        self.armed.cluster.leader()
    }

    fn kill(&mut self, node: usize) -> Result<()> {
        self.armed.cluster.nodes[node].kill()
    }

    fn revive(&mut self, node: usize) -> Result<()> {
        self.armed.cluster.restart(node)?;
        self.armed.cluster.converged()
    }
}

/// A NAS with a list of servers, one login at a time. Every try sends the identical datagram.
struct Gateway {
    reserve: Arc<Mutex<Reserve>>,
    secret: Secret,
    sockets: Vec<UdpSocket>,
    login: Option<Login>,
}

struct Login {
    name: String,
    code: String,
    request: Request,
}

impl Gateway {
    fn login(&self, name: String, code: String) -> Login {
        let request = Request::access(&self.secret, &name, code.as_bytes(), None);
        Login { name, code, request }
    }
}

impl Client for Gateway {
    fn take_code(&mut self) -> Result<()> {
        let mut reserve = self.reserve.lock().expect("invariant: no holder panics");
        // A user has one code fewer if two timesteps share a code, so the next user is tried too.
        let taken = (0..2).find_map(|_| {
            let at = reserve.next % reserve.people.len();
            reserve.next += 1;
            let person = &mut reserve.people[at];
            let (_, code) = person.fresh_code()?;
            Some((person.name.clone(), code))
        });
        let (name, code) = taken.context("no fresh code is left")?;
        drop(reserve);
        self.login = Some(self.login(name, code));
        Ok(())
    }

    fn ask(&mut self, node: usize, patience: Duration) -> Result<Verdict> {
        let request = &self.login.as_ref().context("no code was taken")?.request;
        let (socket, until) = (&self.sockets[node], Instant::now() + patience);
        socket.send(request.datagram())?;
        let mut buffer = [0; 4096];
        loop {
            let left = until.saturating_duration_since(Instant::now());
            if left.is_zero() {
                bail!("no reply");
            }
            socket.set_read_timeout(Some(left))?;
            match socket.recv(&mut buffer) {
                // What is no reply to this request is late, and for a former one.
                Ok(length) => match request.reply(&self.secret, &buffer[..length]) {
                    Some(reply) if reply.is_accept() => return Ok(Verdict::Accepted),
                    Some(_) => return Ok(Verdict::Refused),
                    None => {}
                },
                Err(error) if matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted) => {}
                Err(error) => return Err(error).context("the node is gone"),
            }
        }
    }

    fn reuse_code(&mut self) {
        if let Some(Login { name, code, .. }) = self.login.take() {
            self.login = Some(self.login(name, code));
        }
    }
}
