//! The options that take a point in time: a date, or a duration from now.

use quorate_message::{
    times::{self, NotADate, Unit},
    utc,
};

use crate::{
    exit::{Done, Failure},
    output::{duration, now_ms, remark},
};

/// Parses a time in the past.
pub fn time_ms(text: &str, now_ms: u64) -> Done<u64> {
    let advice = "use a time ago (90m, 7d, 3mo) or a date in UTC (2026-11-22, 2026-11-22T14:05:09)";
    times::ago_ms(text, now_ms).map_or_else(|| date_ms(text, advice), Ok)
}

/// Parses a time in the future: a duration from now, a date, or `never`, which is 0.
pub fn coming_ms(text: &str) -> Done<u64> {
    if text == "never" {
        return Ok(0);
    }
    let advice = "use a time from now (24h, 90d, 6mo), a date in UTC (2027-01-31, 2027-01-31T18:00), or never";
    let at_ms = times::ahead_ms(text, now_ms()).map_or_else(|| date_ms(text, advice), Ok)?;
    // The start of 1970 must not mean never.
    Ok(at_ms.max(1))
}

/// The same for a deadline or an end date, of which it says on standard error how it was understood.
pub fn deadline_ms(text: &str) -> Done<u64> {
    let at_ms = coming_ms(text)?;
    if at_ms > 0 {
        remark(understood(text, at_ms, now_ms()));
    }
    Ok(at_ms)
}

/// Parses the end date of something new. None if it has none.
pub fn end_ms(text: Option<&str>) -> Done<Option<u64>> {
    Ok(text.map(deadline_ms).transpose()?.filter(|at_ms| *at_ms > 0))
}

fn understood(text: &str, at_ms: u64, now_ms: u64) -> String {
    let meaning = format!("\"{text}\" means {} UTC", utc(at_ms));
    if at_ms <= now_ms {
        return format!("warning: {meaning}, which has passed");
    }
    if at_ms - now_ms < Unit::Hours.ms() {
        let hint = if text.ends_with('m') {
            "; m is for minutes, and mo for months"
        } else {
            ""
        };
        return format!("warning: {meaning}, which is in {}{hint}", duration(at_ms - now_ms));
    }
    match times::date_ms(text).is_ok() && !text.contains(':') {
        true => format!("note: {meaning}, so that day is not included"),
        false => format!("note: {meaning}"),
    }
}

fn date_ms(text: &str, advice: &str) -> Done<u64> {
    let problem = match times::date_ms(text).map(u64::try_from) {
        Ok(Ok(at_ms)) => return Ok(at_ms),
        Err(NotADate::Ambiguous) => "can mean two dates",
        Ok(Err(_)) | Err(NotADate::Malformed) => "is not a valid time",
    };
    Err(Failure::refused(format!("\"{text}\" {problem}")).advise(advice))
}

#[cfg(test)]
mod tests {
    use super::*;

    const NOW_MS: u64 = 1_795_356_309_000;

    #[test]
    fn options_read_the_table_of_dates() {
        for line in include_str!("../../../base/message/src/times/dates.txt")
            .lines()
            .skip(1)
        {
            let (text, meaning) = line.split_once(" | ").unwrap();
            for read in [time_ms(text, NOW_MS), coming_ms(text)] {
                assert_eq!(read.map_or("refused".to_owned(), utc), meaning, "{text}");
            }
        }
        assert_eq!(time_ms("90m", NOW_MS).ok(), Some(NOW_MS - 5_400_000));
        assert_eq!(
            [coming_ms("never").ok(), coming_ms("1970-01-01").ok()],
            [Some(0), Some(1)]
        );
    }

    #[test]
    fn a_deadline_that_is_past_or_minutes_away_is_a_warning() {
        let said = |text| {
            understood(
                text,
                times::ahead_ms(text, NOW_MS).unwrap_or_else(|| coming_ms(text).unwrap()),
                NOW_MS,
            )
        };
        assert_eq!(said("3mo"), "note: \"3mo\" means 2027-02-22 14:05:09 UTC");
        assert!(said("3m").starts_with("warning") && said("3m").contains("in 3 min; m is for minutes"));
        assert!(said("2026-11-22").starts_with("warning") && said("2026-11-22").ends_with("has passed"));
        assert!(said("2027-01-08").ends_with("00:00:00 UTC, so that day is not included"));
    }
}
