//! The commands in the guides, and the RadSec listener that they set up, behind a load balancer.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{SocketAddr, TcpStream};
use std::path::Path;
use std::sync::Arc;

use anyhow::{Result, ensure};
use cluster_tests::wire::{Request, Secret};
use cluster_tests::{Cluster, limits, ports, with_cluster};
use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use rustls::{ClientConfig, ClientConnection, RootCertStore, StreamOwned};

use super::{change, file};
use crate::programs::eap::certificates::DeviceCa;
use crate::programs::guide::{blocks, shell};

const CONNECTIONS_PER_ADDRESS: usize = 512;
const DISCONNECT_REQUEST: u8 = 40;
const COA_REQUEST: u8 = 43;

type Connection = StreamOwned<ClientConnection, TcpStream>;

struct Device {
    listener: SocketAddr,
    tls: Arc<ClientConfig>,
}

#[test]
fn the_guides_work_and_a_balancer_passes_on_each_device_with_its_own_limits() {
    with_cluster(1, |cluster| {
        let (listener, node) = (ports::free(), &mut cluster.nodes[0]);
        node.kill()?;
        node.write_config_with(
            "[radius]\n",
            &format!("[radius]\nradsec_listen = '{listener}'\nproxies = ['127.0.0.1']\n"),
        )?;
        node.start_and_wait()?;
        let devices = follow_the_guides(cluster)?;
        let (node, ca) = (&cluster.nodes[0], cluster.folder().join("quorate-ca.pem"));
        node.wait_for_log("serving RadSec")?;
        let branch = Device::new(listener, &devices.issue("branch.example.org")?, &ca)?;

        ensure!(is_closed(&status(&mut branch.connect("")?, "radsec")));
        node.wait_for_log("no valid PROXY header")?;
        ensure!(is_closed(&branch.behind_balancer("203.0.113.1")), "an unknown address");
        change(
            cluster,
            "client change vpn --radsec-profile radsec --radsec-name vpn.example.org",
        )?;
        ensure!(
            is_closed(&branch.behind_balancer("198.51.100.1")),
            "another client's address"
        );

        ensure!(is_closed(&status(&mut branch.behind_balancer("192.0.2.2")?, "wrong")));
        let mut malformed = branch.behind_balancer("192.0.2.2")?;
        malformed.write_all(&[1, 0, 0xff, 0xff])?;
        ensure!(is_closed(&status(&mut malformed, "radsec")));

        for code in [DISCONNECT_REQUEST, COA_REQUEST] {
            let (mut connection, mut nak) = (branch.behind_balancer("192.0.2.2")?, [0; 44]);
            connection.write_all(&[&[code, 7, 0, 20][..], &[0; 16]].concat())?;
            connection.read_exact(&mut nak)?;
            // Error-Cause is 406, Unsupported Extension.
            ensure!(
                nak[..2] == [code + 2, 7] && nak[38..] == [101, 6, 0, 0, 1, 150],
                "{nak:?}"
            );
        }

        let site = (0..CONNECTIONS_PER_ADDRESS).map(|_| branch.behind_balancer("192.0.2.1"));
        let mut site = site.collect::<Result<Vec<_>>>()?;
        ensure!(is_closed(&branch.behind_balancer("192.0.2.1")));
        node.wait_for_log("too many RadSec connections")?;
        branch.behind_balancer("192.0.2.2")?;
        status(&mut site[0], "radsec")
    });
}

/// No login follows, so the upstreams in the examples are never contacted.
fn follow_the_guides(cluster: &Cluster) -> Result<DeviceCa> {
    let devices = DeviceCa::new(cluster.folder(), "Devices")?;
    devices.revoke("lost")?;
    file(cluster, "devices-ca.pem", &devices.pem())?;
    file(cluster, "secret.txt", "a secret for the other servers\n")?;
    change(cluster, "application create network --factor password --factor code")?;
    for (name, network) in [
        ("branch", "192.0.2.0/24"),
        ("vpn", "198.51.100.1"),
        ("wifi", "198.51.100.2"),
    ] {
        change(
            cluster,
            &format!("client create {name} --network {network} --application network"),
        )?;
    }
    for block in [blocks("connect/radsec", "sh")?, blocks("connect/upstreams", "sh")?].concat() {
        shell(&cluster.nodes[0], cluster.folder(), &block)?;
    }
    Ok(devices)
}

impl Device {
    fn new(listener: SocketAddr, certificate: &Path, ca: &Path) -> Result<Self> {
        let mut roots = RootCertStore::empty();
        roots.add(CertificateDer::from_pem_file(ca)?)?;
        let tls = ClientConfig::builder_with_provider(quorate_tls::provider())
            .with_safe_default_protocol_versions()?
            .with_root_certificates(roots)
            .with_client_auth_cert(
                vec![CertificateDer::from_pem_file(certificate)?],
                PrivateKeyDer::from_pem_file(certificate)?,
            )?;
        Ok(Self {
            listener,
            tls: tls.into(),
        })
    }

    fn connect(&self, header: &str) -> Result<Connection> {
        let mut socket = TcpStream::connect(self.listener)?;
        socket.set_nodelay(true)?;
        socket.set_read_timeout(Some(limits::READY))?;
        socket.write_all(header.as_bytes())?;
        let tls = ClientConnection::new(self.tls.clone(), "radius.example.org".try_into()?)?;
        Ok(StreamOwned::new(tls, socket))
    }

    /// A connection on which the node has answered.
    fn behind_balancer(&self, source: &str) -> Result<Connection> {
        let mut connection = self.connect(&format!("PROXY TCP4 {source} 127.0.0.1 40000 2083\r\n"))?;
        status(&mut connection, "radsec")?;
        Ok(connection)
    }
}

fn status(connection: &mut Connection, secret: &str) -> Result<()> {
    let secret = Secret::new(secret);
    let (request, mut reply) = (Request::status_server(&secret), [0; 38]);
    connection.write_all(request.datagram())?;
    connection.read_exact(&mut reply)?;
    ensure!(request.is_answered_by(&secret, &reply));
    Ok(())
}

/// A timeout does not count.
fn is_closed<T>(result: &Result<T>) -> bool {
    let kind = result
        .as_ref()
        .err()
        .and_then(|it| it.downcast_ref())
        .map(io::Error::kind);
    matches!(
        kind,
        Some(ErrorKind::UnexpectedEof | ErrorKind::ConnectionReset | ErrorKind::BrokenPipe)
    )
}
