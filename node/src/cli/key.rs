//! `quorate key` and `quorate unseal`: the application key.

use std::path::{Path, PathBuf};

use clap::{Args, Subcommand};
use quorate_api::{Confidential, KeyPhase, KeyStatus, NodeKey, NodeKeyState, RotateKey, endpoints};
use quorate_cli::{
    Context,
    api::{Api, Connection},
    confirm::Confirm,
    durations::{DurationArg, Span, Unit::Seconds},
    exit::{Done, Failure},
    output::{self, Table, facts},
    terminal,
};
use quorate_member::keys;
use quorate_member::keys::KeySource;
use quorate_seal::KeyId;

use crate::{
    boot::BootError,
    cli::{limits, load_config, node},
    config::Config,
};

/// Show, rotate and store the application key
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate key status
  quorate key rotate
  quorate key rotate --grace 0     # if the key was stolen")]
pub struct KeyCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// Show which key is in use, and which nodes are sealed
    Status,
    /// Switch to a new key and re-encrypt all secrets, without interrupting logins
    ///
    /// All nodes except witnesses must be running and unsealed. Once started, the rotation continues even if you stop
    /// this command. When it finishes, all users are signed out of the console.
    Rotate {
        /// How long logins in progress may still use the previous key [default: the time allowed to answer a challenge]
        #[arg(long, duration = Span::<u64>::of(Seconds).within(0..=3_600_000))]
        grace: Option<u64>,
        /// Continue without replicas that are down or sealed. They answer no logins until you import the new key there
        #[arg(long)]
        force: bool,
        /// Return as soon as the new key is in use
        #[arg(long)]
        no_wait: bool,
        #[command(flatten)]
        confirm: Confirm,
    },
    /// Print a new key, for nodes that cannot write to their key file
    ///
    /// Append it to the key file or credential of every node, restart the nodes one at a time, then run `quorate key
    /// rotate`.
    Generate,
    /// Import a key on a stopped node, or change the key's passphrase
    ///
    /// The key is stored as set in the node's configuration file. Passphrases are prompted for, or read from standard
    /// input, one per line: first the passphrase of FILE, then the new passphrase.
    Import {
        /// A key file, or certificates/keys.sealed from this or another node
        file: PathBuf,
    },
}

/// Unseal a node by entering the passphrase of its application key
///
/// A node with `key.unseal = true` starts sealed: it votes and replicates data, but answers no logins. The passphrase
/// is prompted for, or read from standard input.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate unseal
  systemd-ask-password | quorate unseal node2")]
pub struct Unseal {
    /// Name or ID of the node [default: the node that this command connects to]
    node: Option<String>,
    #[command(flatten)]
    at: Connection,
}

impl Unseal {
    pub async fn perform(self, context: &Context) -> Done {
        let api = self.at.api(context)?;
        let order = quorate_api::Unseal {
            node: self.node,
            passphrase: passphrase("Passphrase")?,
        };
        let status = api.tell(endpoints::UNSEAL, &[], &order).await?;
        let text = |status: &KeyStatus| format!("The node is unsealed.\n\n{}", text(status));
        context.format.show(&status, text);
        Ok(())
    }
}

impl KeyCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let status = async || self.at.api(context)?.ask(endpoints::SHOW_KEY, &[]).await;
        match &self.action {
            Action::Status => context.format.show(&status().await?, text),
            Action::Rotate {
                grace,
                force,
                no_wait,
                confirm,
            } => {
                confirm
                    .ask("The application key will be replaced, and all users will be signed out of the console.")?;
                let status = rotate(&self.at.api(context)?, *grace, *force, *no_wait).await?;
                context.format.show(&status, text);
            }
            Action::Generate => {
                let status = status().await?;
                let newest = status.nodes.iter().map(|node| node.newest).fold(status.key, u32::max);
                let text = keys::generate(KeyId(newest.saturating_add(1))).to_text();
                let line = text.lines().last().unwrap_or_default();
                context.format.show(&line, ToString::to_string);
            }
            Action::Import { file } => import(context, file)?,
        }
        Ok(())
    }
}

async fn rotate(api: &Api, grace_s: Option<u64>, force: bool, no_wait: bool) -> Done<KeyStatus> {
    let grace_ms = grace_s.map(|seconds| seconds * 1_000);
    let mut status = api
        .tell(endpoints::ROTATE_KEY, &[], &RotateKey { grace_ms, force })
        .await?;
    output::remark(format_args!(
        "Key {} is in use. Back up the key again:\nyour previous copy cannot decrypt new backups.",
        status.key
    ));
    let lacks_key = |node: &&NodeKey| force && node.replica && node.newest < status.key;
    for node in status.nodes.iter().filter(lacks_key) {
        output::remark(format_args!(
            "The replica {} did not get this key. See `quorate key import --help`.",
            node.name
        ));
    }
    let mut told = None;
    while !no_wait && !is_finished(&status) {
        let progress = Some((
            status.phase,
            (status.phase == KeyPhase::Cleaning).then(|| waited_for(&status)),
        ));
        if told != progress {
            told = progress;
            output::remark(phase(&status));
        }
        tokio::time::sleep(limits::KEY_POLL).await;
        let asked = api.ask(endpoints::SHOW_KEY, &[]).await;
        status = asked.map_err(|failure| failure.advise("the rotation continues; see `quorate key status`"))?;
    }
    Ok(status)
}

/// A replica that does not answer deletes its old files when it returns, which may take weeks.
fn is_finished(status: &KeyStatus) -> bool {
    let is_done = |node: &NodeKey| node.clean || (node.replica && node.state == NodeKeyState::NoAnswer);
    matches!(status.phase, KeyPhase::Cleaning | KeyPhase::Settled) && status.nodes.iter().all(is_done)
}

fn import(context: &Context, file: &Path) -> Done {
    let config = load_config(context)?;
    let of_file = (!is_plain(file)?)
        .then(|| passphrase("Passphrase of the file"))
        .transpose()?;
    let ring = keys::find(&KeySource::Unseal(of_file), &config.node.data_dir, Some(file)).map_err(BootError::from)?;
    let config = with_new_passphrase(config)?;
    node::owner::act_as_owner(&config)?;
    keys::import(&config.key, &config.node.data_dir, &ring).map_err(BootError::from)?;
    context.done("The key is stored. Start the node.".to_owned());
    Ok(())
}

/// Whether a file with keys needs no passphrase. A pipe can be read only once, and is taken to need none.
pub fn is_plain(file: &Path) -> Done<bool> {
    Ok(!file.is_file() || str::from_utf8(&terminal::bytes_from(file, limits::KEY_RING_BYTES)?).is_ok())
}

/// Asks for the passphrase of a node with `key.unseal`, for a command that reads its key.
pub fn with_passphrase(mut config: Config) -> Done<Config> {
    if let KeySource::Unseal(typed) = &mut config.key {
        *typed = Some(passphrase("Passphrase")?);
    }
    Ok(config)
}

/// The same for a command that stores the key. At a terminal, it asks twice.
pub fn with_new_passphrase(mut config: Config) -> Done<Config> {
    if let KeySource::Unseal(typed) = &mut config.key {
        let first = passphrase("New passphrase of this node")?;
        if terminal::is_interactive() && passphrase("Repeat the passphrase")? != first {
            return Err(Failure::refused("the passphrases do not match"));
        }
        *typed = Some(first);
    }
    Ok(config)
}

fn passphrase(prompt: &str) -> Done<Confidential> {
    let typed = match terminal::is_interactive() {
        true => terminal::ask_secret(prompt, "pass it on standard input")?,
        false => terminal::secret_from(Path::new("-"), "passphrase")?,
    };
    Ok(typed.as_str().into())
}

fn phase(status: &KeyStatus) -> String {
    match status.phase {
        KeyPhase::Resealing => format!("re-encrypting secrets, {} remaining", status.remaining),
        KeyPhase::Grace => "waiting for logins that started with the previous key".to_owned(),
        KeyPhase::Cleaning => format!("waiting for {} to delete old files", waited_for(status)),
        KeyPhase::Settled => "none in progress".to_owned(),
    }
}

/// The nodes that have not deleted their old log and snapshots yet.
fn waited_for(status: &KeyStatus) -> String {
    let named = status
        .nodes
        .iter()
        .filter(|node| !node.clean)
        .map(|node| match node.state {
            NodeKeyState::NoAnswer if node.replica => format!("{} (replica, not answering)", node.name),
            NodeKeyState::NoAnswer => format!("{} (not answering)", node.name),
            _ => node.name.clone(),
        });
    Vec::from_iter(named).join(", ")
}

fn text(status: &KeyStatus) -> String {
    let table = Table::of(&status.nodes)
        .column("ID", |node| node.id)
        .column("NODE", |node| &node.name)
        .column("STATE", |node| match node.state {
            NodeKeyState::Unsealed => "unsealed",
            NodeKeyState::ReadOnly => "unsealed, key is read-only",
            NodeKeyState::Sealed => "SEALED",
            NodeKeyState::Outdated => "LACKS THE KEY: quorate key import",
            NodeKeyState::NoAnswer => "no answer",
            NodeKeyState::Witness => "witness, has no key",
        })
        .column("OLD FILES", |node| if node.clean { "none" } else { "not deleted yet" });
    let facts = facts(&[("key", status.key.to_string()), ("rotation", phase(status))]);
    format!("{facts}\n\n{}", table.render("no nodes"))
}
