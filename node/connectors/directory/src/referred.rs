//! The servers that referrals have named, each with its health and its idle connections, like a controller.
//!
//! A failure of such a server is its own: the controller that named it stays in service. For the same reason, each
//! has its own count of wrong passwords, which other nodes do not share.

use std::sync::Arc;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::{
    controller::Endpoint,
    limits::{REFERRED_SERVER_KEPT, REFERRED_SERVERS_MAX},
    settings::Controller,
};

/// Each server with the time at which it was last named.
#[derive(Default)]
pub(crate) struct ReferredServers(Mutex<Vec<(Arc<Endpoint>, Instant)>>);

impl ReferredServers {
    /// The server that a referral has just named.
    pub(crate) fn named(&self, server: &Controller) -> Arc<Endpoint> {
        let (mut all, now) = (self.0.lock(), Instant::now());
        if let Some((endpoint, named)) = all.iter_mut().find(|(endpoint, _)| endpoint.at == *server) {
            *named = now;
            return Arc::clone(endpoint);
        }
        if all.len() >= REFERRED_SERVERS_MAX {
            all.remove(0);
        }
        let endpoint = Arc::new(Endpoint::new(server.clone(), Arc::default()));
        all.push((Arc::clone(&endpoint), now));
        endpoint
    }

    /// Those that were named recently.
    pub(crate) fn all(&self) -> Vec<Arc<Endpoint>> {
        let mut all = self.0.lock();
        all.retain(|(_, named)| named.elapsed() < REFERRED_SERVER_KEPT);
        all.iter().map(|(endpoint, _)| Arc::clone(endpoint)).collect()
    }
}
