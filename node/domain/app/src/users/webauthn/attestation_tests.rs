use std::collections::BTreeMap;

use data_encoding::{BASE64, BASE64URL_NOPAD};
use quorate_core::{Aaguid, ModelCatalogue};
use quorate_message::msg;
use quorate_webauthn::testing::Device;
use quorate_webauthn::{Attestation, FailedCheck};
use rcgen::{
    BasicConstraints, CertificateParams, CustomExtension, DnType, IsCa, Issuer, KeyPair, KeyUsagePurpose, SigningKey,
};
use serde_json::json;

use super::*;

const MODEL: Aaguid = Aaguid([7; 16]);
const NOW_MS: u64 = 1_800_000_000_000;

/// A certificate with its key.
struct Holder {
    issuer: Issuer<'static, KeyPair>,
    der: Vec<u8>,
}

impl Holder {
    /// Without a parent, it is self-signed.
    fn new(params: CertificateParams, key: KeyPair, parent: Option<&Holder>) -> Self {
        let made = parent.map_or_else(|| params.self_signed(&key), |it| params.signed_by(&key, &it.issuer));
        Holder {
            der: made.unwrap().der().to_vec(),
            issuer: Issuer::new(params, key),
        }
    }

    fn ca(name: &str, parent: Option<&Holder>, change: fn(&mut CertificateParams)) -> Self {
        let mut params = CertificateParams::default();
        params.distinguished_name.push(DnType::CommonName, name);
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        change(&mut params);
        Holder::new(
            params,
            KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap(),
            parent,
        )
    }

    fn batch(parent: &Holder, change: fn(&mut CertificateParams)) -> Self {
        let mut params = batch_params();
        change(&mut params);
        Holder::new(
            params,
            KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap(),
            Some(parent),
        )
    }
}

fn batch_params() -> CertificateParams {
    let mut params = CertificateParams::default();
    (params.distinguished_name).push(DnType::OrganizationalUnitName, "Authenticator Attestation");
    params.is_ca = IsCa::ExplicitNoCa;
    params.custom_extensions = vec![model_extension(MODEL)];
    params
}

fn model_extension(aaguid: Aaguid) -> CustomExtension {
    CustomExtension::from_oid_content(&[1, 3, 6, 1, 4, 1, 45724, 1, 1, 4], [&[4, 16][..], &aaguid.0].concat())
}

/// A registration that `signer` has attested, with this chain.
fn attested(signer: &Holder, chain: &[&Holder]) -> Attestation {
    let mut device = Device::p256();
    device.aaguid = MODEL.0;
    let signature = signer.issuer.key().sign(&device.attested_bytes()).unwrap();
    let mut statement = minicbor::Encoder::new(Vec::new());
    let mut write = || {
        statement.map(3)?.str("alg")?.i32(-7)?.str("sig")?.bytes(&signature)?;
        statement.str("x5c")?.array(chain.len() as u64)?;
        chain.iter().try_for_each(|it| statement.bytes(&it.der).map(drop))
    };
    write().unwrap();
    (device.format, device.statement) = ("packed", statement.into_writer().leak());
    device.create()
}

fn trusting(cas: &[&Holder]) -> ModelCatalogue {
    let pem = String::from_iter(cas.iter().map(|it| quorate_signing::pem("CERTIFICATE", &it.der)));
    read_cas(&pem, BTreeMap::from([(MODEL, "Key".into())])).unwrap().0
}

/// How many of these CAs the answer leads to.
fn anchors_of(answer: &Attestation, cas: &[&Holder]) -> Result<usize, FailedCheck> {
    let attested = attested_model(answer, &Vec::from_iter(&trusting(cas).anchors), NOW_MS)?;
    assert!(attested.iter().all(|it| it.aaguid == MODEL));
    Ok(attested.map_or(0, |it| it.anchors.len()))
}

fn anchors(chain: &[&Holder], cas: &[&Holder]) -> Result<usize, FailedCheck> {
    anchors_of(&attested(chain[0], chain), cas)
}

#[test]
fn a_chain_leads_to_a_root_an_intermediate_or_the_certificate_itself() {
    let root = Holder::ca("root", None, |_| ());
    let middle = Holder::ca("middle", Some(&root), |_| ());
    let batch = Holder::batch(&middle, |_| ());
    assert_eq!(anchors(&[&batch], &[&middle]), Ok(1));
    assert_eq!(anchors(&[&batch], &[&batch]), Ok(1));
    assert_eq!(anchors(&[&batch], &[&root]), Ok(0));
    assert_eq!(anchors(&[&batch, &middle], &[&root]), Ok(1));
    assert_eq!(anchors(&[&batch, &middle, &root], &[&root, &middle]), Ok(2));
    assert_eq!(anchors(&[&batch, &middle, &root], &[]), Ok(0));
}

#[test]
fn an_anchor_is_matched_by_both_name_and_key() {
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)
        .unwrap()
        .serialize_pem();
    let issued = |change: fn(&mut CertificateParams)| {
        let mut params = batch_params();
        change(&mut params);
        Holder::new(params, KeyPair::from_pem(&key).unwrap(), None)
    };
    let batch = issued(|_| ());
    let again = issued(|it| it.serial_number = Some(9.into()));
    let renamed = issued(|it| it.distinguished_name.push(DnType::CommonName, "other"));
    let namesake = Holder::new(
        batch_params(),
        KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap(),
        None,
    );
    assert_eq!(anchors(&[&batch], &[&again]), Ok(1));
    assert_eq!(anchors(&[&batch], &[&renamed, &namesake]), Ok(0));
}

#[test]
fn a_trusted_certificate_proves_nothing_about_one_that_it_could_not_issue() {
    let root = Holder::ca("root", None, |_| ());
    let genuine = Holder::ca("middle", Some(&root), |_| ());
    let forged = Holder::batch(&Holder::ca("middle", None, |_| ()), |_| ());
    assert_eq!(anchors(&[&forged, &genuine], &[&root, &genuine]), Ok(0));
    let flaws: [fn(&mut CertificateParams); 3] = [
        |it| it.is_ca = IsCa::ExplicitNoCa,
        |it| it.key_usages = vec![KeyUsagePurpose::CrlSign],
        |it| it.not_after = rcgen::date_time_ymd(2020, 1, 1),
    ];
    for flaw in flaws {
        let middle = Holder::ca("middle", Some(&root), flaw);
        assert_eq!(anchors(&[&Holder::batch(&middle, |_| ()), &middle], &[&root]), Ok(0));
    }
    let last = Holder::ca("last", Some(&root), |it| {
        it.is_ca = IsCa::Ca(BasicConstraints::Constrained(0))
    });
    let extra = Holder::ca("extra", Some(&last), |_| ());
    assert_eq!(anchors(&[&Holder::batch(&last, |_| ()), &last], &[&root]), Ok(1));
    assert_eq!(
        anchors(&[&Holder::batch(&extra, |_| ()), &extra, &last], &[&root]),
        Ok(0)
    );
}

#[test]
fn every_check_of_the_attestation_certificate() {
    let root = Holder::ca("root", None, |_| ());
    let with = |change| anchors(&[&Holder::batch(&root, change)], &[&root]);
    assert_eq!(with(|it| it.custom_extensions.clear()), Ok(1));
    assert_eq!(with(|it| it.is_ca = IsCa::Ca(BasicConstraints::Unconstrained)), Ok(0));
    assert_eq!(with(|it| it.not_after = rcgen::date_time_ymd(2020, 1, 1)), Ok(0));
    assert_eq!(
        with(|it| it.distinguished_name.push(DnType::OrganizationalUnitName, "Web")),
        Ok(0)
    );
    assert_eq!(
        with(|it| it.custom_extensions = vec![model_extension(Aaguid([8; 16]))]),
        Err(FailedCheck::Model)
    );
    let borrowed = attested(&root, &[&Holder::batch(&root, |_| ())]);
    assert_eq!(anchors_of(&borrowed, &[&root]), Err(FailedCheck::Signature));
}

#[test]
fn a_statement_without_a_chain_proves_nothing_and_a_damaged_one_is_an_error() {
    let cases: [(_, &[u8], _); 6] = [
        ("none", b"\xa0", Ok(0)),
        ("tpm", b"\xa1\x63ver\x632.0", Ok(0)),
        ("packed", b"\xa2\x63alg\x26\x63sig\x41s", Ok(0)),
        ("packed", b"\xa0", Err(FailedCheck::Malformed)),
        (
            "packed",
            b"\xa3\x63alg\x26\x63sig\x41s\x63x5c\x80",
            Err(FailedCheck::Malformed),
        ),
        (
            "packed",
            b"\xa3\x63alg\x26\x63sig\x41s\x63x5c\x81\x41c",
            Err(FailedCheck::Malformed),
        ),
    ];
    for (format, statement, expected) in cases {
        let mut device = Device::p256();
        (device.aaguid, device.format, device.statement) = (MODEL.0, format, statement);
        assert_eq!(anchors_of(&device.create(), &[]), expected, "{statement:?}");
    }
}

fn metadata(ca: &Holder) -> String {
    let entry = |aaguid: Aaguid, statuses: [&str; 2]| {
        json!({
            "aaguid": aaguid.to_string(),
            "metadataStatement": {
                "description": " Key\n", "icon": "data:",
                "attestationRootCertificates": ["damaged", BASE64.encode(&ca.der)],
            },
            "statusReports": statuses.map(|status| json!({ "status": status })),
        })
    };
    let entries = [
        entry(Aaguid([9; 16]), ["USER_VERIFICATION_BYPASS", "UPDATE_AVAILABLE"]),
        entry(MODEL, ["FIDO_CERTIFIED", "A_FUTURE_STATUS"]),
        json!({ "aaid": "4e4e#4005", "statusReports": [] }),
    ];
    format!(
        "{:#}",
        json!({ "no": 12, "nextUpdate": "2027-01-01", "entries": entries })
    )
}

fn jwt(payload: &str) -> String {
    format!("e30.{}.c2ln", BASE64URL_NOPAD.encode(payload.as_bytes()))
}

#[test]
fn metadata_is_read_however_it_was_saved() {
    let ca = Holder::ca("root", None, |_| ());
    let json = metadata(&ca);
    let read = read_metadata(&json).unwrap();
    let models = read
        .models
        .iter()
        .map(|it| (it.aaguid.0[0], &*it.name, it.is_compromised));
    assert_eq!(Vec::from_iter(models), [(7, "Key", false), (9, "Key", true)]);
    assert_eq!(read.anchors, trusting(&[&ca]).anchors);
    assert!(read.models.iter().all(|it| *it.anchors == [0]));
    let wrapped = jwt(&json).into_bytes().chunks(76).collect::<Vec<_>>().join(&b'\n');
    for text in [
        jwt(&json),
        String::from_utf8(wrapped).unwrap(),
        reduced_metadata(&read),
        json,
    ] {
        let saved = format!("\u{feff}{}\r\n", text.replace('\n', "\r\n"));
        assert_eq!(read_metadata(&saved).as_ref(), Ok(&read));
    }
}

#[test]
fn malformed_metadata_says_what_is_wrong() {
    let json = metadata(&Holder::ca("root", None, |_| ()));
    let problem = |text: &str| read_metadata(text).unwrap_err().problem;
    for text in [
        "",
        " ",
        "<html>Too many requests</html>",
        &jwt(&json)[..200],
        "a.!.c",
        "reduced:AA",
    ] {
        assert_eq!(problem(text), msg::is_not_fido_metadata(), "{text}");
    }
    assert_eq!(problem(r#"{"no": 1, "entries": []}"#), msg::has_no_passkey_model());
    assert_eq!(
        problem(&json.replace(&MODEL.to_string(), "7")),
        msg::has_invalid_aaguid("7")
    );
    assert!(
        problem(&jwt(r#"{"sub": "alice"}"#))
            .to_string()
            .contains("missing field `no`")
    );
    assert!(problem(&json[..200]).to_string().contains("EOF"));
}
