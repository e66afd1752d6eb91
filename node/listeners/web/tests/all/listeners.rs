//! The listeners, with real sockets: TLS on a free port, the Unix socket in its own directory.

use std::net::SocketAddr;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use crate::support::Node;
use quorate_web::{ListenError, Proxies, UnixSocket, Web, bind_tls, limits, tls_config};
use rustls::pki_types::{PrivatePkcs8KeyDer, ServerName};
use rustls::{ClientConfig, RootCertStore};
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt};
use tokio::net::{TcpSocket, TcpStream, UnixStream};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

/// The longest that any test waits.
const PATIENCE: Duration = Duration::from_secs(30);

struct Tls {
    address: SocketAddr,
    connector: TlsConnector,
    stop: watch::Sender<bool>,
    served: JoinHandle<()>,
}

impl Tls {
    async fn serve(web: &Web) -> Self {
        Self::behind(web, Proxies::default()).await
    }

    async fn behind(web: &Web, proxies: Proxies) -> Self {
        let made = rcgen::generate_simple_self_signed(["localhost".to_owned()]).unwrap();
        let key = PrivatePkcs8KeyDer::from(made.signing_key.serialize_der());
        let config = tls_config(vec![made.cert.der().clone()], key.into()).unwrap();
        let listener = bind_tls("127.0.0.1:0".parse().unwrap()).await.unwrap();
        let address = listener.local_addr().unwrap();
        let (stop, stopped) = watch::channel(false);
        let web = web.clone();
        let served = tokio::spawn(
            web.entrance()
                .behind(proxies)
                .serve_tls(listener, Arc::new(config), stopped),
        );

        let mut roots = RootCertStore::empty();
        roots.add(made.cert.der().clone()).unwrap();
        let provider = quorate_tls::provider();
        let client = ClientConfig::builder_with_provider(provider)
            .with_safe_default_protocol_versions()
            .unwrap();
        let client = client.with_root_certificates(roots).with_no_client_auth();
        Self {
            address,
            connector: TlsConnector::from(Arc::new(client)),
            stop,
            served,
        }
    }

    async fn connect(&self) -> TlsStream<TcpStream> {
        self.handshake(TcpStream::connect(self.address).await.unwrap()).await
    }

    /// Connects from 127.0.0.`host`, and says nothing.
    async fn idle_from(&self, host: u8) -> TcpStream {
        let socket = TcpSocket::new_v4().unwrap();
        socket.bind(SocketAddr::from(([127, 0, 0, host], 0))).unwrap();
        socket.connect(self.address).await.unwrap()
    }

    /// Connects as a balancer does for 192.0.2.`host`.
    async fn connect_for(&self, host: u8) -> TlsStream<TcpStream> {
        let mut stream = TcpStream::connect(self.address).await.unwrap();
        stream.set_nodelay(true).unwrap();
        let header = format!("PROXY TCP4 192.0.2.{host} 127.0.0.1 7 443\r\n");
        stream.write_all(header.as_bytes()).await.unwrap();
        self.handshake(stream).await
    }

    async fn handshake(&self, stream: TcpStream) -> TlsStream<TcpStream> {
        self.connector
            .connect(ServerName::try_from("localhost").unwrap(), stream)
            .await
            .unwrap()
    }
}

/// Sends a request and reads to the end of the connection.
async fn ask(mut stream: impl AsyncRead + AsyncWrite + Unpin, head: &str) -> String {
    stream
        .write_all(format!("{head}\r\nHost: localhost\r\nConnection: close\r\n\r\n").as_bytes())
        .await
        .unwrap();
    rest(stream).await
}

/// Reads everything that still arrives. A peer that closes without a TLS close_notify has sent everything.
async fn rest(mut stream: impl AsyncRead + Unpin) -> String {
    let mut answer = Vec::new();
    let _ = tokio::time::timeout(PATIENCE, stream.read_to_end(&mut answer))
        .await
        .expect("the connection ends in time");
    String::from_utf8_lossy(&answer).into_owned()
}

#[tokio::test]
async fn tls_serves_bearers_and_refuses_everybody_else() {
    let node = Node::start().await;
    let tls = Tls::serve(&node.web).await;
    let bearer = node.bearer().await;
    let accepted = ask(
        tls.connect().await,
        &format!(
            "GET /api/v1/policy HTTP/1.1\r\nAuthorization: Bearer {}",
            bearer.expose()
        ),
    )
    .await;
    assert!(accepted.starts_with("HTTP/1.1 200 "), "{accepted}");
    assert!(accepted.contains("\"max_code_failures\""), "{accepted}");
    let refused = ask(tls.connect().await, "GET /api/v1/policy HTTP/1.1").await;
    assert!(refused.starts_with("HTTP/1.1 401 "), "{refused}");
    let alive = ask(tls.connect().await, "GET /livez HTTP/1.1").await;
    assert!(alive.starts_with("HTTP/1.1 200 "), "{alive}");
    let scraped = ask(tls.connect().await, "GET /metrics HTTP/1.1").await;
    assert!(
        scraped.contains("quorate_http_requests_total"),
        "loopback may scrape: {scraped}"
    );
}

#[tokio::test]
async fn a_peer_that_speaks_no_tls_is_counted_and_closed() {
    let node = Node::start().await;
    let tls = Tls::serve(&node.web).await;
    let answer = ask(TcpStream::connect(tls.address).await.unwrap(), "GET /livez HTTP/1.1").await;
    assert!(!answer.contains("HTTP/1.1 200"), "{answer}");
    let alive = ask(tls.connect().await, "GET /metrics HTTP/1.1").await;
    assert!(
        alive.contains(r#"quorate_http_refused_connections_total{listener="tls",reason="handshake"} 1"#),
        "{alive}"
    );
}

/// Sends a request as a bearer and reads the response, which has no body. The connection stays open.
async fn assert_served(stream: &mut TlsStream<TcpStream>, bearer: &str) {
    let request = format!("HEAD /api/v1/policy HTTP/1.1\r\nHost: localhost\r\nAuthorization: Bearer {bearer}\r\n\r\n");
    stream.write_all(request.as_bytes()).await.unwrap();
    let mut answer = Vec::new();
    while !answer.ends_with(b"\r\n\r\n") {
        let read = tokio::time::timeout(PATIENCE, stream.read_buf(&mut answer)).await;
        assert_ne!(
            read.expect("a response in time").unwrap(),
            0,
            "the connection was closed"
        );
    }
    assert!(answer.starts_with(b"HTTP/1.1 200 "));
}

#[tokio::test]
async fn idle_strangers_make_room_for_others() {
    let node = Node::start().await;
    let tls = Tls::serve(&node.web).await;
    let bearer = node.bearer().await;
    let mut known = tls.connect().await;
    assert_served(&mut known, bearer.expose()).await;

    // As behind a load balancer, all have the same address.
    let mut idle = Vec::new();
    for _ in 0..limits::CONNECTIONS_PER_ADDRESS {
        idle.push(tls.idle_from(1).await);
    }
    assert_eq!(rest(idle.remove(0)).await, "", "the oldest is closed");
    assert_served(&mut tls.connect().await, bearer.expose()).await;

    // Strangers from several addresses take all places.
    for _ in 0..limits::CONNECTIONS_PER_ADDRESS {
        idle.push(tls.idle_from(2).await);
    }
    let newcomer = tls.idle_from(3).await;
    assert_served(&mut tls.handshake(newcomer).await, bearer.expose()).await;
    assert_served(&mut known, bearer.expose()).await;
    let scraped = ask(tls.connect().await, "GET /metrics HTTP/1.1").await;
    assert!(scraped.contains(r#"listener="tls",reason="made_room"}"#), "{scraped}");
    assert!(!scraped.contains("_full"), "nobody is refused: {scraped}");
}

#[tokio::test]
async fn a_stranger_behind_a_tcp_proxy_displaces_only_its_own_connections() {
    let node = Node::start().await;
    let proxies = Proxies {
        http: Vec::new(),
        tcp: quorate_web::loopback(),
    };
    let tls = Tls::behind(&node.web, proxies).await;
    let other = tls.connect_for(1).await;
    let mut idle = Vec::new();
    for _ in 0..=limits::CONNECTIONS_PER_ADDRESS {
        idle.push(tls.connect_for(2).await);
    }
    assert_eq!(rest(idle.remove(0)).await, "");
    let served = ask(other, "GET /livez HTTP/1.1").await;
    assert!(served.starts_with("HTTP/1.1 200 "), "{served}");
}

#[tokio::test]
async fn whoever_stops_talking_is_cut_off() {
    let node = Node::start().await;
    let tls = Tls::serve(&node.web).await;
    let silent = TcpStream::connect(tls.address).await.unwrap();
    let mut halting = tls.connect().await;
    halting.write_all(b"GET /livez HTTP/1.1\r\nHost:").await.unwrap();
    halting.flush().await.unwrap();
    // Once a later connection is served, the server waits for these two.
    let served = ask(tls.connect().await, "GET /livez HTTP/1.1").await;
    assert!(served.starts_with("HTTP/1.1 200 "), "{served}");
    let_pass(limits::HANDSHAKE).await;
    assert_eq!(rest(silent).await, "");
    let_pass(limits::HEAD).await;
    assert_eq!(rest(halting).await, "");
}

#[tokio::test]
async fn an_idle_connection_outlasts_the_minute_for_which_balancers_keep_it() {
    let node = Node::start().await;
    let tls = Tls::serve(&node.web).await;
    let idle = tls.connect().await;
    // Once a later connection is served, the server waits for this one.
    ask(tls.connect().await, "GET /livez HTTP/1.1").await;
    let_pass(Duration::from_secs(61)).await;
    ask(tls.connect().await, "GET /livez HTTP/1.1").await;
    let served = ask(idle, "GET /livez HTTP/1.1").await;
    assert!(served.starts_with("HTTP/1.1 200 "), "{served}");
}

async fn let_pass(time: Duration) {
    tokio::time::pause();
    tokio::time::advance(time).await;
    tokio::time::resume();
}

#[tokio::test]
async fn a_head_without_end_is_cut_off() {
    let node = Node::start().await;
    let tls = Tls::serve(&node.web).await;
    let many: String = (0..=limits::HEADERS).map(|n| format!("X-{n}: y\r\n")).collect();
    let answer = ask(
        tls.connect().await,
        &format!("GET /livez HTTP/1.1\r\n{}", many.trim_end()),
    )
    .await;
    assert!(answer.starts_with("HTTP/1.1 431 "), "{answer}");
    let long = "y".repeat(2 * limits::HEAD_BYTES);
    let answer = ask(tls.connect().await, &format!("GET /livez HTTP/1.1\r\nX: {long}")).await;
    assert!(!answer.contains(" 200 "), "{answer}");
}

#[tokio::test]
async fn stopping_ends_idle_connections_and_frees_the_port() {
    let node = Node::start().await;
    let tls = Tls::serve(&node.web).await;
    let idle = tls.connect().await;
    tls.stop.send(true).unwrap();
    tokio::time::timeout(PATIENCE, tls.served)
        .await
        .expect("stops in time")
        .unwrap();
    assert_eq!(rest(idle).await, "");
    bind_tls(tls.address).await.expect("the port is free again");
}

#[tokio::test]
async fn a_port_in_use_is_a_sentence() {
    let first = bind_tls("127.0.0.1:0".parse().unwrap()).await.unwrap();
    let error = bind_tls(first.local_addr().unwrap()).await.unwrap_err();
    assert!(matches!(error, ListenError::InUse { .. }));
    assert!(error.to_string().contains("is in use by another process"), "{error}");
}

fn serve_unix(web: &Web, path: &Path) -> (watch::Sender<bool>, JoinHandle<()>) {
    let socket = UnixSocket::bind(path).unwrap();
    let (stop, stopped) = watch::channel(false);
    let web = web.clone();
    (stop, tokio::spawn(async move { web.serve_unix(socket, stopped).await }))
}

#[tokio::test]
async fn the_unix_socket_serves_its_owner_without_a_token() {
    let node = Node::start().await;
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("api.sock");
    let (stop, served) = serve_unix(&node.web, &path);
    let mode = std::fs::metadata(&path).unwrap().permissions().mode();
    assert_eq!(mode & 0o777, 0o600);
    let answer = ask(UnixStream::connect(&path).await.unwrap(), "GET /api/v1/policy HTTP/1.1").await;
    assert!(answer.starts_with("HTTP/1.1 200 "), "{answer}");

    stop.send(true).unwrap();
    tokio::time::timeout(PATIENCE, served)
        .await
        .expect("stops in time")
        .unwrap();
    assert!(!path.exists(), "the file is removed with the listener");
}

#[tokio::test]
async fn a_socket_left_behind_is_replaced_and_a_living_one_is_not() {
    let folder = tempfile::tempdir().unwrap();
    let path = folder.path().join("api.sock");
    drop(std::os::unix::net::UnixListener::bind(&path).unwrap());
    assert!(path.exists(), "as after a crash");
    let living = UnixSocket::bind(&path).expect("a stale socket is replaced");
    assert!(matches!(UnixSocket::bind(&path), Err(ListenError::InUse { .. })));
    drop(living);
    let nowhere = UnixSocket::bind(&folder.path().join("missing/api.sock"));
    assert!(nowhere.is_err_and(|error| error.to_string().starts_with("cannot listen on")));
}
