//! A person in a directory, independent of how the directory names the attributes.

use crate::{
    account::{self, AccountState},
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
    /// The same according to the attributes of Samba and Kerberos, which a bind may ignore.
    pub service_state: AccountState,
    /// Attributes that every account has, but that could not be read. If there are any, `state` may be incomplete.
    pub unreadable: Vec<&'static str>,
    /// The filters exclude the members of a group, and the entry's memberships may be hidden from them.
    pub may_be_excluded: bool,
    /// When the password was set, in ms since 1970 by the directory's clock. Active Directory erases this time while
    /// the password must be changed.
    pub password_set_ms: Option<u64>,
    /// In Active Directory, a time after which this controller has not changed the entry, in ms since 1970.
    pub unchanged_since_ms: Option<u64>,
    /// In Active Directory, the security identifier, such as `S-1-5-21-1-2-3-1104`.
    pub sid: Option<String>,
    /// The directory's warning about the password, after a login.
    pub password_warning: Option<PasswordWarning>,
    /// The entry is on a server named in a referral.
    pub is_referred: bool,
    /// A server whose entry with this name would come first could not be asked.
    pub may_have_namesake: bool,
}

impl Person {
    /// The key of the person's cached groups. The distinguished name alone can pass to someone else.
    pub(crate) fn cache_key(&self) -> String {
        format!("id={},{}", self.unique_id.as_deref().unwrap_or_default(), self.dn)
    }
}

/// A group.
#[derive(Debug, Clone, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Group {
    /// Distinguished name.
    pub dn: String,
    /// Common name.
    pub cn: String,
    /// A filter that finds the entry whatever its name; empty if its unique ID cannot be read.
    pub unique_id: String,
    /// The same for another ID. In 389 Directory Server and FreeIPA, an older entry can gain `entryUUID` at any time.
    pub second_id: Option<String>,
    /// Whether the person is in it only through groups that the base or the filter excludes. It must grant nothing.
    pub only_restricts: bool,
}

/// A directory's warning about a correct password.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PasswordWarning {
    /// It expires in this many seconds.
    ExpiresInSeconds(u32),
    /// It has expired, and is accepted this many more times.
    GraceLoginsLeft(u32),
}

/// All attributes to request.
pub(crate) fn wanted(attributes: &Attributes, kind: Kind) -> Vec<&str> {
    let state: &[&str] = match kind {
        Kind::Ldap => &account::STATE_ATTRIBUTES,
        Kind::ActiveDirectory => &active_directory::STATE_ATTRIBUTES,
    };
    let named = attributes.named().map(|(_, name)| name);
    named.chain(state.iter().copied()).collect()
}

/// Reads a person from an entry; `None` if it has no login name.
pub(crate) fn person(entry: &Entry, attributes: &Attributes, kind: Kind, now_s: i64) -> Option<Person> {
    let text = |name: &Option<String>| entry.text(name.as_deref()?).map(str::to_owned);
    let unreadable = match kind {
        Kind::Ldap => Vec::new(),
        Kind::ActiveDirectory => active_directory::unreadable(entry),
    };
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
            Kind::Ldap => account::state(entry, now_s),
            Kind::ActiveDirectory => active_directory::state(entry, now_s),
        },
        service_state: account::service_state(entry, now_s),
        unreadable,
        may_be_excluded: false,
        password_set_ms: password_set_ms(entry),
        // The time has whole seconds.
        unchanged_since_ms: account::time_ms(entry, "whenChanged").map(|at_ms| at_ms.saturating_add(999)),
        sid: active_directory::security_id(entry),
        password_warning: None,
        is_referred: false,
        may_have_namesake: false,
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

/// See [`Person::password_set_ms`].
pub(crate) fn password_set_ms(entry: &Entry) -> Option<u64> {
    active_directory::password_set_ms(entry).or_else(|| account::password_set_ms(entry))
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
}
