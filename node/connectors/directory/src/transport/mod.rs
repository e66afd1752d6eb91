//! A protected connection to a controller: name resolution, TCP, StartTLS if configured, and TLS. Each step can
//! also be run alone, to test a directory.

mod starttls;

use std::{io, net::SocketAddr, sync::Arc};

use quorate_outbound::{Authorities, BoxStream, ConnectTimeout, Leaf, Tls, TlsError};
use tokio::{
    net::TcpStream,
    time::{Instant, timeout_at},
};

use crate::{
    failure::Failure,
    settings::{Controller, Security, Trust},
};

/// A connection over which LDAP can be spoken.
pub(crate) struct Opened {
    pub(crate) stream: BoxStream,
    /// The controller's certificate; `None` on a plain connection.
    pub(crate) leaf: Option<Leaf>,
}

/// The TLS client for the controllers of a directory.
///
/// # Errors
/// A message, if no CA certificate can be read.
pub(crate) fn tls(trust: &Trust) -> Result<Tls, String> {
    let trust = match trust {
        Trust::System => quorate_outbound::Trust::Authorities(Authorities::system().map_err(|none| none.to_string())?),
        Trust::Authority(pem) => {
            let authorities = Authorities::from_pem(pem.as_bytes());
            quorate_outbound::Trust::Authorities(authorities.map_err(|unusable| unusable.to_string())?)
        }
        Trust::Pinned(pins) => quorate_outbound::Trust::Pinned(pins.clone()),
    };
    Ok(Tls::new(trust))
}

/// Resolves, connects and protects.
pub(crate) async fn open(controller: &Controller, tls: &Tls, until: Instant) -> Result<Opened, Failure> {
    let addresses = resolve(controller, until).await?;
    let stream = connect(&addresses, until).await?;
    protect(stream, controller, tls, until).await
}

/// The controller's addresses; never empty.
pub(crate) async fn resolve(controller: &Controller, until: Instant) -> Result<Vec<SocketAddr>, Failure> {
    let (begun, host) = (Instant::now(), bare_host(controller));
    let found = timeout_at(until, quorate_outbound::resolve(host, controller.port)).await;
    let found = found.map_err(|_| Failure::TimedOut(begun.elapsed()))?;
    found.map_err(|error| Failure::Resolve {
        host: host.to_owned(),
        source: Arc::new(error),
    })
}

/// Without the brackets of an IPv6 address.
fn bare_host(controller: &Controller) -> &str {
    controller.host.trim_start_matches('[').trim_end_matches(']')
}

/// Connects to the first address that accepts.
pub(crate) async fn connect(addresses: &[SocketAddr], until: Instant) -> Result<TcpStream, Failure> {
    let begun = Instant::now();
    let connected = quorate_outbound::connect(addresses, ConnectTimeout::Until(until)).await;
    connected.map_err(|error| match error.into_last() {
        last if last.kind() == io::ErrorKind::TimedOut => Failure::TimedOut(begun.elapsed()),
        last => Failure::Connect { source: Arc::new(last) },
    })
}

/// Adds TLS to a connection: at once, after StartTLS, or not at all.
pub(crate) async fn protect(
    mut stream: TcpStream,
    controller: &Controller,
    tls: &Tls,
    until: Instant,
) -> Result<Opened, Failure> {
    let begun = Instant::now();
    let protected = async {
        match controller.security {
            Security::Plain => {
                return Ok(Opened {
                    stream: Box::new(stream),
                    leaf: None,
                });
            }
            Security::StartTls => starttls::ask(&mut stream).await?,
            Security::Ldaps => {}
        }
        handshake(stream, &controller.host, tls).await
    };
    match timeout_at(until, protected).await {
        Ok(done) => done,
        Err(_) => Err(Failure::TimedOut(begun.elapsed())),
    }
}

async fn handshake(stream: TcpStream, host: &str, tls: &Tls) -> Result<Opened, Failure> {
    let stream = tls.connect(stream, host).await.map_err(|error| match error {
        TlsError::Certificate(refused) => Failure::Certificate(refused),
        TlsError::Handshake(source) => Failure::Tls {
            source: Arc::new(source),
        },
        TlsError::Name(_) => Failure::Tls {
            source: Arc::new(io::Error::other("the host is neither a valid name nor an IP address")),
        },
    })?;
    let leaf = Leaf::of_server(&stream);
    Ok(Opened {
        stream: Box::new(stream),
        leaf,
    })
}
