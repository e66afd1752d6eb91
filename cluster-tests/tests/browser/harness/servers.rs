//! Real servers around a cluster, all on loopback, and what a client sees of it.

use std::fs::{self, File};
use std::net::{SocketAddr, TcpStream};
use std::{path::Path, process::Command};

use anyhow::{Context, Result};
use cluster_tests::process::{self, Background};
use cluster_tests::{Cluster, Node, limits, ports::free, wait};

/// Where a balancer's connections to the nodes come from.
pub const BALANCER: &str = "127.0.0.9";

/// A process that listens. It is killed when this is dropped.
pub struct Server {
    pub address: SocketAddr,
    _process: Background,
}

impl Server {
    /// Runs a command line in `folder`, with its output in the file `log` there.
    pub fn start(folder: &Path, line: &str, log: &str, address: SocketAddr) -> Result<Self> {
        // The file may be left from an earlier server.
        File::create(folder.join(log))?;
        let _process = Background::logging_to(&folder.join(log), &mut command(folder, line))?;
        wait::until_ok(line, limits::READY, || Ok(TcpStream::connect(address)?))
            .with_context(|| fs::read_to_string(folder.join(log)).unwrap_or_default())?;
        Ok(Self { address, _process })
    }

    /// HAProxy that ends TLS and sends each request to the next node.
    pub fn http_balancer(cluster: &Cluster) -> Result<Self> {
        self_signed(cluster.folder(), "balancer")?;
        Self::http_balancer_for(cluster, free(), "%[src]")
    }

    /// The same at this address. It tells the nodes that every request comes from `visitor`.
    pub fn http_balancer_for(cluster: &Cluster, address: SocketAddr, visitor: &str) -> Result<Self> {
        let front = format!("ssl crt balancer.pem\n mode http\n http-request add-header x-forwarded-for {visitor}");
        let back = "ssl verify required ca-file n1/data/certificates/ca.pem";
        Self::haproxy(cluster, address, &front, back)
    }

    /// HAProxy that passes each connection on to the next node.
    pub fn tcp_balancer(cluster: &Cluster, proxy_protocol: &str) -> Result<Self> {
        Self::haproxy(cluster, free(), "\n mode tcp", proxy_protocol)
    }

    fn haproxy(cluster: &Cluster, address: SocketAddr, front: &str, back: &str) -> Result<Self> {
        let mut config = format!(
            "global\n maxconn 100\nlisten mfa\n bind {address} {front}\n balance roundrobin\n source {BALANCER}\n\
             timeout connect 5s\n timeout client 60s\n timeout server 60s\n retries 3\n option redispatch 1\n"
        );
        for node in cluster.nodes.iter().filter(|node| node.is_running()) {
            config += &format!(" server {} {} {back}\n", node.name, node.https);
        }
        fs::write(cluster.folder().join("haproxy.cfg"), config)?;
        Self::start(cluster.folder(), "haproxy -db -f haproxy.cfg", "haproxy.log", address)
    }
}

/// Restarts the nodes with these lines at the end of `[https]`, which may begin further sections.
pub fn configure(nodes: &mut [Node], lines: &str) -> Result<()> {
    for node in nodes.iter_mut() {
        node.kill()?;
        node.write_config_with("[cluster]", &format!("{lines}\n[cluster]"))?;
        node.start()?;
    }
    nodes.iter().try_for_each(Node::ready)
}

/// Writes `NAME.pem` and `NAME.pem.key`, for `NAME.test` and this machine.
pub fn self_signed(folder: &Path, name: &str) -> Result<()> {
    self_signed_for(folder, name, &format!("{name}.test"))
}

/// The same for another host name.
pub fn self_signed_for(folder: &Path, name: &str, host: &str) -> Result<()> {
    let line = format!(
        "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN={name} -out {name}.pem \
         -keyout {name}.pem.key -addext basicConstraints=CA:FALSE -addext subjectAltName=DNS:{host},IP:127.0.0.1 \
         -addext extendedKeyUsage=serverAuth"
    );
    process::succeed(command(folder, &line)).map(drop)
}

/// The certificates that `server` presents for `name`, if curl verifies them with the CA in the file `ca`.
pub fn certificate(folder: &Path, server: SocketAddr, name: &str, ca: &str) -> Result<String> {
    let options = format!("--fail -w %{{certs}} --cacert {ca} --connect-to ::{server} https://{name}/livez");
    process::succeed(command(folder, &format!("curl -sS --noproxy * {options}")))
}

/// The words of a line, which may begin with variables for the environment.
pub fn command(folder: &Path, line: &str) -> Command {
    let mut command = Command::new("env");
    command.current_dir(folder).args(line.split_whitespace());
    command
}
