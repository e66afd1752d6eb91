use jiff::tz::{TimeZone, offset};

use super::*;
use crate::utc;

const DAY_MS: u64 = Unit::Days.ms();

#[test]
fn every_date_of_the_table_means_that_date() {
    for line in include_str!("dates.txt").lines().skip(1) {
        let (text, meaning) = line.split_once(" | ").unwrap();
        let read = date_ms(text).map_or("refused".to_owned(), |ms| utc(ms.cast_unsigned()));
        assert_eq!(read, meaning, "{text}");
        assert_eq!(
            setting("until_ms", text).map(i128::from),
            date_ms(text).ok().map(i128::from)
        );
    }
    assert_eq!(date_ms("03/04/2030"), Err(NotADate::Ambiguous));
    assert_eq!(date_ms("1969-12-31T23:59:59.25"), Ok(-750));
    assert_eq!(date_ms("9999-12-31T23:59:59Z"), Ok(253_402_300_799_000));
    for wrong in ["", "ü", "T", "2030-03-31T18:00+ü0", "2030-03-31T18:00+0ü"] {
        assert_eq!(date_ms(wrong), Err(NotADate::Malformed), "{wrong}");
    }
}

#[test]
fn an_offset_in_the_text_wins_over_the_zone() {
    let read = |text| date_ms_in(text, &TimeZone::fixed(offset(-8)));
    assert_eq!(read("2030-03-31T10:00"), date_ms("2030-03-31T18:00"));
    assert_eq!(read("2030-03-31T18:00+02:00"), date_ms("2030-03-31T16:00"));
}

#[test]
fn durations_are_read_as_they_are_typed_and_printed() {
    for (text, seconds) in [
        ("90s", 90),
        ("3m", 180),
        ("3 min", 180),
        ("2 h 05 min", 7_500),
        ("1h30m", 5_400),
        ("1 day", 86_400),
        ("2w", 1_209_600),
    ] {
        assert_eq!(duration_ms(text), Some(seconds * 1_000), "{text}");
    }
    for wrong in [
        "",
        "10",
        "m",
        "1.5h",
        "-1s",
        "3M",
        "1mo",
        "1y",
        "1h 5",
        "ü",
        "18446744073709551615h",
    ] {
        assert_eq!(duration_ms(wrong), None, "{wrong}");
    }
}

#[test]
fn months_and_years_follow_the_calendar() {
    let now_ms = date_ms("2027-01-31 12:00").unwrap().cast_unsigned();
    assert_eq!(utc(ahead_ms("1mo", now_ms).unwrap()), "2027-02-28 12:00:00");
    assert_eq!(utc(ahead_ms("1y 1d", now_ms).unwrap()), "2028-02-01 12:00:00");
    assert_eq!(utc(ago_ms("3 months", now_ms).unwrap()), "2026-10-31 12:00:00");
    assert_eq!([ago_ms("100y", now_ms), ahead_ms("99999y", now_ms)], [Some(0), None]);
}

#[test]
fn a_setting_counts_in_the_unit_of_its_name_and_is_never_rounded() {
    assert_eq!(setting("idle_ms", "1d"), Some(DAY_MS));
    assert_eq!(setting("valid_days", "2w"), Some(14));
    assert_eq!(setting("passthru_until_ms", "1970-01-01"), Some(1));
    for (key, text) in [("every_hours", "90m"), ("until_ms", "7d"), ("count", "7d")] {
        assert_eq!(setting(key, text), None, "{key}");
    }
}
