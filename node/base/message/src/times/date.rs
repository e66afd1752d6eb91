//! Dates, with an optional time and offset: `2027-03-31`, `2027-03-31T18:00+02:00`, `31 Mar 2027 6:00 PM`.

use jiff::{
    civil::{Date, DateTime},
    tz::TimeZone,
};

/// Civil times are used because a `Timestamp` ends a day before the year 9999 does, which files use for "never".
const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

const MONTHS: [&str; 12] = [
    "january",
    "february",
    "march",
    "april",
    "may",
    "june",
    "july",
    "august",
    "september",
    "october",
    "november",
    "december",
];

/// Why a text is not read as a date.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum NotADate {
    Malformed,
    /// The day and the month could be swapped, as in `03/04/2027`.
    Ambiguous,
}

/// Reads a date as ms since 1970. Without a time it means the start of the day, and without an offset UTC.
pub fn date_ms(text: &str) -> Result<i64, NotADate> {
    let (at, offset_s) = read(text)?;
    Ok(at_offset(at, offset_s.unwrap_or(0)))
}

/// The same, where a date without an offset is in this zone.
pub fn date_ms_in(text: &str, zone: &TimeZone) -> Result<i64, NotADate> {
    match read(text)? {
        (at, Some(offset_s)) => Ok(at_offset(at, offset_s)),
        (at, None) => Ok(zone.to_timestamp(at).map_err(|_| NotADate::Malformed)?.as_millisecond()),
    }
}

fn at_offset(at: DateTime, offset_s: i64) -> i64 {
    at.duration_since(EPOCH).as_millis() as i64 - offset_s * 1_000
}

fn read(text: &str) -> Result<(DateTime, Option<i64>), NotADate> {
    let text = text.trim().to_ascii_lowercase();
    let (day, rest) = split_day(&text).ok_or(NotADate::Malformed)?;
    let date = read_day(day)?;
    let rest = rest.strip_prefix(['t', ',']).unwrap_or(rest);
    let (time, offset_s) = split_offset(rest.trim_start()).ok_or(NotADate::Malformed)?;
    let since_midnight_ms = read_time(time.trim_end()).ok_or(NotADate::Malformed)?;
    let at = date
        .at(0, 0, 0, 0)
        .checked_add(jiff::SignedDuration::from_millis(since_midnight_ms));
    Ok((at.map_err(|_| NotADate::Malformed)?, offset_s))
}

/// The three parts of the day, what stands between the first two, and the rest of the text.
fn split_day(text: &str) -> Option<(([&str; 3], &str), &str)> {
    let (mut parts, mut between, mut rest) = ([""; 3], [""; 2], text);
    for place in 0..3 {
        let is_number = rest.starts_with(|it: char| it.is_ascii_digit());
        let belongs = |it: char| {
            if is_number {
                it.is_ascii_digit()
            } else {
                it.is_ascii_alphabetic()
            }
        };
        (parts[place], rest) = rest.split_at(rest.find(|it| !belongs(it)).unwrap_or(rest.len()));
        if place < 2 {
            (between[place], rest) = rest.split_at(rest.find(|it| !"-/., ".contains(it))?);
        }
    }
    let has_month_name = parts.iter().any(|part| month_named(part).is_some());
    (has_month_name || between[0] == between[1]).then_some(((parts, between[0]), rest))
}

fn read_day(([first, second, third], between): ([&str; 3], &str)) -> Result<Date, NotADate> {
    let date = |year: &str, month: Option<i8>, day: &str| {
        let year = number(year, 4..=4).filter(|year| *year > 0)?;
        Date::new(year as i16, month?, number(day, 1..=2)? as i8).ok()
    };
    let month = |text: &str| number(text, 1..=2).map(|it| it as i8);
    let found = match (month_named(first), month_named(second), between) {
        (Some(named), ..) => date(third, Some(named), second),
        (_, Some(named), _) => date(third, Some(named), first).or(date(first, Some(named), third)),
        (.., "-" | "/" | ".") if first.len() == 4 => date(first, month(second), third),
        (.., ".") => date(third, month(second), first),
        (.., "/" | "-") => match (date(third, month(second), first), date(third, month(first), second)) {
            (Some(one), Some(other)) if one != other => return Err(NotADate::Ambiguous),
            (one, other) => one.or(other),
        },
        _ => None,
    };
    found.ok_or(NotADate::Malformed)
}

/// An English name, whole or as its first three letters.
fn month_named(text: &str) -> Option<i8> {
    let place = MONTHS.iter().position(|name| text == *name || text == &name[..3])?;
    Some(place as i8 + 1)
}

/// The time, and the offset of its zone in seconds.
fn split_offset(text: &str) -> Option<(&str, Option<i64>)> {
    let without_name = |text| {
        ["z", "utc", "gmt"]
            .iter()
            .find_map(|name| str::strip_suffix(text, name))
    };
    if let Some(time) = without_name(text) {
        return Some((time, Some(0)));
    }
    let Some((time, offset)) = text.split_once(['+', '-']) else {
        return Some((text, None));
    };
    // Without a time, `2027-03-31-05` could be an hour as well as an offset.
    if time.is_empty() {
        return None;
    }
    let (hours, minutes) = match offset.split_once(':') {
        Some(both) => both,
        None if offset.len() == 2 => (offset, "00"),
        None => offset.split_at_checked(2)?,
    };
    let (hours, minutes) = (number(hours, 2..=2)?, number(minutes, 2..=2)?);
    let sign = if text[time.len()..].starts_with('+') { 1 } else { -1 };
    (hours <= 14 && minutes <= 59).then_some((time, Some(sign * (hours * 3_600 + minutes * 60))))
}

/// The ms since midnight.
fn read_time(text: &str) -> Option<i64> {
    if text.is_empty() {
        return Some(0);
    }
    let (text, half_day) = match (text.strip_suffix("am"), text.strip_suffix("pm")) {
        (Some(morning), _) => (morning.trim_end(), Some(0)),
        (_, Some(afternoon)) => (afternoon.trim_end(), Some(12)),
        _ => (text, None),
    };
    let (hour, minute, second) = match Vec::from_iter(text.split(':'))[..] {
        [hour, minute] => (hour, minute, "0"),
        [hour, minute, second] => (hour, minute, second),
        _ => return None,
    };
    let (second, fraction) = second.split_once('.').unwrap_or((second, "0"));
    let [hour, minute, second] = [hour, minute, second].map(|it| number(it, 1..=2));
    let hour = match (hour?, half_day) {
        (hour @ 1..=12, Some(start)) => start + hour % 12,
        (hour @ 0..=23, None) => hour,
        _ => return None,
    };
    let (minute, second) = (minute?, second?);
    let ms = number(fraction, 1..=12)? * 1_000 / 10_i64.pow(fraction.len() as u32);
    (minute <= 59 && second <= 60).then_some(((hour * 60 + minute) * 60 + second) * 1_000 + ms)
}

fn number(text: &str, digits: std::ops::RangeInclusive<usize>) -> Option<i64> {
    if !digits.contains(&text.len()) || !text.bytes().all(|it| it.is_ascii_digit()) {
        return None;
    }
    text.parse().ok()
}
