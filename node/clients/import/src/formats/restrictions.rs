//! What directories and their exports can say to restrict an account, in LDIF and in tables alike.

use quorate_message::{FieldError, Message, msg};

use crate::formats::{date, fields, quote::quoted};

const DAY_S: i64 = 86_400;
/// From 1601, where Windows starts counting, to 1970.
const FILETIME_EPOCH_S: i64 = 11_644_473_600;
/// The start of the year 9999, from which a date stands for "never".
const NEVER_S: i64 = 253_370_764_800;

/// Finds the value of an attribute or a column, by its name in lower case.
pub(crate) type Lookup<'a> = &'a dyn Fn(&'static str) -> Option<&'a [u8]>;

type ReadEnd = fn(&'static str, &str) -> Result<Option<i64>, FieldError>;

/// The attributes that end an account.
const ENDS: [(&str, ReadEnd); 6] = [
    ("accountexpires", filetime),
    ("shadowexpire", days),
    ("sambakickofftime", seconds),
    ("pwdendtime", generalized_time),
    ("krbprincipalexpiration", generalized_time),
    ("radiusexpiration", radius_date),
];

/// The restrictions that Quorate does not keep for a user, each with the values that restrict nothing.
const NOT_KEPT: [(&str, &[&str]); 23] = [
    ("logonhours", &[]),
    ("sambalogonhours", &["FFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFF"]),
    ("userworkstations", &[]),
    ("logonworkstations", &[]),
    ("sambauserworkstations", &[]),
    ("msnpallowdialin", &["true"]),
    ("msnpcallingstationid", &[]),
    ("smartcardlogonrequired", &["false"]),
    ("lockedout", &["false"]),
    ("lockouttime", &["0"]),
    ("passwordexpired", &["false"]),
    ("pwdaccountlockedtime", &[PERMANENT_LOCK]),
    ("pwdreset", &["false"]),
    ("pwdstarttime", &[]),
    ("shadowmax", &["99999", "-1"]),
    ("host", &["*"]),
    ("authorizedservice", &["*"]),
    ("dialupaccess", &["true", "yes"]),
    ("radiuscallingstationid", &[]),
    ("radiuscheckitem", &[]),
    ("radiuslogintime", &["any"]),
    ("radiussimultaneoususe", &[]),
    ("pin", &[]),
];

/// As in the draft for LDAP password policies. Any other time is a temporary lockout.
pub(crate) const PERMANENT_LOCK: &str = "000001010000Z";

/// The name of each attribute that this module reads.
pub(crate) fn names() -> impl Iterator<Item = &'static str> {
    ENDS.iter().map(|it| it.0).chain(NOT_KEPT.iter().map(|it| it.0))
}

/// The earliest end, in seconds since 1970.
pub(crate) fn end_s(value_of: Lookup<'_>) -> Result<Option<i64>, FieldError> {
    let mut end_s = None;
    for (name, read) in ENDS {
        if let Some(value) = value_of(name) {
            end_s = earliest(end_s, read(name, String::from_utf8_lossy(value).trim())?);
        }
    }
    Ok(end_s)
}

/// The earlier of two ends, of those that are not "never".
pub(crate) fn earliest(one_s: Option<i64>, other_s: Option<i64>) -> Option<i64> {
    one_s.into_iter().chain(other_s).filter(|it| *it < NEVER_S).min()
}

/// A note for each restriction that is lost.
pub(crate) fn not_kept(value_of: Lookup<'_>) -> Vec<Message> {
    let mut notes = Vec::new();
    for (name, harmless) in NOT_KEPT {
        let Some(value) = value_of(name) else { continue };
        let is_every_hour = value.iter().all(|byte| *byte == 0xff);
        if !is_every_hour
            && !harmless
                .iter()
                .any(|it| value.trim_ascii().eq_ignore_ascii_case(it.as_bytes()))
        {
            notes.push(msg::restriction_not_imported(name));
        }
    }
    notes
}

/// A date as FreeRADIUS reads it: in words, or as seconds since 1970.
pub(crate) fn radius_date(field: &'static str, text: &str) -> Result<Option<i64>, FieldError> {
    match text.parse::<u32>() {
        Ok(at_s) => Ok(Some(at_s.into())),
        Err(_) => date::read(field, text.trim_matches('"')).map(Some),
    }
}

/// Tenths of a microsecond since 1601. Both 0 and the greatest number mean never.
fn filetime(field: &'static str, text: &str) -> Result<Option<i64>, FieldError> {
    if matches!(text, "0" | "-1") {
        return Ok(None);
    }
    Ok(Some(
        (fields::number(field, text)? / 10_000_000).cast_signed() - FILETIME_EPOCH_S,
    ))
}

/// Days since 1970. shadow(5) allows 0 to mean never.
fn days(field: &'static str, text: &str) -> Result<Option<i64>, FieldError> {
    Ok(seconds(field, text)?.map(|days| days.saturating_mul(DAY_S)))
}

fn seconds(field: &'static str, text: &str) -> Result<Option<i64>, FieldError> {
    if matches!(text, "0" | "-1" | "2147483647") {
        return Ok(None);
    }
    Ok(Some(fields::number(field, text)?.try_into().unwrap_or(i64::MAX)))
}

/// `20270331180000Z` (RFC 4517 section 3.3.13), where the seconds are optional.
fn generalized_time(field: &'static str, text: &str) -> Result<Option<i64>, FieldError> {
    let wrong = || FieldError::new(field, msg::is_not_a_date(quoted(text)), None);
    let (digits, zone) = text.split_at(text.find(|it: char| !it.is_ascii_digit()).ok_or_else(wrong)?);
    if !matches!(digits.len(), 12 | 14) {
        return Err(wrong());
    }
    let [year, month, day, hour, minute] = [0..4, 4..6, 6..8, 8..10, 10..12].map(|part| &digits[part]);
    let written = format!("{year}-{month}-{day}T{hour}:{minute}:{:0>2}{zone}", &digits[12..]);
    date::read(field, &written).map(Some).map_err(|_| wrong())
}
