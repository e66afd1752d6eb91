//! Metrics of what slows each member down. Every node reports all members that answer it, because a sick node may be
//! the one that Prometheus cannot read.

use quorate_app::Ailment;
use quorate_raft::RaftStatus;
use quorate_replica::health_of;
use strum::VariantArray as _;

use super::Scrape;

pub fn collect(scrape: &mut Scrape, status: &RaftStatus) {
    let help = "1 while this member answers but is sick for this cause, else 0.";
    let sick = scrape.gauges("quorate_member_sick", help, &["peer", "name", "peer_site", "cause"]);
    let mut gauges = |name, help| scrape.gauges(name, help, &["peer", "name", "peer_site"]);
    let help = "How long this member's disk has recently taken to flush the log.";
    let flush = gauges("quorate_member_flush_seconds", help);
    let help = "How late this member's consensus thread runs, for lack of processor time or memory.";
    let pause = gauges("quorate_member_pause_seconds", help);
    let help = "Estimated time of a commit if this voter were the leader.";
    let commit = gauges("quorate_member_commit_estimate_seconds", help);
    let help = "How far this member's clock is ahead of the cluster's time; negative if behind.";
    let clock = gauges("quorate_member_clock_ahead_seconds", help);

    for (id, info) in &status.nodes {
        let Some(health) = status.health.get(id).map(health_of) else {
            continue;
        };
        let (peer, name, site) = (&id.to_string()[..], &info.name[..], &info.site[..]);
        for cause in Ailment::VARIANTS {
            let series = sick.with_label_values(&[peer, name, site, cause.into_str()]);
            series.set(health.ailments.contains(cause).into());
        }
        for (gauge, seconds) in [
            (&flush, health.flush.map(|it| it.as_secs_f64())),
            (&pause, health.pause.map(|it| it.as_secs_f64())),
            (&commit, health.commit.map(|it| it.as_secs_f64())),
            (&clock, health.clock_ahead_ms.map(|ms| ms as f64 / 1_000.0)),
        ] {
            if let Some(seconds) = seconds {
                gauge.with_label_values(&[peer, name, site]).set(seconds);
            }
        }
    }
}
