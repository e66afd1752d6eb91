//! Starts the LDAP front end on the configured addresses.

use std::sync::Arc;

use quorate_adapters::directories::LdapDirectories;
use quorate_ldap_front::{FrontEnd, Listener, Server};
use quorate_member::{SystemClock, SystemEntropy};
use quorate_monitoring::metrics::Metrics;
use quorate_seal::KeyRing;
use quorate_web::bind_tls;

use super::UseCases;
use crate::boot::BootError;
use crate::boot::listeners::Tls;
use crate::config::Config;

/// Without addresses, the server does nothing.
pub(super) async fn serve(
    config: &Config,
    parts: &UseCases,
    keys: Arc<KeyRing>,
    tls: &Tls,
    metrics: &Metrics,
) -> Result<Server, BootError> {
    let mut listeners = Vec::new();
    for (addresses, is_ldaps) in [(&config.ldap.listen, false), (&config.ldap.ldaps_listen, true)] {
        for address in addresses {
            let socket = bind_tls(*address).await?;
            tracing::info!(%address, is_ldaps, "serving LDAP");
            listeners.push(Listener { socket, is_ldaps });
        }
    }
    let front = FrontEnd {
        authenticator: parts.authenticator.clone(),
        replica: parts.isolator.clone(),
        directories: LdapDirectories::new(
            keys,
            parts.replica.clone(),
            config.node.name.clone(),
            parts.accounts.clone(),
        ),
        detours: parts.detours.clone(),
        clock: Arc::new(SystemClock),
        entropy: Arc::new(SystemEntropy),
        drain: parts.drain.clone(),
        tls: tls.without_alpn(),
        metrics: quorate_ldap_front::Metrics::register(&metrics.registry)?,
        exempt: quorate_ldap_front::ExemptBinds::default(),
    };
    Ok(Server::start(front, listeners))
}
