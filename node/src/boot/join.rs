//! `quorate join`: exchanges a join token for a node's identity. Consensus starts with the next `run`, which makes the
//! node a learner first, and a voter once it has caught up. A replica stays a learner.
//!
//! Everything that can be checked is checked before the token is spent. After a failure or an interruption at any
//! later step, the same command works again.

use std::path::{Path, PathBuf};

use quorate_member::{SystemClock, identity, join_key, key_check, keys, release, witness};
use quorate_raft::join::{Joiner, Token, join as call};
use quorate_raft::pki::NodeKey;
use quorate_seal::KeyRing;
use quorate_setup::is_vacant;
use quorate_storage::{DataDir, DataDirError};

use super::init::{directory_identity, remove_partial_node};
use super::stack::require_room;
use super::{BootError, node_info, require_cluster_port};
use crate::config::Config;

/// The result of `join`.
#[derive(Debug)]
pub struct Joined {
    /// In hexadecimal.
    pub cluster_id: String,
    pub node_id: u64,
    pub ca_pem: String,
    /// `host:port` of every member's cluster listener.
    pub peers: Vec<String>,
}

/// How to join.
#[derive(Debug, Clone, Copy, Default)]
pub struct JoinOptions {
    /// Whether to become a witness, even with a token for a full node.
    pub as_witness: bool,
    /// Whether to become a replica, which never votes.
    pub as_replica: bool,
    /// Whether to join although the cluster may not reach the advertised address yet.
    pub skip_address_check: bool,
}

/// Joins the cluster through the node at `host_port`.
///
/// # Errors
/// See [`BootError`]; no part of a node is left behind.
pub async fn join(
    config: &Config,
    host_port: &str,
    token: &str,
    options: JoinOptions,
    progress: &mut dyn FnMut(&str),
) -> Result<Joined, BootError> {
    let token = Token::parse(token)?;
    let token = if options.as_witness { token.for_witness() } else { token };
    if options.as_replica {
        check_replica(config, &token)?;
    } else {
        require_cluster_port(config)?;
    }
    let (info, root) = (node_info(config)?, &config.node.data_dir);
    keys::check_passphrase(&config.key)?;
    let key = prepare_directory(config, token.id)?;
    let supplied = match token.witness {
        true => None,
        false => key_check::prepare(&config.key, root)?,
    };
    let check_secrets = |digest: &[u8]| match &supplied {
        Some(ring) => key_check::compare(&config.key, ring, digest).map_err(|error| error.to_string()),
        None => Ok(()),
    };
    progress(&format!(
        "Connecting to {host_port} and verifying the join token on both sides"
    ));
    let introduction = release().to_bytes();
    let joiner = Joiner {
        token: &token,
        key: &key,
        info,
        introduction: &introduction,
        connectivity: &config.connectivity(),
        checks_address: !options.skip_address_check,
        replica: options.as_replica,
        now_ms: quorate_app::Clock::now_ms(&SystemClock),
        check_secrets: &check_secrets,
    };
    let joined = call(host_port, &joiner).await?;
    let who = &joined.identity;
    let (id, path) = (who.node_id, root.display());
    progress(&format!("Admitted as node {id}; writing the identity to {path}"));
    if token.witness && !joined.secrets.is_empty() {
        let why = "the cluster sent its application key to a witness. The key was not stored; run `quorate key \
             rotate` to replace it";
        return Err(BootError::Key(why.to_owned()));
    }
    let ring = (!token.witness).then(|| key_ring(&joined.secrets)).transpose()?;
    let data_dir = DataDir::create(root, directory_identity(who))?;
    let mut key_file = None;
    if let Err(error) = store(config, &data_dir, &joined, ring, &mut key_file) {
        remove_partial_node(root, key_file.as_deref());
        progress("The node could not be stored. Fix the error below, then run the same command again.");
        return Err(error);
    }
    let listening = joined.peers.values().filter(|peer| !peer.is_outbound_only());
    Ok(Joined {
        cluster_id: data_encoding::HEXLOWER.encode(&who.cluster_id),
        node_id: who.node_id,
        ca_pem: quorate_signing::pem("CERTIFICATE", &who.ca_der),
        peers: listening.map(|peer| peer.cluster.clone()).collect(),
    })
}

fn check_replica(config: &Config, token: &Token) -> Result<(), BootError> {
    let why = if token.witness {
        "this join token is for a witness, and a replica needs the application key; create one without --witness"
    } else if config.cluster.spare {
        "a replica cannot be a spare; remove cluster.spare from the configuration, or join without --replica"
    } else {
        return Ok(());
    };
    Err(BootError::Refused(why.to_owned()))
}

fn store(
    config: &Config,
    data_dir: &DataDir,
    joined: &quorate_raft::Joined,
    ring: Option<KeyRing>,
    key_file: &mut Option<PathBuf>,
) -> Result<(), BootError> {
    identity::store(data_dir, &joined.identity, &joined.peers)?;
    match ring {
        Some(ring) => *key_file = keys::keep(&config.key, data_dir.root(), &ring)?,
        None => witness::mark(data_dir.root())?,
    }
    Ok(join_key::remove(data_dir.root())?)
}

fn key_ring(secrets: &[u8]) -> Result<KeyRing, BootError> {
    let unusable = |what: &str| BootError::Key(format!("the cluster sent {what}"));
    let text = str::from_utf8(secrets).map_err(|_| unusable("an application key that is not text"))?;
    KeyRing::from_text(text).map_err(|error| unusable(&format!("an invalid application key: {error}")))
}

/// Checks the data directory, and returns the node's private key, which is then stored in it.
fn prepare_directory(config: &Config, token_id: u64) -> Result<NodeKey, BootError> {
    let path = &config.node.data_dir;
    let earlier = join_key::load(path, token_id);
    if earlier.is_some() && !is_vacant(path) {
        remove_interrupted_join(path);
    }
    if std::fs::read_dir(path).is_ok() && !is_vacant(path) {
        return Err(BootError::Refused(format!(
            "{} is not empty. A node can join only with an empty data directory. Move the contents elsewhere, \
             or change node.data_dir",
            path.display()
        )));
    }
    std::fs::create_dir_all(path).map_err(BootError::file("create", path))?;
    require_room(config, path)?;
    let key = earlier.map_or_else(NodeKey::generate, Ok)?;
    join_key::store(path, token_id, &key)?;
    Ok(key)
}

/// Removes the files of a join that was killed while it wrote them. A node that has data or is running stays.
fn remove_interrupted_join(root: &Path) {
    let opened = DataDir::open(root);
    if matches!(opened, Ok(_) | Err(DataDirError::Missing { .. })) && DataDir::has_no_history(root) {
        remove_partial_node(root, None);
    }
}
