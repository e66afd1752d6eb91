//! Gateways and directories as seen from this node, for Prometheus, the alert rules and the console.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use prometheus::{IntCounterVec, Opts, Registry};
use quorate_adapters::gateways::Gateways;
use quorate_app::expiry::{Expiry, ExpiryKind};
use quorate_app::nodes::{Connection, Service, ServiceKind};
use quorate_app::{Administrator, DirectoryStatus, GatewayStanding, jobs};
use quorate_core::{Directory, DirectoryId, Gateway, GatewayId};
use quorate_message::{Message, msg};

/// Short enough for someone who has repaired a server and is watching the console.
const RECHECK_INTERVAL: Duration = Duration::from_secs(15);

/// Observes the services outside the cluster that it depends on.
#[derive(Clone)]
pub struct ExternalServices {
    pub(crate) administrator: Arc<Administrator>,
}

impl ExternalServices {
    pub fn new(administrator: Arc<Administrator>) -> Self {
        Self { administrator }
    }

    /// Tries failed servers again, so that their alarms end even on a node that gets no logins.
    pub(crate) async fn keep_rechecking(self, gateways: Arc<Gateways>) {
        loop {
            jobs::pause(RECHECK_INTERVAL).await;
            // Side by side, so that a server that hangs does not delay the others.
            let mut rechecks = tokio::task::JoinSet::new();
            for (directory, _) in self.directories() {
                let administrator = self.administrator.clone();
                rechecks.spawn(async move { administrator.directories.recheck(&directory).await });
            }
            let all = Vec::from_iter(self.administrator.state().gateways().cloned());
            gateways.recheck(&all).await;
            rechecks.join_all().await;
        }
    }

    pub fn gateway_connections(&self) -> Vec<(GatewayId, Connection)> {
        let connection = |(gateway, standing): (Arc<Gateway>, GatewayStanding)| {
            let (name, problem) = (gateway.name.to_string(), standing.said);
            let mut connection = Connection::new(name, standing.sent > 0, problem);
            connection.idle = standing.idle;
            connection.slow_ms = standing.slow_ms;
            (gateway.id, connection)
        };
        self.gateways().into_iter().map(connection).collect()
    }

    pub fn controller_connections(&self) -> Vec<(DirectoryId, Vec<Connection>)> {
        let all = self.directories().into_iter();
        Vec::from_iter(all.map(|(it, standing)| (it.id, directory_service(&it, standing).servers)))
    }

    /// The certificates that the servers of directories have presented to this node.
    pub(crate) fn certificates(&self) -> impl Iterator<Item = Expiry> {
        let all = self
            .directories()
            .into_iter()
            .flat_map(|(_, standing)| standing.certificates);
        let by_server = BTreeMap::from_iter(all).into_iter();
        by_server.map(|(server, (at_ms, overdue_ms))| Expiry {
            overdue_ms,
            ..Expiry::new(ExpiryKind::DirectoryServer, &server, at_ms)
        })
    }

    pub(crate) fn directory_services(&self) -> Vec<Service> {
        let all = self.directories().into_iter();
        all.map(|(it, standing)| directory_service(&it, standing)).collect()
    }

    /// The enabled message gateways.
    fn gateways(&self) -> Vec<(Arc<Gateway>, GatewayStanding)> {
        let standing = |it: &Arc<Gateway>| (it.clone(), self.administrator.configured.gateway_standing(it));
        let state = self.administrator.state();
        state.gateways().filter(|it| it.enabled).map(standing).collect()
    }

    /// The enabled directories.
    pub(crate) fn directories(&self) -> Vec<(Arc<Directory>, DirectoryStatus)> {
        let standing = |it: &Arc<Directory>| (it.clone(), self.administrator.directories.directory_standing(it));
        let state = self.administrator.state();
        state.directories().filter(|it| it.enabled).map(standing).collect()
    }
}

/// Remembered passwords stand in for LDAP, but not for Netlogon.
fn directory_service(directory: &Directory, standing: DirectoryStatus) -> Service {
    let connection = |(name, well, said): (String, bool, Message)| Connection {
        slow_ms: standing.slow.iter().find(|(slow, _)| *slow == name).map(|(_, ms)| *ms),
        ..Connection::new(name, said != msg::controller_untried(), (!well).then_some(said))
    };
    let is_vital = directory.memory.hours == 0;
    let service = Service::new(ServiceKind::Directory, &directory.name)
        .with(standing.controllers.into_iter().map(connection).collect(), is_vital)
        .with(standing.netlogon.into_iter().map(connection).collect(), true);
    let referred = standing.referred.into_iter().map(connection);
    referred.fold(service, |service, server| service.with(vec![server], is_vital))
}

/// Counts the attempts to send messages. Unlike the other metrics, it keeps the series of a gateway that was disabled
/// or deleted: a counter that starts again from 0 would look like a restart.
pub struct GatewayAttempts {
    outside: ExternalServices,
    attempts: IntCounterVec,
}

impl GatewayAttempts {
    /// # Errors
    /// A metric of this name is already registered.
    pub fn register(registry: &Registry, outside: ExternalServices) -> prometheus::Result<Self> {
        let help = "Attempts by this node to send a message through this gateway, by outcome.";
        let options = Opts::new("quorate_gateway_attempts_total", help);
        let attempts = IntCounterVec::new(options, &["gateway", "outcome"])?;
        registry.register(Box::new(attempts.clone()))?;
        Ok(Self { outside, attempts })
    }

    /// Updates the counters, just before a scrape.
    pub fn refresh(&self) {
        for (gateway, standing) in self.outside.gateways() {
            let counts = [
                ("sent", standing.sent),
                ("failed", standing.failed),
                ("unknown", standing.unknown),
                ("rate_limited", standing.rate_limited),
            ];
            for (outcome, count) in counts {
                let counter = self.attempts.with_label_values(&[&*gateway.name, outcome]);
                counter.inc_by(count.saturating_sub(counter.get()));
            }
        }
    }
}
