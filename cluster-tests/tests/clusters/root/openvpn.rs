//! Debian's OpenVPN and its RADIUS plugin, with the settings from the guide. The server needs root for its tunnel
//! device, which gets no address and no routes.

use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixStream;
use std::{fs, net::UdpSocket, path::Path, process::Command};

use anyhow::{Context, Result, bail, ensure};
use cluster_tests::{Cluster, Node, limits, ports, process::Background, users::PASSWORD, wait, with_cluster};
use data_encoding::BASE64;
use quorate_directories::Authority;

use crate::programs::guide;
use crate::programs::presets::{SECRET, create_client, create_member, prepare};

const READY: &str = "Initialization Sequence Completed";

#[test]
fn openvpn_connects_with_the_right_code_and_renews_its_keys_without_another() {
    with_cluster(1, |cluster| {
        move_to_short_port(&mut cluster.nodes[0])?;
        prepare(cluster)?;
        // The plugin cannot choose its source address.
        cluster.api()?.status("DELETE", "/api/v1/clients/gateway")?;
        create_client(cluster, "openvpn", "127.0.0.1")?;
        let mut alice = create_member(cluster, "alice")?;
        configure(cluster)?;
        let folder = cluster.folder();
        let _server = start(folder, "server")?;
        wait_for_log(folder, "server", READY)?;

        let connect = |code: String| {
            fs::write(folder.join("credentials"), format!("alice\n{PASSWORD}{code}\n"))?;
            start(folder, "client")
        };
        let _rejected = connect(alice.wrong_code(0))?;
        wait_for_log(folder, "client", "AUTH_FAILED")?;
        let accepted = connect(alice.code())?;
        wait_for_log(folder, "client", READY)?;
        wait_for_log(folder, "server", "auth-token authentication succeeded")?;
        drop(accepted);

        // OpenVPN reads the answer to a static challenge only from its terminal or its management interface.
        let _separate = connect_with_static_challenge(folder, "alice", &alice.code())?;
        wait_for_log(folder, "challenged", READY)?;

        let node = &cluster.nodes[0];
        cluster.api()?.add_user("bob")?;
        node.cli("user set bob --group staff")?;
        for name in ["phone", "tablet"] {
            let token = node.cli_json(&format!("token create bob --kind push --name {name}"))?;
            let uri = token["phone_uri"].as_str().context("no link")?;
            node.quorate(&[
                "phone",
                "enrol",
                uri,
                "--key-file",
                &folder.join(name).to_string_lossy(),
            ])?;
        }
        fs::write(folder.join("credentials"), format!("bob\n{PASSWORD}\n"))?;
        let _pushed = start(folder, "client")?;
        let tablet = folder.join("tablet").display().to_string();
        node.cli(&format!("phone wait --key-file {tablet}"))?;
        node.cli(&format!("phone approve --key-file {tablet}"))?;
        wait_for_log(folder, "client", READY)
    });
}

fn connect_with_static_challenge(folder: &Path, user: &str, code: &str) -> Result<(Background, UnixStream)> {
    let usual = fs::read_to_string(folder.join("client.conf"))?.replace(" credentials", "");
    let own = "static-challenge \"Code\" 1\nmanagement prompt unix\nmanagement-query-passwords\n";
    fs::write(folder.join("challenged.conf"), usual + own)?;
    let client = start(folder, "challenged")?;
    let mut prompt = wait::until_ok("the prompt", limits::READY, || {
        Ok(UnixStream::connect(folder.join("prompt"))?)
    })?;
    prompt.set_read_timeout(Some(limits::READY))?;
    let mut lines = BufReader::new(prompt.try_clone()?).lines().map_while(Result::ok);
    ensure!(lines.any(|line| line.starts_with(">PASSWORD:") && line.contains("SC:1,Code")));
    let [password, code] = [PASSWORD, code].map(|it| BASE64.encode(it.as_bytes()));
    writeln!(prompt, "username Auth {user}\npassword Auth SCRV1:{password}:{code}")?;
    Ok((client, prompt))
}

/// The plugin reads only the first four digits of a port.
fn move_to_short_port(node: &mut Node) -> Result<()> {
    node.stop()?;
    let mut ports = 2_000 + node.radius.port() % 7_000..10_000;
    let free = ports.find(|port| UdpSocket::bind((node.radius.ip(), *port)).is_ok());
    node.radius.set_port(free.context("no free port")?);
    node.write_config()?;
    node.start_and_wait()
}

/// Writes the configuration of a minimal VPN, followed by the lines from the guide.
fn configure(cluster: &Cluster) -> Result<()> {
    let [plugin, server, client] = &guide::blocks("connect/devices/openvpn", "text")?[..] else {
        bail!("the page does not show three files");
    };
    let radius = cluster.nodes[0].radius;
    let plugin = plugin
        .replace("1812", &radius.port().to_string())
        .replace("192.0.2.11", &radius.ip().to_string())
        .replace("<secret>", SECRET);
    let address = ports::free();
    let (ip, port) = (address.ip(), address.port());
    let server = format!(
        "local {ip}\nport {port}\ndev tun\ntopology subnet\nserver 198.51.100.0 255.255.255.0\n\
         cert server.pem\nkey server.key\ndh none\nverify-client-cert none\nusername-as-common-name\n{server}"
    );
    let client = format!("client\nremote {ip} {port}\nnobind\ndev null\nreneg-sec 5\n{client} credentials");
    let authority = Authority::new("VPN")?;
    let certified = authority.certify(&["vpn.example.org"])?;
    for (name, text) in [
        ("radiusplugin.cnf", plugin),
        ("server.conf", server),
        ("client.conf", client),
        ("ca.pem", authority.pem),
        ("server.pem", certified.certificate_pem),
        ("server.key", certified.key_pem),
    ] {
        let text = text.replace("/etc/openvpn/", "").replace("/var/log/openvpn/", "");
        fs::write(cluster.folder().join(name), text + "\n")?;
    }
    Ok(())
}

fn start(folder: &Path, side: &str) -> Result<Background> {
    // The plugin forks. In a PID namespace, its processes end together with OpenVPN.
    let line = format!(
        "--pid --kill-child /usr/sbin/openvpn --config {side}.conf --ca ca.pem --tmp-dir . --verb 3 \
         --ifconfig-noexec --route-noexec"
    );
    let log = folder.join(format!("{side}.log"));
    Background::logging_to(&log, Command::new("unshare").args(line.split(' ')).current_dir(folder))
}

fn wait_for_log(folder: &Path, side: &str, words: &str) -> Result<()> {
    wait::until_ok(words, limits::READY, || {
        let log = fs::read_to_string(folder.join(format!("{side}.log")))?;
        ensure!(log.contains(words), "the {side} logged:\n{log}");
        Ok(())
    })
}
