//! Every server that the node's file or the cluster's settings name, by kind of service.

use std::sync::Arc;

use quorate_adapters::gateways::Gateways;
use quorate_adapters::web_push::PushSettings;
use quorate_app::Administrator;
use quorate_backup::BackupPlace;
use quorate_core::{CaptchaKind, Client, HttpProxy, State};
use quorate_monitoring::destination::{Destination, Destinations};
use quorate_outbound::{Proxy, ServiceKind};

use super::UseCases;
use crate::boot::merged::{Merged, Sources};

pub(super) fn live(parts: &UseCases, settings: Arc<Merged>) -> Destinations {
    let (administrator, gateways) = (parts.administrator.clone(), parts.gateways.clone());
    Arc::new(move |kind| of_kind(kind, &settings.now(), &administrator, &gateways))
}

fn of_kind(
    kind: ServiceKind,
    sources: &Sources,
    administrator: &Administrator,
    gateways: &Gateways,
) -> Vec<Destination> {
    let (state, file) = (&*sources.state, &sources.file);
    match kind {
        ServiceKind::SyslogServer => {
            let of_cluster = sources.syslog();
            let of_file = file.syslog.iter().map(|it| &*it.address);
            of_connector(of_file.chain(of_cluster.iter().map(|it| it.address())))
        }
        ServiceKind::AlertReceiver => {
            let receivers = sources.alerts().receivers;
            let of_cluster = receivers
                .iter()
                .filter_map(|it| stored_server(&it.proxy).or(Some(&*it.url.as_ref()?.host)));
            let of_file = file.webhooks.iter().map(|it| server(&it.proxy).unwrap_or(&it.url));
            of_connector(of_file.chain(of_cluster))
        }
        _ if sources.is_witness => Vec::new(),
        // These are reached by their addresses.
        ServiceKind::NameServer | ServiceKind::RadiusDevice => Vec::new(),
        ServiceKind::Directory => {
            let enabled = state.directories().filter(|it| it.enabled);
            of_connector(enabled.flat_map(|it| administrator.directories.directory_standing(it).hosts))
        }
        ServiceKind::Upstream => of_connector(state.upstreams().filter(|it| it.enabled).flat_map(|it| &it.servers)),
        ServiceKind::Gateway => of_connector(gateways.hosts(&Vec::from_iter(state.gateways().cloned()))),
        ServiceKind::PushService => push_services(&sources.web_push()),
        ServiceKind::Recaptcha => {
            let profiles = state
                .captchas()
                .filter(|it| it.enabled && it.kind != CaptchaKind::BuiltIn);
            Vec::from_iter(profiles.map(|it| Destination::new(&it.name, &it.service_url, stored_server(&it.proxy))))
        }
        ServiceKind::KeySet => of_clients(state, |client| match client.entra() {
            Some(entra) => Some(entra.keys_url().into()),
            None => client.oidc()?.jwks_uri.clone(),
        }),
        ServiceKind::LogoutReceiver => of_clients(state, |it| it.oidc()?.backchannel_logout_uri.clone()),
        ServiceKind::SamlMetadata => of_clients(state, |it| it.saml()?.metadata_url.clone()),
        ServiceKind::RevocationList => {
            let profiles = state.tls_profiles().filter(|it| it.enabled);
            let lists = profiles.flat_map(|it| it.crl_urls.iter().map(move |list| (it, &list.url)));
            Vec::from_iter(lists.map(|(it, url)| Destination::new(&it.name, url, stored_server(&it.proxy))))
        }
        ServiceKind::AddressSource => {
            let enabled = state.address_sources().filter(|it| it.enabled);
            let hosts = enabled.filter_map(|it| Some((it, &it.url.as_ref()?.host)));
            Vec::from_iter(hosts.map(|(it, host)| Destination::new(&it.name, host, stored_server(&it.proxy))))
        }
        ServiceKind::BackupStorage => match sources.backup().map(|it| it.place) {
            Some(BackupPlace::Bucket(bucket)) => {
                let proxy = server(&bucket.proxy);
                vec![Destination::new(&bucket.name, &bucket.endpoint.authority(), proxy)]
            }
            Some(BackupPlace::Directory(_)) | None => Vec::new(),
        },
        ServiceKind::Acme => {
            let acme = sources.https().acme;
            Vec::from_iter(acme.map(|it| Destination::new("https", &it.directory, server(&it.proxy))))
        }
    }
}

/// These need no owner, because their connector reports their health.
fn of_connector(addresses: impl IntoIterator<Item: AsRef<str>>) -> Vec<Destination> {
    Vec::from_iter(addresses.into_iter().map(|it| Destination::new("", it.as_ref(), None)))
}

fn of_clients(state: &State, url: impl Fn(&Client) -> Option<Box<str>>) -> Vec<Destination> {
    Vec::from_iter(state.clients().filter(|it| it.enabled).filter_map(|client| {
        let proxy = stored_server(&client.federation.as_ref()?.proxy);
        Some(Destination::new(&client.name, &url(client)?, proxy))
    }))
}

/// A site without phones must not look up the built-in services. A wake-up's deadline allows for a slow first lookup.
fn push_services(settings: &PushSettings) -> Vec<Destination> {
    let built_in = PushSettings::default().services;
    Vec::from_iter(settings.services.iter().map(|service| {
        let destination = Destination::new("web_push", service, server(&settings.proxy));
        match settings.proxy.is_none() && built_in.contains(service) {
            true => destination.on_demand(),
            false => destination,
        }
    }))
}

fn server(proxy: &Option<Proxy>) -> Option<&str> {
    Some(&proxy.as_ref()?.server)
}

fn stored_server(proxy: &Option<HttpProxy>) -> Option<&str> {
    Some(&proxy.as_ref()?.server)
}
