//! `quorate settings backup`.

use std::path::PathBuf;

use clap::Args;
use quorate_api::{BackupDirectory, BackupSchedule, BackupStorage, ChangeBackupSchedule, S3Storage, endpoints};

use super::{RouteOptions, route_facts};
use crate::{
    api::Api,
    durations::{DurationArg, Span, Unit::Hours},
    exit::Done,
    output::{duration, enabled, facts, shown_or},
    terminal,
};

#[derive(Debug, Args)]
pub struct BackupOptions {
    /// Whether backups are made on a schedule
    #[arg(long, conflicts_with_all = ["enable", "disable"])]
    enabled: Option<bool>,
    #[arg(long, hide = true, conflicts_with = "disable")]
    enable: bool,
    #[arg(long, hide = true)]
    disable: bool,
    /// Time between backups
    #[arg(long = "every", alias = "every-hours", duration = Span::<u32>::of(Hours))]
    every_hours: Option<u32>,
    /// How many backups each node keeps
    #[arg(long, value_name = "COUNT")]
    keep: Option<u32>,
    /// Store backups in this directory on each node; "" for the default
    #[arg(long, value_name = "PATH", conflicts_with_all = ["S3Options", "RouteOptions"])]
    directory: Option<String>,
    #[command(flatten)]
    s3: S3Options,
    #[command(flatten)]
    route: RouteOptions,
}

#[derive(Debug, Default, PartialEq, Args)]
struct S3Options {
    /// Store backups in S3, such as `s3://backups/quorate`
    #[arg(long, value_name = "URL")]
    s3_bucket: Option<String>,
    /// The S3 server, such as `https://s3.example.org`
    #[arg(long, value_name = "URL")]
    s3_endpoint: Option<String>,
    /// The bucket's region; "" for us-east-1
    #[arg(long, value_name = "REGION")]
    s3_region: Option<String>,
    /// The access key ID
    #[arg(long, value_name = "ID")]
    s3_key_id: Option<String>,
    /// File with the secret access key; required again when the connection or the key ID changes
    #[arg(long, value_name = "FILE")]
    s3_secret_file: Option<PathBuf>,
}

impl BackupOptions {
    pub async fn apply(self, api: &Api) -> Done<BackupSchedule> {
        let current = api.ask(endpoints::SHOW_BACKUP_SCHEDULE, &[]).await?;
        let change = ChangeBackupSchedule {
            enabled: (self.enable || self.disable).then_some(self.enable).or(self.enabled),
            every_hours: self.every_hours,
            keep: self.keep,
            storage: self.storage(&current.storage)?,
        };
        // These options were merged with the current ones.
        let api = match change.storage {
            Some(BackupStorage::S3(_)) => api.clone().at_revision(current.revision),
            _ => api.clone(),
        };
        match change == ChangeBackupSchedule::default() {
            true => Ok(current),
            false => api.tell(endpoints::CHANGE_BACKUP_SCHEDULE, &[], &change).await,
        }
    }

    fn storage(self, current: &BackupStorage) -> Done<Option<BackupStorage>> {
        let Self {
            directory, s3, route, ..
        } = self;
        if s3 == S3Options::default() && route == RouteOptions::default() {
            return Ok(directory.map(|path| BackupStorage::Directory(BackupDirectory { path: Some(path) })));
        }
        let current = match current {
            BackupStorage::S3(current) => current.clone(),
            BackupStorage::Directory(_) => S3Storage::default(),
        };
        Ok(Some(BackupStorage::S3(S3Storage {
            bucket: s3.s3_bucket.unwrap_or(current.bucket),
            endpoint: s3.s3_endpoint.unwrap_or(current.endpoint),
            region: s3.s3_region.or(current.region),
            key_id: s3.s3_key_id.unwrap_or(current.key_id),
            secret: terminal::secret_in(s3.s3_secret_file.as_deref(), "key")?,
            ca_pem: route.ca_pem()?.or(current.ca_pem),
            proxy: route.proxy.or(current.proxy),
            proxy_password: terminal::secret_in(route.proxy_password_file.as_deref(), "password")?,
        })))
    }
}

pub fn text(schedule: &BackupSchedule) -> String {
    let mut lines = vec![
        ("scheduled backups", enabled(schedule.enabled)),
        ("interval", duration(u64::from(schedule.every_hours) * 3_600_000)),
        ("kept per node", schedule.keep.to_string()),
    ];
    match &schedule.storage {
        BackupStorage::Directory(it) => lines.push(("directory", shown_or(it.path.as_ref(), "each node's default"))),
        BackupStorage::S3(s3) => {
            lines.extend([
                ("bucket", s3.bucket.clone()),
                ("endpoint", s3.endpoint.clone()),
                ("region", shown_or(s3.region.as_ref(), "us-east-1")),
                ("access key ID", s3.key_id.clone()),
            ]);
            lines.extend(route_facts(s3.proxy.as_deref(), s3.ca_pem.as_deref()));
        }
    }
    facts(&lines)
}
