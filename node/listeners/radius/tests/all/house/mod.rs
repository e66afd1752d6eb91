//! A test harness: a server with clients from a list and verdicts from a closure, which counts its logins.

use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, AtomicU32, AtomicU64, Ordering};
use std::sync::{Arc, Mutex};
use std::time::Duration;

use prometheus::Registry;
use quorate_app::{AccessRequest, Decision};
use quorate_core::gate::Grantee;
use quorate_core::login::ChallengeKind;
use quorate_core::reply::Reply;
use quorate_core::{ApplicationId, Client, ClientId, ClientSettings, Reason, Revision};
use quorate_nas::{Answer, Request, Sent};
use quorate_net::{Candidate, Config, Logins, Metrics, RadiusServer};
use quorate_radius::SharedSecret;
use tokio::net::UdpSocket;
use tokio::sync::Semaphore;
use tokio::time::timeout;

pub const SECRET: &[u8] = b"between us";

/// Far longer than any of this takes; a test that waits this long has failed.
pub const PATIENCE: Duration = Duration::from_secs(20);

type Verdict = dyn Fn(&AccessRequest) -> Decision + Send + Sync;

pub struct LoginStub {
    candidates: Vec<Candidate>,
    verdict: Box<Verdict>,
    pub serving: AtomicBool,
    /// Makes the check of the next datagram panic, once.
    pub panics: AtomicBool,
    pub asked: AtomicU32,
    /// What the replies carry.
    pub reply: Mutex<Reply>,
    /// The MS-CHAPv2 proof of the next answer.
    pub mschap: Mutex<Option<quorate_chap::Success>>,
    /// Logins wait here for a permit, so that a test can hold them back.
    pub gate: Semaphore,
}

/// The server's handle; the test keeps the other `Arc`.
pub struct StubHandle(Arc<LoginStub>);

impl StubHandle {
    pub fn of(harness: &Harness) -> Self {
        Self(Arc::clone(&harness.stub))
    }
}

impl Logins for StubHandle {
    fn candidates(&self, source: IpAddr) -> Vec<Candidate> {
        assert!(!self.0.panics.swap(false, Ordering::SeqCst), "a planted bug");
        let holds = |it: &&Candidate| it.client.networks.iter().any(|net| net.contains(source));
        self.0.candidates.iter().filter(holds).cloned().collect()
    }

    async fn authenticate(&self, login: AccessRequest) -> quorate_app::Answer {
        self.0.asked.fetch_add(1, Ordering::SeqCst);
        let decision = match (self.0.verdict)(&login) {
            Decision::Accept(_) => accept_at(login.client.id),
            other => other,
        };
        self.0.gate.acquire().await.unwrap().forget();
        self.0.gate.add_permits(1);
        quorate_app::Answer {
            decision,
            method: None,
            replayed: false,
            reply: self.0.reply.lock().unwrap().clone(),
            mschap: self.0.mschap.lock().unwrap().take(),
            is_password_due: false,
            missing_token: None,
        }
    }

    fn hindrance(&self) -> Option<String> {
        (!self.0.serving.load(Ordering::SeqCst)).then(|| "the test says so".to_owned())
    }

    fn now_ms(&self) -> u64 {
        1_700_000_000_000
    }
}

pub struct Harness {
    pub stub: Arc<LoginStub>,
    pub server: RadiusServer,
    pub registry: Registry,
}

impl Harness {
    pub async fn open(
        clients: Vec<(Client, Vec<&[u8]>)>,
        verdict: impl Fn(&AccessRequest) -> Decision + Send + Sync + 'static,
    ) -> Self {
        let config = Config::listening_on(vec!["127.0.0.1:0".parse().unwrap()]);
        Self::open_with(config, clients, verdict).await
    }

    pub async fn open_with(
        config: Config,
        clients: Vec<(Client, Vec<&[u8]>)>,
        verdict: impl Fn(&AccessRequest) -> Decision + Send + Sync + 'static,
    ) -> Self {
        let candidate = |(client, secrets): (Client, Vec<&[u8]>)| Candidate {
            client: Arc::new(client),
            secrets: secrets.into_iter().map(SharedSecret::new).collect(),
        };
        let stub = Arc::new(LoginStub {
            candidates: clients.into_iter().map(candidate).collect(),
            verdict: Box::new(verdict),
            serving: AtomicBool::new(true),
            panics: AtomicBool::new(false),
            asked: AtomicU32::new(0),
            reply: Mutex::default(),
            mschap: Mutex::default(),
            gate: Semaphore::new(1),
        });
        let registry = Registry::new();
        let metrics = Metrics::register(&registry).unwrap();
        let server = RadiusServer::start(config, StubHandle(Arc::clone(&stub)), metrics)
            .await
            .unwrap();
        Self { stub, server, registry }
    }

    pub fn address(&self) -> SocketAddr {
        self.server.addresses()[0]
    }

    pub fn asked(&self) -> u32 {
        self.stub.asked.load(Ordering::SeqCst)
    }

    /// The sum over all series of a metric that have this label value; over all series if it is empty.
    pub fn metric(&self, name: &str, label: &str) -> u64 {
        let families = self.registry.gather();
        let family = families.iter().find(|family| family.name() == name);
        let series = family.expect("no such metric").get_metric().iter();
        let matching = series.filter(|it| label.is_empty() || it.get_label().iter().any(|pair| pair.value() == label));
        let value = |it: &prometheus::proto::Metric| it.get_counter().get_value() + it.get_gauge().get_value();
        matching.map(value).sum::<f64>() as u64
    }

    pub fn drops(&self, reason: &str) -> u64 {
        self.metric("quorate_radius_drops_total", reason)
    }

    pub async fn until_dropped(&self, reason: &str, count: u64) {
        self.until(|harness| harness.drops(reason) == count).await;
    }

    /// Waits until a condition on the harness is true.
    pub async fn until(&self, condition: impl Fn(&Self) -> bool) {
        let turns = timeout(PATIENCE, async {
            while !condition(self) {
                tokio::task::yield_now().await;
            }
        });
        turns.await.expect("timed out waiting for the condition");
    }
}

/// A client with one network and ordinary settings.
pub fn client(name: &str, network: &str) -> Client {
    static NEXT: AtomicU64 = AtomicU64::new(1);
    Client {
        id: ClientId(NEXT.fetch_add(1, Ordering::SeqCst)),
        settings: ClientSettings {
            name: name.into(),
            networks: Box::new([network.parse().unwrap()]),
            application: ApplicationId(1),
            ..ClientSettings::default()
        },
        enabled: true,
        revision: Revision(1),
        epoch: 0,
    }
}

/// The usual client, on loopback.
pub fn vpn() -> Vec<(Client, Vec<&'static [u8]>)> {
    vec![(client("vpn", "127.0.0.0/8"), vec![SECRET])]
}

/// A server with the usual client, and a NAS that is connected to it.
pub async fn connected(verdict: impl Fn(&AccessRequest) -> Decision + Send + Sync + 'static) -> (Harness, Nas) {
    let harness = Harness::open(vpn(), verdict).await;
    let nas = Nas::new(harness.address()).await;
    (harness, nas)
}

pub fn ada() -> Request {
    Request::access(b"ada").password(b"correct horse")
}

/// The stub puts in the client of the request.
pub const ACCEPT: Decision = accept_at(ClientId(0));

#[expect(clippy::disallowed_methods, reason = "these tests have no log")]
const fn accept_at(client: ClientId) -> Decision {
    match quorate_core::Verdict::Accept.admission(Grantee { client, user: None }) {
        Ok(admission) => Decision::Accept(admission),
        Err(reason) => Decision::Reject(reason),
    }
}

pub fn accept_if(is_right: bool) -> Decision {
    match is_right {
        true => ACCEPT,
        false => Decision::Reject(Reason::WrongPassword),
    }
}

pub fn challenge(state: &[u8], prompt: &'static str) -> Decision {
    Decision::Challenge {
        state: state.to_vec(),
        prompt: prompt.into(),
        is_secret: false,
        asks: ChallengeKind::default(),
    }
}

/// A NAS: one socket, and its shared secret.
pub struct Nas {
    pub socket: UdpSocket,
    secret: &'static [u8],
    next: std::cell::Cell<u8>,
}

impl Nas {
    pub async fn new(server: SocketAddr) -> Self {
        let local = if server.is_ipv6() { "[::1]:0" } else { "127.0.0.1:0" };
        let socket = UdpSocket::bind(local).await.unwrap();
        socket.connect(server).await.unwrap();
        Self {
            socket,
            secret: SECRET,
            next: 1.into(),
        }
    }

    pub async fn with_secret(server: SocketAddr, secret: &'static [u8]) -> Self {
        Self {
            secret,
            ..Self::new(server).await
        }
    }

    /// Sends the request with a new identifier and authenticator.
    pub async fn send(&self, request: &Request) -> Sent {
        let number = self.next.replace(self.next.get().wrapping_add(1));
        let sent = request.encode(number, [number; 16], self.secret).unwrap();
        self.send_raw(sent.datagram()).await;
        sent
    }

    pub async fn send_raw(&self, datagram: &[u8]) {
        self.socket.send(datagram).await.unwrap();
    }

    /// Receives the next datagram.
    pub async fn receive(&self) -> Vec<u8> {
        let mut datagram = vec![0; 8192];
        let length = timeout(PATIENCE, self.socket.recv(&mut datagram)).await;
        datagram.truncate(length.expect("no reply arrived").unwrap());
        datagram
    }

    /// Sends a request, and expects the very next datagram to be its reply.
    pub async fn ask(&self, request: &Request) -> Answer {
        let sent = self.send(request).await;
        sent.verify(&self.receive().await, self.secret).unwrap()
    }
}
