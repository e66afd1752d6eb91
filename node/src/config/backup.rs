//! `[backup]`: where this node stores scheduled backups of the whole state, how often, and how many it keeps.

use std::path::Path;

use quorate_address::url::UrlParts;
use quorate_backup_schedule::{BackupPlace, Bucket, BucketKey, Endpoint};
use quorate_outbound::host_and_port;

use super::{DEFAULT_DATA_DIR, section::Section};

const DEFAULT_DIRECTORY: &str = "/var/backups/quorate";

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Backup {
    pub place: BackupPlace,
    pub every_hours: u32,
    pub keep: u32,
    /// Whether the operator has changed nothing.
    pub is_default: bool,
}

impl Backup {
    /// Never inside the data directory, which is emptied just when a backup is needed.
    pub fn by_default(data_dir: &Path) -> Backup {
        let directory = match data_dir.file_name() {
            Some(name) if data_dir != Path::new(DEFAULT_DATA_DIR) => {
                data_dir.with_file_name(format!("{}-backups", name.display()))
            }
            _ => DEFAULT_DIRECTORY.into(),
        };
        Backup {
            place: BackupPlace::Directory(directory),
            every_hours: 24,
            keep: 7,
            is_default: true,
        }
    }
}

/// `None` if backups are turned off.
pub(super) fn read_backup(section: &mut Section<'_, '_>, data_dir: &Path) -> Option<Backup> {
    let default = Backup::by_default(data_dir);
    let enabled = section.flag("enabled", true);
    let directory = section.path("directory", DEFAULT_DIRECTORY).map(BackupPlace::Directory);
    // Backups more than a year apart are hardly useful; more than a thousand make the directory hard to survey.
    let every_hours = section.number("every_hours", 1..=8_760, default.every_hours, "hours");
    let keep = section.number("keep", 1..=1_000, default.keep, "backups");
    let bucket = read_bucket(section).map(Box::new).map(BackupPlace::Bucket);
    check_bucket(section);
    let mut backup = Backup {
        place: bucket.or(directory).unwrap_or_else(|| default.place.clone()),
        every_hours: every_hours.unwrap_or(default.every_hours),
        keep: keep.unwrap_or(default.keep),
        is_default: true,
    };
    backup.is_default = backup == default;
    enabled.then_some(backup)
}

fn read_bucket(section: &mut Section<'_, '_>) -> Option<Bucket> {
    let word = |text: &str| is_word(text).then(|| text.to_owned());
    let folder = parsed(section, "s3_bucket", "s3://backups/quorate", bucket_and_prefix);
    let endpoint = parsed(section, "s3_endpoint", "https://s3.example.org", endpoint);
    let region = parsed(section, "s3_region", "us-east-1", word);
    let key_id = section.text("s3_key_id", "quorate");
    let secret_file = section.path("s3_secret_file", "/etc/quorate/s3.secret");
    let fixed = key_id
        .zip(secret_file)
        .map(|(id, secret_file)| BucketKey::Fixed { id, secret_file });
    let credentials_file = section.path("s3_credentials_file", "/run/quorate-s3/credentials.json");
    let ca = section.path("s3_ca", "/etc/quorate/s3-ca.pem");
    let proxy = parsed(section, "s3_proxy", "proxy.example.org:3128", |text| {
        let text = quorate_address::url::server(text, "http");
        host_and_port(&text).and_then(|(host, port)| Some((host.to_owned(), port?)))
    });
    let (name, prefix) = folder?;
    Some(Bucket {
        name,
        prefix,
        endpoint: endpoint?,
        region: region.unwrap_or_else(|| "us-east-1".to_owned()),
        key: fixed.or(credentials_file.map(BucketKey::File))?,
        ca,
        proxy,
    })
}

/// Half a bucket must not leave the backups in the default directory unnoticed.
fn check_bucket(section: &mut Section<'_, '_>) {
    let (place, fixed_key) = (["s3_bucket", "s3_endpoint"], ["s3_key_id", "s3_secret_file"]);
    let optional = ["s3_region", "s3_credentials_file", "s3_ca", "s3_proxy"];
    let mut keys = place.into_iter().chain(fixed_key).chain(optional);
    if !keys.any(|key| section.has(key)) {
        return;
    }
    let mut required = place.to_vec();
    if !section.has("s3_credentials_file") {
        required.extend(fixed_key);
    } else if let Some(key) = fixed_key.into_iter().find(|key| section.has(key)) {
        section.complain(key, "cannot be used with s3_credentials_file", "keep only one of them");
    }
    for &key in &required {
        section.require(key, &format!("S3 needs {}", required.join(", ")));
    }
    if section.has("directory") {
        section.complain("directory", "has no effect with S3", "keep only one of them");
    }
}

/// The mistake does not repeat the text, which may be a URL with a password.
fn parsed<T>(
    section: &mut Section<'_, '_>,
    key: &'static str,
    example: &str,
    parse: impl Fn(&str) -> Option<T>,
) -> Option<T> {
    let value = parse(&section.text(key, example)?);
    if value.is_none() {
        let right = format!("use this format: {key} = \"{example}\"");
        section.complain(key, "has an invalid format", right);
    }
    value
}

fn bucket_and_prefix(url: &str) -> Option<(String, String)> {
    let url = UrlParts::parse(url).ok().filter(|url| url.scheme == "s3")?;
    let prefix = match url.rest.trim_end_matches('/') {
        "" => String::new(),
        path => format!("{}/", path.strip_prefix('/')?),
    };
    (is_word(url.authority) && prefix.split_terminator('/').all(is_word)).then(|| (url.authority.to_owned(), prefix))
}

/// Whether it reads the same in a URL and in XML.
fn is_word(text: &str) -> bool {
    !text.trim_matches('.').is_empty() && text.chars().all(|c| c.is_ascii_alphanumeric() || "-_.".contains(c))
}

fn endpoint(typed: &str) -> Option<Endpoint> {
    let typed = quorate_address::url::web(typed);
    let url = UrlParts::parse(&typed).ok().filter(UrlParts::is_bare_server)?;
    let (is_tls, usual_port) = match url.scheme {
        "https" => (true, 443),
        "http" => (false, 80),
        _ => return None,
    };
    Some(Endpoint {
        is_tls,
        host: url.host.to_ascii_lowercase(),
        port: url.port.unwrap_or(usual_port),
    })
}
