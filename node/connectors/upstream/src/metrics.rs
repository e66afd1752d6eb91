//! The Prometheus metrics of upstreams.

use std::time::Duration;

use prometheus::{Error, HistogramOpts, HistogramVec, IntCounterVec, Opts, Registry};
use quorate_radius::{Code, ReceivedReply};

use crate::SendError;

/// The metrics of all upstreams, registered once per process.
pub struct Metrics {
    requests: IntCounterVec,
    duration: HistogramVec,
}

impl Metrics {
    /// Creates and registers the metrics.
    ///
    /// # Errors
    /// The registry already has metrics with these names.
    pub fn register(registry: &Registry) -> Result<Self, Error> {
        let requests = Opts::new(
            "quorate_upstream_requests_total",
            "Requests to upstream RADIUS servers, by result.",
        );
        let requests = IntCounterVec::new(requests, &["upstream", "server", "result"])?;
        let duration = HistogramOpts::new(
            "quorate_upstream_duration_seconds",
            "Time until an upstream server replied.",
        );
        let duration = HistogramVec::new(duration, &["upstream"])?;
        registry.register(Box::new(requests.clone()))?;
        registry.register(Box::new(duration.clone()))?;
        Ok(Self { requests, duration })
    }

    pub(crate) fn record(
        &self,
        upstream: &str,
        server: &str,
        result: &Result<ReceivedReply, SendError>,
        took: Duration,
    ) {
        let label = match result.as_ref().map(|reply| reply.code) {
            Ok(Code::AccessAccept) => "accept",
            Ok(Code::AccessChallenge) => "challenge",
            Ok(_) => "reject",
            Err(error) => error.into(),
        };
        self.requests.with_label_values(&[upstream, server, label]).inc();
        if result.is_ok() {
            self.duration.with_label_values(&[upstream]).observe(took.as_secs_f64());
        }
    }
}
