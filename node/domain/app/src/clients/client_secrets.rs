//! Finds the clients that may have sent a packet, with their shared secrets opened.
//!
//! Opening a secret takes a microsecond, and every packet needs the secrets of all clients with its source address, so
//! opened secrets are cached by client and revision. A new revision replaces the cached entry. The entry of a deleted
//! client stays until the cache is cleared, but is never returned because the state no longer has that client.

use std::collections::HashMap;
use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::RwLock;
use quorate_core::{Client, ClientId, Revision, State};
use quorate_seal::{KeyRing, SealError};
use zeroize::Zeroizing;

use crate::cluster::aad::secret_aad;
use crate::limits;

/// The opened shared secrets of one client: one, or two during a rotation.
pub type Secrets = Arc<[Zeroizing<Vec<u8>>]>;

/// A client that may have sent a packet.
#[derive(Clone)]
pub struct Candidate {
    pub client: Arc<Client>,
    /// One of them matches the packet, if this is the right client.
    pub secrets: Secrets,
}

/// The opened secrets of all clients that have sent packets to this node.
pub struct ClientSecrets {
    keys: Arc<KeyRing>,
    opened: RwLock<HashMap<ClientId, (Revision, Secrets)>>,
}

impl ClientSecrets {
    #[must_use]
    pub fn new(keys: Arc<KeyRing>) -> Self {
        Self {
            keys,
            opened: RwLock::new(HashMap::new()),
        }
    }

    /// Clients whose networks include the address, longest prefix first, including disabled clients. A client whose
    /// secrets cannot be opened with this node's key is left out, and an error is logged.
    pub fn candidates(&self, state: &State, source: IpAddr) -> Vec<Candidate> {
        let clients = state.client_candidates(source);
        clients.filter_map(|client| self.candidate(client)).collect()
    }

    /// A client with its secrets, if they can be opened.
    pub fn candidate(&self, client: &Arc<Client>) -> Option<Candidate> {
        match self.secrets(client) {
            Ok(secrets) => Some(Candidate {
                client: Arc::clone(client),
                secrets,
            }),
            Err(error) => {
                tracing::error!(
                    client = %client.id, name = &*client.name, %error,
                    "a client's shared secret cannot be decrypted; its packets are ignored"
                );
                None
            }
        }
    }

    fn secrets(&self, client: &Client) -> Result<Secrets, SealError> {
        if let Some((revision, secrets)) = self.opened.read().get(&client.id)
            && *revision == client.revision
        {
            return Ok(Arc::clone(secrets));
        }
        let aad = secret_aad(client.id);
        let secrets = client
            .secrets
            .iter()
            .map(|sealed| self.keys.open(aad, sealed.as_bytes()));
        let secrets: Secrets = secrets.collect::<Result<Vec<_>, _>>()?.into();
        let mut opened = self.opened.write();
        if opened.len() >= limits::CACHED_CLIENTS {
            opened.clear();
        }
        opened.insert(client.id, (client.revision, Arc::clone(&secrets)));
        Ok(secrets)
    }
}
