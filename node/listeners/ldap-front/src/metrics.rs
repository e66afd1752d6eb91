//! The front end's Prometheus metrics.

use prometheus::{IntCounterVec, IntGauge, Opts, Registry};

/// The metrics, registered once per process.
pub struct Metrics {
    pub(crate) connections: IntGauge,
    pub(crate) requests: IntCounterVec,
    dropped: IntCounterVec,
}

impl Metrics {
    /// # Errors
    /// The registry already has them.
    pub fn register(registry: &Registry) -> Result<Self, prometheus::Error> {
        let requests = Opts::new(
            "quorate_ldap_requests_total",
            "LDAP requests, by operation and result code.",
        );
        let dropped = Opts::new(
            "quorate_ldap_connections_dropped_total",
            "LDAP connections that this node closed, by reason.",
        );
        let metrics = Self {
            connections: IntGauge::new("quorate_ldap_connections", "Open LDAP connections.")?,
            requests: IntCounterVec::new(requests, &["operation", "code"])?,
            dropped: IntCounterVec::new(dropped, &["reason"])?,
        };
        registry.register(Box::new(metrics.connections.clone()))?;
        registry.register(Box::new(metrics.requests.clone()))?;
        registry.register(Box::new(metrics.dropped.clone()))?;
        Ok(metrics)
    }

    pub(crate) fn dropped(&self, reason: Dropped) {
        self.dropped.with_label_values(&[reason.into_str()]).inc();
    }
}

/// Why this node closes a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub(crate) enum Dropped {
    /// No enabled LDAP client has the source address.
    UnknownClient,
    TooMany,
    Tls,
    Malformed,
    Idle,
    /// The application does not read its responses.
    SendFailed,
    /// The bind is no longer valid.
    Revoked,
    /// This node has lost its route to the directory since the bind, or the peer that holds the bind has ended it.
    Detour,
}
