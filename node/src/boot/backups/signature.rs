//! AWS Signature Version 4 for S3, over the three headers that it requires.

use data_encoding::HEXLOWER;
use quorate_alerts::rfc3339;
use ring::{digest, hmac};
use zeroize::Zeroizing;

const ALGORITHM: &str = "AWS4-HMAC-SHA256";
const SIGNED: &str = "host;x-amz-content-sha256;x-amz-date";

pub struct Signer<'a> {
    pub host: &'a str,
    pub region: &'a str,
    pub key_id: &'a str,
    pub secret: &'a str,
    pub now_ms: u64,
}

impl Signer<'_> {
    /// The headers of a request. `target` is path and query, [`encoded`], with the parameters sorted by name.
    pub fn headers(&self, method: &str, target: &str, body: &[u8]) -> [(&'static str, String); 4] {
        let Signer {
            host, region, key_id, ..
        } = self;
        let time = rfc3339(self.now_ms).unwrap_or_default().replace(['-', ':'], "");
        let time = format!("{time:.15}Z");
        let scope = format!("{time:.8}/{region}/s3/aws4_request");
        let content = sha256(body);
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let headers = format!("host:{host}\nx-amz-content-sha256:{content}\nx-amz-date:{time}\n");
        let canonical = [method, path, query, &headers, SIGNED, &content].join("\n");
        let to_sign = [ALGORITHM, &time, &scope, &sha256(canonical.as_bytes())].join("\n");
        let secret = Zeroizing::new(["AWS4", self.secret].concat().into_bytes());
        let key = scope.split('/').fold(secret, |key, part| mac(&key, part));
        let signature = HEXLOWER.encode(&mac(&key, &to_sign));
        let proof = format!("{ALGORITHM} Credential={key_id}/{scope}, SignedHeaders={SIGNED}, Signature={signature}");
        [
            ("host", (*host).to_owned()),
            ("x-amz-content-sha256", content),
            ("x-amz-date", time),
            ("authorization", proof),
        ]
    }
}

/// Percent-encodes all but the unreserved characters of RFC 3986.
pub fn encoded(text: &str) -> String {
    let one = |byte: u8| match byte.is_ascii_alphanumeric() || b"-._~".contains(&byte) {
        true => char::from(byte).to_string(),
        false => format!("%{byte:02X}"),
    };
    text.bytes().map(one).collect()
}

fn sha256(bytes: &[u8]) -> String {
    HEXLOWER.encode(digest::digest(&digest::SHA256, bytes).as_ref())
}

fn mac(key: &[u8], text: &str) -> Zeroizing<Vec<u8>> {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), text.as_bytes());
    Zeroizing::new(tag.as_ref().to_vec())
}
