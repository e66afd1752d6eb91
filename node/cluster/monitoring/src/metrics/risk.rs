//! Metrics of risk policies. They come from replicated data, so every node reports the whole cluster.

use quorate_app::{Clock as _, RiskClass, RiskCounts};
use quorate_core::{State, risk::RiskLevel};
use quorate_member::SystemClock;

use super::Scrape;

pub fn collect(scrape: &mut Scrape, state: &State, counts: &RiskCounts) {
    let help = "Logins in the whole cluster that were accepted, or refused because of their risk, by level.";
    let levels = scrape.counters("quorate_risk_logins_total", help, &["level"]);
    for level in [RiskLevel::Safe, RiskLevel::Low, RiskLevel::Moderate, RiskLevel::High] {
        let logins = counts.of(RiskClass::Rated(level));
        levels.with_label_values(&[level.into_str()]).inc_by(logins as f64);
    }
    let help = "Logins in the whole cluster that were accepted with an extra factor.";
    scrape.counter(
        "quorate_risk_step_ups_total",
        help,
        counts.of(RiskClass::SteppedUp) as f64,
    );
    let help = "Logins in the whole cluster that were refused as High, or because an extra factor was not possible.";
    scrape.counter(
        "quorate_risk_refusals_total",
        help,
        counts.of(RiskClass::Refused) as f64,
    );
    let spraying = state.risk().spraying(SystemClock.now_ms()).count();
    let help = "Addresses from which logins are failing for many different user names.";
    scrape.gauge("quorate_risk_spraying_addresses", help, spraying as f64);
}
