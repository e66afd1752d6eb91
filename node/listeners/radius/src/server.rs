//! Starts and stops the server: its sockets, one receive loop per socket, and their shared state.

use std::net::SocketAddr;
use std::num::NonZeroUsize;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::thread::available_parallelism;

use quorate_app::{Backlog, Drain};
use quorate_core::Cidr;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, sleep, timeout};

use crate::accounting::{AccountingPort, RadiusAccounting};
use crate::crowd::Pace;
use crate::eap::Eap;
use crate::intake::Intake;
use crate::limits::{IN_FLIGHT_MAX, RECEIVE_BUFFER_BYTES, RECEIVE_ERROR_PAUSE, REPLY_WITHIN, SOCKETS_MAX};
use crate::metrics::Metrics;
use crate::port::Logins;
use crate::proxy::Proxy;
use crate::radsec::RadSec;
use crate::recent::RecentDrops;
use crate::sink::ReplySink;
use crate::socket::{self, Batch, BindError, RadiusSocket};

/// Configuration of the RADIUS server.
#[derive(Clone)]
pub struct Config {
    /// Addresses to listen on. `[::]:1812` serves IPv6 and IPv4; port 0 picks a free port.
    pub listen: Vec<SocketAddr>,
    /// Sockets per address, at least 1.
    pub sockets: usize,
    /// Receive buffer requested for each socket; the size granted is logged and exported as a metric.
    pub receive_buffer_bytes: usize,
    /// Logins processed at once, at least 1; more are dropped and counted as `queue_full`.
    pub in_flight_max: usize,
    /// Where requests without a reply are noted.
    pub drops: Arc<RecentDrops>,
    /// Balancers that begin every datagram with a header of the PROXY protocol.
    pub proxies: Vec<Cidr>,
    pub drain: Arc<Drain>,
    /// Without this, Accounting-Requests are dropped.
    pub accounting: Option<Arc<RadiusAccounting>>,
    /// Further addresses, for accounting alone.
    pub accounting_listen: Vec<SocketAddr>,
    /// Without this, RadSec is not served.
    pub radsec: Option<Arc<RadSec>>,
    /// Without this, no request is proxied by realm.
    pub realm_proxy: Option<Arc<Proxy>>,
}

impl Config {
    /// Listens on these addresses, with the defaults of [`crate::limits`] for everything else.
    pub fn listening_on(listen: Vec<SocketAddr>) -> Self {
        Self {
            listen,
            sockets: available_parallelism().map_or(1, NonZeroUsize::get).min(SOCKETS_MAX),
            receive_buffer_bytes: RECEIVE_BUFFER_BYTES,
            in_flight_max: IN_FLIGHT_MAX,
            drops: Arc::default(),
            proxies: Vec::new(),
            drain: Arc::default(),
            accounting: None,
            accounting_listen: Vec::new(),
            radsec: None,
            realm_proxy: None,
        }
    }
}

/// A running RADIUS server.
pub struct RadiusServer {
    addresses: Vec<SocketAddr>,
    stop: watch::Sender<bool>,
    loops: Vec<JoinHandle<()>>,
    idle: JoinHandle<()>,
    eap: Option<Arc<Eap>>,
}

impl RadiusServer {
    /// Binds all addresses and starts serving on the current runtime.
    ///
    /// # Errors
    /// [`BindError`] for the first address that cannot be bound; nothing is served then.
    pub async fn start<L: Logins>(config: Config, logins: L, metrics: Metrics) -> Result<Self, BindError> {
        let mut sockets = Vec::new();
        let mut addresses = Vec::new();
        for &address in &config.listen {
            let opened = socket::open(address, config.sockets.max(1), config.receive_buffer_bytes)?;
            let bound = opened
                .first()
                .and_then(|socket| socket.local_addr().ok())
                .unwrap_or(address);
            report(bound, &opened, config.receive_buffer_bytes, &metrics);
            addresses.push(bound);
            sockets.extend(opened.into_iter().map(|it| (it.clone(), it as Arc<dyn ReplySink>)));
        }
        for &address in &config.accounting_listen {
            for socket in socket::open(address, 1, config.receive_buffer_bytes)? {
                sockets.push((socket.clone(), Arc::new(AccountingPort(socket))));
            }
            tracing::info!(%address, "serving RADIUS accounting");
        }
        let radsec = config.radsec.clone();
        let intake = Arc::new(Intake::new(logins, metrics, config));
        let (stop, stopped) = watch::channel(false);
        if let Some(radsec) = radsec {
            radsec.start(&intake, &stopped);
        }
        let eap = intake.logins.eap();
        if let Some(eap) = eap.clone() {
            let (drain, mut stopped) = (Arc::clone(&intake.drain), stopped.clone());
            tokio::spawn(async move {
                tokio::select! {
                    () = eap.delay_drains(&drain) => {}
                    _ = stopped.changed() => {}
                }
            });
        }
        let serve = |(socket, sink)| tokio::spawn(serve(socket, sink, Arc::clone(&intake), stopped.clone()));
        let loops: Vec<_> = sockets.into_iter().map(serve).collect();
        let idle = tokio::spawn(async move {
            let mut stopped = stopped;
            // An error means that the server was dropped, and nobody waits for this task.
            if stopped.wait_for(|stop| *stop).await.is_ok() {
                intake.idle().await;
            }
        });
        Ok(Self {
            addresses,
            stop,
            loops,
            idle,
            eap,
        })
    }

    /// The addresses served, in the order of the configuration, with the actual ports.
    pub fn addresses(&self) -> &[SocketAddr] {
        &self.addresses
    }

    /// Stops receiving, then waits until every login in progress is answered: at most [`crate::limits::REPLY_WITHIN`].
    /// A login that still waits for its user's phone then goes on at the node that the NAS asks next.
    /// Before that, EAP conversations get [`crate::limits::EAP_STOP`] to finish.
    pub async fn stop(self) {
        if let Some(eap) = &self.eap {
            eap.close().await;
        }
        self.stop.send_replace(true);
        for receiving in self.loops {
            // A loop that panicked has ended too.
            let _ = receiving.await;
        }
        let _ = timeout(REPLY_WITHIN, self.idle).await;
    }
}

/// The receive loop of one socket. Ends when the server is stopped or dropped.
async fn serve<L: Logins>(
    socket: Arc<RadiusSocket>,
    sink: Arc<dyn ReplySink>,
    intake: Arc<Intake<L>>,
    mut stop: watch::Receiver<bool>,
) {
    // Accounting has limits of its own.
    let backlog = || match sink.takes_logins() {
        true => intake.logins.backlog(),
        false => Backlog::Short,
    };
    let (mut batch, mut pace) = (Batch::new(), Pace::default());
    loop {
        let asked = Instant::now();
        let received = tokio::select! {
            biased;
            _ = stop.wait_for(|stop| *stop) => return,
            received = socket.receive(&mut batch) => received,
        };
        if let Err(error) = received {
            tracing::error!(%error, "cannot receive RADIUS packets; retrying");
            sleep(RECEIVE_ERROR_PAUSE).await;
            continue;
        }
        pace.note_arrival(asked);
        for (datagram, peer) in batch.datagrams() {
            // A panic costs this datagram its answer, and not the socket its loop. The panic hook reports it.
            let _ = catch_unwind(AssertUnwindSafe(|| intake.take(datagram, peer, &sink, &mut pace)));
        }
        pace.after_batch(batch.datagrams().count(), backlog).await;
    }
}

fn report(address: SocketAddr, sockets: &[Arc<RadiusSocket>], asked_bytes: usize, metrics: &Metrics) {
    let granted_bytes = sockets
        .first()
        .and_then(|socket| socket.receive_buffer_bytes().ok())
        .unwrap_or_default();
    metrics
        .receive_buffer
        .set(i64::try_from(granted_bytes).unwrap_or(i64::MAX));
    tracing::info!(%address, sockets = sockets.len(), receive_buffer_bytes = granted_bytes, "serving RADIUS");
    if granted_bytes < asked_bytes {
        tracing::warn!(
            "the kernel granted a receive buffer of only {granted_bytes} of {asked_bytes} bytes; bursts may be lost; \
             raise the limit with `sysctl net.core.rmem_max={asked_bytes}`"
        );
    }
}
