//! Times and durations in words.

use jiff::Timestamp;
use quorate_message::times;

use super::{Reader, Text, t};

const MINUTE_MS: u64 = 60_000;
const HOUR_MS: u64 = 60 * MINUTE_MS;
const DAY_MS: u64 = 24 * HOUR_MS;

impl Reader {
    /// A time in the reader's zone, in a format of `strftime`.
    pub fn format(&self, ms: u64, format: &str) -> String {
        let at = Timestamp::from_millisecond(ms.try_into().unwrap_or(i64::MAX)).unwrap_or(Timestamp::MAX);
        at.to_zoned_datetime(self.zone.clone()).strftime(format).to_string()
    }

    /// Reads a date, which is in the reader's zone unless it has an offset.
    pub fn parse_ms(&self, text: &str) -> Option<u64> {
        let at_ms = u64::try_from(times::date_ms_in(text, &self.zone).ok()?).ok()?;
        // In the API, 0 means that there is no such time.
        Some(at_ms.max(1))
    }
}

impl Text {
    /// A duration in the largest unit that is exact, or of which it has at least three.
    pub fn duration(ms: u64) -> Self {
        let units = [
            (DAY_MS, t("{n} day|{n} days")),
            (HOUR_MS, t("{n} hour|{n} hours")),
            (MINUTE_MS, t("{n} minute|{n} minutes")),
            (1_000, t("{n} second|{n} seconds")),
        ];
        let fits = |unit_ms: u64| ms >= 3 * unit_ms || (ms > 0 && ms.is_multiple_of(unit_ms));
        let (unit_ms, text) = units.into_iter().find(|unit| fits(unit.0)).unwrap_or((1, t("{n} ms")));
        text.with("n", ms.saturating_add(unit_ms / 2) / unit_ms)
    }
}

pub(super) fn ago(at_ms: u64, now_ms: u64) -> Text {
    match now_ms.saturating_sub(at_ms) {
        ..MINUTE_MS => t("just now"),
        ms @ MINUTE_MS..HOUR_MS => t("{n} minute ago|{n} minutes ago").with("n", ms / MINUTE_MS),
        ms @ HOUR_MS..DAY_MS => t("{n} hour ago|{n} hours ago").with("n", ms / HOUR_MS),
        ms if ms < 31 * DAY_MS => t("{n} day ago|{n} days ago").with("n", ms / DAY_MS),
        _ => Text::Date(at_ms),
    }
}
