//! Writes LDIF: users as inetOrgPerson, then their groups as groupOfNames.
//!
//! There is no version line at the start, although RFC 2849 has one: OpenLDAP's slapadd takes it for a record, and no
//! reader needs it.
//!
//! Passwords are not written. A disabled user is marked as OpenLDAP's password policy marks one that is permanently
//! locked (`pwdAccountLockedTime: 000001010000Z`). Loading this requires the relax control. The mark is needed all the
//! same: without it, the user would be enabled there.

use std::collections::BTreeMap;

use quorate_address::dn;

use crate::formats::{encoding::to_base64, model::ImportedUser};
use crate::limits;

/// Writes users and their groups below a base (`dc=example,dc=org`), in `ou=people` and `ou=groups`, which must exist.
/// The uid of a user with a domain is `name@domain`.
#[must_use]
pub fn ldif(users: &[ImportedUser], base: &str) -> String {
    ldif_pieces(users, base).collect()
}

/// The same file in pieces.
pub fn ldif_pieces(users: &[ImportedUser], base: &str) -> impl Iterator<Item = String> + Send {
    let name_of = move |user: &ImportedUser| format!("uid={},ou=people,{base}", dn::escape(&user.name.to_string()));
    let people = users
        .chunks(limits::ROWS_PER_PIECE)
        .enumerate()
        .map(move |(piece, users)| {
            let mut text = String::new();
            for (place, user) in users.iter().enumerate() {
                if piece + place > 0 {
                    text.push('\n');
                }
                push_person(&mut text, user, &name_of(user));
            }
            text
        });
    let mut groups: BTreeMap<&str, Vec<&ImportedUser>> = BTreeMap::new();
    for user in users {
        for group in &user.groups {
            groups.entry(group).or_default().push(user);
        }
    }
    people.chain(groups.into_iter().map(move |(group, members)| {
        let mut text = String::from("\n");
        push(&mut text, "dn", &format!("cn={},ou=groups,{base}", dn::escape(group)));
        push(&mut text, "objectClass", "groupOfNames");
        push(&mut text, "cn", group);
        for member in members {
            push(&mut text, "member", &name_of(member));
        }
        text
    }))
}

fn push_person(text: &mut String, user: &ImportedUser, name: &str) {
    let uid = &user.name.to_string();
    let full_name = user.display_name.as_deref().unwrap_or(uid);
    let surname = full_name.rsplit(' ').next().unwrap_or(full_name);
    push(text, "dn", name);
    push(text, "objectClass", "inetOrgPerson");
    push(text, "uid", uid);
    push(text, "cn", full_name);
    push(text, "sn", surname);
    let optional = [
        ("displayName", &user.display_name),
        ("mail", &user.mail),
        ("mobile", &user.mobile),
        ("preferredLanguage", &user.language),
    ];
    for (attribute, value) in optional {
        if let Some(value) = value {
            push(text, attribute, value);
        }
    }
    if !user.enabled {
        push(text, "pwdAccountLockedTime", "000001010000Z");
    }
}

/// Writes one attribute, folded, and in base 64 where RFC 2849 requires it.
fn push(text: &mut String, attribute: &str, value: &str) {
    let line = if is_safe(value) {
        format!("{attribute}: {value}")
    } else {
        format!("{attribute}:: {}", *to_base64(value.as_bytes()))
    };
    // The line is all ASCII now, so it can be folded anywhere.
    let (mut rest, mut room) = (line.as_str(), limits::LDIF_LINE);
    while rest.len() > room {
        let (head, tail) = rest.split_at(room);
        text.push_str(head);
        text.push_str("\n ");
        (rest, room) = (tail, limits::LDIF_LINE - 1);
    }
    text.push_str(rest);
    text.push('\n');
}

/// SAFE-STRING of RFC 2849, which must not end with a space either (note 8).
fn is_safe(value: &str) -> bool {
    value
        .bytes()
        .all(|byte| byte.is_ascii() && !matches!(byte, 0 | b'\n' | b'\r'))
        && !value.starts_with([' ', ':', '<'])
        && !value.ends_with(' ')
}
