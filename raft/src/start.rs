//! Builds and starts the parts of a node, and stops them in order.

use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use openraft::{Config as EngineConfig, SnapshotPolicy};
use quorate_storage::{LogId, Vote};
use tokio::runtime::Handle;
use tokio::sync::Semaphore;
use tokio::time::{Instant, interval, timeout};

use crate::barrier::Rounds;
use crate::digest::Digests;
use crate::disk::{self, Disk};
use crate::errors::StartError;
use crate::fence::Fence;
use crate::history;
use crate::ledger::Ledger;
use crate::node::Identity;
use crate::placement::{self, Placement};
use crate::ports::{Log, Network, Pace, Waiting};
use crate::proposer::Proposer;
use crate::raft::Deps;
use crate::shared::Shared;
use crate::standing::{self, Gate};
use crate::status::{Standing, Tally};
use crate::store::{Driver, LogStore, StateHook, StateStore, leave_snapshot};
use crate::transport::credentials::Credentials;
use crate::transport::network::ClientFactory;
use crate::transport::peers::Peers;
use crate::transport::quic::Quic;
use crate::transport::sockets::Sockets;
use crate::transport::tunnel::{Acceptor, Listener};
use crate::transport::wire::Change;
use crate::transport::{accept, outbound_only, relay, tls};
use crate::types::Engine;
use crate::{Config, Connectivity, NodeInfo, campaign, give_way, limits, membership};

/// Starts on QUIC and threads: opens the ports, builds every part, then answers requests. Runs on the node's own
/// runtime.
///
/// # Errors
/// See [`StartError`].
pub async fn start(
    config: Config,
    connectivity: Connectivity,
    identity: Identity,
    info: NodeInfo,
    deps: Deps,
) -> Result<Arc<Shared>, StartError> {
    let credentials = Credentials::new(&identity)?;
    let open = |listen| tls::endpoint(listen, &identity, &credentials);
    let endpoint = connectivity.listen.map(open).transpose()?;
    let listener = Listener::open(connectivity.tcp_ports());
    let acceptor = Acceptor::new(&credentials)?;
    let mut network = Quic::new(
        credentials,
        Sockets::new(endpoint.clone(), &connectivity),
        identity.clone(),
    )?;
    let dialled = match endpoint {
        Some(_) => None,
        None => Some(network.accept_calls_back()?),
    };
    let network = Arc::new(network);
    let ground = Environment {
        network: network.clone(),
        waiting: Waiting::OnThreads,
    };
    let shared = start_on(ground, config, identity, info, deps).await?;
    network.credentials.tell_time_by(shared.fence.clone());
    if let Some(endpoint) = endpoint {
        tokio::spawn(accept::connections(endpoint, network.clone(), shared.clone()));
        tokio::spawn(accept::tunnels(listener, acceptor, network.clone(), shared.clone()));
    }
    if let Some(dialled) = dialled {
        if standing::is_voter(&shared.membership(), shared.id) {
            stop(&shared).await;
            return Err(StartError::Config(membership::ONLY_REPLICAS_DIAL_OUT.to_owned()));
        }
        tokio::spawn(outbound_only::answer_calls(dialled, network.clone(), shared.clone()));
        tokio::spawn(outbound_only::find_new_voters(network, shared.clone()));
    }
    Ok(shared)
}

/// What differs between a real node and a simulated one.
pub struct Environment {
    pub network: Arc<dyn Network>,
    pub waiting: Waiting,
}

/// Builds every part, starts the engine, then the tasks. Answering requests is up to the caller.
///
/// # Errors
/// See [`StartError`].
pub async fn start_on(
    ground: Environment,
    config: Config,
    identity: Identity,
    info: NodeInfo,
    deps: Deps,
) -> Result<Arc<Shared>, StartError> {
    let Environment { network, waiting } = ground;
    let id = identity.node_id;
    let peers = Arc::new(Peers::new(id, network.clone(), &config));
    let fence = Arc::new(Fence::new(deps.clock, config.clock_tolerance_ms));
    let (ledger, tally) = (Arc::new(Ledger::default()), Arc::new(Tally::default()));
    let gate = Arc::new(Gate::new(deps.log.clone()));

    let digests = Arc::new(Digests::default());
    let state_hook = StateHook {
        every: config.digest_every,
        call: {
            let (digests, runtime) = (digests.clone(), Handle::current());
            Box::new(move |at, frozen| digests.take(id, at, frozen, waiting, &runtime))
        },
    };
    let comparer = history::Comparer {
        history: deps.machine.history(),
        waiting,
    };
    let machine = Driver::new(id, deps.machine, state_hook, waiting);
    let snapshots = Arc::new(deps.snapshots);
    let state_store = StateStore::open(machine.clone(), snapshots.clone(), waiting)
        .await
        .map_err(storage)?;
    refuse_a_gap(&*deps.log, &machine).await?;
    drop_superseded_entries(&*deps.log, &machine).await?;
    let disk = Arc::new(Disk::default());
    let log_store = LogStore::new(deps.log.clone(), waiting, disk.clone(), id);
    let log_gauges = log_store.gauges();

    let factory = ClientFactory {
        peers: peers.clone(),
        ledger: ledger.clone(),
        gate: gate.clone(),
        disk: disk.clone(),
        tally: tally.clone(),
        log: deps.log.clone(),
        log_gauges: log_gauges.clone(),
        routine: machine.routine,
        comparer: comparer.clone(),
        admission: deps.admission.clone(),
    };
    let engine_config = Arc::new(engine_config(&config)?);
    let engine = Engine::new(id, engine_config, factory, log_store, state_store)
        .await
        .map_err(storage)?;
    has_begun(&engine, deps.log.vote()).await;
    let placement = Arc::new(Placement::default());
    let proposer = Proposer::new(
        id,
        engine.clone(),
        peers.clone(),
        fence.clone(),
        gate.clone(),
        placement.clone(),
        tally.clone(),
    );
    let shared = Arc::new(Shared {
        id,
        identity,
        info,
        rank: config.rank.into(),
        config,
        engine,
        network,
        waiting,
        peers,
        callers: Default::default(),
        barriers: Rounds::new(Handle::current()),
        leases: Default::default(),
        learned: Default::default(),
        awaited: Default::default(),
        elections: Default::default(),
        pauses: Default::default(),
        placement,
        partial: Default::default(),
        ledger,
        gate,
        fence,
        disk,
        digests,
        tally,
        proposer: Arc::new(proposer),
        standing_back: Arc::default(),
        handing_over: Default::default(),
        changing: Default::default(),
        voting: Default::default(),
        machine,
        comparer,
        log: deps.log,
        log_gauges,
        last_proposed: Default::default(),
        restart_reason: Default::default(),
        snapshots,
        admission: deps.admission,
        introduction: deps.introduction,
        service: deps.service,
        joiners: Semaphore::new(limits::MAX_JOINERS),
    });
    spawn_tasks(&shared);
    let (disk, engine) = (shared.disk.clone(), shared.engine.clone());
    tokio::spawn(disk::watch(disk, deps.space, shared.log.clone(), waiting, engine));
    Ok(shared)
}

/// Refuses a log that was purged beyond the last entry that the machine has applied. It cannot be replayed: the
/// snapshot that should bridge the gap is missing or damaged. Nothing here can repair that, so nothing is touched.
async fn refuse_a_gap(log: &dyn Log, machine: &Driver) -> Result<(), StartError> {
    let (applied, _) = machine.applied().await.map_err(storage)?;
    let (applied, purged) = (applied.map(|at| at.index), log.purged().map(|at| at.index));
    if applied < purged {
        return Err(StartError::Gap {
            begins_after: purged.unwrap_or(0),
            ends_at: applied,
        });
    }
    Ok(())
}

/// Drops entries that a later leader has replaced. They remain if the node stopped just after it had received a
/// snapshot, and the engine would take them for damage.
async fn drop_superseded_entries(log: &dyn Log, machine: &Driver) -> Result<(), StartError> {
    let (applied, _) = machine.applied().await.map_err(storage)?;
    let is_foreign = |applied: &LogId| history::entry_at(log, applied.index).is_none_or(|(own, _)| own != *applied);
    applied
        .filter(is_foreign)
        .map_or(Ok(()), |applied| log.purge_upto(applied).map_err(storage))
}

/// Waits until the engine's metrics describe this node: before its first round they show term 0 and no members,
/// whatever the log holds.
async fn has_begun(engine: &Engine, vote: Option<Vote>) {
    let term = vote.map_or(0, |vote| vote.term);
    // An error means that the engine has stopped, which its status shows.
    let _ = engine
        .metrics()
        .wait_until(|metrics| metrics.current_term >= term)
        .await;
}

fn storage(error: impl std::fmt::Display) -> StartError {
    StartError::Storage(error.to_string())
}

fn engine_config(config: &Config) -> Result<EngineConfig, StartError> {
    let engine = EngineConfig {
        cluster_name: "quorate".into(),
        heartbeat_interval: config.heartbeat_ms,
        // A follower that has just acknowledged entries needs no heartbeat.
        heartbeat_min_interval: Some(config.heartbeat_ms / 2),
        election_timeout_min: limits::ENGINE_LEASE_MS / 2,
        election_timeout_max: limits::ENGINE_LEASE_MS,
        // A follower that has lost entries gets them again. `standing` keeps that safe.
        allow_log_reversion: Some(true),
        // Triggered by bytes, in `snapshot_when_grown`.
        snapshot_policy: SnapshotPolicy::Never,
        max_in_snapshot_log_to_keep: config.keep_entries,
        purge_batch_size: limits::PURGE_BATCH_ENTRIES,
        // A peer gets a snapshot only when the entries it needs are gone.
        replication_lag_threshold: u64::MAX,
        // `campaign` starts the elections, also that of a leader that has restarted.
        enable_elect: false,
        enable_leader_restore: Some(false),
        ..EngineConfig::default()
    };
    engine.validate().map_err(|e| StartError::Config(e.to_string()))
}

fn spawn_tasks(shared: &Arc<Shared>) {
    tokio::spawn(shared.proposer.clone().run());
    tokio::spawn(follow_the_leader(shared.clone()));
    tokio::spawn(snapshot_when_grown(shared.clone()));
    tokio::spawn(announce(shared.clone()));
    tokio::spawn(placement::watch(shared.clone()));
    tokio::spawn(give_way::run(shared.clone()));
    tokio::spawn(disk::check_when_slow(shared.clone()));
    tokio::spawn(campaign::run(shared.clone()));
    tokio::spawn(crate::reconcile::run(shared.clone()));
    tokio::spawn(crate::leases::holder::renew(shared.clone()));
    tokio::spawn(compare_states(shared.clone()));
    tokio::spawn(relay::look_for_relays(shared.peers.clone()));
    tokio::spawn(standing::watch(shared.clone()));
    tokio::spawn(crate::learned::tell(shared.clone()));
    tokio::spawn(standing::ask_acknowledged(shared.clone()));
}

/// Keeps the proposer informed of who leads.
async fn follow_the_leader(shared: Arc<Shared>) {
    let mut metrics = shared.engine.server_metrics();
    let look = Duration::from_millis(limits::STANDING_CHECK_MS);
    loop {
        drop(metrics.borrow_and_update());
        let term = shared.metrics(|metrics| metrics.current_term);
        shared.proposer.follow(shared.leader(), term);
        // Nothing notifies us when a leader falls silent, hence the timeout.
        if let Ok(Err(_)) = timeout(look, metrics.changed()).await {
            return;
        }
    }
}

/// Compares this node's state with the others', and stops consensus here if this state is the one that differs.
async fn compare_states(shared: Arc<Shared>) {
    let mut ticks = interval(Duration::from_millis(limits::DIGEST_CHECK_MS));
    let committed_at_start = shared.committed();
    loop {
        ticks.tick().await;
        // A damaged node is replaced, but one that a reverted majority contradicts must keep its data. Only a new commit
        // shows that this node shares the leader's history.
        if shared.committed() == committed_at_start || shared.gate.standing() == Standing::InConflict {
            continue;
        }
        for (peer, seen) in shared.peers.seen() {
            if let Some(digest) = seen.digest {
                shared.digests.note(peer, digest);
            }
        }
        let voters: Vec<u64> = shared.membership().voter_ids().collect();
        shared.digests.compare(shared.id, &voters);
        if let Some(why) = shared.digests.diverged() {
            tracing::error!(why, "this node's state diverged; it stops taking part in consensus");
            shared.proposer.hold(true);
            let _ = shared.engine.shutdown().await;
            return;
        }
    }
}

/// Builds a snapshot each time the log has grown by the configured number of bytes.
async fn snapshot_when_grown(shared: Arc<Shared>) {
    let mut ticks = interval(Duration::from_millis(limits::SNAPSHOT_CHECK_MS));
    loop {
        ticks.tick().await;
        shared.partial.discard_up_to(shared.committed()).await;
        let grown = &shared.log_gauges.grown_bytes;
        if grown.load(Ordering::Relaxed) >= shared.config.snapshot_log_bytes {
            grown.store(0, Ordering::Relaxed);
            let previous = shared.metrics(|metrics| metrics.snapshot.map_or(0, |at| at.index));
            let overdue = previous.saturating_sub(shared.config.keep_entries);
            shared.log_gauges.purge_overdue.store(overdue, Ordering::Relaxed);
            if shared.engine.trigger().snapshot().await.is_err() {
                return;
            }
        }
    }
}

/// Updates this node's entry in the membership if it was restarted with other addresses.
async fn announce(shared: Arc<Shared>) {
    let mut ticks = interval(Duration::from_millis(limits::ANNOUNCE_CHECK_MS));
    loop {
        ticks.tick().await;
        let outdated = shared
            .nodes()
            .get(&shared.id)
            .is_some_and(|known| *known != shared.info);
        // A node that has moved hears no leader, which still calls its old address. Its own probes find one.
        let is_named = || shared.peers.seen().values().any(|seen| seen.leader.is_some());
        if outdated && (shared.leader().is_some() || is_named()) {
            let change = Change::AddLearner(shared.id, shared.info.clone());
            // The leader first tries to connect to the old address.
            let patience = Pace::Slow.connect_timeout() + Duration::from_millis(limits::CHANGE_PATIENCE_MS);
            let deadline = Instant::now() + patience;
            if let Err(error) = membership::change(&shared, change, deadline).await {
                tracing::warn!(%error, "could not announce this node's new addresses; retrying");
            }
        }
    }
}

/// Stops everything in order.
pub async fn stop(shared: &Arc<Shared>) {
    shared.proposer.hold(true);
    let _ = shared.engine.shutdown().await;
    shared.proposer.stop();
    let keep = shared.config.keep_entries / limits::STOP_SNAPSHOT_SHARE;
    if let Err(error) = leave_snapshot(&shared.machine, &shared.snapshots, shared.waiting, keep).await {
        tracing::warn!(%error, "could not write a snapshot while stopping; the next start replays the log");
    }
    shared.machine.close().await;
    let log = shared.log.clone();
    if let Err(error) = shared.waiting.run(move || log.close()).await {
        tracing::error!(%error, "could not close the log in order");
    }
    shared.peers.clear();
    shared.network.close().await;
}
