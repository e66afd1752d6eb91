//! Starts the HTTP listeners on the configured addresses.

use std::net::SocketAddr;
use std::sync::Arc;

use quorate_https::CertificateStore;
use quorate_web::{Entrance, Stop, UnixSocket, Web, bind_tls, changing_tls_config};
use rustls::ServerConfig;
use tokio::task::JoinSet;

use super::BootError;
use crate::config::Config;

/// The listeners for console, API, health and metrics.
pub(super) struct Http {
    pub(super) tasks: JoinSet<()>,
    /// Where the API is served.
    pub(super) addresses: Vec<SocketAddr>,
}

impl Http {
    pub(super) async fn start(config: &Config, web: Web, tls: Tls, stop: &Stop) -> Result<Http, BootError> {
        let mut tasks = listen(config, web.entrance(), web.entrance_without_api(), tls.clone(), stop).await?;
        for address in &config.portals.listen {
            let entrance = web
                .entrance_without_api()
                .without_pages()
                .behind(config.https.proxies.clone());
            tls.serve(entrance, *address, stop, &mut tasks).await?;
        }
        if let Some(folder) = config.api.socket.parent() {
            std::fs::create_dir_all(folder).map_err(BootError::file("create", folder))?;
        }
        let socket = UnixSocket::bind(&config.api.socket)?;
        let stop = stop.clone();
        tasks.spawn(async move { web.serve_unix(socket, stop).await });
        Ok(Http {
            tasks,
            addresses: config.https.listen.clone(),
        })
    }
}

/// The TLS configuration that all listeners share.
#[derive(Clone)]
pub(super) struct Tls {
    config: Arc<ServerConfig>,
    pub(super) store: Arc<CertificateStore>,
}

impl Tls {
    pub(super) fn new(store: Arc<CertificateStore>) -> Result<Tls, BootError> {
        let config = Arc::new(changing_tls_config(store.clone())?);
        Ok(Tls { config, store })
    }

    /// The same certificates, for a protocol other than HTTP.
    pub(super) fn without_alpn(&self) -> Arc<ServerConfig> {
        let mut config = ServerConfig::clone(&self.config);
        config.alpn_protocols.clear();
        Arc::new(config)
    }

    /// Opens the port, and serves it in one of `tasks`.
    async fn serve(
        &self,
        entrance: Entrance,
        address: SocketAddr,
        stop: &Stop,
        tasks: &mut JoinSet<()>,
    ) -> Result<(), BootError> {
        let store = self.store.clone();
        let entrance = entrance.strict_for(move |name| store.is_trusted(name));
        tasks.spawn(entrance.serve_tls(bind_tls(address).await?, self.config.clone(), stop.clone()));
        Ok(())
    }
}

/// Serves `main` at `[https]`, and `console` at the console's own addresses, if it has any.
pub(super) async fn listen(
    config: &Config,
    main: Entrance,
    console: Entrance,
    tls: Tls,
    stop: &Stop,
) -> Result<JoinSet<()>, BootError> {
    let mut tasks = JoinSet::new();
    let main = match config.console.listen.is_empty() {
        true => main,
        false => main.without_pages(),
    };
    for (entrance, listen) in [(main, &config.https.listen), (console, &config.console.listen)] {
        let entrance = entrance
            .behind(config.https.proxies.clone())
            .pages_for(config.console.networks.clone());
        for address in listen {
            tls.serve(entrance.clone(), *address, stop, &mut tasks).await?;
        }
    }
    Ok(tasks)
}
