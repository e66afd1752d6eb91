//! The real implementation of the port: the use cases of `quorate-app`.

use std::collections::HashMap;
use std::net::IpAddr;
use std::pin::Pin;
use std::sync::Arc;

use parking_lot::RwLock;
use quorate_app::isolation::serves_in_isolation;
use quorate_app::{
    AccessRequest, Answer, Authenticator, Backlog, ClientSecrets, Clock, CommitBlocker, Replica, Silence, TimeAhead,
};
use quorate_core::{ClientId, Revision};
use quorate_message::msg;
use quorate_radius::SharedSecret;

use crate::limits::SIGNING_KEYS_MAX;
use crate::port::{Candidate, Logins};
use crate::{BindError, Config, Eap, Metrics, RadiusServer};

type Started = Result<RadiusServer, BindError>;

/// Processes logins with [`Authenticator`], and finds clients in the replicated state.
pub struct AppLogins {
    pub(crate) authenticator: Arc<Authenticator>,
    client_secrets: Arc<ClientSecrets>,
    pub(crate) replica: Arc<dyn Replica>,
    clock: Arc<dyn Clock>,
    signing_keys: SigningKeys,
    eap: Option<Arc<Eap>>,
}

impl AppLogins {
    /// `replica` and `clock` must be those of the authenticator.
    pub fn new(
        authenticator: Arc<Authenticator>,
        client_secrets: Arc<ClientSecrets>,
        replica: Arc<dyn Replica>,
        clock: Arc<dyn Clock>,
    ) -> Self {
        Self {
            authenticator,
            client_secrets,
            replica,
            clock,
            signing_keys: SigningKeys::default(),
            eap: None,
        }
    }

    /// Adds EAP to the methods that are served.
    #[must_use]
    pub fn with_eap(self, eap: Arc<Eap>) -> Self {
        Self { eap: Some(eap), ..self }
    }

    /// Starts a RADIUS server for these logins.
    ///
    /// The future is boxed so that the server's generic code is compiled in this crate, which release builds optimise
    /// fully, and not in the caller's.
    #[inline(never)]
    pub fn serve(self, config: Config, metrics: Metrics) -> Pin<Box<dyn Future<Output = Started> + Send>> {
        Box::pin(RadiusServer::start(config, self, metrics))
    }
}

impl Logins for AppLogins {
    fn candidates(&self, source: IpAddr) -> Vec<Candidate> {
        let state = self.replica.state();
        let opened = self.client_secrets.candidates(&state, source);
        opened
            .into_iter()
            .map(|candidate| self.signing_keys.prepare(candidate))
            .collect()
    }

    fn authenticate(&self, request: AccessRequest) -> impl Future<Output = Answer> + Send {
        self.authenticator.authenticate(request)
    }

    fn follows_verified_factor(&self, request: &AccessRequest) -> bool {
        self.authenticator.follows_verified_factor(request)
    }

    fn cause_of_delay(&self) -> Silence {
        self.authenticator.cause_of(Silence::Late)
    }

    fn backlog(&self) -> Backlog {
        self.authenticator.backlog()
    }

    fn is_sealed(&self) -> bool {
        self.authenticator.is_sealed()
    }

    fn hindrance(&self) -> Option<String> {
        if self.is_sealed() {
            let node = self.replica.status().node;
            let is_witness = self.replica.state().node(node).is_some_and(|node| node.witness);
            let why = match is_witness {
                true => msg::this_node_is_a_witness(),
                false => self.authenticator.why_sealed(),
            };
            return Some(why.to_string());
        }
        let status = self.replica.commit_status();
        if let Some(standstill) = CommitBlocker::of(&status) {
            return Some(standstill.to_string());
        }
        if self.replica.is_cut_off() {
            return Some(msg::isolation_waits_for_link().to_string());
        }
        let ahead = TimeAhead::at(&*self.replica, self.clock.now_ms());
        ahead.map(|ahead| ahead.to_string())
    }

    fn hindrance_at(&self, client: ClientId) -> Option<String> {
        let is_served = serves_in_isolation(&*self.replica, client, self.clock.now_ms());
        (!is_served).then(|| self.hindrance())?
    }

    fn eap(&self) -> Option<Arc<Eap>> {
        self.eap.clone()
    }

    fn now_ms(&self) -> u64 {
        self.clock.now_ms()
    }
}

/// The clients' secrets with precomputed HMAC key schedules, by client and revision.
#[derive(Default)]
struct SigningKeys {
    by_client: RwLock<HashMap<ClientId, CachedKeys>>,
}

type CachedKeys = (Revision, Arc<[SharedSecret]>);

impl SigningKeys {
    fn prepare(&self, candidate: quorate_app::Candidate) -> Candidate {
        let quorate_app::Candidate { client, secrets } = candidate;
        if let Some((revision, keys)) = self.by_client.read().get(&client.id)
            && *revision == client.revision
        {
            return Candidate {
                secrets: Arc::clone(keys),
                client,
            };
        }
        let keys: Arc<[SharedSecret]> = secrets.iter().map(|octets| SharedSecret::new(octets)).collect();
        let mut by_client = self.by_client.write();
        if by_client.len() >= SIGNING_KEYS_MAX {
            by_client.clear();
        }
        by_client.insert(client.id, (client.revision, Arc::clone(&keys)));
        Candidate { secrets: keys, client }
    }
}
