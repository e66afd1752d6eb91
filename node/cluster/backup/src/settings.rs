//! Where backups are stored, how often they are taken, and how many are kept.

use std::fmt;
use std::path::PathBuf;

use quorate_app::setting_syntax::s3_endpoint;
use quorate_outbound::{Content, Proxy, authority};

/// The scheduled backups of one node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Settings {
    pub place: BackupPlace,
    pub every_hours: u32,
    pub keep: u32,
    /// Whether the operator has left every setting at its default. The first backup is then delayed.
    pub is_default: bool,
    /// The node's name, which is part of the file names.
    pub node: String,
    pub data_dir: PathBuf,
    /// The free space below which the node stops accepting work.
    pub disk_reserve_bytes: u64,
}

/// A directory, or a folder in an S3 bucket.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BackupPlace {
    Directory(PathBuf),
    Bucket(Box<Bucket>),
}

/// S3-compatible storage.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bucket {
    pub name: String,
    /// Empty, or a folder with a slash at its end.
    pub prefix: String,
    pub endpoint: Endpoint,
    pub region: String,
    pub key: BucketKey,
    /// Verifies the server, instead of the system's authorities.
    pub ca: Option<Content>,
    /// The HTTP proxy through which it is reached.
    pub proxy: Option<Proxy>,
}

impl Bucket {
    /// Servers without regions expect this one.
    pub const DEFAULT_REGION: &str = "us-east-1";
}

/// Where the access key for a bucket comes from.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum BucketKey {
    Fixed {
        id: String,
        secret: Content,
    },
    /// JSON with the ID, the secret and perhaps a session token, which all change together.
    File(PathBuf),
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Endpoint {
    pub is_tls: bool,
    pub host: String,
    pub port: u16,
}

impl Endpoint {
    /// Reads a URL without a path.
    pub fn parse(typed: &str) -> Option<Endpoint> {
        s3_endpoint(typed).map(|(is_tls, host, port)| Endpoint { is_tls, host, port })
    }

    /// The value of the header `Host`.
    pub fn authority(&self) -> String {
        let usual = if self.is_tls { ":443" } else { ":80" };
        authority(&self.host, self.port).trim_end_matches(usual).to_owned()
    }
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let scheme = if self.is_tls { "https" } else { "http" };
        write!(f, "{scheme}://{}", self.authority())
    }
}

impl fmt::Display for BackupPlace {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            BackupPlace::Directory(directory) => write!(f, "{}", directory.display()),
            BackupPlace::Bucket(bucket) => write!(f, "s3://{}/{}", bucket.name, bucket.prefix),
        }
    }
}
