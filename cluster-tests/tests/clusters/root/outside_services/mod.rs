//! Every kind of outside service against every fault, side by side on one cluster.
//!
//! Each cell has a host name and a relay of its own, in front of a server that the cells share. Everything runs in one
//! network namespace, with its own name server.

mod dns;
mod domain;
mod front;
mod rows;
mod servers;

use std::net::Ipv4Addr;
use std::sync::Mutex;
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, ensure};
use cluster_tests::cluster::Sources;
use cluster_tests::{Cluster, Expect, Node, Person, namespaces::Network, process, wait};
use quorate_pacing::ServiceKind;
use serde_json::Value;
use strum::IntoEnumIterator;

use self::dns::Dns;
use self::front::{Front, PORT};
use self::rows::Traffic;
use self::servers::Servers;

/// For each step of a cell: the promised minute, and as much again for a busy machine.
const PATIENCE: Duration = Duration::from_secs(120);

/// Between two uses of a service, and two runs of `doctor`.
const PACE: Duration = Duration::from_secs(2);

#[derive(Clone, Copy, PartialEq, strum::EnumIter, strum::Display)]
#[strum(serialize_all = "snake_case")]
enum Fault {
    Refusing,
    Hanging,
    Slow,
    /// The server takes a new address, and its name follows later.
    Moving,
}

/// The protocols that have a row in addition to that of their kind.
#[derive(Clone, Copy, PartialEq, strum::EnumIter, strum::Display)]
#[strum(serialize_all = "kebab-case")]
enum Transport {
    Smtp,
    Smpp,
    Netlogon,
    Radsec,
    UdpSyslog,
}

impl Transport {
    fn kind(self) -> ServiceKind {
        match self {
            Self::Smtp | Self::Smpp => ServiceKind::Gateway,
            Self::Netlogon => ServiceKind::Directory,
            Self::Radsec => ServiceKind::Upstream,
            Self::UdpSyslog => ServiceKind::SyslogServer,
        }
    }

    /// Over UDP, a syslog server that hangs or is slow looks exactly like a healthy one, so these two cells are empty.
    fn can_show(self, fault: Fault) -> bool {
        self != Self::UdpSyslog || matches!(fault, Fault::Refusing | Fault::Moving)
    }
}

struct Table<'a> {
    cluster: &'a Cluster,
    node: &'a Node,
    servers: &'a Servers,
    dns: &'a Dns,
    /// When `doctor` last ran, and its findings.
    findings: Mutex<(Instant, Vec<Value>)>,
    /// The cells of a kind are configured in turn: there are more cells than the admin socket takes connections.
    turns: Vec<Mutex<()>>,
}

struct Cell<'a> {
    table: &'a Table<'a>,
    kind: ServiceKind,
    transport: Option<Transport>,
    fault: Fault,
    /// Of everything that it creates, such as `directory-slow`.
    name: String,
    host: String,
    front: Front,
    /// For the other ports of its host. They move with it, but have no other fault.
    other_fronts: Vec<Front>,
}

#[test]
fn a_failing_service_spares_other_logins_is_named_and_is_used_again() -> Result<()> {
    Network::build(1)?.at_machine(0, || {
        let mut cluster = Cluster::empty(Sources::LOOPBACK)?;
        let result = run_all(&mut cluster);
        result.inspect_err(|_| cluster.explain())
    })
}

fn run_all(cluster: &mut Cluster) -> Result<()> {
    let dns = Dns::start(cluster.folder())?;
    cluster.ground.program = Some(dns.program()?);
    cluster.grow_to(1)?;
    let servers = Servers::start(cluster)?;
    let findings = Mutex::new((Instant::now(), Vec::new()));
    let table = &Table {
        cluster,
        node: &cluster.nodes[0],
        servers: &servers,
        dns: &dns,
        findings,
        turns: ServiceKind::iter().map(|_| Mutex::default()).collect(),
    };
    rows::prepare(table)?;
    let failures = thread::scope(|scope| {
        let mut threads = Vec::new();
        let transports = Transport::iter().map(|it| (it.kind(), Some(it)));
        for (kind, transport) in ServiceKind::iter().map(|kind| (kind, None)).chain(transports) {
            let faults = Fault::iter().filter(move |fault| transport.is_none_or(|it: Transport| it.can_show(*fault)));
            let run = move |fault| {
                let result = Cell::new(table, kind, transport, fault).and_then(|cell| cell.run());
                result
                    .err()
                    .map(|error| format!("{}: {error:#}", name(kind, transport, fault)))
            };
            // A cluster has only one of each of these.
            if matches!(kind, ServiceKind::BackupStorage | ServiceKind::Acme) {
                threads.push(scope.spawn(move || Vec::from_iter(faults.filter_map(run))));
            } else {
                threads.extend(faults.map(|fault| scope.spawn(move || Vec::from_iter(run(fault)))));
            }
        }
        Vec::from_iter(
            threads
                .into_iter()
                .flat_map(|it| it.join().expect("a cell does not panic")),
        )
    });
    ensure!(failures.is_empty(), "{}", failures.join("\n"));
    cluster.wait_for_log(r#"rule="service_down" phase="over" subject="upstream:upstream-hanging""#)
}

fn name(kind: ServiceKind, transport: Option<Transport>, fault: Fault) -> String {
    match transport {
        Some(transport) => format!("{transport}-{fault}"),
        None => format!("{}-{fault}", kind.into_str().replace('_', "-")),
    }
}

fn host(kind: ServiceKind, transport: Option<Transport>, fault: Fault) -> String {
    format!("{}.outside.test", name(kind, transport, fault))
}

impl<'a> Cell<'a> {
    fn new(table: &'a Table<'a>, kind: ServiceKind, transport: Option<Transport>, fault: Fault) -> Result<Self> {
        let row = transport.map_or(100 + kind as u8, |it| 200 + it as u8);
        let (ip, server) = (
            Ipv4Addr::new(127, row, fault as u8, 1),
            table.servers.of(kind, transport)?,
        );
        let (port, other_fronts) = match transport {
            // The endpoint mapper announces that port.
            Some(Transport::Netlogon) => (server.port(), table.servers.domain.other_fronts(ip)?),
            _ => (PORT, Vec::new()),
        };
        let front = Front::start(ip, port, server)?;
        let (name, host) = (name(kind, transport, fault), host(kind, transport, fault));
        table.dns.publish(&host, front.ip(), None);
        Ok(Self {
            table,
            kind,
            transport,
            fault,
            name,
            host,
            front,
            other_fronts,
        })
    }

    fn run(&self) -> Result<()> {
        // After a success, these have nothing to do for hours.
        let starts_broken = matches!(
            self.kind,
            ServiceKind::AddressSource | ServiceKind::BackupStorage | ServiceKind::Acme
        );
        // A user's first login asks the most of a slow directory.
        let starts_broken = starts_broken || self.name == "directory-slow";
        if starts_broken {
            self.fail()?;
        }
        let turn = self.table.turns[self.kind as usize].lock();
        let traffic = &self.configure().context("cannot configure it")?;
        drop(turn);
        let is_resolved = || Ok(self.kind == ServiceKind::RadiusDevice || self.table.dns.was_asked(&self.host));
        wait::until_true("its name to be resolved ahead", PATIENCE, is_resolved)?;
        if !starts_broken {
            self.until_used("its first use", traffic)?;
            self.fail()?;
        }
        self.until("doctor to name it", traffic, || self.is_named())?;
        self.other_logins_work(traffic).context("while it fails")?;

        self.repair()?;
        // A slow server has missed nothing, so only a new request shows that it is fast again.
        let traffic = match traffic {
            Traffic::Operator(_) if self.fault != Fault::Slow => &Traffic::Scheduled,
            other => other,
        };
        // A device has no name, so the sessions that it has reported from its previous address stay unreachable.
        if (self.kind, self.fault) == (ServiceKind::RadiusDevice, Fault::Moving) {
            return self.until_used("a request at its new address", traffic);
        }
        self.until("its recovery", traffic, || {
            self.finding()?.map_or(Ok(()), |finding| Err(anyhow!("{finding}")))?;
            if self.kind == ServiceKind::BackupStorage {
                // That is about the current storage only, and counts a backup once it has been read back.
                let status = self.table.node.status()?;
                ensure!(status["backups"]["last_ms"].is_u64(), "{}", status["backups"]);
            }
            self.front.was_used()
        })
    }

    fn fail(&self) -> Result<()> {
        if self.fault == Fault::Moving {
            self.other_fronts
                .iter()
                .try_for_each(|it| it.set(Some(Fault::Moving)))?;
        }
        if self.kind != ServiceKind::NameServer {
            return self.front.set(Some(self.fault));
        }
        self.table.dns.publish(&self.host, self.front.ip(), Some(self.fault));
        Ok(())
    }

    fn repair(&self) -> Result<()> {
        self.other_fronts.iter().try_for_each(|it| it.set(None))?;
        self.front.set(None)?;
        match (self.kind, self.fault) {
            (ServiceKind::NameServer, Fault::Moving) => self.table.dns.use_new_address()?,
            _ => self.table.dns.publish(&self.host, self.front.ip(), None),
        }
        Ok(())
    }

    fn is_named(&self) -> Result<()> {
        let finding = self.finding()?.context("no finding")?;
        let is_slow = self.fault == Fault::Slow;
        ensure!(finding.to_string().contains("slow, at") == is_slow, "{finding}");
        if (self.kind, self.fault) == (ServiceKind::SyslogServer, Fault::Hanging) {
            // The connection that the test has cut does not count.
            finding.to_string().must_have(["timed out"])?;
        }
        let is_netlogon = self.transport == Some(Transport::Netlogon);
        // At a controller that has moved, LDAP fails first.
        if is_netlogon && self.fault != Fault::Moving {
            finding.to_string().must_have(["(Netlogon)"])?;
        }
        // The LDAP directory that hangs remembers passwords.
        let stops_logins = match self.kind {
            ServiceKind::Directory => !is_slow && (is_netlogon || self.fault != Fault::Hanging),
            kind => !is_slow && kind == ServiceKind::Upstream,
        };
        ensure!(finding["ok"] == !stops_logins, "{finding}");
        let (node, mark) = (self.table.node, self.mark());
        let (metric, value) = if is_slow { ("slow", " 1") } else { ("up", " 0") };
        let series = format!("quorate_service_{metric}{{kind=\"{}\"", self.kind.into_str());
        let is_it = |line: &str| line.starts_with(&series) && line.contains(&mark) && line.ends_with(value);
        ensure!(node.metrics()?.lines().any(is_it), "no metric");
        node.cli("status")?.must_have([&mark[..]])
    }

    fn other_logins_work(&self, traffic: &Traffic<'_>) -> Result<()> {
        let cluster = self.table.cluster;
        let mut user = Person::new(self.new_user()?);
        self.table.node.api().add_totp(&user.name, &user.seed)?;
        let typed = format!("{}{}", cluster_tests::users::PASSWORD, user.code());
        let reply = cluster.gateway_login(0, &user.name, &typed, None)?;
        ensure!(reply.is_accept(), "a local user got {reply:?}");
        if self.kind == ServiceKind::NameServer {
            self.front.set(None)?;
            self.until_used("a code to be sent to the last known address", traffic)?;
        }
        Ok(())
    }

    fn until_used(&self, what: &str, traffic: &Traffic<'_>) -> Result<()> {
        self.until(what, traffic, || self.front.was_used())
    }

    /// Uses the service until the check passes. A use may well fail.
    fn until(&self, what: &str, traffic: &Traffic<'_>, check: impl Fn() -> Result<()>) -> Result<()> {
        wait::until_ok(what, PATIENCE, || {
            let used = traffic.cause().map_err(|error| format!("{error:#}"));
            thread::sleep(PACE);
            check().with_context(|| format!("after {used:?}"))
        })
    }

    /// What tells its server from the others of its kind.
    fn mark(&self) -> String {
        match self.kind {
            ServiceKind::RadiusDevice => format!("{}:{PORT}", self.front.first_ip),
            _ => self.name.clone(),
        }
    }

    fn finding(&self) -> Result<Option<Value>> {
        let mut last = self.table.findings.lock().expect("no cell has panicked");
        if last.0.elapsed() > PACE / 2 {
            let output = self.table.node.try_quorate(&["doctor", "--json"])?;
            let findings: Vec<Value> = serde_json::from_slice(&output.stdout)?;
            ensure!(
                findings.iter().any(|it| it["check"] == "services"),
                "{}",
                process::text(&output)
            );
            *last = (Instant::now(), findings);
        }
        let words = [format!("\"{} ", self.kind.into_str().replace('_', " ")), self.mark()];
        let mut of_services = last
            .1
            .iter()
            .filter(|it| it["check"] == "services" || it["check"] == "DNS");
        Ok(of_services
            .find(|it| words.iter().all(|word| it.to_string().contains(word)))
            .cloned())
    }
}
