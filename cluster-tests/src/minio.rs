//! MinIO as an S3 server on loopback, with curl as a client that shares nothing with ours.

use std::{net::SocketAddr, process::Command};

use anyhow::{Context, Result};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::process::{self, Background};
use crate::{limits, ports, provided, wait};

pub const KEY_ID: &str = "quorate";
pub const SECRET: &str = "only/for+this-test";
pub const REGION: &str = "eu-test-1";

/// Its process is killed when this is dropped.
pub struct Minio {
    pub address: SocketAddr,
    _process: Background,
    _folder: TempDir,
}

impl Minio {
    /// Starts MinIO, and creates a bucket.
    pub fn with_bucket(name: &str) -> Result<Minio> {
        let (folder, address) = (TempDir::new()?, ports::free());
        let mut command = Command::new(provided::minio()?);
        command
            .args(["server", "--quiet", "--address", &address.to_string()])
            .arg(folder.path().join("data"))
            .env_clear()
            .env("HOME", folder.path())
            .envs(["MINIO_UPDATE", "MINIO_CALLHOME_ENABLE", "MINIO_BROWSER"].map(|name| (name, "off")))
            .envs([("MINIO_ROOT_USER", KEY_ID), ("MINIO_ROOT_PASSWORD", SECRET)])
            .env("MINIO_SITE_REGION", REGION);
        let minio = Minio {
            address,
            _process: Background::start(&mut command)?,
            _folder: folder,
        };
        wait::until_ok("MinIO", limits::COMMAND, || minio.curl(name, &["-X", "PUT", "-d", ""]))?;
        Ok(minio)
    }

    /// Temporary credentials, in the JSON that `aws configure export-credentials` prints.
    pub fn assume_role(&self) -> Result<Value> {
        let xml = self.signed("sts", "", &["--data", "Action=AssumeRole&Version=2011-06-15"])?;
        let mut credentials = json!({"Version": 1});
        for name in ["AccessKeyId", "SecretAccessKey", "SessionToken", "Expiration"] {
            let text = xml
                .split('<')
                .find_map(|rest| rest.strip_prefix(name)?.strip_prefix('>'));
            credentials[name] = text.with_context(|| format!("no {name} in {xml}"))?.into();
        }
        Ok(credentials)
    }

    /// A signed request for `BUCKET/KEY`, which must succeed.
    pub fn curl(&self, path: &str, options: &[&str]) -> Result<String> {
        let header = ["--header", "x-amz-content-sha256: UNSIGNED-PAYLOAD"];
        self.signed("s3", path, &[&header, options].concat())
    }

    fn signed(&self, service: &str, path: &str, options: &[&str]) -> Result<String> {
        let mut curl = Command::new("curl");
        curl.args(["--silent", "--show-error", "--fail-with-body", "--noproxy", "*"])
            .args(["--aws-sigv4", &format!("aws:amz:{REGION}:{service}")])
            .args(["--user", &format!("{KEY_ID}:{SECRET}")])
            .args(options)
            .arg(format!("http://{}/{path}", self.address));
        process::succeed(curl)
    }
}
