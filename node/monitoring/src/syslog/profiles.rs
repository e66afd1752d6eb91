//! One follower for each enabled syslog profile. It sends only the records of the profile's portals, and no alerts.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

use quorate_alerts::syslog::{Server, ServerSettings, Transport};
use quorate_app::AuditFilter;
use quorate_core::audit::{AuditRecord, Entry, Object};
use quorate_core::{Actor, ClientId, Revision, State, SyslogProfile, SyslogProfileId, SyslogTransport};
use quorate_storage::write_whole;
use tokio::sync::watch;
use tokio::task::{JoinHandle, block_in_place};
use tokio::time::timeout;

use super::{Deps, Followed, Follower, Position, Servers, dice};

/// How often the state is looked at for changed profiles. Records of the meantime are sent late, not lost.
const CHECK: Duration = Duration::from_secs(1);

pub(super) struct Profiles {
    pub deps: Deps,
    pub folder: PathBuf,
    pub servers: Servers,
}

struct Running {
    revision: Revision,
    stop: watch::Sender<bool>,
    task: JoinHandle<()>,
}

impl Profiles {
    pub async fn run(self, mut stopping: watch::Receiver<bool>) {
        let mut running = BTreeMap::<SyslogProfileId, Running>::new();
        let mut since = self.deps.replica.state().audit().next_seq();
        loop {
            let state = self.deps.replica.state();
            let is_outdated = |id: &SyslogProfileId, one: &mut Running| {
                state.syslog_profile(*id).is_none_or(|it| it.revision != one.revision)
            };
            let outdated = running.extract_if(.., is_outdated).collect();
            self.stop(outdated).await;
            for profile in state.syslog_profiles() {
                if profile.enabled && !running.contains_key(&profile.id) {
                    match self.start(profile, since) {
                        Ok(started) => running.extend([(profile.id, started)]),
                        Err(error) => tracing::warn!(profile = %profile.name, %error, "cannot use a syslog profile"),
                    }
                }
            }
            since = state.audit().next_seq();
            drop(state);
            if timeout(CHECK, stopping.wait_for(|stop| *stop)).await.is_ok() {
                break;
            }
        }
        self.stop(running).await;
    }

    fn start(&self, profile: &SyslogProfile, since: u64) -> Result<Running, Box<dyn Error>> {
        let transport = match profile.transport {
            SyslogTransport::Tls => Transport::Tls,
            SyslogTransport::Tcp => Transport::Tcp,
            SyslogTransport::Udp => Transport::Udp,
        };
        let mut settings = ServerSettings::to(&profile.address, transport);
        if transport == Transport::Tls {
            let file = self.folder.join(format!("syslog-{}.pem", profile.id));
            block_in_place(|| write_whole(&file, &[profile.ca.as_bytes()]))?;
            settings.ca = Some(file);
        }
        let server = Arc::new(Server::start(settings, self.deps.origin(), dice())?);
        // By ID, so that what a wrong address has held up is sent once that is corrected.
        let position = Position::named(&self.folder, format!("profile {}", profile.id));
        self.servers.0.lock().push(Followed {
            name: format!("profile:{}", profile.name),
            server: server.clone(),
            reached: position.reached.clone(),
            profile: Some(profile.id),
        });
        let (stop, stopping) = watch::channel(false);
        let follower = Follower::new(&self.deps, server, position, since, Some(profile.id));
        Ok(Running {
            revision: profile.revision,
            stop,
            task: tokio::spawn(quorate_alerts::vital(follower.run(stopping))),
        })
    }

    async fn stop(&self, running: BTreeMap<SyslogProfileId, Running>) {
        for one in running.values() {
            one.stop.send_replace(true);
        }
        for (id, one) in running {
            let _ = one.task.await;
            self.servers.0.lock().retain(|followed| followed.profile != Some(id));
        }
    }
}

/// Whether a record is about a portal that has this profile.
pub(super) fn concerns(state: &State, profile: SyslogProfileId, record: &AuditRecord) -> bool {
    let mut portals = state.portals().filter(|portal| portal.syslog_profile == Some(profile));
    portals.any(|portal| {
        let of_client = AuditFilter {
            client: Some(portal.client),
            ..AuditFilter::default()
        };
        let is_changed = matches!(&record.entry, Entry::Changed(change) if change.object == Object::Portal(portal.id));
        of_client.matches(record) || is_changed || is_self_service(&record.entry)
    })
}

/// What users do about their own accounts. These records name no portal, so each profile gets them.
fn is_self_service(entry: &Entry) -> bool {
    let change = match entry {
        Entry::Changed(change) => change,
        Entry::Login(login) => return login.client == ClientId::RESET,
        _ => return false,
    };
    let owner = match change.object {
        Object::User(user) | Object::Device(_, user) => Some(user),
        _ => change.owner.as_ref().map(|(user, _)| *user),
    };
    matches!(change.actor, Actor::Visitor { .. })
        || matches!(change.actor, Actor::Owner { user } | Actor::Session { user, .. } if Some(user) == owner)
}
