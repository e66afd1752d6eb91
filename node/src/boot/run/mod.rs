//! `quorate run`: starts every part of a node in the order of their dependencies, and stops them in reverse.

mod data_dir;
mod destinations;
mod eap;
mod jobs;
mod ldap;
mod use_cases;
mod wiring;

use std::future::Future;
use std::net::SocketAddr;
use std::pin::pin;
use std::sync::Arc;
use std::time::Duration;

use quorate_app::isolation::Isolator;
use quorate_app::jobs::{Background, Job};
use quorate_app::{AdminError, Authenticator};
use quorate_member::{SystemClock, drain, former, key_store};
use quorate_monitoring::alerting::Alerting;
use quorate_monitoring::metrics::Metrics;
use quorate_monitoring::report::Restart;
use quorate_monitoring::resilience;
use quorate_monitoring::syslog::Reporting;
use quorate_net::RadiusServer;
use tokio::sync::watch;
use tokio::task::{self, JoinSet};
use tokio::time::{sleep, timeout};

use self::use_cases::UseCases;
use self::wiring::{alert, console, nodes, process, report, serve_radius, tls, web};
use crate::boot::chores::Chores;
use crate::boot::life::{self, Reloadable, Remote};
use crate::boot::listeners::Http;
use crate::boot::replacement::{ReplacementResult, replace};
use crate::boot::stack::Stack;
use crate::boot::{BootError, node_info, panics, setup};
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
    /// None for a replica that only dials out.
    pub cluster: Option<SocketAddr>,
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
    quorate_statistics::allocate_unused_tables();
    let mut stop = pin!(stop);
    let mut node = tokio::select! {
        () = &mut stop => return Ok(()),
        started = start_or_replace(&config, &restart) => started?,
    };
    ready(node.ready());
    let parts = Reloadable {
        settings: &node.stack.settings,
        reporting: &mut node.reporting,
        alerting: &node.alerting,
    };
    let ended = tokio::select! {
        never = remote.obey(&node.stack.raft, parts) => match never {},
        () = &mut stop => Ok(()),
        why = consensus_ended(&node.stack) => Err(record_divergence(&node.stack, why)),
        why = panics::first_in(&mut node.background, Some(node.statistics)) => Err(BootError::Panicked(why)),
        why = panics::first_in(&mut node.http.tasks, None) => Err(BootError::Panicked(why)),
    };
    if node.stack.raft.status().removed {
        node.isolator.note_removal().await;
    }
    let ended = match node.isolator.isolation_status() {
        Some(_) => ended.map_err(super::journal::with_warning),
        None => ended,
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
            Err(error @ BootError::Quarantine { .. }) if has_journal(config) => {
                return Err(super::journal::with_warning(error));
            }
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

fn has_journal(config: &Config) -> bool {
    let data_dir = quorate_storage::DataDir::open(&config.node.data_dir);
    data_dir.is_ok_and(|data_dir| super::journal::exists(&data_dir).unwrap_or(false))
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
    authenticator: Arc<Authenticator>,
    isolator: Arc<Isolator>,
    radius: RadiusServer,
    ldap: quorate_ldap_front::Server,
    http: Http,
    http_stop: watch::Sender<bool>,
    background: JoinSet<()>,
    /// The only background job that the node can do without.
    statistics: task::Id,
    _chores: [Chores; 2],
    reporting: Reporting,
    alerting: Alerting,
    drain: drain::Steps,
}

impl Node {
    async fn start(config: &Config, restart: &Restart) -> Result<Node, BootError> {
        let data_dir = data_dir::open(&config.node.data_dir).await?;
        let (keys, store) = key_store::Store::open(&config.key, data_dir.root())?;
        let keys = Arc::new(keys);
        let metrics = Metrics::new()?;
        let info = node_info(config)?;
        let join_address = info.cluster.clone();
        if let Some(setting) = config.rival_for_cluster_port() {
            tracing::warn!("{setting} has the cluster port, so other nodes cannot fall back to TCP there");
        }
        let (connectivity, clock) = (config.connectivity(), Arc::new(SystemClock));
        let stack = Stack::start(config, data_dir, connectivity, info, &keys, metrics.observers(), clock)?;
        let (chores, staff) = (Chores::start()?, Chores::for_staff()?);
        let parts = UseCases::new(
            config,
            &stack,
            keys.clone(),
            store,
            join_address,
            chores.handle(),
            &metrics,
        )?;
        check_same_cluster(&stack, &parts)?;
        stack.admissions.serve_with(parts.administrator.clone());
        stack.answers.judge_with(parts.authenticator.clone());
        stack.answers.help_with(parts.detours.clone());

        let mut background = Background::default();
        stack.certificates.keep(&stack.answers, &mut background).await;
        let tls = tls(&parts, &stack, &mut background)?;
        key_store::register(&metrics.registry, &parts.keys)?;
        let statistics = jobs::start(
            config,
            &parts,
            &stack,
            (chores.handle(), staff.handle()),
            &mut background,
        );
        panics::register(&metrics.registry)?;
        super::log_queue::register(&metrics.registry)?;
        former::register(&metrics.registry, stack.former.clone())?;
        let reporting = report(config, &parts, &stack)?;
        let process = process(&tls, &parts, &stack, &reporting, restart.clone());
        metrics.collect_from(process.clone(), stack.raft.clone(), parts.hashes.clone())?;
        let nodes = nodes(&parts, &stack, process.clone());
        stack.answers.report_with(nodes.clone());
        let alerting = alert(config, &parts, &stack, process, &mut background)?;
        let drain_wait = Duration::from_secs(config.node.drain_wait_s);
        let drain = drain::Steps::new(parts.drain.clone(), drain_wait, &metrics.registry)?;
        background.spawn(Job::Membership, drain.clone().follow(stack.raft.clone()));
        background.spawn(Job::Membership, drain::stand_in_when_needed(nodes.clone()));
        background.spawn(Job::Monitoring, resilience::watch(nodes.clone(), &metrics.registry)?);
        if let Some(store) = parts.address_store.clone() {
            background.spawn(Job::AddressData, nodes.clone().keep_address_data(store));
        }
        let (http_stop, stopping) = watch::channel(false);
        let ldap = ldap::serve(config, &parts, keys.clone(), &tls, &metrics).await?;
        let setup = setup::resume(config, &stack, keys, &mut background);
        let pool = quorate_web::StaffPool::new(staff.handle().clone());
        let web = web(config, &parts, &stack, &metrics, nodes.clone(), pool.clone())?;
        let console = Arc::new(console(&parts, &stack, &web, &tls, nodes, setup, pool));
        let web = web.with_pages(console.router(), quorate_manual::router()).with_portals(
            quorate_portal::router(&console.services, &console.nodes),
            quorate_portal::sealed_router(&console.services, &console.nodes),
        );
        let radius = serve_radius(config, &parts, &stack, &metrics).await?;
        // Last, so that /readyz never succeeds before the other ports are open.
        let http = Http::start(config, web, tls, &stopping).await?;
        Ok(Node {
            stack,
            authenticator: parts.authenticator.clone(),
            isolator: parts.isolator.clone(),
            radius,
            ldap,
            http,
            http_stop,
            background: background.into_tasks(),
            statistics,
            _chores: [chores, staff],
            reporting,
            alerting,
            drain,
        })
    }

    fn ready(&self) -> Ready {
        Ready {
            node_id: self.stack.raft.id(),
            radius: self.radius.addresses().to_vec(),
            https: self.http.addresses.clone(),
            cluster: self.stack.settings.now().file.connectivity().listen,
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
            drop((self.radius, self.ldap));
            if status.removed {
                self.http_stop.send_replace(true);
                let answered = async { while self.http.tasks.join_next().await.is_some() {} };
                let _ = timeout(life::limits::ANSWERS_AFTER_REMOVAL, answered).await;
            }
            self.http.tasks.shutdown().await;
        } else {
            tokio::join!(self.radius.stop(), self.ldap.stop());
            self.http_stop.send_replace(true);
            while self.http.tasks.join_next().await.is_some() {}
            let summarized = timeout(
                life::limits::SUMMARIES_AT_STOP,
                self.authenticator.summarize_rejects_now(),
            );
            if summarized.await.is_err() {
                tracing::warn!(
                    "the cluster did not confirm the last summary of rejected logins; it may be missing from \
                     the audit log"
                );
            }
        }
        self.background.shutdown().await;
        self.reporting.stop().await;
        self.stack.stop().await;
    }
}

/// Waits until consensus has stopped, and returns the reason.
async fn consensus_ended(stack: &Stack) -> String {
    loop {
        if let Some(why) = stack.raft.fatal() {
            return why;
        }
        sleep(HEALTH_INTERVAL).await;
    }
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
            "the state in {root} belongs to another cluster and does not match the node's identity. Restore \
             this node's own files, or join again with an empty data directory"
        )));
    }
    if let Some(why) = parts.keys.hindrance() {
        let refused = BootError::Refused(why.to_string());
        return parts.keys.is_keyless().then_some(()).ok_or(refused);
    }
    match parts.administrator.cluster.ca_key() {
        Err(AdminError::Seal(_)) => Err(BootError::Refused(format!(
            "the application key cannot decrypt the secrets in {root}: the key or the directory belongs to \
             another cluster. Restore the correct key or directory. The key's source is set in the [key] \
             section of the configuration"
        ))),
        _ => Ok(()),
    }
}
