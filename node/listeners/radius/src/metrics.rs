//! The listener's Prometheus metrics.
//!
//! Counters that change with every datagram are looked up once here and kept; only a finished login looks up its
//! labels.

use std::sync::Arc;
use std::time::Duration;

use prometheus::core::Collector;
use prometheus::{Error, HistogramOpts, HistogramVec, IntCounter, IntCounterVec, IntGauge, Opts, Registry};
use quorate_app::{Answer, Decision, Silence};
use quorate_core::{Client, Reason};
use quorate_radius::{Code, ReplyCode};
use strum::IntoEnumIterator;

use crate::drops::DropReason;
use crate::labels::ClientLabels;

/// Upper bounds of login durations, in seconds: from a one-time code alone on a fast disk to the ten seconds after
/// which nothing is sent.
const DURATION_BUCKETS: [f64; 14] = [
    0.001, 0.002, 0.004, 0.008, 0.015, 0.03, 0.06, 0.125, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0,
];

/// The listener's metrics, registered once per process.
#[derive(Clone)]
pub struct Metrics {
    /// By code: Access-Request, Status-Server, other.
    requests: Vec<IntCounter>,
    /// In the order of the variants of [`DropReason`].
    drops: Vec<IntCounter>,
    /// In the order of [`ReplyCode`].
    replies: Vec<IntCounter>,
    repeated: IntCounter,
    logins: IntCounterVec,
    /// In the order of the variants of [`Reason`].
    rejects: Vec<IntCounter>,
    /// In the order of the variants of [`Silence`].
    silences: Vec<IntCounter>,
    replayed: IntCounter,
    duration: HistogramVec,
    pub(crate) in_flight: IntGauge,
    pub(crate) in_flight_max: IntGauge,
    pub(crate) duplicates: IntGauge,
    pub(crate) receive_buffer: IntGauge,
    pub(crate) radsec_connections: IntGauge,
    pub(crate) proxied: IntCounterVec,
    pub(crate) loops: IntCounter,
    labels: Arc<ClientLabels>,
}

impl Metrics {
    /// Creates and registers the metrics.
    ///
    /// # Errors
    /// The registry already has metrics with these names: call this once per registry.
    pub fn register(registry: &Registry) -> Result<Self, Error> {
        let codes = ["access_request", "status_server", "other"];
        let replies = ["accept", "reject", "challenge"];
        let registrar = Registrar(registry);
        Ok(Self {
            requests: registrar.counters(
                (
                    "quorate_radius_requests_total",
                    "Well-formed RADIUS packets received, by code.",
                ),
                ("code", codes),
            )?,
            drops: registrar.counters(
                ("quorate_radius_drops_total", "Datagrams not answered, by reason."),
                ("reason", DropReason::iter().map(<&str>::from)),
            )?,
            replies: registrar.counters(
                ("quorate_radius_replies_total", "RADIUS replies sent, by code."),
                ("code", replies),
            )?,
            repeated: registrar.register(IntCounter::new(
                "quorate_radius_replies_repeated_total",
                "Replies sent again from the cache for a retransmitted request.",
            ))?,
            logins: registrar.register(IntCounterVec::new(
                Opts::new(
                    "quorate_logins_total",
                    "Logins processed, by result, method and client.",
                ),
                &["result", "method", "client"],
            ))?,
            rejects: registrar.counters(
                (
                    "quorate_login_rejects_total",
                    "Logins rejected, by exact reason, which the user is not told.",
                ),
                ("reason", Reason::iter().map(<&str>::from)),
            )?,
            silences: registrar.counters(
                ("quorate_login_silences_total", "Logins that got no verdict, by cause."),
                ("cause", Silence::iter().map(<&str>::from)),
            )?,
            replayed: registrar.register(IntCounter::new(
                "quorate_logins_replayed_total",
                "Logins whose verdict the cluster already had: no code was used up.",
            ))?,
            duration: registrar.register(HistogramVec::new(
                HistogramOpts::new(
                    "quorate_login_duration_seconds",
                    "Time from receiving an Access-Request to its verdict, by result.",
                )
                .buckets(DURATION_BUCKETS.to_vec()),
                &["result"],
            ))?,
            in_flight: registrar.register(IntGauge::new("quorate_radius_logins_in_flight", "Logins in progress."))?,
            in_flight_max: registrar.register(IntGauge::new(
                "quorate_radius_logins_in_flight_limit",
                "Maximum number of logins in progress; more are dropped as queue_full.",
            ))?,
            duplicates: registrar.register(IntGauge::new(
                "quorate_radius_requests_remembered",
                "Requests cached to recognise retransmissions.",
            ))?,
            receive_buffer: registrar.register(IntGauge::new(
                "quorate_radius_receive_buffer_bytes",
                "Receive buffer that the kernel granted to each socket.",
            ))?,
            radsec_connections: registrar.register(IntGauge::new(
                "quorate_radsec_connections",
                "Open connections of RadSec clients.",
            ))?,
            proxied: registrar.register(IntCounterVec::new(
                Opts::new("quorate_proxied_logins_total", "Logins proxied by realm, by result."),
                &["upstream", "result"],
            ))?,
            loops: registrar.register(IntCounter::new(
                "quorate_upstream_loops_total",
                "Requests to an upstream that came back to this cluster.",
            ))?,
            labels: Arc::default(),
        })
    }

    pub(crate) fn request(&self, code: Code) {
        let place = match code {
            Code::AccessRequest => 0,
            Code::StatusServer => 1,
            _ => 2,
        };
        self.requests[place].inc();
    }

    pub(crate) fn dropped(&self, reason: DropReason) {
        self.drops[reason as usize].inc();
    }

    pub(crate) fn replied(&self, code: ReplyCode) {
        self.replies[code as usize].inc();
    }

    pub(crate) fn repeated(&self, code: ReplyCode) {
        self.replied(code);
        self.repeated.inc();
    }

    /// Records a finished login and its duration, whether answered or not.
    pub(crate) fn judged(&self, client: &Client, answer: &Answer, took: Duration) {
        let result = result_label(&answer.decision);
        let method = answer.method.map_or("unknown", |method| method.into_str());
        let client = self.labels.label(&client.name);
        self.logins.with_label_values(&[result, method, client]).inc();
        self.duration.with_label_values(&[result]).observe(took.as_secs_f64());
        if answer.replayed {
            self.replayed.inc();
        }
        match answer.decision {
            Decision::Reject(reason) => self.rejects[reason as usize].inc(),
            Decision::Silent(silence) => self.silences[silence as usize].inc(),
            Decision::Accept(_) | Decision::Challenge { .. } => {}
        }
    }
}

fn result_label(decision: &Decision) -> &'static str {
    match decision {
        Decision::Accept(_) => "accept",
        Decision::Reject(_) => "reject",
        Decision::Challenge { .. } => "challenge",
        Decision::Silent(_) => "silent",
    }
}

pub(crate) struct Registrar<'a>(pub &'a Registry);

impl Registrar<'_> {
    pub(crate) fn register<C: Collector + Clone + 'static>(&self, metric: Result<C, Error>) -> Result<C, Error> {
        let metric = metric?;
        self.0.register(Box::new(metric.clone()))?;
        Ok(metric)
    }

    /// One counter per label value, all present from the start, in the order of the values.
    fn counters(
        &self,
        (name, help): (&str, &str),
        (label, values): (&str, impl IntoIterator<Item = &'static str>),
    ) -> Result<Vec<IntCounter>, Error> {
        let family = self.register(IntCounterVec::new(Opts::new(name, help), &[label]))?;
        Ok(values
            .into_iter()
            .map(|value| family.with_label_values(&[value]))
            .collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn labels_and_their_counters_are_in_the_same_order() {
        for (place, reason) in Reason::iter().enumerate() {
            assert_eq!(reason as usize, place, "{reason:?}");
        }
        for (place, silence) in Silence::iter().enumerate() {
            assert_eq!(silence as usize, place, "{silence:?}");
        }
        for (place, code) in [ReplyCode::Accept, ReplyCode::Reject, ReplyCode::Challenge]
            .into_iter()
            .enumerate()
        {
            assert_eq!(code as usize, place, "{code:?}");
        }
    }

    #[test]
    fn registering_twice_is_an_error_and_not_a_panic() {
        let registry = Registry::new();
        assert!(Metrics::register(&registry).is_ok());
        assert!(Metrics::register(&registry).is_err());
    }
}
