//! Durations: whole numbers with units, such as `90s`, `2 weeks` or `2 h 05 min`.

use jiff::{Span, Timestamp, tz::Offset};

/// A unit of time that has a fixed length.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Unit {
    Milliseconds,
    Seconds,
    Minutes,
    Hours,
    Days,
}

impl Unit {
    /// From the shortest to the longest.
    pub const ALL: [Self; 5] = [
        Self::Milliseconds,
        Self::Seconds,
        Self::Minutes,
        Self::Hours,
        Self::Days,
    ];

    /// Its length.
    pub const fn ms(self) -> u64 {
        match self {
            Self::Milliseconds => 1,
            Self::Seconds => 1_000,
            Self::Minutes => 60_000,
            Self::Hours => 3_600_000,
            Self::Days => 86_400_000,
        }
    }

    /// Its shortest spelling.
    pub const fn suffix(self) -> &'static str {
        self.spellings()[0]
    }

    /// Its name in the plural.
    pub const fn plural(self) -> &'static str {
        self.spellings()[1]
    }

    const fn spellings(self) -> &'static [&'static str] {
        match self {
            Self::Milliseconds => &["ms", "milliseconds", "millisecond"],
            Self::Seconds => &["s", "seconds", "second", "sec"],
            Self::Minutes => &["m", "minutes", "minute", "min"],
            Self::Hours => &["h", "hours", "hour"],
            Self::Days => &["d", "days", "day"],
        }
    }
}

/// Reads a duration. Months and years are refused, because their length varies.
pub fn duration_ms(text: &str) -> Option<u64> {
    let length = Length::read(text)?;
    (length.months == 0).then_some(length.ms)
}

/// The time that is this long after now. Months and years follow the calendar in UTC.
pub fn ahead_ms(text: &str, now_ms: u64) -> Option<u64> {
    let length = Length::read(text)?;
    Some(add_months(now_ms, length.months)?.saturating_add(length.ms))
}

/// The time that is this long before now.
pub fn ago_ms(text: &str, now_ms: u64) -> Option<u64> {
    let length = Length::read(text)?;
    Some(add_months(now_ms, -length.months)?.saturating_sub(length.ms))
}

#[derive(Default)]
struct Length {
    months: i64,
    ms: u64,
}

impl Length {
    fn read(text: &str) -> Option<Self> {
        let (mut sum, mut rest) = (Self::default(), text.trim());
        rest = rest.strip_prefix('+').unwrap_or(rest);
        loop {
            let (digits, after) = split_where(rest, |it| !it.is_ascii_digit());
            let (unit, after) = split_where(after.trim_start(), |it| !it.is_ascii_lowercase());
            sum.add(digits.parse().ok()?, unit)?;
            rest = after.trim_start();
            if rest.is_empty() {
                return Some(sum);
            }
        }
    }

    fn add(&mut self, count: u64, unit: &str) -> Option<()> {
        let (months, ms) = match unit {
            "y" | "year" | "years" => (12, 0),
            "mo" | "month" | "months" => (1, 0),
            "w" | "week" | "weeks" => (0, 7 * Unit::Days.ms()),
            _ => (0, Unit::ALL.into_iter().find(|it| it.spellings().contains(&unit))?.ms()),
        };
        self.months = self.months.checked_add_unsigned(count.checked_mul(months)?)?;
        self.ms = self.ms.checked_add(count.checked_mul(ms)?)?;
        Some(())
    }
}

fn split_where(text: &str, ends: fn(char) -> bool) -> (&str, &str) {
    text.split_at(text.find(ends).unwrap_or(text.len()))
}

/// A time before 1970 becomes 0.
fn add_months(at_ms: u64, months: i64) -> Option<u64> {
    let at = Offset::UTC.to_datetime(Timestamp::from_millisecond(at_ms.try_into().ok()?).ok()?);
    let moved = at.checked_add(Span::new().try_months(months).ok()?).ok()?;
    Some(
        Offset::UTC
            .to_timestamp(moved)
            .ok()?
            .as_millisecond()
            .max(0)
            .cast_unsigned(),
    )
}
