use data_encoding::{BASE64, BASE64URL_NOPAD};
use quorate_signing::{Certificate, KeyType, NewKey, PrivateKey};
use serde_json::json;

use crate::jwt::{self, Jwt, JwtError};
use crate::*;

#[test]
fn only_the_port_of_a_loopback_address_may_differ() {
    assert!(is_registered("http://127.0.0.1/cb", "http://127.0.0.1:53111/cb"));
    assert!(is_registered("http://localhost:80", "http://localhost:8000"));
    assert!(!is_registered("https://app.test/cb", "https://app.test:444/cb"));
    for other in [
        ":80@evil.test/cb",
        ".evil.test/cb",
        ":80/cb/",
        ":80/cb?a",
        "0/cb",
        ":80\\@evil.test/cb",
    ] {
        assert!(
            !is_registered("http://127.0.0.1/cb", &format!("http://127.0.0.1{other}")),
            "{other}"
        );
    }
}

#[test]
fn credentials_may_be_encoded_and_repeated_but_must_agree() {
    let read = |basic: &str, form: &str| {
        let header = format!("basic {}", BASE64.encode(basic.as_bytes()));
        let read = ClientCredentials::read(&header, &Parameters::parse(form.as_bytes())?)?;
        Ok::<_, Error>(read.id == "c-1" && matches!(read.proof, ClientProof::Secret(secret) if *secret == "s-1"))
    };
    assert_eq!(read("c%2D1:s%2D1", ""), Ok(true));
    assert_eq!(read("c-1:s-1", "client_id=c-1&client_secret=s-1"), Ok(true));
    for form in ["client_id=c-2", "client_secret=s-2", "code=1&code=2"] {
        assert_eq!(read("c-1:s-1", form).unwrap_err().code, ErrorCode::InvalidRequest);
    }
}

#[test]
fn the_code_challenge_is_that_of_rfc_7636() {
    let verifier = "dBjftJeZ4CVP-mB92K27uhbUJU1p1r_wW1gFWFOEjXk";
    assert_eq!(code_challenge(verifier), "E9Melhoa2OwvFrEMTJguCHaoeK1t8URWbuGJSstw-cM");
}

#[test]
fn a_token_verifies_only_unchanged_and_with_an_asymmetric_algorithm() {
    for key_type in [KeyType::Rsa, KeyType::P256] {
        let new = NewKey::generate(key_type, "test", 0..1).unwrap();
        let mut set = json!({"keys": [jwt::jwk("1", &Certificate::from_der(&new.certificate).unwrap())]});
        let keys = jwt::read_key_set(set.to_string().as_bytes()).unwrap();
        let token = jwt::sign(
            &PrivateKey::from_pkcs8(&new.pkcs8).unwrap(),
            "1",
            "JWT",
            &json!({"sub": "a"}),
        );
        let with = |place: usize, part: serde_json::Value| {
            let mut parts = Vec::from_iter(token.split('.').map(str::to_owned));
            parts[place] = BASE64URL_NOPAD.encode(part.to_string().as_bytes());
            Jwt::parse(&parts.join(".")).unwrap().verify(&keys).map(drop)
        };
        assert_eq!(with(1, json!({"sub": "a"})), Ok(()));
        assert_eq!(with(1, json!({"sub": "b"})), Err(JwtError::Signature));
        assert_eq!(with(0, json!({"alg": "none"})), Err(JwtError::Algorithm));
        assert_eq!(with(0, json!({"alg": "HS256"})), Err(JwtError::Algorithm));
        set["keys"][0]["d"] = "AQAB".into();
        assert_eq!(jwt::read_key_set(set.to_string().as_bytes()), None);
    }
}

#[test]
fn an_assertion_is_for_this_server_and_short_lived() {
    let good = json!({"iss": "c", "sub": "c", "aud": "https://idp.test/oidc/token", "exp": 1_060, "jti": "1"});
    assert_eq!(
        jwt::check_assertion(&good, "c", "https://idp.test", 1_000),
        Ok(("1", 1_120))
    );
    for (claim, value) in [
        ("iss", json!("d")),
        ("aud", json!("https://idp.test.evil.test")),
        ("aud", json!(["https://idp.test", "https://evil.test"])),
        ("exp", json!(900)),
        ("exp", json!(9_000)),
        ("nbf", json!(2_000)),
        ("jti", json!(null)),
    ] {
        let mut bad = good.clone();
        bad[claim] = value;
        assert_eq!(
            jwt::check_assertion(&bad, "c", "https://idp.test", 1_000),
            Err(JwtError::Claim(claim))
        );
    }
}
