//! Checks of the network: ports, UDP buffers, names, the MTU between peers, and balancers.
//!
//! Only name lookups leave the machine. What is said of a path, the node has measured on its own connections.

use std::{
    net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket},
    time::Instant,
};

use quorate_api::NodeStatus;
use quorate_cli::{limits::LOOK_TIMEOUT, status::View};
use quorate_core::Cidr;
use quorate_sockets::{bind_tcp, bind_udp, can_send};
use rustix::net::sockopt;

use super::checks::{self, Check};
use super::finding::{Finding, bad, good, warning};
use crate::{cli::limits, config::Config};

/// A running node holds its ports; otherwise they must be free.
pub fn ports(config: &Config, is_running: bool) -> Vec<Finding> {
    let cluster = config.connectivity().listen;
    let listeners = [
        (checks::RADIUS_PORT, &config.radius.listen[..], "udp"),
        (checks::CONSOLE_PORT, &config.console.listen[..], "tcp"),
        (checks::HTTPS_PORT, &config.https.listen[..], "tcp"),
        (checks::CLUSTER_PORT, cluster.as_slice(), "udp"),
    ];
    let mut findings = Vec::new();
    for (check, addresses, protocol) in listeners {
        for address in addresses {
            let tried = match protocol {
                "udp" => bind_udp(*address).map(drop),
                _ => bind_tcp(*address).map(drop),
            };
            findings.push(match (is_running, tried) {
                (false, tried) => port(check, address, tried),
                (true, Ok(())) => warning(
                    check,
                    format!("nothing listens on {address}/{protocol}"),
                    "apply the changed configuration: systemctl restart quorate",
                ),
                (true, Err(_)) => good(check, format!("{address}/{protocol}")),
            });
        }
    }
    findings
}

/// The TCP ports for other nodes. A node runs without them, but cannot be reached where UDP is blocked.
pub async fn tcp_ports(config: &Config, is_running: bool) -> Vec<Finding> {
    let check = checks::CLUSTER_PORT;
    let mut findings = Vec::new();
    if let Some(setting) = config.rival_for_cluster_port() {
        findings.push(warning(
            check,
            format!("{setting} has it for TCP, so other nodes cannot fall back to TCP there"),
            "change one of the ports, or set cluster.tcp = false",
        ));
    }
    for address in config.connectivity().tcp_ports() {
        let is_in_order = match is_running {
            true => quorate_raft::accepts_tunnels(on_this_machine(*address)).await,
            false => bind_tcp(*address).is_ok(),
        };
        if is_in_order {
            findings.push(good(check, format!("{address}/tcp")));
            continue;
        }
        let port = address.port();
        findings.push(warning(
            check,
            format!("this node does not have {address}/tcp, so other nodes cannot fall back to TCP there"),
            format!("find what uses it: ss -ltnp 'sport = :{port}'; then restart the node, or set cluster.tcp = false"),
        ));
    }
    findings
}

/// Where a program on this machine reaches a listener. `[::]` includes IPv4.
fn on_this_machine(listener: SocketAddr) -> SocketAddr {
    if listener.ip().is_unspecified() {
        return (Ipv4Addr::LOCALHOST, listener.port()).into();
    }
    listener
}

fn port(check: Check, address: &SocketAddr, tried: std::io::Result<()>) -> Finding {
    match tried {
        Ok(()) => good(check, format!("{address} is free")),
        Err(e) if e.kind() == std::io::ErrorKind::PermissionDenied => bad(
            check,
            format!("{address}: permission denied"),
            "it needs root or CAP_NET_BIND_SERVICE, which the systemd unit has",
        ),
        Err(e) => bad(
            check,
            format!("{address}: {e}"),
            format!("find what uses it: ss -lnp 'sport = :{}'", address.port()),
        ),
    }
}

/// `granted` is what the running node got, in bytes. Without it, the kernel is asked for the same.
pub fn udp_buffers(config: &Config, granted: Option<usize>) -> Option<Finding> {
    let (check, wanted) = (checks::UDP_BUFFERS, config.radius.receive_buffer_bytes as usize);
    let granted = granted.or_else(|| {
        let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0)).ok()?;
        sockopt::set_socket_recv_buffer_size(&socket, wanted).ok()?;
        // The kernel reports twice what it grants (socket(7)).
        Some(sockopt::socket_recv_buffer_size(&socket).ok()? / 2)
    })?;
    let (granted_kib, wanted_kib) = (granted >> 10, wanted >> 10);
    Some(match granted >= wanted {
        true => good(check, format!("{granted_kib} KiB")),
        false => warning(
            check,
            format!("{granted_kib} of {wanted_kib} KiB, so a burst may lose requests"),
            format!("sysctl -w net.core.rmem_max={wanted}; add the setting to /etc/sysctl.d, and restart the node"),
        ),
    })
}

/// The names of all members, and the path to each of the others.
pub async fn peers(config: &Config, view: Option<&View>) -> Vec<Finding> {
    let (mut names, mut paths) = (Vec::new(), Vec::new());
    let listen = config.cluster.listen;
    if let Some(own) = &config.cluster.advertise {
        resolve(own, listen, &mut names).await;
    }
    if let Some(View { status, .. }) = view {
        for node in status.nodes.iter().filter(|node| node.id != status.node) {
            // A proxy resolves names and chooses routes by itself.
            if node.is_outbound_only() || (config.cluster.outbound_only && config.cluster.proxy.is_some()) {
                continue;
            }
            let address = resolve(&node.cluster, listen, &mut names).await;
            paths.extend(address.and_then(|address| mtu(node, address.ip(), route_mtu(address)?)));
        }
    }
    if view.is_none() && names.is_empty() {
        names.push(good(
            checks::DNS,
            "the names of other servers are checked while the node runs",
        ));
    }
    names.into_iter().chain(paths).collect()
}

/// The address of a member that a node on `listen` tries first, among those to which it can send.
async fn resolve(host_port: &str, listen: SocketAddr, findings: &mut Vec<Finding>) -> Option<SocketAddr> {
    if let Ok(address) = host_port.parse() {
        return Some(address);
    }
    let begun = Instant::now();
    let answer = tokio::time::timeout(LOOK_TIMEOUT, quorate_sockets::resolve_with_port(host_port)).await;
    let (took, remedy) = (
        begun.elapsed(),
        "check /etc/resolv.conf, or list the members in /etc/hosts",
    );
    let Ok(Ok(addresses)) = answer else {
        findings.push(bad(checks::DNS, format!("{host_port} does not resolve"), remedy));
        return None;
    };
    if took > limits::SLOW_LOOKUP {
        findings.push(warning(
            checks::DNS,
            format!("{host_port} took {} ms", took.as_millis()),
            remedy,
        ));
    }
    let is_usable = |address: &SocketAddr| can_send(listen, *address) && route_mtu(*address).is_some();
    let (usable, unusable): (Vec<_>, Vec<_>) = addresses.into_iter().partition(is_usable);
    findings.push(routes(host_port, &usable, &unusable));
    usable.first().copied()
}

fn routes(host_port: &str, usable: &[SocketAddr], unusable: &[SocketAddr]) -> Finding {
    let list = |addresses: &[SocketAddr]| Vec::from_iter(addresses.iter().map(|it| it.ip().to_string())).join(", ");
    let (working, broken) = (list(usable), list(unusable));
    let remedy = "add a route, set cluster.listen to [::] for both IP versions, or correct the name's DNS records";
    match (usable, unusable) {
        (_, []) => good(checks::DNS, format!("{host_port} is {working}")),
        ([], _) => bad(checks::DNS, format!("{host_port} has no route to {broken}"), remedy),
        _ => warning(
            checks::DNS,
            format!("{host_port} is {working}, but has no route to {broken}"),
            remedy,
        ),
    }
}

/// What the kernel knows of the path. Connecting a UDP socket sends nothing.
fn route_mtu(to: SocketAddr) -> Option<u32> {
    let any: IpAddr = match to {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let socket = UdpSocket::bind((any, 0)).ok()?;
    socket.connect(to).ok()?;
    match to.is_ipv4() {
        true => sockopt::ip_mtu(&socket).ok(),
        false => sockopt::ipv6_mtu(&socket).ok(),
    }
}

fn mtu(node: &NodeStatus, ip: IpAddr, route: u32) -> Option<Finding> {
    let (name, headers) = (&node.name, if ip.is_ipv4() { 28 } else { 48 });
    let least = limits::DATAGRAM_BYTES.start() + headers;
    if route < least {
        let found = format!("{name}: the route's MTU is {route} bytes, but nodes need {least}");
        let remedy = format!("raise the MTU of the narrowest link: tracepath {ip}");
        return Some(bad(checks::MTU, found, remedy));
    }
    let passed = u32::from(node.datagram_bytes.filter(|_| node.down_since_ms.is_none())?) + headers;
    let expected = route.min(limits::DATAGRAM_BYTES.end() + headers);
    Some(match passed + limits::MTU_SLACK_BYTES >= expected {
        true => good(checks::MTU, format!("{name}: {passed} bytes get through")),
        false => warning(
            checks::MTU,
            format!("{name}: only {passed} bytes get through, but the route's MTU is {route}"),
            format!("find the link that drops larger packets: tracepath {ip}; allow ICMP, or lower the route's MTU"),
        ),
    })
}

/// Which balancers are declared, and the traces of one that is not.
pub fn balancers(config: &Config, view: Option<&View>) -> Vec<Finding> {
    let check = checks::BALANCERS;
    let declared: [(&str, &[Cidr]); _] = [
        ("https.http_proxies", &config.https.proxies.http),
        ("https.tcp_proxies", &config.https.proxies.tcp),
    ];
    let mut findings = Vec::new();
    for (key, networks) in declared {
        findings.extend(networks.iter().map(|network| good(check, format!("{key}: {network}"))));
    }
    for (NodeStatus { name, .. }, report) in view.into_iter().flat_map(View::nodes) {
        for dropped in report.iter().flat_map(|report| &report.drops) {
            let (what, remedy) = match dropped.reason.as_str() {
                "unknown_client" => ("unknown", "if the sender is a RADIUS device: quorate client create"),
                "invalid" => (
                    "unreadable",
                    "senders in radius.proxies must send the PROXY header, and no others may",
                ),
                _ => continue,
            };
            findings.push(warning(
                check,
                format!("{name} drops RADIUS from {}: {what}", dropped.from),
                format!(
                    "a load balancer must preserve the client's address; \
                     or it must use the PROXY protocol and be listed in radius.proxies; {remedy}"
                ),
            ));
        }
    }
    if findings.is_empty() {
        findings.push(good(check, "none configured or detected"));
    }
    findings
}
