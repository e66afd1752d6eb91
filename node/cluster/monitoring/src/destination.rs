//! The servers that the settings name, and the job that keeps their names resolved.

use std::sync::Arc;
use std::time::Duration;

use quorate_address::url::UrlParts;
use quorate_app::jobs;
use quorate_outbound::{ServiceKind, host_and_port};
use strum::IntoEnumIterator;

/// How soon a server that was just configured is resolved.
const NAMES_INTERVAL: Duration = Duration::from_secs(2);

/// Returns the servers of a kind in the current settings.
pub type Destinations = Arc<dyn Fn(ServiceKind) -> Vec<Destination> + Send + Sync>;

/// A configured server.
pub struct Destination {
    /// The object or section that names it.
    pub(crate) owner: String,
    /// A URL, `HOST:PORT`, a host, or `*.DOMAIN`.
    pub(crate) address: String,
    /// What this node resolves to reach it.
    host: Option<String>,
}

impl Destination {
    pub fn new(owner: &str, address: &str, proxy: Option<&str>) -> Self {
        let first_hop = Some(proxy.unwrap_or(authority(address))).filter(|it| !it.starts_with('*'));
        Self {
            owner: owner.to_owned(),
            address: address.to_owned(),
            host: first_hop.and_then(host_and_port).map(|(host, _)| host.to_owned()),
        }
    }

    /// Has its name resolved only when it is first used.
    #[must_use]
    pub fn on_demand(self) -> Self {
        Self { host: None, ..self }
    }
}

/// Leaves out the rest of a URL, which may contain a secret.
pub(crate) fn authority(address: &str) -> &str {
    match address.contains('/') {
        true => UrlParts::parse(address).map_or("", |url| url.authority),
        false => address,
    }
}

/// Has every configured name resolved before a login needs it.
pub(crate) async fn keep_names(destinations: Destinations) {
    loop {
        let all = Vec::from_iter(ServiceKind::iter().flat_map(&*destinations));
        quorate_outbound::keep_names(all.iter().filter_map(|it| it.host.as_deref()));
        jobs::pause(NAMES_INTERVAL).await;
    }
}
