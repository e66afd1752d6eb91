//! A certificate chain with the key that belongs to it.

use std::path::Path;
use std::sync::Arc;

use quorate_outbound::{Leaf, plain, read_pem};
use quorate_raft::Identity;
use rustls::sign::CertifiedKey;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};

use crate::settings::Uploaded;

/// A certificate chain with the key that belongs to it.
#[derive(Clone, Debug)]
pub struct Pair {
    pub signer: Arc<CertifiedKey>,
    pub leaf: Leaf,
    valid_from_s: i64,
}

/// Why a certificate and a key cannot be used.
#[derive(Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct PairError(String);

impl Pair {
    /// Reads two files, which may be the same.
    pub fn read(chain: &Path, key: &Path) -> Result<Pair, PairError> {
        let read = |file: &Path| {
            read_pem(file).map_err(|error| PairError(format!("{} cannot be used: {}", file.display(), plain(&error))))
        };
        let (chain_name, key_name) = (chain.display(), key.display());
        let mismatch = |why| PairError(format!("{chain_name} cannot be used with {key_name}: {why}"));
        Pair::from_pem(&read(chain)?, &read(key)?).map_err(mismatch)
    }

    pub fn from_pem(chain: &[u8], key: &[u8]) -> Result<Pair, PairError> {
        let chain = read_chain(chain)?;
        let key = quorate_pem::private_key(key).ok().flatten().unwrap_or_default();
        let key = PrivateKeyDer::try_from(key.to_vec());
        let key = key.map_err(|_| PairError("there is no unencrypted private key".to_owned()))?;
        Pair::new(chain, key)
    }

    pub fn of_upload(uploaded: &Uploaded) -> Result<Pair, PairError> {
        let key = PrivateKeyDer::try_from(uploaded.key_der.to_vec()).map_err(|why| PairError(why.to_owned()))?;
        Pair::new(read_chain(uploaded.chain_pem.as_bytes())?, key)
    }

    /// The node's certificate in the cluster.
    pub fn of_node(who: &Identity) -> Result<Pair, PairError> {
        let chain = vec![who.certificate_der.clone().into(), who.ca_der.clone().into()];
        Pair::new(chain, PrivatePkcs8KeyDer::from(who.private_key_der.to_vec()).into())
    }

    fn new(chain: Vec<CertificateDer<'static>>, key: PrivateKeyDer<'static>) -> Result<Pair, PairError> {
        let missing = || PairError("there is no certificate".to_owned());
        let first = chain.first().ok_or_else(missing)?;
        let (_, parsed) = x509_parser::parse_x509_certificate(first).map_err(|_| missing())?;
        let (leaf, valid_from_s) = (Leaf::of(first), parsed.validity().not_before.timestamp());
        let signer = CertifiedKey::from_der(chain, key, &quorate_tls::provider()).map_err(|error| match error {
            rustls::Error::InconsistentKeys(_) => PairError("the key belongs to another certificate".to_owned()),
            other => PairError(other.to_string()),
        })?;
        Ok(Pair {
            signer: Arc::new(signer),
            leaf,
            valid_from_s,
        })
    }

    pub fn has_name(&self, name: &str) -> bool {
        self.leaf.names.iter().any(|own| own.eq_ignore_ascii_case(name))
    }

    /// Whether it has this name, or a wildcard for it.
    pub fn covers(&self, name: &str) -> bool {
        let has_wildcard = |(_, domain)| self.has_name(&format!("*.{domain}"));
        self.has_name(name) || name.split_once('.').is_some_and(has_wildcard)
    }

    pub fn is_issued_by(&self, ca_der: &[u8]) -> bool {
        let leaf = self.signer.cert.first();
        leaf.is_some_and(|leaf| quorate_raft::signing::is_issued_by(leaf, ca_der))
    }

    pub fn is_valid(&self, now_s: i64) -> bool {
        (self.valid_from_s..=self.leaf.expires_s).contains(&now_s)
    }

    /// Whether three fifths of its lifetime are over. That is well before the renewal counts as overdue, at two thirds.
    pub fn is_due(&self, now_s: i64) -> bool {
        now_s >= self.leaf.expires_s - (self.leaf.expires_s - self.valid_from_s) * 2 / 5
    }
}

fn read_chain(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, PairError> {
    let all = quorate_pem::certificates(pem).map_err(|why| PairError(format!("the chain {}", why.message())))?;
    Ok(quorate_pem::sorted_chain(&all)
        .into_iter()
        .map(CertificateDer::from)
        .collect())
}
