//! The servers that referrals have named, each with its health and its idle connections, like a controller.
//!
//! A failure of such a server is its own: the controller that named it stays in service.

use std::sync::Arc;

use parking_lot::Mutex;
use quorate_outbound::Account;
use quorate_pacing::REFERRED;
use tokio::time::Instant;

use crate::{
    controller::Endpoint,
    limits::{REFERRED_SERVER_KEPT, REFERRED_SERVERS_MAX},
    settings::Controller,
};

#[derive(Default)]
pub(crate) struct ReferredServers {
    /// Each server with the time at which it was last named.
    servers: Mutex<Vec<(Arc<Endpoint>, Instant)>>,
    account: Arc<Account>,
}

impl ReferredServers {
    pub(crate) fn new(account: Arc<Account>) -> Self {
        Self {
            servers: Mutex::default(),
            account,
        }
    }

    /// The server that a referral has just named.
    pub(crate) fn named(&self, server: &Controller) -> Arc<Endpoint> {
        let (mut all, now) = (self.servers.lock(), Instant::now());
        if let Some((endpoint, named)) = all.iter_mut().find(|(endpoint, _)| endpoint.at == *server) {
            *named = now;
            return Arc::clone(endpoint);
        }
        if all.len() >= REFERRED_SERVERS_MAX {
            all.remove(0);
        }
        let mut endpoint = Endpoint::new(server.clone(), Arc::clone(&self.account));
        endpoint.account_key.insert_str(0, REFERRED);
        let endpoint = Arc::new(endpoint);
        all.push((Arc::clone(&endpoint), now));
        endpoint
    }

    /// Those that were named recently.
    pub(crate) fn all(&self) -> Vec<Arc<Endpoint>> {
        let mut all = self.servers.lock();
        all.retain(|(_, named)| named.elapsed() < REFERRED_SERVER_KEPT);
        all.iter().map(|(endpoint, _)| Arc::clone(endpoint)).collect()
    }
}
