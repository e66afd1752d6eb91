//! One simulated node: the real consensus, replica and use cases on a runtime of its own, whose clock only moves when
//! told to.

use std::future::Future;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use quorate_app::agents::Agents;
use quorate_app::federation::{IdentityProvider, PeerHttp};
use quorate_app::isolation::{Isolator, IsolatorDeps, Journal};
use quorate_app::keys::Keys;
use quorate_app::nodes::Nodes;
use quorate_app::{
    Accounting, Administrator, AuditReader, Authenticator, Deps, HashQueue, HeadSigner, INDEX_VERSION, PendingKeeper,
    Sessions, TimeKeeper,
};
use quorate_core::audit::{Head, HeadSignature};
use quorate_core::federation::Federation;
use quorate_core::{Level, NodeId, Release};
use quorate_raft::ports::{Log, Network, Space, Waiting};
use quorate_raft::{
    Admission, AdmissionError, Admitted, Config, Environment, Identity, NodeInfo, Raft, RaftStatus, Rank, Successor,
};
use quorate_replica::{Archive, ClusterReplica, Halt, PeerAnswers, Published, StateMachine, View};
use quorate_seal::KeyRing;
use quorate_storage::{PostingStore, SegmentStore, SnapshotStore};
use tokio::runtime::Runtime;
use tokio::task::JoinHandle;
use zeroize::Zeroizing;

use crate::clock::{NodeClock, NodeEntropy};
use crate::dice::Dice;
use crate::disk::{Content, Disk, Lost};
use crate::isolation::SimulatedJournal;
use crate::keys::KeyFile;
use crate::network::{Net, address_of};
use crate::operator::Process;

/// The cluster that all hosts belong to.
pub const CLUSTER: [u8; 16] = [7; 16];

/// How long a node waits before it turns the log's time back: less than a real one, because runs are short.
const TIME_PATIENCE: Duration = Duration::from_secs(1);

/// The parts of a running node. Cheap to clone.
#[derive(Clone)]
pub struct Parts {
    pub raft: Raft,
    pub published: Arc<Published>,
    pub replica: Arc<ClusterReplica>,
    pub isolator: Arc<Isolator>,
    pub logins: Arc<Authenticator>,
    pub sessions: Arc<Sessions>,
    pub provider: Arc<IdentityProvider>,
    pub agents: Arc<Agents>,
    pub accounting: Arc<Accounting>,
    pub admin: Arc<Administrator>,
    pub nodes: Arc<Nodes>,
    pub keys: Arc<Keys>,
    pub clock: NodeClock,
    pub archive: Arc<Archive>,
}

/// What a node's parts are built on.
pub struct Platform {
    pub log: Arc<dyn Log>,
    pub space: Arc<dyn Space>,
    pub journal: Arc<dyn Journal>,
    pub network: Arc<dyn Network>,
    /// The cluster address that the node advertises.
    pub address: String,
    pub waiting: Waiting,
    pub clock: NodeClock,
    /// Where snapshots and segments are stored.
    pub folder: PathBuf,
    pub halt: Halt,
    pub keys: Arc<KeyFile>,
    /// The release of the program, by the highest level that it knows.
    pub release: Level,
}

impl Parts {
    /// Assembles a node from the real consensus, core and login code.
    ///
    /// # Errors
    /// If it cannot start with what is on disk.
    pub async fn assemble(
        id: u64,
        config: Config,
        platform: Platform,
        hashes: Arc<HashQueue>,
        entropy: NodeEntropy,
    ) -> anyhow::Result<Parts> {
        let index = PostingStore::open(&platform.folder.join("index"), INDEX_VERSION)?;
        let archive = Archive::start(SegmentStore::open(&platform.folder.join("segments"))?, index)?;
        let is_witness = config.rank == Rank::Witness;
        let ring = Arc::new(if is_witness {
            KeyRing::empty()
        } else {
            platform.keys.read()
        });
        let published = Arc::new(Published::new(View::empty(), ring.clone()));
        let answers = PeerAnswers::new(archive.clone());
        let release = Release {
            level: platform.release,
            version: "simulated".into(),
        };
        // The first release does not introduce itself.
        let introduction = match platform.release {
            Level::FIRST => Bytes::new(),
            _ => release.to_bytes().into(),
        };
        let deps = quorate_raft::Deps {
            log: platform.log,
            snapshots: SnapshotStore::open(&platform.folder.join("snapshots"))?,
            space: platform.space,
            machine: Box::new(StateMachine::new(
                published.clone(),
                archive.clone(),
                platform.release,
                platform.halt,
            )),
            clock: Arc::new(platform.clock.clone()),
            admission: Arc::new(NoAdmission(published.clone())),
            introduction,
            service: Some(answers.clone()),
        };
        let info = NodeInfo {
            cluster: platform.address,
            ..info(id)
        };
        let ground = Environment {
            network: platform.network,
            waiting: platform.waiting,
        };
        let raft = Raft::start_on(ground, config, identity(id), info, deps).await?;
        let replica = ClusterReplica::new(raft.clone(), published.clone(), release, Arc::new(|_| {}));
        let deps = Deps {
            replica: replica.clone(),
            keys: ring,
            hashes,
            clock: Arc::new(platform.clock.clone()),
            entropy: Arc::new(entropy),
            notifier: Arc::new(quorate_app::NoGateways),
            directories: Arc::new(quorate_app::NoDirectories),
            geography: quorate_app::Geography::new(replica.clone()),
            node: NodeId(id),
        };
        let isolator = Isolator::new(IsolatorDeps {
            cluster: replica.clone(),
            journal: platform.journal,
            keys: deps.keys.clone(),
            clock: deps.clock.clone(),
            entropy: deps.entropy.clone(),
            node: deps.node,
        })?;
        tokio::spawn(isolator.clone().run());
        let serving = Deps {
            replica: isolator.clone(),
            ..deps.clone()
        };
        let logins = Arc::new(Authenticator::new(serving.clone()));
        if !is_witness {
            answers.judge_with(logins.clone());
        }
        let keys = quorate_replica::connect_keys(&deps, platform.keys, &raft, &published, &answers);
        if platform.release >= Level::SECOND {
            let keeper = keys.clone();
            tokio::spawn(async move { keeper.run().await });
            let reader = AuditReader::new(replica.clone(), archive.clone(), Arc::new(NoKey), NodeId(id));
            let clock = Arc::new(platform.clock.clone());
            let time = TimeKeeper::new(replica.clone(), reader, clock, NodeId(id), TIME_PATIENCE);
            tokio::spawn(async move { time.run().await });
        }
        let accounting = Arc::new(Accounting::new(&serving));
        tokio::spawn(accounting.clone().run());
        let pending = PendingKeeper::new(replica.clone(), deps.clock.clone(), NodeId(id));
        tokio::spawn(async move { pending.run().await });
        let sessions = Arc::new(Sessions::new(&serving, logins.clone()));
        let provider = IdentityProvider::new(&serving, sessions.clone(), Arc::new(NoHttp), None);
        let nodes = Arc::new(Nodes {
            replica: replica.clone(),
            audit: AuditReader::new(replica.clone(), archive.clone(), Arc::new(NoKey), NodeId(id)),
            peers: replica.clone(),
            host: Arc::new(Process(replica.clone())),
            drain: Arc::default(),
            pages: Arc::default(),
        });
        answers.report_with(nodes.clone());
        Ok(Parts {
            nodes,
            raft,
            published,
            replica,
            isolator,
            agents: Arc::new(Agents::new(logins.clone())),
            accounting,
            logins,
            sessions,
            provider: Arc::new(provider),
            keys,
            admin: Arc::new(Administrator::new(deps)),
            clock: platform.clock,
            archive,
        })
    }
}

/// One node. Its disk and its files survive restarts.
pub struct Host {
    pub id: u64,
    is_clone: bool,
    pub disk: Disk,
    pub journal: Arc<SimulatedJournal>,
    pub clock: NodeClock,
    /// The highest level that its program knows; another program takes effect at the next start.
    pub release: Level,
    pub lives: u64,
    pub keys: Arc<KeyFile>,
    net: Net,
    folder: PathBuf,
    dice: Dice,
    hashes: Arc<HashQueue>,
    /// Takes effect at the next start.
    pub config: Config,
    running: Option<(Runtime, Parts)>,
    /// Asleep until then, while time passes for the others.
    paused_until_ms: Option<u64>,
    slept_ms: u64,
    halted: Arc<AtomicBool>,
    stopped: Arc<AtomicBool>,
}

impl Host {
    pub fn new(id: u64, net: Net, folder: PathBuf, hashes: Arc<HashQueue>, config: Config, mut dice: Dice) -> Self {
        Self {
            id,
            is_clone: false,
            disk: Disk::new(dice.fork(1)),
            journal: Arc::default(),
            clock: NodeClock::default(),
            release: Level::CURRENT,
            lives: 0,
            keys: Arc::default(),
            net,
            folder,
            dice,
            hashes,
            config,
            running: None,
            paused_until_ms: None,
            slept_ms: 0,
            halted: Arc::default(),
            stopped: Arc::default(),
        }
    }

    /// The running parts, unless the node is down.
    pub fn parts(&self) -> Option<&Parts> {
        self.running.as_ref().map(|(_, parts)| parts)
    }

    /// The status of a running node, by its own clock. Outside its runtime, ages would be measured in real time.
    pub fn status(&self) -> Option<RaftStatus> {
        let (runtime, parts) = self.running.as_ref()?;
        let _monotonic_clock = runtime.enter();
        Some(parts.raft.status())
    }

    /// Whether this node would check a pass by its own state now.
    pub fn has_read_lease(&self) -> bool {
        let running = self.running.as_ref().filter(|_| !self.is_paused());
        running.is_some_and(|(runtime, parts)| {
            let _monotonic_clock = runtime.enter();
            parts.raft.has_read_lease()
        })
    }

    pub fn is_witness(&self) -> bool {
        self.config.rank == Rank::Witness
    }

    pub fn is_up(&self) -> bool {
        self.running.is_some()
    }

    pub fn is_paused(&self) -> bool {
        self.paused_until_ms.is_some()
    }

    /// Whether this node stopped because it could not apply a committed entry, which must never happen.
    pub fn halted(&self) -> bool {
        self.halted.load(Ordering::Relaxed)
    }

    /// Why consensus has stopped, if it has. A real node would exit and be restarted.
    pub fn fatal(&self) -> Option<String> {
        self.status()?.fatal
    }

    /// Whether this node stopped because its state differs from the others'.
    pub fn diverged(&self) -> bool {
        self.status().is_some_and(|status| status.diverged)
    }

    /// How far this node's idea of the cluster's time is ahead of the true time, if it has one.
    pub fn cluster_time_off_ms(&self) -> Option<i64> {
        let (runtime, parts) = self.running.as_ref()?;
        let _monotonic_clock = runtime.enter();
        Some(self.clock.off_ms() - parts.raft.clock().ahead_ms?)
    }

    /// Starts the node with what is on its disk.
    pub fn start(&mut self) -> anyhow::Result<()> {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .on_thread_start(|| {
                eprintln!("a simulated node has started a thread, so its run cannot be repeated; use `run_blocking`");
                std::process::abort();
            })
            .build()?;
        self.lives += 1;
        // Reopens the disk: whatever was not durable is lost now.
        self.disk.crash();
        let parts = runtime.block_on(self.build())?;
        self.net.set_life(self.machine(), Some(self.lives));
        self.net.set_paused(self.machine(), false);
        self.running = Some((runtime, parts));
        Ok(())
    }

    async fn build(&mut self) -> anyhow::Result<Parts> {
        let halted = self.halted.clone();
        let halt = Box::new(move |why: &quorate_replica::HaltReason| {
            halted.store(true, Ordering::Relaxed);
            panic!("a node halted: {why}");
        });
        let platform = Platform {
            log: Arc::new(self.disk.clone()),
            space: Arc::new(self.disk.clone()),
            journal: self.journal.clone(),
            network: Arc::new(self.net.of(self.machine(), self.id)),
            address: address_of(self.machine()),
            waiting: Waiting::InPlace,
            clock: self.clock.clone(),
            folder: self.folder.clone(),
            halt,
            keys: self.keys.clone(),
            release: self.release,
        };
        let entropy = NodeEntropy::new(self.dice.fork(self.lives));
        Parts::assemble(self.id, self.config.clone(), platform, self.hashes.clone(), entropy).await
    }

    /// Kills the process or cuts its power: what was not durable may be lost. Returns what was lost.
    pub fn crash(&mut self) -> Lost {
        let Some((runtime, parts)) = self.running.take() else {
            return Lost::default();
        };
        self.net.set_life(self.machine(), None);
        self.paused_until_ms = None;
        self.stopped = Arc::default();
        drop(parts);
        drop(runtime);
        self.disk.crash()
    }

    /// Starts an orderly shutdown, as on SIGTERM. The node is down when it is complete; a caller that cannot wait kills
    /// it.
    pub fn stop(&mut self) {
        let Some((runtime, parts)) = &self.running else { return };
        let (parts, stopped) = (parts.clone(), self.stopped.clone());
        runtime.spawn(async move {
            parts.raft.shutdown().await;
            parts.archive.stop();
            stopped.store(true, Ordering::Relaxed);
        });
    }

    /// The snapshots of a node that is down.
    pub fn snapshots(&self) -> anyhow::Result<SnapshotStore> {
        Ok(SnapshotStore::open(&self.folder.join("snapshots"))?)
    }

    /// The number of its machine in the network.
    pub fn machine(&self) -> u64 {
        self.id + if self.is_clone { 100 } else { 0 }
    }

    /// Copies the disk of a node that is down, as a hypervisor does.
    pub fn take_image(&self) -> std::io::Result<Image> {
        let folder = self.folder.with_extension("image");
        copy_folder(&self.folder, &folder)?;
        let log = self.disk.durable();
        Ok(Image { log, folder })
    }

    /// Reverts the disk of a node that is down.
    pub fn revert(&mut self, image: &Image) -> std::io::Result<()> {
        self.disk.replace(image.log.clone());
        copy_folder(&image.folder, &self.folder)
    }

    /// A second machine with this node's identity and disk, at another address. This node must be down.
    pub fn clone_machine(&mut self) -> std::io::Result<Host> {
        let (net, hashes, folder) = (
            self.net.clone(),
            self.hashes.clone(),
            self.folder.with_extension("clone"),
        );
        let mut clone = Host::new(self.id, net, folder, hashes, self.config.clone(), self.dice.fork(2));
        (clone.is_clone, clone.release) = (true, self.release);
        (clone.clock, clone.keys) = (self.clock.clone(), self.keys.clone());
        clone.revert(&self.take_image()?)?;
        Ok(clone)
    }

    /// Gives a node that is down an empty disk.
    pub fn wipe(&mut self) -> std::io::Result<()> {
        self.disk = Disk::new(self.dice.fork(1));
        self.journal = Arc::default();
        std::fs::remove_dir_all(&self.folder)?;
        std::fs::create_dir(&self.folder)
    }

    /// Suspends the process until then, like SIGSTOP.
    pub fn pause_until(&mut self, until_ms: u64) {
        if self.is_up() {
            self.paused_until_ms = Some(until_ms);
            self.net.set_paused(self.machine(), true);
        }
    }

    /// Starts a task on this node.
    pub fn spawn<T: Send + 'static>(&self, task: impl Future<Output = T> + Send + 'static) -> Option<JoinHandle<T>> {
        let (runtime, _) = self.running.as_ref()?;
        Some(runtime.spawn(task))
    }

    /// Advances this node by one millisecond.
    pub fn tick(&mut self, now_ms: u64) {
        self.clock.set_true(now_ms);
        if self.paused_until_ms.is_some_and(|until| now_ms < until) {
            self.slept_ms += 1;
            return;
        }
        let slept_ms = std::mem::take(&mut self.slept_ms);
        if self.paused_until_ms.take().is_some() {
            self.net.set_paused(self.machine(), false);
        }
        let Some((runtime, parts)) = &self.running else {
            return self.disk.advance(now_ms);
        };
        let (id, net) = (self.machine(), &self.net);
        let arrivals = net.take(id);
        runtime.block_on(async {
            if slept_ms > 0 {
                tokio::time::advance(Duration::from_millis(slept_ms)).await;
            }
            // Within the runtime, because the node measures its flushes.
            self.disk.advance(now_ms);
            for arrival in arrivals {
                let (raft, net) = (parts.raft.clone(), net.clone());
                tokio::spawn(async move {
                    let frame = raft.answer(arrival.caller, &arrival.frame).await;
                    let frame = frame.map(|pieces| Bytes::from(pieces.concat()));
                    net.reply(id, arrival.from, arrival.call, frame);
                });
            }
            tokio::time::sleep(Duration::from_millis(1)).await;
        });
        if self.stopped.swap(false, Ordering::Relaxed) {
            self.running = None;
            self.net.set_life(id, None);
        }
    }
}

/// A copy of everything that a node has on its disk.
pub struct Image {
    log: Content,
    folder: PathBuf,
}

/// Replaces `to` by a copy of `from`.
fn copy_folder(from: &Path, to: &Path) -> std::io::Result<()> {
    if to.exists() {
        std::fs::remove_dir_all(to)?;
    }
    std::fs::create_dir(to)?;
    for entry in std::fs::read_dir(from)? {
        let entry = entry?;
        match entry.file_type()?.is_dir() {
            true => copy_folder(&entry.path(), &to.join(entry.file_name()))?,
            false => drop(std::fs::copy(entry.path(), to.join(entry.file_name()))?),
        }
    }
    Ok(())
}

fn identity(id: u64) -> Identity {
    Identity {
        cluster_id: CLUSTER,
        node_id: id,
        certificate_der: Vec::new(),
        private_key_der: Zeroizing::default(),
        ca_der: Vec::new(),
        trust: quorate_raft::Trust::default(),
    }
}

/// What the other nodes know about this one.
pub fn info(id: u64) -> NodeInfo {
    NodeInfo {
        name: format!("node-{id}"),
        cluster: address_of(id),
        ..NodeInfo::default()
    }
}

/// Signs nothing: simulated nodes have no certificates.
struct NoKey;

impl HeadSigner for NoKey {
    fn sign(&self, _records: u64, _head: &Head) -> Option<HeadSignature> {
        None
    }

    fn signer(&self, _records: u64, _head: &Head, _signature: &HeadSignature) -> Option<NodeId> {
        None
    }
}

/// Reaches nothing: the simulated client has no URL that nodes would call.
struct NoHttp;

#[async_trait::async_trait]
impl PeerHttp for NoHttp {
    async fn send(
        &self,
        _: quorate_app::nodes::ServiceKind,
        _client: &Federation,
        _url: &str,
        _form: Option<String>,
    ) -> Result<Vec<u8>, String> {
        Err("HTTP is not simulated".into())
    }
}

/// Refuses everyone: joining by token needs certificates, so simulated nodes are added directly.
struct NoAdmission(Arc<Published>);

#[async_trait::async_trait]
impl Admission for NoAdmission {
    async fn token_secret(&self, _token_id: u64) -> Option<Zeroizing<[u8; 32]>> {
        None
    }

    async fn admit(
        &self,
        _token_id: u64,
        _csr_der: &[u8],
        _node: &NodeInfo,
        _introduction: &[u8],
        _kind: quorate_raft::NodeKind,
    ) -> Result<Admitted, AdmissionError> {
        Err(AdmissionError::Spent)
    }

    async fn succeed(&self, _damaged: u64, _csr_der: &[u8], _node: &NodeInfo) -> Result<Successor, AdmissionError> {
        Err(AdmissionError::Spent)
    }

    fn takes_place_of(&self, _node_id: u64) -> Option<u64> {
        None
    }

    fn is_witness(&self, _node_id: u64) -> bool {
        false
    }

    fn is_replica(&self, node_id: u64) -> bool {
        self.0.state().is_replica(NodeId(node_id))
    }

    fn is_paced(&self, node_id: u64) -> bool {
        self.0.state().is_paced(NodeId(node_id))
    }

    fn is_removed(&self, node_id: u64) -> bool {
        let state = self.0.state();
        state.cluster().is_some_and(|it| it.removed.contains(&NodeId(node_id)))
    }
}
