//! Sends the audit to syslog: every node sends the records of its own logins and changes, from the replicated audit, to
//! each server independently.
//!
//! Each record names the node that sends it: the one that judged the login or received the change. In normal operation
//! every record is therefore sent once, whoever leads, and a change of leader changes nothing here. The audit itself is
//! the buffer: while a server is unreachable, its follower waits, and its *position* in the data directory says where
//! to resume, even after a restart.
//!
//! Delivery is at least once: the position advances only past records that have arrived as far as TCP can tell (see
//! `quorate_alerts::syslog`), so a crash repeats the last seconds. Records that a node had not sent when it was removed
//! or replaced are sent again by the node that removed it: the last 1,000 records, each marked with
//! `for_node`.
//!
//! Caveats: a node with `[[syslog]]` sections ignores the cluster's servers. A newly configured server
//! receives only records from then on. Records that the retention rule deletes before they are sent are lost, which is
//! reported. Over UDP nothing is guaranteed.

mod follower;
mod metrics;
mod position;
mod profiles;
mod replicated;
mod shape;

use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_alerts::syslog::{Origin, Server, ServerSettings};
use quorate_alerts::{Dice, vital};
use quorate_app::jobs::Job;
use quorate_app::{AuditReader, Replica};
use quorate_core::{NodeId, SyslogProfileId, SyslogServerId};
use quorate_member::random;
use tokio::sync::watch;
use tokio::task::JoinSet;

use self::follower::Follower;
use self::position::Position;
use self::replicated::Replicated;
pub use self::replicated::Target;
pub(crate) use self::replicated::test;
use crate::MonitoringError;

/// How many records of a removed node are sent again. How many it had sent is unknown; this covers a minute of a busy
/// node.
const TAKEN_OVER: usize = 1_000;

/// What the followers need.
#[derive(Clone)]
pub struct Deps {
    pub reader: AuditReader,
    pub replica: Arc<dyn Replica>,
    /// This node; only its records are sent.
    pub node: NodeId,
    /// Its name, sent as HOSTNAME in each message.
    pub name: String,
    /// The cluster's servers that apply to this node now.
    pub targets: Arc<dyn Fn() -> Vec<Target> + Send + Sync>,
}

fn origin(node: &str) -> Origin {
    Origin {
        host: node.to_owned(),
        process: std::process::id(),
    }
}

/// The servers that are configured now.
#[derive(Clone, Default)]
pub struct Servers(Arc<Mutex<Vec<Followed>>>);

/// A server, and the position that it has reached.
struct Followed {
    name: String,
    server: Arc<Server>,
    reached: Arc<AtomicU64>,
    source: Source,
}

/// Where a server is configured.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Source {
    File,
    Server(SyslogServerId),
    Profile(SyslogProfileId),
}

impl Servers {
    /// Each with its name.
    pub fn all(&self) -> Vec<(String, Arc<Server>)> {
        let all = self.0.lock();
        all.iter().map(|one| (one.name.clone(), one.server.clone())).collect()
    }

    /// Has a server of the cluster reconnect at once.
    pub(crate) fn end_pause(&self, id: SyslogServerId) {
        if let Some(one) = self.0.lock().iter().find(|one| one.source == Source::Server(id)) {
            one.server.end_pause();
        }
    }

    /// Those that receive alerts.
    pub fn for_alerts(&self, includes_file: bool) -> Vec<Arc<Server>> {
        let all = self.0.lock();
        let configured = all.iter().filter(|one| match one.source {
            Source::File => includes_file,
            Source::Server(_) => true,
            Source::Profile(_) => false,
        });
        configured.map(|one| one.server.clone()).collect()
    }
}

/// A node's followers, one per server.
pub struct Reporting {
    deps: Deps,
    folder: PathBuf,
    followers: JoinSet<()>,
    stop: watch::Sender<bool>,
    servers: Servers,
}

impl Reporting {
    /// Connects and follows in the background. `folder` is where positions are stored.
    ///
    /// # Errors
    /// A server's settings are unusable.
    pub fn start(settings: &[ServerSettings], deps: Deps, folder: &Path) -> Result<Reporting, MonitoringError> {
        let mut reporting = Reporting {
            deps,
            folder: folder.to_owned(),
            followers: JoinSet::new(),
            stop: watch::Sender::new(false),
            servers: Servers::default(),
        };
        let connected = reporting.connect(settings)?;
        reporting.follow(settings, connected);
        Ok(reporting)
    }

    /// Connects anew, with the certificates that the files hold now. A server that stays goes on at its position.
    ///
    /// # Errors
    /// A server's settings are unusable. Nothing has changed then.
    pub async fn reload(&mut self, settings: &[ServerSettings]) -> Result<(), MonitoringError> {
        let connected = self.connect(settings)?;
        self.stop().await;
        self.follow(settings, connected);
        Ok(())
    }

    fn connect(&self, settings: &[ServerSettings]) -> Result<Vec<Server>, MonitoringError> {
        let start = |settings: &ServerSettings| {
            Server::start(settings.clone(), origin(&self.deps.name), dice())
                .map_err(|error| MonitoringError::Settings(error.to_string()))
        };
        settings.iter().map(start).collect()
    }

    fn follow(&mut self, settings: &[ServerSettings], connected: Vec<Server>) {
        self.stop.send_replace(false);
        let mut servers = Vec::new();
        let since = self.deps.replica.state().audit().next_seq();
        for (settings, server) in settings.iter().zip(connected) {
            let (server, position) = (Arc::new(server), Position::of(&self.folder, settings));
            servers.push(Followed {
                name: format!("{}://{}", settings.transport.into_str(), settings.address),
                server: server.clone(),
                reached: position.reached.clone(),
                source: Source::File,
            });
            let follower = Follower::new(&self.deps, server, position, since, None);
            self.followers
                .spawn(vital(Job::Syslog.watch(follower.run(self.stop.subscribe()))));
        }
        *self.servers.0.lock() = servers;
        let replicated = Replicated {
            deps: self.deps.clone(),
            folder: self.folder.clone(),
            servers: self.servers(),
        };
        self.followers
            .spawn(vital(Job::Syslog.watch(replicated.run(self.stop.subscribe()))));
    }

    /// The servers, so that alerts can be sent to them, too.
    pub fn servers(&self) -> Servers {
        self.servers.clone()
    }

    /// Sends the remaining records, for a few seconds at most, and saves the positions.
    pub async fn stop(&mut self) {
        self.stop.send_replace(true);
        while self.followers.join_next().await.is_some() {}
    }
}

/// Jitter for reconnects and retries.
pub(crate) fn dice() -> Dice {
    Arc::new(|| u32::from_ne_bytes(random()))
}

/// Pause after a small batch of records: a burst is then sent as one, and reading the audit has a cost.
const PAUSE: Duration = Duration::from_millis(100);
