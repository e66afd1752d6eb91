//! Keeps the connection to one member open, and probes it.
//!
//! Probes go out at a fixed interval, whether the earlier ones were answered or not. So they measure a round trip of
//! any length, and a longer round trip makes no gap between the answers. A connection on which they keep failing is
//! replaced, and so is one whose [pace](super::pace) has changed.
//!
//! Beside a tunnel, UDP is tried from time to time. The link returns to it without a gap once it has worked for a while.

use std::future::pending;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use quorate_pacing::Backoff;
use tokio::time::{Instant, MissedTickBehavior, interval, sleep, timeout};

use super::callers;
use super::fallback::Fallback;
use super::path::Path;
use super::peers::exchange;
use super::probe::ProbeResult;
use super::wire::{Request, Response};
use crate::ports::{Link, Network, Pace, Route};
use crate::{absence, limits, previous_cluster};

const RECONNECT: Duration = Duration::from_millis(limits::RECONNECT_MS);

/// Makes a probe fill a packet.
const PADDING: &[u8] = &[0; 2 * limits::LARGE_REQUEST_BYTES];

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
        let mut pause = RECONNECT;
        let mut fallback = Fallback::default();
        loop {
            let pace = self.path.heard().pace();
            match self.connect(pace, &fallback).await {
                Ok(link) => {
                    pause = RECONNECT;
                    tracing::debug!(peer = self.peer, "connected");
                    problem.clear();
                    self.path.note_connection(Some(&*link));
                    let reason = self.keep(link, pace, &mut fallback).await;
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
                    self.path.heard().note_failure();
                    fallback.note_failure();
                    // Logged once per problem: a dead peer must not fill the log.
                    if error != problem {
                        tracing::info!(peer = self.peer, address = %self.address, %error, "cannot connect");
                        problem = error;
                    }
                }
            }
            self.wait(pause).await;
            pause = Backoff::new(RECONNECT, pace.longest_reconnect_pause()).after(pause);
        }
    }

    async fn connect(&self, pace: Pace, fallback: &Fallback) -> Result<Arc<dyn Link>, String> {
        let route = if self.address.is_empty() {
            let seat = self.path.heard().seat();
            Route::Back(seat.ok_or("it only dials out, and has not called")?)
        } else {
            fallback.route()
        };
        let link = self.network.connect(self.peer, &self.address, pace, route).await;
        link.inspect_err(|_| self.path.heard().note_silence(route))
    }

    /// Uses a connection, and its successor over UDP if it is a tunnel. Returns why the last of them has ended.
    async fn keep(&self, link: Arc<dyn Link>, pace: Pace, fallback: &mut Fallback) -> String {
        if link.route() != Route::Tcp {
            return self.probe_until_closed(&link, pace, fallback).await;
        }
        if self.network.has_udp() && !fallback.was_tunnel {
            tracing::info!(peer = self.peer, "UDP does not get through; using TCP");
        }
        let steady_time = fallback.steady_time();
        let udp = tokio::select! {
            biased;
            reason = self.probe_until_closed(&link, pace, fallback) => return reason,
            udp = self.wait_for_udp(pace, steady_time) => udp,
        };
        tracing::info!(peer = self.peer, "UDP works again; leaving TCP");
        fallback.note_return();
        self.path.switch_to(&udp);
        let closing = async move {
            close_when_unused(&link, Duration::from_millis(limits::MAX_PATIENCE_MS)).await;
            drop(link);
            self.path.heard().spare_connection = None;
            pending().await
        };
        tokio::select! {
            biased;
            reason = self.probe_until_closed(&udp, pace, fallback) => reason,
            never = closing => never,
        }
    }

    /// Returns a connection over UDP on which every probe has been answered for this time.
    async fn wait_for_udp(&self, pace: Pace, steady_time: Duration) -> Arc<dyn Link> {
        if !self.network.has_udp() {
            return pending().await;
        }
        let mut pause = Duration::ZERO;
        loop {
            pause = Backoff::new(limits::UDP_RETRY, limits::UDP_RETRY_MAX).after(pause);
            sleep(pause).await;
            let Ok(link) = self.network.connect(self.peer, &self.address, pace, Route::Udp).await else {
                continue;
            };
            self.path.heard().spare_connection = Some(link.id());
            if is_steady(&*link, pace, steady_time).await {
                return link;
            }
            link.close();
            self.path.heard().spare_connection = None;
        }
    }

    /// Pauses between two attempts to connect, unless the peer calls or is needed.
    async fn wait(&self, pause: Duration) {
        let until = Instant::now() + pause;
        loop {
            sleep(RECONNECT).await;
            let mut heard = self.path.heard();
            if Instant::now() >= until || heard.take_hurry() || heard.is_missed() || heard.pace() == Pace::Full {
                return;
            }
        }
    }

    async fn probe_until_closed(&self, link: &Arc<dyn Link>, pace: Pace, fallback: &mut Fallback) -> String {
        let mut ticks = interval(Duration::from_millis(limits::PROBE_MS));
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        let mut probes = FuturesUnordered::new();
        let mut last: Option<Instant> = None;
        let begun = Instant::now();
        let mut answered = begun;
        let route = link.route();
        let ended = loop {
            tokio::select! {
                biased;
                reason = link.closed() => break Some(reason),
                Some(probe) = probes.next() => match probe {
                    Probe::Answered => answered = Instant::now(),
                    // By when it was sent, so that a pause of this process does not count as failures.
                    Probe::Failed { asked } if asked >= answered + pace.failing_timeout() => {
                        tracing::warn!(peer = self.peer, "replacing a connection on which probes get no answer");
                        link.close();
                        break Some("its probes failed".to_owned());
                    }
                    Probe::Failed { .. } => self.path.heard().note_lost_probe(),
                },
                tick = ticks.tick() => {
                    // The interval changes with the membership, so it is read at each tick.
                    let mut heard = self.path.heard();
                    let has_lost_seat = matches!(route, Route::Back(_)) && heard.seat().is_none();
                    if heard.pace() != pace || has_lost_seat {
                        break None;
                    }
                    if heard.take_hurry() || last.is_none_or(|last| tick >= last + heard.probe_pause()) {
                        last = Some(tick);
                        probes.push(self.probe(link));
                    }
                }
            }
        };
        drop(probes);
        let fell_silent = answered.elapsed() >= pace.idle_timeout() * 3 / 4;
        fallback.note_end(route, answered - begun, fell_silent);
        if fell_silent {
            self.path.heard().note_silence(route);
        }
        if let Some(reason) = ended {
            return reason;
        }
        // New requests wait for the next link.
        self.path.note_connection(None);
        close_when_unused(link, Duration::from_millis(limits::PACE_CHANGE_MS)).await;
        "its role has changed".to_owned()
    }

    async fn probe(&self, link: &Arc<dyn Link>) -> Probe {
        let asked = Instant::now();
        let patience = Duration::from_millis(limits::PROBE_TIMEOUT_MS);
        // Small probes get through a line that drops large packets, and would hide that it is useless.
        let mut padding = Vec::from_iter(link.is_doubtful().then(|| Bytes::from_static(PADDING)));
        match timeout(patience, exchange(&**link, &Request::Probe, &mut padding)).await {
            Ok(Ok((Response::Probe(answer), introduction))) => {
                self.path
                    .note_direct(link, ProbeResult::new(asked, answer, introduction));
            }
            Ok(Ok((Response::Cloned, _))) => _ = self.farewell.get_or_init(|| callers::farewell(&self.name)),
            _ => return Probe::Failed { asked },
        }
        Probe::Answered
    }
}

/// Closing at once would leave the outcome of forwarded commands unknown.
async fn close_when_unused(link: &Arc<dyn Link>, patience: Duration) {
    let until = Instant::now() + patience;
    // Each request holds a reference.
    while Arc::strong_count(link) > 1 && Instant::now() < until {
        sleep(Duration::from_millis(limits::ROUTE_CHECK_MS)).await;
    }
    link.close();
}

/// Whether large probes are answered on a connection for this time.
async fn is_steady(link: &dyn Link, pace: Pace, time: Duration) -> bool {
    let (until, patience) = (Instant::now() + time, Duration::from_millis(limits::PROBE_TIMEOUT_MS));
    loop {
        let mut padding = [Bytes::from_static(PADDING)];
        let answer = timeout(patience, exchange(link, &Request::Probe, &mut padding)).await;
        if !matches!(answer, Ok(Ok((Response::Probe(_), _)))) {
            return false;
        }
        if Instant::now() >= until {
            return true;
        }
        sleep(pace.probe_interval().max(limits::UDP_TRIAL_PROBE)).await;
    }
}

enum Probe {
    Answered,
    Failed { asked: Instant },
}

#[cfg(test)]
mod tests {
    use quorate_storage::SnapshotFile;
    use tokio::sync::mpsc;

    use super::*;
    use crate::Config;
    use crate::ports::CallError;
    use crate::timers::Timers;

    #[tokio::test(start_paused = true)]
    async fn an_open_connection_that_carries_no_request_is_replaced() {
        let (events, mut seen) = mpsc::unbounded_channel();
        let dialer = Dialer {
            network: Arc::new(Stuck(events)),
            peer: 2,
            name: "n2".to_owned(),
            address: "n2:7443".to_owned(),
            path: Arc::new(Path::new(Timers::of(&Config::default()))),
            farewell: Arc::default(),
        };
        tokio::spawn(dialer.run());
        assert_eq!(seen.recv().await, Some("connected"));
        assert!(
            timeout(Pace::Full.failing_timeout(), seen.recv()).await.is_err(),
            "given up too early"
        );
        assert_eq!(
            timeout(Pace::Full.failing_timeout(), seen.recv()).await,
            Ok(Some("closed"))
        );
        assert_eq!(seen.recv().await, Some("connected"));
    }

    /// A network whose connections stay open, but have no stream left.
    struct Stuck(mpsc::UnboundedSender<&'static str>);

    #[async_trait::async_trait]
    impl Network for Stuck {
        async fn connect(&self, _: u64, _: &str, _: Pace, _: Route) -> Result<Arc<dyn Link>, String> {
            self.0.send("connected").unwrap();
            Ok(Arc::new(Self(self.0.clone())))
        }

        async fn close(&self) {}
    }

    #[async_trait::async_trait]
    impl Link for Stuck {
        async fn exchange(&self, _: Vec<Bytes>) -> Result<Bytes, CallError> {
            pending().await
        }

        async fn exchange_with_file(&self, _: Bytes, _: &SnapshotFile, _: u64) -> Result<Bytes, String> {
            pending().await
        }

        async fn closed(&self) -> String {
            pending().await
        }

        fn id(&self) -> u64 {
            1
        }

        fn close(&self) {
            self.0.send("closed").unwrap();
        }
    }
}
