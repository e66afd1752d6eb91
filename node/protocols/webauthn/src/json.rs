//! Answers in the JSON that browsers write themselves (WebAuthn Level 3, section 5.1).

use data_encoding::BASE64URL_NOPAD;
use serde_json::Value;

use super::{Assertion, Attestation, ClientData};

/// Reads a new credential, without checking it.
#[must_use]
pub fn attestation(answer: &str) -> Option<Attestation> {
    let answer: Value = serde_json::from_str(answer).ok()?;
    let response = &answer["response"];
    Some(Attestation {
        client: client_data(bytes(&response["clientDataJSON"])?)?,
        object: bytes(&response["attestationObject"])?,
    })
}

/// Reads the answer of a credential, without checking it.
#[must_use]
pub fn assertion(answer: &str) -> Option<Assertion> {
    let answer: Value = serde_json::from_str(answer).ok()?;
    let response = &answer["response"];
    Some(Assertion {
        client: client_data(bytes(&response["clientDataJSON"])?)?,
        credential_id: bytes(&answer["rawId"])?,
        user_handle: bytes(&response["userHandle"]).unwrap_or_default(),
        authenticator_data: bytes(&response["authenticatorData"])?,
        signature: bytes(&response["signature"])?,
    })
}

fn client_data(json: Vec<u8>) -> Option<ClientData> {
    let read: Value = serde_json::from_slice(json.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&json)).ok()?;
    let text = |name: &str| read[name].as_str().map(str::to_owned);
    Some(ClientData {
        kind: text("type")?,
        challenge: text("challenge")?,
        origin: text("origin")?,
        is_framed: read["crossOrigin"] == true || !read["topOrigin"].is_null(),
        json,
    })
}

fn bytes(text: &Value) -> Option<Vec<u8>> {
    BASE64URL_NOPAD.decode(text.as_str()?.as_bytes()).ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_frame_is_noticed_and_unknown_members_are_not() {
        for (more, is_framed) in [
            (r#""crossOrigin":false,"new":1"#, Some(false)),
            (r#""crossOrigin":true"#, Some(true)),
            (r#""topOrigin":"https://a.test""#, Some(true)),
            ("", None),
        ] {
            let json = format!(r#"{{"type":"a","challenge":"b","origin":"c",{more}}}"#);
            assert_eq!(client_data(json.into()).map(|read| read.is_framed), is_framed);
        }
    }
}
