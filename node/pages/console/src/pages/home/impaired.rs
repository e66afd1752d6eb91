//! The findings about outside services that fail or are slow at any node.

use std::collections::BTreeMap;

use quorate_app::nodes::{Health, Service, ServiceKind, Survey};
use quorate_core::State;

use super::findings::Finding;
use crate::prelude::*;

/// Those that may be the headline because logins are affected, and the others.
pub(super) fn findings(state: &State, survey: &Survey) -> (Vec<Finding>, Vec<Finding>) {
    let mut views = BTreeMap::<_, Vec<_>>::new();
    for service in survey
        .reports()
        .flat_map(|(_, report)| report.impaired.iter().flatten())
    {
        // All failing receivers share one finding.
        let key = (!is_failing_receiver(service)).then_some((&service.kind, &service.name));
        views.entry(key).or_default().push(service);
    }
    let (mut of_logins, mut others) = (Vec::new(), Vec::new());
    for views in views.into_values() {
        let worst = views
            .iter()
            .max_by_key(|it| (it.stops_logins, it.outage.is_some(), is_failing(it)));
        let Some(worst) = worst else { continue };
        let onsets = views
            .iter()
            .flat_map(|it| &it.servers)
            .filter_map(|it| it.down_since_ms);
        let list = match worst.kind() {
            Some(ServiceKind::Directory | ServiceKind::Gateway | ServiceKind::Upstream) if is_failing(worst) => {
                &mut of_logins
            }
            _ => &mut others,
        };
        list.push(finding(state, worst).since(onsets.min()));
    }
    (of_logins, others)
}

fn finding(state: &State, service: &Service) -> Finding {
    let (name, tone) = (
        &service.name,
        if service.stops_logins { Tone::Bad } else { Tone::Warning },
    );
    let with_test = |what: Text, address: Option<String>| {
        let remedy = t("Run its test to see which step fails.");
        Finding::new(tone, what.with("name", name), remedy, address.unwrap_or_default())
            .action(t("Check the connection"))
    };
    let with_servers = |what: Text| {
        let servers = Text::list(service.servers.iter().map(|it| &it.name));
        let detail = service.outage.clone().map_or(servers, |why| why.text());
        Finding::new(tone, what.with("name", format!("{}:{name}", service.kind)), detail, "")
    };
    match service.kind() {
        _ if !is_failing(service) => with_servers(t("The outside service {name} is slow")),
        _ if is_failing_receiver(service) => {
            let what = t("Alerts or syslog messages are not being delivered");
            Finding::new(tone, what, t("Check the receivers."), "/alerts")
        }
        Some(ServiceKind::Directory) => {
            let what = match service.outage {
                Some(_) => t("The directory {name} is not responding"),
                None => t("A server of the directory {name} is not responding"),
            };
            with_test(
                what,
                state
                    .directory_by_name(name)
                    .map(|it| format!("/directories/{}", it.id)),
            )
        }
        Some(ServiceKind::Gateway) => {
            let address = state.gateway_by_name(name).map(|it| format!("/gateways/{}", it.id));
            with_test(t("The message gateway {name} is not delivering"), address)
        }
        _ => with_servers(t("The outside service {name} is failing")),
    }
}

fn is_failing(service: &Service) -> bool {
    service.servers.iter().any(|it| it.health == Health::Down)
}

fn is_failing_receiver(service: &Service) -> bool {
    matches!(
        service.kind(),
        Some(ServiceKind::SyslogServer | ServiceKind::AlertReceiver)
    ) && is_failing(service)
}
