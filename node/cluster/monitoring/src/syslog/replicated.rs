//! One follower for each of the cluster's syslog servers and syslog profiles.

use std::collections::BTreeMap;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use quorate_alerts::syslog::{Kind, Record, Server, ServerSettings, StartError, Transport};
use quorate_alerts::{Pem, TEST_TEXT};
use quorate_app::Clock as _;
use quorate_app::jobs::{self, Job};
use quorate_app::secret_aad;
use quorate_core::{SyslogProfile, SyslogServer, SyslogTransport};
use quorate_member::SystemClock;
use quorate_message::{Message, msg};
use quorate_seal::KeyRing;
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::{Deps, Followed, Follower, Position, Servers, Source, dice, origin};

/// How often the settings are checked for changes. Records of the meantime are sent late, not lost.
const CHECK: Duration = Duration::from_secs(1);

/// A server that the cluster's configuration names.
#[derive(PartialEq)]
pub struct Target {
    source: Source,
    name: String,
    /// The name of its position. It has the ID, so that what a wrong address has held up is sent after the correction.
    position: String,
    settings: ServerSettings,
}

impl Target {
    /// `None` if the server has a client key that this node cannot read.
    pub fn of_server(server: &SyslogServer, keys: &KeyRing) -> Option<Self> {
        let mut settings = connection(&server.address, server.transport, &server.ca);
        settings.facility = server.facility.as_ref().and_then(|name| name.parse().ok());
        settings.server_name = server.server_name.as_deref().map(str::to_owned);
        if let Some((pem, chain)) = settings.pem.as_mut().zip(server.certificate_pem.clone()) {
            let aad = secret_aad(server.id);
            pem.identity = Some((chain, keys.open(aad, server.key_pem.as_bytes()).ok()?));
        }
        Some(Self {
            source: Source::Server(server.id),
            name: format!("server:{}", server.name),
            position: format!("server {}", server.id),
            settings,
        })
    }

    pub fn address(&self) -> &str {
        &self.settings.address
    }

    pub fn of_profile(profile: &SyslogProfile) -> Self {
        Self {
            source: Source::Profile(profile.id),
            name: format!("profile:{}", profile.name),
            position: format!("profile {}", profile.id),
            settings: connection(&profile.address, profile.transport, &profile.ca),
        }
    }
}

fn connection(address: &str, transport: SyslogTransport, ca: &str) -> ServerSettings {
    match transport {
        SyslogTransport::Udp => ServerSettings::to(address, Transport::Udp),
        SyslogTransport::Tcp => ServerSettings::to(address, Transport::Tcp),
        SyslogTransport::Tls => ServerSettings {
            pem: Some(Pem {
                ca: ca.into(),
                identity: None,
            }),
            ..ServerSettings::to(address, Transport::Tls)
        },
    }
}

/// Sends a test message.
pub(crate) async fn test(server: &SyslogServer, keys: &KeyRing, node: &str) -> Result<(), Message> {
    let target = Target::of_server(server, keys).ok_or_else(msg::is_unreadable_here)?;
    let record = Record {
        at_ms: SystemClock.now_ms(),
        kind: Kind::Housekeeping,
        name: "test".to_owned(),
        facts: Vec::new(),
        text: TEST_TEXT.to_owned(),
        seq: None,
    };
    Server::send_once(&target.settings, &origin(node), &record).await
}

pub(super) struct Replicated {
    pub deps: Deps,
    pub folder: PathBuf,
    pub servers: Servers,
}

struct Running {
    target: Target,
    stop: watch::Sender<bool>,
    task: JoinHandle<()>,
}

impl Replicated {
    pub async fn run(self, mut stopping: watch::Receiver<bool>) {
        let mut running = BTreeMap::<Source, Running>::new();
        let audit_end = || self.deps.replica.state().audit().next_seq();
        let mut since = audit_end();
        loop {
            let (end, mut targets) = (audit_end(), (self.deps.targets)());
            let outdated = running
                .extract_if(.., |_, one| !targets.contains(&one.target))
                .collect();
            self.stop(outdated).await;
            targets.retain(|target| !running.contains_key(&target.source));
            for target in targets {
                match self.start(target, since) {
                    Ok(started) => running.extend([(started.target.source, started)]),
                    Err(error) => {
                        jobs::fail(Message::verbatim(&error));
                        tracing::warn!(%error, "cannot use a syslog server");
                    }
                }
            }
            since = end;
            if jobs::idle(timeout(CHECK, stopping.wait_for(|stop| *stop)))
                .await
                .is_ok()
            {
                break;
            }
        }
        self.stop(running).await;
    }

    fn start(&self, target: Target, since: u64) -> Result<Running, StartError> {
        let server = Arc::new(Server::start(target.settings.clone(), origin(&self.deps.name), dice())?);
        let position = Position::named(&self.folder, target.position.clone());
        self.servers.0.lock().push(Followed {
            name: target.name.clone(),
            server: server.clone(),
            reached: position.reached.clone(),
            source: target.source,
        });
        let profile = match target.source {
            Source::Profile(id) => Some(id),
            Source::File | Source::Server(_) => None,
        };
        let (stop, stopping) = watch::channel(false);
        let follower = Follower::new(&self.deps, server, position, since, profile);
        let task = tokio::spawn(quorate_alerts::vital(Job::Syslog.watch(follower.run(stopping))));
        Ok(Running { target, stop, task })
    }

    /// A follower sends its remaining records first, so a server learns who has removed or redirected it.
    async fn stop(&self, running: BTreeMap<Source, Running>) {
        for one in running.values() {
            one.stop.send_replace(true);
        }
        for (source, one) in running {
            let _ = one.task.await;
            self.servers.0.lock().retain(|followed| followed.source != source);
        }
    }
}
