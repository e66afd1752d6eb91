//! Names of groups, with the keys by which the cluster compares them.
//!
//! A rule can name a group in three ways: `admins` is any group with that name, `CORP\admins` is any with that name in
//! one directory, and a distinguished name is one entry. A distinguished name can follow a domain too.

use std::collections::BTreeSet;

use quorate_address::dn::Dn;
use quorate_core::references::EntryId;
use quorate_core::{Group, GroupKeys, Level, LevelRule, State};
use quorate_credentials::fold_text;

/// A group as an administrator has typed it. It has keys only if the cluster's level can store them.
#[must_use]
pub fn read_group(state: &State, typed: &str) -> Group {
    match state.level() >= Level::THIRD {
        true => group_with_keys(state, typed),
        false => typed.into(),
    }
}

/// As [`read_group`], at any level: for a group that is compared but not stored.
pub(crate) fn group_with_keys(state: &State, typed: &str) -> Group {
    let qualified = typed.split_once('\\').and_then(|(domain, rest)| {
        let domain = fold_text(domain);
        let directory = state.directory_of_domain(&domain).filter(|_| !domain.is_empty())?;
        Some((directory.id, rest))
    });
    let (directory, rest) = qualified.map_or((None, typed), |(id, rest)| (Some(id), rest));
    let entry = canonical(rest).as_deref().map(GroupKeys::digest);
    let keys = GroupKeys {
        entry,
        folded: folded(typed),
        directory,
        id: None,
        restricting_id: None,
    };
    Group::new(typed, keys)
}

/// A group that a directory lists. One whose name cannot be stored gets a repaired name, so that its entry still
/// counts.
pub(crate) fn listed_group(level: Level, name: &str, dn: &str, unique_id: &str) -> Group {
    let name = name.replace(char::is_control, "\u{fffd}");
    let name = name[..name.floor_char_boundary(quorate_core::limits::NAME_BYTES)].trim_matches(' ');
    if level < Level::THIRD {
        return name.into();
    }
    let keys = GroupKeys {
        entry: canonical(dn).as_deref().map(GroupKeys::digest),
        folded: folded(name),
        directory: None,
        id: EntryId::of(unique_id).filter(|_| level.has(LevelRule::BoundNames)),
        restricting_id: None,
    };
    Group::new(name, keys)
}

/// The names that are stored without the keys that they need, each with its keys. Reads every user.
pub(crate) fn unfolded_groups(state: &State) -> BTreeSet<Group> {
    let local = state.users_by_id().filter_map(|user| user.local.as_ref());
    let stored = state.named_groups().chain(local.flat_map(|local| &local.groups));
    let names: BTreeSet<&str> = stored.filter(|group| !group.has_keys()).map(|group| &**group).collect();
    let groups = names.into_iter().map(|name| read_group(state, name));
    groups.filter(Group::has_keys).collect()
}

/// A name as it is written, and without what may be a domain.
pub(crate) fn spellings(name: &str) -> impl Iterator<Item = &str> {
    [name]
        .into_iter()
        .chain(name.split_once('\\').map(|(_domain, rest)| rest))
}

/// `None` if ignoring the case of ASCII letters has the same effect.
fn folded(name: &str) -> Option<Box<str>> {
    let folded = fold_text(name);
    (!folded.eq_ignore_ascii_case(name)).then(|| folded.into())
}

/// One spelling for a distinguished name (RFC 4514), whatever its case, escapes and blanks. `None` unless it has at
/// least two pairs: a group may well be called `a=b`. Digests of the result are stored, so it must never change.
fn canonical(dn: &str) -> Option<String> {
    let (dn, mut text) = (Dn::parse(dn)?, String::new());
    for (place, pair) in dn.parts().flat_map(|part| part.iter().enumerate()) {
        let separator = if place == 0 { ',' } else { '+' };
        let (attribute, value) = (pair.attribute.trim().to_ascii_lowercase(), fold_text(pair.value.trim()));
        let is_allowed = |byte: u8| byte.is_ascii_alphanumeric() || b"-.".contains(&byte);
        if attribute.is_empty() || !attribute.bytes().all(is_allowed) {
            return None;
        }
        // The length keeps a value from passing for several parts.
        text += &format!("{separator}{attribute}={}:{value}", value.len());
    }
    (dn.parts().flatten().count() > 1).then_some(text)
}

#[cfg(test)]
mod tests {
    use quorate_core::DirectoryId;

    use super::*;

    fn means(typed: &str, name: &str, dn: &str) -> bool {
        let member = listed_group(Level::THIRD, name, dn, "");
        group_with_keys(&State::new(), typed).means(&member, Some(DirectoryId(1)))
    }

    #[test]
    fn names_are_folded_as_user_names_are() {
        for typed in ["élèves", "ÉLÈVES", "E\u{301}le\u{300}ves", "Ｅ\u{301}lèves"] {
            assert!(means(typed, "Élèves", "cn=Élèves,dc=x"), "{typed}");
        }
        assert!(!means("eleves", "Élèves", "cn=Élèves,dc=x"));
        assert!(means("a=b", "A=B", r"cn=A\=B,dc=x"));
    }

    #[test]
    fn a_distinguished_name_means_one_entry_in_any_spelling() {
        let dn = r"cn=\c3\89l\c3\a8ves\2c A,ou=Paris,dc=x";
        assert!(means(r"CN=élèves\, a, OU=paris, DC=X", "Élèves, A", dn));
        assert!(!means(r"cn=élèves\, a,ou=lyon,dc=x", "Élèves, A", dn));
    }

    #[test]
    fn the_spellings_behind_stored_keys_do_not_change() {
        for (dn, stored) in [
            (r"CN=A\2C B, DC=x", Some(",cn=4:a, b,dc=1:x")),
            (r"cn=\c3\89\ ,dc=x", Some(",cn=2:é,dc=1:x")),
            ("uid=b+cn=a", Some(",uid=1:b+cn=1:a")),
            ("cn=,2.5.4.3=a=b", Some(",cn=0:,2.5.4.3=3:a=b")),
            (r"cn\=a,dc=x", Some(",cn=1:a,dc=1:x")),
            ("cn=a", None),
            ("cn=C++,dc=x", None),
            ("c_n=a,dc=x", None),
            (r"cn=a\4,dc=x", None),
        ] {
            assert_eq!(canonical(dn).as_deref(), stored, "{dn}");
        }
    }

    #[test]
    fn a_group_cannot_be_named_to_pass_for_another_entry() {
        let admins = "cn=admins,ou=it,dc=x";
        assert!(!means(admins, admins, r"cn=cn\=admins\,ou\=it\,dc\=x,ou=clubs,dc=x"));
        assert!(!means(admins, "admins", "cn=admins+ou=it,dc=x"));
        assert!(!means(admins, "admins,ou=it", r"cn=admins\,ou=it,dc=x"));
    }

    #[test]
    fn a_group_with_an_unusable_name_still_counts_by_its_entry() {
        let name = format!("a\n{}", "é".repeat(200));
        let group = listed_group(Level::THIRD, &name, "cn=a,dc=x", "");
        assert!(quorate_core::names::is_label(&group));
        assert!(means("cn=a,dc=x", &name, "cn=a,dc=x"));
    }
}
