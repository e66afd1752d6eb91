//! The options of a ceremony, in the JSON that browsers read themselves (WebAuthn Level 3, section 5.1).

use data_encoding::BASE64URL_NOPAD;
use quorate_core::User;
use quorate_webauthn::PASSKEY_ALGORITHMS;
use serde_json::{Value, json};

use super::{PasskeyChallenge, user_handle};
use crate::limits::CEREMONY_MS;

/// For `navigator.credentials.create`.
#[must_use]
pub fn creation_options(begun: &PasskeyChallenge, brand: &str, user: &User) -> Value {
    let wanted = if begun.verifies_user { "required" } else { "preferred" };
    json!({
        "challenge": BASE64URL_NOPAD.encode(&begun.challenge),
        "rp": { "id": begun.relying_party, "name": brand },
        "user": {
            "id": BASE64URL_NOPAD.encode(&user_handle(user.id)),
            "name": user.name.to_string(),
            "displayName": user.display_name,
        },
        "pubKeyCredParams": PASSKEY_ALGORITHMS.map(|alg| json!({ "type": "public-key", "alg": alg })),
        "authenticatorSelection": { "residentKey": wanted, "userVerification": wanted },
        "excludeCredentials": descriptors(begun),
        "attestation": if begun.wants_attestation { "direct" } else { "none" },
        "timeout": CEREMONY_MS,
    })
}

/// For `navigator.credentials.get`.
#[must_use]
pub fn request_options(begun: &PasskeyChallenge) -> Value {
    json!({
        "challenge": BASE64URL_NOPAD.encode(&begun.challenge),
        "rpId": begun.relying_party,
        "allowCredentials": descriptors(begun),
        "userVerification": if begun.verifies_user { "required" } else { "discouraged" },
        "timeout": CEREMONY_MS,
    })
}

fn descriptors(begun: &PasskeyChallenge) -> Value {
    let ids = begun.credential_ids.iter().map(|id| BASE64URL_NOPAD.encode(id));
    ids.map(|id| json!({ "type": "public-key", "id": id })).collect()
}
