//! `quorate join`: exchanges a join token for a node's identity. Consensus starts with the next `run`, which makes the
//! node a learner first, and a voter once it has caught up.

use quorate_member::{SystemClock, identity, keys, release, witness};
use quorate_raft::join::{Token, join as call};
use quorate_seal::KeyRing;
use quorate_setup::is_vacant;
use quorate_storage::DataDir;

use super::init::directory_identity;
use super::stack::require_room;
use super::{BootError, node_info};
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

/// Joins the cluster through the node at `host_port`; as a witness if asked to, or if the token is for one.
///
/// # Errors
/// See [`BootError`]. The token is spent once the cluster has admitted the node, even if writing its files then fails.
pub async fn join(
    config: &Config,
    host_port: &str,
    token: &str,
    as_witness: bool,
    progress: &mut dyn FnMut(&str),
) -> Result<Joined, BootError> {
    let token = Token::parse(token)?;
    let token = if as_witness { token.for_witness() } else { token };
    let info = node_info(config)?;
    keys::check_passphrase(&config.key)?;
    refuse_used_directory(config)?;
    progress(&format!(
        "Connecting to {host_port} and verifying the join token on both sides"
    ));
    let now_ms = quorate_app::Clock::now_ms(&SystemClock);
    let joined = call(host_port, &token, info, &release().to_bytes(), now_ms).await?;
    let who = &joined.identity;
    let (id, path) = (who.node_id, config.node.data_dir.display());
    progress(&format!("Admitted as node {id}; writing the identity to {path}"));
    if token.witness && !joined.secrets.is_empty() {
        let why = "the cluster sent its application key to a witness. The key was not stored; run `quorate key \
             rotate` to replace it";
        return Err(BootError::Key(why.to_owned()));
    }
    let ring = (!token.witness).then(|| key_ring(&joined.secrets)).transpose()?;
    let data_dir = DataDir::create(&config.node.data_dir, directory_identity(who))?;
    identity::store(&data_dir, who, &joined.peers)?;
    match ring {
        Some(ring) => drop(keys::keep(&config.key, data_dir.root(), &ring)?),
        None => witness::mark(data_dir.root())?,
    }
    Ok(Joined {
        cluster_id: data_encoding::HEXLOWER.encode(&who.cluster_id),
        node_id: who.node_id,
        ca_pem: quorate_app::pem("CERTIFICATE", &who.ca_der),
        peers: joined.peers.values().map(|peer| peer.cluster.clone()).collect(),
    })
}

fn key_ring(secrets: &[u8]) -> Result<KeyRing, BootError> {
    let unusable = |what: &str| BootError::Key(format!("the cluster sent {what}"));
    let text = str::from_utf8(secrets).map_err(|_| unusable("an application key that is not text"))?;
    KeyRing::from_text(text).map_err(|error| unusable(&format!("an invalid application key: {error}")))
}

/// The call spends the token, so an unusable data directory must be found before it.
fn refuse_used_directory(config: &Config) -> Result<(), BootError> {
    let path = &config.node.data_dir;
    if std::fs::read_dir(path).is_ok() && !is_vacant(path) {
        return Err(BootError::Refused(format!(
            "{} is not empty. A node can join only with an empty data directory. Move the contents elsewhere, \
             or change node.data_dir",
            path.display()
        )));
    }
    std::fs::create_dir_all(path).map_err(BootError::file("create", path))?;
    require_room(config, path)?;
    let probe = path.join(".writable");
    std::fs::write(&probe, b"").map_err(BootError::file("write to", path))?;
    std::fs::remove_file(&probe).map_err(BootError::file("write to", path))
}
