//! Dates in files, as seconds since 1970.

use jiff::{SignedDuration, civil::DateTime};
use quorate_message::{
    FieldError, msg,
    times::{self, NotADate},
};

use crate::formats::quote::quoted;

/// Civil times are used because a `Timestamp` ends a day before the year 9999 does, which files use for "never".
const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// Reads a date. Fractions of a second are dropped, and a time without an offset is taken as UTC.
pub(crate) fn read(field: &'static str, text: &str) -> Result<i64, FieldError> {
    let problem = match times::date_ms(text) {
        Ok(at_ms) => return Ok(at_ms.div_euclid(1_000)),
        Err(NotADate::Malformed) => msg::is_not_a_date(quoted(text)),
        Err(NotADate::Ambiguous) => msg::is_ambiguous_date(quoted(text)),
    };
    Err(FieldError::new(field, problem, None))
}

/// Writes a time in UTC. `None` outside the years 1 to 9999.
pub(crate) fn format(at_s: i64) -> Option<String> {
    let at = EPOCH.checked_add(SignedDuration::from_secs(at_s)).ok()?;
    (at.year() >= 1).then(|| format!("{at}Z"))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn only_the_years_1_to_9999_are_written() {
        assert_eq!(format(1_146_441_600).as_deref(), Some("2006-05-01T00:00:00Z"));
        for at_s in [i64::from(u32::MAX) * 1_000, i64::MAX, i64::MIN] {
            assert_eq!(format(at_s), None);
        }
    }

    proptest! {
        #[test]
        fn what_was_written_is_read(at_s in -62_135_596_800i64..=253_402_300_799) {
            prop_assert_eq!(format(at_s).map(|text| read("at", &text)), Some(Ok(at_s)));
        }
    }
}
