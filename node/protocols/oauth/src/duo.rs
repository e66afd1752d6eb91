//! The protocol of Duo's Universal Prompt, which Duo documents as the "OIDC Auth API".
//!
//! It is the code flow of OpenID Connect with a signed request that names the user. Both sides sign with the client's
//! secret. Duo's libraries raise no error for an ID token that says `deny`, so this module cannot write one.

use std::net::IpAddr;

use quorate_signing::SharedKey;
use serde_json::{Value, json};

use crate::jwt::{self, Jwt, JwtError};
use crate::{Error, Parameters, limits};

pub const HEALTH_CHECK: &str = "/oauth/v1/health_check";
pub const AUTHORIZE: &str = "/oauth/v1/authorize";
pub const TOKEN: &str = "/oauth/v1/token";
pub const PREAUTH: &str = "/auth/v2/preauth";

/// What a plugin is configured with.
#[derive(Clone, Copy)]
pub struct Plugin<'a> {
    /// `https://` and its API host name.
    pub origin: &'a str,
    pub client_id: &'a str,
    pub secret: &'a [u8],
}

/// An authorization request whose signature is valid.
#[derive(Debug, PartialEq, Eq)]
pub struct Request {
    pub user_name: String,
    pub redirect_uri: String,
    pub state: String,
    pub nonce: Option<String>,
    /// Whether the response must call the code `duo_code`.
    pub uses_duo_code: bool,
    /// Whether it asks for a recent login, by `prompt` or `max_age`.
    pub is_forced: bool,
    /// In seconds since 1970. Most libraries do not say when they have issued a request, so that is an estimate.
    pub issued_s: u64,
    pub expires_s: u64,
}

/// A successful login, as the ID token states it.
pub struct Success<'a> {
    /// Random.
    pub id: u64,
    /// Exactly as the request has spelled it.
    pub user_name: &'a str,
    pub user_id: &'a str,
    pub nonce: Option<&'a str>,
    /// The address of the browser.
    pub source: IpAddr,
    pub authenticated_s: u64,
    /// The methods of RFC 8176.
    pub amr: Vec<&'static str>,
    /// In the terms of Duo's authentication log.
    pub factor: &'a str,
    pub reason: &'a str,
}

impl Plugin<'_> {
    /// Verifies the parameter `request`. Only `state` and `nonce` can stand beside it, and a signed value wins.
    pub fn read_request(self, parameters: &Parameters, now_s: u64) -> Result<Request, JwtError> {
        let token = Jwt::parse(parameters.get("request").unwrap_or_default())?;
        let claims = &with_numeric_times(token.verify_shared(SharedKey(self.secret))?)?;
        let seconds = |claim: &str| claims[claim].as_f64().map(|it| it as u64);
        let (expires_s, latest_s) = (seconds("exp").unwrap_or(0), now_s + limits::CLOCK_SKEW_S);
        if expires_s.saturating_add(limits::CLOCK_SKEW_S) <= now_s {
            return Err(JwtError::Expired);
        }
        let signed = |claim: &str| claims[claim].as_str().filter(|it| !it.is_empty());
        let [user_name, redirect_uri] = ["duo_uname", "redirect_uri"].map(signed);
        let [state, nonce] = ["state", "nonce"].map(|name| signed(name).or(parameters.get(name)));
        let fits = |text: &str| text.len() <= limits::DUO_VALUE_BYTES;
        let (issuer, audience) = (&claims["iss"], &claims["aud"]);
        jwt::require([
            ("response_type", claims["response_type"] == "code"),
            ("client_id", claims["client_id"] == self.client_id),
            ("iss", issuer.is_null() || *issuer == self.client_id),
            ("aud", audience.is_null() || jwt::is_for(audience, self.origin)),
            ("exp", expires_s <= latest_s + limits::ASSERTION_S),
            ("nbf", seconds("nbf").unwrap_or(0) <= latest_s),
            ("duo_uname", user_name.is_some_and(fits)),
            ("redirect_uri", redirect_uri.is_some_and(fits)),
            ("state", state.is_some_and(fits)),
            ("nonce", nonce.is_none_or(fits)),
        ])?;
        // Some libraries write every claim as a string.
        let uses_duo_code = claims["use_duo_code_attribute"] == true
            || signed("use_duo_code_attribute").is_some_and(|it| it.eq_ignore_ascii_case("true"));
        // The library for Java gives its requests an hour.
        let life_s = match expires_s > latest_s + limits::DUO_TOKEN_S {
            true => limits::ASSERTION_S,
            false => limits::DUO_TOKEN_S,
        };
        let issued_s = seconds("iat").unwrap_or(expires_s.saturating_sub(life_s));
        Ok(Request {
            user_name: user_name.unwrap_or_default().to_owned(),
            redirect_uri: redirect_uri.unwrap_or_default().to_owned(),
            state: state.unwrap_or_default().to_owned(),
            nonce: nonce.map(str::to_owned),
            uses_duo_code,
            is_forced: claims["prompt"] == "login" || !claims["max_age"].is_null(),
            issued_s: issued_s.min(now_s),
            expires_s,
        })
    }

    /// Checks the client assertion of a token request. That of a health check is not valid there.
    pub fn check_assertion(self, assertion: &Jwt, now_s: u64) -> Result<(), JwtError> {
        let claims = with_numeric_times(assertion.verify_shared(SharedKey(self.secret))?)?;
        jwt::check_assertion(&claims, self.client_id, &self.token_url(), now_s).map(drop)
    }

    /// The response to a token request. Libraries require an access token, but no endpoint accepts it.
    pub fn token_response(self, login: &Success<'_>, now_s: u64) -> Value {
        let id = format!("{:016x}", login.id);
        let mut claims = json!({
            "iss": self.token_url(),
            "aud": self.client_id,
            // The library for Node.js compares both with the name that it has sent.
            "sub": login.user_name,
            "preferred_username": login.user_name,
            "iat": now_s,
            "exp": now_s + limits::DUO_TOKEN_S,
            "auth_time": login.authenticated_s,
            "amr": login.amr,
            "auth_result": {"result": "allow", "status": "allow", "status_msg": "Login Successful"},
        });
        claims["auth_context"] = json!({
            "txid": id,
            "timestamp": login.authenticated_s,
            "event_type": "authentication",
            "result": "success",
            "factor": login.factor,
            "reason": login.reason,
            "user": {"key": login.user_id, "name": login.user_name},
            "application": {"key": self.client_id},
            "access_device": {"ip": login.source.to_canonical().to_string(), "location": {}},
            "auth_device": {"location": {}},
        });
        if let Some(nonce) = login.nonce {
            claims["nonce"] = nonce.into();
        }
        json!({
            "id_token": jwt::sign_shared(SharedKey(self.secret), &claims),
            "access_token": id,
            "token_type": "Bearer",
            "expires_in": limits::DUO_TOKEN_S,
        })
    }

    fn token_url(self) -> String {
        format!("{}{TOKEN}", self.origin)
    }
}

/// Whether a redirect URI is the registered one, with any query if that has none. Keycloak puts the IDs of each login
/// there. Only the client can choose the query, because the request is signed.
pub fn is_registered(registered: &str, asked: &str) -> bool {
    let (base, query) = asked.split_once('?').unwrap_or((asked, ""));
    let is_plain = query.bytes().all(|byte| byte.is_ascii_graphic() && byte != b'#');
    crate::is_registered(registered, asked) || (is_plain && crate::is_registered(registered, base))
}

/// Whether verified claims are those of a recent health check. Users see other tokens that the same secret has signed.
pub fn is_health_assertion(claims: &Value, client_id: &str, origin: &str, now_s: u64) -> bool {
    let url = format!("{origin}{HEALTH_CHECK}");
    with_numeric_times(claims).is_ok_and(|claims| jwt::check_assertion(&claims, client_id, &url, now_s).is_ok())
}

/// The library for C# writes every claim as a string. A time that cannot be read must not pass for a wrong clock.
fn with_numeric_times(claims: &Value) -> Result<Value, JwtError> {
    let mut claims = claims.clone();
    for name in ["exp", "nbf", "iat"] {
        match &claims[name] {
            Value::Number(_) => {}
            Value::Null if name != "exp" => {}
            Value::String(digits) => claims[name] = digits.parse::<u64>().map_err(|_| JwtError::Claim(name))?.into(),
            _ => return Err(JwtError::Claim(name)),
        }
    }
    Ok(claims)
}

/// The body of the response to a health check.
pub fn health(failure: Option<&Error>, now_s: u64) -> Value {
    match failure {
        None => json!({"stat": "OK", "response": {"timestamp": now_s}}),
        Some(error) => json!({
            "stat": "FAIL",
            "code": 40_002,
            "timestamp": now_s,
            "message": error.code.into_str(),
            "message_detail": error.description,
        }),
    }
}

/// Says that the user must authenticate. CAS asks this of Duo's Auth API before a login, and takes a missing endpoint
/// for an outage. The answer is the same for every name and sender, so the request's signature needs no check.
pub fn preauth() -> Value {
    json!({"stat": "OK", "response": {"result": "auth", "status_msg": "Authentication is required", "devices": []}})
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLUGIN: Plugin<'static> = Plugin {
        origin: "https://idp.test",
        client_id: "c",
        secret: b"secret",
    };

    /// Reads a request in which one claim is changed.
    fn read(secret: &[u8], claim: &str, value: Value) -> Result<Request, JwtError> {
        let mut claims = json!({
            "response_type": "code", "client_id": "c", "exp": 1_300.5, "duo_uname": "Ann", "state": "signed",
            "redirect_uri": "https://app.test/",
        });
        claims[claim] = value;
        let request = jwt::sign_shared(SharedKey(secret), &claims);
        let query = format!("request={request}&state=beside&nonce=beside&duo_uname=bob");
        PLUGIN.read_request(&Parameters::parse(query.as_bytes()).unwrap(), 1_000)
    }

    #[test]
    fn a_request_is_signed_recent_and_for_this_host() {
        let request = read(PLUGIN.secret, "use_duo_code_attribute", json!("True")).unwrap();
        assert!(request.uses_duo_code && !request.is_forced);
        let values = [request.user_name, request.state, request.nonce.unwrap()];
        assert_eq!(values, ["Ann", "signed", "beside"]);
        assert!(read(PLUGIN.secret, "max_age", json!(0)).unwrap().is_forced);
        assert_eq!(read(b"other", "iss", json!("c")), Err(JwtError::Signature));
        assert_eq!(read(PLUGIN.secret, "exp", json!(940)), Err(JwtError::Expired));
        for (claim, value) in [
            ("exp", json!(1e30)),
            ("exp", json!("soon")),
            ("exp", Value::Null),
            ("aud", json!("https://idp.test.example")),
            ("iss", json!("d")),
            ("client_id", json!("d")),
            ("duo_uname", Value::Null),
        ] {
            assert_eq!(read(PLUGIN.secret, claim, value), Err(JwtError::Claim(claim)));
        }
    }

    #[test]
    fn a_long_life_does_not_make_a_request_look_new() {
        let issued_s = |expires_s: u64| read(PLUGIN.secret, "exp", json!(expires_s)).unwrap().issued_s;
        assert_eq!([1_200, 1_330, 4_000, 4_600].map(issued_s), [900, 1_000, 400, 1_000]);
    }

    #[test]
    fn only_an_assertion_for_the_token_endpoint_redeems_a_code() {
        let check = |path: &str| {
            let audience = format!("https://idp.test{path}");
            let claims = json!({"iss": "c", "sub": "c", "aud": audience, "exp": 1_300, "jti": "1"});
            let assertion = Jwt::parse(&jwt::sign_shared(SharedKey(PLUGIN.secret), &claims)).unwrap();
            PLUGIN.check_assertion(&assertion, 1_000)
        };
        assert_eq!([TOKEN, HEALTH_CHECK].map(check), [Ok(()), Err(JwtError::Claim("aud"))]);
    }

    #[test]
    fn a_request_that_a_user_has_seen_is_no_health_assertion() {
        let check = |path: &str| {
            let audience = format!("https://idp.test{path}");
            let claims = json!({"iss": "c", "sub": "c", "aud": audience, "exp": 1_300, "jti": "1"});
            is_health_assertion(&claims, "c", PLUGIN.origin, 1_000)
        };
        assert_eq!([HEALTH_CHECK, ""].map(check), [true, false]);
    }

    #[test]
    fn a_plugin_can_add_only_a_query_to_its_redirect_uri() {
        let allows = |rest: &str| is_registered("https://app.test/a", &format!("https://app.test/a{rest}"));
        assert_eq!(["", "?tab=1"].map(allows), [true; 2]);
        assert_eq!(["/b", "b?c", "?b#c", "?b\n"].map(allows), [false; 4]);
        assert!(!is_registered("https://app.test/a?b", "https://app.test/a?c"));
    }
}
