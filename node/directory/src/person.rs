//! A person in a directory, independent of how the directory names the attributes.

use crate::{
    active_directory,
    connection::Entry,
    settings::{Attributes, Kind},
};

/// A person in a directory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Person {
    /// Distinguished name of the entry. It changes when the person is renamed or moved.
    pub dn: String,
    /// Identifier that never changes.
    pub unique_id: Option<String>,
    /// Login name, in its canonical spelling.
    pub name: String,
    /// Further values of the attribute with the login name, and the addresses in the login attributes.
    pub other_names: Vec<String>,
    /// Display name.
    pub display_name: Option<String>,
    /// Mail address.
    pub mail: Option<String>,
    /// Number for text messages.
    pub mobile: Option<String>,
    /// Number for voice calls.
    pub phone: Option<String>,
    /// Preferred language.
    pub language: Option<String>,
    /// Distinguished name of the person who approves for this one.
    pub manager: Option<String>,
    /// The values of the further attributes, each with its name.
    pub extra: Vec<(String, String)>,
    /// Groups, if the settings say how to find them.
    pub groups: Vec<Group>,
    /// Some groups are missing: there are more than `limits::GROUPS_MAX`, or they are nested too deeply.
    pub groups_are_cut: bool,
    /// Whether the account can be used.
    pub state: AccountState,
    /// When the password was set, in ms since 1970 by the directory's clock. Only Active Directory is asked.
    pub password_set_ms: Option<u64>,
    /// The directory's warning about the password, after a login.
    pub password_warning: Option<PasswordWarning>,
}

/// A group.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Group {
    /// Distinguished name.
    pub dn: String,
    /// Common name.
    pub cn: String,
}

/// State of an account, as far as its entry shows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum AccountState {
    /// It can be used.
    Enabled,
    /// Disabled by an administrator.
    Disabled,
    /// Locked after too many wrong passwords.
    Locked,
    /// The account has expired.
    Expired,
    /// The password has expired.
    PasswordExpired,
    /// The password must be changed before the next login.
    MustChangePassword,
}

/// A directory's warning about a correct password.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PasswordWarning {
    /// It expires in this many seconds.
    ExpiresInSeconds(u32),
    /// It has expired, and is accepted this many more times.
    GraceLoginsLeft(u32),
}

/// Attributes that show the state of an account outside Active Directory: OpenLDAP's ppolicy, 389 Directory Server,
/// eDirectory, and the shadow password suite.
const STATE_ATTRIBUTES: [&str; 5] = [
    "pwdAccountLockedTime",
    "pwdReset",
    "nsAccountLock",
    "loginDisabled",
    "shadowExpire",
];

/// Value of pwdAccountLockedTime if an administrator locked the account permanently (draft-behera-ldap-password-policy
/// §5.3.3).
const LOCKED_FOR_EVER: &str = "000001010000Z";

const DAY_S: i64 = 86_400;

/// All attributes to request.
pub(crate) fn wanted(attributes: &Attributes, kind: Kind) -> Vec<&str> {
    let state: &[&str] = match kind {
        Kind::Ldap => &STATE_ATTRIBUTES,
        Kind::ActiveDirectory => &active_directory::STATE_ATTRIBUTES,
    };
    let named = attributes.named().map(|(_, name)| name);
    named.chain(state.iter().copied()).collect()
}

/// Reads a person from an entry; `None` if it has no login name.
pub(crate) fn person(entry: &Entry, attributes: &Attributes, kind: Kind, now_s: i64) -> Option<Person> {
    let text = |name: &Option<String>| entry.text(name.as_deref()?).map(str::to_owned);
    Some(Person {
        dn: entry.dn.clone(),
        unique_id: attributes.unique_id.as_deref().and_then(|name| unique_id(entry, name)),
        name: entry.text(&attributes.name)?.to_owned(),
        other_names: Vec::new(),
        display_name: text(&attributes.display_name),
        mail: text(&attributes.mail),
        mobile: text(&attributes.mobile),
        phone: text(&attributes.phone),
        language: text(&attributes.language),
        manager: text(&attributes.manager),
        extra: attributes
            .extra
            .iter()
            .flat_map(|(name, own)| entry.texts(own).map(|value| (name.clone(), value.to_owned())))
            .collect(),
        groups: Vec::new(),
        groups_are_cut: false,
        state: match kind {
            Kind::Ldap => state(entry, now_s),
            Kind::ActiveDirectory => active_directory::state(entry, now_s),
        },
        password_set_ms: active_directory::password_set_ms(entry),
        password_warning: None,
    })
}

/// Text as it is, a GUID as a GUID, other bytes in hexadecimal.
fn unique_id(entry: &Entry, name: &str) -> Option<String> {
    let bytes = entry.bytes(name).filter(|bytes| (1..=128).contains(&bytes.len()))?;
    if name.eq_ignore_ascii_case("objectGUID") {
        return active_directory::guid(bytes);
    }
    match std::str::from_utf8(bytes) {
        Ok(text) if !text.chars().any(char::is_control) => Some(text.to_owned()),
        _ => Some(bytes.iter().map(|byte| format!("{byte:02x}")).collect()),
    }
}

fn state(entry: &Entry, now_s: i64) -> AccountState {
    let locked = entry.text("pwdAccountLockedTime");
    let ends_s = entry
        .number("shadowExpire")
        .filter(|day| *day >= 0)
        .map(|day| day.saturating_mul(DAY_S));
    if entry.is_true("nsAccountLock") || entry.is_true("loginDisabled") || locked == Some(LOCKED_FOR_EVER) {
        AccountState::Disabled
    } else if locked.is_some() {
        AccountState::Locked
    } else if ends_s.is_some_and(|ends_s| ends_s <= now_s) {
        AccountState::Expired
    } else if entry.is_true("pwdReset") {
        AccountState::MustChangePassword
    } else {
        AccountState::Enabled
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read(attributes: &[(&str, &[u8])]) -> Option<Person> {
        let entry = Entry::with("uid=alice,dc=x", attributes);
        person(&entry, &Attributes::usual(Kind::Ldap), Kind::Ldap, 1_700_000_000)
    }

    #[test]
    fn attributes_are_found_whatever_their_case() {
        let alice = read(&[("UID", b"alice"), ("Mail", b" a@x "), ("mobile", b"\xff"), ("cn", b"")]).unwrap();
        assert_eq!((alice.name.as_str(), alice.mail.as_deref()), ("alice", Some("a@x")));
        assert_eq!((alice.mobile, alice.display_name), (None, None));
        assert_eq!(read(&[("cn", b"nobody")]), None);
    }

    #[test]
    fn states_are_told_apart() {
        let state = |name: &str, value: &[u8]| read(&[("uid", b"a"), (name, value)]).unwrap().state;
        assert_eq!(state("pwdAccountLockedTime", b"000001010000Z"), AccountState::Disabled);
        assert_eq!(state("pwdAccountLockedTime", b"20260101000000Z"), AccountState::Locked);
        assert_eq!(state("shadowExpire", b"19000"), AccountState::Expired);
        assert_eq!(state("shadowExpire", b"-1"), AccountState::Enabled);
        assert_eq!(state("pwdReset", b"TRUE"), AccountState::MustChangePassword);
        assert_eq!(state("nsAccountLock", b"true"), AccountState::Disabled);
    }
}
