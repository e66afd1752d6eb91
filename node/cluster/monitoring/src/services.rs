//! The one list of outside services and their health. `doctor`, `status`, the dashboard, metrics and alerts read it.

use std::time::Instant;

use quorate_app::jobs;
use quorate_app::nodes::{Connection, Health, Service, ServiceKind};
use quorate_message::{Message, msg};
use quorate_outbound::{Server, name_health, plain, with_next_attempt};
use strum::IntoEnumIterator;

use crate::destination::{Destination, authority};
use crate::report::{Process, syslog};

/// The most services of one kind, and servers of one service, in a report. More than these have a common cause.
const REPORTED: usize = 16;

/// Replaces the addresses of alert receivers, which may be those of users.
pub(crate) const MAILBOXES: &str = "email";

impl Process {
    pub(crate) fn services(&self) -> Vec<Service> {
        ServiceKind::iter().flat_map(|kind| self.services_of(kind)).collect()
    }

    /// The services with failing or slow servers, and only those servers.
    pub(crate) fn impaired_services(&self) -> Vec<Service> {
        let of_kind = |kind| {
            let mut services = self.services_of(kind);
            services.retain_mut(|Service { servers, .. }| {
                servers.retain(|it| it.health == Health::Down || it.slow_ms.is_some());
                servers.sort_by_key(|it| it.health != Health::Down);
                shorten(servers, |it| &mut it.name);
                !servers.is_empty()
            });
            services.sort_by_key(|it| (!it.stops_logins, it.outage.is_none()));
            shorten(&mut services, |it| &mut it.name);
            services
        };
        ServiceKind::iter().flat_map(of_kind).collect()
    }

    fn services_of(&self, kind: ServiceKind) -> Vec<Service> {
        let mut services = self.on_own_route(kind);
        for detour in self.detours.own().iter().filter(|it| it.kind == kind) {
            if let Some(service) = services.iter_mut().find(|it| it.name == detour.name) {
                service.note_detour(detour);
            }
        }
        services
    }

    fn on_own_route(&self, kind: ServiceKind) -> Vec<Service> {
        let single = |server: Connection| Service::new(kind, &server.name).with(vec![server], false);
        match kind {
            // A witness or a sealed node cannot decrypt their settings, and does not use them.
            ServiceKind::Directory | ServiceKind::Gateway if self.sinks.keys.is_empty() => Vec::new(),
            ServiceKind::Directory => self.outside.directory_services(),
            ServiceKind::Upstream => {
                let state = self.replica.state();
                let service = |(id, servers)| Some(Service::new(kind, &state.upstream(id)?.name).with(servers, true));
                self.upstreams.connections().into_iter().filter_map(service).collect()
            }
            ServiceKind::Gateway => {
                Vec::from_iter(self.outside.gateway_connections().into_iter().map(|it| single(it.1)))
            }
            ServiceKind::SyslogServer => self.syslog.all().into_iter().map(syslog).map(single).collect(),
            ServiceKind::AlertReceiver => Vec::from_iter(self.alerts.lock().targets.iter().map(anonymous).map(single)),
            ServiceKind::NameServer => {
                let names = name_health().into_iter();
                let names =
                    names.map(|(host, it)| connection(&host, &it, |why| msg::host_not_resolved(&host, plain(why))));
                vec![of_separate_servers(kind, "DNS", names)]
            }
            // The settings have only their networks.
            ServiceKind::RadiusDevice => {
                let devices = Server::recent(kind, Instant::now());
                let devices = devices
                    .iter()
                    .map(|(at, health)| connection(at, health, Message::clone));
                vec![of_separate_servers(kind, "disconnects", devices)]
            }
            ServiceKind::PushService
            | ServiceKind::Recaptcha
            | ServiceKind::KeySet
            | ServiceKind::LogoutReceiver
            | ServiceKind::SamlMetadata
            | ServiceKind::RevocationList
            | ServiceKind::AddressSource
            | ServiceKind::BackupStorage
            | ServiceKind::Acme => of_destinations(kind, &(self.destinations)(kind)),
        }
    }
}

/// The last name that remains says how many were left out.
fn shorten<T>(all: &mut Vec<T>, name: fn(&mut T) -> &mut String) {
    if let more @ 1.. = all.len().saturating_sub(REPORTED) {
        all.truncate(REPORTED);
        *name(&mut all[REPORTED - 1]) += &format!(" and {more} more");
    }
}

/// Leaves out the servers of drafts, and of objects that were changed or deleted.
fn of_destinations(kind: ServiceKind, destinations: &[Destination]) -> Vec<Service> {
    let recent = Server::recent(kind, Instant::now());
    let servers = |destination: &Destination| match destination.address.strip_prefix('*') {
        // Any user can invent a host in such a domain, which must not raise an alert.
        Some(domain) => {
            let hosts = recent.iter().filter(|(host, _)| host.ends_with(domain));
            hosts.filter(|(_, health)| health.last_success().is_some()).collect()
        }
        None => Vec::from_iter(recent.get_key_value(&destination.address)),
    };
    let service = |of_owner: &[Destination]| {
        let servers = of_owner.iter().flat_map(servers);
        let servers = servers.map(|(address, health)| {
            connection(authority(address), health, |why: &Message| {
                match jobs::next_attempt(kind, address) {
                    Some(left) => with_next_attempt(why.clone(), left),
                    None => why.clone(),
                }
            })
        });
        of_separate_servers(kind, &of_owner[0].owner, servers)
    };
    destinations.chunk_by(|a, b| a.owner == b.owner).map(service).collect()
}

/// None of the servers stands in for another.
fn of_separate_servers(kind: ServiceKind, name: &str, servers: impl Iterator<Item = Connection>) -> Service {
    servers.fold(Service::new(kind, name), |service, it| service.with(vec![it], false))
}

fn connection<R>(name: &str, health: &quorate_pacing::Health<R>, describe: impl Fn(&R) -> Message) -> Connection {
    let problem = health.outage().map(|outage| describe(&outage.reason));
    Connection {
        slow_ms: health.slowness().map(|took| took.as_millis() as u64),
        ..Connection::new(name.to_owned(), health.last_success().is_some(), problem)
    }
}

fn anonymous(receiver: &Connection) -> Connection {
    let mut receiver = receiver.clone();
    if receiver.name.contains('@') {
        receiver.name = MAILBOXES.to_owned();
    }
    receiver
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_configured_servers_are_listed_and_no_invented_ones() {
        let kind = ServiceKind::PushService;
        Server::new(kind, "real.push.test").attempt().end(Ok(()));
        for address in [
            "real.push.test",
            "invented.push.test",
            "removed.test",
            "https://a.test/secret",
        ] {
            Server::new(kind, address).attempt().end(Err(msg::server_silent(1)));
        }
        let configured = ["*.push.test", "https://a.test/secret"].map(|it| Destination::new("web_push", it, None));
        let servers = of_destinations(kind, &configured).into_iter().flat_map(|it| it.servers);
        assert_eq!(Vec::from_iter(servers.map(|it| it.name)), ["real.push.test", "a.test"]);
    }
}
