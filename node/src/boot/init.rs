//! `quorate init`: founds a cluster on this node, then exits. It either completes or leaves nothing behind.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use data_encoding::HEXLOWER;
use quorate_app::{Clock, FoundingNode, ProposeError, Replica, found_cluster};
use quorate_core::command::RaiseLevel;
use quorate_core::{Command, Level, NodeId, Outcome};
use quorate_member::admission::certificate_names;
use quorate_member::certificates::validity;
use quorate_member::{SystemClock, SystemEntropy, identity, keys, random};
use quorate_monitoring::metrics::Observers;
use quorate_raft::pki::NodeKey;
use quorate_raft::{Identity, NodeInfo, Trust, WallClock};
use quorate_seal::KeyRing;
use quorate_setup::{SampleHistory, mark_new_cluster};
use quorate_storage::DataDir;
use tokio::time::Instant;

use super::authority::FoundingAuthority;
use super::stack::{Stack, require_room};
use super::{BootError, node_info, ports, require_cluster_port};
use crate::config::Config;

/// The first node's number.
const FIRST: u64 = 1;

/// Time limit for founding the cluster. A single node writes only to its own disk; if it takes longer, the disk is not
/// responding.
const FOUNDING: Duration = Duration::from_secs(30);

/// The result of `init`.
#[derive(Debug)]
pub struct Initialised {
    /// In hexadecimal.
    pub cluster_id: String,
    pub node_id: u64,
    pub ca_pem: String,
    /// SHA-256 of the CA certificate, in hexadecimal.
    pub ca_fingerprint: String,
}

/// The CA of a new cluster, and the identity of its first node. The setup generates them early and serves its pages
/// with that certificate, so that a browser does not show a second warning.
pub(super) struct Seed {
    pub authority: FoundingAuthority,
    pub who: Identity,
    key_digest: [u8; 32],
    pub info: NodeInfo,
}

impl Seed {
    /// For a cluster that starts empty.
    pub fn draw(config: &Config) -> Result<Seed, BootError> {
        let cluster_id = random();
        let authority = FoundingAuthority::generate(cluster_id)?;
        Seed::generate(config, authority, cluster_id, FIRST, Level::CURRENT)
    }

    pub fn generate(
        config: &Config,
        authority: FoundingAuthority,
        cluster_id: [u8; 16],
        node_id: u64,
        level: Level,
    ) -> Result<Seed, BootError> {
        require_cluster_port(config)?;
        let info = node_info(config)?;
        let signing = &authority.signing;
        let key = NodeKey::generate()?;
        let validity = validity(level, Clock::now_ms(&SystemClock));
        let who = Identity {
            cluster_id,
            node_id,
            certificate_der: signing.issue(node_id, &key.csr_der()?, &certificate_names(&info), validity)?,
            private_key_der: key.private_key_der(),
            ca_der: signing.certificate_der().to_vec(),
            trust: Trust {
                other_ca_der: authority.next_der.clone(),
                ..Trust::default()
            },
        };
        Ok(Seed {
            authority,
            who,
            key_digest: key.digest(),
            info,
        })
    }

    /// Writes the node's identity, with itself as the only member.
    pub fn store(&self, data_dir: &DataDir) -> Result<(), BootError> {
        let members = BTreeMap::from([(self.who.node_id, self.info.clone())]);
        Ok(identity::store(data_dir, &self.who, &members)?)
    }

    /// The command that founds the cluster.
    pub fn genesis(&self, keys: &KeyRing) -> Command {
        let founding = FoundingNode {
            cluster_id: self.who.cluster_id,
            ca_certificate_der: self.authority.signing.certificate_der(),
            ca_key_der: &self.authority.keys,
            node: NodeId(self.who.node_id),
            name: &self.info.name,
            site: &self.info.site,
            key_digest: self.key_digest,
        };
        found_cluster(keys, &SystemEntropy, &founding)
    }
}

/// Founds a cluster in the configured data directory.
///
/// # Errors
/// See [`BootError`]; everything written so far is removed.
pub async fn init(config: &Config) -> Result<Initialised, BootError> {
    init_from(config, &Seed::draw(config)?).await
}

/// Founds the demo's cluster a month ago, and fills it with the logins of sample users since then.
///
/// # Errors
/// As for [`init`].
pub async fn init_with_sample_history(config: &Config) -> Result<Initialised, BootError> {
    let mut config = config.clone();
    config.cluster.clock_tolerance_ms = SampleHistory::CLOCK_TOLERANCE_MS;
    config.limits.hash_threads = 1;
    create(&config, &Seed::draw(&config)?, Some(SampleHistory::until_now())).await
}

pub(super) async fn init_from(config: &Config, seed: &Seed) -> Result<Initialised, BootError> {
    create(config, seed, None).await
}

async fn create(config: &Config, seed: &Seed, history: Option<SampleHistory>) -> Result<Initialised, BootError> {
    let data_dir = DataDir::create(&config.node.data_dir, directory_identity(&seed.who))?;
    let root = data_dir.root().to_owned();
    let mut key_file = None;
    let founded = found(config, data_dir, seed, history, &mut key_file).await;
    if founded.is_err() {
        remove_partial_node(&root, key_file.as_deref());
    }
    founded
}

async fn found(
    config: &Config,
    data_dir: DataDir,
    seed: &Seed,
    history: Option<SampleHistory>,
    key_file: &mut Option<std::path::PathBuf>,
) -> Result<Initialised, BootError> {
    require_room(config, data_dir.root())?;
    let (authority, cluster_id, info) = (&seed.authority.signing, seed.who.cluster_id, seed.info.clone());
    seed.store(&data_dir)?;
    let (ring, made) = keys::create(&config.key, data_dir.root())?;
    *key_file = made;
    let genesis = seed.genesis(&ring);
    // Consensus of a single node needs no peers yet, so it listens on loopback only.
    let nowhere = quorate_raft::Connectivity {
        listen: Some(SocketAddr::from(([127, 0, 0, 1], 0))),
        tcp: None,
    };
    let clock: Arc<dyn WallClock> = match &history {
        Some(history) => history.clock.clone(),
        None => Arc::new(SystemClock),
    };
    let ring = Arc::new(ring);
    let stack = Stack::start(config, data_dir, nowhere, info, &ring, Observers::none(), clock)?;
    stack.raft.bootstrap().await?;
    // A new cluster has no member that a higher level could leave behind.
    let raise = Command::RaiseLevel(RaiseLevel {
        actor: None,
        node: NodeId(FIRST),
        to: Level::CURRENT,
    });
    let mut founded = propose(&stack, &genesis).await;
    if founded.is_ok() {
        founded = propose(&stack, &raise).await;
    }
    if let (Ok(()), Some(history)) = (&founded, history) {
        founded = record(&history, config, &stack, ring).await;
    }
    let root = stack.data_dir.root();
    let founded =
        founded.and_then(|()| mark_new_cluster(root).map_err(BootError::file("write to", &DataDir::setup_in(root))));
    stack.stop().await;
    founded?;
    Ok(Initialised {
        cluster_id: HEXLOWER.encode(&cluster_id),
        node_id: FIRST,
        ca_pem: quorate_signing::pem("CERTIFICATE", authority.certificate_der()),
        ca_fingerprint: HEXLOWER.encode(&authority.fingerprint()),
    })
}

async fn record(history: &SampleHistory, config: &Config, stack: &Stack, keys: Arc<KeyRing>) -> Result<(), BootError> {
    let (accounts, detours) = (ports::accounts(stack), ports::detours(stack, Arc::default()));
    let (deps, ..) = ports::connect(config, stack, keys, history.clock.clone(), accounts, &detours)?;
    history.record(deps).await.map_err(BootError::State)
}

/// The part of a node's identity that its data directory records.
pub(super) fn directory_identity(who: &Identity) -> quorate_storage::Identity {
    let (cluster_id, node_id) = (who.cluster_id, who.node_id);
    quorate_storage::Identity { cluster_id, node_id }
}

async fn propose(stack: &Stack, command: &Command) -> Result<(), BootError> {
    let deadline = Instant::now() + FOUNDING;
    loop {
        match stack.replica.propose(command, deadline).await.map(|it| it.outcome) {
            Ok(Outcome::Done { .. }) => return Ok(()),
            Ok(other) => {
                let why = format!("founding the cluster gave an unexpected result: {other:?}");
                return Err(BootError::State(why));
            }
            // A single node elects itself within one election timeout; until then there is no leader.
            Err(ProposeError::NoLeader | ProposeError::Unknown) if Instant::now() < deadline => {
                tokio::time::sleep(Duration::from_millis(20)).await;
            }
            Err(error) => {
                let why = format!("the cluster could not be founded: {error}");
                return Err(BootError::Unavailable(why));
            }
        }
    }
}

/// Removes what a failed founding or join left behind. The directory is ours: `DataDir::create` accepts only a new or
/// an empty one. The notes of a waiting setup were there before.
pub(super) fn remove_partial_node(root: &Path, key_file: Option<&Path>) {
    if let Some(key_file) = key_file {
        let _ = std::fs::remove_file(key_file);
    }
    let entries = std::fs::read_dir(root).into_iter().flatten().flatten();
    for path in entries.map(|entry| entry.path()) {
        let _ = match path.is_dir() {
            _ if DataDir::predates_node(&path) => continue,
            true => std::fs::remove_dir_all(&path),
            false => std::fs::remove_file(&path),
        };
    }
}
