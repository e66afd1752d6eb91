//! Reads what administrators upload to an attestation source: CAs, or the FIDO metadata (Metadata Service 3.1, section
//! 3.1).
//!
//! The metadata has many megabytes, mostly icons. Only each model's name, anchors and status are kept. Exports have
//! this reduced form as one line of text, which can be uploaded in place of the file.
//!
//! Caveat: the file's signature is not verified, because its root changes. It is trusted like an uploaded CA.

use std::collections::BTreeMap;

use data_encoding::{BASE64_NOPAD, BASE64URL_NOPAD};
use quorate_core::{Aaguid, Anchor, MetadataVersion, ModelCatalogue, PasskeyModel, limits};
use quorate_message::msg;
use quorate_tls_profile::{Unusable, read_certificates};
use serde::Deserialize;
use x509_parser::prelude::{FromDer, X509Certificate};

/// What the reduced form starts with. CBOR in base64url follows.
const REDUCED: &str = "reduced:";

/// A key that was sold with such a flaw keeps it, so a later report does not clear the model.
const COMPROMISED: [&str; 5] = [
    "REVOKED",
    "USER_VERIFICATION_BYPASS",
    "ATTESTATION_KEY_COMPROMISE",
    "USER_KEY_REMOTE_COMPROMISE",
    "USER_KEY_PHYSICAL_COMPROMISE",
];

/// The catalogue in which each of these CAs vouches for each of these models, and the CAs in PEM without anything else.
///
/// # Errors
/// The text has no certificate, or a damaged one.
pub fn read_cas(ca_pem: &str, models: BTreeMap<Aaguid, Box<str>>) -> Result<(ModelCatalogue, String), Unusable> {
    let cas = match ca_pem.trim() {
        "" => Vec::new(),
        text => read_certificates(text)?,
    };
    let mut anchors = Anchors::default();
    let places: Option<Box<[u16]>> = cas.iter().map(|der| anchors.add(der)).collect();
    let places = places.ok_or_else(msg::has_damaged_pem)?;
    let model = |(aaguid, name)| PasskeyModel {
        aaguid,
        name,
        anchors: places.clone(),
        is_compromised: false,
    };
    let catalogue = ModelCatalogue {
        models: models.into_iter().map(model).collect(),
        anchors: anchors.0.into(),
        metadata: None,
    };
    let pem = cas.iter().map(|der| quorate_signing::pem("CERTIFICATE", der));
    Ok((catalogue, pem.collect()))
}

/// Reads the metadata as it is published, which is a JWT, or only its JSON payload, or its reduced form.
///
/// # Errors
/// It is none of these, is damaged, or has no model.
pub fn read_metadata(text: &str) -> Result<ModelCatalogue, Unusable> {
    let text = text.trim_start_matches('\u{feff}').trim();
    let damaged = || unusable(msg::is_not_fido_metadata());
    let catalogue = if let Some(reduced) = text.strip_prefix(REDUCED) {
        let cbor = BASE64URL_NOPAD.decode(&unwrapped(reduced)).map_err(|_| damaged())?;
        minicbor::decode(&cbor).map_err(|_| damaged())?
    } else if text.starts_with('{') {
        reduce(text.as_bytes())?
    } else {
        // Without a signature, the download was cut off.
        let [_, payload, _] = Vec::from_iter(text.splitn(4, '.'))[..] else {
            return Err(damaged());
        };
        reduce(&BASE64URL_NOPAD.decode(&unwrapped(payload)).map_err(|_| damaged())?)?
    };
    match catalogue.metadata.is_none() || catalogue.models.is_empty() {
        true => Err(unusable(msg::has_no_passkey_model())),
        false => Ok(catalogue),
    }
}

/// The reduced form of the metadata, which [`read_metadata`] reads.
#[must_use]
pub fn reduced_metadata(catalogue: &ModelCatalogue) -> String {
    let cbor = minicbor::to_vec(catalogue).expect("invariant: writing to memory does not fail");
    format!("{REDUCED}{}", BASE64URL_NOPAD.encode(&cbor))
}

fn unusable(problem: quorate_message::Message) -> Unusable {
    let hint = Some(msg::download_fido_metadata());
    Unusable { problem, hint }
}

/// Base64 without line breaks and padding.
fn unwrapped(base64: &str) -> Vec<u8> {
    (base64.bytes().filter(|it| !it.is_ascii_whitespace() && *it != b'=')).collect()
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Payload {
    no: u64,
    next_update: Option<String>,
    entries: Vec<Entry>,
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Entry {
    /// Only FIDO2 authenticators have one.
    aaguid: Option<String>,
    metadata_statement: Option<Statement>,
    status_reports: Vec<StatusReport>,
}

#[derive(Default, Deserialize)]
#[serde(rename_all = "camelCase")]
struct Statement {
    description: String,
    #[serde(default)]
    attestation_root_certificates: Vec<String>,
}

#[derive(Deserialize)]
struct StatusReport {
    status: String,
}

/// An anchor that cannot be read is left out, so that one vendor's mistake does not block the update for all others.
fn reduce(json: &[u8]) -> Result<ModelCatalogue, Unusable> {
    let payload: Payload = serde_json::from_slice(json).map_err(|error| unusable(msg::cannot_be_read(error)))?;
    let (mut models, mut anchors) = (BTreeMap::<Aaguid, PasskeyModel>::new(), Anchors::default());
    for entry in payload.entries {
        let Some(aaguid) = entry.aaguid else { continue };
        let aaguid: Aaguid = (aaguid.parse()).map_err(|_| unusable(msg::has_invalid_aaguid(printable(&aaguid))))?;
        let statement = entry.metadata_statement.unwrap_or_default();
        let certificates = statement.attestation_root_certificates.iter();
        let certificates = certificates.filter_map(|base64| BASE64_NOPAD.decode(&unwrapped(base64)).ok());
        let name = Some(printable(&statement.description)).filter(|name| !name.is_empty());
        let is_reported = (entry.status_reports.iter()).any(|report| COMPROMISED.contains(&&*report.status));
        let model = PasskeyModel {
            aaguid,
            name: name.unwrap_or_else(|| aaguid.to_string()).into(),
            anchors: certificates.filter_map(|der| anchors.add(&der)).collect(),
            is_compromised: is_reported || models.get(&aaguid).is_some_and(|earlier| earlier.is_compromised),
        };
        models.insert(aaguid, model);
    }
    let date = payload.next_update.and_then(|it| it.parse::<jiff::civil::Date>().ok());
    Ok(ModelCatalogue {
        models: models.into_values().collect(),
        anchors: anchors.0.into(),
        metadata: Some(MetadataVersion {
            number: payload.no,
            next_update: date.map(|date| date.to_string().into()),
        }),
    })
}

/// A text from the file as a valid name. The format allows only ASCII there, and 200 characters.
fn printable(text: &str) -> String {
    let kept = text.chars().filter(|it| it.is_ascii_graphic() || *it == ' ');
    String::from_iter(kept.take(limits::NAME_BYTES)).trim().to_owned()
}

/// Distinct anchors. Many models share theirs.
#[derive(Default)]
struct Anchors(Vec<Anchor>);

impl Anchors {
    /// Returns the place of a certificate's anchor. None if the certificate cannot be read.
    fn add(&mut self, der: &[u8]) -> Option<u16> {
        let (_, certificate) = X509Certificate::from_der(der).ok()?;
        let key = certificate.public_key().raw;
        let digest = Anchor::digest_of(certificate.subject().as_raw(), key);
        let place = self.0.iter().position(|anchor| anchor.digest == digest);
        let place = u16::try_from(place.unwrap_or(self.0.len())).ok()?;
        if usize::from(place) == self.0.len() {
            let key = key.into();
            self.0.push(Anchor { digest, key });
        }
        Some(place)
    }
}
