//! The one reader for dates and durations, in options, files, forms and configuration.
//!
//! It reads whatever Quorate prints. A text with two possible meanings is refused.

mod date;
mod duration;
#[cfg(test)]
mod tests;

pub use self::date::{NotADate, date_ms, date_ms_in};
pub use self::duration::{Unit, ago_ms, ahead_ms, duration_ms};

/// The number that a text stands for in a setting whose name ends in its unit, such as `idle_ms` or `valid_days`.
///
/// A point in time must be a date, because a duration would move it each time that the file is read.
pub fn setting(key: &str, text: &str) -> Option<u64> {
    if key.ends_with("until_ms") || key.ends_with("from_ms") {
        // 0 would mean that there is no such time.
        return Some(date_ms(text).ok()?.max(1).cast_unsigned());
    }
    let unit = match key.rsplit('_').next()? {
        "ms" => Unit::Milliseconds,
        "s" => Unit::Seconds,
        "hours" => Unit::Hours,
        "days" => Unit::Days,
        _ => return None,
    };
    let ms = duration_ms(text)?;
    ms.is_multiple_of(unit.ms()).then_some(ms / unit.ms())
}
