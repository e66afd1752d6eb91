//! Common periods and questions, as links that set filters. Their times are absolute, so a link can be sent on.

use crate::prelude::*;

const DAY_MS: u64 = 86_400_000;

pub(super) struct Preset {
    pub(super) label: Text,
    pub(super) address: String,
    pub(super) is_current: bool,
}

/// Groups of presets, each with its name. A preset keeps the filters that its group does not set.
pub(super) fn groups(visit: &Visit, query: &Values) -> Vec<(Text, Vec<Preset>)> {
    let preset = |label, filters: [(&str, &str); 2]| Preset {
        label,
        address: (filters
            .iter()
            .fold(query.clone(), |query, (name, value)| query.with(name, value)))
        .at("/audit"),
        is_current: filters.iter().all(|(name, value)| query.get(name) == *value),
    };
    let period = |label, since: &str, until: &str| preset(label, [("since_ms", since), ("until_ms", until)]);
    let events = |label, kind: &str, result: &str| preset(label, [("kind", kind), ("result", result)]);
    let day = |days_ago| midnight_ms(visit, days_ago).unwrap_or(0).to_string();
    let periods = vec![
        period(t("Any time"), "", ""),
        period(t("Today"), &day(0), ""),
        period(t("Yesterday"), &day(1), &day(0)),
        period(Text::duration(7 * DAY_MS), &day(6), ""),
        period(Text::duration(30 * DAY_MS), &day(29), ""),
    ];
    let questions = vec![
        events(t("All events"), "", ""),
        events(t("Rejected logins"), "", "rejected"),
        events(t("Configuration changes"), "configuration", ""),
    ];
    vec![(t("Period"), periods), (t("Event"), questions)]
}

/// The start of a day in the reader's zone. Counting from noon keeps daylight saving time from changing the date.
fn midnight_ms(visit: &Visit, days_ago: u64) -> Option<u64> {
    let start = |at_ms| visit.reader.parse_ms(&visit.reader.format(at_ms, "%Y-%m-%d"));
    start((start(visit.reader.now_ms)? + DAY_MS / 2).checked_sub(days_ago * DAY_MS)?)
}
