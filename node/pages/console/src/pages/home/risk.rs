//! Ratings by level, what they led to, and the addresses that are spraying passwords.

use std::cmp::Reverse;
use std::ops::Range;

use quorate_app::{RiskClass, RiskCounts};
use quorate_core::risk::RiskLevel;
use strum::IntoEnumIterator;

use super::logins::{Share, Shares};
use crate::limits;
use crate::pages::ratings;
use crate::prelude::*;

/// Reads nothing without a risk policy.
pub(super) async fn counts(visit: &Visit, hours: Range<u64>) -> Result<RiskCounts, Refused> {
    match has_policy(visit) {
        true => visit.statistics(move |statistics| statistics.risk_counts(hours)).await,
        false => Ok(RiskCounts::default()),
    }
}

fn has_policy(visit: &Visit) -> bool {
    visit.state().risk_policies().next().is_some()
}

/// Empty without a risk policy. `period` is the audit log's filter for the time of the counts.
pub(super) fn card(visit: &Visit, counts: &RiskCounts, period: &Values) -> Html {
    if !has_policy(visit) {
        return Html::default();
    }
    let all: u64 = RiskLevel::iter().map(|level| counts.of(RiskClass::Rated(level))).sum();
    let share = |class: RiskClass, label, style, filter: &Values| Share {
        label,
        count: counts.of(class),
        percent: (counts.of(class) * 100).div_ceil(all.max(1)),
        class: style,
        address: filter.with("kind", class.kind()).at("/audit"),
    };
    let levels = RiskLevel::iter().map(|level| {
        let Badge(tone, label) = ratings::level(level);
        share(
            RiskClass::Rated(level),
            label,
            tone.name(),
            &period.with("risk", level.into_str()),
        )
    });
    let outcomes = vec![
        share(
            RiskClass::SteppedUp,
            t("Accepted with an extra factor"),
            "accepted",
            period,
        ),
        share(RiskClass::Refused, t("Rejected because of risk"), "rejected", period),
    ];
    let columns = [levels.collect(), outcomes].map(|shares| Html::of(Shares(shares)));
    let card = Card::new(t("Logins by risk"))
        .lead(t(
            "Logins that failed for another reason, such as a wrong password, are not included.",
        ))
        .part(Html::all(columns).within("columns"));
    card.within("home-risk").and(spraying(visit))
}

fn spraying(visit: &Visit) -> Html {
    let mut addresses = Vec::from_iter(visit.state().risk().spraying(visit.reader.now_ms));
    if addresses.is_empty() {
        return Html::default();
    }
    addresses.sort_by_key(|it| (Reverse(it.names), it.site));
    let rows = addresses.iter().take(visit.rows(limits::SPRAYING_ADDRESSES));
    let rows = rows.map(|it| cells![it.site.to_string(), u64::from(it.names)]);
    let card = Card::new(t("Password spraying"))
        .lead(t(
            "Logins from these addresses are failing for many different user names.",
        ))
        .part(Table::new([t("Address"), t("Names tried (at least)")], rows));
    match addresses.len().saturating_sub(limits::SPRAYING_ADDRESSES) {
        0 => card.html(),
        hidden => card.part(t("… and {n} more").with("n", hidden)).html(),
    }
}
