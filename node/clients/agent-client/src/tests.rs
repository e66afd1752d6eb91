//! The client against sockets that fail in each way that a node can. Silent nodes and hanging resolvers never end, so a
//! test that finishes shows that the client gave up.

use std::cell::RefCell;
use std::io::{Read, Write};
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::sync::{Arc, LazyLock};
use std::thread;

use rcgen::{CertificateParams, CertifiedIssuer, CertifiedKey, KeyPair, generate_simple_self_signed};
use rustls::pki_types::{CertificateDer, PrivateKeyDer};
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use sha2::{Digest, Sha256};
use tokio::net::TcpSocket;

use crate::FailureKind::{NoResponse, Unreachable, Untrusted};
use crate::{Authorities, Client, FailureKind, Pace, Server, Trust};

const OK: &str = "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n";
const DENIED: &str = "HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\n\r\n";
const NO_QUORUM: &str = "HTTP/1.1 503 Service Unavailable\r\nContent-Length: 0\r\n\r\n";

static TRUSTED: LazyLock<CertifiedKey<KeyPair>> = LazyLock::new(certificate);

#[test]
fn only_a_cluster_that_sends_nothing_is_unreachable() {
    for pace in [Pace::Staggered, Pace::InTurn] {
        for (servers, expected) in [
            (vec![dead(), untrusted(), node(NO_QUORUM), node(OK)], Ok(200)),
            (vec![node(DENIED), node(NO_QUORUM)], Ok(401)),
            (vec![node(NO_QUORUM), untrusted(), dead()], Ok(503)),
            (vec![node("not HTTP\r\n\r\n"), untrusted()], Err(NoResponse)),
            (vec![dead(), untrusted(), dead()], Err(Untrusted)),
            (vec![dead(), listen(drop)], Err(Unreachable)),
        ] {
            assert_eq!(post(&mut client(servers, pace)), expected, "{pace:?}");
        }
    }
}

#[test]
fn the_last_of_many_nodes_is_asked_while_the_others_are_silent() {
    let mut servers = vec![silent(); 7];
    servers.extend([node(""), node(OK)]);
    assert_eq!(post(&mut client(servers, Pace::Staggered)), Ok(200));
}

#[test]
fn a_node_that_falls_silent_after_the_handshake_was_reached() {
    assert_eq!(
        post(&mut client(vec![node(""), silent()], Pace::Staggered)),
        Err(NoResponse)
    );
}

#[test]
fn a_hanging_resolver_blocks_neither_other_nodes_nor_the_deadline() {
    for (other, expected) in [(node(OK), Ok(200)), (silent(), Err(Unreachable))] {
        let mut client = client(vec![Server::parse("hangs.invalid").unwrap(), other], Pace::Staggered);
        client.resolver = |server| loop {
            match server.to_string().parse() {
                Ok(address) => return Ok(vec![address]),
                Err(_) => thread::park(),
            }
        };
        assert_eq!(post(&mut client), expected);
    }
}

#[test]
fn in_turn_resolves_on_the_callers_thread_and_stays_with_the_node_that_responded() {
    thread_local!(static ASKED: RefCell<Vec<u16>> = const { RefCell::new(Vec::new()) });
    let (first, second) = (dead(), node(OK));
    let expected = [first.port, second.port, second.port];
    let mut client = client(vec![first, second], Pace::InTurn);
    client.resolver = |server| {
        ASKED.with_borrow_mut(|asked| asked.push(server.port));
        Ok(vec![server.to_string().parse().unwrap()])
    };
    assert_eq!([post(&mut client), post(&mut client)], [Ok(200); 2]);
    assert_eq!(ASKED.take(), expected);
}

#[test]
fn a_pinned_authority_must_have_signed_the_certificate_for_this_host() {
    let authority = CertifiedIssuer::self_signed(
        CertificateParams::default(),
        KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap(),
    )
    .unwrap();
    let issue = |host: &str| {
        let (params, signing_key) = (
            CertificateParams::new([host.to_owned()]).unwrap(),
            KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).unwrap(),
        );
        let cert = params.signed_by(&signing_key, &authority).unwrap();
        CertifiedKey { cert, signing_key }
    };
    let pin = Sha256::digest(authority.der()).into();
    for (identity, pin, others, expected) in [
        (&issue("127.0.0.1"), pin, None, Ok(200)),
        (&issue("127.0.0.1"), [0; 32], None, Err(Untrusted)),
        (&issue("other.example"), pin, None, Err(Untrusted)),
        (&*TRUSTED, pin, None, Err(Untrusted)),
        (&*TRUSTED, pin, Some(authorities()), Ok(200)),
    ] {
        let servers = vec![serve(identity, Some(authority.der()), OK)];
        let trust = Trust::PinnedAuthorities {
            pins: vec![pin],
            others,
            removed: Default::default(),
        };
        assert_eq!(post(&mut Client::new(servers, trust, Pace::InTurn).unwrap()), expected);
    }
}

#[test]
fn mistakes_on_this_machine_do_not_look_like_an_outage() {
    assert!(Client::new(Vec::new(), Trust::Pinned(Vec::new()), Pace::Staggered).is_err());
    let outcome = client(vec![dead()], Pace::Staggered).post("/", Some("two\nlines"), &());
    assert_eq!(outcome.err().unwrap().kind, NoResponse);
}

fn client(servers: Vec<Server>, pace: Pace) -> Client {
    Client::new(servers, Trust::Authorities(authorities()), pace).unwrap()
}

fn authorities() -> Authorities {
    Authorities::from_pem(TRUSTED.cert.pem().as_bytes()).unwrap()
}

fn post(client: &mut Client) -> Result<u16, FailureKind> {
    let outcome = client.post("/", Some("secret"), &());
    outcome.map(|response| response.status).map_err(|failure| failure.kind)
}

fn certificate() -> CertifiedKey<KeyPair> {
    generate_simple_self_signed(["127.0.0.1".to_owned()]).unwrap()
}

/// Refuses connections. The port stays bound, so that no other test gets it.
fn dead() -> Server {
    let socket = Box::leak(Box::new(TcpSocket::new_v4().unwrap()));
    socket.bind(([127, 0, 0, 1], 0).into()).unwrap();
    server(socket.local_addr().unwrap())
}

fn silent() -> Server {
    listen(std::mem::forget)
}

fn untrusted() -> Server {
    serve(&certificate(), None, OK)
}

fn node(response: &'static str) -> Server {
    serve(&TRUSTED, None, response)
}

fn serve(identity: &CertifiedKey<KeyPair>, issuer: Option<&CertificateDer<'static>>, response: &'static str) -> Server {
    let chain = [identity.cert.der()].into_iter().chain(issuer).cloned().collect();
    let key = PrivateKeyDer::Pkcs8(identity.signing_key.serialize_der().into());
    let config = ServerConfig::builder_with_provider(quorate_tls::provider())
        .with_safe_default_protocol_versions()
        .unwrap()
        .with_no_client_auth();
    let config = Arc::new(config.with_single_cert(chain, key).unwrap());
    listen(move |stream| {
        let mut stream = StreamOwned::new(ServerConnection::new(Arc::clone(&config)).unwrap(), stream);
        if stream.read_exact(&mut [0]).is_ok() {
            let _ = stream.write_all(response.as_bytes());
            let _ = stream.read_to_end(&mut Vec::new());
        }
    })
}

fn listen(handle: impl Fn(TcpStream) + Send + 'static) -> Server {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let address = listener.local_addr().unwrap();
    thread::spawn(move || listener.incoming().map_while(Result::ok).for_each(handle));
    server(address)
}

fn server(address: SocketAddr) -> Server {
    Server::parse(&address.to_string()).unwrap()
}
