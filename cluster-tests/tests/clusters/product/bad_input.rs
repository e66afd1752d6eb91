//! What a node says when it cannot start, and that it survives invalid packets.

use std::{
    fs,
    net::{Ipv4Addr, TcpListener, UdpSocket},
    os::unix::net::UnixListener,
    process::{Command, Output},
};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Node, cluster::Sources, crowd::Crowd, limits, ports, process, users, wait, wire::Request, with_cluster,
};

#[test]
fn a_port_in_use_is_explained() {
    with_prepared_node(|_, node| {
        node.quorate(&["init"])?;
        let [accounting, ldap, ldaps, console, portals] = std::array::from_fn(|_| ports::free());
        // The start fails while the node saves a certificate with a new name.
        let run = |name: &str| {
            let config = node
                .config()
                .replace(
                    "[radius]\n",
                    &format!("[radius]\naccounting_listen = [\"{accounting}\"]\n"),
                )
                .replace("[https]\n", &format!("[https]\nnames = [\"{name}.example.org\"]\n"));
            let more = format!(
                "[ldap]\nlisten = [\"{ldap}\"]\nldaps_listen = [\"{ldaps}\"]\n\
                 [console]\nlisten = [\"{console}\"]\n[portals]\nlisten = [\"{portals}\"]\n"
            );
            fs::write(node.config_file(), config + &more)?;
            node.try_quorate(&["run"])
        };
        for (port, taken) in [
            ("ldap", ldap),
            ("ldaps", ldaps),
            ("radius", node.radius),
            ("accounting", accounting),
            ("https", node.https),
            ("console", console),
            ("portals", portals),
            ("cluster", node.cluster),
        ] {
            let _udp = UdpSocket::bind(taken)?;
            let _tcp = TcpListener::bind(taken)?;
            explains(&run(port)?, &[&taken.to_string()]).with_context(|| format!("the {port} port is in use"))?;
        }
        let _socket = UnixListener::bind(node.home.join("quorate.sock"))?;
        explains(&run("socket")?, &["quorate.sock is in use"])
    });
}

#[test]
fn a_command_keeps_its_exit_code_if_no_one_reads_its_errors() {
    with_cluster(1, |cluster| {
        let (_, closed) = std::io::pipe()?;
        let mut command = cluster.nodes[0].command(&["user", "show", "missing"])?;
        let status = command.stderr(closed).status()?;
        ensure!(status.code() == Some(7), "{status}");
        Ok(())
    });
}

#[test]
fn a_data_directory_that_is_in_use_or_not_initialised_is_refused() {
    with_cluster(2, |cluster| {
        let (first, second) = (&cluster.nodes[0], &cluster.nodes[1]);
        // A second process on the first node's directory: it is locked.
        explains(&first.try_quorate(&["run"])?, &[&first.data_dir().to_string_lossy()])?;
        // A second `init` leaves existing data alone.
        explains(&first.try_quorate(&["init"])?, &[&first.data_dir().to_string_lossy()])?;
        // A directory with only a part of a node does not open the setup.
        let third = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        std::fs::create_dir_all(third.data_dir().join("log"))?;
        explains(&third.try_quorate(&["run"])?, &["quorate init"])?;
        // Joining with the directory of an existing node.
        let (token, host) = (cluster.join_token(0)?, first.cluster.to_string());
        explains(
            &second.try_quorate(&["join", &host, "--token", &token])?,
            &[&second.data_dir().to_string_lossy()],
        )
    });
}

#[test]
fn another_clusters_key_or_directory_does_not_start() {
    let mut ours = Cluster::on_loopback(1).expect("a cluster");
    let mut theirs = Cluster::on_loopback(1).expect("another cluster");
    let check = |ours: &mut Cluster, theirs: &mut Cluster| -> Result<()> {
        ours.nodes[0].stop()?;
        theirs.nodes[0].stop()?;
        let (own, foreign) = (ours.nodes[0].key_file(), theirs.nodes[0].key_file());
        let kept = fs::read(&own)?;
        fs::copy(&foreign, &own)?;
        explains(&ours.nodes[0].try_quorate(&["run"])?, &["key"]).context("with the key of another cluster")?;
        fs::write(&own, kept)?;
        // The log of another cluster under our identity.
        let data = ours.nodes[0].data_dir();
        for part in ["log", "snapshots"] {
            let (from, to) = (theirs.nodes[0].data_dir().join(part), data.join(part));
            fs::rename(&to, data.join(format!("{part}.own")))?;
            copy_folder(&from, &to)?;
        }
        explains(&ours.nodes[0].try_quorate(&["run"])?, &["cluster"]).context("with the log of another cluster")?;
        for part in ["log", "snapshots"] {
            fs::remove_dir_all(data.join(part))?;
            fs::rename(data.join(format!("{part}.own")), data.join(part))?;
        }
        // The refusals did no damage.
        ours.restart(0)
    };
    let result = check(&mut ours, &mut theirs);
    ours.conclude(result);
}

#[test]
fn all_mistakes_in_a_configuration_are_reported_at_once_with_their_lines() {
    with_prepared_node(|_, node| {
        let text = "[node]\nname = \"bad name!\"\n\n[radius]\nlisten = [\"127.0.0.1\"]\n\n[cluster]\n\
                    heartbeat_ms = 5\n\n[nodes]\n";
        fs::write(node.config_file(), text)?;
        for command in [&["config", "check"][..], &["run"], &["init"]] {
            let refused = node.try_quorate(command)?;
            ensure!(
                refused.status.code() == Some(5),
                "{command:?} exited with {:?}",
                refused.status
            );
            explains(&refused, &["2", "5", "8", "10", "bad name!", "heartbeat_ms", "nodes"])?;
        }
        ensure!(
            !node.data_dir().exists(),
            "a refused configuration created a data directory"
        );
        Ok(())
    });
}

#[test]
fn the_command_line_and_the_api_name_invalid_fields_and_change_nothing() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let body = serde_json::json!({
            "name": "", "networks": ["not an address", "10.0.0.0/40"],
            "application": users::APPLICATION, "secret": "\u{7}",
        });
        let answer = node.api().ask("POST", "/api/v1/clients", Some(&body))?;
        ensure!(answer.status == 422, "{answer:?}");
        let named = answer.invalid_fields();
        for field in ["name", "networks[0]", "networks[1]", "secret"] {
            ensure!(named.contains(&field), "{field} is not among {named:?}");
        }
        let refused = node.try_quorate(&["user", "create", "", "--no-password"])?;
        ensure!(refused.status.code() == Some(3), "an empty name: {refused:?}");
        let begun = node.api().ask("POST", "/api/v1/imports", None)?.body;
        let path = format!("/api/v1/imports/{}", begun["id"].as_str().context("no ID")?);
        let rows = serde_json::json!({"rows": [
            {"user": {"name": "good"}},
            {"token": {"owner": "good", "token": {"secret_base32": "!"}}},
        ]});
        let gathered = node.api().post(&format!("{path}/rows"), &rows)?;
        ensure!(gathered["wrong"][0]["row"] == 1, "{gathered}");
        let answer = node
            .api()
            .ask("POST", &format!("{path}/commit"), Some(&serde_json::json!({})))?;
        ensure!(answer.status == 409, "{answer:?}");
        node.exits_with(7, &["user", "show", "good"], "")
            .context("a refused import was applied in part")
    });
}

#[test]
fn invalid_packets_are_dropped_and_counted() {
    with_cluster(1, |cluster| {
        let mut person = users::import(&cluster.api()?, "u", 1)?.remove(0);
        let node = &cluster.nodes[0];
        let mut client = cluster.passcode_client();
        let good = person.login(client.secret());
        let mut unsigned = good.datagram().to_vec();
        unsigned[25] ^= 1;
        let unsigned = Request::of(unsigned);
        let mut foreign: Crowd<()> = Crowd::new("not the secret", cluster.sources.passcode);
        let wrong_secret = Request::access(foreign.secret(), &person.name, b"123456", None);
        for packet in invalid_packets(good.datagram()) {
            let socket = UdpSocket::bind((cluster.sources.passcode, 0))?;
            socket.send_to(&packet, node.radius)?;
        }
        let before = drops(node)?;
        silent(cluster, &mut client, unsigned).context("a wrong Message-Authenticator")?;
        silent(cluster, &mut foreign, wrong_secret).context("a wrong secret")?;
        let mut stranger: Crowd<()> = Crowd::new(cluster_tests::cluster::SECRET, Ipv4Addr::new(127, 9, 9, 9).into());
        let request = person.login_with(stranger.secret(), "123456");
        silent(cluster, &mut stranger, request).context("an unknown client")?;
        wait::until_ok("the drops to be counted", limits::READY, || {
            let now = drops(node)?;
            ensure!(now >= before + 3.0, "{before} before, {now} after");
            Ok(())
        })?;
        let reply = cluster.reply(&mut client, 0, good)?;
        ensure!(
            reply.is_accept(),
            "after invalid packets, a valid code was answered with {reply:?}"
        );
        let status = Request::status_server(client.secret());
        let reply = cluster.reply(&mut client, 0, status)?;
        ensure!(reply.is_accept(), "Status-Server was answered with {reply:?}");
        Ok(())
    });
}

/// Every truncation of a packet, wrong values in its length fields, and noise.
fn invalid_packets(good: &[u8]) -> Vec<Vec<u8>> {
    let mut all: Vec<Vec<u8>> = (0..good.len()).map(|length| good[..length].to_vec()).collect();
    for (at, value) in [(0, 0), (0, 255), (2, 255), (3, 19), (21, 0), (21, 1), (21, 255)] {
        let mut broken = good.to_vec();
        broken[at] = value;
        all.push(broken);
    }
    all.push(vec![0xff; 4096]);
    all.push(vec![1; 60_000]);
    all
}

/// Checks that there is no answer in a time in which a valid request would long have had one.
fn silent(cluster: &Cluster, crowd: &mut Crowd<()>, request: Request) -> Result<()> {
    let mut once = cluster_tests::crowd::Login::once(request, cluster.nodes[0].radius);
    once.retry = limits::SILENCE;
    let reply = crowd.ask(once)?;
    ensure!(reply.is_none(), "it was answered: {reply:?}");
    Ok(())
}

/// All packets dropped so far.
fn drops(node: &Node) -> Result<f64> {
    node.metric("quorate_radius_drops_total")
}

/// Runs `test` with a node that has a configuration, but has not joined a cluster.
pub fn with_prepared_node(test: impl FnOnce(&Cluster, &Node) -> Result<()>) {
    let cluster = Cluster::empty(Sources::LOOPBACK).expect("a folder");
    let node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None).expect("a node");
    test(&cluster, &node).expect("the test passes");
}

/// Checks that the command failed, without a backtrace, and that its output contains `words`.
pub fn explains(refused: &Output, words: &[&str]) -> Result<()> {
    let said = process::text(refused);
    let has_failed = refused.status.code().is_some_and(|code| code != 0);
    ensure!(has_failed, "{}: {said}", refused.status);
    ensure!(!said.contains("panicked") && !said.contains("backtrace"), "{said}");
    for word in words {
        ensure!(said.contains(word), "{word:?} is missing in: {said}");
    }
    Ok(())
}

fn copy_folder(from: &std::path::Path, to: &std::path::Path) -> Result<()> {
    let mut command = Command::new("cp");
    command.arg("-r").arg(from).arg(to);
    process::succeed(command).map(drop)
}
