//! Metrics of syslog, one series per server.

use std::sync::atomic::Ordering;

use super::Servers;
use crate::metrics::Scrape;

impl Servers {
    /// `records` is the number of audit records so far.
    pub(crate) fn collect(&self, scrape: &mut Scrape, records: u64) {
        let help = "1 while connected to this syslog server, else 0; over UDP, 1 unless the server refuses messages.";
        let connected = scrape.gauges("quorate_syslog_connected", help, &["server"]);
        let help = "Messages queued for this syslog server.";
        let queued = scrape.gauges("quorate_syslog_queued", help, &["server"]);
        let help = "Newest audit records, of all nodes, that may not have reached this syslog server yet.";
        let behind = scrape.gauges("quorate_syslog_behind_records", help, &["server"]);
        let help = "Messages passed to the kernel for this syslog server.";
        let sent = scrape.counters("quorate_syslog_sent_total", help, &["server"]);
        let help = "Messages sent again because the connection to this syslog server broke.";
        let repeated = scrape.counters("quorate_syslog_repeated_total", help, &["server"]);
        let help = "Messages dropped because the queue for this syslog server was full.";
        let lost = scrape.counters("quorate_syslog_lost_total", help, &["server"]);

        for followed in self.0.lock().iter() {
            let (labels, status) = (&[&followed.name], followed.server.status());
            let unsettled = records.saturating_sub(followed.reached.load(Ordering::Relaxed));
            connected.with_label_values(labels).set(status.connected.into());
            queued.with_label_values(labels).set(status.queued as f64);
            behind.with_label_values(labels).set(unsettled as f64);
            sent.with_label_values(labels).inc_by(status.sent as f64);
            repeated.with_label_values(labels).inc_by(status.repeated as f64);
            lost.with_label_values(labels).inc_by(status.lost as f64);
        }
    }
}
