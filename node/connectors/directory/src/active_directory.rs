//! Specifics of Active Directory: the sub-codes in its refusals, account flags, identifiers, and the format of a
//! password.

use std::fmt::Write;

use ldap3::controls::RawControl;
use quorate_address::dn::Dn;
use zeroize::Zeroizing;

use crate::{
    account::AccountState,
    connection::Entry,
    directory::{Denied, PasswordRefused},
};

/// How the names of partitions without users start. A domain refers to them as it does to its child domains.
const SYSTEM_PARTITIONS: [&str; 5] = [
    "cn=configuration,dc=",
    "cn=schema,cn=configuration,dc=",
    "dc=domaindnszones,dc=",
    "dc=forestdnszones,dc=",
    "dc=tapi3directory,dc=",
];

/// LDAP_SERVER_POLICY_HINTS_OID ([MS-ADTS] §3.1.1.3.4.1.27).
const POLICY_HINTS: &str = "1.2.840.113556.1.4.2239";

/// Flags of userAccountControl and msDS-User-Account-Control-Computed ([MS-ADTS] §2.2.16).
const DISABLED: i64 = 0x2;
const LOCKED_OUT: i64 = 0x10;
const PASSWORD_NEVER_EXPIRES: i64 = 0x1_0000;
const PASSWORD_EXPIRED: i64 = 0x80_0000;

/// accountExpires of accounts that never expire, in both spellings ([MS-ADA1] §2.3).
const NEVER: [i64; 2] = [0, i64::MAX];

/// Units of 100 ns between 1601 and 1970, and in a second.
const EPOCH_TICKS: i64 = 116_444_736_000_000_000;
const TICKS_PER_SECOND: i64 = 10_000_000;

/// AD LDS has this attribute instead of userAccountControl.
const DISABLED_IN_LDS: &str = "msDS-UserAccountDisabled";

/// Attributes that every account of a domain has.
const MANDATORY: [&str; 5] = [
    "userAccountControl",
    "accountExpires",
    "pwdLastSet",
    "objectSid",
    "primaryGroupID",
];

/// The ports of the global catalog, which by default lacks accountExpires, pwdLastSet and logonHours.
pub(crate) const CATALOG_PORTS: [u16; 2] = [3268, 3269];

/// Attributes that show the state of an account.
pub(crate) const STATE_ATTRIBUTES: [&str; 9] = [
    DISABLED_IN_LDS,
    "userAccountControl",
    "msDS-User-Account-Control-Computed",
    "accountExpires",
    "pwdLastSet",
    "whenChanged",
    "logonHours",
    "objectSid",
    "primaryGroupID",
];

/// Whether this is a partition without users. Its host name is often in no certificate, so it must not be asked.
pub(crate) fn is_system_partition(base: &str) -> bool {
    let base = Dn::parse_lossy(base).key();
    SYSTEM_PARTITIONS.iter().any(|start| base.starts_with(start))
}

/// Why a bind was refused, from `data 52e` in its diagnostic message; `None` without such a code.
pub(crate) fn denied(text: &str) -> Option<Denied> {
    Some(match sub_code(text)? {
        0x525 => Denied::NotFound,
        0x52e => Denied::WrongPassword,
        0x530 => Denied::NotPermittedNow,
        0x52f | 0x531 | 0x569 => Denied::NotPermittedHere,
        0x532 => Denied::PasswordExpired,
        0x533 => Denied::Disabled,
        0x701 => Denied::Expired,
        0x773 => Denied::MustChangePassword,
        0x775 => Denied::Locked,
        _ => return None,
    })
}

fn sub_code(text: &str) -> Option<u32> {
    let (_, behind) = text.split_once("data ")?;
    let digits: String = behind.chars().take_while(char::is_ascii_hexdigit).take(8).collect();
    u32::from_str_radix(&digits, 16).ok()
}

/// Why a new password was refused, from the Win32 error at the start of the diagnostic message. Active Directory has
/// one code for all rules; Samba names the rule in words.
pub(crate) fn password_refused(text: &str) -> Option<PasswordRefused> {
    let digits = text.split(':').next()?.trim();
    match u32::from_str_radix(digits, 16).ok()? {
        0x56 => Some(PasswordRefused::WrongOld),
        0x775 => Some(PasswordRefused::Denied(Denied::Locked)),
        0x5 => Some(PasswordRefused::NotAllowed),
        0x52d => Some(rule(&text.to_ascii_lowercase())),
        _ => None,
    }
}

fn rule(text: &str) -> PasswordRefused {
    let says = |words: &[&str]| words.iter().any(|word| text.contains(word));
    if says(&["too short"]) {
        PasswordRefused::TooShort
    } else if says(&["history", "already used", "previous"]) {
        PasswordRefused::InHistory
    } else if says(&["too young", "too recent", "minimum password age"]) {
        PasswordRefused::TooYoung
    } else if says(&["complex"]) {
        PasswordRefused::TooSimple
    } else {
        PasswordRefused::Policy
    }
}

/// The attributes that the account must have, but that its entry does not show.
pub(crate) fn unreadable(entry: &Entry) -> Vec<&'static str> {
    let lacks = |name: &str| entry.bytes(name).is_none();
    // A domain grants objectSid and primaryGroupID together, as General Information. AD LDS has only the first.
    let is_lds = !lacks("objectSid") && lacks("primaryGroupID") && lacks("userAccountControl");
    MANDATORY.into_iter().filter(|name| !is_lds && lacks(name)).collect()
}

/// The state of an account at the given time, as far as it is not [`unreadable`].
pub(crate) fn state(entry: &Entry, now_s: i64) -> AccountState {
    let flags = entry.number("userAccountControl").unwrap_or_default();
    let computed = entry.number("msDS-User-Account-Control-Computed").unwrap_or_default();
    let expires = entry
        .number("accountExpires")
        .filter(|expires| !NEVER.contains(expires));
    let never_expires = flags & PASSWORD_NEVER_EXPIRES != 0;
    AccountState {
        is_disabled: flags & DISABLED != 0 || entry.is_true(DISABLED_IN_LDS),
        is_expired: expires.is_some_and(|expires| expires.saturating_sub(EPOCH_TICKS) / TICKS_PER_SECOND <= now_s),
        is_locked: computed & LOCKED_OUT != 0,
        is_outside_hours: entry.bytes("logonHours").is_some_and(|hours| !permits(hours, now_s)),
        must_change_password: entry.number("pwdLastSet") == Some(0) && !never_expires,
        is_password_expired: computed & PASSWORD_EXPIRED != 0,
    }
}

/// logonHours has one bit for each hour of the week in UTC, from Sunday on, the lowest bit first ([MS-SAMR] §2.2.6.5).
fn permits(hours: &[u8], now_s: i64) -> bool {
    // 1970 started on a Thursday.
    let hour = (now_s / 3_600 + 4 * 24).rem_euclid(7 * 24) as usize;
    hours.get(hour / 8).is_some_and(|byte| byte & (1 << (hour % 8)) != 0)
}

/// When the password was set, in ms since 1970; `None` if the entry does not say.
pub(crate) fn password_set_ms(entry: &Entry) -> Option<u64> {
    let ticks = entry.number("pwdLastSet")?.checked_sub(EPOCH_TICKS)?;
    u64::try_from(ticks)
        .ok()
        .map(|ticks| ticks / (TICKS_PER_SECOND.unsigned_abs() / 1_000))
}

/// The control that applies the password history to a reset: `SEQUENCE { Flags INTEGER 1 }`. It is not critical, so
/// that controllers that do not know it still reset passwords.
pub(crate) fn enforce_history() -> RawControl {
    RawControl {
        ctype: POLICY_HINTS.to_owned(),
        crit: false,
        val: Some(vec![0x30, 3, 0x02, 1, 1]),
    }
}

/// A GUID in its usual notation: the first three parts are little-endian ([MS-DTYP] §2.3.4.2).
pub(crate) fn guid(bytes: &[u8]) -> Option<String> {
    let bytes: [u8; 16] = bytes.try_into().ok()?;
    let order = [3, 2, 1, 0, 5, 4, 7, 6, 8, 9, 10, 11, 12, 13, 14, 15];
    let mut text = String::with_capacity(36);
    for (at, from) in order.into_iter().enumerate() {
        if [4, 6, 8, 10].contains(&at) {
            text.push('-');
        }
        let _ = write!(text, "{:02x}", bytes[from]);
    }
    Some(text)
}

/// The search base for the primary group, which does not list its members: the domain part of the person's SID, and the
/// group number from the person's entry.
pub(crate) fn primary_group(entry: &Entry) -> Option<String> {
    let number = u32::try_from(entry.number("primaryGroupID")?).ok()?;
    let mut parts = sid(entry.bytes("objectSid")?)?;
    *parts.last_mut()? = number.into();
    Some(format!("<SID={}>", sid_text(&parts)))
}

/// The entry's SID in its usual notation.
pub(crate) fn security_id(entry: &Entry) -> Option<String> {
    Some(sid_text(&sid(entry.bytes("objectSid")?)?))
}

fn sid_text(parts: &[u64]) -> String {
    let tail: String = parts.iter().map(|part| format!("-{part}")).collect();
    format!("S-1{tail}")
}

/// Authority and sub-authorities of a SID ([MS-DTYP] §2.4.2.2). There is at least one sub-authority.
fn sid(bytes: &[u8]) -> Option<Vec<u64>> {
    let (head, tail) = bytes.split_at_checked(8)?;
    let count = usize::from(*head.get(1)?);
    if head.first() != Some(&1) || !(1..=15).contains(&count) || tail.len() != count * 4 {
        return None;
    }
    let append = |number: u64, byte: &u8| number << 8 | u64::from(*byte);
    let authority = head[2..].iter().fold(0, append);
    let parts = tail.as_chunks().0.iter().map(|part| u32::from_le_bytes(*part).into());
    Some(std::iter::once(authority).chain(parts).collect())
}

/// A password in the format of unicodePwd: in quotation marks, as little-endian UTF-16 ([MS-ADTS] §3.1.1.3.1.5).
pub(crate) fn unicode_password(password: &str) -> Zeroizing<Vec<u8>> {
    let mut bytes = Zeroizing::new(Vec::with_capacity(password.len() * 2 + 4));
    let units = ["\"", password, "\""].into_iter().flat_map(str::encode_utf16);
    bytes.extend(units.flat_map(u16::to_le_bytes));
    bytes
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const SAID: &str = "80090308: LdapErr: DSID-0C09044E, comment: AcceptSecurityContext error, data ";

    #[test]
    fn sub_codes_are_told_apart() {
        for (code, expected) in [
            ("525", Denied::NotFound),
            ("52e", Denied::WrongPassword),
            ("530", Denied::NotPermittedNow),
            ("531", Denied::NotPermittedHere),
            ("532", Denied::PasswordExpired),
            ("533", Denied::Disabled),
            ("701", Denied::Expired),
            ("773", Denied::MustChangePassword),
            ("775", Denied::Locked),
        ] {
            assert_eq!(denied(&format!("{SAID}{code}, v2580\0")), Some(expected));
        }
        assert_eq!(denied("Invalid credentials"), None);
        assert_eq!(denied("data ü"), None);
    }

    #[test]
    fn identifiers_have_their_usual_notation() {
        let bytes: Vec<u8> = (0..16).collect();
        assert_eq!(guid(&bytes).as_deref(), Some("03020100-0504-0706-0809-0a0b0c0d0e0f"));
        let sid = [
            1, 5, 0, 0, 0, 0, 0, 5, 21, 0, 0, 0, 1, 0, 0, 0, 2, 0, 0, 0, 3, 0, 0, 0, 80, 4, 0, 0,
        ];
        let entry = Entry::with("cn=a", &[("objectSid", &sid), ("primaryGroupID", b"513")]);
        assert_eq!(primary_group(&entry).as_deref(), Some("<SID=S-1-5-21-1-2-3-513>"));
        assert_eq!(security_id(&entry).as_deref(), Some("S-1-5-21-1-2-3-1104"));
    }

    #[test]
    fn no_fact_hides_another() {
        // A Tuesday, 22:13 UTC, which is hour 70 of its week.
        let denials = |attributes: &[(&str, &[u8])]| {
            Vec::from_iter(state(&Entry::with("cn=a", attributes), 1_700_000_000).denials())
        };
        let (computed, past) = ("msDS-User-Account-Control-Computed", "132000000000000000");
        for (attribute, value, expected) in [
            ("userAccountControl", "512", None),
            ("userAccountControl", "514", Some(Denied::Disabled)),
            (DISABLED_IN_LDS, "TRUE", Some(Denied::Disabled)),
            (computed, "8388608", Some(Denied::PasswordExpired)),
            ("accountExpires", "9223372036854775807", None),
            ("pwdLastSet", "0", Some(Denied::MustChangePassword)),
        ] {
            assert_eq!(
                denials(&[(attribute, value.as_bytes())]),
                Vec::from_iter(expected),
                "{value}"
            );
        }
        assert_eq!(denials(&[("pwdLastSet", b"0"), ("userAccountControl", b"66048")]), []);
        let both = denials(&[(computed, b"16"), ("accountExpires", past.as_bytes())]);
        assert_eq!(both, [Denied::Expired, Denied::Locked]);
        let mut hours = [0; 21];
        hours[8] = 1 << 6;
        assert_eq!(denials(&[("logonHours", &hours)]), []);
        assert_eq!(
            denials(&[("logonHours", &hours.map(|byte| !byte))]),
            [Denied::NotPermittedNow]
        );
    }

    #[test]
    fn a_catalog_hides_the_expiry_and_lds_hides_nothing() {
        let missing = |present: &[&str]| {
            let attributes = Vec::from_iter(present.iter().map(|name| (*name, &b"1"[..])));
            unreadable(&Entry::with("cn=a", &attributes))
        };
        let in_catalog = ["userAccountControl", "objectSid", "primaryGroupID"];
        assert_eq!(missing(&in_catalog), ["accountExpires", "pwdLastSet"]);
        assert!(missing(&["objectSid"]).is_empty());
        assert_eq!(missing(&[]), MANDATORY);
    }

    #[test]
    fn a_password_is_quoted_utf16() {
        assert_eq!(unicode_password("aé")[..], [b'"', 0, b'a', 0, 0xe9, 0, b'"', 0]);
    }

    proptest! {
        #[test]
        fn no_bytes_panic(bytes in prop::collection::vec(any::<u8>(), 0..80), text in ".{0,60}") {
            let _ = (sid(&bytes), guid(&bytes), denied(&text), password_refused(&text));
        }
    }
}
