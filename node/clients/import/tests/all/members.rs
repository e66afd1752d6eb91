//! How the distinguished names in an LDIF file put users into groups.

use quorate_import::formats::{Options, read};

/// The groups of a user with this name and this further line, if the group `staff` lists `member`.
fn groups(name: &str, line: &str, member: &str) -> Vec<String> {
    let user = format!("dn: {name}\nobjectClass: inetOrgPerson\nuid: alice\n{line}\n");
    let group = format!("dn: cn=staff,dc=org\nobjectClass: groupOfNames\ncn: staff\nmember: {member}\n");
    let import = read(format!("{user}\n{group}").as_bytes(), &Options::default()).expect("two records");
    Vec::from_iter(import.users[0].groups.iter().cloned())
}

#[test]
fn a_member_is_found_in_any_spelling() {
    for (name, member, is_member) in [
        (r"cn=A\, B,dc=org", r"CN=a\2C b, DC=org", true),
        ("cn=Zoë,dc=org", r"cn=Zo\C3\8B,dc=org", true),
        ("cn=a+uid=alice,dc=org", "uid=alice+cn=a,dc=org", true),
        ("cn=a+uid=alice,dc=org", r"cn=a\+uid=alice,dc=org", false),
        ("cn=a,ou=b,dc=org", r"cn=a\,ou=b,dc=org", false),
    ] {
        assert_eq!(groups(name, "sn: A", member) == ["staff"], is_member, "{member}");
    }
}

#[test]
fn member_of_names_a_group_as_a_directory_does() {
    for (name, group) in [
        ("cn=admins+ou=it,dc=org", "admins"),
        (r"cn=A\2C B,dc=org", "A, B"),
        ("cn=admins+friends,dc=org", "admins+friends"),
    ] {
        let line = format!("memberOf: {name}");
        assert_eq!(groups("uid=alice,dc=org", &line, "uid=bob,dc=org"), [group]);
    }
}
