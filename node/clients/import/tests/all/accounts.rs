//! How directories mark disabled accounts: users who could not log in there are imported as disabled.

use quorate_import::formats::{Options, read};

/// Whether a user with this line in the record is enabled; `None` if the record is invalid.
fn is_enabled(line: &str) -> Option<bool> {
    let record = format!("dn: uid=alice,dc=example,dc=org\nobjectClass: inetOrgPerson\nuid: alice\n{line}\n");
    let import = read(record.as_bytes(), &Options::default()).expect("a record");
    import.users.first().map(|user| user.enabled)
}

#[test]
fn users_who_could_not_log_in_there_are_disabled_here() {
    for (line, enabled) in [
        ("sambaAcctFlags: [U          ]", Some(true)),
        ("sambaAcctFlags: [UX         ]", Some(true)),
        ("sambaAcctFlags: [UD         ]", Some(false)),
        ("sambaAcctFlags: [DU         ]", Some(false)),
        ("sambaAcctFlags: [UL         ]", Some(false)),
        ("sambaAcctFlags: [UD", None),
        ("sambaAcctFlags: 514", None),
        ("userAccountControl: 512", Some(true)),
        ("userAccountControl: 514", Some(false)),
        ("nsAccountLock: true", Some(false)),
        ("pwdAccountLockedTime: 000001010000Z", Some(false)),
    ] {
        assert_eq!(is_enabled(line), enabled, "{line}");
    }
}
