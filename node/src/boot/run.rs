//! `quorate run`: starts every part of a node in the order of their dependencies, and stops them in reverse.

use std::future::Future;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use quorate_app::keys::Keys;
use quorate_app::nodes::{Job, Nodes};
use quorate_app::{
    AdminError, Administrator, AuditKeeper, AuditReader, Authenticator, ClientSecrets, Clock as _, Drain, HashQueue,
    IssuedJoinToken, LevelKeeper, PendingKeeper, Phones, Replica, Sessions, TimeKeeper, Turns, WatchedDirectories,
    limits,
};
use quorate_console::{Console, setup::Machine};
use quorate_core::NodeId;
use quorate_net::{AppLogins, RadiusServer, RecentDrops};
use quorate_raft::join::Token;
use quorate_replica::ArchiveCare;
use quorate_seal::KeyRing;
use quorate_statistics::Statistics;
use quorate_storage::DataDir;
use quorate_web::{Deps, Web};
use tokio::sync::watch;
use tokio::task::{AbortHandle, JoinSet};
use tokio::time::{sleep, timeout};
use zeroize::Zeroizing;

use super::backups::{self, Schedule, Source};
use super::directories::LdapDirectories;
use super::gateways::Gateways;
use super::host::{Process, Restart};
use super::https::{self, Http};
use super::life::{self, Reloadable, Remote, drain};
use super::member_metrics;
use super::membership::{complete_removals, complete_replacements, keep_peers, take_part};
use super::metrics::Metrics;
use super::outside::{ExternalGauges, ExternalServices};
use super::replacement::{ReplacementResult, replace};
use super::stack::Stack;
use super::statistics::{self, StatisticsGauges};
use super::synchronising::{SyncFailures, synchronise};
use super::syslog::{self, Reporting};
use super::system::{SystemClock, SystemEntropy};
use super::turnstile::LogTurnstile;
use super::{BootError, alerting, identity, key_store, node_info, setup};
use crate::config::Config;

/// How often consensus is checked. It stops by itself when a disk fails, and the process must not continue without it.
const HEALTH_INTERVAL: Duration = Duration::from_millis(500);

/// Pause between requests for a damaged node's successor: the cluster may not have noticed yet that the node is gone,
/// may be without a quorum, or may have replaced another node recently.
const ASK_AGAIN: Duration = Duration::from_secs(5);

/// Passed to the caller once this node serves requests.
#[derive(Debug)]
pub struct Ready {
    pub node_id: u64,
    pub radius: Vec<SocketAddr>,
    pub https: Vec<SocketAddr>,
    pub cluster: SocketAddr,
}

/// Runs a node until `stop` completes, then stops it cleanly.
///
/// # Errors
/// See [`BootError`]. It is also an error if consensus stops by itself, as after a disk failure.
pub async fn run(
    config: Config,
    restart: Restart,
    remote: &Remote,
    stop: impl Future<Output = ()> + Send,
    ready: impl FnOnce(Ready) + Send,
) -> Result<(), BootError> {
    let mut stop = pin!(stop);
    let mut node = tokio::select! {
        () = &mut stop => return Ok(()),
        started = start_or_replace(&config, &restart) => started?,
    };
    ready(node.ready());
    let parts = Reloadable {
        reporting: &mut node.reporting,
        alerting: &node.alerting,
    };
    let ended = tokio::select! {
        never = remote.obey(&node.stack.raft, parts) => match never {},
        () = &mut stop => Ok(()),
        why = consensus_ended(&node.stack) => Err(record_divergence(&node.stack, why)),
    };
    ended.and(node.stop().await)
}

/// Starts the node. A damaged node is replaced first, as soon as the cluster permits it. Until then its files are read
/// again on every attempt: a read error may be temporary.
async fn start_or_replace(config: &Config, restart: &Restart) -> Result<Node, BootError> {
    let mut told = None;
    loop {
        let damage = match Node::start(config, restart).await {
            Err(BootError::Quarantine { damage, .. }) if config.cluster.replace_damaged => damage,
            started => return started,
        };
        match replace(config).await? {
            ReplacementResult::Replaced => {}
            ReplacementResult::NotNow(why) => {
                let news = Some((damage, why));
                if let Some((damage, why)) = news.as_ref().filter(|_| news != told) {
                    tracing::error!(
                        damage,
                        why,
                        "this node is damaged and does not take part in the cluster; \
                         it cannot be replaced yet; retrying"
                    );
                }
                told = news;
                sleep(ASK_AGAIN).await;
            }
        }
    }
}

/// Records on disk that this node's state has diverged from the cluster's: a restart does not fix that, so the next
/// start must know.
fn record_divergence(stack: &Stack, why: String) -> BootError {
    if stack.raft.status().diverged
        && let Err(error) = stack.data_dir.mark_diverged(&why)
    {
        return error.into();
    }
    match stack.raft.status().removed {
        true => BootError::Refused(why),
        false => BootError::Stopped(why),
    }
}

/// A running node.
struct Node {
    stack: Stack,
    radius: RadiusServer,
    http: Http,
    http_stop: watch::Sender<bool>,
    background: JoinSet<()>,
    reporting: Reporting,
    alerting: alerting::Alerting,
    drain: drain::Steps,
}

impl Node {
    async fn start(config: &Config, restart: &Restart) -> Result<Node, BootError> {
        let data_dir = DataDir::open(&config.node.data_dir)?;
        let node = NodeId(data_dir.identity().node_id);
        let (keys, store) = key_store::Store::open(&config.key, data_dir.root())?;
        let keys = Arc::new(keys);
        let metrics = Arc::new(Metrics::new().map_err(|error| BootError::State(error.to_string()))?);
        let info = node_info(config)?;
        let join_address = info.cluster.clone();
        let stack = Stack::start(
            config,
            data_dir,
            config.cluster.listen,
            info,
            &keys,
            metrics.observers(),
        )?;
        let parts = UseCases::new(config, &stack, keys.clone(), store, node, join_address)?;
        check_same_cluster(&stack, &parts)?;
        stack.admissions.serve_with(parts.administrator.clone());
        stack.answers.judge_with(parts.authenticator.clone());

        let mut background = JoinSet::new();
        stack.certificates.keep(&stack.answers, &mut background).await;
        let tls = https::tls(config, &stack, &parts.administrator, &mut background)?;
        let authenticator = parts.authenticator.clone();
        background.spawn(async move { authenticator.summarize_rejects().await });
        background.spawn(take_part(
            stack.raft.clone(),
            stack.peers.clone(),
            stack.data_dir.clone(),
            config.cluster.spare.then(|| stack.published.clone()),
        ));
        background.spawn(keep_peers(stack.raft.clone(), stack.data_dir.clone()));
        let administrator = parts.administrator.clone();
        background.spawn(complete_replacements(stack.raft.clone(), administrator.clone()));
        let synchronising = synchronise(stack.raft.clone(), administrator, parts.sync_failures.clone());
        let mut jobs = vec![(Job::Synchronisation, background.spawn(synchronising))];
        background.spawn(complete_removals(stack.raft.clone(), stack.published.clone()));
        let care = ArchiveCare::new(
            stack.archive.clone(),
            stack.published.clone(),
            Arc::new(stack.raft.clone()),
        );
        jobs.push((Job::Archive, background.spawn(async move { care.run().await })));
        let keeper = AuditKeeper::new(
            parts.replica.clone(),
            stack.certificates.clone(),
            Arc::new(SystemClock),
            node,
        );
        jobs.push((Job::Signing, background.spawn(async move { keeper.run().await })));
        let pending = PendingKeeper::new(parts.replica.clone(), Arc::new(SystemClock), node);
        jobs.push((Job::Undo, background.spawn(async move { pending.run().await })));
        let time = TimeKeeper::new(
            parts.replica.clone(),
            reader(&parts, &stack),
            Arc::new(SystemClock),
            node,
            limits::TIME_PATIENCE,
        );
        background.spawn(async move { time.run().await });
        if config.cluster.replace_dead_after_s > 0 {
            let patience = Duration::from_secs(config.cluster.replace_dead_after_s);
            background.spawn(quorate_app::spares::replace_dead_nodes(parts.replica.clone(), patience));
        }
        key_store::register(&metrics.registry, &parts.keys).map_err(|error| BootError::State(error.to_string()))?;
        background.spawn(key_store::keep(
            config,
            &stack.raft,
            parts.keys.clone(),
            parts.administrator.clone(),
        ));
        if config.cluster.finalize_after_hours > 0 {
            let patience = Duration::from_secs(u64::from(config.cluster.finalize_after_hours) * 3_600);
            let levels = LevelKeeper::new(parts.replica.clone(), node, patience);
            background.spawn(async move { levels.run().await });
        }
        if let Some(schedule) = &parts.schedule {
            let (schedule, administrator) = (schedule.clone(), parts.administrator.clone());
            let backups = async move {
                key_store::unsealed(&administrator).await;
                schedule.run().await;
            };
            jobs.push((Job::Backups, background.spawn(backups)));
        }
        let follower = statistics::follower(
            &parts.statistics,
            &parts.replica,
            reader(&parts, &stack),
            &stack.data_dir,
        );
        jobs.push((Job::Statistics, background.spawn(follower.run())));
        if let Some(file) = &config.portals.geo_file {
            background.spawn(super::geo_file::follow(file.clone(), parts.administrator.clone()));
        }
        let reporting = report(config, &parts, &stack, &metrics)?;
        let nodes = nodes(config, &parts, &stack, &reporting, jobs, restart.clone());
        stack.answers.report_with(nodes.clone());
        let alerting = alert(config, &parts, &stack, &reporting, &mut background)?;
        let drain = drain::Steps::new(config, parts.drain.clone(), &metrics.registry)?;
        background.spawn(drain.clone().follow(stack.raft.clone()));
        let (http_stop, stopping) = watch::channel(false);
        let setup = setup::resume(config, &stack, keys, &mut background);
        let web = web(config, &parts, &stack, &metrics, &reporting, nodes.clone())?;
        let console = Arc::new(console(&parts, &stack, &web, nodes, setup));
        let web = web.with_pages(console.router()).with_portals(console.portal_router());
        let http = Http::start(config, web, tls, &stopping).await?;
        let radius = serve_radius(config, &parts, &metrics).await?;
        Ok(Node {
            stack,
            radius,
            http,
            http_stop,
            background,
            reporting,
            alerting,
            drain,
        })
    }

    fn ready(&self) -> Ready {
        Ready {
            node_id: self.stack.raft.status().id,
            radius: self.radius.addresses().to_vec(),
            https: self.http.addresses.clone(),
            cluster: self.stack.raft.local_addr(),
        }
    }

    /// Drains, then closes everything. What is left undone at the deadline is no worse than after a crash.
    async fn stop(self) -> Result<(), BootError> {
        let _standing_back = self.drain.before_stop(&self.stack.raft).await;
        timeout(life::limits::STOP, self.close())
            .await
            .map_err(|_| BootError::StopTimedOut)
    }

    /// Order matters: accept no new logins, finish and report the current ones, close the data directory. If consensus
    /// has failed, there are no results to wait for.
    async fn close(mut self) {
        let status = self.stack.raft.status();
        if status.fatal.is_some() {
            drop(self.radius);
            self.http.tasks.shutdown().await;
        } else {
            self.radius.stop().await;
            self.http_stop.send_replace(true);
            while self.http.tasks.join_next().await.is_some() {}
        }
        self.background.shutdown().await;
        self.reporting.stop().await;
        self.stack.stop().await;
    }
}

/// The use cases, connected to this node's ports.
struct UseCases {
    node: NodeId,
    replica: Arc<dyn Replica>,
    hashes: Arc<HashQueue>,
    administrator: Arc<Administrator>,
    phones: Arc<Phones>,
    keys: Arc<Keys>,
    authenticator: Arc<Authenticator>,
    sessions: Arc<Sessions>,
    secrets: Arc<ClientSecrets>,
    gateways: Arc<Gateways>,
    join_address: String,
    statistics: Arc<Statistics>,
    backups: Arc<Source>,
    /// The scheduled backups of this node, if configured.
    schedule: Option<Arc<Schedule>>,
    drain: Arc<Drain>,
    sync_failures: SyncFailures,
    alerts: alerting::Board,
    drops: Arc<RecentDrops>,
}

impl UseCases {
    fn new(
        config: &Config,
        stack: &Stack,
        keys: Arc<KeyRing>,
        store: key_store::Store,
        node: NodeId,
        join_address: String,
    ) -> Result<UseCases, BootError> {
        let replica: Arc<dyn Replica> = stack.replica.clone();
        let hashes = Arc::new(HashQueue::with_threads(config.limits.hash_threads as usize)?);
        let turns = Turns::new(replica.clone(), Arc::new(SystemEntropy), node);
        let push = super::web_push::PushServices::new(&config.web_push, Arc::new(SystemClock));
        let gateways = Arc::new(Gateways::new(keys.clone(), Arc::new(LogTurnstile(turns)), push));
        let deps = quorate_app::Deps {
            replica: replica.clone(),
            keys: keys.clone(),
            hashes: hashes.clone(),
            clock: Arc::new(SystemClock),
            entropy: Arc::new(SystemEntropy),
            notifier: gateways.clone(),
            directories: Arc::new(WatchedDirectories::new(Arc::new(LdapDirectories::new(keys.clone())))),
            node,
        };
        let administrator = Arc::new(Administrator::new(deps.clone()));
        let authenticator = Arc::new(Authenticator::new(deps.clone()));
        let backups = Source::new(stack.published.clone(), keys.clone());
        let settings = config
            .backup
            .clone()
            .filter(|_| !super::is_witness(stack.data_dir.root()));
        let schedule = settings.map(|settings| {
            let (backups, administrator) = (backups.clone(), administrator.clone());
            Schedule::new(settings, config, backups, administrator, replica.clone())
        });
        Ok(UseCases {
            node,
            replica,
            hashes,
            keys: quorate_replica::connect_keys(&deps, Arc::new(store), &stack.raft, &stack.answers),
            phones: Arc::new(Phones::new(&deps)),
            administrator,
            sessions: Arc::new(Sessions::new(&deps, authenticator.clone())),
            authenticator,
            secrets: Arc::new(ClientSecrets::new(keys)),
            gateways,
            join_address,
            statistics: Statistics::new(stack.replica.clone()),
            backups,
            schedule,
            drain: Arc::default(),
            sync_failures: Arc::default(),
            alerts: Arc::default(),
            drops: Arc::default(),
        })
    }
}

/// Waits until consensus has stopped, and returns the reason.
async fn consensus_ended(stack: &Stack) -> String {
    loop {
        if let Some(why) = stack.raft.status().fatal {
            return why;
        }
        sleep(HEALTH_INTERVAL).await;
    }
}

/// Sends the audit to the configured syslog servers.
fn report(config: &Config, parts: &UseCases, stack: &Stack, metrics: &Metrics) -> Result<Reporting, BootError> {
    let deps = syslog::Deps {
        reader: reader(parts, stack),
        replica: parts.replica.clone(),
        node: parts.node,
        name: config.node.name.clone(),
    };
    Reporting::start(&config.syslog, deps, stack.data_dir.root(), &metrics.registry)
}

/// Starts alerting by the configured rules.
fn alert(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    reporting: &Reporting,
    background: &mut JoinSet<()>,
) -> Result<alerting::Alerting, BootError> {
    let mut certificates = identity::certificate_files(stack.data_dir.root()).to_vec();
    certificates.extend(https::certificate_file(config).map(|file| ("HTTPS", file)));
    let (settings, administrator) = (config.clone(), parts.administrator.clone());
    let of_portals = move || https::portal_files(&settings, &administrator);
    let deps = alerting::Deps {
        reader: reader(parts, stack),
        replica: parts.replica.clone(),
        raft: stack.raft.clone(),
        certificates: alerting::Certificates::new(certificates).with_portals(of_portals),
        outside: ExternalServices::new(parts.administrator.clone()),
        gateways: parts.gateways.clone(),
        backups: parts.schedule.clone(),
        syslog: reporting.servers(),
        board: parts.alerts.clone(),
    };
    alerting::start(config, deps, &syslog::dice(), background)
}

/// Connects this node's report to its parts, and to the other members.
fn nodes(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    reporting: &Reporting,
    jobs: Vec<(Job, AbortHandle)>,
    restart: Restart,
) -> Arc<Nodes> {
    let process = Process {
        started_ms: SystemClock.now_ms(),
        restart,
        replica: parts.replica.clone(),
        logins: logins(parts),
        audit: reader(parts, stack),
        statistics: parts.statistics.clone(),
        certificates: member_metrics::certificates(config, stack),
        backups: parts.schedule.clone(),
        jobs,
        sync_failures: parts.sync_failures.clone(),
        alerts: parts.alerts.clone(),
        syslog: reporting.servers(),
        outside: ExternalServices::new(parts.administrator.clone()),
        drain: parts.drain.clone(),
        drops: parts.drops.clone(),
    };
    Arc::new(Nodes {
        replica: parts.replica.clone(),
        audit: reader(parts, stack),
        peers: stack.replica.clone(),
        host: Arc::new(process),
        drain: parts.drain.clone(),
    })
}

fn logins(parts: &UseCases) -> AppLogins {
    let (authenticator, secrets) = (parts.authenticator.clone(), parts.secrets.clone());
    AppLogins::new(authenticator, secrets, parts.replica.clone(), Arc::new(SystemClock))
}

fn reader(parts: &UseCases, stack: &Stack) -> AuditReader {
    AuditReader::new(
        parts.replica.clone(),
        stack.archive.clone(),
        stack.certificates.clone(),
        parts.node,
    )
}

fn web(
    config: &Config,
    parts: &UseCases,
    stack: &Stack,
    metrics: &Arc<Metrics>,
    reporting: &Reporting,
    nodes: Arc<Nodes>,
) -> Result<Web, BootError> {
    member_metrics::register(&metrics.registry, config, stack)?;
    let outside = ExternalServices::new(parts.administrator.clone());
    let outside =
        ExternalGauges::register(&metrics.registry, outside).map_err(|error| BootError::State(error.to_string()))?;
    let statistics = StatisticsGauges::register(&metrics.registry, parts.statistics.clone())
        .map_err(|error| BootError::State(error.to_string()))?;
    let of_schedule = |schedule: &Arc<Schedule>| backups::Gauges::register(&metrics.registry, schedule.clone());
    let backups = parts.schedule.as_ref().map(of_schedule).transpose();
    let backups = backups.map_err(|error| BootError::State(error.to_string()))?;
    let refresh = {
        let (metrics, raft, syslog) = (metrics.clone(), stack.raft.clone(), reporting.gauges());
        let (published, archive, hashes) = (stack.published.clone(), stack.archive.clone(), parts.hashes.clone());
        move || {
            metrics.refresh(&raft.status(), &published.state(), &archive, &hashes.figures());
            syslog.refresh();
            outside.refresh();
            statistics.refresh();
            backups.iter().for_each(backups::Gauges::refresh);
        }
    };
    let (source, schedule) = (parts.backups.clone(), parts.schedule.clone());
    let deps = Deps {
        administrator: parts.administrator.clone(),
        authenticator: parts.authenticator.clone(),
        keys: parts.keys.clone(),
        phones: parts.phones.clone(),
        nodes,
        replica: parts.replica.clone(),
        archive: stack.archive.clone(),
        signer: stack.certificates.clone(),
        statistics: parts.statistics.clone(),
        clock: Arc::new(SystemClock),
        node: parts.node,
        registry: metrics.registry.clone(),
        refresh: Box::new(refresh),
        extra_checks: Vec::new(),
        scrape_from: config.metrics.networks.clone(),
        join_address: parts.join_address.clone(),
        write_join_token: Box::new(join_token_text),
        certifier: stack.certificates.clone(),
        write_backup: Box::new(move |to| source.write(to)),
        backup_status: Box::new(move || schedule.as_ref().map(|schedule| schedule.status())),
    };
    Web::new(deps).map_err(|error| BootError::State(error.to_string()))
}

fn console(parts: &UseCases, stack: &Stack, web: &Web, nodes: Arc<Nodes>, setup: Option<Arc<dyn Machine>>) -> Console {
    Console {
        api: web.inside(),
        nodes,
        presets: super::presets::all(),
        recaptcha: Box::new(super::recaptcha::SiteVerify::new()),
        setup,
        imports: super::imports::connect(stack),
        administrator: parts.administrator.clone(),
        sessions: parts.sessions.clone(),
        audit: reader(parts, stack),
        statistics: parts.statistics.clone(),
        clock: Arc::new(SystemClock),
        node: parts.node,
    }
}

/// Writes a join token in the format that consensus reads.
fn join_token_text(issued: &IssuedJoinToken, witness: bool) -> Zeroizing<String> {
    let token = Token {
        id: issued.id.0,
        secret: issued.secret.clone(),
        ca_fingerprint: issued.ca_fingerprint,
        expires_ms: issued.expires_ms,
        witness: false,
    };
    let token = if witness { token.for_witness() } else { token };
    token.to_text()
}

/// Refuses a key or a data directory of another cluster, with which this node could judge no login. Checks only the
/// state recovered so far; a node that was killed reads its state from the log later.
///
/// # Errors
/// [`BootError::Refused`], with the remedy.
fn check_same_cluster(stack: &Stack, parts: &UseCases) -> Result<(), BootError> {
    let root = stack.data_dir.root().display();
    let state = stack.published.state();
    let Some(cluster) = state.cluster() else { return Ok(()) };
    if cluster.id != stack.data_dir.identity().cluster_id {
        return Err(BootError::Refused(format!(
            "the state in {root} belongs to another cluster than the node's identity there. \
             Restore this node's own files, or join again with an empty data directory"
        )));
    }
    if let Some(why) = parts.keys.hindrance() {
        return parts.keys.is_keyless().then_some(()).ok_or(BootError::Refused(why));
    }
    match parts.administrator.ca_key() {
        Err(AdminError::Seal(_)) => Err(BootError::Refused(format!(
            "the application key cannot decrypt the secrets in {root}: the key or the directory belongs to another \
             cluster. Restore the right one; [key] in the configuration says where the key comes from"
        ))),
        _ => Ok(()),
    }
}

async fn serve_radius(config: &Config, parts: &UseCases, metrics: &Metrics) -> Result<RadiusServer, BootError> {
    let counts =
        quorate_net::Metrics::register(&metrics.registry).map_err(|error| BootError::State(error.to_string()))?;
    let radius = quorate_net::Config {
        receive_buffer_bytes: config.radius.receive_buffer_bytes as usize,
        proxies: config.radius.proxies.clone(),
        in_flight_max: config.limits.pending_requests as usize,
        drain: parts.drain.clone(),
        drops: parts.drops.clone(),
        ..quorate_net::Config::listening_on(config.radius.listen.clone())
    };
    Ok(RadiusServer::start(radius, logins(parts), counts).await?)
}
