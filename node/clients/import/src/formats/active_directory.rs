//! What exports of Active Directory have in common, whether they are LDIF (`ldifde`) or tables (`csvde`, `Get-ADUser`).

use std::collections::BTreeSet;

use quorate_address::dn::{self, Dn};
use quorate_message::{FieldError, Message, msg};

use crate::formats::fields;
use crate::limits;

/// Bits of userAccountControl: the account is disabled, and it belongs to a machine or to another domain.
const ACCOUNT_DISABLED: u64 = 0x0002;
const MACHINE_ACCOUNT: u64 = 0x0800 | 0x1000 | 0x2000;
const SMART_CARD_REQUIRED: u64 = 0x4_0000;

const PERSON: [&str; 7] = [
    "inetorgperson",
    "organizationalperson",
    "person",
    "user",
    "posixaccount",
    "account",
    "inetuser",
];

/// Classes whose objects also have the class of a person, but cannot log in.
const NOBODY: [&str; 3] = ["computer", "contact", "foreignsecurityprincipal"];

/// What userAccountControl says.
pub(crate) struct AccountControl {
    pub(crate) is_disabled: bool,
    pub(crate) is_machine: bool,
    needs_smart_card: bool,
}

impl AccountControl {
    /// The restriction that is lost, if there is one.
    pub(crate) fn note(&self) -> Option<Message> {
        self.needs_smart_card
            .then(|| msg::restriction_not_imported("smartcardlogonrequired"))
    }
}

pub(crate) fn account_control(text: &str) -> Result<AccountControl, FieldError> {
    let bits = fields::number("userAccountControl", text)?;
    Ok(AccountControl {
        is_disabled: bits & ACCOUNT_DISABLED != 0,
        is_machine: bits & MACHINE_ACCOUNT != 0,
        needs_smart_card: bits & SMART_CARD_REQUIRED != 0,
    })
}

/// Whether an object with these classes is a person who can log in.
pub(crate) fn is_person<'c>(classes: impl Iterator<Item = &'c [u8]>) -> bool {
    let (mut person, mut nobody) = (false, false);
    for class in classes {
        let is_one_of = |names: &[&str]| names.iter().any(|name| class.eq_ignore_ascii_case(name.as_bytes()));
        person |= is_one_of(&PERSON);
        nobody |= is_one_of(&NOBODY);
    }
    person && !nobody
}

/// Adds the group that a value of memberOf names: the CN of a distinguished name, or the text itself.
pub(crate) fn add_group(groups: &mut BTreeSet<String>, text: &str) -> Result<(), FieldError> {
    if groups.len() >= limits::GROUPS_PER_USER {
        let problem = msg::has_more_entries_than(limits::GROUPS_PER_USER);
        return Err(FieldError::new("memberOf", problem, None));
    }
    let name = Dn::parse_lossy(text);
    groups.insert(fields::group_name("memberOf", name.first_value().unwrap_or(text))?);
    Ok(())
}

/// The values of memberOf in one cell, between `;` or `|`, or on lines of their own. Commas belong to the names.
pub(crate) fn add_groups(groups: &mut BTreeSet<String>, cell: &str) -> Result<(), FieldError> {
    let names = dn::split(cell, &[';', '|', '\n']);
    let mut names = names.map(str::trim).filter(|name| !name.is_empty());
    names.try_for_each(|name| add_group(groups, name))
}

/// Export-Csv writes the name of a type where a value is a list.
pub(crate) fn refuse_type_name(field: &'static str, text: &str) -> Result<(), FieldError> {
    let is_type = text.starts_with("Microsoft.ActiveDirectory.") || text.starts_with("System.") && text.ends_with("[]");
    if !is_type {
        return Ok(());
    }
    let command = "Select-Object *,@{n='memberOf';e={$_.memberOf -join ';'}} -ExcludeProperty memberOf";
    Err(FieldError::new(field, msg::has_powershell_type(command), None))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn groups(cell: &str) -> Vec<String> {
        let mut groups = BTreeSet::new();
        add_groups(&mut groups, cell).unwrap();
        groups.into_iter().collect()
    }

    #[test]
    fn groups_are_named_by_their_cn() {
        let two = "CN=VPN Users,OU=Groups,DC=example,DC=org;CN=Staff\\; all,DC=example,DC=org";
        assert_eq!(groups(two), ["Staff; all", "VPN Users"]);
        assert_eq!(groups("vpn|staff"), ["staff", "vpn"]);
    }

    #[test]
    fn machines_and_contacts_are_nobody() {
        let is_person = |classes: &[&str]| is_person(classes.iter().map(|class| class.as_bytes()));
        assert!(is_person(&["top", "person", "organizationalPerson", "user"]));
        assert!(!is_person(&["top", "person", "organizationalPerson", "contact"]));
        assert!(!is_person(&["user", "computer"]) && !is_person(&["group"]));
        assert!(account_control("4096").is_ok_and(|account| account.is_machine && !account.is_disabled));
        assert!(account_control("514").is_ok_and(|account| account.is_disabled && !account.is_machine));
    }
}
