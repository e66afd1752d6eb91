//! The list of allowed push services.

use quorate_address::url::UrlParts;
use quorate_core::cluster_settings::WebPush;
use quorate_outbound::{Content, Proxy};
use quorate_seal::KeyRing;

use crate::proxy::open_proxy;

/// The push services that a node may contact, and how it reaches them.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PushSettings {
    /// `HOST` or `*.DOMAIN`, with `:PORT` unless that is 443. Empty if no phone is woken.
    pub services: Vec<String>,
    /// An email address for the services; without one they get a portal's URL.
    pub contact: Option<String>,
    /// Verifies their certificates, instead of the system's authorities.
    pub ca: Option<Content>,
    /// An HTTP proxy through which they are reached.
    pub proxy: Option<Proxy>,
}

impl Default for PushSettings {
    fn default() -> Self {
        Self {
            services: WebPush::default().services,
            contact: None,
            ca: None,
            proxy: None,
        }
    }
}

impl PushSettings {
    /// The cluster's settings.
    pub fn open(stored: &WebPush, keys: &KeyRing) -> Self {
        PushSettings {
            services: stored.services.clone(),
            contact: stored.contact.clone(),
            ca: stored.route.ca_pem.as_deref().map(Content::text),
            proxy: open_proxy(keys, stored.route.proxy.as_ref()),
        }
    }

    /// The origin of an endpoint, if it belongs to one of the services. Users choose endpoints, so this is what keeps
    /// them from having requests sent into the operator's network. It compares the exact text that is then
    /// requested: normalising it would allow spellings that the HTTP client reads differently.
    pub fn origin_of<'a>(&self, endpoint: &'a str) -> Option<&'a str> {
        let url = UrlParts::parse(endpoint).ok().filter(|url| url.scheme == "https")?;
        let (authority, path) = (url.authority, url.rest.strip_prefix('/')?);
        let is_allowed = self.service_of(authority).is_some() && path.bytes().all(|it| it.is_ascii_graphic());
        is_allowed.then(|| &endpoint[..endpoint.len() - path.len() - 1])
    }

    /// The entry of the list that covers a host and its port.
    pub(super) fn service_of(&self, authority: &str) -> Option<&str> {
        let is_plain = |labels: &str| {
            labels
                .bytes()
                .all(|it| it.is_ascii_alphanumeric() || b".-".contains(&it))
        };
        let is_it = |service: &String| match service.strip_prefix('*') {
            Some(domain) => authority.strip_suffix(domain).is_some_and(is_plain),
            None => authority == service,
        };
        self.services.iter().find(|it| is_it(it)).map(String::as_str)
    }
}

#[cfg(test)]
mod tests {
    use quorate_app::setting_syntax::push_service;

    use super::*;

    #[test]
    fn every_channel_of_chrome_is_served_by_default() {
        for host in ["fcm.googleapis.com", "jmt17.google.com"] {
            assert!(
                PushSettings::default()
                    .origin_of(&format!("https://{host}/fcm/send/a"))
                    .is_some()
            );
        }
    }

    #[test]
    fn only_endpoints_of_listed_services_have_an_origin() {
        let listed = ["Push.test:443", "*.wake.test"].into_iter().filter_map(push_service);
        let push = PushSettings {
            services: listed.collect(),
            ..PushSettings::default()
        };
        assert_eq!(push.origin_of("https://push.test/a?b"), Some("https://push.test"));
        assert_eq!(push.origin_of("https://a.wake.test/"), Some("https://a.wake.test"));
        for other in [
            "http://push.test/a",
            "https://push.test:8443/a",
            "https://push.test.inner.test/a",
            "https://push.test@inner.test/a",
            "https://inner.test?.wake.test/a",
            "https://inner.test/.wake.test/a",
            "https://awake.test/a",
            "https://push.test/a\r\nb",
        ] {
            assert_eq!(push.origin_of(other), None, "{other}");
        }
        assert_eq!(push_service("*"), None);
    }
}
