//! `[backup]`: where this node stores scheduled backups of the whole state, how often, and how many it keeps.

use std::path::Path;

use quorate_app::setting_syntax::{is_s3_word, s3_folder};
use quorate_backup::{BackupPlace, Bucket, BucketKey, Endpoint};
use quorate_core::{cluster_settings::BackupSchedule, limits};
use quorate_outbound::Content;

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
        let BackupSchedule { every_hours, keep, .. } = BackupSchedule::default();
        Backup {
            place: BackupPlace::Directory(directory),
            every_hours,
            keep,
            is_default: true,
        }
    }
}

/// `None` if backups are turned off.
pub(super) fn read_backup(section: &mut Section<'_, '_>, data_dir: &Path) -> Option<Backup> {
    let default = Backup::by_default(data_dir);
    let enabled = section.flag("enabled", true);
    let directory = section.path("directory", DEFAULT_DIRECTORY).map(BackupPlace::Directory);
    let every_hours = section.number(
        "every_hours",
        1..=limits::BACKUP_HOURS.into(),
        default.every_hours,
        "hours",
    );
    let keep = section.number("keep", 1..=limits::BACKUPS_KEPT.into(), default.keep, "backups");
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
    let word = |text: &str| is_s3_word(text).then(|| text.to_owned());
    let folder = parsed(section, "s3_bucket", "s3://backups/quorate", s3_folder);
    let endpoint = parsed(section, "s3_endpoint", "https://s3.example.org", Endpoint::parse);
    let region = parsed(section, "s3_region", "us-east-1", word);
    let key_id = section.text("s3_key_id", "quorate");
    let secret_file = section
        .path("s3_secret_file", "/etc/quorate/s3.secret")
        .map(Content::File);
    let fixed = key_id
        .zip(secret_file)
        .map(|(id, secret)| BucketKey::Fixed { id, secret });
    let credentials_file = section.path("s3_credentials_file", "/run/quorate-s3/credentials.json");
    let ca = section.path("s3_ca", "/etc/quorate/s3-ca.pem").map(Content::File);
    let proxy = section.proxy("s3_proxy", "s3_proxy_password_file");
    let (name, prefix) = folder?;
    Some(Bucket {
        name,
        prefix,
        endpoint: endpoint?,
        region: region.unwrap_or_else(|| Bucket::DEFAULT_REGION.to_owned()),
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
