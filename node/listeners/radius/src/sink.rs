//! Where replies go. The code that answers a request knows nothing else about the transport.

use std::io;

use crate::socket::Peer;

/// The way back to the senders of requests.
pub(crate) trait ReplySink: Send + Sync {
    /// Sends one packet without waiting. A packet that the transport cannot take at once is lost, as it could be in the
    /// network, and the NAS retransmits its request.
    fn send(&self, packet: &[u8], peer: &Peer) -> io::Result<()>;

    /// Whether Access-Requests are served on this way.
    fn takes_logins(&self) -> bool {
        true
    }
}
