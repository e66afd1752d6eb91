//! Numbers and times as messages write them.

use std::fmt::Display;

use jiff::Timestamp;

/// "1 user", "5 users": for nouns whose plural only adds an "s".
pub fn counted<N: Display + PartialEq + From<u8>>(count: N, noun: &str) -> String {
    let ending = if count == N::from(1) { "" } else { "s" };
    format!("{count} {noun}{ending}")
}

/// A time in ms since 1970 as `2026-11-22 14:05:09`, in UTC.
pub fn utc(at_ms: u64) -> String {
    formatted(at_ms, "%Y-%m-%d %H:%M:%S")
}

/// As [`utc`], without the seconds.
pub fn utc_minute(at_ms: u64) -> String {
    formatted(at_ms, "%Y-%m-%d %H:%M")
}

fn formatted(at_ms: u64, format: &str) -> String {
    let at_s = i64::try_from(at_ms / 1_000).unwrap_or(i64::MAX);
    let Ok(at) = Timestamp::from_second(at_s) else {
        return "after 9999".to_owned();
    };
    at.strftime(format).to_string()
}

/// How far the clock of a phone is off: "7 minutes behind", "90 seconds ahead". Less than 0 is behind.
pub fn clock_off(ahead_s: i32) -> String {
    let side = match ahead_s {
        0 => return "right again, after it was off".to_owned(),
        1.. => "ahead",
        _ => "behind",
    };
    let off = match ahead_s.unsigned_abs() {
        seconds @ ..120 => counted(seconds, "second"),
        seconds => counted(seconds.saturating_add(30) / 60, "minute"),
    };
    format!("{off} {side}")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn dates_are_those_of_the_calendar() {
        assert_eq!(utc(0), "1970-01-01 00:00:00");
        assert_eq!(utc(951_782_400_000), "2000-02-29 00:00:00");
        assert_eq!(utc(1_795_356_309_999), "2026-11-22 14:05:09");
        assert_eq!(utc_minute(1_795_356_309_999), "2026-11-22 14:05");
    }

    #[test]
    fn a_clock_is_ahead_or_behind_by_whole_minutes() {
        let expected = [
            (-420, "7 minutes behind"),
            (90, "90 seconds ahead"),
            (150, "3 minutes ahead"),
            (3_600, "60 minutes ahead"),
            (0, "right again, after it was off"),
        ];
        for (ahead_s, said) in expected {
            assert_eq!(clock_off(ahead_s), said);
        }
    }

    #[test]
    fn only_one_is_singular() {
        assert_eq!(counted(0_u64, "user"), "0 users");
        assert_eq!(counted(1_usize, "invalid row"), "1 invalid row");
        assert_eq!(counted(5_000_u32, "user"), "5000 users");
        assert_eq!(counted(-1, "timestep"), "-1 timesteps");
    }
}
