//! A relay for TCP and UDP that gives a healthy server a fault.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::sync::{Arc, Mutex, MutexGuard};
use std::thread;
use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::limits;
use socket2::SockRef;

use super::Fault;

/// Every cell has an address of its own. Only this port is also relayed for UDP.
pub const PORT: u16 = 4_000;

/// Just above what a node regards as slow.
pub const DELAY: Duration = Duration::from_millis(1_100);

pub struct Front {
    pub first_ip: Ipv4Addr,
    port: u16,
    shared: Shared,
}

#[derive(Clone)]
struct Shared {
    server: SocketAddr,
    state: Arc<Mutex<State>>,
}

#[derive(Default)]
struct State {
    fault: Option<Fault>,
    has_moved: bool,
    was_used: bool,
    sockets: Option<(TcpListener, Option<UdpSocket>)>,
    connections: Vec<TcpStream>,
}

impl Front {
    pub fn start(first_ip: Ipv4Addr, port: u16, server: SocketAddr) -> Result<Self> {
        let shared = Shared {
            server,
            state: Arc::default(),
        };
        let front = Self { first_ip, port, shared };
        front.set(None)?;
        Ok(front)
    }

    pub fn ip(&self) -> Ipv4Addr {
        (self.first_ip.to_bits() + u32::from(self.shared.lock().has_moved)).into()
    }

    pub fn set(&self, fault: Option<Fault>) -> Result<()> {
        let (ip, mut state) = (self.ip(), self.shared.lock());
        (state.fault, state.was_used) = (fault, false);
        state.has_moved |= fault == Some(Fault::Moving);
        if matches!(fault, Some(Fault::Refusing | Fault::Moving)) {
            state.close();
        } else if state.sockets.is_none() {
            let tcp = TcpListener::bind((ip, self.port))?;
            let udp = (self.port == PORT).then(|| UdpSocket::bind((ip, PORT))).transpose()?;
            state.sockets = Some((tcp.try_clone()?, udp.as_ref().map(UdpSocket::try_clone).transpose()?));
            let (streams, datagrams) = (self.shared.clone(), self.shared.clone());
            thread::spawn(move || streams.accept(&tcp));
            thread::spawn(move || udp.map(|udp| datagrams.relay(&udp)));
        }
        Ok(())
    }

    pub fn has_fault(&self) -> bool {
        self.shared.lock().fault.is_some()
    }

    pub fn cut_connections(&self) {
        self.shared.lock().cut_connections();
    }

    /// Checks that the server has got something since the last change.
    pub fn was_used(&self) -> Result<()> {
        ensure!(self.shared.lock().was_used, "no request has arrived");
        Ok(())
    }
}

impl State {
    fn close(&mut self) {
        if let Some((tcp, udp)) = self.sockets.take() {
            // That wakes their threads.
            for socket in udp.iter().map(SockRef::from).chain([SockRef::from(&tcp)]) {
                let _ = socket.shutdown(Shutdown::Both);
            }
        }
        self.cut_connections();
    }

    fn cut_connections(&mut self) {
        self.connections
            .drain(..)
            .for_each(|it| _ = it.shutdown(Shutdown::Both));
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("no relay has panicked")
    }

    /// Whether to pass on what has just arrived.
    fn admit(&self) -> bool {
        let fault = self.lock().fault;
        match fault {
            None => self.lock().was_used = true,
            Some(Fault::Slow) => thread::sleep(DELAY),
            Some(_) => return false,
        }
        true
    }

    fn accept(&self, listener: &TcpListener) -> Result<()> {
        loop {
            let (node, server) = (listener.accept()?.0, TcpStream::connect(self.server)?);
            let (this, mut from, mut to) = (self.clone(), server.try_clone()?, node.try_clone()?);
            let mut state = self.lock();
            state.connections.retain(|it| it.peer_addr().is_ok());
            state.connections.push(node.try_clone()?);
            thread::spawn(move || (this.forward(&node, &server), server.shutdown(Shutdown::Both)));
            thread::spawn(move || (io::copy(&mut from, &mut to), to.shutdown(Shutdown::Both)));
        }
    }

    /// A connection that hangs stays so after the repair.
    fn forward(&self, mut node: &TcpStream, mut server: &TcpStream) -> Result<()> {
        let (mut buffer, mut is_alive) = (vec![0; 1 << 20], true);
        while let length @ 1.. = node.read(&mut buffer)? {
            is_alive = is_alive && self.admit();
            if is_alive {
                server.write_all(&buffer[..length])?;
            }
        }
        Ok(())
    }

    fn relay(&self, socket: &UdpSocket) -> Result<()> {
        let mut buffer = [0; 4_096];
        while socket.peek(&mut buffer)? > 0 {
            let (length, node) = socket.recv_from(&mut buffer)?;
            let (this, socket) = (self.clone(), socket.try_clone()?);
            thread::spawn(move || {
                ensure!(this.admit());
                let onward = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
                onward.set_read_timeout(Some(limits::SILENCE))?;
                onward.send_to(&buffer[..length], this.server)?;
                let length = onward.recv(&mut buffer)?;
                Ok(socket.send_to(&buffer[..length], node)?)
            });
        }
        Ok(())
    }
}
