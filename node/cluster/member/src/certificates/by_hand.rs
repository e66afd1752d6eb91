//! Renews the certificate of a stopped node that its peers no longer accept. An administrator takes the node's signing
//! request to the cluster and brings back the certificate. The node keeps its number and its data.

use std::path::Path;

use data_encoding::HEXLOWER;
use quorate_app::Clock;
use quorate_raft::pki::{NodeKey, fingerprint};
use quorate_raft::signing::is_issued_by;
use quorate_signing::pem;
use quorate_storage::DataDir;

use crate::{MemberError, SystemClock, identity};

pub(super) const NO_REQUEST: &str = "this is not the output of `quorate certificate request`";

/// A signing request for this node's key, in PEM.
///
/// # Errors
/// There is no node here, or it runs.
pub fn request_certificate(data_dir: &Path) -> Result<String, MemberError> {
    let (who, _) = identity::load(&DataDir::open(data_dir)?)?;
    let request = NodeKey::load(&who.private_key_der).and_then(|key| key.csr_der());
    Ok(pem("CERTIFICATE REQUEST", &request?))
}

/// Replaces this node's certificate and the authorities that it trusts. Returns their SHA-256, in hexadecimal.
///
/// # Errors
/// [`MemberError::Refused`] unless it is a valid certificate for this node, followed by its authorities.
pub fn install_certificate(data_dir: &Path, issued: &[u8]) -> Result<Vec<String>, MemberError> {
    let refused = |why: &str| Err(MemberError::Refused(format!("{why}; nothing was changed")));
    let data_dir = DataDir::open(data_dir)?;
    let (mut who, _) = identity::load(&data_dir)?;
    match &quorate_pem::certificates(issued).unwrap_or_default()[..] {
        [own, ca, other @ ..]
            if is_issued_by(own, ca) && other.len() <= 1 && other.iter().chain([ca]).all(|ca| is_issued_by(ca, ca)) =>
        {
            (who.certificate_der, who.ca_der) = (own.clone(), ca.clone());
            who.trust.other_ca_der = other.first().cloned();
        }
        _ => return refused("this is not the complete output of `quorate certificate issue`"),
    }
    if !NodeKey::load(&who.private_key_der)?.fits(&who.certificate_der) {
        return refused("this certificate is for another node");
    }
    if super::left_ms(&who, SystemClock.now_ms()) == 0 {
        return refused("this certificate has expired, or this machine's clock is wrong");
    }
    identity::save_certificates(data_dir.root(), &who)?;
    Ok(who.authorities().map(|ca| HEXLOWER.encode(&fingerprint(ca))).collect())
}
