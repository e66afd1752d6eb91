//! Finds out whether a host name leads to this cluster.

use async_trait::async_trait;
use quorate_console::{Probe, Prober};
use quorate_outbound::{Authorities, ConnectTimeout, Leaf, Tls, TlsError, Trust, connect, host_and_port, resolve};
use tokio::time::{Instant, timeout};

use crate::limits;

/// Whether this node serves the certificate with this fingerprint for this name.
type Serves = dyn Fn(&str, &[u8; 32]) -> bool + Send + Sync;

/// Opens a TLS connection, and looks at the certificate.
pub struct TlsProber {
    /// In hexadecimal, as in the name of the cluster's CA.
    pub cluster_id: String,
    /// Recognises a certificate from a company's CA, which this machine may not trust.
    pub serves: Box<Serves>,
}

#[async_trait]
impl Prober for TlsProber {
    async fn probe(&self, authority: &str) -> Probe {
        let Some((host, port)) = host_and_port(authority) else {
            return Probe::UnknownName;
        };
        // Browsers resolve these names themselves (RFC 6761, section 6.3), and the system may not know them.
        let name = if host.ends_with(".localhost") {
            "localhost"
        } else {
            host
        };
        let Ok(Ok(addresses)) = timeout(limits::PROBE, resolve(name, port.unwrap_or(443))).await else {
            return Probe::UnknownName;
        };
        let stream = match connect(&addresses, ConnectTimeout::Until(Instant::now() + limits::PROBE)).await {
            Ok(stream) => stream,
            Err(error) => return Probe::NoAnswer(error.to_string()),
        };
        let tls = Tls::new(Authorities::system().map_or(Trust::Pinned(Vec::new()), Trust::Authorities));
        match timeout(limits::PROBE, tls.connect(stream, host)).await {
            Ok(Ok(stream)) => Probe::Trusted(Leaf::of_server(&stream).map(|leaf| leaf.issuer).unwrap_or_default()),
            // The name gets into the certificate only when it is saved, so the issuer has to tell.
            Ok(Err(TlsError::Certificate(refused))) if refused.leaf.issuer.contains(&self.cluster_id) => {
                Probe::ThisCluster
            }
            Ok(Err(TlsError::Certificate(refused))) if (self.serves)(host, &refused.leaf.fingerprint) => {
                Probe::ThisCluster
            }
            Ok(Err(error)) => Probe::Untrusted(error.to_string()),
            Err(late) => Probe::NoAnswer(late.to_string()),
        }
    }
}
