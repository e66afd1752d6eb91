//! Runs the tasks of a tunnel's QUIC endpoint, so that they can be ended at once.
//!
//! A closed connection stays for three probe timeouts (RFC 9000, section 10.2), and its peer can stretch them to almost
//! a minute. A stranger could pile up endpoints that way.

use std::future::Future;
use std::io;
use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::time::Instant;

use quinn::{AsyncTimer, AsyncUdpSocket, Runtime, TokioRuntime};
use tokio::task::AbortHandle;

#[derive(Debug, Default)]
pub struct Tasks {
    /// The first task is the endpoint's own. Those of its connections end when it does.
    endpoint: OnceLock<AbortHandle>,
}

impl Tasks {
    pub fn end(&self) {
        if let Some(endpoint) = self.endpoint.get() {
            endpoint.abort();
        }
    }
}

impl Runtime for Tasks {
    fn spawn(&self, future: Pin<Box<dyn Future<Output = ()> + Send>>) {
        let _ = self.endpoint.set(tokio::spawn(future).abort_handle());
    }

    fn new_timer(&self, at: Instant) -> Pin<Box<dyn AsyncTimer>> {
        TokioRuntime.new_timer(at)
    }

    fn wrap_udp_socket(&self, socket: std::net::UdpSocket) -> io::Result<Arc<dyn AsyncUdpSocket>> {
        TokioRuntime.wrap_udp_socket(socket)
    }
}
