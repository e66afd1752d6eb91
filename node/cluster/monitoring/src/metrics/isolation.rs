//! Metrics of isolation. They exist on every node, also while no client allows it.

use quorate_app::nodes::{possibly_isolated, recent_returns};
use quorate_app::{Clock as _, limits::JOURNAL_BYTES};
use quorate_core::State;
use quorate_core::isolation::IsolationReport;
use quorate_member::SystemClock;

use super::Scrape;
use crate::report::Process;

pub fn collect(scrape: &mut Scrape, process: &Process, state: &State) {
    let (own, now_ms) = (process.isolator.isolation_status(), SystemClock.now_ms());
    let serving = own.as_ref().filter(|it| it.stopped.is_none());
    let help = "1 from the start of this node's isolation until the cluster has recorded its journal, else 0.";
    scrape.gauge("quorate_isolated", help, u8::from(own.is_some()).into());
    let help = "1 while this node serves clients in isolation, else 0.";
    scrape.gauge("quorate_isolation_serving", help, u8::from(serving.is_some()).into());
    let first_end_ms = serving.iter().flat_map(|it| &it.clients).map(|(_, at_ms)| *at_ms).min();
    let left_s = first_end_ms.unwrap_or(0).saturating_sub(now_ms) / 1_000;
    let help = "Time until this isolated node stops serving the first of its clients; 0 if it has, or is not isolated.";
    scrape.gauge("quorate_isolation_remaining_seconds", help, left_s as f64);
    let used = own.as_ref().map_or(0, |it| it.journal_bytes) as f64 / JOURNAL_BYTES as f64;
    let help = "How full this isolated node's journal is; logins stop at 1.";
    scrape.gauge("quorate_isolation_journal_used_ratio", help, used);

    let absent = possibly_isolated(state, &process.replica.status(), now_ms).len();
    let help = "Other nodes that have lost contact with the cluster and may be serving in isolation.";
    scrape.gauge("quorate_possibly_isolated_nodes", help, absent as f64);
    let sum = |count: fn(&IsolationReport) -> u64| {
        recent_returns(state, now_ms).map(count).fold(0, u64::saturating_add) as f64
    };
    let help = "Codes that were accepted on both sides, in the isolations that ended within the last 12 hours.";
    scrape.gauge("quorate_isolation_reused_codes", help, sum(|it| it.reused_codes));
    let help = "Users whose access to a client was withdrawn, in the isolations that ended within the last 12 hours.";
    scrape.gauge("quorate_isolation_withdrawals", help, sum(|it| it.withdrawn));
    let help = "Journal entries that were lost, in the isolations that ended within the last 12 hours.";
    scrape.gauge("quorate_isolation_lost_entries", help, sum(|it| it.lost_entries));
}
