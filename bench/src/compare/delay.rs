//! Delays TCP connections, as [`cluster_tests::relay`] delays datagrams.

use std::io::{self, Read, Write};
use std::net::{Ipv4Addr, Shutdown, SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, Mutex, mpsc};
use std::thread;
use std::time::{Duration, Instant};

/// Chunks in transit in one direction of a connection: far more than a round trip holds.
const IN_TRANSIT: usize = 65_536;

/// The delay in each direction, for any number of connections.
#[derive(Clone, Default)]
pub struct Delay(Arc<Mutex<Duration>>);

impl Delay {
    pub fn set_round_trip(&self, round_trip: Duration) {
        *self.0.lock().expect("invariant: no holder panics") = round_trip / 2;
    }

    /// Returns an address that leads to `server`, until the process ends.
    pub fn front(&self, server: SocketAddr) -> io::Result<SocketAddr> {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
        let (address, delay) = (listener.local_addr()?, self.clone());
        thread::spawn(move || {
            for client in listener.incoming().flatten() {
                // The server may have been killed. The client then sees its connection end.
                let _ = TcpStream::connect(server).and_then(|server| {
                    delay.pass(client.try_clone()?, server.try_clone()?)?;
                    delay.pass(server, client)
                });
            }
        });
        Ok(address)
    }

    fn pass(&self, mut from: TcpStream, mut to: TcpStream) -> io::Result<()> {
        to.set_nodelay(true)?;
        let (queue, in_transit) = mpsc::sync_channel::<(Instant, Vec<u8>)>(IN_TRANSIT);
        let delay = self.0.clone();
        thread::spawn(move || {
            let mut buffer = vec![0; 1 << 16];
            while let Ok(length @ 1..) = from.read(&mut buffer) {
                let due = Instant::now() + *delay.lock().expect("invariant: no holder panics");
                if queue.send((due, buffer[..length].to_vec())).is_err() {
                    return;
                }
            }
        });
        thread::spawn(move || {
            let _ = in_transit.into_iter().try_for_each(|(due, chunk)| {
                thread::sleep(due.saturating_duration_since(Instant::now()));
                to.write_all(&chunk)
            });
            to.shutdown(Shutdown::Both)
        });
        Ok(())
    }
}
