//! AWS Signature Version 4 for S3.
//!
//! Every header of a request is signed, because AWS refuses a request with an unsigned `Content-MD5` or `x-amz-*`.

use std::collections::BTreeMap;

use data_encoding::HEXLOWER;
use quorate_alerts::rfc3339;
use ring::{digest, hmac};
use zeroize::Zeroizing;

use crate::credentials::Credentials;

const ALGORITHM: &str = "AWS4-HMAC-SHA256";

/// Names in lower case, in the order in which they are signed.
pub type Headers = BTreeMap<&'static str, String>;

pub struct Signer<'a> {
    pub host: &'a str,
    pub region: &'a str,
    pub credentials: &'a Credentials,
    pub now_ms: u64,
}

impl Signer<'_> {
    /// Completes the headers of a request. `target` is path and query, percent-encoded, with the parameters sorted by
    /// name.
    pub fn sign(&self, method: &str, target: &str, mut headers: Headers, body: &[u8]) -> Headers {
        let time = rfc3339(self.now_ms).unwrap_or_default().replace(['-', ':'], "");
        let time = format!("{time:.15}Z");
        let content = sha256(body);
        headers.insert("host", self.host.to_owned());
        headers.insert("x-amz-content-sha256", content.clone());
        headers.insert("x-amz-date", time.clone());
        if let Some(token) = &self.credentials.session_token {
            headers.insert("x-amz-security-token", token.expose().to_owned());
        }

        let names = Vec::from_iter(headers.keys().copied()).join(";");
        let lines = Vec::from_iter(headers.iter().map(|(name, value)| format!("{name}:{value}\n"))).concat();
        let (path, query) = target.split_once('?').unwrap_or((target, ""));
        let canonical = [method, path, query, &lines, &names, &content].join("\n");
        let scope = format!("{time:.8}/{}/s3/aws4_request", self.region);
        let to_sign = [ALGORITHM, &time, &scope, &sha256(canonical.as_bytes())].join("\n");

        let secret = Zeroizing::new(["AWS4", self.credentials.secret.expose()].concat().into_bytes());
        let key = scope.split('/').fold(secret, |key, part| mac(&key, part));
        let (key_id, signature) = (&self.credentials.key_id, HEXLOWER.encode(&mac(&key, &to_sign)));
        let proof = format!("{ALGORITHM} Credential={key_id}/{scope}, SignedHeaders={names}, Signature={signature}");
        headers.insert("authorization", proof);
        headers
    }
}

fn sha256(bytes: &[u8]) -> String {
    HEXLOWER.encode(digest::digest(&digest::SHA256, bytes).as_ref())
}

fn mac(key: &[u8], text: &str) -> Zeroizing<Vec<u8>> {
    let tag = hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key), text.as_bytes());
    Zeroizing::new(tag.as_ref().to_vec())
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The four examples in AWS's "Signature Calculations for the Authorization Header".
    #[test]
    fn the_examples_of_aws_have_their_published_signatures() {
        let signer = Signer {
            host: "examplebucket.s3.amazonaws.com",
            region: "us-east-1",
            credentials: &Credentials {
                key_id: "AKIAIOSFODNN7EXAMPLE".into(),
                secret: "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY".into(),
                session_token: None,
            },
            now_ms: 1_369_353_600_000,
        };
        let authorization = |method: &str, target: &str, headers: &[(&'static str, &str)], body: &str| {
            let headers = headers.iter().map(|(name, value)| (*name, (*value).to_owned()));
            signer.sign(method, target, headers.collect(), body.as_bytes())["authorization"].clone()
        };
        assert_eq!(
            authorization("GET", "/test.txt", &[("range", "bytes=0-9")], ""),
            "AWS4-HMAC-SHA256 Credential=AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request, \
             SignedHeaders=host;range;x-amz-content-sha256;x-amz-date, \
             Signature=f0e8bdb87c964420e857bd35b5d6ed310bd44f0170aba48dd91039c6036bdb41"
        );
        let object = format!("/{}", quorate_address::url::percent_encode("test$file.text"));
        let headers = [
            ("x-amz-storage-class", "REDUCED_REDUNDANCY"),
            ("date", "Fri, 24 May 2013 00:00:00 GMT"),
        ];
        for (found, signature) in [
            (
                authorization("PUT", &object, &headers, "Welcome to Amazon S3."),
                "98ad721746da40c64f1a55b78f14c238d841ea1380cd77a1b5971af0ece108bd",
            ),
            (
                authorization("GET", "/?lifecycle=", &[], ""),
                "fea454ca298b7da1c68078a5d1bdbfbbe0d65c699e0f91ac7a200a0136783543",
            ),
            (
                authorization("GET", "/?max-keys=2&prefix=J", &[], ""),
                "34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7",
            ),
        ] {
            assert!(found.ends_with(signature), "{found}");
        }
    }
}
