//! Requests to the authorization endpoint (OpenID Connect Core, section 3.1.2.1).

use std::collections::BTreeSet;

use data_encoding::BASE64URL_NOPAD;
use serde_json::Value;
use sha2::{Digest, Sha256};

use crate::ErrorCode::{InvalidRequest, RequestNotSupported, RequestUriNotSupported, UnsupportedResponseType};
use crate::{Error, Parameters, limits};

/// What a client asks for. Read it only after the redirect URI was checked, because errors are sent there.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct AuthorizationRequest {
    pub nonce: Option<String>,
    pub code_challenge: Option<String>,
    pub login_hint: Option<String>,
    /// No page may be shown.
    pub is_passive: bool,
    /// How old the user's sign-in may be. With 0, the user has to sign in again.
    pub max_age_s: Option<u64>,
    /// The authentication contexts that the client prefers, in order.
    pub acr_values: Vec<String>,
    /// Whether the request fails if none of them is met.
    pub is_acr_essential: bool,
    /// The authentication methods that the parameter `claims` accepts, if it accepts no others.
    pub essential_amr: Option<Vec<String>>,
    /// The claims that the parameter `claims` names.
    pub claims: Vec<String>,
    /// The only user that the client accepts, if that parameter has a `value` for the ID token.
    pub subject: Option<String>,
    /// The values of `sub` that all parts of that parameter accept, if any part limits them.
    pub subjects: Option<Vec<String>>,
    /// Whether an essential `acr` has values, but none that is a string in the right place.
    pub has_unreadable_demand: bool,
}

impl AuthorizationRequest {
    /// `response_type` is the one that the client is registered for.
    pub fn read(parameters: &Parameters, response_type: &str) -> Result<Self, Error> {
        check_supported(parameters, response_type)?;
        let prompts = Vec::from_iter(parameters.words("prompt"));
        if prompts.contains(&"none") && prompts.len() > 1 {
            return Err(InvalidRequest.because("prompt=none cannot be combined with other values"));
        }
        let max_age_s = parameters.get("max_age").map(str::parse).transpose();
        let max_age_s = max_age_s.map_err(|_| InvalidRequest.because("max_age is not a number"))?;
        let is_forced = prompts.contains(&"login") || prompts.contains(&"select_account");
        let mut request = Self {
            nonce: parameters.at_most("nonce", limits::HINT_BYTES)?,
            code_challenge: read_challenge(parameters)?,
            login_hint: parameters.at_most("login_hint", limits::HINT_BYTES)?,
            is_passive: prompts == ["none"],
            max_age_s: if is_forced { Some(0) } else { max_age_s },
            acr_values: parameters.words("acr_values").map(str::to_owned).collect(),
            ..Self::default()
        };
        if let Some(claims) = parameters.get("claims") {
            request
                .add_claims(&serde_json::from_str(claims).map_err(|_| InvalidRequest.because("claims is not JSON"))?);
        }
        match request.acr_values.join(" ").len() <= limits::HINT_BYTES {
            true => Ok(request),
            false => Err(InvalidRequest.because("too many values of acr are requested")),
        }
    }

    fn add_claims(&mut self, claims: &Value) {
        let sections = ["id_token", "userinfo"]
            .into_iter()
            .filter_map(|name| claims[name].as_object());
        self.claims = sections.flat_map(|section| section.keys().cloned()).collect();
        self.subject = claims["id_token"]["sub"]["value"].as_str().map(str::to_owned);
        let subjects = [&claims["id_token"]["sub"], &claims["userinfo"]["sub"]];
        let lists = subjects.into_iter().filter(|claim| has_values(claim)).map(values_of);
        self.subjects = lists.reduce(|one, other| {
            let other = BTreeSet::from_iter(other);
            one.into_iter().filter(|it| other.contains(it)).collect()
        });
        let (acr, amr) = (&claims["id_token"]["acr"], &claims["id_token"]["amr"]);
        self.has_unreadable_demand = acr["essential"] == true && has_values(acr) && values_of(acr).is_empty();
        self.essential_amr = Some(values_of(amr)).filter(|values| amr["essential"] == true && !values.is_empty());
        let values = values_of(acr);
        if !values.is_empty() {
            (self.acr_values, self.is_acr_essential) = (values, acr["essential"] == true);
        }
    }
}

fn has_values(claim: &Value) -> bool {
    !(claim["value"].is_null() && claim["values"].is_null())
}

fn values_of(claim: &Value) -> Vec<String> {
    let values = claim["values"]
        .as_array()
        .into_iter()
        .flatten()
        .chain([&claim["value"]]);
    values.filter_map(Value::as_str).map(str::to_owned).collect()
}

fn check_supported(parameters: &Parameters, response_type: &str) -> Result<(), Error> {
    for (name, code) in [
        ("request", RequestNotSupported),
        ("request_uri", RequestUriNotSupported),
    ] {
        if parameters.get(name).is_some() {
            return Err(code.because("request objects are not supported"));
        }
    }
    if !parameters.require("response_type")?.eq_ignore_ascii_case(response_type) {
        return Err(UnsupportedResponseType.because(format_args!("response_type must be {response_type}")));
    }
    match parameters.get("response_mode") {
        None | Some("query" | "fragment" | "form_post") => Ok(()),
        Some(_) => Err(InvalidRequest.because("response_mode must be query, fragment or form_post")),
    }
}

fn read_challenge(parameters: &Parameters) -> Result<Option<String>, Error> {
    let Some(challenge) = parameters.get("code_challenge") else {
        return Ok(None);
    };
    let is_digest = BASE64URL_NOPAD
        .decode(challenge.as_bytes())
        .is_ok_and(|digest| digest.len() == 32);
    match is_digest && parameters.get("code_challenge_method") == Some("S256") {
        true => Ok(Some(challenge.to_owned())),
        false => Err(InvalidRequest.because("code_challenge must be made with code_challenge_method=S256")),
    }
}

/// The method `S256` of RFC 7636, section 4.2.
pub fn code_challenge(verifier: &str) -> String {
    BASE64URL_NOPAD.encode(&Sha256::digest(verifier))
}

/// Whether a redirect URI is the registered one. Only the port of a loopback address may differ (RFC 8252, 7.3).
pub fn is_registered(registered: &str, asked: &str) -> bool {
    fn after_port<'a>(uri: &'a str, origin: &str) -> Option<&'a str> {
        let rest = uri.strip_prefix(origin)?;
        let (port, path) = rest.split_at(rest.find(['/', '?']).unwrap_or(rest.len()));
        let is_port = |digits: &str| digits.len() <= 5 && digits.bytes().all(|digit| digit.is_ascii_digit());
        (port.is_empty() || port.strip_prefix(':').is_some_and(is_port)).then_some(path)
    }
    let is_same_on =
        |origin| after_port(registered, origin).is_some_and(|path| after_port(asked, origin) == Some(path));
    registered == asked
        || ["http://127.0.0.1", "http://[::1]", "http://localhost"]
            .into_iter()
            .any(is_same_on)
}

/// Adds an encoded query to a URL that may have one already.
pub fn with_query(url: &str, query: &str) -> String {
    match (query.is_empty(), url.contains('?')) {
        (true, _) => url.to_owned(),
        (false, true) => format!("{url}&{query}"),
        (false, false) => format!("{url}?{query}"),
    }
}
