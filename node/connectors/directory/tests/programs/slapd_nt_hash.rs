//! MS-CHAPv2 against NT hashes in OpenLDAP.

use quorate_directories::person;
use quorate_directory::Outcome::Failed;
use quorate_directory::{Denied, Directory, MsChap, Step};

use crate::support::mschap::{log_in, test_ends_with};
use crate::support::{settings, slapd};

/// The password and the hash in RFC 2759 §9.2.
const PASSWORD: &str = "clientPass";
const HASHES: &str = "sambaNTPassword: 44EBBA8D5312B8D611474411F56989AE\nipaNTHash:: ROu6jVMSuNYRR0QR9WmJrg==\n";

const ACCOUNTS: [(&str, &str, Option<Denied>); 9] = [
    ("alice", "sambaAcctFlags: [UX ]", None),
    ("lasting", "krbPasswordExpiration: 99991231235959Z", None),
    (
        "aged",
        "krbPasswordExpiration: 20200101000000Z",
        Some(Denied::PasswordExpired),
    ),
    ("closed", "pwdAccountLockedTime: 000001010000Z", Some(Denied::Disabled)),
    ("locked", "pwdAccountLockedTime: 20200101000000Z", Some(Denied::Locked)),
    ("closed-in-samba", "sambaAcctFlags: [DU ]", Some(Denied::Disabled)),
    ("locked-in-samba", "sambaAcctFlags: [UL ]", Some(Denied::Locked)),
    ("over", "shadowExpire: 1", Some(Denied::Expired)),
    ("must", "pwdReset: TRUE", Some(Denied::MustChangePassword)),
];

#[tokio::test]
async fn responses_are_checked_against_hexadecimal_and_binary_hashes() {
    let (authority, slapd) = slapd();
    let entry = |name, more: &str| person(name, &format!("objectClass: extensibleObject\n{more}\n"));
    let mut entries = ACCOUNTS
        .map(|(name, state, _)| entry(name, &[HASHES, state].concat()))
        .concat();
    entries += &entry("empty", "sambaNTPassword: 31D6CFE0D16AE931B73C59D7E0C089C0");
    entries += &entry("none", "sambaNTPassword: NO PASSWORDXXXXXXXXXXXXXXXXXXXXX");
    slapd.add(&entries).unwrap();

    for attribute in ["sambaNTPassword", "ipaNTHash"].map(str::to_owned) {
        let mut settings = settings(&authority, &[&slapd]);
        settings.mschap = Some(MsChap::NtHash { attribute });
        let directory = Directory::new(settings).unwrap();
        for (name, _, denied) in ACCOUNTS {
            assert_eq!(log_in(&directory, name, PASSWORD).await.err(), denied, "{name}");
        }
        for (name, password) in [
            ("alice", "wrong"),
            ("closed", "wrong"),
            ("empty", ""),
            ("none", PASSWORD),
        ] {
            let verdict = log_in(&directory, name, password).await;
            assert_eq!(verdict, Err(Denied::WrongPassword), "{name}");
        }
        assert_eq!(log_in(&directory, "locked", "wrong").await, Err(Denied::Locked));
        test_ends_with(&directory, "alice", Step::MsChap, Failed, "hash of another").await;
        test_ends_with(&directory, "none", Step::MsChap, Failed, "not allowed to read").await;
    }
}
