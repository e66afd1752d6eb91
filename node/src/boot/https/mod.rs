//! Starts the HTTP listeners.

use std::net::SocketAddr;
use std::sync::Arc;

use quorate_storage::DataDir;
use quorate_web::{UnixSocket, Web, bind_tls, tls_config};
use rustls_pki_types::pem::PemObject;
use rustls_pki_types::{CertificateDer, PrivateKeyDer, PrivatePkcs8KeyDer};
use tokio::sync::watch;
use tokio::task::JoinSet;

use super::{BootError, identity};
use crate::config::Config;

/// The listeners for API, health and metrics.
pub(super) struct Http {
    pub(super) tasks: JoinSet<()>,
    pub(super) addresses: Vec<SocketAddr>,
}

impl Http {
    pub(super) async fn start(
        config: &Config,
        web: Web,
        tls: rustls::ServerConfig,
        stop: &watch::Receiver<bool>,
    ) -> Result<Http, BootError> {
        let tls = Arc::new(tls);
        let mut tasks = JoinSet::new();
        let mut addresses = Vec::new();
        for address in &config.https.listen {
            let listener = bind_tls(*address).await?;
            addresses.push(listener.local_addr()?);

            tasks.spawn(web.entrance().serve_tls(listener, tls.clone(), stop.clone()));
        }
        if let Some(folder) = config.api.socket.parent() {
            std::fs::create_dir_all(folder).map_err(BootError::file("create", folder))?;
        }
        let socket = UnixSocket::bind(&config.api.socket)?;
        let stop = stop.clone();
        tasks.spawn(async move { web.serve_unix(socket, stop).await });
        Ok(Http { tasks, addresses })
    }
}

/// The operator's certificate, or the one that the cluster's CA issued to this node.
pub(super) fn https_identity(config: &Config, data_dir: &DataDir) -> Result<rustls::ServerConfig, BootError> {
    let (chain, key) = match &config.https.certificate {
        Some(own) => {
            let unusable = |path: &std::path::Path, error: rustls_pki_types::pem::Error| {
                BootError::Key(format!("{} cannot be used: {error}", path.display()))
            };
            let chain = CertificateDer::pem_file_iter(&own.chain_file)
                .and_then(Iterator::collect)
                .map_err(|error| unusable(&own.chain_file, error))?;
            let key = PrivateKeyDer::from_pem_file(&own.key_file).map_err(|error| unusable(&own.key_file, error))?;
            (chain, key)
        }
        None => {
            let (who, _) = identity::load(data_dir)?;
            let chain = vec![
                CertificateDer::from(who.certificate_der),
                CertificateDer::from(who.ca_der),
            ];
            (chain, PrivatePkcs8KeyDer::from(who.private_key_der.to_vec()).into())
        }
    };
    Ok(tls_config(chain, key)?)
}
