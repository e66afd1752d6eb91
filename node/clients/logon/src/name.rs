//! The one parser for the names that users type, Remote Desktop passes on, and settings contain.

use std::fmt;

use crate::Account;

/// A name in the two parts that Windows takes. It identifies no one: only the SID that Windows finds for it does.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct LogonName {
    /// A domain or this computer. Empty for a UPN.
    pub domain: String,
    /// An account name or a UPN.
    pub user: String,
}

impl LogonName {
    /// Reads `DOMAIN\user`, `.\user`, a UPN, or a name alone, which belongs to the joined domain if there is one.
    pub fn parse(text: &str, computer: &str, joined: Option<&str>) -> Option<Self> {
        let text = text.trim();
        let (domain, user) = match text.split_once('\\') {
            Some(("", _)) => return None,
            Some((".", user)) => (computer, user),
            Some(parts) => parts,
            None if text.contains('@') => ("", text),
            None => (joined.unwrap_or(computer), text),
        };
        // Windows reads a name that starts with @@ as a reference to a certificate or a stored credential.
        let invalid = user.split('@').any(str::is_empty) || user.contains('\\') || text.contains(char::is_control);
        (!invalid).then(|| Self {
            domain: domain.to_owned(),
            user: user.to_owned(),
        })
    }
}

impl fmt::Display for Account {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}\\{}", self.domain, self.user)
    }
}

/// Compares names without regard to case. Look-alikes that only convert in one direction, such as the Kelvin sign and
/// K, are different accounts to Windows.
pub(crate) fn same(one: &str, other: &str) -> bool {
    one.to_lowercase() == other.to_lowercase() && one.to_uppercase() == other.to_uppercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_form_is_split_as_windows_expects() {
        for (text, joined, domain, user) in [
            (r"LAB\Alice", Some("CORP"), "LAB", "Alice"),
            (r".\alice", Some("CORP"), "PC", "alice"),
            (" alice ", Some("CORP"), "CORP", "alice"),
            ("alice", None, "PC", "alice"),
            ("a@corp.example", Some("CORP"), "", "a@corp.example"),
            (
                r"MicrosoftAccount\a@example.org",
                None,
                "MicrosoftAccount",
                "a@example.org",
            ),
        ] {
            let name = LogonName::parse(text, "PC", joined).unwrap();
            assert_eq!((&*name.domain, &*name.user), (domain, user));
        }
        for text in ["", r"\a", r"CORP\", r"A\B\c", "a@", "@@Bcard", "admin\0x"] {
            assert_eq!(LogonName::parse(text, "PC", None), None, "{text}");
        }
    }

    #[test]
    fn look_alikes_are_different_names() {
        assert!(same("Jörg", "JÖRG"));
        assert!(!same("\u{212a}im", "kim") && !same("admın", "admin"));
    }
}
