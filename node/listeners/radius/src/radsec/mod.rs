//! The RadSec listener: RADIUS over TLS (RFC 6614).
//!
//! The source address selects the TLS profile, and the name in the verified certificate selects the client
//! (`trust.rs`). The packets then take the same path as those that arrive over UDP (`connection.rs`).
//!
//! The port is opened when the first RadSec client exists. A port that is taken never stops the node, because the
//! default address also applies to nodes that were configured before RadSec was supported.
//!
//! Caveat: TLS sessions are not resumed, so that every connection has its certificate verified.

mod connection;
mod trust;

use std::net::SocketAddr;
use std::sync::Arc;

use quorate_app::places::Places;
use quorate_app::{Replica, TlsProfiles};
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::time::sleep;

use self::connection::Connection;
use self::trust::Refusal;
use crate::intake::Intake;
use crate::limits::{RADSEC_BIND_INTERVAL, RADSEC_CONNECTIONS, RADSEC_CONNECTIONS_PER_ADDRESS, RECEIVE_ERROR_PAUSE};
use crate::port::Logins;
use crate::socket::Peer;

/// Where RadSec is served, and what it needs from the rest of the node.
pub struct RadSec {
    /// TCP addresses.
    pub listen: Vec<SocketAddr>,
    pub replica: Arc<dyn Replica>,
    pub profiles: TlsProfiles,
}

impl RadSec {
    /// Serves all addresses until the server is stopped or dropped.
    pub(crate) fn start<L: Logins>(self: &Arc<Self>, intake: &Arc<Intake<L>>, stop: &watch::Receiver<bool>) {
        for &address in &self.listen {
            let serve = Arc::clone(self).serve(address, Arc::clone(intake), stop.clone());
            let mut stop = stop.clone();
            tokio::spawn(async move {
                tokio::select! {
                    () = serve => {}
                    _ = stop.wait_for(|stop| *stop) => {}
                }
            });
        }
    }

    async fn serve<L: Logins>(
        self: Arc<Self>,
        address: SocketAddr,
        intake: Arc<Intake<L>>,
        stop: watch::Receiver<bool>,
    ) {
        let listener = self.bind(address).await;
        tracing::info!(%address, "serving RadSec");
        let places = Places::new("RadSec", RADSEC_CONNECTIONS, RADSEC_CONNECTIONS_PER_ADDRESS, 0);
        loop {
            let (stream, peer) = match listener.accept().await {
                Ok((stream, from)) => (stream, Peer::connected(from)),
                Err(error) => {
                    tracing::error!(%error, "cannot accept RadSec connections; retrying");
                    sleep(RECEIVE_ERROR_PAUSE).await;
                    continue;
                }
            };
            let connection = Connection {
                radsec: Arc::clone(&self),
                intake: Arc::clone(&intake),
                places: Arc::clone(&places),
                peer,
            };
            match connection.admit() {
                Ok(place) => drop(tokio::spawn(connection.serve(stream, place, stop.clone()))),
                Err(Refusal(reason, why)) => intake.discard_with(reason, &peer, &why),
            }
        }
    }

    /// Waits until the port is needed and free.
    async fn bind(&self, address: SocketAddr) -> TcpListener {
        while !self.has_clients() {
            sleep(RADSEC_BIND_INTERVAL).await;
        }
        let mut is_logged = false;
        loop {
            match quorate_sockets::bind_tcp(address) {
                Ok(listener) => return listener,
                Err(_) if is_logged => {}
                Err(error) => tracing::error!(%address, %error, "cannot serve RadSec; check radius.radsec_listen"),
            }
            is_logged = true;
            sleep(RADSEC_BIND_INTERVAL).await;
        }
    }

    fn has_clients(&self) -> bool {
        let state = self.replica.state();
        state.tls_profiles().next().is_some() && state.clients().any(|client| client.radius().radsec.is_some())
    }
}
