//! The listeners, which limit who can connect, how many, and for how long. Only TLS serves pages.
//!
//! They work alike: accept a connection, check the limits, determine the peer, and serve HTTP/1.1 in a separate task.
//! When stopping, they accept no more connections and give pending requests some time to finish.

mod connection;
mod entrance;
mod proxies;
mod tls;
mod unix;

use std::io;

pub use entrance::Entrance;
pub use proxies::Proxies;
pub use quorate_app::places::Caller;
pub use tls::{bind_tls, changing_tls_config, tls_config};
pub use unix::UnixSocket;
pub(crate) use unix::serve as unix;

/// Tells a listener to stop: it becomes `true`, or its sender is dropped.
pub type Stop = tokio::sync::watch::Receiver<bool>;

/// Why a listener cannot be opened, with the remedy.
#[derive(Debug, thiserror::Error)]
pub enum ListenError {
    #[error(
        "{place} is in use by another process: \
         stop that process, or choose another address or path in the configuration"
    )]
    InUse { place: String },
    #[error(
        "no permission to listen on {place}: \
         ports below 1024 need CAP_NET_BIND_SERVICE, and a Unix socket needs a directory that this user can write to"
    )]
    NotPermitted { place: String },
    #[error("{place} is not an address of this machine: choose one of its addresses, or [::] for all")]
    NotHere { place: String },
    #[error("cannot listen on {place}")]
    Other {
        place: String,
        #[source]
        source: io::Error,
    },
    #[error("the certificate or key of the HTTPS listener cannot be used")]
    Certificate(#[source] rustls::Error),
}

impl ListenError {
    fn new(place: impl ToString, source: io::Error) -> Self {
        let place = place.to_string();
        match source.kind() {
            io::ErrorKind::AddrInUse => Self::InUse { place },
            io::ErrorKind::PermissionDenied => Self::NotPermitted { place },
            io::ErrorKind::AddrNotAvailable => Self::NotHere { place },
            _ => Self::Other { place, source },
        }
    }
}

/// Waits for the signal to stop.
async fn stopped(stop: &mut Stop) {
    // An error means that the sender is gone, so no signal could ever come.
    let _ = stop.wait_for(|stop| *stop).await;
}
