//! `[https]`, `[console]`, `[portals]`, `[metrics]`, `[acme]` and `[web_push]`: the node's HTTPS settings.

use std::net::SocketAddr;
use std::path::PathBuf;

use quorate_adapters::web_push::PushSettings;
use quorate_address::url;
use quorate_app::{NetworkError, parse_networks, setting_syntax::push_service};
use quorate_core::Cidr;
use quorate_https::{AccountBinding, Acme, OwnCertificate, certificate_name, host_names};
use quorate_outbound::{Content, ServerUrl};
use quorate_web::Proxies;

use super::section::Section;

/// `[https]`: console, API, health and metrics over TLS.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Https {
    pub listen: Vec<SocketAddr>,
    /// The operator's own certificate; without one, ACME or the cluster's CA issues it.
    pub certificate: Option<OwnCertificate>,
    /// Host names and addresses that an issued certificate must have, in lower case.
    pub names: Vec<String>,
    pub proxies: Proxies,
}

/// `[console]`: who can reach the pages.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Console {
    /// Addresses of its own; empty for those of `[https]`.
    pub listen: Vec<SocketAddr>,
    /// The networks of its users; empty for all.
    pub networks: Vec<Cidr>,
}

/// `[portals]`: what portals need on this machine.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Portals {
    /// Further addresses, at which there is neither console nor administrative API, whatever host a request names.
    pub listen: Vec<SocketAddr>,
    /// The places of addresses in the MaxMind DB format, instead of the built-in countries.
    pub geo_file: Option<PathBuf>,
}

/// `[metrics]`: who can read `/metrics`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Metrics {
    /// The networks that need no token; empty if everybody needs one.
    pub networks: Vec<Cidr>,
}

impl Default for Metrics {
    fn default() -> Self {
        Metrics {
            networks: quorate_web::loopback(),
        }
    }
}

pub(super) fn read_https(section: &mut Section<'_, '_>, https: &mut Https) {
    if let Some(listen) = section.addresses("listen", "[::]:443") {
        https.listen = listen;
    }
    let chain = section.path("certificate", "/etc/quorate/tls.crt");
    let key = section.path("key", "/etc/quorate/tls.key");
    let right = "set both, or remove both to use a certificate from the cluster's CA";
    match (section.has("certificate"), section.has("key")) {
        (true, false) => section.complain("certificate", "needs a key", right),
        (false, true) => section.complain("key", "needs a certificate", right),
        _ => {}
    }
    https.certificate = chain
        .zip(key)
        .map(|(chain_file, key_file)| OwnCertificate { chain_file, key_file });
    let what = "a valid name for a certificate";
    https.names = section.list("names", what, "mfa.example.org", certificate_name);
    https.proxies.http = proxies(section, "http_proxies");
    https.proxies.tcp = proxies(section, "tcp_proxies");
}

pub(super) fn proxies(section: &mut Section<'_, '_>, key: &'static str) -> Vec<Cidr> {
    let proxies = networks(section, key);
    if proxies.iter().any(|network| network.prefix() == 0) {
        let right = "list only the addresses of your proxies";
        section.complain(key, "would allow any client to forge its source address", right);
    }
    proxies
}

fn networks(section: &mut Section<'_, '_>, key: &'static str) -> Vec<Cidr> {
    let parse = |text: &str| {
        parse_networks(text).map_err(|error| match error {
            NetworkError::Malformed(_) => None,
            error => Some(error.to_string()),
        })
    };
    let lists = section.list_with_hints(key, "an address or a network", "192.0.2.0/24", parse);
    lists.concat()
}

pub(super) fn read_console(section: &mut Section<'_, '_>, console: &mut Console) {
    console.listen = section.addresses("listen", "10.0.0.1:8443").unwrap_or_default();
    console.networks = networks(section, "networks");
}

pub(super) fn read_portals(section: &mut Section<'_, '_>, portals: &mut Portals) {
    portals.listen = section.addresses("listen", "192.0.2.1:443").unwrap_or_default();
    portals.geo_file = section.path("geo_file", "/var/lib/GeoIP/GeoLite2-City.mmdb");
}

pub(super) fn read_metrics(section: &mut Section<'_, '_>, metrics: &mut Metrics) {
    if section.is_empty_list("networks") {
        metrics.networks.clear();
    } else if section.has("networks") {
        metrics.networks = networks(section, "networks");
    }
}

pub(super) fn read_acme(section: &mut Section<'_, '_>, https: &Https) -> Option<Acme> {
    if !section.exists() {
        return None;
    }
    let directory = section.text("directory", "https://ca.example.org/directory");
    let directory = directory.map(|typed| url::web(&typed)).unwrap_or_default();
    if ServerUrl::parse(&directory).is_none_or(|url| url.scheme != "https") {
        let right = "write the authority's URL, as in directory = \"https://ca.example.org/directory\"";
        section.complain("directory", "must be an https URL", right);
    }
    if https.certificate.is_some() {
        let right = "keep only one of them";
        section.complain("directory", "has no effect with https.certificate", right);
    }
    if host_names(&https.names).is_empty() {
        let right = "add names = [\"mfa.example.org\"] to [https]";
        section.complain("directory", "requires at least one host name in https.names", right);
    }
    if !section.flag("agree_to_terms", false) {
        let right = "read the authority's terms of service, then write agree_to_terms = true";
        section.complain("agree_to_terms", "must be true", right);
    }
    Some(Acme {
        directory,
        names: host_names(&https.names),
        contact: section.text("contact", "pki@example.org"),
        ca: section.path("ca", "/etc/quorate/acme-ca.pem").map(Content::File),
        proxy: section.proxy("proxy", "proxy_password_file"),
        binding: read_binding(section),
    })
}

pub(super) fn read_web_push(section: &mut Section<'_, '_>, push: &mut PushSettings) {
    if section.is_empty_list("services") {
        push.services.clear();
    } else if section.has("services") {
        push.services = section.list("services", "a host name", "*.push.example.org", push_service);
    }
    push.contact = section.text("contact", "mfa@example.org");
    push.ca = section.path("ca", "/etc/quorate/proxy-ca.pem").map(Content::File);
    push.proxy = section.proxy("proxy", "proxy_password_file");
}

fn read_binding(section: &mut Section<'_, '_>) -> Option<AccountBinding> {
    let key_id = section.text("eab_key_id", "kid-1");
    let key_file = section.path("eab_key_file", "/etc/quorate/acme-eab.key");
    if section.has("eab_key_id") != section.has("eab_key_file") {
        let right = "set both, or neither";
        section.complain("eab_key_id", "must be set together with eab_key_file", right);
    }
    Some(AccountBinding {
        key_id: key_id?,
        key: Content::File(key_file?),
    })
}
