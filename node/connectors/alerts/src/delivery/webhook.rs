//! Delivers alerts as HTTP POST requests with a JSON body.
//!
//! ```text
//! POST /path
//! Idempotency-Key: the alert's ID
//! Quorate-Signature: t=…,v1=…
//!
//! {"id": …, "node": …, "rule": …, "subject": …, "phase": "begun" | "continues" | "over",
//!  "urgency": …, "count": …, "since_ms": …, "at_ms": …, "text": …, "manual": …}
//! ```
//!
//! Any 2xx acknowledges the alert. 408, 425, 429 and 5xx are retried; other responses, including redirects, are
//! refusals. Response bodies are not read. HTTPS is required unless the receiver is on this machine.

use std::io::Read as _;
use std::net::IpAddr;
use std::path::{Path, PathBuf};
use std::time::{SystemTime, UNIX_EPOCH};

use async_trait::async_trait;
use bytes::Bytes;
use hyper::header::{CONTENT_TYPE, HOST, USER_AGENT};
use hyper::{Method, Request, Uri};
use quorate_message::{FieldError, Message, msg};
use quorate_outbound::{BoxStream, ConnectTimeout, Proxy, ServiceKind, host_and_port, http, reach, resolve};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use super::signature::{WebhookSecret, sign};
use super::{AlertSink, DeliveryError};
use crate::limits;
use crate::problem::{described, none_of};
use crate::rules::{Alert, Phase, Urgency};
use crate::tls;

const SIGNATURE: &str = "quorate-signature";
const IDEMPOTENCY_KEY: &str = "idempotency-key";

/// Settings of a webhook receiver.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct WebhookSettings {
    /// The URL to post to: `https://…`, or `http://` for a receiver on this machine.
    pub url: String,
    /// File with the shared secret on its first line.
    pub secret_file: PathBuf,
    /// CA that must have signed the receiver's certificate, PEM; the machine's trusted CAs if not set.
    pub ca: Option<PathBuf>,
    /// The proxy for an `https` URL.
    pub proxy: Option<Proxy>,
}

/// Why a webhook cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum WebhookError {
    /// The URL is invalid.
    #[error("{}", described(.0))]
    Settings(FieldError),
    /// The secret file cannot be read.
    #[error("cannot read the webhook's secret in {}: {source}", file.display())]
    Unreadable { file: PathBuf, source: std::io::Error },
    /// The secret file contains no secret of a valid length.
    #[error(
        "the webhook's secret in {} must have {min} to {max} bytes on the first line", file.display(),
        min = limits::SECRET_MIN_BYTES, max = limits::SECRET_MAX_BYTES
    )]
    Secret { file: PathBuf },
}

impl WebhookSettings {
    /// Checks the values. Files are only read by [`Webhook::new`].
    ///
    /// # Errors
    /// All invalid fields.
    pub fn check(&self) -> Result<(), Vec<FieldError>> {
        none_of(Target::parse(&self.url).err().into_iter().collect())
    }
}

/// A parsed URL.
#[derive(Debug, Clone)]
struct Target {
    secure: bool,
    host: String,
    port: u16,
    authority: String,
    path: String,
}

impl Target {
    fn parse(url: &str) -> Result<Target, FieldError> {
        let wrong = |problem| FieldError::new("url", problem, msg::write_webhook_url());
        let uri: Uri = url.parse().map_err(|_| wrong(msg::webhook_url_malformed(url)))?;
        let authority = uri
            .authority()
            .ok_or_else(|| wrong(msg::webhook_url_without_host(url)))?;
        if authority.as_str().contains('@') {
            return Err(wrong(msg::webhook_url_with_password()));
        }
        let secure = match uri.scheme_str() {
            Some("https") => true,
            Some("http") => false,
            _ => return Err(wrong(msg::webhook_url_with_other_scheme(url))),
        };
        let (host, port) =
            host_and_port(authority.as_str()).ok_or_else(|| wrong(msg::webhook_url_with_invalid_host(url)))?;
        if !secure && !is_this_machine(host) {
            return Err(wrong(msg::webhook_url_unencrypted(url)));
        }
        Ok(Target {
            secure,
            port: port.unwrap_or(if secure { 443 } else { 80 }),
            host: host.to_owned(),
            authority: authority.to_string(),
            path: uri.path_and_query().map_or("/", |path| path.as_str()).to_owned(),
        })
    }
}

fn is_this_machine(host: &str) -> bool {
    host == "localhost" || host.parse::<IpAddr>().is_ok_and(|ip| ip.is_loopback())
}

/// Posts alerts to one receiver.
pub struct Webhook {
    target: Target,
    ca: Option<PathBuf>,
    pem: Option<tls::Pem>,
    proxy: Option<Proxy>,
    /// Whether the path of the URL must stay out of the status and the log.
    hides_path: bool,
    secret: Option<WebhookSecret>,
}

impl Webhook {
    /// Creates the webhook and reads its secret file.
    ///
    /// # Errors
    /// [`WebhookError`].
    pub fn new(settings: &WebhookSettings) -> Result<Webhook, WebhookError> {
        let target = Target::parse(&settings.url).map_err(WebhookError::Settings)?;
        Ok(Webhook {
            target,
            ca: settings.ca.clone(),
            pem: None,
            proxy: settings.proxy.clone(),
            hides_path: false,
            secret: Some(read_secret(&settings.secret_file)?),
        })
    }

    /// Creates a webhook that needs no files. Without a secret, its requests are not signed.
    ///
    /// # Errors
    /// The URL is invalid. The problem quotes it.
    pub fn to(
        url: &str,
        secret: Option<WebhookSecret>,
        ca_pem: Option<Box<str>>,
        proxy: Option<Proxy>,
    ) -> Result<Webhook, FieldError> {
        let target = Target::parse(url)?;
        Ok(Webhook {
            target,
            ca: None,
            pem: ca_pem.map(|ca| tls::Pem { ca, identity: None }),
            proxy,
            hides_path: true,
            secret,
        })
    }

    /// Posts an alert whose rule is `test`.
    ///
    /// # Errors
    /// [`DeliveryError`].
    pub async fn test(&self, id: &str, node: &str, manual: &str) -> Result<(), DeliveryError> {
        let now_ms = now_s() * 1_000;
        let alert = serde_json::json!({
            "id": id, "node": node, "rule": "test", "subject": "", "phase": Phase::Begun, "urgency": Urgency::Warning,
            "count": 1, "since_ms": now_ms, "at_ms": now_ms, "text": crate::TEST_TEXT, "manual": manual,
        });
        self.post(self.request(id, &alert)?).await
    }

    async fn post(&self, request: Request<Bytes>) -> Result<(), DeliveryError> {
        let at_host = |why| msg::with_detail(Message::verbatim(&self.target.authority), why);
        let stream = self
            .connect()
            .await
            .map_err(|why| DeliveryError::Unreachable(at_host(why)))?;
        let response = http::exchange(stream, request).await;
        let status = response
            .map_err(|error| DeliveryError::Later(at_host(Message::verbatim(error))))?
            .status();
        let reason = msg::server_returned(&self.target.authority, status);
        match status.as_u16() {
            200..=299 => Ok(()),
            408 | 425 | 429 | 500..=599 => Err(DeliveryError::Later(reason)),
            _ => Err(DeliveryError::Refused(reason)),
        }
    }

    async fn connect_tcp(&self) -> Result<TcpStream, Message> {
        let Target { host, port, .. } = &self.target;
        // Plain HTTP must not leave this machine.
        if self.proxy.is_some() && self.target.secure {
            let address = (host.as_str(), *port);
            let tunnel = reach(
                ServiceKind::AlertReceiver,
                address,
                self.proxy.as_ref(),
                limits::CONNECT / 2,
            );
            return match timeout(limits::CONNECT, tunnel).await {
                Ok(stream) => stream.map_err(Message::verbatim),
                Err(_) => Err(msg::server_silent(limits::CONNECT.as_secs())),
            };
        }
        let patience = ConnectTimeout::Until(Instant::now() + limits::CONNECT);
        let addresses = resolve(host, *port)
            .await
            .map_err(|error| msg::host_not_resolved(host, error))?;
        quorate_outbound::connect(&addresses, patience)
            .await
            .map_err(Message::verbatim)
    }

    async fn connect(&self) -> Result<BoxStream, Message> {
        let stream = self.connect_tcp().await?;
        if !self.target.secure {
            return Ok(Box::new(stream));
        }
        let files = tls::Files {
            ca: self.ca.as_deref(),
            identity: None,
        };
        let client = self.pem.as_ref().map_or_else(|| files.client(), tls::Pem::client);
        let client = client.map_err(|error| error.message())?.for_http();
        tls::connect(stream, &client, &self.target.host)
            .await
            .map_err(|error| error.message())
    }

    fn request(&self, id: &str, alert: &impl serde::Serialize) -> Result<Request<Bytes>, DeliveryError> {
        let unfit = |error: &dyn std::fmt::Display| DeliveryError::Refused(Message::verbatim(error));
        let body = serde_json::to_vec(alert).map_err(|error| unfit(&error))?;
        let mut request = Request::builder();
        if let Some(secret) = &self.secret {
            request = request.header(SIGNATURE, sign(secret, now_s(), &body));
        }
        request
            .method(Method::POST)
            .uri(&self.target.path)
            .header(HOST, &self.target.authority)
            .header(CONTENT_TYPE, "application/json")
            .header(USER_AGENT, concat!("quorate/", env!("CARGO_PKG_VERSION")))
            .header(IDEMPOTENCY_KEY, id)
            .body(Bytes::from(body))
            .map_err(|error| unfit(&error))
    }
}

#[async_trait]
impl AlertSink for Webhook {
    fn name(&self) -> String {
        // The query may contain a token.
        let path = self
            .target
            .path
            .split('?')
            .next()
            .filter(|_| !self.hides_path)
            .unwrap_or_default();
        let scheme = if self.target.secure { "https" } else { "http" };
        format!("{scheme}://{}{path}", self.target.authority)
    }

    async fn deliver(&self, alert: &Alert) -> Result<(), DeliveryError> {
        self.post(self.request(alert.id.as_str(), alert)?).await
    }

    async fn is_reachable(&self) -> bool {
        self.connect().await.is_ok()
    }
}

/// Wall-clock time, because the receiver compares the signature with its own clock.
fn now_s() -> u64 {
    SystemTime::now()
        .duration_since(UNIX_EPOCH)
        .map_or(0, |since| since.as_secs())
}

fn read_secret(file: &Path) -> Result<WebhookSecret, WebhookError> {
    let mut text = Zeroizing::new(Vec::with_capacity(limits::SECRET_MAX_BYTES + 2));
    let most = limits::SECRET_MAX_BYTES as u64 + 2;
    let read = std::fs::File::open(file).and_then(|opened| opened.take(most).read_to_end(&mut text));
    if let Err(source) = read {
        let file = file.to_owned();
        return Err(WebhookError::Unreadable { file, source });
    }
    let first = text.split(|byte| *byte == b'\n').next().unwrap_or_default();
    WebhookSecret::new(first).ok_or_else(|| WebhookError::Secret { file: file.to_owned() })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn problem(url: &str) -> Option<String> {
        let settings = WebhookSettings {
            url: url.to_owned(),
            secret_file: "/secret".into(),
            ca: None,
            proxy: None,
        };
        settings.check().err().map(|problems| problems[0].to_string())
    }

    #[test]
    fn urls() {
        for right in [
            "https://alerts.example.org/quorate?x=1",
            "https://[2001:db8::1]:8443",
            "http://127.0.0.1:9/x",
            "http://[::1]:9/",
            "http://localhost/",
        ] {
            assert_eq!(problem(right), None);
        }
        for wrong in [
            "",
            "alerts",
            "/x",
            "ftp://x/",
            "http://alerts.example.org/",
            "https://a:b@example.org/",
            "https:///x",
        ] {
            assert!(problem(wrong).is_some(), "{wrong:?}");
        }
    }

    #[tokio::test]
    async fn a_webhook_is_reached_through_its_proxy() {
        use tokio::io::{AsyncBufReadExt, BufReader};
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let server = listener.local_addr().unwrap().to_string();
        let proxy = Proxy { server, account: None };
        let webhook = Webhook::to("https://alerts.test/hook", None, None, Some(proxy)).unwrap();
        let listening = async {
            let mut lines = BufReader::new(listener.accept().await.unwrap().0).lines();
            lines.next_line().await.unwrap()
        };
        let (_, heard) = tokio::join!(webhook.is_reachable(), listening);
        assert_eq!(heard.as_deref(), Some("CONNECT alerts.test:443 HTTP/1.1"));
    }

    #[test]
    fn secrets_are_the_first_line_of_a_file() {
        let folder = tempfile::tempdir().unwrap();
        let file = folder.path().join("secret");
        let settings = WebhookSettings {
            url: "http://127.0.0.1:9/hook?token=1".to_owned(),
            secret_file: file.clone(),
            ca: None,
            proxy: None,
        };
        assert!(matches!(Webhook::new(&settings), Err(WebhookError::Unreadable { .. })));
        std::fs::write(&file, "short\n").unwrap();
        assert!(matches!(Webhook::new(&settings), Err(WebhookError::Secret { .. })));
        std::fs::write(&file, "a secret that is long enough\nand a comment").unwrap();
        let webhook = Webhook::new(&settings).unwrap_or_else(|error| panic!("{error}"));
        assert_eq!(webhook.name(), "http://127.0.0.1:9/hook");
    }
}
