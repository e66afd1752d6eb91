//! The Prometheus metrics of EAP conversations. Their logins are counted with all others.

use prometheus::{Error, IntCounter, IntGauge, Registry};

use crate::metrics::Registrar;

pub(super) struct EapMetrics {
    pub conversations: IntGauge,
    pub bytes: IntGauge,
    pub started: IntCounter,
    pub resumed: IntCounter,
    pub expired: IntCounter,
    pub evicted: IntCounter,
    pub forwarded: IntCounter,
}

impl EapMetrics {
    pub(super) fn register(registry: &Registry) -> Result<Self, Error> {
        let registrar = Registrar(registry);
        let gauge = |name, help| registrar.register(IntGauge::new(name, help));
        let counter = |name, help| registrar.register(IntCounter::new(name, help));
        Ok(Self {
            conversations: gauge(
                "quorate_eap_conversations",
                "EAP conversations in memory, including those that have just ended.",
            )?,
            bytes: gauge(
                "quorate_eap_conversations_bytes",
                "Estimated memory of the EAP conversations.",
            )?,
            started: counter("quorate_eap_started_total", "EAP conversations started on this node.")?,
            resumed: counter(
                "quorate_eap_resumed_total",
                "EAP logins accepted with a resumed TLS session.",
            )?,
            expired: counter(
                "quorate_eap_expired_total",
                "EAP conversations that the supplicant did not finish.",
            )?,
            evicted: counter(
                "quorate_eap_evicted_total",
                "Unfinished EAP conversations removed to make room.",
            )?,
            forwarded: counter(
                "quorate_eap_forwarded_total",
                "Requests sent to the nodes that own EAP conversations.",
            )?,
        })
    }
}
