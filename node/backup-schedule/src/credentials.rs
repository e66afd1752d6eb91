//! The access key for S3. It is read for each request, so it can be replaced while the node runs.

use std::fs;
use std::path::Path;

use quorate_api::Confidential;
use quorate_message::{Message, msg};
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
            BucketKey::Fixed { id, secret_file } => Ok(Credentials {
                key_id: id.clone(),
                secret: text_of(secret_file)?.trim().into(),
                session_token: None,
            }),
            // The parser's own message is left out, because it may quote the secret.
            BucketKey::File(file) => {
                serde_json::from_str(&text_of(file)?).map_err(|_| msg::s3_credentials_invalid(file.display()))
            }
        }
    }
}

fn text_of(file: &Path) -> Result<Zeroizing<String>, Message> {
    let text = fs::read_to_string(file).map_err(|error| msg::local_file_unreadable(file.display(), error))?;
    Ok(Zeroizing::new(text))
}
