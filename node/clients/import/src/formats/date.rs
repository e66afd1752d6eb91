//! `xs:dateTime` (ISO 8601) and seconds since 1970.

use jiff::SignedDuration;
use jiff::civil::{Date, DateTime};

/// Civil times are used because a `Timestamp` ends a day before the year 9999 does, which files use for "never".
const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// Reads `2006-05-01T00:00:00Z`. Fractions are dropped, and a time without an offset is taken as UTC. Seconds and the
/// colon in the offset are optional, because privacyIDEA writes `2006-05-01T00:00+0200`.
pub(crate) fn parse(text: &str) -> Option<i64> {
    let text = text.trim();
    let (date, rest) = text.split_once('T')?;
    let (time, offset_s) = zone(rest)?;
    let [year, month, day] = numbers(date, '-', [4, 2, 2])?;
    let time = time.split('.').next()?;
    let short = || numbers(time, ':', [2, 2]).map(|[hour, minute]| [hour, minute, 0]);
    let [hour, minute, second] = numbers(time, ':', [2, 2, 2]).or_else(short)?;
    let date = Date::new(year.try_into().ok()?, month.try_into().ok()?, day.try_into().ok()?).ok()?;
    let begun_s = date.at(0, 0, 0, 0).duration_since(EPOCH).as_secs();
    let within = year >= 1 && (0..=23).contains(&hour) && (0..=59).contains(&minute) && (0..=60).contains(&second);
    within.then(|| begun_s + hour * 3_600 + minute * 60 + second - offset_s)
}

/// Writes a time in UTC. `None` outside the years 1 to 9999.
pub(crate) fn format(at_s: i64) -> Option<String> {
    let at = EPOCH.checked_add(SignedDuration::from_secs(at_s)).ok()?;
    (at.year() >= 1).then(|| format!("{at}Z"))
}

/// The time, and the offset of its zone in seconds.
fn zone(text: &str) -> Option<(&str, i64)> {
    if let Some(time) = text.strip_suffix('Z') {
        return Some((time, 0));
    }
    let Some(at) = text.rfind(['+', '-']) else {
        return Some((text, 0));
    };
    let offset = &text[at + 1..];
    let joined = || numbers(offset, ':', [4]).map(|[both]| [both / 100, both % 100]);
    let [hours, minutes] = numbers(offset, ':', [2, 2]).or_else(joined)?;
    let offset_s = hours * 3_600 + minutes * 60;
    let ahead = text[at..].starts_with('+');
    (hours <= 14 && minutes <= 59).then_some((&text[..at], if ahead { offset_s } else { -offset_s }))
}

/// Numbers with exactly these counts of digits.
fn numbers<const N: usize>(text: &str, between: char, digits: [usize; N]) -> Option<[i64; N]> {
    let mut found = [0; N];
    let mut parts = text.split(between);
    for (number, digits) in found.iter_mut().zip(digits) {
        let part = parts
            .next()
            .filter(|part| part.len() == digits && part.bytes().all(|byte| byte.is_ascii_digit()))?;
        *number = part.parse().ok()?;
    }
    parts.next().is_none().then_some(found)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn known_times() {
        for (text, right) in [
            ("1970-01-01T00:00:00Z", 0),
            ("2006-05-01T00:00:00Z", 1_146_441_600),
            ("2000-02-29T12:34:56.789+02:00", 951_820_496),
            ("1969-12-31T23:59:59", -1),
            ("2000-02-29T12:34+0200", 951_820_440),
        ] {
            assert_eq!(parse(text), Some(right), "{text}");
        }
        for text in [
            "",
            "2006-05-01",
            "2006-13-01T00:00:00Z",
            "2001-02-29T00:00:00Z",
            "2006-05-01T24:00:00Z",
            "T",
            "2006-05-01T00:00:00+2",
        ] {
            assert_eq!(parse(text), None, "{text}");
        }
        assert_eq!(format(1_146_441_600).as_deref(), Some("2006-05-01T00:00:00Z"));
        for at_s in [i64::from(u32::MAX) * 1_000, i64::MAX, i64::MIN] {
            assert_eq!(format(at_s), None);
        }
    }

    proptest! {
        #[test]
        fn what_was_written_is_read(at_s in -62_135_596_800i64..=253_402_300_799) {
            prop_assert_eq!(format(at_s).and_then(|text| parse(&text)), Some(at_s));
        }
    }
}
