//! An application that sends logins over HTTPS at a steady rate. It sends each once, and never tries again.

use std::{
    collections::VecDeque,
    net::SocketAddr,
    path::Path,
    sync::{
        Condvar, Mutex,
        mpsc::{self, RecvTimeoutError},
    },
    thread,
    time::{Duration, Instant},
};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Connection, Request};
use cluster_tests::{
    Cluster, Person, limits,
    load::Account,
    rolling::{self, Accepted, LOGINS_PER_SECOND},
    wait,
};
use serde_json::json;

/// The size of its pool. With a new connection for each login that waits, one slow moment leads to more handshakes
/// than the balancer can make on a shared machine, and it never catches up.
const CONNECTIONS: usize = 32;

pub struct Shop {
    /// Used in turn, so that the balancer closes none as idle. `None` is not connected yet.
    idle: Mutex<VecDeque<Option<Connection>>>,
    returned: Condvar,
    client: Client,
    bearer: String,
}

impl Shop {
    /// A client that is accepted only from the router's address, and not from the balancer's.
    pub fn create(cluster: &Cluster, server: SocketAddr, certificate: &Path) -> Result<Self> {
        let node = &cluster.nodes[0];
        node.quorate(&["application", "create", "web", "--factor", "code"])?;
        node.cli("client create shop --api --application web --network 192.0.2.254")?;
        let made = node.json(&["api-token", "create", "shop", "--client", "shop", "--json"])?;
        let client = Client::verified(server, certificate).with_host("mfa.example.org");
        Ok(Self {
            idle: Mutex::new((0..CONNECTIONS).map(|_| None).collect()),
            returned: Condvar::new(),
            client: client.with_timeout(limits::READY),
            bearer: made["bearer"].as_str().context("no bearer token")?.to_owned(),
        })
    }

    /// Does `work` during the load. Fails if a login does.
    pub fn under_load(&self, people: Vec<Person>, work: impl FnOnce(Accepted<'_>) -> Result<()>) -> Result<()> {
        wait::until_ok("an answer through the balancer", limits::READY, || {
            self.ask(|| Request::get("/readyz"), "true")
        })?;
        let users = &Vec::from_iter(people.into_iter().map(Mutex::new));
        let account = Mutex::new(Account::default());
        let account = || account.lock().expect("no holder panics");
        let worked = thread::scope(|scope| {
            let (_working, ended) = mpsc::channel::<()>();
            scope.spawn(move || {
                let mut due = Instant::now();
                for user in users.iter().cycle() {
                    due += Duration::from_secs(1) / LOGINS_PER_SECOND;
                    let pause = due.saturating_duration_since(Instant::now());
                    if ended.recv_timeout(pause) != Err(RecvTimeoutError::Timeout) {
                        return;
                    }
                    account().sent += 1;
                    scope.spawn(move || match self.log_in(user) {
                        Ok(()) => account().latencies.push(due.elapsed()),
                        Err(error) => account().lost.push(error.to_string()),
                    });
                }
            });
            work(&|| account().latencies.len() as u64)
        });
        worked.and(rolling::none_failed(&account()))
    }

    /// On a busy machine, a login can wait for a connection for longer than a code is valid, so the code is made last.
    /// The lock keeps a user's later code from overtaking an earlier one, which would make that invalid.
    fn log_in(&self, user: &Mutex<Person>) -> Result<()> {
        let mut user = user.lock().expect("no holder panics");
        wait::until_true("an unused code", limits::CODE, || Ok(user.has_fresh_code()))?;
        let request = || {
            let code = user.code();
            Request::post("/api/v1/logins").json(&json!({"user": user.name, "typed": code}))
        };
        self.ask(request, "\"accepted\"")
    }

    fn ask(&self, request: impl FnOnce() -> Request, expected: &str) -> Result<()> {
        let pool = || self.idle.lock().expect("no holder panics");
        let filled = self.returned.wait_while(pool(), |idle| idle.is_empty());
        let idle = filled.expect("no holder panics").pop_front().flatten();
        let (kept, result) = match self.exchange(idle, request(), expected) {
            Ok(connection) => (Some(connection), Ok(())),
            Err(error) => (None, Err(error)),
        };
        pool().push_back(kept);
        self.returned.notify_one();
        result
    }

    fn exchange(&self, idle: Option<Connection>, request: Request, expected: &str) -> Result<Connection> {
        let mut connection = idle.map_or_else(|| self.client.connect(), Ok)?;
        let answer = connection.exchange(&request.bearer(&self.bearer))?.body;
        ensure!(answer.contains(expected), "{answer}");
        Ok(connection)
    }
}
