//! The settings of `[cluster]` for networks that pass no UDP, or no incoming connections.

use std::net::SocketAddr;

use quorate_raft::{Connectivity, Tcp};

use super::{Cluster, Config, check, section::Section};

pub(super) fn read(section: &mut Section<'_, '_>, cluster: &mut Cluster) {
    cluster.tcp = section.flag("tcp", true);
    cluster.second_tcp_port = section.number("second_tcp_port", 1..=65_535, "none", "(a port)");
    cluster.proxy = section.proxy("proxy", "proxy_password_file");
    cluster.outbound_only = section.flag("outbound_only", false);
    for (key, is_set) in [
        ("second_tcp_port", cluster.second_tcp_port.is_some()),
        ("proxy", cluster.proxy.is_some()),
        ("outbound_only", cluster.outbound_only),
    ] {
        if is_set && !cluster.tcp {
            section.complain(
                key,
                "needs TCP, which is turned off",
                "remove it, or remove tcp = false",
            );
        }
    }
    if cluster.outbound_only && cluster.spare {
        let problem = "is only for replicas, and a spare has to become a voter";
        section.complain("outbound_only", problem, "remove it, or remove spare = true");
    }
}

impl Cluster {
    /// Where the second TCP port is open, if it is.
    pub(super) fn second_tcp_address(&self) -> Option<SocketAddr> {
        if self.outbound_only || self.second_tcp_port == Some(self.listen.port()) {
            return None;
        }
        Some(SocketAddr::new(self.listen.ip(), self.second_tcp_port?))
    }
}

impl Config {
    /// How this node reaches the others, and is reached by them.
    pub fn connectivity(&self) -> Connectivity {
        let cluster = &self.cluster;
        let listen = (!cluster.outbound_only).then_some(cluster.listen);
        let mut tcp_listen = Vec::from_iter(cluster.second_tcp_address());
        if self.rival_for_cluster_port().is_none() {
            tcp_listen.extend(listen);
        }
        Connectivity {
            listen,
            tcp: cluster.tcp.then(|| Tcp {
                listen: tcp_listen,
                second_port: cluster.second_tcp_port,
                proxy: cluster.proxy.clone(),
            }),
        }
    }

    /// The setting of this node that has the cluster port for TCP. It keeps the port, as it did before release 0.6.
    pub fn rival_for_cluster_port(&self) -> Option<&'static str> {
        if !self.cluster.tcp || self.cluster.outbound_only {
            return None;
        }
        let mut listeners = check::tcp_listeners(self);
        listeners.extend(
            self.radius
                .radsec_addresses()
                .into_iter()
                .map(|it| ("radius.radsec_listen", it)),
        );
        let rival = (listeners.into_iter()).find(|(_, address)| check::overlap(*address, self.cluster.listen));
        rival.map(|(setting, _)| setting)
    }
}
