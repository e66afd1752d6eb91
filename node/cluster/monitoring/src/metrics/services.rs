//! The health of outside servers.

use quorate_app::detours::Detours;
use quorate_app::nodes::{Health, Service, ServiceKind};

use super::Scrape;

pub(super) fn collect(scrape: &mut Scrape, services: &[Service]) {
    let labels = ["kind", "name", "server"];
    let help = "0 if this outside server failed this node's last request, else 1.";
    let up = scrape.gauges("quorate_service_up", help, &labels);
    let help = "1 if this outside server works but answers this node slowly, else 0.";
    let slow = scrape.gauges("quorate_service_slow", help, &labels);
    let help = "0 if this gateway cannot be used or failed the last message from this node, else 1.";
    let gateways = scrape.gauges("quorate_gateway_up", help, &["gateway"]);
    let help = "0 if this directory controller failed to answer this node's last request, else 1.";
    let controllers = scrape.gauges("quorate_directory_controller_up", help, &["directory", "controller"]);
    let mut servers = Vec::from_iter(services.iter().flat_map(|it| it.servers.iter().map(move |to| (it, to))));
    // Two URLs at one host have the same labels, and the worse one counts.
    servers.sort_by_key(|(_, server)| (server.health, server.slow_ms));
    for (service, server) in servers {
        let labels = [&service.kind, &service.name, &server.name];
        let is_up = f64::from(server.health != Health::Down);
        up.with_label_values(&labels).set(is_up);
        slow.with_label_values(&labels).set(server.slow_ms.is_some().into());
        match service.kind() {
            Some(ServiceKind::Gateway) => gateways.with_label_values(&[&service.name]).set(is_up),
            Some(ServiceKind::Directory) => controllers.with_label_values(&labels[1..]).set(is_up),
            _ => {}
        }
    }
}

pub(super) fn detours(scrape: &mut Scrape, detours: &Detours) {
    let help = "1 while the named node cannot use its own route to this outside service, and a peer does that work.";
    let gauges = scrape.gauges("quorate_service_detour", help, &["sick_node", "kind", "name"]);
    for (node, kind, name) in detours.in_cluster() {
        gauges.with_label_values(&[&node, kind.into_str(), &name]).set(1.0);
    }
}
