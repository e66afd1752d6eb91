//! The keys that this node has fetched from clients' URLs.
//!
//! Only a token whose key is unknown waits for a server that is slow or down.

use std::collections::HashMap;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::audit::FederationProblem as Problem;
use quorate_core::federation::Federation;
use quorate_core::{Client, ClientId, Revision};
use quorate_oauth::jwt::{self, Jwt, JwtError};
use quorate_pacing::ServiceKind;
use quorate_signing::PublicKey;
use serde_json::Value;
use tokio::task::JoinHandle;
use tokio::time::timeout;

use super::client_auth::unverified;
use super::{IdentityProvider, Rejection, limits};

/// Each has the revision of its client, whose URL may change.
#[derive(Default)]
pub(super) struct KeySets(Mutex<HashMap<ClientId, (Revision, Arc<Source>)>>);

#[derive(Default)]
struct Source {
    set: Mutex<KeySet>,
    fetching: tokio::sync::Mutex<()>,
}

#[derive(Clone, Default)]
struct KeySet {
    keys: Arc<[PublicKey]>,
    fetched_ms: u64,
    tried_ms: u64,
    failure: Option<String>,
}

impl IdentityProvider {
    /// Verifies a token with the keys at a URL. While the URL is down, its last keys stay in use for a day.
    pub(super) async fn verify_by_url<'a>(
        &self,
        client: &Client,
        url: &str,
        token: &'a Jwt,
    ) -> Result<&'a Value, Rejection> {
        let federation = client.federation.as_deref().ok_or(Problem::UnknownClient)?;
        let (source, now_ms) = (self.key_sets.of(client), self.now_ms());
        let set = source.current(now_ms);
        if token.verify(&set.keys) == Err(JwtError::Signature) {
            let _ = self.fetch_keys(source.clone(), federation, url).await;
        } else if now_ms.abs_diff(set.fetched_ms) > limits::KEY_SET_MS {
            let fetch = self.fetch_keys(source.clone(), federation, url);
            // The key may have been withdrawn.
            if set.failure.is_none() || now_ms.abs_diff(set.tried_ms) > limits::KEY_SET_FAILURE_MS {
                let _ = timeout(limits::KEY_SET_WAIT, fetch).await;
            }
        }
        let set = source.current(now_ms);
        match (token.verify(&set.keys), &set.failure) {
            (Err(JwtError::Signature), Some(why)) => {
                Err(Rejection::new(Problem::Unreachable, format_args!("{url}: {why}")))
            }
            (verified, _) => verified.map_err(|error| unverified(error, &set.keys)),
        }
    }

    /// Fetches the keys in the background, unless that has just been tried.
    fn fetch_keys(&self, source: Arc<Source>, client: &Federation, url: &str) -> JoinHandle<()> {
        let (http, clock) = (self.http.clone(), self.deps.clock.clone());
        let (client, url) = (client.clone(), url.to_owned());
        tokio::spawn(async move {
            let _turn = source.fetching.lock().await;
            if clock.now_ms().abs_diff(source.set.lock().tried_ms) <= limits::KEY_SET_RETRY_MS {
                return;
            }
            let body = http.send(ServiceKind::KeySet, &client, &url, None).await;
            let keys = body.and_then(|it| jwt::read_published_keys(&it).ok_or("it is not a usable key set".to_owned()));
            let mut set = source.set.lock();
            set.tried_ms = clock.now_ms();
            match keys {
                Ok(keys) => (set.keys, set.fetched_ms, set.failure) = (keys.into(), set.tried_ms, None),
                Err(why) => set.failure = Some(why),
            }
        })
    }
}

impl KeySets {
    fn of(&self, client: &Client) -> Arc<Source> {
        let mut all = self.0.lock();
        let entry = all.entry(client.id).or_default();
        if entry.0 != client.revision {
            *entry = (client.revision, Arc::default());
        }
        entry.1.clone()
    }
}

impl Source {
    fn current(&self, now_ms: u64) -> KeySet {
        let mut set = self.set.lock();
        if now_ms.abs_diff(set.fetched_ms) > quorate_core::limits::DAY_MS {
            set.keys = Arc::default();
        }
        set.clone()
    }
}
