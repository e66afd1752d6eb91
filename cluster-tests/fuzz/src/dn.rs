//! Distinguished names, as they come in LDAP binds, from directories and in imported files.
//!
//! Both readers must agree on a valid name, and its key must be read as the same name.

use quorate_address::dn::{self, Dn};

pub fn run(input: &[u8]) -> bool {
    let Ok(text) = str::from_utf8(input) else {
        return false;
    };
    let key = Dn::parse_lossy(text).key();
    let _ = dn::domain(text);
    assert!(text.ends_with(&dn::suffix(text)));
    if !dn::is_valid(text) {
        return false;
    }
    assert_eq!(Dn::parse(text).expect("a valid name is read").key(), key);
    assert!(dn::is_same(text, text) && dn::is_within(text, &dn::suffix(text)));
    assert_eq!(Dn::parse(&key).expect("a key is a name").key(), key);
    true
}

pub fn seeds() -> Vec<Vec<u8>> {
    let names = [
        "uid=alice, ou=people, dc=example,dc=org",
        r"CN=Smith\, John+uid=js,o=Example\2C Inc.",
        r"2.5.4.3=\#Zo\c3\ab\ ,cn;lang-de=Zoë",
    ];
    names.map(Vec::from).into()
}
