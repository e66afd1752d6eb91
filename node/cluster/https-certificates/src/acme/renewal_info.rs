//! Asks the authority when it wants a certificate renewed (ARI, RFC 9773). It names an early time before it revokes
//! one.

use data_encoding::BASE64URL_NOPAD;
use hyper::{Request, body::Bytes, header};
use jiff::Timestamp;
use quorate_outbound::BoxError;
use serde_json::Value;
use x509_parser::extensions::ParsedExtension;

use super::client::Client;
use super::{Pair, limits};

/// The start of the suggested window, in seconds since 1970. `None` if the authority makes no suggestions.
pub async fn window_start_s(client: &Client, directory: &str, pair: &Pair) -> Result<Option<i64>, BoxError> {
    let directory = fetch(client, directory).await?;
    let (Some(url), Some(id)) = (directory["renewalInfo"].as_str(), certificate_id(pair)) else {
        return Ok(None);
    };
    let info = fetch(client, &format!("{}/{id}", url.trim_end_matches('/'))).await?;
    let start = info["suggestedWindow"]["start"]
        .as_str()
        .ok_or("the response contains no renewal window")?;
    Ok(Some(start.parse::<Timestamp>()?.as_second()))
}

/// Section 4.1: the identifier of the issuer's key, and the serial number as it is encoded.
fn certificate_id(pair: &Pair) -> Option<String> {
    let (_, certificate) = x509_parser::parse_x509_certificate(pair.signer.cert.first()?).ok()?;
    let issuer = certificate
        .extensions()
        .iter()
        .find_map(|it| match it.parsed_extension() {
            ParsedExtension::AuthorityKeyIdentifier(issuer) => issuer.key_identifier.as_ref(),
            _ => None,
        })?;
    let parts = [issuer.0, certificate.raw_serial()];
    Some(parts.map(|part| BASE64URL_NOPAD.encode(part)).join("."))
}

async fn fetch(client: &Client, url: &str) -> Result<Value, BoxError> {
    let request = Request::get(url)
        .header(header::USER_AGENT, "quorate")
        .body(Bytes::new())?;
    let response = client.send(request).await?;
    if !response.status().is_success() {
        return Err(format!("{url} answered {}", response.status()).into());
    }
    Ok(serde_json::from_slice(
        &response.read(limits::RESPONSE_BYTES).await.bytes,
    )?)
}
