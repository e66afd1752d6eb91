//! The four requests to S3-compatible storage that backups need. They block, as those to a file system do.
//!
//! Only the configured server is contacted: no redirect is followed, and no credentials are looked for.
//!
//! Caveats: the bucket is named in the path, and a backup travels in one request, from and to memory.

use std::io;
use std::time::Duration;

use data_encoding::BASE64;
use hyper::{Request, StatusCode, body::Bytes};
use md5::{Digest, Md5};
use quorate_address::url::percent_encode;
use quorate_app::Clock;
use quorate_member::SystemClock;
use quorate_message::{Message, msg};
use quorate_outbound::{Authorities, BoxError, BoxStream, Server, ServiceKind, Tls, Trust, http, reach};

use crate::credentials::{Credentials, read};
use crate::limits;
use crate::settings::{Bucket, BucketKey};
use crate::signature::{Headers, Signer};

/// How long a request may take, and how many bytes its response may have.
struct Bounds(Duration, usize);

const SMALL: Bounds = Bounds(limits::REQUEST, limits::RESPONSE_BYTES);
const LARGE: Bounds = Bounds(limits::TRANSFER, limits::OBJECT_BYTES);

pub fn put(bucket: &Bucket, name: &str, bytes: Vec<u8>) -> io::Result<()> {
    if bytes.len() > limits::OBJECT_BYTES {
        return Err(io::Error::other(msg::s3_backup_too_large()));
    }
    ask(bucket, "PUT", &path(bucket, name), bytes, LARGE).map(drop)
}

pub fn get(bucket: &Bucket, name: &str) -> io::Result<Vec<u8>> {
    ask(bucket, "GET", &path(bucket, name), Vec::new(), LARGE)
}

pub fn delete(bucket: &Bucket, name: &str) -> io::Result<()> {
    ask(bucket, "DELETE", &path(bucket, name), Vec::new(), SMALL).map(drop)
}

/// The names in the bucket's folder that begin with `start`.
pub fn list(bucket: &Bucket, start: &str) -> io::Result<Vec<String>> {
    let prefix = percent_encode(&format!("{}{start}", bucket.prefix)).to_string();
    let (mut names, mut next) = (Vec::new(), String::new());
    for _ in 0..limits::PAGES {
        let target = format!("/{}?{next}list-type=2&prefix={prefix}", bucket.name);
        let page = ask(bucket, "GET", &target, Vec::new(), SMALL)?;
        let page = String::from_utf8_lossy(&page);
        if !page.contains("<ListBucketResult") {
            return Err(io::Error::other(format!("{} is not an S3 server", bucket.endpoint)));
        }
        names.extend(texts(&page, "Key").filter_map(|key| Some(key.strip_prefix(&bucket.prefix)?.to_owned())));
        match texts(&page, "NextContinuationToken").find(|token| !token.is_empty()) {
            Some(token) => next = format!("continuation-token={}&", percent_encode(token)),
            None => return Ok(names),
        }
    }
    Err(io::Error::other(
        "the bucket contains too many objects; use a dedicated folder for backups",
    ))
}

fn path(bucket: &Bucket, name: &str) -> String {
    format!("/{}/{}{}", bucket.name, bucket.prefix, percent_encode(name))
}

fn ask(bucket: &Bucket, method: &str, target: &str, body: Vec<u8>, bounds: Bounds) -> io::Result<Vec<u8>> {
    let Bounds(time, bytes) = bounds;
    let request = signed(bucket, method, target, body).map_err(io::Error::other)?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    runtime
        .block_on(async { tokio::time::timeout(time, exchange(bucket, request, bytes)).await })
        .unwrap_or_else(|_| Err(msg::server_silent(time.as_secs()).into()))
        .map_err(|error| {
            let cause = error
                .downcast::<Message>()
                .map_or_else(Message::verbatim, |cause| *cause);
            io::Error::other(msg::with_detail(Message::verbatim(&bucket.endpoint), cause))
        })
}

fn signed(bucket: &Bucket, method: &str, target: &str, body: Vec<u8>) -> Result<Request<Bytes>, BoxError> {
    let signer = Signer {
        host: &bucket.endpoint.authority(),
        region: &bucket.region,
        credentials: &Credentials::read(&bucket.key)?,
        now_ms: SystemClock.now_ms(),
    };
    let mut headers = Headers::new();
    if !body.is_empty() {
        // Buckets with Object Lock insist on it.
        headers.insert("content-md5", BASE64.encode(&Md5::digest(&body)));
    }
    let mut request = Request::builder().method(method).uri(target);
    for (name, value) in signer.sign(method, target, headers, &body) {
        request = request.header(name, value);
    }
    Ok(request.body(body.into())?)
}

async fn exchange(bucket: &Bucket, request: Request<Bytes>, most: usize) -> Result<Vec<u8>, BoxError> {
    let server = Server::new(ServiceKind::BackupStorage, bucket.endpoint.authority());
    let upload = Duration::from_secs(request.body().len() as u64 / limits::SLOWEST_UPLOAD_BYTES_PER_S);
    let time = quorate_outbound::limits::RESPONSE + upload;
    let sending = server.observe(async { Ok(http::exchange(connect(bucket).await?, request).await?) });
    let response = tokio::time::timeout(time, sending).await;
    let response = response.map_err(|_| msg::server_silent(time.as_secs()))??;
    let status = response.status();
    if !status.is_success() {
        return Err(refusal(&bucket.key, status, &response.read(limits::RESPONSE_BYTES).await.bytes).into());
    }
    let body = response.read(most).await;
    body.cut.map_or(Ok(body.bytes), |why| Err(why.into()))
}

async fn connect(bucket: &Bucket) -> Result<BoxStream, BoxError> {
    let server = &bucket.endpoint;
    let proxy = bucket.proxy.as_ref();
    let address = (server.host.as_str(), server.port);
    let stream = reach(ServiceKind::BackupStorage, address, proxy, limits::CONNECT).await?;
    if !server.is_tls {
        return Ok(Box::new(stream));
    }
    let authorities = match &bucket.ca {
        Some(ca) => Authorities::from_pem(&read(ca)?).map_err(|error| msg::local_file_unusable(ca, error.message()))?,
        None => Authorities::system().map_err(|_| msg::no_system_authorities())?,
    };
    let tls = Tls::new(Trust::Authorities(authorities)).for_http();
    let connected = tls.connect(stream, &server.host).await;
    Ok(Box::new(connected.map_err(|error| error.message())?))
}

fn refusal(key: &BucketKey, status: StatusCode, body: &[u8]) -> Message {
    let body = String::from_utf8_lossy(body);
    let printable =
        |text: &str| String::from_iter(text.chars().filter(|c| !c.is_control()).take(limits::EXPLANATION_CHARS));
    let said = texts(&body, "Message").next().map(printable);
    let is_in_cluster = matches!(key, BucketKey::Fixed { secret, .. } if secret.file().is_none());
    let why =
        match texts(&body, "Code").next() {
            Some(
                "SignatureDoesNotMatch" | "InvalidAccessKeyId" | "ExpiredToken" | "InvalidToken" | "InvalidTokenId",
            ) if matches!(key, BucketKey::File(_)) => msg::s3_credentials_rejected(),
            Some("SignatureDoesNotMatch" | "InvalidAccessKeyId") if is_in_cluster => msg::s3_access_key_rejected(),
            Some("SignatureDoesNotMatch") => msg::s3_secret_wrong(),
            Some("InvalidAccessKeyId") => msg::s3_key_unknown(),
            Some("NoSuchBucket") => msg::s3_bucket_missing(),
            Some("NoSuchKey") => msg::s3_backup_missing(),
            Some("AuthorizationHeaderMalformed" | "PermanentRedirect") => msg::s3_region_wrong(),
            _ => said.map_or_else(msg::s3_no_explanation, Message::verbatim),
        };
    msg::s3_refused(why, status.as_u16())
}

/// The text of each element of this name. Entities stay as they are: no name of ours has one.
fn texts<'a>(xml: &'a str, element: &'a str) -> impl Iterator<Item = &'a str> {
    xml.split('<')
        .filter_map(move |rest| rest.strip_prefix(element)?.strip_prefix('>'))
}
