//! Keeps the connection to one member open, and probes it.
//!
//! Probes go out at a fixed interval, whether the earlier ones were answered or not. So they measure a round trip of
//! any length, and a longer round trip makes no gap between the answers.

use std::sync::{Arc, OnceLock};
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};

use super::callers;
use super::path::Path;
use super::peers::exchange;
use super::probe::ProbeResult;
use super::wire::{Request, Response};
use crate::ports::{Link, Network};
use crate::{absence, limits, previous_cluster};

pub struct Dialer {
    pub network: Arc<dyn Network>,
    pub peer: u64,
    pub name: String,
    pub address: String,
    pub path: Arc<Path>,
    /// Set if the peer says that this node has to stop.
    pub farewell: Arc<OnceLock<String>>,
}

impl Dialer {
    /// Connects, probes until the connection breaks, and starts again.
    pub async fn run(self) {
        let mut was_refused = false;
        let mut problem = String::new();
        loop {
            match self.network.connect(self.peer, &self.address).await {
                Ok(link) => {
                    tracing::debug!(peer = self.peer, "connected");
                    problem.clear();
                    self.path.note_connection(Some(link.id()));
                    let reason = self.probe_until_closed(&link).await;
                    self.path.note_connection(None);
                    tracing::debug!(peer = self.peer, %reason, "disconnected");
                    // Believed only here, where the peer has shown its certificate.
                    if reason.contains(absence::REMOVED) {
                        self.farewell
                            .get_or_init(|| match reason.contains(previous_cluster::RECOVERED) {
                                true => previous_cluster::farewell(&self.name),
                                false => absence::FAREWELL.to_owned(),
                            });
                        return;
                    }
                    if reason.contains(absence::STRANGER) {
                        if !std::mem::replace(&mut was_refused, true) {
                            tracing::warn!(peer = self.peer, "a peer refuses this node, as it does a removed one");
                        }
                        sleep(Duration::from_millis(limits::REFUSED_PAUSE_MS)).await;
                    }
                }
                Err(error) => {
                    // Logged once per problem: a dead peer must not fill the log.
                    if error != problem {
                        tracing::info!(peer = self.peer, address = %self.address, %error, "cannot connect");
                        problem = error;
                    }
                }
            }
            sleep(Duration::from_millis(limits::RECONNECT_MS)).await;
        }
    }

    async fn probe_until_closed(&self, link: &Arc<dyn Link>) -> String {
        let mut ticks = interval(Duration::from_millis(limits::PROBE_MS));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut probes = FuturesUnordered::new();
        let mut last: Option<Instant> = None;
        loop {
            tokio::select! {
                biased;
                reason = link.closed() => return reason,
                Some(()) = probes.next() => {}
                tick = ticks.tick() => {
                    // The interval changes with the membership, so it is read at each tick.
                    let interval = self.path.heard().probe_interval();
                    if last.is_none_or(|last| tick >= last + interval) {
                        last = Some(tick);
                        probes.push(self.probe(link));
                    }
                }
            }
        }
    }

    async fn probe(&self, link: &Arc<dyn Link>) {
        let asked = Instant::now();
        let patience = Duration::from_millis(limits::PROBE_TIMEOUT_MS);
        match timeout(patience, exchange(&**link, &Request::Probe, &mut [])).await {
            Ok(Ok((Response::Probe(answer), introduction))) => {
                self.path
                    .note_direct(link, ProbeResult::new(asked, answer, introduction));
            }
            Ok(Ok((Response::Cloned, _))) => _ = self.farewell.get_or_init(|| callers::farewell(&self.name)),
            _ => {}
        }
    }
}
