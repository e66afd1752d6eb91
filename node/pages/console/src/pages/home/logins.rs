//! The logins of the last days, counted by this node's statistics and linked to the same records in the audit.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use quorate_api::{LoginCount, LoginResult, Statistics};
use quorate_app::RiskCounts;
use quorate_core::Method;
use quorate_core::audit::AuditRecord;
use quorate_ui::parts::{Chart, Column};
use quorate_ui::words;

use super::findings::Finding;
use crate::limits;
use crate::pages::audit::Events;
use crate::prelude::*;

const HOUR_MS: u64 = 3_600_000;
const DAY_MS: u64 = 24 * HOUR_MS;

/// The periods to choose from, in days. The last is the default.
const PERIODS: [u64; 3] = [7, 14, 30];

#[derive(Template)]
#[template(path = "pages/home/logins.html")]
struct Logins {
    /// Days, their name, and whether they are chosen.
    periods: [(u64, Text, bool); 3],
    totals: [Share; 2],
    chart: Html,
    notes: Vec<Html>,
    days: Table,
}

/// Bars beside each other's lengths, the longest first.
#[derive(Template)]
#[template(path = "pages/home/shares.html")]
pub(super) struct Shares(pub Vec<Share>);

pub(super) struct Share {
    pub label: Text,
    pub count: u64,
    pub percent: u64,
    pub class: &'static str,
    pub address: String,
}

/// Counts of logins that have a record each, and the audit's filter for the same time.
struct Period {
    counts: Vec<LoginCount>,
    filter: Values,
}

pub(super) async fn cards(visit: &Visit) -> Result<Html, Refused> {
    let asked = visit.query.get("days").parse().ok();
    let days = asked.filter(|days| PERIODS.contains(days)).unwrap_or(PERIODS[2]);
    let now_ms = visit.reader.now_ms;
    let from_ms = (now_ms / DAY_MS + 1).saturating_sub(days) * DAY_MS;
    let (counted, by_risk, until_ms) = read(visit, from_ms).await?;
    let (counts, floods): (Vec<_>, Vec<_>) = counted.items.into_iter().partition(|count| count.method.is_some());
    let filter = between(from_ms, until_ms);
    let period = Period { counts, filter };
    let mut notes = Vec::new();
    if !floods.is_empty() {
        let address = period.filter.with("kind", "rejects_summarized").at("/audit");
        notes.push(Link::new(t("Floods of rejected logins are not included."), address).html());
    }
    if counted.behind > quorate_core::limits::RECORDS_PER_SEGMENT {
        notes.push(t("This node is still counting. The most recent logins are not included yet.").html());
    }
    if let Some(ms) = counted.complete_from_ms {
        let sentence = t("Counts before {time} are incomplete.");
        notes.push(sentence.with("time", Text::Time(ms)).html());
    }
    let each_day = Vec::from_iter((0..days).map(|day| period.day(from_ms + day * DAY_MS, until_ms)));
    let logins = Logins {
        periods: PERIODS.map(|one| (one, Text::duration(one * DAY_MS), one == days)),
        totals: period.totals(),
        chart: chart(&each_day),
        notes,
        days: table(&each_day),
    };
    let methods = period.shares("method", "accepted", |count| count.method.as_deref(), method);
    let reasons = period.shares("reason", "rejected", |count| count.reason.as_deref(), reason);
    let cards = [
        Card::new(t("By method")).part(methods),
        Card::new(t("Rejections by reason")).part(reasons),
    ];
    let risk = super::risk::card(visit, &by_risk, &period.filter);
    Ok(Html::of(logins).and(Html::all(cards).within("columns")).and(risk))
}

/// The audit log's filter for this time.
fn between(since_ms: u64, until_ms: u64) -> Values {
    Values::default()
        .with("since_ms", since_ms)
        .with("until_ms", until_ms.max(since_ms))
}

/// The counts, and the time at which they end. The statistics follow the audit by a second or two, and the lists must
/// end where they do. So everything is read again if the statistics have advanced in between.
async fn read(visit: &Visit, from_ms: u64) -> Result<(Statistics, RiskCounts, u64), Refused> {
    let position = || visit.services.statistics.standing().counted;
    let mut tries = 1..limits::DASHBOARD_READS;
    loop {
        let records = position();
        let call = visit.api(COUNT_LOGINS).query("from_ms", from_ms);
        let counted = call.query("by", "day,method,result,reason").call().await?;
        let hours = from_ms / HOUR_MS..visit.services.clock.now_ms() / HOUR_MS + 1;
        let by_risk = super::risk::counts(visit, hours).await?;
        if position() == records || tries.next().is_none() {
            return Ok((counted, by_risk, end_ms(visit, records)));
        }
    }
}

/// A time after so many audit records, and before the next one.
fn end_ms(visit: &Visit, records: u64) -> u64 {
    let state = visit.state();
    let at_ms = |seq| Some(AuditRecord::from_bytes(state.audit().open_record(seq)?).ok()?.at_ms);
    let after_last = records.checked_sub(1).and_then(at_ms).map(|ms| ms + 1);
    after_last.or_else(|| at_ms(records)).unwrap_or(visit.reader.now_ms)
}

impl Period {
    /// The name and the totals of a day in UTC. Its noon has the same date in nearly every zone.
    fn day(&self, from_ms: u64, until_ms: u64) -> (Text, [Share; 2]) {
        let of_day = self.counts.iter().filter(|count| count.at_ms == Some(from_ms));
        let counts = of_day.cloned().collect();
        let filter = between(from_ms, until_ms.min(from_ms + DAY_MS));
        (Text::Date(from_ms + DAY_MS / 2), Self { counts, filter }.totals())
    }

    fn totals(&self) -> [Share; 2] {
        let all: u64 = self.counts.iter().map(|count| count.logins).sum();
        let results = [
            (LoginResult::Accepted, "accepted", t("Accepted")),
            (LoginResult::Rejected, "rejected", t("Rejected")),
        ];
        results.map(|(result, class, label)| {
            let counts = self.counts.iter().filter(|count| count.result == Some(result));
            let count: u64 = counts.map(|count| count.logins).sum();
            let address = self.filter.with("result", class).at("/audit");
            Share {
                label,
                count,
                percent: (count * 100 + all / 2) / all.max(1),
                class,
                address,
            }
        })
    }

    fn shares(
        &self,
        by: &str,
        class: &'static str,
        key: fn(&LoginCount) -> Option<&str>,
        name: fn(&str) -> Text,
    ) -> Html {
        let mut sums = BTreeMap::<_, u64>::new();
        for (key, logins) in self.counts.iter().filter_map(|count| Some((key(count)?, count.logins))) {
            *sums.entry(key).or_default() += logins;
        }
        let all: u64 = sums.values().sum();
        let mut shares = Vec::from_iter(sums.into_iter().map(|(key, count)| Share {
            label: name(key),
            count,
            percent: (count * 100).div_ceil(all.max(1)),
            class,
            address: self.filter.with(by, key).at("/audit"),
        }));
        shares.sort_by_key(|share| Reverse(share.count));
        shares.truncate(limits::SHARES);
        Html::of(Shares(shares))
    }
}

fn chart(days: &[(Text, [Share; 2])]) -> Html {
    let columns = days.iter().map(|(day, [accepted, rejected])| Column {
        label: day.clone(),
        accepted: accepted.count,
        rejected: rejected.count,
    });
    Html::of(Chart::new(t("Logins per day (UTC)"), &Vec::from_iter(columns)))
}

fn table(days: &[(Text, [Share; 2])]) -> Table {
    let link = |share: &Share| Link::new(share.count, &share.address).html();
    let rows = days.iter().rev();
    let rows = rows.map(|(day, [accepted, rejected])| cells![day, link(accepted), link(rejected)]);
    Table::new([t("Day"), t("Accepted"), t("Rejected")], rows)
}

fn method(label: &str) -> Text {
    let method = label.parse::<Method>().ok();
    method.map(words::method).text()
}

/// Only the summaries of floods have no reason of their own.
fn reason(label: &str) -> Text {
    words::reason_of(label).map_or(t("A flood of rejected logins"), |reason| words::reason(reason).name)
}

/// A rise in failures with the changes before it, and a sentence for the top while it lasts.
pub(super) async fn failure_spike(visit: &Visit) -> Result<(Option<Finding>, Html), Refused> {
    let (services, now_ms) = (&visit.services, visit.reader.now_ms);
    let found = services.audit.failure_spike(services.statistics.clone(), now_ms).await;
    let Some(failure_spike) = found.map_err(Refused::internal)? else {
        return Ok((None, Html::default()));
    };
    let during = between(failure_spike.during_ms.start, failure_spike.during_ms.end);
    let address = during.with("result", "rejected").at("/audit");
    let mostly = t("Most frequent reason: {reason}.").with("reason", reason(failure_spike.reason));
    let (what, shares) = match failure_spike.usual_percent {
        Some(usual) => (
            t("More logins are failing than usual"),
            t("{from} to {until}: {percent}% of logins failed, compared with the usual {usual}%.").with("usual", usual),
        ),
        None => (
            t("Many logins are failing"),
            t("{from} to {until}: {percent}% of logins failed."),
        ),
    };
    let shares = shares
        .with("from", Text::Time(failure_spike.since_ms))
        .with("until", Text::Time(failure_spike.during_ms.end.min(now_ms)))
        .with("percent", failure_spike.percent);
    let changes = match failure_spike.changes.is_empty() {
        true => t("There were no configuration changes shortly before.").html(),
        false => Html::of(Events::new(visit, &failure_spike.changes)),
    };
    let card = Card::new(t("Changes shortly before the spike"))
        .lead(Text::Joined(vec![shares, mostly], " "))
        .action(Link::new(t("Show the failures"), &address).class("button small"));
    // An hour that has just begun has too few logins to show that the rise is over.
    let finding = (now_ms < failure_spike.during_ms.end + HOUR_MS).then(|| {
        let remedy = t("Check the reason and the changes below.");
        Finding::new(Tone::Warning, what, remedy, address)
            .since(Some(failure_spike.since_ms))
            .action(t("Show the failures"))
    });
    Ok((finding, card.part(changes).within("home-rise")))
}
