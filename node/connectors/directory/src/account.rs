//! What an entry says about its account and its password.
//!
//! The facts are independent. An expired account that is also locked is still expired, so no code may test one fact to
//! rule out another.

use jiff::{civil::DateTime, tz::Offset};

use crate::{connection::Entry, directory::Denied};

/// The state of an account, as far as its entry shows it. By default, nothing is wrong with it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct AccountState {
    /// Disabled by an administrator.
    pub is_disabled: bool,
    /// The account has expired.
    pub is_expired: bool,
    /// Locked after too many wrong passwords.
    pub is_locked: bool,
    /// Its logon hours do not include the current time.
    pub is_outside_hours: bool,
    /// The password must be changed before the next login.
    pub must_change_password: bool,
    /// The password has expired.
    pub is_password_expired: bool,
}

impl AccountState {
    /// Everything that is wrong with the account, the most serious first.
    pub fn denials(self) -> impl Iterator<Item = Denied> {
        let all = [
            (self.is_disabled, Denied::Disabled),
            (self.is_expired, Denied::Expired),
            (self.is_locked, Denied::Locked),
            (self.is_outside_hours, Denied::NotPermittedNow),
            (self.must_change_password, Denied::MustChangePassword),
            (self.is_password_expired, Denied::PasswordExpired),
        ];
        all.into_iter().filter(|(holds, _)| *holds).map(|(_, denied)| denied)
    }

    /// Whether the account stays unusable until an administrator changes it.
    #[must_use]
    pub fn is_closed(self) -> bool {
        self.is_disabled || self.is_expired
    }
}

pub(crate) const LOCKED_TIME: &str = "pwdAccountLockedTime";
pub(crate) const POLICY: &str = "pwdPolicySubentry";

/// When the password was set, according to OpenLDAP's ppolicy and to FreeIPA.
pub(crate) const PASSWORD_TIMES: [&str; 2] = ["pwdChangedTime", "krbLastPwdChange"];

/// Attributes that show the state of an account outside Active Directory: OpenLDAP's ppolicy, 389 Directory Server,
/// eDirectory, the shadow password suite, Samba and Kerberos.
pub(crate) const STATE_ATTRIBUTES: [&str; 11] = [
    LOCKED_TIME,
    POLICY,
    PASSWORD_TIMES[0],
    PASSWORD_TIMES[1],
    "pwdReset",
    "nsAccountLock",
    "loginDisabled",
    "shadowExpire",
    "sambaAcctFlags",
    "krbPrincipalExpiration",
    "krbPasswordExpiration",
];

/// Value of pwdAccountLockedTime if an administrator locked the account permanently (draft-behera-ldap-password-policy
/// §5.3.3).
const LOCKED_FOR_EVER: &str = "000001010000Z";

const DAY_S: i64 = 86_400;

/// The state of an account outside Active Directory.
pub(crate) fn state(entry: &Entry, now_s: i64) -> AccountState {
    let locked = entry.text(LOCKED_TIME);
    let last_day = entry.number("shadowExpire").filter(|day| *day >= 0);
    AccountState {
        is_disabled: entry.is_true("nsAccountLock")
            || entry.is_true("loginDisabled")
            || locked == Some(LOCKED_FOR_EVER),
        is_expired: last_day.is_some_and(|day| day.saturating_mul(DAY_S) <= now_s),
        is_locked: locked.is_some_and(|time| time != LOCKED_FOR_EVER),
        must_change_password: entry.is_true("pwdReset"),
        ..AccountState::default()
    }
}

/// The state that Samba and Kerberos keep in an entry. A date that cannot be read counts as past.
pub(crate) fn service_state(entry: &Entry, now_s: i64) -> AccountState {
    let has_flag = |flag: char| entry.text("sambaAcctFlags").is_some_and(|flags| flags.contains(flag));
    let has_passed = |name: &str| {
        entry
            .text(name)
            .is_some_and(|time| seconds(time).is_none_or(|end_s| end_s <= now_s))
    };
    AccountState {
        is_disabled: has_flag('D'),
        is_expired: has_passed("krbPrincipalExpiration"),
        is_locked: has_flag('L'),
        is_password_expired: has_passed("krbPasswordExpiration"),
        ..AccountState::default()
    }
}

/// When the password was set outside Active Directory, in ms since 1970; `None` if the entry does not say.
pub(crate) fn password_set_ms(entry: &Entry) -> Option<u64> {
    PASSWORD_TIMES.iter().filter_map(|name| time_ms(entry, name)).max()
}

/// The time in an attribute, in ms since 1970, without fractions of a second.
pub(crate) fn time_ms(entry: &Entry, attribute: &str) -> Option<u64> {
    u64::try_from(seconds(entry.text(attribute)?)?).ok()?.checked_mul(1_000)
}

/// Reads a generalized time in UTC (RFC 4517 §3.3.13).
fn seconds(time: &str) -> Option<i64> {
    let whole = time.strip_suffix('Z')?.split('.').next()?;
    let time = DateTime::strptime("%Y%m%d%H%M%S", whole).ok()?;
    // The last day of the year 9999 stands for never, and is beyond the range of timestamps.
    Some(Offset::UTC.to_timestamp(time).map_or(i64::MAX, |time| time.as_second()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn denials(attributes: &[(&str, &str)]) -> Vec<Denied> {
        let attributes = Vec::from_iter(attributes.iter().map(|(name, value)| (*name, value.as_bytes())));
        let (entry, now_s) = (Entry::with("uid=a", &attributes), 1_700_000_000);
        let (own, of_services) = (state(&entry, now_s), service_state(&entry, now_s));
        own.denials().chain(of_services.denials()).collect()
    }

    #[test]
    fn no_fact_hides_another() {
        for (attribute, value, expected) in [
            (LOCKED_TIME, "000001010000Z", Some(Denied::Disabled)),
            ("shadowExpire", "-1", None),
            ("nsAccountLock", "true", Some(Denied::Disabled)),
            ("sambaAcctFlags", "[UX         ]", None),
            ("sambaAcctFlags", "[DU         ]", Some(Denied::Disabled)),
            ("sambaAcctFlags", "[LU         ]", Some(Denied::Locked)),
            ("krbPrincipalExpiration", "20200101000000Z", Some(Denied::Expired)),
            ("krbPrincipalExpiration", "99991231235959Z", None),
        ] {
            assert_eq!(denials(&[(attribute, value)]), Vec::from_iter(expected), "{value}");
        }
        let all = [
            (LOCKED_TIME, "20260101000000Z"),
            ("shadowExpire", "19000"),
            ("pwdReset", "TRUE"),
        ];
        assert_eq!(
            denials(&all),
            [Denied::Expired, Denied::Locked, Denied::MustChangePassword]
        );
    }

    #[test]
    fn times_may_have_a_fraction() {
        assert_eq!(seconds("19700101000100.0Z"), Some(60));
        assert_eq!(seconds("19700101000100Z"), Some(60));
        assert_eq!(seconds("yesterday"), None);
    }
}
