//! The table of permissions, as text for review, and the rules that it must follow.

use std::{collections::BTreeSet, fmt::Write};

use quorate_core::{Permission, Role};
use strum::IntoEnumIterator;

use crate::golden;

fn table() -> String {
    let mut text = format!("{:<22}", "permission");
    Role::iter().for_each(|role| write!(text, "{:<13}", role.into_str()).unwrap());
    let mut lines = vec![text.trim_end().to_owned()];
    for permission in Permission::iter() {
        let mut line = format!("{:<22}", permission.into_str());
        for role in Role::iter() {
            let has = if role.has(permission) { "yes" } else { "." };
            write!(line, "{has:<13}").unwrap();
        }
        lines.push(line.trim_end().to_owned());
    }
    lines.join("\n") + "\n"
}

#[test]
fn the_table_is_the_one_that_was_reviewed() {
    let now = table();
    let reviewed = golden::expected("permissions.txt", &now);
    assert_eq!(reviewed, now, "QUORATE_GOLDEN=write updates the file");
}

fn of(role: Role) -> BTreeSet<&'static str> {
    role.permissions().map(|it| it.into_str()).collect()
}

#[test]
fn roles_grow_only_as_stated() {
    assert_eq!(of(Role::User).len(), 0, "a user administers nothing");
    for (lesser, greater) in [
        (Role::Helpdesk, Role::Admin),
        (Role::Auditor, Role::Admin),
        (Role::Admin, Role::SuperAdmin),
    ] {
        let missing = &of(lesser) - &of(greater);
        assert!(
            missing.is_empty(),
            "{lesser:?} has {missing:?}, which {greater:?} lacks"
        );
    }
    assert_eq!(
        of(Role::SuperAdmin).len() + 1,
        Permission::iter().len(),
        "every permission has a role, except judging logins, which is only for clients"
    );
    let writing = Vec::from_iter(Role::Auditor.permissions().filter(|it| !it.is_reading()));
    assert_eq!(writing, Vec::new(), "an auditor changes nothing");
    let unread: Vec<_> = Permission::iter()
        .filter(|permission| permission.is_reading() && !Role::Auditor.has(*permission))
        .collect();
    assert_eq!(unread, Vec::new(), "an auditor reads everything");
}

#[test]
fn every_permission_and_role_has_a_word_of_its_own() {
    let labels: BTreeSet<_> = Permission::iter().map(|it| it.into_str()).collect();
    assert_eq!(labels.len(), Permission::iter().len());
    for role in Role::iter() {
        assert_eq!(role.into_str().parse::<Role>().ok(), Some(role));
    }
    assert_eq!("root".parse::<Role>().ok(), None, "what is unknown is no role");
}
