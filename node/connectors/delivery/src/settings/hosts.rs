//! The hosts that a gateway connects to.

use quorate_address::url::UrlParts;

use super::{Gateway, HttpAuthentication, Kind, OAuth2, Proxy};

impl Gateway {
    /// The names and addresses of its servers, or of the proxies in front of them.
    #[must_use]
    pub fn hosts(&self) -> Vec<String> {
        let of_tokens = |it: &OAuth2| first_hop(&it.token_url, it.proxy.as_ref());
        match &self.kind {
            Kind::Smtp(smtp) => {
                let servers = smtp.servers.iter().map(|it| it.host.clone());
                servers
                    .chain(smtp.authentication.oauth2().and_then(of_tokens))
                    .collect()
            }
            Kind::Smpp(smpp) => smpp.servers.iter().map(|it| it.host.clone()).collect(),
            Kind::Http(http) => {
                let mut hosts = Vec::from_iter(first_hop(&http.url, http.proxy.as_ref()));
                if let HttpAuthentication::OAuth2(oauth2) = &http.authentication {
                    hosts.extend(of_tokens(oauth2));
                }
                hosts
            }
            Kind::Console => Vec::new(),
        }
    }
}

fn first_hop(url: &str, proxy: Option<&Proxy>) -> Option<String> {
    match proxy {
        Some(proxy) => Some(proxy.host.clone()),
        None => Some(UrlParts::parse(url).ok()?.host.to_owned()),
    }
}
