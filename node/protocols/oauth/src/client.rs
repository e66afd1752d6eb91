//! How a client identifies itself (RFC 6749, section 2.3; RFC 7523, section 2.2).

use data_encoding::BASE64;
use percent_encoding::percent_decode_str;
use zeroize::Zeroizing;

use crate::ErrorCode::{InvalidClient, InvalidRequest};
use crate::{Error, Parameters, jwt::Jwt};

const JWT_BEARER: &str = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";

/// What a request says about its client. Nothing has been verified.
pub struct ClientCredentials {
    pub id: String,
    pub proof: ClientProof,
}

pub enum ClientProof {
    None,
    Secret(Zeroizing<String>),
    Assertion(Jwt),
}

impl ClientCredentials {
    /// Many clients send their credentials both in the header and in the form, which is accepted if they agree.
    pub fn read(authorization: &str, form: &Parameters) -> Result<Self, Error> {
        let basic = with_scheme(authorization, "basic").map(|encoded| {
            decode_basic(encoded).ok_or_else(|| InvalidClient.because("the Authorization header is malformed"))
        });
        let basic = basic.transpose()?;
        let in_header = |place: usize| {
            basic
                .as_ref()
                .map(|both| both[place].as_str())
                .filter(|it| !it.is_empty())
        };
        let mut id = agreed(in_header(0), form.get("client_id"))?.map(str::to_owned);
        let proof = match (
            agreed(in_header(1), form.get("client_secret"))?,
            form.get("client_assertion"),
        ) {
            (None, None) => ClientProof::None,
            (Some(secret), None) => ClientProof::Secret(secret.to_owned().into()),
            (None, Some(assertion)) if form.get("client_assertion_type") == Some(JWT_BEARER) => {
                let jwt = Jwt::parse(assertion).map_err(|error| InvalidClient.because(error))?;
                id = id.or_else(|| jwt.unverified("sub").map(str::to_owned));
                ClientProof::Assertion(jwt)
            }
            (_, Some(_)) => return Err(InvalidRequest.because("send either a secret or a jwt-bearer assertion")),
        };
        Ok(Self {
            id: id.ok_or_else(|| InvalidClient.because("client_id is missing"))?,
            proof,
        })
    }
}

/// The token in an `Authorization` header (RFC 6750, section 2.1).
pub fn bearer(authorization: &str) -> Option<&str> {
    with_scheme(authorization, "bearer")
}

fn with_scheme<'a>(authorization: &'a str, wanted: &str) -> Option<&'a str> {
    let (scheme, value) = authorization.split_once(' ')?;
    Some(value.trim_matches(' ')).filter(|value| scheme.eq_ignore_ascii_case(wanted) && !value.is_empty())
}

/// Some clients percent-encode both parts and some do not. Our IDs and secrets have no `%`, so both forms work. A
/// client ID can have colons, but a secret cannot.
fn decode_basic(encoded: &str) -> Option<[Zeroizing<String>; 2]> {
    let bytes = Zeroizing::new(BASE64.decode(encoded.as_bytes()).ok()?);
    let (id, secret) = str::from_utf8(&bytes).ok()?.rsplit_once(':')?;
    Some([id, secret].map(|part| percent_decode_str(part).decode_utf8_lossy().into_owned().into()))
}

fn agreed<'a>(header: Option<&'a str>, form: Option<&'a str>) -> Result<Option<&'a str>, Error> {
    match header.zip(form) {
        Some((header, form)) if header != form => {
            Err(InvalidRequest.because("the credentials in the header differ from those in the form"))
        }
        _ => Ok(header.or(form)),
    }
}
