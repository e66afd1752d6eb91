use quorate_webauthn::testing::{Device, ORIGIN, PARTY};
use quorate_webauthn::{FailedCheck, flag};

use super::ceremony::relying_party;
use super::*;

fn ceremony() -> Ceremony {
    Ceremony {
        challenge: [1; 16],
        origin: ORIGIN.into(),
        relying_party: PARTY.into(),
        purpose: Purpose::LogIn(None),
        expires_ms: 0,
        cluster: [0; 16],
    }
}

#[test]
fn the_relying_party_is_the_widest_name_of_the_console() {
    let urls = [
        "https://a.mfa.example.org:8443",
        ORIGIN,
        "https://xmfa.example.org",
        "https://192.0.2.1",
        "https://[::1]",
    ];
    let found = urls.map(|origin| relying_party(&urls, origin));
    assert_eq!(found, [Some(PARTY), Some(PARTY), Some("xmfa.example.org"), None, None]);
    assert_eq!(relying_party(&urls, "https://b.mfa.example.org"), None);
    for (origin, host) in [
        ("https://localhost:443", Some("localhost")),
        (
            "https://my_host.xn--bcher-kva.example",
            Some("my_host.xn--bcher-kva.example"),
        ),
        ("https://mfa.example.org/", None),
        ("http://mfa.example.org", None),
    ] {
        assert_eq!(relying_party(&[origin], origin), host, "{origin}");
    }
}

#[test]
fn a_key_that_was_made_without_a_pin_never_logs_in_alone() {
    let with = |purpose| Ceremony { purpose, ..ceremony() };
    let mut key = Device {
        flags: flag::PRESENT,
        ..Device::p256()
    };
    let registration = with(Purpose::RegisterAny(UserId(1)));
    let (credential, _) = key.create().verify(&registration.expected()).unwrap();
    let after_password = with(Purpose::Answer(UserId(1), quorate_core::ConversationId([2; 16])));
    assert_eq!(
        key.get().verify(&after_password.expected(), &credential, b"alice"),
        Ok(0)
    );
    key.flags |= flag::VERIFIED;
    assert_eq!(
        key.get().verify(&ceremony().expected(), &credential, b"alice"),
        Err(FailedCheck::NotVerified)
    );
}
