//! A directory's answers: LDAP messages in BER, and the values inside them.
//!
//! The input is what a controller sends in response to a request of each kind. ldap3 panics on malformed messages, so
//! the main property is that it reads every message that the screen passes, and never waits for more.

use quorate_directory::Failure;
use quorate_directory::fuzzing::{self, Content};
use quorate_directory::limits::DIAGNOSTIC_CHARS_MAX;

const NOW_S: i64 = 1_800_000_000;

pub fn run(answers: &[u8]) -> bool {
    let outcomes = fuzzing::operations(answers, NOW_S);
    outcomes.iter().for_each(check);
    outcomes.iter().any(Result::is_ok)
}

fn check(outcome: &Result<Content, Failure>) {
    match outcome {
        Ok(Content::Users(users)) => assert!(users.iter().all(|user| !user.name.is_empty())),
        Ok(Content::Result(result)) => {
            assert!(result.text.chars().count() <= DIAGNOSTIC_CHARS_MAX && !result.text.contains(char::is_control));
        }
        Err(failure) => assert!(!matches!(failure, Failure::TimedOut(_)), "ldap3 is stuck"),
    }
}

pub fn seeds() -> Vec<Vec<u8>> {
    let result = |identifier, code: u8, diagnostic: &[u8], more: &[u8]| {
        element(
            identifier,
            &[&[0x0a, 1, code], &text(b"dc=example"), &text(diagnostic), more],
        )
    };
    let controls = |oid: &[u8], value: &[u8]| element(0xa0, &[&element(0x30, &[&text(oid), &[1, 1, 0], &text(value)])]);
    let policy = controls(
        b"1.3.6.1.4.1.42.2.27.8.5.1",
        b"\x30\x09\xa0\x04\x80\x02\x01\0\x81\x01\x02",
    );
    let page = controls(b"1.2.840.113556.1.4.319", b"\x30\x07\x02\x01\0\x04\x02ab");
    let address = text(b"ldap://dc2.example.org/dc=example");
    let openldap = entry(&[
        ("uid", b"alice"),
        ("entryUUID", b"597ae2f6-16a6-1027-98f4-d28b5365dc14"),
        ("shadowExpire", b"30000"),
        ("pwdAccountLockedTime", b"000001010000Z"),
        ("pwdReset", b"TRUE"),
    ]);
    let active_directory = entry(&[
        ("sAMAccountName", b"alice"),
        ("objectGUID", &[7; 16]),
        ("objectSid", b"\x01\x02\0\0\0\0\0\x05\x15\0\0\0\x51\x04\0\0"),
        ("primaryGroupID", b"513"),
        ("userAccountControl", b"512"),
        ("msDS-User-Account-Control-Computed", b"0"),
        ("accountExpires", b"9223372036854775807"),
        ("pwdLastSet", b"133500000000000000"),
    ]);
    let done = message(&[&result(0x65, 0, b"", b""), &page]);
    let found = |response: &[u8]| [message(&[response]), done.clone()].concat();
    vec![
        message(&[&result(0x61, 49, b"ung\xfcltig, data 52e, v4563", b""), &policy]),
        message(&[&result(0x61, 10, b"", &element(0xa3, &[&address]))]),
        message(&[&result(0x67, 19, b"0000052D: the password is too short", b"")]),
        message(&[&result(0x78, 0, b"", b"\x8a\x031.2\x8b\x01v")]),
        found(&element(0x73, &[&address])),
        found(&active_directory),
        found(&openldap),
    ]
}

fn entry(attributes: &[(&str, &[u8])]) -> Vec<u8> {
    let attribute =
        |(name, value): &(&str, &[u8])| element(0x30, &[&text(name.as_bytes()), &element(0x31, &[&text(value)])]);
    let attributes: Vec<u8> = attributes.iter().flat_map(attribute).collect();
    element(
        0x64,
        &[
            &text(br"cn=Doe\, Al\69ce+uid=a,dc=example"),
            &element(0x30, &[&attributes]),
        ],
    )
}

fn message(parts: &[&[u8]]) -> Vec<u8> {
    element(0x30, &[&[0x02, 1, 1], &parts.concat()])
}

fn text(content: &[u8]) -> Vec<u8> {
    element(0x04, &[content])
}

fn element(identifier: u8, parts: &[&[u8]]) -> Vec<u8> {
    let content = parts.concat();
    let header = match u16::try_from(content.len()).expect("a short element").to_be_bytes() {
        [0, short @ ..0x80] => vec![identifier, short],
        [high, low] => vec![identifier, 0x82, high, low],
    };
    [header, content].concat()
}
