//! Downloads over HTTPS. Redirects are followed, because GitHub and MaxMind serve their files from other hosts.
//!
//! No error may contain a URL, because it can have a licence key.

use data_encoding::BASE64;
use hyper::body::Bytes;
use hyper::{Request, StatusCode, header};
use percent_encoding::percent_decode_str;
use quorate_app::limits::{ADDRESS_FILE_BYTES, ADDRESS_REDIRECTS, ADDRESS_SERVER_SILENCE};
use quorate_core::AddressSourceSettings;
use quorate_outbound::{BoxError, http::Response};
use tokio::time::timeout;
use url::{Position, Url};

use crate::peers::https_client;

pub(super) async fn download(url: &str, source: &AddressSourceSettings) -> Result<Vec<u8>, BoxError> {
    let client = https_client(
        source.ca_pem.as_deref(),
        source.proxy.as_deref(),
        ADDRESS_SERVER_SILENCE,
    )?;
    let mut url = Url::parse(url)?;
    for _ in 0..=ADDRESS_REDIRECTS {
        let response = in_time(client.send(request(&url)?)).await??;
        match (response.status(), response.header(header::LOCATION)) {
            (StatusCode::OK, _) => return body(response).await,
            // Only a relative location keeps the user name and password.
            (status, Some(location)) if status.is_redirection() => url = url.join(location)?,
            (status, _) => return Err(format!("the server returned {status}").into()),
        }
    }
    Err("too many redirects".into())
}

fn request(url: &Url) -> Result<Request<Bytes>, BoxError> {
    if url.scheme() != "https" {
        return Err("the server redirected to a URL without HTTPS".into());
    }
    let target = format!("https://{}", &url[Position::BeforeHost..Position::AfterQuery]);
    let mut request = Request::get(target).header(header::USER_AGENT, "Quorate");
    let credentials = format!("{}:{}", url.username(), url.password().unwrap_or_default());
    if credentials != ":" {
        let encoded = BASE64.encode(&Vec::from_iter(percent_decode_str(&credentials)));
        request = request.header(header::AUTHORIZATION, format!("Basic {encoded}"));
    }
    Ok(request.body(Bytes::new())?)
}

/// Stops after the first piece beyond the limit.
async fn body(mut response: Response) -> Result<Vec<u8>, BoxError> {
    let mut content = Vec::new();
    while content.len() <= ADDRESS_FILE_BYTES
        && let Some(piece) = in_time(response.piece()).await??
    {
        content.extend_from_slice(&piece);
    }
    Ok(content)
}

async fn in_time<T>(step: impl Future<Output = T>) -> Result<T, String> {
    let result = timeout(ADDRESS_SERVER_SILENCE, step).await;
    result.map_err(|_| format!("no response for {} seconds", ADDRESS_SERVER_SILENCE.as_secs()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn credentials_do_not_follow_a_redirect_to_another_host() {
        let url = Url::parse("https://42:k%40y@a.test/db?suffix=gz").unwrap();
        let first = request(&url).unwrap();
        assert_eq!(first.uri(), "https://a.test/db?suffix=gz");
        assert_eq!(first.headers()[header::AUTHORIZATION], "Basic NDI6a0B5");
        for location in ["https://b.test/db", "//b.test/db"] {
            let next = request(&url.join(location).unwrap()).unwrap();
            assert!(!next.headers().contains_key(header::AUTHORIZATION));
        }
        assert!(request(&url.join("http://a.test/db").unwrap()).is_err());
    }
}
