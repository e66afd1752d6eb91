//! RFC 3339 timestamps in UTC with milliseconds, as required by RFC 5424 §6.2.3.

use jiff::SignedDuration;
use jiff::civil::DateTime;

const EPOCH: DateTime = DateTime::constant(1970, 1, 1, 0, 0, 0, 0);

/// `2026-11-22T08:30:00.250Z`. `None` after the year 9999, which the format cannot express.
#[must_use]
pub fn rfc3339(at_ms: u64) -> Option<String> {
    let at = EPOCH
        .checked_add(SignedDuration::from_millis(at_ms.try_into().ok()?))
        .ok()?;
    Some(format!("{at:.3}Z"))
}

#[cfg(test)]
mod tests {
    use super::rfc3339;

    #[test]
    fn known_moments() {
        for (at_s, written) in [
            (0, "1970-01-01T00:00:00.000Z"),
            (951_782_399, "2000-02-28T23:59:59.000Z"),
            (951_782_400, "2000-02-29T00:00:00.000Z"),
            (951_868_800, "2000-03-01T00:00:00.000Z"),
            (1_735_689_599, "2024-12-31T23:59:59.000Z"),
            (4_107_542_399, "2100-02-28T23:59:59.000Z"),
            (4_107_542_400, "2100-03-01T00:00:00.000Z"),
            (253_402_300_799, "9999-12-31T23:59:59.000Z"),
        ] {
            assert_eq!(rfc3339(at_s * 1_000).as_deref(), Some(written));
        }
        assert_eq!(rfc3339(1_066_169_655_003).as_deref(), Some("2003-10-14T22:14:15.003Z"));
        assert_eq!(rfc3339(253_402_300_800_000), None);
        assert_eq!(rfc3339(u64::MAX), None);
    }
}
