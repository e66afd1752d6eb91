use proptest::prelude::*;

use super::*;

fn key(text: &str) -> String {
    Dn::parse_lossy(text).key()
}

fn first_value(text: &str) -> Option<String> {
    Dn::parse_lossy(text).first_value().map(str::to_owned)
}

#[test]
fn every_comparison_agrees_on_the_spellings_of_one_name() {
    for (one, other) in [
        (r"cn=A\, B,dc=x", r"cn=A\2C B,dc=x"),
        ("cn=a+uid=b,dc=x", "uid=b+cn=a,dc=x"),
        ("UID=Alice, OU=People,DC=x", "uid=alice,ou=people, dc=x"),
        (r"cn=Smith\, J+uid=js,dc=x", r"UID=js + CN = smith\2c j, DC=X"),
        (r"cn=Zo\c3\ab,dc=x", "cn=zoë,dc=x"),
    ] {
        assert!(is_same(one, other) && is_within(one, other), "{one}");
        assert_eq!(key(one), key(other));
    }
}

#[test]
fn every_comparison_agrees_on_different_names() {
    let one = "cn=a,dc=x";
    for other in [r"cn=a\,dc=x", "cn=a+dc=x", "cn=a", "cn=a,dc=x,dc=y", "uid=a,dc=x", ""] {
        assert!(!is_same(one, other) && !is_within(one, other), "{other}");
        assert_ne!(key(one), key(other));
    }
    assert_ne!(key("cn=a+uid=b"), key(r"cn=a\+uid=b"));
}

#[test]
fn the_case_of_other_letters_than_ascii_is_not_certain_to_be_ignored() {
    assert_eq!(key("cn=É"), key("cn=é"));
    assert!(!is_same("cn=É", "cn=é"));
}

#[test]
fn a_name_is_within_a_base_only_by_whole_parts() {
    assert!(is_within("CN=a, DC=EU,dc=corp", "dc=eu,dc=corp"));
    for outside in ["cn=a,dc=corp", "cn=a,dc=neu,dc=corp", r"cn=a\,dc=eu,dc=corp", ""] {
        assert!(!is_within(outside, "dc=eu,dc=corp"), "{outside}");
    }
}

#[test]
fn invalid_names_are_recognised() {
    for right in [
        "dc=example",
        "ou=people, dc=example,dc=com",
        r"cn=Smith\, John+uid=js,dc=x",
        r"cn=Zo\c3\ab,dc=x",
    ] {
        assert!(is_valid(right), "{right}");
    }
    for wrong in [
        "",
        "example.com",
        "dc=",
        "dc=a,",
        ",dc=a",
        "cn=a\\",
        r"cn=a\4",
        "svc@example.com",
    ] {
        assert!(!is_valid(wrong), "{wrong}");
    }
}

#[test]
fn attributes_have_names() {
    for right in [
        "uid",
        "cn;lang-de",
        "1.2.840.113556.1.4.1",
        "msDS-User-Account-Control-Computed",
    ] {
        assert!(is_attribute(right), "{right}");
    }
    for wrong in ["", "a b", "uid=", "(uid", ";", "uid;"] {
        assert!(!is_attribute(wrong), "{wrong}");
    }
}

#[test]
fn the_first_value_ends_at_the_next_pair() {
    for (text, value) in [
        (r"CN=Smith\, John,dc=x", Some("Smith, John")),
        (r"cn=\C3\A4b,ou=x", Some("äb")),
        ("cn=a+uid=b,ou=x", Some("a")),
        (r"cn=a\+uid=b,ou=x", Some("a+uid=b")),
        ("cn=C++ developers,ou=x", Some("C++ developers")),
        (r"cn= a\  ,ou=x", Some("a ")),
        (r"cn=\20a ,ou=x", Some(" a")),
        (r"cn=a\\ ,ou=x", Some(r"a\")),
        ("cn=a\u{a0},ou=x", Some("a\u{a0}")),
        (r"cn=\", None),
        (r"CORP\3D artists", None),
    ] {
        assert_eq!(first_value(text).as_deref(), value, "{text}");
    }
}

#[test]
fn a_value_is_found_by_its_attribute() {
    let name = Dn::parse_lossy("OU=x,CN=John+UID=jsmith,mail=j+vpn@example.org");
    assert_eq!(name.value_of(&["uid"]), Some("jsmith"));
    assert_eq!(name.value_of(&["uid", "cn"]), Some("John"));
    assert_eq!(name.value_of(&["mail"]), Some("j+vpn@example.org"));
    assert_eq!(name.value_of(&["dc"]), None);
}

#[test]
fn only_the_lossy_reader_accepts_broken_escapes() {
    for (broken, lossy) in [(r"cn=a\", "a"), (r"cn=a\4x", "a4x"), (r"cn=\ff", "\u{fffd}")] {
        assert!(Dn::parse(broken).is_none(), "{broken}");
        assert_eq!(first_value(broken).as_deref(), Some(lossy));
    }
}

#[test]
fn domains_and_suffixes_are_whole_parts() {
    assert_eq!(domain("ou=a, DC=x, dc=y").as_deref(), Some("DC=x,dc=y"));
    assert_eq!(domain("cn=a,dc=x,o=y"), None);
    assert_eq!(suffix("cn=a,ou=b,dc=x,o=y"), "dc=x,o=y");
    assert_eq!(suffix(r"cn=a\,dc=b,dc=x"), "dc=x");
    assert_eq!(suffix(r"cn=a,o=Example\, Inc."), r"o=Example\, Inc.");
    assert_eq!(suffix(""), "");
}

proptest! {
    #[test]
    fn what_was_escaped_is_unescaped(value in "[^ \\p{Cc}]([^\\p{Cc}]{0,10}[^ \\p{Cc}])?") {
        let name = Dn::parse(&format!("cn={},ou=x", escape(&value))).unwrap();
        prop_assert_eq!(name.first_value(), Some(value.as_str()));
    }

    #[test]
    fn both_readers_agree_on_valid_names(text in r"(cn|dc)=([aé =]|\\[,+ ]|\\2c|[,+]ou=a){1,8}") {
        let _ = (domain(&text), suffix(&text));
        if is_valid(&text) {
            prop_assert_eq!(Dn::parse(&text).unwrap().key(), key(&text));
        }
    }
}
