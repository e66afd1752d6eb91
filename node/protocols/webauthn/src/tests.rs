use data_encoding::BASE64;

use super::testing::{Device, ORIGIN, PARTY};
use super::*;

/// Made by OpenSSL, since ring makes no RSA keys: a modulus, and its signature of "message".
const MODULUS: &str = "\
    yCctRhRApq5V+98QdoMk88sY26+EzKNt4p9RZIBHgA2lLZJ8zX/+jnKA5RxUS8Y/Ek11qjUIfUAHw8uetjxawMZ93S5XkGtoB+Z1\
    BGE2LgSi7exH1KU1qb83mplNqLwg31M4hheRq4TaGOcgCwi5QnTdqMl1TutHPLhxhWSZN+GxrJMp/aO3wI95nnsjtswRkB6SZhAF\
    uTQC3HtcKA0I5G0977QGzG9+29PRHW8qhPNEcgk6NHMedo6y0C5D80/BQTHRwNlG9dM5vssSVZgxKf//rW1eSaWzB5HeoTHfT4yk\
    c+PuUzSKwEh8t/QAUth0f1ue0X+rtsml3D11yxmX8Q==";
const SIGNATURE: &str = "\
    V+pJz8BJTV8Bd46eDM1Eecxy/zGpqsf9SmFOaZ/v7GAIM3kHQgWs/zdub+6V0xIRWECei+E1G0oZJvrn4YXIg5+nREd0aEa4L72o\
    NtD8IC39z9TFq28uNMAWIjcG5KLjt6g0PPp8Gx1Y+EBa2b8UHZe5QzNFjuGCY2xZzv+FFCVo8bYG1vwfd+isWNeeOkiusutQ2YaS\
    vqPo535FPfRE7FLcUX2+qddU569nxRFzMYXZzpgjTWz4y4/Oiaiv7Mt8H/9xn6dyRncy7krdvwY8cTZBs4kCHASAT2AY2QJnaV/q\
    BmR3cmyK6KyffCwLE3WALbckwvlInpoz2HZ6EQTk3A==";

/// An attestation statement with `alg`, `sig` and a chain of one certificate.
const PACKED: &[u8] = b"\xa3\x63alg\x26\x63sig\x41s\x63x5c\x81\x41c";

type Case = (fn(&mut Device), Option<FailedCheck>);

const EXPECTED: Expected<'static> = Expected {
    challenge: &[1; 16],
    origin: ORIGIN,
    relying_party: PARTY,
    verifies_user: true,
    knows_user: false,
};

fn check(cases: &[Case], verify: fn(&Device, &Credential) -> Option<FailedCheck>) {
    let of_both: &[Case] = &[
        (|_| (), None),
        (|it| it.challenge[15] = 2, Some(FailedCheck::Challenge)),
        (
            |it| it.origin = "https://mfa.example.org:8443",
            Some(FailedCheck::Origin),
        ),
        (|it| it.origin = "https://a.mfa.example.org", Some(FailedCheck::Origin)),
        (|it| it.is_framed = true, Some(FailedCheck::Framed)),
        (|it| it.party = "example.org", Some(FailedCheck::RelyingParty)),
        (|it| it.flags = flag::VERIFIED, Some(FailedCheck::NotPresent)),
        (|it| it.flags = flag::PRESENT, Some(FailedCheck::NotVerified)),
        (|it| it.flags |= flag::BACKED_UP, Some(FailedCheck::Backup)),
        (|it| it.flags |= flag::CREDENTIAL, Some(FailedCheck::Malformed)),
        (|it| it.flags |= flag::EXTENSIONS, Some(FailedCheck::Malformed)),
        (|it| it.extensions = b"\xa0", Some(FailedCheck::Malformed)),
        (
            |it| (it.flags, it.extensions) = (0x85, b"\xa1\x6bcredProtect\x02"),
            None,
        ),
    ];
    for (place, (change, flaw)) in cases.iter().chain(of_both).enumerate() {
        for mut device in [Device::ed25519(1), Device::p256()] {
            let (credential, _) = device.create().verify(&EXPECTED).unwrap();
            change(&mut device);
            assert_eq!(verify(&device, &credential), *flaw, "case {place}");
        }
    }
}

#[test]
fn every_check_of_a_registration() {
    let cases: &[Case] = &[
        (|it| it.kind = Some("webauthn.get"), Some(FailedCheck::Kind)),
        (|it| it.flags |= flag::MAY_BACK_UP | flag::BACKED_UP, None),
        (|it| it.id = vec![1; 1_023], None),
        (|it| it.id = vec![1; 1_024], Some(FailedCheck::CredentialId)),
        (|it| it.id.clear(), Some(FailedCheck::CredentialId)),
        // Another key type, algorithm, and curve.
        (|it| it.cose[2] = 3, Some(FailedCheck::Algorithm)),
        (|it| it.cose[4] = 0x25, Some(FailedCheck::Algorithm)),
        (|it| it.cose[6] = 2, Some(FailedCheck::Algorithm)),
        (|it| (it.format, it.statement) = ("packed", PACKED), None),
        (|it| it.format = "tpm", None),
    ];
    check(cases, |device, _| device.create().verify(&EXPECTED).err());
}

#[test]
fn every_check_of_an_assertion() {
    let cases: &[Case] = &[
        (|it| it.kind = Some("webauthn.create"), Some(FailedCheck::Kind)),
        (|it| it.id.push(0), Some(FailedCheck::CredentialId)),
        (|it| it.handle = b"bob".to_vec(), Some(FailedCheck::UserHandle)),
        (|it| it.handle.clear(), Some(FailedCheck::UserHandle)),
        (|it| it.sign = Device::p256().sign, Some(FailedCheck::Signature)),
        (|it| it.sign = Device::ed25519(2).sign, Some(FailedCheck::Signature)),
    ];
    check(cases, |device, known| {
        device.get().verify(&EXPECTED, known, b"alice").err()
    });
}

#[test]
fn a_passkey_may_start_and_stop_being_backed_up() {
    let (local, mut synchronised) = (Device::ed25519(1), Device::ed25519(1));
    synchronised.flags |= flag::MAY_BACK_UP | flag::BACKED_UP;
    for (before, after) in [(&local, &synchronised), (&synchronised, &local)] {
        let (credential, _) = before.create().verify(&EXPECTED).unwrap();
        assert_eq!(after.get().verify(&EXPECTED, &credential, b"alice"), Ok(0));
    }
}

#[test]
fn nothing_can_be_cut_off_or_changed() {
    let device = Device::ed25519(1);
    let mut made = device.create();
    let (known, _) = made.verify(&EXPECTED).unwrap();
    while made.object.pop().is_some() {
        assert_eq!(made.verify(&EXPECTED), Err(FailedCheck::Malformed));
    }
    for place in 0..37 {
        let mut answers = [device.get(), device.get(), device.get()];
        answers[0].authenticator_data[place] ^= 2;
        answers[1].authenticator_data.truncate(place);
        answers[2].client.json[place] ^= 2;
        for answer in answers {
            assert!(answer.verify(&EXPECTED, &known, b"alice").is_err());
        }
    }
}

#[test]
fn rsa_keys_are_verified_and_short_ones_refused() {
    let [modulus, signature] = [MODULUS, SIGNATURE].map(|text| BASE64.decode(text.as_bytes()).unwrap());
    let read = |length: u16| {
        let head = &b"\xa4\x01\x03\x03\x39\x01\x00\x21\x43\x01\x00\x01\x20\x59"[..];
        PublicKey::read(&mut Decoder::new(
            &[head, &length.to_be_bytes(), &modulus[..length.into()]].concat(),
        ))
    };
    assert!(read(256).unwrap().has_signed(b"message", &signature));
    assert!(!read(256).unwrap().has_signed(b"massage", &signature));
    assert_eq!(read(128), None);
}
