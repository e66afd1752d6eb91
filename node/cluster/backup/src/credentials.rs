//! The access key for S3. It is read for each request, so it can be replaced while the node runs.

use quorate_api::Confidential;
use quorate_message::{Message, msg};
use quorate_outbound::Content;
use serde::Deserialize;
use zeroize::Zeroizing;

use crate::settings::BucketKey;

/// The field names are those of AWS's `credential_process` format.
#[derive(Deserialize)]
pub struct Credentials {
    #[serde(rename = "AccessKeyId")]
    pub key_id: String,
    #[serde(rename = "SecretAccessKey")]
    pub secret: Confidential,
    /// Only temporary credentials have one.
    #[serde(rename = "SessionToken")]
    pub session_token: Option<Confidential>,
}

impl Credentials {
    pub fn read(key: &BucketKey) -> Result<Credentials, Message> {
        match key {
            BucketKey::Fixed { id, secret } => Ok(Credentials {
                key_id: id.clone(),
                secret: String::from_utf8_lossy(&read(secret)?).trim().into(),
                session_token: None,
            }),
            // The parser's own message is left out, because it may quote the secret.
            BucketKey::File(file) => serde_json::from_slice(&read(&Content::File(file.clone()))?)
                .map_err(|_| msg::s3_credentials_invalid(file.display())),
        }
    }
}

pub fn read(content: &Content) -> Result<Zeroizing<Vec<u8>>, Message> {
    content
        .read()
        .map_err(|error| msg::local_file_unreadable(content, error))
}
