//! Attestation sources, and the passkey policy of applications.

use serde_json::{Value, json};

use crate::support::{Node, column};

pub const MODEL: &str = "01020304-0506-0708-0102-030405060708";
const SOURCES: &str = "attestation-sources";

/// The settings of a source with one CA, without a name.
pub fn vendor() -> Value {
    let ca = rcgen::generate_simple_self_signed([]).unwrap().cert.pem();
    json!({"ca_pem": ca, "models": {MODEL: "Staff key"}})
}

/// Its icon makes it larger than a command, and than other requests.
fn metadata(edition: u64, status: &str) -> String {
    let statement = json!({"description": "Staff key", "icon": "A".repeat(2 << 20)});
    let entry = json!({"aaguid": MODEL, "metadataStatement": statement, "statusReports": [{"status": status}]});
    json!({"no": edition, "nextUpdate": "2027-01-01", "entries": [entry]}).to_string()
}

#[tokio::test]
async fn cas_are_trusted_only_for_named_models() {
    let (node, ca) = (Node::upgraded().await, &vendor()["ca_pem"]);
    for (settings, field) in [
        (json!({"name": "a", "ca_pem": ca}), "models"),
        (json!({"name": "a", "ca_pem": ca, "models": {MODEL: ""}}), "models"),
        (
            json!({"name": "a", "ca_pem": ca, "models": {MODEL: "Key", "0102": "Key"}}),
            "models",
        ),
        (json!({"name": "a", "models": {MODEL: "Key"}}), "ca_pem"),
        (
            json!({"name": "a", "ca_pem": "hello", "models": {MODEL: "Key"}}),
            "ca_pem",
        ),
        (
            json!({"name": "a", "ca_pem": ca, "metadata": metadata(1, "REVOKED")}),
            "ca_pem",
        ),
        (json!({"name": "a", "metadata": "<html>"}), "metadata"),
    ] {
        assert_eq!(node.wrong_fields("POST", SOURCES, settings).await, [field]);
    }
}

#[tokio::test]
async fn metadata_is_reduced_exported_and_replaced_only_by_a_later_edition() {
    let (node, path) = (Node::upgraded().await, "attestation-sources/fido");
    let first = json!({"name": "fido", "metadata": metadata(7, "FIDO_CERTIFIED")});
    assert_eq!(node.post(SOURCES, first).await["models"], json!({MODEL: "Staff key"}));
    let updated = node.patch(path, json!({"metadata": metadata(8, "REVOKED")})).await;
    assert_eq!(updated["compromised"], json!([MODEL]));
    let older = json!({"metadata": metadata(7, "FIDO_CERTIFIED")});
    assert_eq!(node.wrong_fields("PATCH", path, older).await, ["metadata"]);

    let exported = &node.get("configuration").await["attestation_source"][0];
    assert!(exported.to_string().len() < 200, "{exported}");
    let reduced = json!({"name": "copy", "metadata": exported["metadata"]});
    let copy = node.post(SOURCES, reduced).await;
    for field in ["models", "compromised", "metadata_number", "next_update"] {
        assert_eq!(copy[field], updated[field]);
    }
}

const P521_CA: &str = "-----BEGIN CERTIFICATE-----
MIICIzCCAYSgAwIBAgIUSX5tG9CAQb9ESgWF2H66IiTciv4wCgYIKoZIzj0EAwQw
IzEhMB8GA1UEAwwYRXhhbXBsZSBBdHRlc3RhdGlvbiBSb290MB4XDTI3MDEwMTA0
MjYwOFoXDTQ2MTIyNzA0MjYwOFowIzEhMB8GA1UEAwwYRXhhbXBsZSBBdHRlc3Rh
dGlvbiBSb290MIGbMBAGByqGSM49AgEGBSuBBAAjA4GGAAQANdGEpjzuI57CduX4
rZkmui4/pbyhQlQVqBO0o+uHXPC4k5A6UAk6V42h0nL1ZejpVDghdUeRFMrx2O07
PE9bvpYB1TyM9WlqKIecWAN0AGRqkj6JMONwKy0TqomrEG/UmwhcjsSaHZEw1IVW
CfDqrpm5aTSnu9/pP6RQAdhr7M+w0h2jUzBRMB0GA1UdDgQWBBTBsY+Sj4C/L+1v
gesoHca1nlFrWzAfBgNVHSMEGDAWgBTBsY+Sj4C/L+1vgesoHca1nlFrWzAPBgNV
HRMBAf8EBTADAQH/MAoGCCqGSM49BAMEA4GMADCBiAJCAfGXpr43KuEimSiOjRrO
ybLEKQtFXWAZjM8nNbvUTtMiMQQrHI6LySjsP6NGq8AHv2eiKaDUQ61ka0rpQ3FC
iFVrAkIBKN0KhC7Ii+AzMBfFFA1NCnNX3NHVasKRJ7zgU/kqRXEkuveY1/xi7H2A
/ArRcNaBaiPj+SRcgDwxUK98dBvEjaY=
-----END CERTIFICATE-----
";

#[tokio::test]
async fn unsupported_cas_unprovable_models_and_outdated_metadata_are_reported() {
    let (node, supported) = (Node::upgraded().await, vendor()["ca_pem"].as_str().unwrap().to_owned());
    let p521 = json!({"name": "a", "ca_pem": P521_CA, "models": {MODEL: "Key"}});
    let (source, path) = (node.post(SOURCES, p521).await, "attestation-sources/a");
    let codes = |source: &Value| column(&source["warnings"], "code");
    assert_eq!(codes(&source), ["ca_is_unsupported", "models_cannot_be_proven"]);
    assert_eq!(source["unprovable"], json!([MODEL]));
    let both = node
        .patch(path, json!({"ca_pem": format!("{P521_CA}{supported}")}))
        .await;
    assert_eq!(both["partly_provable"], json!([MODEL]));
    assert!(codes(&node.patch(path, json!({"ca_pem": supported})).await).is_empty());

    let outdated = metadata(1, "FIDO_CERTIFIED").replace("2027-01-01", "2020-01-01");
    let source = node.post(SOURCES, json!({"name": "b", "metadata": outdated})).await;
    assert_eq!(
        codes(&source),
        ["alert_fido_metadata_outdated", "models_cannot_be_proven"]
    );
}

#[tokio::test]
async fn an_application_lists_each_model_once_and_can_drop_its_policy() {
    let (node, path) = (Node::upgraded().await, "applications/vault");
    let models = [MODEL.to_owned(), MODEL.replace('-', "")];
    let vault = json!({"name": "vault", "factors": [["passkey"]], "passkey_models": models});
    assert_eq!(node.post("applications", vault).await["passkey_models"], json!([MODEL]));
    let mistyped = json!({"passkey_models": ["YubiKey"]});
    assert_eq!(node.wrong_fields("PATCH", path, mistyped).await, ["passkey_models"]);
    let bound = node.patch(path, json!({"device_bound_passkeys": true})).await;
    assert!(bound["device_bound_passkeys"] == true && bound["passkey_models"] == json!([MODEL]));
    let open = json!({"device_bound_passkeys": false, "passkey_models": []});
    node.patch(path, open).await;
    let state = node.administrator.state();
    assert_eq!(state.application_by_name("vault").unwrap().passkeys, None);
}
