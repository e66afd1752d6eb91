//! The TLS listener.

use std::net::SocketAddr;
use std::sync::Arc;

use quorate_app::places::{Place, Places};
use quorate_outbound::ACME_PROTOCOL;
use rustls::ServerConfig;
use rustls::server::ResolvesServerCert;
use rustls::sign::{CertifiedKey, SingleCertAndKey};
use rustls_pki_types::{CertificateDer, PrivateKeyDer};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::JoinSet;
use tokio_rustls::TlsAcceptor;

use super::proxies::{canonical, is_in};
use super::{Caller, Entrance, ListenError, Stop, connection, stopped};
use crate::limits;
use crate::peer::Peer;

/// TLS 1.2 and 1.3 with this certificate chain (the node's own certificate first) and its key.
///
/// # Errors
/// The key does not match the certificate, or its type is not supported.
pub fn tls_config(
    chain: Vec<CertificateDer<'static>>,
    key: PrivateKeyDer<'static>,
) -> Result<ServerConfig, ListenError> {
    let pair = CertifiedKey::from_der(chain, key, &quorate_tls::provider()).map_err(ListenError::Certificate)?;
    changing_tls_config(Arc::new(SingleCertAndKey::from(pair)))
}

/// TLS 1.2 and 1.3 with a certificate that is chosen at each handshake.
///
/// # Errors
/// The cryptographic library supports neither version.
pub fn changing_tls_config(certificates: Arc<dyn ResolvesServerCert>) -> Result<ServerConfig, ListenError> {
    let provider = quorate_tls::provider();
    let mut config = ServerConfig::builder_with_provider(provider)
        .with_safe_default_protocol_versions()
        .map_err(ListenError::Certificate)?
        .with_no_client_auth()
        .with_cert_resolver(certificates);
    config.alpn_protocols = vec![b"http/1.1".to_vec(), ACME_PROTOCOL.to_vec()];
    Ok(config)
}

/// Opens the port. `[::]` also accepts IPv4, as mapped addresses.
///
/// # Errors
/// [`ListenError`], with the remedy.
pub async fn bind_tls(address: SocketAddr) -> Result<TcpListener, ListenError> {
    quorate_sockets::bind_tcp(address).map_err(|error| ListenError::new(address, error))
}

pub(super) async fn serve(entrance: Arc<Entrance>, listener: TcpListener, config: Arc<ServerConfig>, mut stop: Stop) {
    let acceptor = TlsAcceptor::from(config);
    let new_places = || {
        Places::new(
            "HTTPS",
            limits::CONNECTIONS,
            limits::CONNECTIONS_PER_ADDRESS,
            limits::SPARE_CONNECTIONS,
        )
    };
    let places = new_places();
    // A balancer's connections wait here until their PROXY header says whose they are.
    let unidentified = new_places();
    let mut connections = JoinSet::new();
    loop {
        tokio::select! {
            accepted = listener.accept() => match accepted {
                Ok((stream, address)) => {
                    let address = canonical(address);
                    let first = if is_in(&entrance.proxies.tcp, address) { &unidentified } else { &places };
                    match first.take(address.ip()) {
                        Ok(place) => {
                            let (acceptor, entrance, stop) = (acceptor.clone(), entrance.clone(), stop.clone());
                            connections.spawn(hold(stream, address, place, places.clone(), acceptor, entrance, stop));
                        }
                        Err(full) => entrance.refused(full.into_str()),
                    }
                }
                Err(error) => {
                    tracing::warn!(%error, "cannot accept HTTPS connections");
                    tokio::time::sleep(limits::ACCEPT_PAUSE).await;
                }
            },
            Some(_) = connections.join_next() => {}
            () = stopped(&mut stop) => break,
        }
    }
    drop(listener);
    // Not `join_all`, which would end all connections if one has panicked.
    let finished = async { while connections.join_next().await.is_some() {} };
    let _ = tokio::time::timeout(limits::DRAIN, finished).await;
}

/// Serves a connection until it ends, or until another one takes its place.
async fn hold(
    mut stream: TcpStream,
    mut address: SocketAddr,
    mut place: Place,
    places: Arc<Places>,
    acceptor: TlsAcceptor,
    entrance: Arc<Entrance>,
    stop: Stop,
) {
    if is_in(&entrance.proxies.tcp, address) {
        let reading = entrance.proxies.origin_of_connection(&mut stream, address);
        let origin = tokio::select! {
            biased;
            read = tokio::time::timeout(limits::HANDSHAKE, reading) => read,
            () = place.caller.makes_room() => return entrance.refused("made_room"),
        };
        let Ok(Ok(origin)) = origin else {
            tracing::debug!(%address, "a declared TCP proxy sent no valid PROXY header");
            return entrance.refused("proxy_header");
        };
        address = origin;
        place = match places.take(address.ip()) {
            Ok(own) => own,
            Err(full) => return entrance.refused(full.into_str()),
        };
    }
    tokio::select! {
        // A connection that has already lost its place must not cost a handshake.
        biased;
        () = place.caller.makes_room() => entrance.refused("made_room"),
        () = accept_tls(stream, address, place.caller.clone(), acceptor, &entrance, stop) => {}
    }
}

async fn accept_tls(
    stream: TcpStream,
    address: SocketAddr,
    caller: Arc<Caller>,
    acceptor: TlsAcceptor,
    entrance: &Entrance,
    stop: Stop,
) {
    // Responses are single writes; waiting to fill a segment would only add delay.
    let _ = stream.set_nodelay(true);
    match tokio::time::timeout(limits::HANDSHAKE, acceptor.accept(stream)).await {
        Ok(Ok(stream)) if stream.get_ref().1.alpn_protocol() == Some(ACME_PROTOCOL) => {}
        Ok(Ok(stream)) => {
            let strict_transport = entrance.strict_transport(stream.get_ref().1.server_name(), address);
            let (peer, caller) = (Peer::Tls(address), Some(caller));
            connection::serve(stream, peer, caller, strict_transport, entrance, stop).await;
        }
        Ok(Err(error)) => {
            tracing::debug!(%address, %error, "TLS handshake failed");
            entrance.refused("handshake");
        }
        Err(_) => entrance.refused("handshake_timeout"),
    }
}
