//! The certificates that configured objects present, and that an administrator has to renew.
//!
//! The alert, the metric, the console and `doctor` all use this list. The CAs that only verify a server are not in it,
//! because a connection does not check when a trust anchor expires.

use std::collections::BTreeMap;

use quorate_core::Directory;
use quorate_tls_profile::Certificate;
use serde::Deserialize;

use super::ConfiguredObjects;
use crate::TlsStatus;

/// The certificate of an object that expires first.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct StoredCertificate {
    pub owner: CertificateOwner,
    /// The name of the object.
    pub name: Box<str>,
    /// In ms since 1970.
    pub expires_ms: u64,
}

/// The kind of object that has a certificate.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum CertificateOwner {
    Directory,
    SyslogServer,
    SamlKey,
    TlsProfile,
}

impl StoredCertificate {
    /// Its name in the API and in metrics, such as `directory:office`.
    #[must_use]
    pub fn label(&self) -> String {
        format!("{}:{}", self.owner.into_str(), self.name)
    }
}

/// The only part of a directory's sealed settings that is read here.
#[derive(Deserialize)]
struct Connection {
    client_certificate_pem: Option<String>,
}

impl ConfiguredObjects {
    /// Those of all enabled objects. A node without the application key cannot read those of directories.
    #[must_use]
    pub fn stored_certificates(&self) -> Vec<StoredCertificate> {
        let (state, mut found) = (self.submitter.state(), Vec::new());
        let mut add = |owner, name: &str, expires_ms: Option<u64>| {
            found.extend(expires_ms.map(|expires_ms| StoredCertificate {
                owner,
                name: name.into(),
                expires_ms,
            }));
        };
        for directory in state.directories().filter(|it| it.enabled) {
            let expires_ms = self.client_certificate(directory).as_deref().and_then(first_expiry_ms);
            add(CertificateOwner::Directory, &directory.name, expires_ms);
        }
        for server in state.syslog_servers().filter(|it| it.enabled) {
            let expires_ms = server.certificate_pem.as_deref().and_then(first_expiry_ms);
            add(CertificateOwner::SyslogServer, &server.name, expires_ms);
        }
        let clients = state.clients().filter(|it| it.enabled);
        let keys = clients.filter_map(|it| state.signing_key(it.saml()?.signing_key));
        for (name, expires_ms) in BTreeMap::from_iter(keys.map(|key| (&*key.name, key.expires_ms))) {
            add(CertificateOwner::SamlKey, name, Some(expires_ms));
        }
        for profile in state.tls_profiles().filter(|it| it.enabled) {
            let status = TlsStatus::of_certificates(profile);
            let expires_ms = status.first_expiry().map(|(_, at_s)| at_s * 1_000);
            add(CertificateOwner::TlsProfile, &profile.name, expires_ms);
        }
        found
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
