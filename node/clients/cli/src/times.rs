//! Parses the times that options take: a duration such as `7d`, or a date and time in UTC.

use jiff::{civil::DateTime, tz::Offset};

use crate::{
    durations::parse_ms,
    exit::{Done, Failure},
    output::now_ms,
};

/// Parses a time in the past.
pub fn time_ms(text: &str, now_ms: u64) -> Done<u64> {
    let past_ms = parse_ms(text).map(|ago_ms| now_ms.saturating_sub(ago_ms));
    let advice = "use a time ago (90m, 24h, 7d) or a date in UTC (2026-11-22, 2026-11-22T14:05:09)";
    past_ms.map_or_else(|| parse_date(text, advice), Ok)
}

/// Parses a time in the future: a duration from now, a date, or `never`, which is 0.
pub fn coming_ms(text: &str) -> Done<u64> {
    if text == "never" {
        return Ok(0);
    }
    let future_ms = parse_ms(text).map(|ahead_ms| now_ms().saturating_add(ahead_ms));
    let advice = "use a time from now (24h, 90d), a date in UTC (2027-01-31, 2027-01-31T18:00), or never";
    future_ms.map_or_else(|| parse_date(text, advice), Ok)
}

/// Parses the end date of something new. None if it has none.
pub fn end_ms(text: Option<&str>) -> Done<Option<u64>> {
    Ok(text.map(coming_ms).transpose()?.filter(|at_ms| *at_ms > 0))
}

fn parse_date(text: &str, advice: &str) -> Done<u64> {
    date_ms(text).ok_or_else(|| Failure::refused(format!("\"{text}\" is not a valid time")).advise(advice))
}

fn date_ms(text: &str) -> Option<u64> {
    let text = text.strip_suffix('Z').unwrap_or(text);
    let (date, time) = text.split_once(['T', ' ']).unwrap_or((text, ""));
    let (year, month_and_day) = date.split_once('-')?;
    let [month, day] = numbers(month_and_day, '-')?[..] else {
        return None;
    };
    let time = if time.is_empty() { "0:0" } else { time };
    let (hour, minute, second) = match numbers(time, ':')?[..] {
        [hour, minute] => (hour, minute, 0),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };
    let at = DateTime::new(year.parse().ok()?, month, day, hour, minute, second, 0).ok()?;
    u64::try_from(Offset::UTC.to_timestamp(at).ok()?.as_millisecond()).ok()
}

fn numbers(text: &str, separator: char) -> Option<Vec<i8>> {
    let number = |part: &str| part.parse::<u8>().ok()?.try_into().ok();
    text.split(separator).map(number).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_said_in_several_ways() {
        let now_ms = 1_795_356_309_000;
        for (text, expected) in [
            ("2026-11-22T14:05:09Z", Some(now_ms)),
            ("2026-11-22 14:05:09", Some(now_ms)),
            ("2026-11-22T14:05", Some(now_ms - 9_000)),
            ("2000-02-29", Some(951_782_400_000)),
            ("90m", Some(now_ms - 5_400_000)),
            ("2d", Some(now_ms - 172_800_000)),
            ("2026-02-29", None),
            ("2026-13-01", None),
            ("2026-11-22T25:00", None),
            ("yesterday", None),
            ("", None),
            ("ü", None),
        ] {
            assert_eq!(time_ms(text, now_ms).ok(), expected, "{text}");
        }
    }
}
