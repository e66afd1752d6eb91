//! From a host name to a stream (`quorate-outbound`), step by step as an attempt reports it. As long as one of these
//! steps fails, nothing of a message has been sent.

use std::{path::Path, time::Duration};

use quorate_message::{Message, msg};
use quorate_outbound::{
    Authorities, BoxStream, ConnectTimeout, Stream, Tls, authority, plain,
    proxy::{self, ProxyError},
    read_pem, resolve,
};
use tokio::{net::TcpStream, time::timeout};
use zeroize::Zeroizing;

use crate::{
    attempt::{AttemptError, Blame, StepName, Trace},
    http::Url,
    limits::PEM_BYTES,
    mask,
    problem::Checker,
    settings::{Proxy, Trust},
};

/// Connects to an HTTP server.
pub(crate) struct Connector {
    host: String,
    port: u16,
    tls: Option<Tls>,
    proxy: Option<Proxy>,
    connect: Duration,
}

impl Connector {
    pub(crate) fn new(url: &Url, tls: Option<Tls>, proxy: Option<Proxy>, connect: Duration) -> Self {
        Self {
            host: url.host.clone(),
            port: url.port,
            tls: tls.map(Tls::for_http),
            proxy,
            connect,
        }
    }

    /// `host:port`, as shown in attempts.
    pub(crate) fn server(&self) -> String {
        authority(&self.host, self.port)
    }

    /// The proxy, if it forwards the request itself: without TLS there is no tunnel.
    pub(crate) fn forward_proxy(&self) -> Option<&Proxy> {
        self.proxy.as_ref().filter(|_| self.tls.is_none())
    }

    /// The proxy's password, in every encoding in which it is sent.
    pub(crate) fn secrets(&self) -> Vec<Zeroizing<String>> {
        let Some(proxy) = &self.proxy else { return Vec::new() };
        let mut all = mask::encodings(proxy.password.expose());
        all.push(mask::basic(&proxy.user, proxy.password.expose()));
        all
    }

    /// Opens a stream for HTTP.
    pub(crate) async fn open(&self, trace: &mut Trace) -> Result<BoxStream, AttemptError> {
        let Some(proxy) = &self.proxy else {
            let stream = tcp(&self.host, self.port, self.connect, trace).await?;
            return secured(stream, &self.host, self.tls.as_ref(), trace).await;
        };
        let mut stream = tcp(&proxy.host, proxy.port, self.connect, trace).await?;
        if self.tls.is_some() {
            self.tunnel(&mut stream, proxy, trace).await?;
        }
        secured(stream, &self.host, self.tls.as_ref(), trace).await
    }

    async fn tunnel(&self, stream: &mut TcpStream, proxy: &Proxy, trace: &mut Trace) -> Result<(), AttemptError> {
        trace.begin(
            StepName::Proxy,
            msg::timed_out_after_request(format!("CONNECT {}", self.server())),
        );
        let credentials = proxy.credentials();
        let credentials = credentials.as_ref().map(|credentials| credentials.as_str());
        let status = proxy::tunnel(stream, &self.host, self.port, credentials).await;
        let status = status.map_err(|error| match error {
            ProxyError::Refused(407) => AttemptError::refused(error.message(), Blame::Login),
            ProxyError::Refused(_) => AttemptError::refused(error.message(), Blame::Gateway),
            _ => AttemptError::Broken(error.message()),
        })?;
        trace.done(&Message::verbatim(status));
        Ok(())
    }
}

/// Connects to the first address of `host` that answers. `connect` limits the lookup and each address.
pub(crate) async fn tcp(
    host: &str,
    port: u16,
    connect: Duration,
    trace: &mut Trace,
) -> Result<TcpStream, AttemptError> {
    let server = authority(host, port);
    trace.begin(StepName::Connect, msg::timed_out_connecting(&server));
    let addresses = match timeout(connect, resolve(host, port)).await {
        Ok(found) => found.map_err(|error| msg::host_not_resolved(host, error)),
        Err(_) => Err(msg::name_server_silent(host, connect.as_millis())),
    };
    let addresses = addresses.map_err(AttemptError::Broken)?;
    let connected = quorate_outbound::connect(&addresses, ConnectTimeout::Each(connect)).await;
    let stream = connected.map_err(|error| AttemptError::Broken(Message::verbatim(error)))?;
    trace.done(&Message::verbatim(
        stream.peer_addr().map_or(server, |at| at.to_string()),
    ));
    Ok(stream)
}

/// Performs the TLS handshake on `stream`, if there is to be one, and verifies that the server is `host`.
pub(crate) async fn secured(
    stream: impl Stream + 'static,
    host: &str,
    tls: Option<&Tls>,
    trace: &mut Trace,
) -> Result<BoxStream, AttemptError> {
    let Some(tls) = tls else { return Ok(Box::new(stream)) };
    trace.begin(StepName::Tls, msg::timed_out_in_handshake(host));
    let connected = tls.connect(stream, host).await;
    let stream = connected.map_err(|error| AttemptError::Broken(msg::handshake_failed(host, error.message())))?;
    let (_, session) = stream.get_ref();
    let version = session.protocol_version().map(|version| format!("{version:?}"));
    let suite = session.negotiated_cipher_suite().map(|it| format!("{:?}", it.suite()));
    let negotiated = [version, suite].map(Option::unwrap_or_default).join(" ");
    trace.done(&Message::verbatim(negotiated));
    Ok(Box::new(stream))
}

/// The TLS client that trusts the CAs from `trust`. `None`, with a problem recorded, if they cannot be read.
pub(crate) fn tls(trust: &Trust, checker: &mut Checker) -> Option<Tls> {
    authorities(trust, checker).map(|authorities| Tls::new(quorate_outbound::Trust::Authorities(authorities)))
}

fn authorities(trust: &Trust, checker: &mut Checker) -> Option<Authorities> {
    if trust.ca_pem.is_empty() && trust.ca_file.is_empty() {
        let system = Authorities::system();
        let problem = msg::has_no_ca();
        checker.require(system.is_ok(), "", problem);
        return system.ok();
    }
    let mut all = Vec::new();
    if !trust.ca_pem.is_empty() {
        add("ca_pem", trust.ca_pem.as_bytes(), &mut all, checker);
    }
    if !trust.ca_file.is_empty() {
        match read_pem(Path::new(&trust.ca_file)) {
            Ok(pem) => add("ca_file", &pem, &mut all, checker),
            Err(error) => checker.wrong("ca_file", msg::cannot_be_read(plain(&error))),
        }
    }
    Authorities::from_pem(&all).ok()
}

/// Adds the certificates in `pem` to `all`, and records a problem if none can be used.
fn add(field: &str, pem: &[u8], all: &mut Vec<u8>, checker: &mut Checker) {
    if pem.len() > PEM_BYTES {
        checker.wrong(field, msg::is_larger_than(PEM_BYTES));
    } else if let Err(unusable) = Authorities::from_pem(pem) {
        checker.wrong(field, unusable.message());
    }
    all.extend_from_slice(quorate_pem::text_of(pem, quorate_pem::CERTIFICATE).as_bytes());
    all.push(b'\n');
}
