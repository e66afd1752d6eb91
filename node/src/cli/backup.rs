//! `quorate backup`: creates backups of the cluster, and verifies them without a node.

use std::{
    fs::File,
    io::{Cursor, Read},
    path::{Path, PathBuf},
};

use clap::{Args, Subcommand};
use quorate_api::{StoredBackups, endpoints};
use quorate_app::nodes::BackupStore;
use quorate_backup::BackupPlace;
use quorate_backup::format::{BackupError, BackupMetadata};
use quorate_cli::{
    Context,
    api::{Api, Connection},
    exit::{Done, Exit, Failure},
    output::{facts, remark},
};
use quorate_core::State;
use quorate_member::keys;
use quorate_message::{counted, utc};
use quorate_seal::KeyRing;
use quorate_storage::NewFile;
use serde::Serialize;

use super::{limits, stopped};
use crate::{boot::BootError, cli::load_config, config::Config};

/// Create and verify backups of the whole cluster
///
/// Backups are encrypted with the application key. Store the key separately from the backups.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate backup create /mnt/backups/quorate.backup
  quorate backup verify /mnt/backups/quorate.backup
  quorate restore /mnt/backups/quorate.backup  # creates a new cluster

Every node also takes a daily backup, unless you change the schedule with
`quorate settings backup`. To list these backups:
  quorate backup list")]
pub struct BackupCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Back up the whole cluster to a new file. This works on any node and does not interrupt logins
    ///
    /// For root on a node, it also works without a quorum, and while the node is stopped. The backup is then marked as
    /// possibly behind.
    Create {
        /// The file to create
        file: PathBuf,
    },
    /// List the scheduled backups in this node's directory or bucket, the oldest first
    List,
    /// Decrypt and verify a backup, and show what it contains
    Verify {
        /// A file, or an s3:// address from `quorate backup list`
        file: PathBuf,
        #[command(flatten)]
        key: KeyOption,
    },
}

/// Where to find the application key.
#[derive(Debug, Args)]
pub struct KeyOption {
    /// File with the application key of the cluster that was backed up, or keys.sealed from one of its nodes [default:
    /// the key in the configuration file]
    #[arg(long, value_name = "FILE")]
    key: Option<PathBuf>,
}

/// What `--json` prints.
#[derive(Serialize)]
struct Contents {
    /// Replicated time of the state.
    at_ms: u64,
    cluster_id: String,
    log_index: u64,
    users: usize,
    tokens: usize,
    audit_records: u64,
    audit_head: String,
    /// Whether it may be behind the cluster.
    unconfirmed: bool,
}

impl BackupCommand {
    pub fn perform(self, context: &Context) -> Done {
        match self.action {
            Action::Create { file } => {
                create(context, &self.at, &file)?;
                let path = file.display();
                let said = format!("Wrote the backup to {path}.\nVerify it: quorate backup verify {path}");
                context.format.show(&file, |_| said);
                Ok(())
            }
            Action::List => list(context),
            Action::Verify { file, key } => {
                let (about, state) = read(&load_config(context)?, &file, &key.find(context)?)?;
                warn_if_unconfirmed(&about);
                context.format.show(&Contents::of(&about, &state), text);
                Ok(())
            }
        }
    }
}

impl KeyOption {
    pub fn find(&self, context: &Context) -> Done<KeyRing> {
        let config = match &self.key {
            Some(file) if super::key::is_plain(file).unwrap_or(true) => load_config(context)?,
            _ => super::key::with_passphrase(load_config(context)?)?,
        };
        let advice = "pass the application key of the cluster that was backed up: --key FILE";
        keys::find(&config.key, &config.node.data_dir, self.key.as_deref())
            .map_err(|error| Failure::from(BootError::from(error)).advise(advice))
    }
}

fn create(context: &Context, at: &Connection, path: &Path) -> Done {
    let api = at.api(context)?.with_timeout(limits::BACKUP_TIMEOUT);
    if path.exists() {
        let said = format!("{} already exists; backups are never overwritten", path.display());
        return Err(Failure::refused(said));
    }
    let cannot = |error| Failure::system(format_args!("cannot write {}", path.display()), error);
    let mut file = NewFile::create(path).map_err(cannot)?;
    if let Err(failure) = super::block_on(api.fetch(endpoints::TAKE_BACKUP, &[], &(), &mut file)) {
        stopped::write_backup(context, &stopped::read(context, at, failure)?, &mut file)?;
    }
    file.finish().map_err(cannot)
}

fn list(context: &Context) -> Done {
    let StoredBackups { place, backups: found } = stored(&load_config(context)?)?;
    context.format.show(&found, |found| match found.is_empty() {
        true => format!("There is no backup in {place}."),
        false => found.join("\n"),
    });
    Ok(())
}

/// Only a running node knows the cluster's schedule and its secret.
fn stored(config: &Config) -> Done<StoredBackups> {
    if !config.overrides.backup {
        match super::block_on(node(config).ask(endpoints::LIST_BACKUPS, &[])) {
            Err(failure) if [Exit::Unavailable, Exit::NotAllowed].contains(&failure.exit) => {
                remark("The node cannot be asked for the cluster's schedule, so this is the default directory.");
            }
            answer => return answer,
        }
    }
    let off = || Failure::refused("backups are turned off on this node; see backup.enabled");
    let place = &config.backup.as_ref().ok_or_else(off)?.place;
    let cannot = |error| Failure::system(format_args!("cannot list {place}"), error);
    Ok(StoredBackups {
        place: place.to_string(),
        backups: place.list().map_err(cannot)?,
    })
}

fn node(config: &Config) -> Api {
    Api::at_socket(config.api.socket.clone()).with_timeout(limits::BACKUP_TIMEOUT)
}

/// Downloads a backup through the running node. Returns `None` if there is none, or if it uses another bucket.
async fn download(api: &Api, address: &str) -> Done<Option<Vec<u8>>> {
    let place = match api.ask(endpoints::LIST_BACKUPS, &[]).await {
        Err(failure) if failure.exit == Exit::Unavailable => return Ok(None),
        stored => stored?.place,
    };
    let Some(name) = address.strip_prefix(&place) else {
        return Ok(None);
    };
    let mut bytes = Vec::new();
    api.fetch(endpoints::DOWNLOAD_BACKUP, &[name], &(), &mut bytes).await?;
    Ok(Some(bytes))
}

/// Reads a whole backup.
///
/// # Errors
/// The file cannot be read, or is not a valid backup for these keys.
pub fn read(config: &Config, path: &Path, keys: &KeyRing) -> Done<(BackupMetadata, State)> {
    quorate_backup::format::read(keys, open(config, path)?).map_err(|error| {
        let exit = match error {
            BackupError::Io(_) => Exit::Failed,
            _ => Exit::Refused,
        };
        Failure::new(exit, format!("{}: {error}", path.display()))
    })
}

pub fn warn_if_unconfirmed(about: &BackupMetadata) {
    if about.is_unconfirmed() {
        remark("warning: this backup was taken without a quorum, so it is possibly behind");
    }
}

fn open(config: &Config, path: &Path) -> Done<Box<dyn Read>> {
    let cannot = |error| Failure::system(format_args!("cannot open {}", path.display()), error);
    let Some(address) = path.to_str().filter(|path| path.starts_with("s3://")) else {
        return Ok(Box::new(File::open(path).map_err(cannot)?));
    };
    if let Some(place @ BackupPlace::Bucket(_)) = config.backup.as_ref().map(|backup| &backup.place)
        && let Some(name) = address.strip_prefix(&place.to_string())
    {
        return place.open(name).map_err(cannot);
    }
    if !config.overrides.backup
        && let Some(bytes) = super::block_on(download(&node(config), address))?
    {
        return Ok(Box::new(Cursor::new(bytes)));
    }
    let said = format!("{address} is not in a configured bucket; set backup.s3_bucket");
    Err(Failure::refused(said))
}

impl Contents {
    fn of(about: &BackupMetadata, state: &State) -> Contents {
        let hex = |bytes: &[u8]| data_encoding::HEXLOWER.encode(bytes);
        Contents {
            at_ms: about.at_ms,
            cluster_id: hex(&about.cluster),
            log_index: about.log_index,
            users: state.user_count(),
            tokens: state.token_count(),
            audit_records: about.audit_records,
            audit_head: hex(&about.audit_head),
            unconfirmed: about.is_unconfirmed(),
        }
    }
}

fn text(contents: &Contents) -> String {
    let pairs = [
        ("taken", format!("{} UTC", utc(contents.at_ms))),
        ("cluster", contents.cluster_id.clone()),
        ("log", format!("up to entry {}", contents.log_index)),
        ("users", contents.users.to_string()),
        ("tokens", contents.tokens.to_string()),
        ("audit", counted(contents.audit_records, "record")),
        ("audit head", contents.audit_head.clone()),
    ];
    format!("The backup is valid.\n\n{}", facts(&pairs))
}
