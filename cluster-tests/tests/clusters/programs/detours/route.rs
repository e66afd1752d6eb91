//! A relay in front of an outside server that gives the route of one node a fault.
//!
//! All nodes connect from the same address, so the relay finds the sick node's sockets in `/proc`.

use std::collections::BTreeSet;
use std::io::{Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::sync::{Arc, Mutex, MutexGuard, mpsc};
use std::time::{Duration, Instant};
use std::{fs, thread};

use anyhow::{Result, ensure};
use cluster_tests::limits;
use quorate_sickness::Sickness;
use socket2::SockRef;

/// The kernel's list of sockets can skip one while others open and close.
const LOOKS: usize = 5;

/// RFC 5997 §2.
const STATUS_SERVER: u8 = 12;

#[derive(Clone, Copy)]
pub enum Fault {
    /// Nothing arrives at the server.
    Cut,
    /// Of LDAP, only the anonymous search of the root entry arrives.
    CutAfterRootEntry,
    /// Answers are late, by a time that depends on how long ago it began.
    Sick(Sickness, Instant),
}

pub struct Route {
    pub address: SocketAddr,
    listener: socket2::Socket,
    shared: Shared,
}

#[derive(Clone)]
struct Shared {
    server: SocketAddr,
    /// The process of the node whose route can have a fault.
    pid: u32,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    fault: Option<Fault>,
    ignores_status_server: bool,
    /// What the server has received, and whether it came from that node.
    received: Vec<(bool, Vec<u8>)>,
}

impl Route {
    pub fn tcp(server: SocketAddr, pid: u32) -> Result<Self> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let route = Self::new(listener.local_addr()?, listener.try_clone()?.into(), server, pid);
        let shared = route.shared.clone();
        thread::spawn(move || {
            for node in listener.incoming().map_while(Result::ok) {
                let shared = shared.clone();
                thread::spawn(move || (shared.connect(&node), node.shutdown(Shutdown::Both)));
            }
        });
        Ok(route)
    }

    pub fn udp(server: SocketAddr, pid: u32) -> Result<Self> {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
        let route = Self::new(socket.local_addr()?, socket.try_clone()?.into(), server, pid);
        let shared = route.shared.clone();
        thread::spawn(move || shared.relay(&socket));
        Ok(route)
    }

    fn new(address: SocketAddr, listener: socket2::Socket, server: SocketAddr, pid: u32) -> Self {
        let state = Arc::default();
        Self {
            address,
            listener,
            shared: Shared { server, pid, state },
        }
    }

    pub fn set(&self, fault: Option<Fault>) {
        self.shared.lock().fault = fault;
    }

    /// Makes a RADIUS server look like one that does not know Status-Server.
    pub fn ignore_status_server(&self) {
        self.shared.lock().ignores_status_server = true;
    }

    /// How many requests with these bytes the server has got since the last call: from that node, and from the others.
    /// A repeated datagram is the same request.
    pub fn take_count(&self, bytes: &[u8]) -> (usize, usize) {
        let mut received = std::mem::take(&mut self.shared.lock().received);
        received.retain(|(_, request)| request.windows(bytes.len()).any(|it| it == bytes));
        if self.listener.r#type().is_ok_and(|it| it == socket2::Type::DGRAM) {
            received = Vec::from_iter(BTreeSet::from_iter(received));
        }
        let own = received.iter().filter(|(is_own, _)| *is_own).count();
        (own, received.len() - own)
    }
}

impl Drop for Route {
    fn drop(&mut self) {
        // That wakes its thread.
        let _ = SockRef::from(&self.listener).shutdown(Shutdown::Both);
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no relay has panicked")
    }

    /// Whether the node with the fault has the socket with this port. `table` is `tcp` or `udp`.
    fn is_own(&self, table: &str, port: u16) -> Result<bool> {
        let inode = |line: &str| {
            let fields = Vec::from_iter(line.split_whitespace());
            let is_it = fields.get(1)?.ends_with(&format!(":{port:04X}")) && *fields.get(9)? != "0";
            is_it.then(|| format!("socket:[{}]", fields[9]))
        };
        for _ in 0..LOOKS {
            let sockets = fs::read_to_string(format!("/proc/net/{table}"))?;
            let sockets = Vec::from_iter(sockets.lines().filter_map(inode));
            if !sockets.is_empty() {
                let files = fs::read_dir(format!("/proc/{}/fd", self.pid)).into_iter().flatten();
                let mut targets = files.filter_map(|file| fs::read_link(file.ok()?.path()).ok());
                return Ok(targets.any(|target| sockets.iter().any(|it| target.as_os_str() == &it[..])));
            }
        }
        anyhow::bail!("the socket is closed")
    }

    /// Records a request, unless it is lost.
    fn admit(&self, is_own: bool, request: &[u8]) -> bool {
        let mut state = self.lock();
        let is_lost = match state.fault {
            Some(Fault::Cut) => true,
            // Every other request has a distinguished name.
            Some(Fault::CutAfterRootEntry) => request.windows(3).any(|it| it == b"dc="),
            Some(Fault::Sick(..)) | None => false,
        };
        if is_own && is_lost {
            return false;
        }
        if state.ignores_status_server && request.first() == Some(&STATUS_SERVER) {
            return false;
        }
        state.received.push((is_own, request.to_vec()));
        true
    }

    /// When an answer that comes now reaches the node. `None` if it is lost.
    fn arrival(&self, is_own: bool) -> Option<Instant> {
        let delay_ms = match self.lock().fault {
            Some(Fault::Cut) if is_own => return None,
            Some(Fault::Sick(sickness, since)) if is_own => sickness.size_after(since.elapsed()),
            _ => 0,
        };
        Some(Instant::now() + Duration::from_millis(delay_ms))
    }

    fn connect(&self, mut node: &TcpStream) -> Result<()> {
        let is_own = self.is_own("tcp", node.peer_addr()?.port())?;
        let mut server = TcpStream::connect(self.server)?;
        let (this, mut answers, mut back) = (self.clone(), server.try_clone()?, node.try_clone()?);
        let (delayed, due) = mpsc::channel::<(Instant, Vec<u8>)>();
        thread::spawn(move || {
            let mut buffer = vec![0; 65_536];
            while let Ok(length @ 1..) = answers.read(&mut buffer) {
                if let Some(at) = this.arrival(is_own) {
                    let _ = delayed.send((at, buffer[..length].to_vec()));
                }
            }
        });
        thread::spawn(move || {
            for (at, answer) in due {
                thread::sleep(at.saturating_duration_since(Instant::now()));
                let _ = back.write_all(&answer);
            }
            back.shutdown(Shutdown::Both)
        });
        let (mut buffer, mut is_alive) = (vec![0; 65_536], true);
        while let Ok(length @ 1..) = node.read(&mut buffer) {
            // A connection that has lost something stays dead after the repair.
            is_alive = is_alive && self.admit(is_own, &buffer[..length]);
            if is_alive {
                server.write_all(&buffer[..length])?;
            }
        }
        Ok(server.shutdown(Shutdown::Both)?)
    }

    fn relay(&self, socket: &UdpSocket) -> Result<()> {
        let mut buffer = [0; 4_096];
        while socket.peek(&mut buffer)? > 0 {
            let (length, node) = socket.recv_from(&mut buffer)?;
            let (this, socket) = (self.clone(), socket.try_clone()?);
            thread::spawn(move || {
                let is_own = this.is_own("udp", node.port())?;
                ensure!(this.admit(is_own, &buffer[..length]));
                let onward = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
                onward.set_read_timeout(Some(limits::SILENCE))?;
                onward.send_to(&buffer[..length], this.server)?;
                let length = onward.recv(&mut buffer)?;
                if let Some(at) = this.arrival(is_own) {
                    thread::sleep(at.saturating_duration_since(Instant::now()));
                    socket.send_to(&buffer[..length], node)?;
                }
                Ok(())
            });
        }
        Ok(())
    }
}
