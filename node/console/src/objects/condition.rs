//! Whether configured objects work and when they were last used, from the nodes' reports and the statistics.

use quorate_app::nodes::{Connection, DropCause, Health, NodeReport, Survey};
use quorate_core::ConfiguredKind;
use quorate_core::audit::Object;
use quorate_core::{ClientId, State};

use super::connections;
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
) -> Result<Vec<Condition>, Refused> {
    if kind == ConfiguredKind::Directory {
        visit.services.administrator.directories.probe_all().await;
    }
    let (state, survey) = (visit.state(), visit.survey().await?);
    let counted = Vec::from_iter(objects.iter().map(|object| counted_as(&state, kind, object.id())));
    let last_logins = visit.statistics(move |statistics| {
        let used_ms = |object: Option<_>| object.map_or(Ok(None), |object| statistics.object_used_ms(object));
        counted.into_iter().map(used_ms).collect()
    });
    let last_logins: Vec<Option<u64>> = last_logins.await?;
    let condition = |(object, login_ms): (&K, Option<u64>)| {
        let views = survey
            .reports()
            .filter_map(|(_, report)| servers(report, kind, object.id(), object.name()));
        let views = Vec::from_iter(views);
        let idle = views.iter().flatten().filter_map(|server| server.idle).min();
        let status = match object.id().parse() {
            _ if !object.is_enabled() => Badge(Tone::Neutral, t("Disabled")),
            Ok(client) if is_dropped(&state, &survey, client, login_ms) => Badge(Tone::Warning, t("Requests dropped")),
            _ if views.is_empty() => Badge(Tone::Good, t("Enabled")),
            _ => health(&views.concat()),
        };
        let request_ms = idle.map(|idle| visit.reader.now_ms.saturating_sub(idle.as_secs() * 1000));
        Condition {
            status,
            used_ms: login_ms.or(request_ms),
        }
    };
    Ok(objects.iter().zip(last_logins).map(condition).collect())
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
fn is_dropped(state: &State, survey: &Survey, client: ClientId, login_ms: Option<u64>) -> bool {
    let networks = state.client(client).map_or(&[][..], |client| &client.networks);
    let mut drops = survey.reports().flat_map(|(_, report)| &report.drops);
    drops.any(|drop| {
        matches!(drop.cause, DropCause::WrongSecret | DropCause::Unsigned)
            && Some(drop.at_ms) > login_ms
            && networks.iter().any(|network| network.contains(drop.source))
    })
}
