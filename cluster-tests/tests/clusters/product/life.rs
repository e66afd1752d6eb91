//! A node as a service: drain, SIGTERM, SIGHUP, what it tells systemd, and whose PROXY headers it believes.

use std::{net::UdpSocket, os::unix::net::UnixDatagram};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Node, Person, limits, process, users, wait, wire::Request, with_cluster};
use rustix::process::Signal;

const DRAIN: &str = "/api/v1/cluster/drain";

#[test]
fn a_drain_fails_readiness_first_and_answers_logins_throughout() {
    with_cluster(3, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 3)?;
        let leader = cluster.leader()?;
        let node = &cluster.nodes[leader];
        ensure!(node.quorate(&["drain"])?.contains("is drained"));
        ensure!(cluster.leader()? != leader && node.metric("quorate_draining")? == 1.0);
        ensure!(!node.has_logged("waiting for load balancers"), "nobody has checked it");
        is_out_of_service_but_answers(cluster, leader, &mut people[0])?;
        node.quorate(&["drain", "--undo"])?;
        node.ready()?;

        // Once it has told a NAS that it is ready, it waits for longer than this test takes.
        restart_with(&mut cluster.nodes[0], "[node]", "drain_wait_s = 30")?;
        let (node, mut nas) = (&cluster.nodes[0], cluster.passcode_client());
        wait::until_ok("an answer to Status-Server", limits::READY, || {
            let request = Request::status_server(nas.secret());
            cluster.ask(&mut nas, 0, request)?.context("silence")
        })?;
        node.api().ask("POST", DRAIN, None)?;
        is_out_of_service_but_answers(cluster, 0, &mut people[1])?;
        ensure!(node.api().get(DRAIN)?["stage"] == "waiting");
        node.quorate(&["drain", "--undo"])?;

        process::signal(node.pid()?, Signal::TERM)?;
        wait::until("the stop to begin", limits::READY, || {
            (node.api().get(DRAIN).ok()?["stage"] == "stopping").then_some(())
        })?;
        ensure!(node.try_quorate(&["drain", "--undo"])?.status.code() == Some(3));
        is_out_of_service_but_answers(cluster, 0, &mut people[2])
    });
}

#[test]
fn drained_nodes_report_ready_while_no_other_node_does() {
    with_cluster(3, |cluster| {
        let reports = |node: &Node, status: u16| {
            wait::until_ok(&format!("{} to report {status}", node.name), limits::READY, || {
                let readiness = node.readiness()?;
                let is_about_the_drain = readiness.body.to_string().contains("drained");
                ensure!(readiness.status == status && is_about_the_drain, "{readiness:?}");
                Ok(())
            })
        };
        for node in &cluster.nodes {
            node.quorate(&["drain"])?;
        }
        cluster.nodes.iter().try_for_each(|node| reports(node, 200))?;
        let mut nas = cluster.passcode_client();
        wait::until_ok("an answer to Status-Server", limits::READY, || {
            let request = Request::status_server(nas.secret());
            cluster.ask(&mut nas, 0, request)?.context("silence")
        })?;

        cluster.nodes[2].quorate(&["drain", "--undo"])?;
        cluster.nodes[..2].iter().try_for_each(|node| reports(node, 503))?;
        cluster.nodes[2].kill()?;
        cluster.nodes[..2].iter().try_for_each(|node| reports(node, 200))
    });
}

fn is_out_of_service_but_answers(cluster: &Cluster, at: usize, person: &mut Person) -> Result<()> {
    let (node, mut nas) = (&cluster.nodes[at], cluster.passcode_client());
    let readiness = node.readiness()?;
    ensure!(
        readiness.status == 503 && readiness.body.to_string().contains("--undo"),
        "{readiness:?}"
    );
    let socket = UdpSocket::bind((cluster.sources.passcode, 0))?;
    let status = Request::status_server(nas.secret());
    is_dropped(node, &socket, status.datagram(), "not_serving")?;
    let login = person.login(nas.secret());
    ensure!(cluster.ask(&mut nas, at, login)?.is_some_and(|reply| reply.is_accept()));
    Ok(())
}

fn is_dropped(node: &Node, from: &UdpSocket, datagram: &[u8], reason: &str) -> Result<()> {
    let drops = || node.metric(&format!("quorate_radius_drops_total{{reason=\"{reason}\"}}"));
    let before = drops()?;
    from.send_to(datagram, node.radius)?;
    wait::until(reason, limits::READY, || (drops().ok()? > before).then_some(()))
}

fn restart_with(node: &mut Node, section: &str, setting: &str) -> Result<()> {
    node.stop()?;
    node.write_config_with(section, &format!("{section}\n{setting}"))?;
    node.start_and_wait()
}

#[test]
fn only_a_declared_balancer_names_the_client_and_it_must() {
    with_cluster(1, |cluster| {
        let mut person = users::import(&cluster.api()?, "u", 1)?.remove(0);
        restart_with(&mut cluster.nodes[0], "[radius]", "proxies = ['127.0.0.9']")?;
        let (node, nas) = (&cluster.nodes[0], cluster.passcode_client::<()>());
        let (balancer, stranger) = (UdpSocket::bind("127.0.0.9:0")?, UdpSocket::bind("127.0.0.8:0")?);
        balancer.set_read_timeout(Some(limits::READY))?;
        let line = &b"PROXY TCP4 127.0.0.2 127.0.0.9 7 1812\r\n"[..];
        let binary = &b"\r\n\r\n\0\r\nQUIT\n\x21\x12\0\x0c\x7f\0\0\x02\x7f\0\0\x09\0\x07\x07\x14"[..];
        for header in [line, binary] {
            let login = person.login(nas.secret());
            let whole = [header, login.datagram()].concat();
            is_dropped(node, &stranger, &whole, "proxy_header")?;
            for wrong in [
                login.datagram(),
                &header[..header.len() - 1],
                &[header, &whole].concat(),
            ] {
                is_dropped(node, &balancer, wrong, "proxy_header")?;
            }
            balancer.send_to(&whole, node.radius)?;
            let mut reply = [0; 4096];
            let length = balancer.recv(&mut reply)?;
            let reply = login.reply(nas.secret(), &reply[..length]);
            ensure!(reply.is_some_and(|reply| reply.is_accept()));
        }
        Ok(())
    });
}

#[test]
fn systemd_hears_of_start_life_and_stop_and_the_only_node_stays_in_service() {
    with_cluster(1, |cluster| {
        let node = &mut cluster.nodes[0];
        let systemd = Systemd::start(node, "200000")?;
        for _ in 0..3 {
            systemd.hears("WATCHDOG=1")?;
        }
        std::thread::scope(|scope| {
            let stopping = scope.spawn(|| systemd.hears("STOPPING=1"));
            node.ready()?;
            ensure!(node.try_quorate(&["drain"])?.status.code() == Some(4));
            node.ready()?;
            node.stop()?;
            stopping.join().expect("listening does not panic").map(drop)
        })
    });
}

/// systemd's end of `sd_notify(3)`.
pub struct Systemd(UnixDatagram);

impl Systemd {
    pub fn start(node: &mut Node, watchdog_us: &str) -> Result<Self> {
        let path = node.home.join("notify");
        let systemd = Self(UnixDatagram::bind(&path)?);
        systemd.0.set_nonblocking(true)?;
        node.stop()?;
        node.start_with(&[
            ("NOTIFY_SOCKET", &path.to_string_lossy()),
            ("WATCHDOG_USEC", watchdog_us),
        ])?;
        systemd.hears("READY=1")?;
        Ok(systemd)
    }

    /// The next notification that begins like this.
    pub fn hears(&self, start: &str) -> Result<String> {
        wait::until(start, limits::READY, || {
            let mut buffer = [0; 1024];
            let length = self.0.recv(&mut buffer).ok()?;
            Some(String::from_utf8_lossy(&buffer[..length]).into_owned()).filter(|said| said.starts_with(start))
        })
    }
}
