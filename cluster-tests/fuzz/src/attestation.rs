//! What proves the model of a passkey: a `packed` statement with its certificates, and the FIDO metadata.
//!
//! The first byte of the input selects what the remaining bytes are.

use std::collections::BTreeMap;
use std::sync::LazyLock;

use data_encoding::{BASE64, BASE64URL_NOPAD};
use quorate_app::webauthn::{attested_model, read_cas, read_metadata, reduced_metadata};
use quorate_core::{Aaguid, ModelCatalogue};
use quorate_webauthn::{Attestation, ClientData};
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair, PKCS_ED25519, SigningKey};
use serde_json::json;
use sha2::{Digest, Sha256};

const STATEMENT: u8 = 0;
const CERTIFICATE: u8 = 1;
const METADATA: u8 = 2;

const MODEL: Aaguid = Aaguid([7; 16]);
const NOW_MS: u64 = 1_800_000_000_000;

/// Authenticator data up to the end of the AAGUID, which is all that the statement's checks read.
const DATA: [u8; 53] = [7; 53];

/// A vendor's chain, and the signature of its attestation key. Ed25519 makes them the same in every run.
struct Vendor {
    root: Vec<u8>,
    middle: Vec<u8>,
    batch: Vec<u8>,
    signature: Vec<u8>,
    trusted: ModelCatalogue,
}

static VENDOR: LazyLock<Vendor> = LazyLock::new(|| vendor().expect("a valid chain"));

fn vendor() -> Result<Vendor, Box<dyn std::error::Error>> {
    let holder = |seed: u8, unit: &str, is_ca| {
        let pkcs8 = [
            &b"\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20"[..],
            &[seed; 32],
        ]
        .concat();
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::OrganizationalUnitName, unit);
        params.is_ca = is_ca;
        KeyPair::from_pkcs8_der_and_sign_algo(&pkcs8.into(), &PKCS_ED25519).map(|key| (params, key))
    };
    let ca = || IsCa::Ca(BasicConstraints::Unconstrained);
    let (root, middle) = (holder(1, "Root", ca())?, holder(2, "Middle", ca())?);
    let batch = holder(3, "Authenticator Attestation", IsCa::ExplicitNoCa)?;
    let certificate = root.0.self_signed(&root.1)?;
    Ok(Vendor {
        root: certificate.der().to_vec(),
        middle: middle
            .0
            .signed_by(&middle.1, &Issuer::from_params(&root.0, &root.1))?
            .der()
            .to_vec(),
        batch: batch
            .0
            .signed_by(&batch.1, &Issuer::from_params(&middle.0, &middle.1))?
            .der()
            .to_vec(),
        signature: batch.1.sign(&[&DATA[..], &Sha256::digest(b"{}")[..]].concat())?,
        trusted: read_cas(&certificate.pem(), BTreeMap::new())?.0,
    })
}

pub fn run(input: &[u8]) -> bool {
    match input {
        [STATEMENT, statement @ ..] => proves(statement),
        [CERTIFICATE, der @ ..] => proves(&statement(der, &VENDOR.middle)) | proves(&statement(&VENDOR.batch, der)),
        [METADATA, text @ ..] => check_metadata(&String::from_utf8_lossy(text)),
        _ => false,
    }
}

/// A statement proves the model only with the vendor's signature, and only while the vendor is trusted.
fn proves(statement: &[u8]) -> bool {
    let answer = Attestation {
        client: ClientData {
            json: b"{}".into(),
            kind: String::new(),
            challenge: String::new(),
            origin: String::new(),
            is_framed: false,
        },
        object: [
            &b"\xa3\x63fmt\x66packed\x68authData"[..],
            &bytes(&DATA),
            b"\x67attStmt",
            statement,
        ]
        .concat(),
    };
    assert!(!matches!(attested_model(&answer, &[], NOW_MS), Ok(Some(_))));
    let root = &VENDOR.trusted.anchors[0];
    let Ok(Some(attested)) = attested_model(&answer, &[root], NOW_MS) else {
        return false;
    };
    assert_eq!((attested.aaguid, &*attested.anchors), (MODEL, &[root.digest][..]));
    assert!(statement.windows(64).any(|it| it == VENDOR.signature));
    true
}

fn check_metadata(text: &str) -> bool {
    let Ok(catalogue) = read_metadata(text) else {
        return false;
    };
    assert_eq!(read_metadata(&reduced_metadata(&catalogue)).as_ref(), Ok(&catalogue));
    true
}

fn statement(batch: &[u8], middle: &[u8]) -> Vec<u8> {
    let (signature, batch, middle) = (bytes(&VENDOR.signature), bytes(batch), bytes(middle));
    [
        &b"\xa3\x63alg\x27\x63sig"[..],
        &signature,
        b"\x63x5c\x82",
        &batch,
        &middle,
    ]
    .concat()
}

/// A byte string in CBOR.
fn bytes(content: &[u8]) -> Vec<u8> {
    let length = u32::try_from(content.len()).expect("a small input").to_be_bytes();
    [&[0x5a][..], &length, content].concat()
}

pub fn seeds() -> Vec<Vec<u8>> {
    let entry = json!({
        "aaguid": MODEL.to_string(),
        "metadataStatement": { "description": "Key", "attestationRootCertificates": [BASE64.encode(&VENDOR.root)] },
        "statusReports": [{ "status": "REVOKED" }],
    });
    let payload = json!({ "no": 1, "nextUpdate": "2027-01-01", "entries": [entry] }).to_string();
    let reduced = reduced_metadata(&read_metadata(&payload).expect("valid metadata"));
    let jwt = format!("e30.{}.c2ln", BASE64URL_NOPAD.encode(payload.as_bytes()));
    let seeds = [
        (STATEMENT, statement(&VENDOR.batch, &VENDOR.middle)),
        (CERTIFICATE, VENDOR.batch.clone()),
        (CERTIFICATE, VENDOR.middle.clone()),
        (METADATA, payload.into_bytes()),
        (METADATA, jwt.into_bytes()),
        (METADATA, reduced.into_bytes()),
    ];
    seeds.map(|(layer, bytes)| [vec![layer], bytes].concat()).into()
}
