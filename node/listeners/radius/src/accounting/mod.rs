//! Accounting-Requests (RFC 2866). A request is answered once its report is committed, and never otherwise, so that the
//! device sends it again.

mod disconnect;
mod report;

use std::collections::VecDeque;
use std::io;
use std::sync::Arc;

use parking_lot::Mutex;
use prometheus::{IntCounterVec, Opts, Registry};
use quorate_app::{Accounting, ClientSecrets, fingerprint};
use quorate_core::Fingerprint;
use quorate_core::limits::LATE_REPORT_MS;
use quorate_radius::{Packet, ReplyTo};

pub(crate) use self::report::name_without_code;
pub use self::report::read_report;
use crate::clients::Sender;
use crate::drops::DropReason;
use crate::intake::Intake;
use crate::limits::RESTARTS_REMEMBERED;
use crate::port::Logins;
use crate::sink::ReplySink;
use crate::socket::Peer;

/// Takes the devices' reports, and sends them Disconnect-Requests.
pub struct RadiusAccounting {
    accounting: Arc<Accounting>,
    secrets: Arc<ClientSecrets>,
    /// The latest Accounting-On and Accounting-Off packets, each with the time of its first copy.
    restarts: Mutex<VecDeque<(Fingerprint, u64)>>,
    reports: IntCounterVec,
    disconnects: IntCounterVec,
}

impl RadiusAccounting {
    /// # Errors
    /// The registry already has its metrics.
    pub fn new(
        accounting: Arc<Accounting>,
        secrets: Arc<ClientSecrets>,
        registry: &Registry,
    ) -> prometheus::Result<Self> {
        let by_result = |name: &str, help: &str| {
            let counters = IntCounterVec::new(Opts::new(name, help), &["result"])?;
            registry.register(Box::new(counters.clone())).map(|()| counters)
        };
        Ok(Self {
            accounting,
            secrets,
            restarts: Mutex::default(),
            reports: by_result(
                "quorate_radius_accounting_total",
                "Authentic Accounting-Requests, by result.",
            )?,
            disconnects: by_result("quorate_radius_disconnects_total", "Disconnect-Requests, by result.")?,
        })
    }

    /// A copy of a restart must not end the sessions that have started since the original.
    fn time_of_restart(&self, packet: Fingerprint, at_ms: u64) -> u64 {
        let mut restarts = self.restarts.lock();
        let original = restarts
            .iter()
            .find(|(seen, first_ms)| *seen == packet && at_ms < first_ms + LATE_REPORT_MS);
        if let Some((_, first_ms)) = original {
            return *first_ms;
        }
        restarts.push_front((packet, at_ms));
        restarts.truncate(RESTARTS_REMEMBERED);
        at_ms
    }
}

impl<L: Logins> Intake<L> {
    pub(crate) fn account(
        self: &Arc<Self>,
        packet: &Packet<'_>,
        sender: &Sender,
        peer: Peer,
        sink: &Arc<dyn ReplySink>,
    ) {
        let Some(service) = &self.accounting else {
            return self.discard(DropReason::UnsupportedCode, &peer);
        };
        if !sender.client.enabled {
            return self.discard_with(DropReason::NotServing, &peer, &"the client is disabled");
        }
        let response = match ReplyTo::of(packet).accounting_response(sender.secret()) {
            Ok(response) => response,
            Err(why) => return self.discard_with(DropReason::ReplyTooLong, &peer, &why),
        };
        let (accounting, client, source) = (&service.accounting, sender.client.id, peer.address().ip());
        let seal = |session, name: &[u8]| accounting.seal_name(session, name);
        // Devices would repeat a request that is of no use here, or mark this node as dead, so it is answered too.
        let Some(mut report) = read_report(&accounting.state(), packet, client, source, accounting.now_ms(), seal)
        else {
            service.reports.with_label_values(&["ignored"]).inc();
            return self.acknowledge(&response, &peer, &**sink);
        };
        if report.status.is_restart() {
            report.at_ms = service.time_of_restart(fingerprint(client, packet.bytes()), report.at_ms);
        }
        let (intake, sink, reports) = (Arc::downgrade(self), Arc::clone(sink), service.reports.clone());
        accounting.record(client, report, move |is_committed| {
            reports
                .with_label_values(&[if is_committed { "recorded" } else { "dropped" }])
                .inc();
            match intake.upgrade() {
                Some(intake) if is_committed => intake.acknowledge(&response, &peer, &*sink),
                Some(intake) => {
                    intake.discard_with(DropReason::NotServing, &peer, &"accounting cannot be recorded now")
                }
                None => {}
            }
        });
    }

    /// On a port for accounting, Status-Server gets an Accounting-Response (RFC 5997 §3).
    pub(crate) fn accounting_status(&self, packet: &Packet<'_>, sender: &Sender, peer: &Peer, sink: &dyn ReplySink) {
        match ReplyTo::of(packet).accounting_response(sender.secret()) {
            Ok(response) => self.acknowledge(&response, peer, sink),
            Err(why) => self.discard_with(DropReason::ReplyTooLong, peer, &why),
        }
    }

    fn acknowledge(&self, response: &[u8], peer: &Peer, sink: &dyn ReplySink) {
        if let Err(why) = sink.send(response, peer) {
            self.discard_with(DropReason::SendFailed, peer, &why);
        }
    }
}

/// A socket for accounting alone. Firewall rules that protect the port for logins may not cover it.
pub(crate) struct AccountingPort(pub Arc<dyn ReplySink>);

impl ReplySink for AccountingPort {
    fn send(&self, packet: &[u8], peer: &Peer) -> io::Result<()> {
        self.0.send(packet, peer)
    }

    fn takes_logins(&self) -> bool {
        false
    }
}
