//! An application that sends logins over HTTPS at a steady rate. It sends each once, and never tries again.

use std::{
    collections::VecDeque,
    io::{BufRead, BufReader, Read, Write},
    net::{SocketAddr, TcpStream},
    path::Path,
    sync::{
        Arc, Condvar, Mutex,
        mpsc::{self, RecvTimeoutError},
    },
    thread,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Person, limits,
    load::Account,
    rolling::{self, Accepted, LOGINS_PER_SECOND},
    wait,
};
use rustls::{
    ClientConfig, ClientConnection, RootCertStore, StreamOwned,
    pki_types::{CertificateDer, ServerName, pem::PemObject},
};
use serde_json::json;

type Connection = BufReader<StreamOwned<ClientConnection, TcpStream>>;

/// The size of its pool. With a new connection for each login that waits, one slow moment leads to more handshakes
/// than the balancer can make on a shared machine, and it never catches up.
const CONNECTIONS: usize = 32;

pub struct Shop {
    /// Used in turn, so that the balancer closes none as idle. `None` is not connected yet.
    idle: Mutex<VecDeque<Option<Connection>>>,
    returned: Condvar,
    server: SocketAddr,
    tls: Arc<ClientConfig>,
    bearer: String,
}

impl Shop {
    /// A client that is accepted only from the router's address, and not from the balancer's.
    pub fn create(cluster: &Cluster, server: SocketAddr, certificate: &Path) -> Result<Self> {
        let node = &cluster.nodes[0];
        node.quorate(&["application", "create", "web", "--factor", "code"])?;
        node.cli("client create shop --api --application web --network 192.0.2.254")?;
        let made = node.json(&["api-token", "create", "shop", "--client", "shop", "--json"])?;
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(certificate)?)?;
        let tls = ClientConfig::builder().with_root_certificates(roots);
        Ok(Self {
            idle: Mutex::new((0..CONNECTIONS).map(|_| None).collect()),
            returned: Condvar::new(),
            server,
            tls: Arc::new(tls.with_no_client_auth()),
            bearer: made["bearer"].as_str().context("no bearer token")?.to_owned(),
        })
    }

    /// Does `work` during the load. Fails if a login does.
    pub fn under_load(&self, mut people: Vec<Person>, work: impl FnOnce(Accepted<'_>) -> Result<()>) -> Result<()> {
        wait::until_ok("an answer through the balancer", limits::READY, || {
            self.ask("GET /readyz", "", "true")
        })?;
        let account = Mutex::new(Account::default());
        let account = || account.lock().expect("no holder panics");
        let worked = thread::scope(|scope| {
            let (_working, ended) = mpsc::channel::<()>();
            scope.spawn(move || {
                let mut due = Instant::now();
                for at in (0..people.len()).cycle() {
                    due += Duration::from_secs(1) / LOGINS_PER_SECOND;
                    let pause = due.saturating_duration_since(Instant::now());
                    if ended.recv_timeout(pause) != Err(RecvTimeoutError::Timeout) {
                        return;
                    }
                    let code = people[at].code();
                    let login = json!({"user": people[at].name, "typed": code}).to_string();
                    account().sent += 1;
                    scope.spawn(move || match self.ask("POST /api/v1/logins", &login, "\"accepted\"") {
                        Ok(()) => account().latencies.push(due.elapsed()),
                        Err(error) => account().lost.push(error.to_string()),
                    });
                }
            });
            work(&|| account().latencies.len() as u64)
        });
        worked.and(rolling::none_failed(&account()))
    }

    fn ask(&self, request: &str, body: &str, expected: &str) -> Result<()> {
        let pool = || self.idle.lock().expect("no holder panics");
        let filled = self.returned.wait_while(pool(), |idle| idle.is_empty());
        let idle = filled.expect("no holder panics").pop_front().flatten();
        let (kept, result) = match self.exchange(idle, request, body, expected) {
            Ok(connection) => (Some(connection), Ok(())),
            Err(error) => (None, Err(error)),
        };
        pool().push_back(kept);
        self.returned.notify_one();
        result
    }

    fn exchange(&self, idle: Option<Connection>, request: &str, body: &str, expected: &str) -> Result<Connection> {
        let mut connection = idle.map_or_else(|| self.connect(), Ok)?;
        let (bearer, length) = (&self.bearer, body.len());
        let request = format!(
            "{request} HTTP/1.1\r\nhost: mfa.example.org\r\nauthorization: Bearer {bearer}\r\n\
             content-type: application/json\r\ncontent-length: {length}\r\n\r\n{body}"
        );
        connection.get_mut().write_all(request.as_bytes())?;
        let answer = read_body(&mut connection)?;
        ensure!(answer.contains(expected), "{answer}");
        Ok(connection)
    }

    fn connect(&self) -> Result<Connection> {
        let socket = TcpStream::connect(self.server)?;
        socket.set_nodelay(true)?;
        socket.set_read_timeout(Some(limits::READY))?;
        let tls = ClientConnection::new(self.tls.clone(), ServerName::from(self.server.ip()))?;
        Ok(BufReader::new(StreamOwned::new(tls, socket)))
    }
}

fn read_body(connection: &mut Connection) -> Result<String> {
    let mut body = Vec::new();
    for line in connection.by_ref().lines() {
        let line = line?;
        match line.strip_prefix("content-length: ") {
            Some(length) => body.resize(length.parse()?, 0),
            None if line.is_empty() => break,
            None => {}
        }
    }
    connection.read_exact(&mut body)?;
    Ok(String::from_utf8(body)?)
}
