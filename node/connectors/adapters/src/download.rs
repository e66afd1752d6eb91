//! Downloads a file. Redirects are followed, because GitHub and MaxMind serve their files from other hosts.
//!
//! No error may contain a URL, because it can have a licence key.

use data_encoding::BASE64;
use hyper::body::Bytes;
use hyper::{Request, StatusCode, header};
use percent_encoding::percent_decode_str;
use quorate_app::limits::{ADDRESS_REDIRECTS, ADDRESS_SERVER_SILENCE};
use quorate_outbound::{BoxError, HttpsClient, Server, http::Response};
use tokio::time::timeout;
use url::{Position, Url};

/// The first request has got no response or a server error, so it counts towards no limit of the publisher.
#[derive(Debug)]
pub(crate) struct Unanswered(BoxError);

impl std::fmt::Display for Unanswered {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        self.0.fmt(f)
    }
}

impl std::error::Error for Unanswered {}

/// Stops after the first piece beyond `max_bytes`.
pub(crate) async fn download(
    client: &HttpsClient,
    server: &Server,
    url: &str,
    max_bytes: usize,
) -> Result<Vec<u8>, BoxError> {
    let mut url = Url::parse(url)?;
    for redirects in 0..=ADDRESS_REDIRECTS {
        if !client.allows(url.scheme()) {
            return Err("the server redirected to a URL without HTTPS".into());
        }
        let response = match client.send(server, request(&url)?).await {
            Err(error) if redirects == 0 => return Err(Unanswered(error).into()),
            sent => sent?,
        };
        match (response.status(), response.header(header::LOCATION)) {
            (StatusCode::OK, _) => return body(response, max_bytes).await,
            // Only a relative location keeps the user name and password.
            (status, Some(location)) if status.is_redirection() => url = url.join(location)?,
            (status, _)
                if status.is_server_error() && redirects == 0 && response.header(header::RETRY_AFTER).is_none() =>
            {
                return Err(Unanswered(format!("the server returned {status}").into()).into());
            }
            (status, _) => return Err(format!("the server returned {status}").into()),
        }
    }
    Err("too many redirects".into())
}

fn request(url: &Url) -> Result<Request<Bytes>, BoxError> {
    let target = format!(
        "{}://{}",
        url.scheme(),
        &url[Position::BeforeHost..Position::AfterQuery]
    );
    let mut request = Request::get(target).header(header::USER_AGENT, "Quorate");
    let credentials = format!("{}:{}", url.username(), url.password().unwrap_or_default());
    if credentials != ":" {
        let encoded = BASE64.encode(&Vec::from_iter(percent_decode_str(&credentials)));
        request = request.header(header::AUTHORIZATION, format!("Basic {encoded}"));
    }
    Ok(request.body(Bytes::new())?)
}

async fn body(mut response: Response, max_bytes: usize) -> Result<Vec<u8>, BoxError> {
    let mut content = Vec::new();
    while content.len() <= max_bytes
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
    }

    mod programs {
        use super::*;

        #[tokio::test]
        #[ignore = "needs the system's CA certificates: run ops/test programs"]
        async fn plain_http_is_refused_unless_the_client_allows_it() {
            let client = crate::peers::https_client(None, None, ADDRESS_SERVER_SILENCE).unwrap();
            let own = std::net::TcpListener::bind("127.0.0.1:0").unwrap();
            let url = format!("http://{}/db", own.local_addr().unwrap());
            let server = Server::new(quorate_outbound::ServiceKind::AddressSource, &url);
            let error = download(&client, &server, &url, 1).await.unwrap_err();
            assert!(error.to_string().contains("without HTTPS"), "{error}");
        }
    }
}
