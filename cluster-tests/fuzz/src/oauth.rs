//! Requests of OAuth 2.0 and OpenID Connect. The input is tried as a form, as a key set, and as the parts of a token.

use data_encoding::BASE64URL_NOPAD;
use quorate_oauth::jwt::{self, Jwt};
use quorate_oauth::{AuthorizationRequest, ClientCredentials, Parameters, is_registered};

pub fn run(input: &[u8]) -> bool {
    if let Some(keys) = jwt::read_key_set(input) {
        let token = Jwt::parse(&vec![BASE64URL_NOPAD.encode(input); 3].join("."));
        assert!(token.is_err() || token.is_ok_and(|token| token.verify(&keys).is_err()));
        let claims = serde_json::from_slice(input).unwrap_or_default();
        return jwt::check_assertion(&claims, "c", "https://idp.test", 0).is_ok();
    }
    let Ok(form) = Parameters::parse(input) else {
        return false;
    };
    if let Some(uri) = form
        .get("redirect_uri")
        .filter(|uri| is_registered("http://localhost/a", uri))
    {
        assert!(
            ["http://localhost/a", "http://localhost:/a"].contains(&&*uri.replace(|c: char| c.is_ascii_digit(), ""))
        );
    }
    let credentials = ClientCredentials::read(form.get("header").unwrap_or_default(), &form);
    let read = AuthorizationRequest::read(&form, "code").and(credentials);
    read.inspect_err(|error| assert!(error.description.bytes().all(|byte| matches!(byte, b' '..=b'~'))))
        .is_ok()
}

pub fn seeds() -> Vec<Vec<u8>> {
    let seeds = [
        "response_type=code&header=Basic+Yzpz&redirect_uri=http://localhost:80/a&prompt=none&max_age=1&nonce=n",
        r#"response_type=code&client_id=c&claims={"id_token":{"acr":{"essential":true,"values":["mfa"]}}}"#,
        r#"{"keys":[{"kty":"RSA","n":"AQAB","e":"AQAB"},{"kty":"EC","crv":"P-256","x":"AA","y":"AA"}],
            "alg":"RS256","iss":"c","sub":"c","aud":["https://idp.test"],"exp":9,"jti":"1"}"#,
    ];
    seeds.map(Vec::from).into()
}
