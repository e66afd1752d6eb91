//! A node without a cluster: the real router, use cases and core with one `State` in memory.

pub mod gateways;

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, Ordering};

use async_trait::async_trait;
use axum::body::Body;
use axum::http::{HeaderMap, Request, StatusCode};
use parking_lot::Mutex;
use prometheus::Registry;
use quorate_api::{Confidential, Problem, ProblemKind};
use quorate_app::isolation::{Isolator, IsolatorDeps, MemoryJournal};
use quorate_app::nodes::{Host, NodeReport, Nodes, Peers};
use quorate_app::*;
use quorate_core::audit::{AuditRecord, Chain, Head, HeadSignature, Segment};
use quorate_core::command::NoteRunningTime;
use quorate_core::limits::{RUNNING_TIME_STEP_MS, TIME_JUMP_MS};
use quorate_core::{Actor, Command, Level, NodeId, Release, Stamp, State, apply};
use quorate_message::Message;
use quorate_seal::{KeyId, KeyRing};
use quorate_web::{Deps, Peer, Web};
use serde_json::Value;
use tokio::sync::watch;
use tokio::time::Instant;
use tower_service::Service;
use zeroize::Zeroizing;

pub const NODE: NodeId = NodeId(1);
pub const NOW_MS: u64 = 1_700_000_000_000;
pub const ROOT: Peer = Peer::Unix { uid: 0 };

/// Has one new authority to give, whose certificate the node holds at once.
struct PaperAuthority;

#[async_trait]
impl Certifier for PaperAuthority {
    fn new_authority(&self) -> Result<(Vec<u8>, Zeroizing<Vec<u8>>), String> {
        Ok((b"next".to_vec(), Zeroizing::new(b"next key".to_vec())))
    }

    fn endorse(&self, _: [&[u8]; 2], _: [&[u8]; 2]) -> Result<Vec<u8>, String> {
        Ok(b"endorsed".to_vec())
    }

    fn subject_of(&self, node: NodeId) -> String {
        format!("node-{node}")
    }

    fn certify(&self, request: &str) -> Result<(NodeId, String), String> {
        Ok((NODE, request.to_owned()))
    }

    async fn holdings(&self) -> std::collections::BTreeMap<NodeId, CertificateReport> {
        let held = CertificateReport {
            authorities: vec![certificate_fingerprint(b"next")],
            expires_ms: NOW_MS,
        };
        [(NODE, held)].into()
    }
}

/// Stores no key, and reaches no other node.
struct NoFiles;

#[async_trait]
impl keys::KeyStore for NoFiles {
    fn is_writable(&self) -> bool {
        true
    }

    async fn replace(&self, _: KeyRing) -> Result<(), String> {
        Ok(())
    }

    async fn unlock(&self, _: &str) -> Result<Option<KeyRing>, String> {
        Ok(None)
    }
}

#[async_trait]
impl keys::KeyPort for NoFiles {
    async fn ask(&self, _: NodeId, _: &[u8], _: Instant) -> Option<Vec<u8>> {
        None
    }

    async fn erase_history(&self) -> bool {
        true
    }

    fn unseal(&self, _: &KeyRing) -> Result<(), quorate_seal::AddKeyError> {
        unreachable!("this node is never sealed")
    }
}

/// Everything that a test can configure.
pub struct Node {
    pub web: Web,
    pub administrator: Arc<Administrator>,
    pub replica: Arc<OneState>,
    /// It passes everything on to the replica, unless a test runs it.
    pub isolator: Arc<Isolator>,
    pub sessions: Arc<Sessions>,
    pub gateways: Arc<gateways::TestGateways>,
    registry: Registry,
}

impl Node {
    /// A founded cluster with one node.
    pub async fn start() -> Self {
        Self::start_with(|_| ()).await
    }

    /// The same, with modified dependencies.
    pub async fn start_with(change: impl FnOnce(&mut Deps)) -> Self {
        Self::new(Arc::new(NoDirectories), change)
    }

    /// The same, with an adapter for directories.
    pub fn new(directories: Arc<dyn Directories>, change: impl FnOnce(&mut Deps)) -> Self {
        let gateways = Arc::new(gateways::TestGateways::default());
        let keys = Arc::new(KeyRing::new(KeyId(1), Zeroizing::new([7; 32])));
        let replica = Arc::new(OneState::founded(&keys));
        let house = quorate_app::Deps {
            replica: replica.clone(),
            keys,
            hashes: Arc::new(HashQueue::with_threads(1).unwrap()),
            clock: replica.time.clone(),
            entropy: Arc::new(Counting(AtomicU64::new(1))),
            notifier: gateways.clone(),
            directories,
            geography: quorate_app::Geography::new(replica.clone()),
            node: NODE,
        };
        let phones = Arc::new(quorate_app::Phones::new(&house));
        let administrator = Arc::new(Administrator::new(house.clone()));
        let registry = Registry::new();
        let isolator = Isolator::new(IsolatorDeps {
            cluster: replica.clone(),
            journal: Arc::new(MemoryJournal::default()),
            keys: house.keys.clone(),
            clock: house.clock.clone(),
            entropy: house.entropy.clone(),
            node: NODE,
        })
        .unwrap();
        let authenticator = Arc::new(Authenticator::new(quorate_app::Deps {
            replica: isolator.clone(),
            ..house.clone()
        }));
        let sessions = Arc::new(quorate_app::Sessions::new(&house, authenticator.clone()));
        let runtime = tokio::runtime::Handle::current();
        let mut deps = Deps {
            staff: quorate_web::StaffPool::new(tokio::runtime::Handle::current()),
            identity_provider: Arc::new(quorate_app::federation::IdentityProvider::new(
                &house,
                sessions.clone(),
                Arc::new(NoPeers),
                Some(runtime),
            )),
            administrator: administrator.clone(),
            keys: Arc::new(keys::Keys::new(&house, Arc::new(NoFiles), Arc::new(NoFiles))),
            authenticator,
            phones,
            nodes: Arc::new(Nodes {
                replica: replica.clone(),
                audit: quorate_app::AuditReader::new(replica.clone(), Arc::new(EmptyArchive), Arc::new(AnyHand), NODE),
                peers: Arc::new(Alone),
                host: Arc::new(Process(isolator.clone())),
                drain: Arc::default(),
                pages: Arc::default(),
            }),
            replica: replica.clone(),
            archive: Arc::new(EmptyArchive),
            signer: Arc::new(AnyHand),
            statistics: Arc::new(OneHour),
            clock: replica.time.clone(),
            node: NODE,
            registry: registry.clone(),
            refresh: Box::new(|| ()),
            extra_checks: Vec::new(),
            scrape_from: quorate_web::loopback(),
            join_address: "node1.example.org:7443".into(),
            write_join_token: Box::new(|issued, _| Zeroizing::new(format!("qj1-{}", issued.id))),
            certifier: Arc::new(PaperAuthority),
            write_backup: Box::new(|to, _| to.write_all(b"everything")),
            backup_status: Box::new(|| None),
        };
        change(&mut deps);
        Self {
            web: Web::new(deps).unwrap(),
            administrator,
            replica,
            isolator,
            sessions,
            gateways,
            registry,
        }
    }

    /// A founded cluster at the newest level.
    pub async fn upgraded() -> Self {
        let node = Self::start().await;
        node.finalize_upgrade().await;
        node
    }

    pub async fn finalize_upgrade(&self) {
        self.post("upgrade/finalize", None).await;
    }

    /// A node at the level of an earlier release.
    pub async fn at(to: Level) -> Self {
        let node = Self::start().await;
        let raise = quorate_core::command::RaiseLevel {
            actor: None,
            node: NODE,
            to,
        };
        node.replica.apply(&Command::RaiseLevel(raise));
        node
    }

    /// Moves the clock forward. Like a leader, it writes log entries on the way, so that this is no jump.
    pub fn run_until(&self, until_ms: u64) {
        let time = &self.replica.time;
        while time.now_ms() < until_ms {
            time.0
                .store(until_ms.min(time.now_ms() + TIME_JUMP_MS), Ordering::SeqCst);
            let running_ms = self.replica.state().running_ms() + RUNNING_TIME_STEP_MS;
            self.replica
                .apply(&Command::NoteRunningTime(NoteRunningTime { running_ms }));
        }
    }

    /// Sends a request as root, as over the Unix socket.
    pub async fn root(&self, method: &str, path: &str, body: impl Into<Option<Value>>) -> Answer {
        self.send(request(method, path, body), ROOT).await
    }

    /// The status of the response to a request by root.
    pub async fn status(&self, method: &str, path: &str, body: impl Into<Option<Value>>) -> StatusCode {
        self.root(method, path, body).await.status
    }

    /// The invalid fields of a request by root, sorted.
    pub async fn wrong_fields(&self, method: &str, path: &str, body: impl Into<Option<Value>>) -> Vec<String> {
        self.root(method, path, body).await.wrong_fields()
    }

    /// Sends a request as root that must succeed, and returns the body of the response.
    pub async fn must(&self, method: &str, path: &str, body: impl Into<Option<Value>>) -> Value {
        let Answer { status, body, .. } = self.root(method, path, body).await;
        assert!(status.is_success(), "{method} {path}: {status} {body}");
        body
    }

    pub async fn get(&self, path: &str) -> Value {
        self.must("GET", path, None).await
    }

    pub async fn post(&self, path: &str, body: impl Into<Option<Value>>) -> Value {
        self.must("POST", path, body).await
    }

    pub async fn patch(&self, path: &str, body: Value) -> Value {
        self.must("PATCH", path, body).await
    }

    pub async fn put(&self, path: &str, body: Value) -> Value {
        self.must("PUT", path, body).await
    }

    /// Sends a request with an API token, as from another machine.
    pub async fn with_token(
        &self,
        bearer: &Confidential,
        method: &str,
        path: &str,
        body: impl Into<Option<Value>>,
    ) -> Answer {
        let request = with_bearer(request(method, path, body), bearer.expose());
        self.send(request, stranger()).await
    }

    /// Sends a GET request without an API token, as from another machine.
    pub async fn probe(&self, path: &str) -> Answer {
        self.send(request("GET", path, None), stranger()).await
    }

    pub async fn send(&self, mut request: Request<Body>, peer: Peer) -> Answer {
        request.extensions_mut().insert(peer);
        let response = self.web.router().call(request).await.unwrap();
        let (parts, body) = response.into_parts();
        let bytes = axum::body::to_bytes(body, usize::MAX).await.unwrap();
        let body = serde_json::from_slice(&bytes)
            .unwrap_or_else(|_| Value::String(String::from_utf8_lossy(&bytes).into_owned()));
        Answer {
            status: parts.status,
            headers: parts.headers,
            body,
        }
    }

    /// The series of a metric.
    pub fn metrics(&self, name: &str) -> Vec<prometheus::proto::Metric> {
        let mut families = self.registry.gather().into_iter();
        let family = families.find(|family| family.name() == name).unwrap();
        family.get_metric().to_vec()
    }

    /// Creates an API token and returns its text.
    pub async fn bearer(&self) -> Confidential {
        self.bearer_of(quorate_core::Role::Admin).await
    }

    /// The same for a given role.
    pub async fn bearer_of(&self, role: quorate_core::Role) -> Confidential {
        let (access, name) = (&self.administrator.access, format!("test {}", role.into_str()));
        let issued = access
            .create_api_token(Actor::Root { uid: 0 }, name, role, None, None)
            .await
            .unwrap();
        Confidential::new(issued.text.as_str())
    }
}

/// A response.
#[derive(Debug)]
pub struct Answer {
    pub status: StatusCode,
    pub headers: HeaderMap,
    pub body: Value,
}

impl Answer {
    pub fn problem(&self) -> Problem {
        let content_type = &self.headers["content-type"];
        assert_eq!(content_type, "application/problem+json", "{}", self.body);
        let problem: Problem = serde_json::from_value(self.body.clone()).expect("a problem document");
        assert_eq!(problem.status, self.status.as_u16());
        assert_eq!(problem.request_id, self.headers["x-request-id"].to_str().unwrap());
        problem
    }

    #[track_caller]
    pub fn assert_problem(&self, status: u16, kind: ProblemKind) {
        assert_eq!((self.status.as_u16(), self.problem().kind), (status, kind));
    }

    /// The invalid fields, sorted.
    pub fn wrong_fields(&self) -> Vec<String> {
        let mut fields: Vec<String> = self.problem().errors.into_iter().map(|error| error.field).collect();
        fields.sort();
        fields
    }

    pub fn etag(&self) -> &str {
        self.headers["etag"].to_str().unwrap()
    }
}

/// A path that does not start with a slash is relative to `/api/v1`.
pub fn request(method: &str, path: &str, body: impl Into<Option<Value>>) -> Request<Body> {
    let prefix = if path.starts_with('/') { "" } else { "/api/v1/" };
    let request = Request::builder().method(method).uri(format!("{prefix}{path}"));
    match body.into() {
        Some(body) => request
            .header("content-type", "application/json")
            .body(Body::from(body.to_string())),
        None => request.body(Body::empty()),
    }
    .unwrap()
}

pub fn with_header(mut request: Request<Body>, name: &'static str, value: &str) -> Request<Body> {
    request.headers_mut().insert(name, value.parse().unwrap());
    request
}

pub fn with_bearer(request: Request<Body>, bearer: &str) -> Request<Body> {
    with_header(request, "authorization", &format!("Bearer {bearer}"))
}

/// A POST request whose JSON body is sent as it is.
pub fn raw_post(path: &str, body: Body) -> Request<Body> {
    request("POST", path, Value::Null).map(|_| body)
}

/// A body that never arrives.
pub fn endless_body() -> Body {
    let (sender, receiver) = tokio::sync::mpsc::channel(1);
    std::mem::forget(sender);
    quorate_web::body_of_chunks(receiver)
}

/// One field of each object in an array.
pub fn column(objects: &Value, field: &str) -> Vec<Value> {
    let objects = objects.as_array().unwrap();
    objects.iter().map(|object| object[field].clone()).collect()
}

/// A client on another machine, without a token.
pub fn stranger() -> Peer {
    Peer::Tls(SocketAddr::new(IpAddr::V4(Ipv4Addr::new(192, 0, 2, 77)), 40_000))
}

/// A replica with a single state and no cluster.
pub struct OneState {
    state: Mutex<Arc<State>>,
    applied: watch::Sender<u64>,
    time: Arc<ManualClock>,
    /// While set, there is no quorum.
    pub alone: AtomicBool,
    pub clock: std::sync::Mutex<ClockStatus>,
    pub barriers: AtomicU64,
}

impl OneState {
    fn founded(keys: &KeyRing) -> Self {
        let one = Self {
            state: Mutex::new(Arc::new(State::new())),
            applied: watch::Sender::new(0),
            time: Arc::new(ManualClock(AtomicU64::new(NOW_MS))),
            alone: AtomicBool::new(false),
            clock: std::sync::Mutex::new(ClockStatus::UNQUESTIONED),
            barriers: AtomicU64::new(0),
        };
        let founding = FoundingNode {
            cluster_id: [3; 16],
            ca_certificate_der: b"certificate",
            ca_key_der: b"key",
            node: NODE,
            name: "node1",
            site: "",
            key_digest: [0; 32],
        };
        one.apply(&found_cluster(keys, &Counting(AtomicU64::new(1)), &founding));
        one
    }

    fn apply(&self, command: &Command) -> Proposed {
        let mut state = self.state.lock();
        let mut next = State::clone(&state);
        let outcome = apply(&mut next, Stamp { ms: self.time.now_ms() }, &command.to_bytes()).unwrap();
        *state = Arc::new(next);
        self.applied.send_modify(|index| *index += 1);
        Proposed {
            index: *self.applied.borrow(),
            outcome,
        }
    }
}

#[async_trait]
impl Replica for OneState {
    fn state(&self) -> Arc<State> {
        self.state.lock().clone()
    }

    async fn propose(&self, command: &Command, deadline: Instant) -> Result<Proposed, ProposeError> {
        if self.alone.load(Ordering::SeqCst) {
            tokio::time::sleep_until(deadline).await;
            return Err(ProposeError::NoLeader);
        }
        Ok(self.apply(command))
    }

    async fn wait_applied(&self, _index: u64, _deadline: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn wait_for_lease_holders(&self, _: Option<u64>, _: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn barrier(&self, _deadline: Instant) -> Result<u64, ProposeError> {
        self.barriers.fetch_add(1, Ordering::SeqCst);
        match self.alone.load(Ordering::SeqCst) {
            true => Err(ProposeError::NoLeader),
            false => Ok(*self.applied.borrow()),
        }
    }

    fn status(&self) -> ClusterStatus {
        let applied = *self.applied.borrow();
        let member = Member {
            id: NODE,
            name: "node1".into(),
            site: String::new(),
            witness: false,
            kind: MemberKind::Voter,
            cluster: "127.0.0.1:7443".into(),
            radius: "127.0.0.1:1812".into(),
            https: "127.0.0.1:443".into(),
            down_since_ms: None,
            datagram_bytes: None,
            lag: Some(0),
            release: Some(Release {
                level: Level::CURRENT,
                version: "0.2.0".into(),
            }),
        };
        ClusterStatus {
            cluster: [3; 16],
            node: NODE,
            role: Role::Leader,
            term: 4,
            leader: Some(NODE),
            members: vec![member],
            last_log: applied,
            committed: applied,
            applied,
            snapshot: None,
            transition: Vec::new(),
            has_quorum: !self.alone.load(Ordering::SeqCst),
            network: Default::default(),
            proposals: ProposalCounts::default(),
            clock: self.clock(),
            disk: quorate_app::DiskStatus::default(),
        }
    }

    fn clock(&self) -> ClockStatus {
        *self.clock.lock().unwrap()
    }

    async fn pass_on(&self, _login: zeroize::Zeroizing<Vec<u8>>, _deadline: Instant) -> Option<Vec<u8>> {
        None
    }

    fn applied(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }

    async fn remove_member(&self, _node: NodeId, _deadline: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn hand_over(&self, _deadline: Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }
}

/// A clock that stands still unless a test moves it.
struct ManualClock(AtomicU64);

impl Clock for ManualClock {
    fn now_ms(&self) -> u64 {
        self.0.load(Ordering::SeqCst)
    }
}

/// Different bytes each time, but the same in every run.
struct Counting(AtomicU64);

impl Entropy for Counting {
    fn fill(&self, bytes: &mut [u8]) {
        for chunk in bytes.chunks_mut(8) {
            let count = self
                .0
                .fetch_add(1, Ordering::SeqCst)
                .wrapping_mul(0x9e37_79b9_7f4a_7c15);
            chunk.copy_from_slice(&count.to_be_bytes()[..chunk.len()]);
        }
    }
}

/// An archive without closed segments.
struct EmptyArchive;

impl AuditArchive for EmptyArchive {
    fn segment(&self, _number: u64) -> std::io::Result<Arc<Segment>> {
        Err(std::io::ErrorKind::NotFound.into())
    }

    fn record(&self, _seq: u64) -> std::io::Result<AuditRecord> {
        Err(std::io::ErrorKind::NotFound.into())
    }

    fn indexed(&self) -> Vec<Range<u64>> {
        Vec::new()
    }

    fn search(
        &self,
        _range: Range<u64>,
        _keys: &[u64],
        _order: Order,
        _visit: &mut dyn FnMut(u64) -> bool,
    ) -> std::io::Result<()> {
        Ok(())
    }

    fn standing(&self, _chain: &Chain) -> ArchiveStatus {
        ArchiveStatus::default()
    }
}

/// Some logins of the current hour, through a client that no longer exists.
struct OneHour;

impl LoginStatistics for OneHour {
    fn counts(&self, hours: Range<u64>, visit: &mut dyn FnMut(LoginCount) -> bool) -> std::io::Result<()> {
        let hour = NOW_MS / 3_600_000;
        let reasons = [(None, 5), (Some("wrong_code"), 2), (Some("rejects_summarized"), 900)];
        for (reason, logins) in reasons.into_iter().filter(|_| hours.contains(&hour)) {
            visit(LoginCount {
                hour,
                client: quorate_core::ClientId(1),
                method: Some(quorate_core::Method::TwoStep),
                result: reason.map_or(LoginResult::Accepted, |_| LoginResult::Rejected),
                reason,
                logins,
            });
        }
        Ok(())
    }

    fn risk_counts(&self, _hours: Range<u64>) -> std::io::Result<quorate_app::RiskCounts> {
        Ok(Default::default())
    }

    fn token_used_ms(&self, _token: quorate_core::TokenId) -> std::io::Result<Option<u64>> {
        Ok(Some(NOW_MS - 1))
    }

    fn token_uses(&self) -> std::io::Result<Vec<(quorate_core::TokenId, u64)>> {
        Ok([].into())
    }

    fn user_logins(&self) -> std::io::Result<Vec<(quorate_core::UserId, u64)>> {
        Ok([].into())
    }

    fn active_users(&self) -> std::io::Result<Vec<quorate_app::ActiveUsers>> {
        Ok(Vec::new())
    }

    fn object_used_ms(&self, _: quorate_core::audit::Object) -> std::io::Result<Option<u64>> {
        Ok(None)
    }

    fn standing(&self) -> StatisticsStatus {
        StatisticsStatus {
            behind: 3,
            complete_from_ms: NOW_MS,
            ..StatisticsStatus::default()
        }
    }
}

/// Signs everything with the same signature.
struct AnyHand;

impl HeadSigner for AnyHand {
    fn sign(&self, _records: u64, head: &Head) -> Option<HeadSignature> {
        Some(HeadSignature {
            signature: (*head).into(),
            certificate: b"certificate"[..].into(),
        })
    }

    fn signer(&self, _records: u64, _head: &Head, _signature: &HeadSignature) -> Option<NodeId> {
        Some(NODE)
    }
}

/// There are no peers.
struct Alone;

#[async_trait]
impl Peers for Alone {
    async fn ask(&self, _: NodeId, _: &[u8], _: Instant) -> Option<Vec<u8>> {
        None
    }
}

/// A process that has nothing to report.
struct Process(Arc<Isolator>);

impl Host for Process {
    fn isolator(&self) -> Option<&Isolator> {
        Some(&self.0)
    }

    fn report(&self) -> NodeReport {
        NodeReport::default()
    }

    fn restart(&self) -> Result<(), Message> {
        Ok(())
    }
}

struct NoPeers;

#[async_trait::async_trait]
impl quorate_app::federation::PeerHttp for NoPeers {
    async fn send(
        &self,
        _: quorate_app::nodes::ServiceKind,
        _: &quorate_core::federation::Federation,
        _: &str,
        _: Option<String>,
    ) -> Result<Vec<u8>, String> {
        Err("there is no network".to_owned())
    }
}
