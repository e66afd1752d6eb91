//! An LDAP server (RFC 4511) whose binds are logins, for applications that speak nothing else.
//!
//! ```text
//! application ── server ── connection ─┬─ bind ── resolve ── Authenticator
//!                                      └─ relay ── the client's directory
//! ```
//!
//! - The source address selects the client. It is looked up again for each request, and so is the user who has bound.
//! - A search goes over a connection of its own, on which the application's account or the user has bound. Quorate's
//!   service account only resolves names, because it may be able to read more than they can.
//! - An application must not find another way to check a password, so it gets neither referrals nor password attributes.
//!
//! Messages are read with the BER reader that also screens the directories' answers. A full codec would have to
//! understand every filter and control to pass it on, whereas this crate relays their bytes.
//!
//! Caveat: a connection handles one request at a time, so Abandon has no effect and persistent searches time out.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a test may stop at the first surprise"))]

mod bind;
mod connection;
mod detour;
mod exempt;
mod exempt_name;
mod limits;
mod metrics;
mod relay;
mod resolve;
mod server;
mod wire;

use std::net::IpAddr;
use std::sync::Arc;

use quorate_adapters::directories::{LdapDirectories, OpenedDirectory};
use quorate_app::detours::Detours;
use quorate_app::{Authenticator, Clock, Drain, Entropy, Replica};
use quorate_core::{Client, Directory, DirectoryId};
use rustls::ServerConfig;

pub use self::exempt::ExemptBinds;
pub use self::metrics::Metrics;
pub use self::server::{Listener, Server};
#[doc(hidden)]
pub use self::wire::fuzz;
use self::wire::response::LdapResult;

/// What all connections share.
pub struct FrontEnd {
    pub authenticator: Arc<Authenticator>,
    pub replica: Arc<dyn Replica>,
    /// Apart from those that logins use, so that a busy application cannot fill their queues with its searches.
    pub directories: LdapDirectories,
    pub detours: Arc<Detours>,
    pub clock: Arc<dyn Clock>,
    pub entropy: Arc<dyn Entropy>,
    pub drain: Arc<Drain>,
    /// For LDAPS and StartTLS.
    pub tls: Arc<ServerConfig>,
    pub metrics: Metrics,
    pub exempt: ExemptBinds,
}

impl FrontEnd {
    /// The LDAP client with the most specific network around an address. If it is disabled, no other takes its place.
    fn client_at(&self, source: IpAddr) -> Option<Arc<Client>> {
        let state = self.replica.state();
        let matches = state
            .clients()
            .filter(|client| client.ldap.is_some())
            .flat_map(|client| {
                let networks = client.networks.iter().filter(|network| network.contains(source));
                networks.map(move |network| (network.prefix(), client))
            });
        let (_, client) = matches.max_by_key(|(prefix, _)| *prefix)?;
        client.enabled.then(|| client.clone())
    }

    fn directory(&self, id: DirectoryId) -> Result<(Arc<Directory>, Arc<OpenedDirectory>), LdapResult> {
        let directory = self.replica.state().directory(id).filter(|it| it.enabled).cloned();
        let opened = directory.as_ref().and_then(|it| self.directories.adapter(it).ok());
        directory.zip(opened).ok_or(LdapResult::NO_DIRECTORY)
    }
}
