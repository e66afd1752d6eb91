//! A browser's answers when it registers or uses a passkey: JSON, CBOR, COSE keys and authenticator data.
//!
//! The layers of an answer are nested in base64 and CBOR, which a mutation rarely survives. The first byte of the input
//! therefore selects one layer. The remaining bytes replace that layer in an answer that is otherwise valid.

use std::sync::LazyLock;

use data_encoding::BASE64URL_NOPAD;
use quorate_webauthn::limits::CREDENTIAL_ID_BYTES;
use quorate_webauthn::{Assertion, Attestation, Credential, Expected, FailedCheck, json};
use ring::signature::{Ed25519KeyPair, KeyPair};
use serde_json::json;
use sha2::{Digest, Sha256};

const ANSWER: u8 = 0;
const CLIENT_DATA: u8 = 1;
const ATTESTATION_OBJECT: u8 = 2;
const REGISTRATION_DATA: u8 = 3;
const LOGIN_DATA: u8 = 4;

const ORIGIN: &str = "https://mfa.example.org";
const RELYING_PARTY: &str = "mfa.example.org";
const CHALLENGE: [u8; 16] = [1; 16];
const CREDENTIAL_ID: [u8; 20] = [2; 20];
const USER_HANDLE: &[u8] = b"alice";

const EXPECTED: Expected<'static> = Expected {
    challenge: &CHALLENGE,
    origin: ORIGIN,
    relying_party: RELYING_PARTY,
    verifies_user: true,
    knows_user: false,
};

/// Flags of authenticator data: the user is present and verified; a credential follows; extensions follow.
const VERIFIED: u8 = 0x05;
const CREDENTIAL: u8 = 0x40;
const EXTENSIONS: u8 = 0x80;

static KEY: LazyLock<Ed25519KeyPair> =
    LazyLock::new(|| Ed25519KeyPair::from_seed_unchecked(&[3; 32]).expect("a seed of 32 bytes"));

/// A valid registration of [`KEY`], and a login that lacks only its signature.
static VALID: LazyLock<(Attestation, Assertion)> = LazyLock::new(|| {
    let attestation = json::attestation(&answer(&client_data("webauthn.create")));
    let assertion = json::assertion(&answer(&client_data("webauthn.get")));
    attestation.zip(assertion).expect("valid answers")
});

static REGISTERED: LazyLock<Credential> = LazyLock::new(|| {
    let registered = VALID.0.verify(&EXPECTED);
    registered.expect("a valid registration").0
});

pub fn run(input: &[u8]) -> bool {
    let with_object = |object| Attestation {
        object,
        ..VALID.0.clone()
    };
    match input {
        [ANSWER, answer @ ..] => check_answer(&String::from_utf8_lossy(answer)),
        [CLIENT_DATA, data @ ..] => check_answer(&answer(data)),
        [ATTESTATION_OBJECT, object @ ..] => check_registration(&with_object(object.to_vec())),
        [REGISTRATION_DATA, data @ ..] => check_registration(&with_object(attestation_object(data))),
        [LOGIN_DATA, data @ ..] => check_login(Assertion {
            authenticator_data: data.to_vec(),
            ..VALID.1.clone()
        }),
        _ => false,
    }
}

fn check_answer(answer: &str) -> bool {
    let registers = json::attestation(answer).is_some_and(|attestation| check_registration(&attestation));
    let logs_in = json::assertion(answer).is_some_and(check_login);
    assert!(!(registers && logs_in), "an answer belongs to one kind of ceremony");
    registers || logs_in
}

fn check_registration(attestation: &Attestation) -> bool {
    let strict = attestation.verify(&EXPECTED);
    let lenient = attestation.verify(&Expected {
        verifies_user: false,
        ..EXPECTED
    });
    assert!(strict == lenient || strict == Err(FailedCheck::NotVerified));
    let Ok((credential, _)) = lenient else {
        return false;
    };
    assert!(attestation.client.origin == ORIGIN && !attestation.client.is_framed);
    assert!(CREDENTIAL_ID_BYTES.contains(&credential.id.len()));
    let stored = minicbor::to_vec(&credential).expect("writing to memory");
    assert_eq!(minicbor::decode(&stored).ok().as_ref(), Some(&credential));

    // The key came from the input, so using it must not panic either.
    let assertion = Assertion {
        credential_id: credential.id.clone(),
        ..VALID.1.clone()
    };
    let _ = assertion.verify(&EXPECTED, &credential, USER_HANDLE);
    true
}

/// A login must fail until it is signed. If only the signature was missing, it must then succeed.
fn check_login(mut assertion: Assertion) -> bool {
    let verify = |assertion: &Assertion| assertion.verify(&EXPECTED, &REGISTERED, USER_HANDLE);
    if verify(&assertion).expect_err("a login without a valid signature") != FailedCheck::Signature {
        return false;
    }
    let data = &assertion.authenticator_data;
    let signed = [data, &Sha256::digest(&assertion.client.json)[..]].concat();
    assertion.signature = KEY.sign(&signed).as_ref().to_vec();
    let counter = verify(&assertion).expect("a signed login");

    assert!(assertion.client.origin == ORIGIN && !assertion.client.is_framed);
    assert_eq!(data[..32], Sha256::digest(RELYING_PARTY)[..]);
    assert_eq!(data[32] & (VERIFIED | CREDENTIAL), VERIFIED);
    assert_eq!(data[33..37], counter.to_be_bytes());
    assert_eq!(data.len() > 37, data[32] & EXTENSIONS != 0);
    true
}

/// An answer with the members of both a registration and a login. The client data decides which one it is.
fn answer(client_data: &[u8]) -> String {
    let base64 = |bytes: &[u8]| BASE64URL_NOPAD.encode(bytes);
    let response = json!({
        "clientDataJSON": base64(client_data),
        "attestationObject": base64(&attestation_object(&registration_data(&ed25519_key()))),
        "authenticatorData": base64(&authenticator_data(VERIFIED, b"")),
        "userHandle": base64(USER_HANDLE),
        "signature": base64(b"not a signature"),
    });
    json!({ "rawId": base64(&CREDENTIAL_ID), "response": response }).to_string()
}

fn client_data(kind: &str) -> Vec<u8> {
    let challenge = BASE64URL_NOPAD.encode(&CHALLENGE);
    let data =
        json!({ "type": kind, "challenge": challenge, "origin": ORIGIN, "crossOrigin": false, "topOrigin": null });
    data.to_string().into_bytes()
}

fn attestation_object(data: &[u8]) -> Vec<u8> {
    let length = u32::try_from(data.len()).expect("a small input").to_be_bytes();
    [
        &b"\xa3\x63fmt\x64none\x67attStmt\xa0\x68authData\x5a"[..],
        &length,
        data,
    ]
    .concat()
}

fn authenticator_data(flags: u8, rest: &[u8]) -> Vec<u8> {
    [&Sha256::digest(RELYING_PARTY)[..], &[flags, 0, 0, 0, 7], rest].concat()
}

fn registration_data(key: &[u8]) -> Vec<u8> {
    let (aaguid, id_length) = ([0; 16], [0, CREDENTIAL_ID.len() as u8]);
    let credential = [&aaguid[..], &id_length, &CREDENTIAL_ID, key].concat();
    authenticator_data(VERIFIED | CREDENTIAL, &credential)
}

fn ed25519_key() -> Vec<u8> {
    [b"\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20", KEY.public_key().as_ref()].concat()
}

pub fn seeds() -> Vec<Vec<u8>> {
    let p256 = [
        &b"\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20"[..],
        &[4; 32],
        b"\x22\x58\x20",
        &[5; 32],
    ]
    .concat();
    let rsa = [
        &b"\xa4\x01\x03\x03\x39\x01\x00\x20\x59\x01\x00"[..],
        &[0xc5; 256],
        b"\x21\x43\x01\x00\x01",
    ]
    .concat();
    let (create, get) = (client_data("webauthn.create"), client_data("webauthn.get"));
    let seeds = [
        (ANSWER, answer(&create).into_bytes()),
        (ANSWER, answer(&get).into_bytes()),
        (CLIENT_DATA, create),
        (CLIENT_DATA, get),
        (ATTESTATION_OBJECT, VALID.0.object.clone()),
        (REGISTRATION_DATA, registration_data(&ed25519_key())),
        (REGISTRATION_DATA, registration_data(&p256)),
        (REGISTRATION_DATA, registration_data(&rsa)),
        (LOGIN_DATA, authenticator_data(VERIFIED, b"")),
        (
            LOGIN_DATA,
            authenticator_data(VERIFIED | EXTENSIONS, b"\xa1\x6bcredProtect\x02"),
        ),
    ];
    seeds.map(|(layer, bytes)| [vec![layer], bytes].concat()).into()
}
