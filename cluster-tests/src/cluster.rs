//! A cluster set up with the commands that an operator types, with a RADIUS client of each kind, and its faults.

use std::net::{IpAddr, Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::{collections::BTreeSet, fs};

use anyhow::{Context, Result};
use serde_json::Value;
use tempfile::TempDir;

use crate::crowd::{Crowd, Login};
use crate::faketime::{Clocks, FakeClock};
use crate::wire::{Reply, Request};
use crate::{Person, api::Api, disk::Disk, limits, node::Node, process, relay::Protocol, relay::Relay, users, wait};

/// The shared secret of every RADIUS client in the tests.
pub const SECRET: &str = "testing the cluster 123";

/// More nodes than any test adds to its cluster.
const LATER_NODES: usize = 8;

/// Source addresses of the RADIUS clients: each kind has its own.
#[derive(Clone, Copy, Debug)]
pub struct Sources {
    /// A client with the modes two-step and one-step.
    pub gateway: IpAddr,
    /// A second client of the same kind.
    pub other_gateway: IpAddr,
    /// A passcode-only client.
    pub passcode: IpAddr,
}

impl Sources {
    pub const LOOPBACK: Self = Self {
        gateway: IpAddr::V4(Ipv4Addr::new(127, 0, 0, 1)),
        other_gateway: IpAddr::V4(Ipv4Addr::new(127, 0, 0, 3)),
        passcode: IpAddr::V4(Ipv4Addr::new(127, 0, 0, 2)),
    };
}

pub struct Cluster {
    pub nodes: Vec<Node>,
    pub sources: Sources,
    pub ground: Environment,
    folder: TempDir,
}

/// What new nodes run on, so that a test can inject faults.
#[derive(Default)]
pub struct Environment {
    /// A relay between all nodes.
    pub relay: Option<Relay>,
    /// Whether each node's data directory is a [`Disk`].
    pub disks: bool,
    /// Whether each node gets a [`FakeClock`], and for which clocks.
    pub clocks: Option<Clocks>,
    /// Additional lines for each node's section `[https]`.
    pub https: String,
    /// Additional sections for each node's configuration.
    pub sections: String,
    /// The program that each node runs, if not the one under test.
    pub program: Option<PathBuf>,
    /// Whether each node runs its own copy of that program, so that it shares no memory with the others.
    pub own_programs: bool,
}

impl Environment {
    pub fn with_sections(sections: impl Into<String>) -> Self {
        Self {
            sections: sections.into(),
            ..Self::default()
        }
    }

    pub fn with_clocks(which: Clocks) -> Self {
        Self {
            clocks: Some(which),
            ..Self::default()
        }
    }
}

/// Runs `test` on a new cluster of `size` voters on loopback. If the test fails, prints the last output of the nodes.
///
/// # Panics
/// If the test fails, with its error.
pub fn with_cluster(size: usize, test: impl FnOnce(&mut Cluster) -> Result<()>) {
    with_cluster_on(Environment::default(), size, test);
}

/// The same with another [`Environment`].
///
/// # Panics
/// If the test fails, with its error.
pub fn with_cluster_on(ground: Environment, size: usize, test: impl FnOnce(&mut Cluster) -> Result<()>) {
    let mut cluster = Cluster::empty(Sources::LOOPBACK).expect("a folder for the cluster");
    cluster.ground = ground;
    let built = cluster.grow_to(size).context("cannot build the cluster");
    let result = built.and_then(|()| test(&mut cluster));
    cluster.conclude(result);
}

impl Cluster {
    pub fn empty(sources: Sources) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("quorate-").tempdir()?;
        Ok(Self {
            nodes: Vec::new(),
            sources,
            ground: Environment::default(),
            folder,
        })
    }

    /// Builds `size` voters on loopback, ready, with the RADIUS clients.
    pub fn on_loopback(size: usize) -> Result<Self> {
        let mut cluster = Self::empty(Sources::LOOPBACK)?;
        cluster.grow_to(size)?;
        Ok(cluster)
    }

    /// Builds `size` voters on loopback in an empty cluster.
    pub fn grow_to(&mut self, size: usize) -> Result<()> {
        if self.ground.relay.is_none() && Protocol::chosen() == Protocol::Tcp {
            self.ground.relay = Some(Relay::start(size + LATER_NODES, Ipv4Addr::LOCALHOST.into(), 1)?);
        }
        self.found(Ipv4Addr::LOCALHOST.into(), None)?;
        for _ in 1..size {
            self.join(Ipv4Addr::LOCALHOST.into(), None)?;
        }
        Ok(())
    }

    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    /// Runs `quorate init` and `quorate run`, then creates the application and the RADIUS clients. Returns once it is
    /// ready.
    pub fn found(&mut self, ip: IpAddr, namespace: Option<String>) -> Result<()> {
        let mut node = self.prepare(ip, namespace)?;
        node.quorate(&["init"])?;
        node.start()?;
        self.nodes.push(node);
        self.nodes[0].ready()?;
        let api = self.nodes[0].api();
        api.add_application(users::APPLICATION, &["password", "code"])?;
        users::create_client(&api, "gateway", self.sources.gateway, SECRET, false)?;
        users::create_client(&api, "other-gateway", self.sources.other_gateway, SECRET, false)?;
        users::create_client(&api, "passcode-only", self.sources.passcode, SECRET, true)
    }

    /// Runs `quorate join-token create` on a running node, then `quorate join` and `quorate run` on a new one. Waits
    /// until that is a voter, and returns its position in [`Cluster::nodes`].
    pub fn join(&mut self, ip: IpAddr, namespace: Option<String>) -> Result<usize> {
        let newest = self.join_prepared(self.prepare(ip, namespace)?, &[])?;
        self.until_voter(newest)?;
        Ok(newest)
    }

    /// The same with `--replica`. Waits until the new node is ready.
    pub fn join_replica(&mut self, ip: IpAddr, namespace: Option<String>) -> Result<usize> {
        let newest = self.join_prepared(self.prepare(ip, namespace)?, &["--replica"])?;
        self.until_role(newest, &["replica"])?;
        Ok(newest)
    }

    /// Lets a node from [`Cluster::prepare`] join with these options, and starts it. Returns its position.
    pub fn join_prepared(&mut self, mut node: Node, options: &[&str]) -> Result<usize> {
        let member = self.running().next().context("no node is running")?;
        let (token, host) = (self.join_token(member)?, self.nodes[member].cluster.to_string());
        node.quorate(&[&["join", &host, "--token", &token], options].concat())?;
        node.start()?;
        self.nodes.push(node);
        Ok(self.nodes.len() - 1)
    }

    /// Creates a join token on `member`.
    pub fn join_token(&self, member: usize) -> Result<String> {
        let made = self.nodes[member].json(&["join-token", "create", "--json"])?;
        Ok(made["token"].as_str().context("no join token")?.to_owned())
    }

    /// A new node that has a configuration, but has not joined yet.
    pub fn prepare(&self, ip: IpAddr, namespace: Option<String>) -> Result<Node> {
        let at = self.nodes.len();
        let name = format!("n{}", at + 1);
        let mut node = Node::prepare(&self.folder.path().join(&name), &name, ip, namespace)?;
        if let Some(relay) = &self.ground.relay {
            node.cluster = relay.address_for(at, node.cluster);
            node.advertise = Some(relay.front(at, node.cluster));
        }
        if self.ground.disks {
            fs::create_dir(node.data_dir())?;
            node.disk = Some(Disk::mount(&node.data_dir())?);
        }
        if let Some(which) = self.ground.clocks {
            node.clock = Some(FakeClock::new(&node.home, which)?);
        }
        node.https_lines.clone_from(&self.ground.https);
        node.sections.clone_from(&self.ground.sections);
        node.program.clone_from(&self.ground.program);
        if self.ground.own_programs {
            let copy = node.home.join("quorate");
            // A file that this process had open for writing could be inherited by a child, and then not be run.
            process::copy_folder(&node.program.take().map_or_else(process::quorate, Ok)?, &copy)?;
            // The kernel cannot evict pages that it has not written yet.
            fs::File::open(&copy)?.sync_all()?;
            node.program = Some(copy);
        }
        node.write_config()?;
        Ok(node)
    }

    /// Waits until `node` is ready and every running node lists it as a voter.
    pub fn until_voter(&self, node: usize) -> Result<()> {
        self.until_role(node, &["voter", "leader"])
    }

    /// Waits until `node` is ready and every running node lists it in one of these roles.
    pub fn until_role(&self, node: usize, roles: &[&str]) -> Result<()> {
        self.nodes[node].ready()?;
        let id = self.nodes[node].id()?;
        wait::until_ok(&format!("node {id} to become a {}", roles[0]), limits::VOTER, || {
            self.running().try_for_each(|seen_by| {
                let status = self.nodes[seen_by].status()?;
                let role = role_of(&status, id).with_context(|| format!("no node {id} in {status}"))?;
                anyhow::ensure!(roles.contains(&role), "node {id} is a {role}");
                Ok(())
            })
        })
    }

    /// Creates users like [`users::import`], and waits until every running node has them.
    pub fn add_users(&self, stem: &str, count: usize) -> Result<Vec<Person>> {
        let users = users::import(&self.api()?, stem, count)?;
        self.converged()?;
        Ok(users)
    }

    /// Whether the log of any node contains `words`.
    pub fn has_logged(&self, words: &str) -> bool {
        self.nodes.iter().any(|node| node.has_logged(words))
    }

    /// Waits until one has. A node writes its log a moment after the event.
    pub fn wait_for_log(&self, words: &str) -> Result<()> {
        wait::until_true(&format!("a log to have {words:?}"), limits::READY, || {
            Ok(self.has_logged(words))
        })
    }

    pub fn relay(&self) -> Result<&Relay> {
        self.ground.relay.as_ref().context("the cluster has no relay")
    }

    /// Positions of the nodes whose process exists.
    pub fn running(&self) -> impl Iterator<Item = usize> + '_ {
        (0..self.nodes.len()).filter(|at| self.nodes[*at].is_running())
    }

    /// The position of the leader: a running node that considers itself the leader and reaches a quorum.
    pub fn leader(&self) -> Result<usize> {
        wait::until("a leader", limits::READY, || {
            self.running().find(|at| {
                self.nodes[*at].status().is_ok_and(|status| {
                    status["leader"] == status["node"] && status["node"].is_u64() && status["quorum"] == true
                })
            })
        })
    }

    /// The position of a node that is not the leader.
    pub fn follower(&self) -> Result<usize> {
        let leader = self.leader()?;
        self.running()
            .find(|at| *at != leader)
            .context("no node besides the leader is running")
    }

    /// Waits until every running node has applied everything that any of them had applied at the time of the call.
    pub fn converged(&self) -> Result<()> {
        let everyone: Vec<usize> = self.running().collect();
        let applied = everyone
            .iter()
            .map(|at| self.nodes[*at].applied())
            .collect::<Result<Vec<u64>>>()?;
        let furthest = applied.into_iter().max().unwrap_or(0);
        for at in everyone {
            wait::until_ok(&format!("n{} to apply {furthest}", at + 1), limits::READY, || {
                let applied = self.nodes[at].applied()?;
                anyhow::ensure!(applied >= furthest, "applied up to {applied}");
                Ok(())
            })?;
        }
        Ok(())
    }

    /// Restarts a node that was killed, and waits until it is ready.
    pub fn restart(&mut self, node: usize) -> Result<()> {
        self.nodes[node].start_and_wait()
    }

    /// The API of any running node.
    pub fn api(&self) -> Result<Api> {
        Ok(self.nodes[self.running().next().context("no node is running")?].api())
    }

    /// The API of any running node except this one.
    pub fn api_except(&self, node: usize) -> Result<Api> {
        let other = self
            .running()
            .find(|at| *at != node)
            .context("no other node is running")?;
        Ok(self.nodes[other].api())
    }

    /// RADIUS addresses of all nodes, running or not: the server list of a NAS.
    pub fn servers(&self) -> Vec<SocketAddr> {
        self.nodes.iter().map(|node| node.radius).collect()
    }

    /// The same list, starting with another node.
    pub fn servers_from(&self, first: usize) -> Vec<SocketAddr> {
        let mut servers = self.servers();
        let first = first % servers.len();
        servers.rotate_left(first);
        servers
    }

    pub fn gateway<Tag>(&self) -> Crowd<Tag> {
        Crowd::new(SECRET, self.sources.gateway)
    }

    pub fn other_gateway<Tag>(&self) -> Crowd<Tag> {
        Crowd::new(SECRET, self.sources.other_gateway)
    }

    pub fn passcode_client<Tag>(&self) -> Crowd<Tag> {
        Crowd::new(SECRET, self.sources.passcode)
    }

    /// Sends one request to one node; `None` if there is no answer.
    pub fn ask(&self, crowd: &mut Crowd<()>, node: usize, request: Request) -> Result<Option<Reply>> {
        crowd.ask(Login::once(request, self.nodes[node].radius))
    }

    /// Ends a test with its result.
    ///
    /// # Panics
    /// If that is an error, after [`Cluster::explain`].
    pub fn conclude(&mut self, result: Result<()>) {
        if let Err(error) = result {
            self.explain();
            panic!("{error:?}");
        }
    }

    /// Prints the last output of the nodes. With `QUORATE_TEST_KEEP` set, keeps their files.
    pub fn explain(&mut self) {
        for node in &self.nodes {
            eprintln!("--- {} ({}):\n{}\n", node.name, node.home.display(), node.log_tail());
        }
        if std::env::var_os("QUORATE_TEST_KEEP").is_some() {
            self.folder.disable_cleanup(true);
            eprintln!("kept {}", self.folder.path().display());
        }
    }
}

/// The kind of audit record for an accepted login.
pub const ACCEPTED: &str = "login_accepted";

/// All audit records of a user, oldest first.
pub fn audit(api: &Api, user: &str) -> Result<Vec<Value>> {
    audit_of(api, &format!("user={user}"))
}

/// All audit records that match a query (`user=…`, `kind=…`), oldest first.
pub fn audit_of(api: &Api, query: &str) -> Result<Vec<Value>> {
    let (mut records, mut after) = (Vec::new(), 0);
    loop {
        let page = api.get(&format!("/api/v1/audit?{query}&limit=1000&after={after}"))?;
        records.extend_from_slice(page["items"].as_array().context("the audit page has no items")?);
        if page["more"] != true {
            return Ok(records);
        }
        after = page["next"].as_u64().context("the audit page has no next")?;
    }
}

/// The names of all users.
pub fn user_names(api: &Api) -> Result<BTreeSet<String>> {
    let (mut names, mut after) = (BTreeSet::new(), String::new());
    loop {
        let page = api.get(&format!("/api/v1/users?limit=1000{after}"))?;
        let items = page["items"].as_array().context("the page has no items")?;
        names.extend(items.iter().filter_map(|user| user["name"].as_str()).map(str::to_owned));
        match page["next"].as_str() {
            Some(next) => after = format!("&after={next}"),
            None => return Ok(names),
        }
    }
}

/// The role of node `id` in a response of `/api/v1/cluster`.
pub fn role_of(status: &Value, id: u64) -> Option<&str> {
    status["nodes"].as_array()?.iter().find(|node| node["id"] == id)?["role"].as_str()
}
