//! Whether configured objects work and when they were last used, from the nodes' reports and the statistics.

use quorate_app::nodes::{Connection, DropCause, Health, NodeReport};
use quorate_core::ConfiguredKind;
use quorate_core::audit::Object;
use quorate_core::{AddressSourceId, ClientId, State};

use super::{Reports, connections};
use crate::prelude::*;

pub(super) struct Condition {
    pub(super) status: Badge,
    pub(super) used_ms: Option<u64>,
}

/// Whether the last use of such objects is known.
pub(super) fn tracks_use(kind: ConfiguredKind) -> bool {
    use ConfiguredKind::{Application, Client, Directory, Gateway, Portal, Rule, Upstream};
    matches!(
        kind,
        Client | Application | Rule | Portal | Directory | Gateway | Upstream
    )
}

/// The condition of each object.
pub(super) async fn of<K: ConfiguredObject>(
    visit: &Visit,
    kind: ConfiguredKind,
    objects: &[K],
    readiness: Option<&dyn Reports>,
) -> Result<Vec<Condition>, Refused> {
    if kind == ConfiguredKind::Directory {
        let ids = Vec::from_iter(objects.iter().filter_map(|object| object.id().parse().ok()));
        visit.services.administrator.directories.probe_each(&ids).await;
    }
    let survey = match is_reported(kind) && !objects.is_empty() {
        true => Some(visit.survey().await?),
        false => None,
    };
    let state = visit.state();
    let counted = Vec::from_iter(objects.iter().map(|object| counted_as(&state, kind, object.id())));
    let last_logins = last_logins(visit, counted).await;
    let reports = Vec::from_iter(survey.iter().flat_map(|it| it.reports()).map(|(_, report)| report));
    let condition = |(object, login_ms): (&K, Option<u64>)| {
        let id = object.id();
        let views = Vec::from_iter(reports.iter().filter_map(|it| servers(it, kind, id, object.name())));
        let idle = views.iter().flatten().filter_map(|server| server.idle).min();
        let status = match kind {
            _ if !object.is_enabled() => Some(Badge(Tone::Neutral, t("Disabled"))),
            ConfiguredKind::AddressSource => id.parse().ok().and_then(|source| address_data(visit, source)),
            ConfiguredKind::Client if id.parse().is_ok_and(|it| is_dropped(&state, &reports, it, login_ms)) => {
                Some(Badge(Tone::Warning, t("Requests dropped")))
            }
            _ if views.is_empty() => readiness.and_then(|reports| reports.status(id)),
            _ => Some(health(&views.concat())),
        };
        let request_ms = idle.map(|idle| visit.reader.now_ms.saturating_sub(idle.as_secs() * 1000));
        Condition {
            status: status.unwrap_or(Badge(Tone::Good, t("Enabled"))),
            used_ms: login_ms.or(request_ms),
        }
    };
    Ok(objects.iter().zip(last_logins).map(condition).collect())
}

/// Whether the nodes' reports say anything about such objects.
fn is_reported(kind: ConfiguredKind) -> bool {
    use ConfiguredKind::{AlertReceiver, Client, Directory, Gateway, SyslogProfile, SyslogServer, Upstream};
    matches!(
        kind,
        Client | Directory | Gateway | Upstream | AlertReceiver | SyslogServer | SyslogProfile
    )
}

/// The time of each object's last login. Unreadable statistics must not keep anyone from changing the configuration.
async fn last_logins(visit: &Visit, counted: Vec<Option<Object>>) -> Vec<Option<u64>> {
    let unknown = vec![None; counted.len()];
    let read = visit.statistics(move |statistics| {
        let used_ms = |object: Option<_>| object.map_or(Ok(None), |object| statistics.object_used_ms(object));
        counted.into_iter().map(used_ms).collect()
    });
    read.await.unwrap_or(unknown)
}

/// The state of this node's copy; `None` for a source whose entries are part of its settings.
fn address_data(visit: &Visit, id: AddressSourceId) -> Option<Badge> {
    let (state, geography) = (visit.state(), visit.services.administrator.geo.geography());
    let source = state.address_source(id).filter(|source| source.is_fetched())?;
    let is_stale = geography
        .stale_sources(visit.reader.now_ms)
        .iter()
        .any(|(name, _)| **name == *source.name);
    Some(match geography.refreshed_ms(source) {
        None => Badge(Tone::Bad, t("No data")),
        Some(_) if is_stale => Badge(Tone::Warning, t("Older data")),
        Some(_) => Badge(Tone::Good, t("Loaded")),
    })
}

/// The object under which the statistics record this one's logins.
fn counted_as(state: &State, kind: ConfiguredKind, id: &str) -> Option<Object> {
    Some(match kind {
        ConfiguredKind::Client => Object::Client(id.parse().ok()?),
        ConfiguredKind::Portal => Object::Client(state.portal(id.parse().ok()?)?.client),
        ConfiguredKind::Application => Object::Application(id.parse().ok()?),
        ConfiguredKind::Rule => Object::Rule(id.parse().ok()?),
        ConfiguredKind::Directory => Object::Directory(id.parse().ok()?),
        _ => return None,
    })
}

/// The object's servers as one node sees them; `None` for kinds that have no servers.
fn servers<'a>(report: &'a NodeReport, kind: ConfiguredKind, id: &str, name: &str) -> Option<Vec<&'a Connection>> {
    Some(match kind {
        ConfiguredKind::Directory => with_id(&report.directories, id).flatten().collect(),
        ConfiguredKind::Gateway => with_id(&report.gateways, id).collect(),
        ConfiguredKind::Upstream => with_id(report.upstreams.as_ref()?, id).flatten().collect(),
        ConfiguredKind::AlertReceiver => report.alerts.targets.iter().filter(|it| it.name == name).collect(),
        ConfiguredKind::SyslogServer => {
            Vec::from_iter((report.syslog.iter()).filter(|it| it.name.strip_prefix("server:") == Some(name)))
        }
        ConfiguredKind::SyslogProfile => {
            Vec::from_iter((report.syslog.iter()).filter(|it| it.name.strip_prefix("profile:") == Some(name)))
        }
        _ => return None,
    })
}

fn with_id<'a, Id: ToString, T>(all: &'a [(Id, T)], id: &str) -> impl Iterator<Item = &'a T> {
    all.iter().filter(move |it| it.0.to_string() == id).map(|it| &it.1)
}

/// A node learns of a failure only when it sends a request, so one node's failure outweighs another's success.
fn health(servers: &[&Connection]) -> Badge {
    let is_down = |name: &str| servers.iter().any(|it| it.name == name && it.health == Health::Down);
    match servers.iter().map(|it| it.health).max().unwrap_or(Health::Untried) {
        Health::Down if !servers.iter().all(|it| is_down(&it.name)) => Badge(Tone::Warning, t("Partly failing")),
        worst => connections::health(worst),
    }
}

/// Whether a request from the client's networks has failed its check of the secret since the client's last login.
fn is_dropped(state: &State, reports: &[&NodeReport], client: ClientId, login_ms: Option<u64>) -> bool {
    let networks = state.client(client).map_or(&[][..], |client| &client.networks);
    let mut drops = reports.iter().flat_map(|report| &report.drops);
    drops.any(|drop| {
        matches!(drop.cause, DropCause::WrongSecret | DropCause::Unsigned)
            && Some(drop.at_ms) > login_ms
            && networks.iter().any(|network| network.contains(drop.source))
    })
}
