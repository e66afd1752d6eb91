//! Accepts connections from the addresses of LDAP clients, within the limits.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_app::detours::Connector;
use quorate_core::ClientId;
use tokio::net::TcpListener;
use tokio::sync::watch;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::detour::ForPeers;
use crate::metrics::Dropped;
use crate::{FrontEnd, connection, limits};

/// An open port.
pub struct Listener {
    pub socket: TcpListener,
    /// Whether connections start with TLS. Otherwise they can use StartTLS.
    pub is_ldaps: bool,
}

/// A running front end. Dropping it closes all connections at once.
pub struct Server {
    stop: watch::Sender<bool>,
    listeners: JoinSet<()>,
    _for_peers: Arc<ForPeers>,
}

impl Server {
    /// Starts serving on the current runtime.
    pub fn start(front: FrontEnd, listeners: Vec<Listener>) -> Self {
        let front = Arc::new(front);
        let for_peers = Arc::new(ForPeers(front.clone()));
        front.detours.connect(Connector::LdapFront, &for_peers);
        let gate = Arc::new(Gate {
            front,
            open: Mutex::default(),
            next_log: Mutex::new(Instant::now()),
        });
        let stop = watch::Sender::new(false);
        let listeners = listeners
            .into_iter()
            .map(|it| accept(it, gate.clone(), stop.subscribe()))
            .collect();
        Self {
            stop,
            listeners,
            _for_peers: for_peers,
        }
    }

    /// Closes the ports and idle connections, and waits for the requests in progress.
    pub async fn stop(mut self) {
        self.stop.send_replace(true);
        let _ = timeout(limits::STOP, async {
            while self.listeners.join_next().await.is_some() {}
        })
        .await;
    }
}

async fn accept(listener: Listener, gate: Arc<Gate>, mut stop: watch::Receiver<bool>) {
    let Listener { socket, is_ldaps } = listener;
    let mut connections = JoinSet::new();
    loop {
        let accepted = tokio::select! {
            accepted = socket.accept() => accepted,
            Some(_) = connections.join_next() => continue,
            _ = stop.changed() => break,
        };
        let (stream, source) = match accepted {
            Ok((stream, address)) => (stream, address.ip().to_canonical()),
            Err(error) => {
                tracing::warn!(%error, "cannot accept LDAP connections");
                sleep(limits::ACCEPT_PAUSE).await;
                continue;
            }
        };
        let Ok(place) = gate.admit(source).inspect_err(|reason| gate.note(*reason, source)) else {
            continue;
        };
        let stop = stop.clone();
        connections.spawn(async move {
            if let Err(reason) = connection::serve(&place.gate.front, stream, source, is_ldaps, stop).await {
                place.gate.note(reason, source);
            }
            drop(place);
        });
    }
    drop(socket);
    while connections.join_next().await.is_some() {}
}

/// Decides who may connect, for all listeners.
struct Gate {
    front: Arc<FrontEnd>,
    open: Mutex<HashMap<ClientId, usize>>,
    next_log: Mutex<Instant>,
}

/// Counts a connection until it is dropped.
struct Place {
    gate: Arc<Gate>,
    client: ClientId,
}

impl Gate {
    fn admit(self: &Arc<Self>, source: IpAddr) -> Result<Place, Dropped> {
        let client = self.front.client_at(source).ok_or(Dropped::UnknownClient)?.id;
        let mut open = self.open.lock();
        open.retain(|_, count| *count > 0);
        let total: usize = open.values().sum();
        let own = open.entry(client).or_default();
        if total >= limits::CONNECTIONS || *own >= limits::CONNECTIONS_PER_CLIENT {
            return Err(Dropped::TooMany);
        }
        *own += 1;
        self.front.metrics.connections.inc();
        Ok(Place {
            gate: self.clone(),
            client,
        })
    }

    fn note(&self, reason: Dropped, source: IpAddr) {
        self.front.metrics.dropped(reason);
        let (mut next_log, now) = (self.next_log.lock(), Instant::now());
        if reason != Dropped::Idle && now >= *next_log {
            *next_log = now + limits::LOG_INTERVAL;
            tracing::warn!(%source, reason = reason.into_str(), "LDAP connection closed");
        }
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        self.gate.open.lock().entry(self.client).and_modify(|count| *count -= 1);
        self.gate.front.metrics.connections.dec();
    }
}
