//! Facility and severity (RFC 5424 §6.2.1).

/// The facility of a message. The numbers are those of RFC 5424, table 1.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "lowercase", const_into_str)]
pub enum Facility {
    User = 1,
    Daemon = 3,
    Auth = 4,
    Syslog = 5,
    Authpriv = 10,
    Audit = 13,
    Alert = 14,
    Local0 = 16,
    Local1 = 17,
    Local2 = 18,
    Local3 = 19,
    Local4 = 20,
    Local5 = 21,
    Local6 = 22,
    Local7 = 23,
}

/// The severity of a message. The numbers are those of RFC 5424, table 2; nothing that Quorate reports is an emergency
/// (0).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Severity {
    Alert = 1,
    Critical = 2,
    Error = 3,
    Warning = 4,
    Notice = 5,
    Informational = 6,
}

/// PRI: facility and severity in one number.
pub(super) fn priority(facility: Facility, severity: Severity) -> u8 {
    facility as u8 * 8 + severity as u8
}

#[cfg(test)]
mod tests {
    use strum::IntoEnumIterator;

    use super::*;

    #[test]
    fn the_numbers_of_the_rfc() {
        assert_eq!(priority(Facility::Local4, Severity::Notice), 165);
        assert_eq!(priority(Facility::Authpriv, Severity::Informational), 86);
        assert_eq!(priority(Facility::Local7, Severity::Informational), 190);
    }

    #[test]
    fn words_in_files_are_the_labels() {
        for facility in Facility::iter() {
            assert_eq!(format!("{facility:?}").to_lowercase(), facility.into_str());
        }
    }
}
