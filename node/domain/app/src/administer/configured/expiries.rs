//! What expires in the objects that all nodes share.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::{Directory, State, TlsProfile, TlsProfileId};
use quorate_message::Message;
use quorate_tls_profile::Certificate;
use serde::Deserialize;

use super::ConfiguredObjects;
use crate::TlsStatus;
use crate::cluster::expiry::{Expiry, ExpiryKind};
use crate::users::webauthn::outdated_ms;

/// Revocation lists take long to verify, so a profile is read again only when it has changed.
pub(super) type ReadProfiles = Arc<Mutex<BTreeMap<TlsProfileId, (Arc<TlsProfile>, TlsStatus)>>>;

/// The only part of a directory's sealed settings that is read here.
#[derive(Deserialize)]
struct Connection {
    client_certificate_pem: Option<String>,
}

impl ConfiguredObjects {
    /// Those of all enabled objects. A node without the application key cannot read those of directories.
    #[must_use]
    pub fn expiries(&self) -> Vec<Expiry> {
        let (state, mut found) = (self.submitter.state(), Vec::new());
        let mut add = |kind, name: &str, expires_ms: Option<u64>| {
            found.extend(expires_ms.map(|expires_ms| Expiry::new(kind, name, expires_ms)));
        };
        for directory in state.directories().filter(|it| it.enabled) {
            let expires_ms = self.client_certificate(directory).as_deref().and_then(first_expiry_ms);
            add(ExpiryKind::Directory, &directory.name, expires_ms);
        }
        for server in state.syslog_servers().filter(|it| it.enabled) {
            let expires_ms = server.certificate_pem.as_deref().and_then(first_expiry_ms);
            add(ExpiryKind::SyslogServer, &server.name, expires_ms);
        }
        let clients = state.clients().filter(|it| it.enabled);
        let keys = clients.filter_map(|it| state.signing_key(it.saml()?.signing_key));
        for (name, expires_ms) in BTreeMap::from_iter(keys.map(|key| (&*key.name, key.expires_ms))) {
            add(ExpiryKind::SamlKey, name, Some(expires_ms));
        }
        for source in state.attestation_sources().filter(|it| it.enabled) {
            add(ExpiryKind::FidoMetadata, &source.name, outdated_ms(source));
        }
        found.extend(self.of_tls_profiles(&state));
        found
    }

    /// The name of each enabled TLS profile that lacks a current delta list, with a message about that.
    #[must_use]
    pub fn missing_delta_lists(&self) -> Vec<(String, Message)> {
        let mut found = Vec::new();
        self.read_tls_profiles(&self.submitter.state(), |name, status| {
            found.extend(
                status
                    .missing_deltas(self.now_s())
                    .pop()
                    .map(|it| (name.to_owned(), it)),
            );
        });
        found
    }

    fn of_tls_profiles(&self, state: &State) -> Vec<Expiry> {
        let mut found = Vec::new();
        self.read_tls_profiles(state, |name, status| {
            let expiry = |kind, at_s: u64| Expiry::new(kind, name, at_s.saturating_mul(1_000));
            found.extend(
                status
                    .first_expiry()
                    .map(|(_, at_s)| expiry(ExpiryKind::TlsProfile, at_s)),
            );
            found.extend(status.most_urgent_list(self.now_s()).map(|list| Expiry {
                overdue_ms: Some(status.overdue_s(list).saturating_mul(1_000)),
                ..expiry(ExpiryKind::RevocationList, list.expires_s)
            }));
        });
        found
    }

    fn read_tls_profiles(&self, state: &State, mut visit: impl FnMut(&str, &TlsStatus)) {
        let mut read = self.read_profiles.lock();
        let mut previous = std::mem::take(&mut *read);
        for profile in state.tls_profiles().filter(|it| it.enabled) {
            let known = previous.remove(&profile.id).filter(|it| Arc::ptr_eq(&it.0, profile));
            let status = known.map_or_else(|| TlsStatus::of(profile), |(_, status)| status);
            visit(&profile.name, &status);
            read.insert(profile.id, (profile.clone(), status));
        }
    }

    fn client_certificate(&self, directory: &Directory) -> Option<String> {
        let settings = self.directory_settings(directory).ok()?;
        serde_json::from_slice::<Connection>(&settings)
            .ok()?
            .client_certificate_pem
    }
}

fn first_expiry_ms(chain_pem: &str) -> Option<u64> {
    let chain = Certificate::all_in(chain_pem);
    chain.iter().map(|it| it.validity_s.end * 1_000).min()
}
