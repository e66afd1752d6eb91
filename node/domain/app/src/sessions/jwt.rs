//! The form of an answer: a JSON Web Token (RFC 7519), signed with Ed25519 (RFC 8037).
//!
//! The key is derived from the application key, so every node has it, and it is rotated and retired with that one.
//! A header is never parsed: it has to be, byte for byte, one that a node writes.

use data_encoding::BASE64URL_NOPAD;
use quorate_seal::{KeyId, KeyRing};
use quorate_signing::jws::{Unsigned, Unverified};
use ring::signature::{ED25519, Ed25519KeyPair, KeyPair, UnparsedPublicKey};
use serde_json::{Value, json};

/// `None` on a sealed node.
pub(super) fn sign(keys: &KeyRing, claims: &Value) -> Option<String> {
    let id = keys.current_id();
    let token = Unsigned::new(&header(id), &claims.to_string());
    Some(token.with_signature(pair(keys, id)?.sign(token.signing_input()).as_ref()))
}

/// The claims, if the cluster has signed them.
pub(super) fn verify(keys: &KeyRing, token: &str) -> Option<Value> {
    let token = Unverified::parse(token)?;
    let pair = pair(keys, keys.ids().find(|id| header(*id).as_bytes() == token.header)?)?;
    let key = UnparsedPublicKey::new(&ED25519, pair.public_key());
    key.verify(token.signing_input, &token.signature).ok()?;
    serde_json::from_slice(&token.claims).ok()
}

/// The public keys, as a JWK Set (RFC 7517, section 5).
pub(super) fn published(keys: &KeyRing) -> Value {
    let public = keys.ids().filter_map(|id| {
        let x = BASE64URL_NOPAD.encode(pair(keys, id)?.public_key().as_ref());
        Some(json!({"kty": "OKP", "crv": "Ed25519", "alg": "EdDSA", "use": "sig", "kid": id.0.to_string(), "x": x}))
    });
    json!({"keys": Vec::from_iter(public)})
}

/// By its type, no one takes an answer for an ID token (RFC 8725, section 3.11).
fn header(id: KeyId) -> String {
    format!(r#"{{"alg":"EdDSA","typ":"quorate-answer+jwt","kid":"{}"}}"#, id.0)
}

fn pair(keys: &KeyRing, id: KeyId) -> Option<Ed25519KeyPair> {
    Ed25519KeyPair::from_seed_unchecked(&*keys.answer_seed(id)?).ok()
}

#[cfg(test)]
mod tests {
    use zeroize::Zeroizing;

    use super::*;

    fn ring(id: u32, byte: u8) -> KeyRing {
        KeyRing::new(KeyId(id), Zeroizing::new([byte; 32]))
    }

    fn encoded(value: &Value) -> String {
        BASE64URL_NOPAD.encode(value.to_string().as_bytes())
    }

    /// Released nodes accept no other header.
    #[test]
    fn the_header_does_not_change() {
        let token = sign(&ring(1, 7), &json!({})).unwrap();
        assert!(token.starts_with("eyJhbGciOiJFZERTQSIsInR5cCI6InF1b3JhdGUtYW5zd2VyK2p3dCIsImtpZCI6IjEifQ.e30."));
    }

    #[test]
    fn only_what_this_cluster_signed_is_read() {
        let (keys, claims) = (ring(1, 7), json!({"sub": "alice"}));
        let token = sign(&keys, &claims).unwrap();
        assert_eq!(verify(&keys, &token), Some(claims.clone()));
        for other in [
            sign(&ring(1, 8), &claims).unwrap(),
            token.replace(&encoded(&claims), &encoded(&json!({"sub": "root"}))),
            format!("{}.{}.", encoded(&json!({"alg": "none"})), encoded(&claims)),
        ] {
            assert_eq!(verify(&keys, &other), None);
        }
    }

    #[test]
    fn a_key_counts_and_is_published_until_it_is_retired() {
        let keys = ring(1, 7);
        let token = sign(&keys, &json!({})).unwrap();
        keys.add(&ring(2, 8)).unwrap();
        keys.select(KeyId(2));
        assert!(verify(&keys, &token).is_some());
        assert_eq!(published(&keys)["keys"].as_array().unwrap().len(), 2);
        keys.retire_before(KeyId(2));
        assert!(verify(&keys, &token).is_none());
        assert_eq!(published(&keys), published(&ring(2, 8)));
    }
}
