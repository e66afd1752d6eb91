//! Certificates and CAs.

use data_encoding::BASE64;
use quorate_outbound::{Authorities, Identity};
use quorate_pem::{CERTIFICATE, PRIVATE_KEY, label_of_field, text_of, write};
use rcgen::{CertificateParams, ExtendedKeyUsagePurpose, KeyPair};
use serde_json::{Value, json};

use super::{Field, assert_complete, gateways, node, values_of};

/// It has an RSA key, which SAML's encryption needs.
const CA: &[u8] = include_bytes!("../../../../../base/pem/samples/der.cer");

/// The same content as tools and editors save it. `other` is a block of another kind.
fn files(label: &str, der: &[u8], other: &str) -> [Vec<u8>; 6] {
    let pem = write(label, der);
    let from_windows = format!("\u{feff}{}", pem.replace('\n', "\r\n"));
    [
        der.to_vec(),
        from_windows.encode_utf16().flat_map(u16::to_le_bytes).collect(),
        from_windows.into_bytes(),
        BASE64.encode(der).into_bytes(),
        pem.replace('\n', " ").into_bytes(),
        format!("Bag Attributes\n{other}# {}{pem}", write(label, b"commented out")).into_bytes(),
    ]
}

fn server() -> (Vec<u8>, KeyPair) {
    let mut params = CertificateParams::new(["door.test".to_owned()]).unwrap();
    params.extended_key_usages = vec![ExtendedKeyUsagePurpose::ServerAuth, ExtendedKeyUsagePurpose::ClientAuth];
    let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap();
    (params.self_signed(&key).unwrap().der().to_vec(), key)
}

#[tokio::test]
async fn every_field_reads_every_form_and_stores_no_private_key() {
    let (leaf, key) = server();
    let (key, ca) = (key.serialize_pem(), write(CERTIFICATE, CA));
    // It must be for a key that the node has generated, so it has its own test.
    let mut listed = vec!["SigningKeySettings.certificate_pem".to_owned()];
    for (kind, der) in [("ca", CA), ("chain", leaf.as_slice())] {
        let (node, stored) = (node().await, write(CERTIFICATE, der));
        let is_stored = |shown: &Value| shown.as_str().is_some_and(|it| it.lines().eq(stored.lines()));
        for mut field in Field::all(kind) {
            field.body = field
                .body
                .replace("$KEY", &json!(key).to_string())
                .replace("$CA", &json!(ca).to_string());
            for file in files(CERTIFICATE, der, &key) {
                // JSON has only UTF-8, so the command line converts other files.
                let converted = text_of(&file, CERTIFICATE);
                let text = str::from_utf8(&file).unwrap_or(converted.as_str());
                field.assert_reads(&node, json!({(field.name): text}), is_stored).await;
            }
            listed.push(field.label());
        }
    }
    assert_complete(&listed, |name, _| label_of_field(name) == Some(CERTIFICATE));
}

#[tokio::test]
async fn signing_keys_and_message_gateways_read_every_form() {
    let node = node().await;
    let created = node
        .post("signing-keys", json!({"name": "own", "algorithm": "ES256"}))
        .await;
    let own = created["certificate_pem"].as_str().unwrap();
    let der = quorate_pem::certificates(own.as_bytes()).unwrap().remove(0);
    for file in files(CERTIFICATE, &der, &server().1.serialize_pem()) {
        let converted = text_of(&file, CERTIFICATE);
        let text = str::from_utf8(&file).unwrap_or(converted.as_str());
        let changed = node.patch("signing-keys/own", json!({"certificate_pem": text})).await;
        assert_eq!(changed["certificate_pem"], own);
        // A text that is already PEM keeps its line endings.
        let stored = gateways(text, "", "");
        let stored = values_of(&stored, "ca_pem").into_iter();
        let stored = Vec::from_iter(stored.map(|it| it.as_str().unwrap().replace("\r\n", "\n")));
        assert_eq!(stored, [write(CERTIFICATE, &der).as_str(); 4]);
    }
}

#[test]
fn the_files_of_nodes_and_agents_have_the_same_forms() {
    let (leaf, key) = server();
    let keys = files(PRIVATE_KEY, &key.serialize_der(), &write(CERTIFICATE, CA));
    for (chain, key) in files(CERTIFICATE, &leaf, &key.serialize_pem()).iter().zip(keys) {
        assert_eq!(Authorities::from_pem(chain).err(), None);
        assert_eq!(Identity::from_pem(chain, &key).err(), None);
    }
}
