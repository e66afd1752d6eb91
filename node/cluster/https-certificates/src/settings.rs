//! Where the certificates come from, and which names they must contain.

use std::net::IpAddr;
use std::path::PathBuf;

use quorate_outbound::{Content, Proxy, is_server_name};
use quorate_raft::pki::impersonates;
use zeroize::Zeroizing;

/// The certificate settings of one node.
#[derive(Clone, PartialEq, Eq)]
pub struct Settings {
    /// Issued certificates are stored here.
    pub data_dir: PathBuf,
    /// Host names and addresses that a certificate from the cluster's CA must contain, in lower case.
    pub names: Vec<String>,
    /// The operator's own certificate. Without one, ACME or the cluster's CA issues it.
    pub certificate: Option<OwnCertificate>,
    pub uploaded: Option<Uploaded>,
    pub acme: Option<Acme>,
}

/// A certificate from the cluster's settings.
#[derive(Clone, PartialEq, Eq)]
pub struct Uploaded {
    pub chain_pem: String,
    pub key_der: Zeroizing<Vec<u8>>,
}

/// A certificate supplied by the operator: PEM chain and private key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OwnCertificate {
    pub chain_file: PathBuf,
    pub key_file: PathBuf,
}

/// A certificate authority that supports ACME.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Acme {
    /// The URL of its directory. There is no default: a node contacts only what the operator has named.
    pub directory: String,
    /// The host names to order a certificate for.
    pub names: Vec<String>,
    /// An email address for the account.
    pub contact: Option<String>,
    /// Verifies the directory's own certificate, instead of the system's authorities.
    pub ca: Option<Content>,
    /// An HTTP proxy through which it is reached.
    pub proxy: Option<Proxy>,
    pub binding: Option<AccountBinding>,
}

/// An account that the operator already has with the authority (RFC 8555 section 7.3.4).
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AccountBinding {
    pub key_id: String,
    pub key: Content,
}

/// Normalises a host name or address for a certificate. Returns `None` if no HTTPS certificate may contain it.
pub fn certificate_name(text: &str) -> Option<String> {
    match text.trim_matches(['[', ']']).parse::<IpAddr>() {
        Ok(address) => Some(address.to_string()),
        Err(_) if text.contains(['[', ']']) || impersonates(text) => None,
        Err(_) => is_server_name(text).then(|| text.trim_end_matches('.').to_ascii_lowercase()),
    }
}

/// The names that are not IP addresses. ACME issues certificates only for these.
pub fn host_names(names: &[String]) -> Vec<String> {
    let hosts = names.iter().filter(|name| name.parse::<IpAddr>().is_err());
    hosts.cloned().collect()
}
