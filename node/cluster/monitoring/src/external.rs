//! Gateways and directories as seen from this node, for Prometheus, the alert rules and the console.

use std::sync::Arc;
use std::time::Duration;

use prometheus::{IntCounterVec, Opts, Registry};
use quorate_adapters::gateways::Gateways;
use quorate_alerts::Fact;
use quorate_app::nodes::Connection;
use quorate_app::{Administrator, DirectoryStatus, GatewayStanding};
use quorate_core::{Directory, DirectoryId, Gateway, GatewayId};
use quorate_message::{Message, msg};
use quorate_outbound::{KeptName, host_and_port};

use crate::metrics::Scrape;

/// Short enough for someone who has repaired a server and is watching the console.
const RECHECK_INTERVAL: Duration = Duration::from_secs(15);

/// How soon a server that was just configured is resolved.
const NAMES_INTERVAL: Duration = Duration::from_secs(2);

/// Observes the services outside the cluster that it depends on.
#[derive(Clone)]
pub struct ExternalServices {
    pub(crate) administrator: Arc<Administrator>,
}

impl ExternalServices {
    pub fn new(administrator: Arc<Administrator>) -> Self {
        Self { administrator }
    }

    /// Whether each of them is available.
    pub fn facts(&self) -> Vec<Fact> {
        let gateways = self.gateways().into_iter().map(|(gateway, standing)| Fact::Gateway {
            name: gateway.name.to_string(),
            down: standing.said,
        });
        let directories = self.directories().into_iter().map(|(it, standing)| Fact::Directory {
            name: it.name.to_string(),
            down: [&standing.controllers[..], &standing.netlogon[..]]
                .into_iter()
                .chain(standing.referred.chunks(1))
                .find_map(why_down),
        });
        gateways.chain(directories).collect()
    }

    /// Tries failed servers again, so that their alarms end even on a node that gets no logins.
    pub(crate) async fn keep_rechecking(self, gateways: Arc<Gateways>) {
        loop {
            tokio::time::sleep(RECHECK_INTERVAL).await;
            for (directory, _) in self.directories() {
                self.administrator.directories.recheck(&directory).await;
            }
            let all = Vec::from_iter(self.administrator.state().gateways().cloned());
            gateways.recheck(&all).await;
        }
    }

    /// Keeps the names of gateways and upstreams resolved before a login needs them. The adapters of directories and
    /// webhooks exist from the start, and keep their own.
    pub(crate) async fn keep_names(self, gateways: Arc<Gateways>) {
        let mut _kept = Vec::new();
        loop {
            let state = self.administrator.state();
            gateways.prepare(&Vec::from_iter(state.gateways().cloned()));
            let servers = state.upstreams().filter(|it| it.enabled).flat_map(|it| &it.servers);
            _kept = Vec::from_iter(servers.filter_map(|server| Some(KeptName::new(host_and_port(server)?.0))));
            drop(state);
            tokio::time::sleep(NAMES_INTERVAL).await;
        }
    }

    pub fn gateway_connections(&self) -> Vec<(GatewayId, Connection)> {
        let connection = |(gateway, standing): (Arc<Gateway>, GatewayStanding)| {
            let (name, problem) = (gateway.name.to_string(), standing.said);
            let mut connection = Connection::new(name, standing.sent > 0, problem);
            connection.idle = standing.idle;
            (gateway.id, connection)
        };
        self.gateways().into_iter().map(connection).collect()
    }

    pub fn controller_connections(&self) -> Vec<(DirectoryId, Vec<Connection>)> {
        let connection = |(name, well, said): (_, bool, Message)| {
            Connection::new(name, said != msg::controller_untried(), (!well).then_some(said))
        };
        let connections = |(directory, standing): (Arc<Directory>, DirectoryStatus)| {
            (directory.id, standing.into_servers().map(connection).collect())
        };
        self.directories().into_iter().map(connections).collect()
    }

    pub(crate) fn collect(&self, scrape: &mut Scrape) {
        let help = "0 if this gateway cannot be used or failed the last message from this node, else 1.";
        let up = scrape.gauges("quorate_gateway_up", help, &["gateway"]);
        for (gateway, standing) in self.gateways() {
            up.with_label_values(&[&*gateway.name]).set(standing.well.into());
        }

        let help = "0 if this directory controller failed to answer this node's last request, else 1.";
        let up = scrape.gauges("quorate_directory_controller_up", help, &["directory", "controller"]);
        for (directory, standing) in self.directories() {
            for (controller, well, _) in standing.into_servers() {
                up.with_label_values(&[&*directory.name, &controller]).set(well.into());
            }
        }
    }

    /// The enabled message gateways.
    fn gateways(&self) -> Vec<(Arc<Gateway>, GatewayStanding)> {
        let standing = |it: &Arc<Gateway>| (it.clone(), self.administrator.configured.gateway_standing(it));
        let state = self.administrator.state();
        state.gateways().filter(|it| it.enabled).map(standing).collect()
    }

    /// The enabled directories.
    fn directories(&self) -> Vec<(Arc<Directory>, DirectoryStatus)> {
        let standing = |it: &Arc<Directory>| (it.clone(), self.administrator.directories.directory_standing(it));
        let state = self.administrator.state();
        state.directories().filter(|it| it.enabled).map(standing).collect()
    }
}

/// A directory is down when all of its controllers are down, for LDAP or for Netlogon, or a server named in a referral is.
fn why_down(controllers: &[(String, bool, Message)]) -> Option<Message> {
    let down = controllers.iter().all(|(_, well, _)| !well);
    let reasons = controllers
        .iter()
        .map(|(name, _, said)| msg::with_detail(Message::verbatim(name), said.clone()));
    reasons.reduce(msg::several_failures).filter(|_| down)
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
