//! EAP against real nodes: with eapol_test, and with a scripted supplicant for what eapol_test never sends.

pub mod certificates;
pub mod company_cas;
mod drain;
mod examples;
mod failures;
pub mod isolated;
mod methods;
mod nodes;
mod outer_names;
mod resumption;
mod revocation;
mod scripted;

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::{fs, path::PathBuf};

use anyhow::{Context, Result, ensure};
use cluster_tests::eapol::{Run, Supplicant};
use cluster_tests::users::PASSWORD;
use cluster_tests::{Cluster, Person, cluster::SECRET, cluster::audit_of, limits, wire, with_cluster};
use quorate_nas::{Answer, Sent};
use serde_json::{Value, json};

use self::certificates::DeviceCa;

const SERVER_NAME: &str = "radius.example.org";

/// A cluster whose clients at 127.0.0.1 and 127.0.0.3 allow every EAP method.
struct Wifi<'a> {
    cluster: &'a mut Cluster,
    ca_file: PathBuf,
    device_ca: DeviceCa,
}

fn with_wifi(size: usize, test: impl FnOnce(&mut Wifi<'_>) -> Result<()>) {
    with_cluster(size, |cluster| test(&mut Wifi::set_up(cluster)?));
}

impl<'a> Wifi<'a> {
    fn set_up(cluster: &'a mut Cluster) -> Result<Self> {
        let (api, device_ca) = (cluster.api()?, DeviceCa::new(cluster.folder(), "Devices")?);
        api.patch("/api/v1/policy", &json!({"keep_nt_hashes": true}))?;
        let profile = json!({
            "name": "wifi", "server_name": SERVER_NAME, "key_type": "ecdsa", "tls13": true,
            "peer_ca_pem": device_ca.pem(), "user_field": "common_name",
        });
        api.post("/api/v1/tls-profiles", &profile)?;
        let ca_file = cluster.folder().join("wifi-ca.pem");
        fs::write(&ca_file, cluster.nodes[0].cli("tls-profile ca wifi")?)?;
        let methods = methods::ALL.map(|method| method.replace('-', "_"));
        let radius = json!({"methods": methods, "eap_profile": "wifi", "certificate_alone": true});
        let client = json!({"radius": radius, "retry_timeout_ms": 20_000, "retry_tries": 3});
        api.patch("/api/v1/clients/gateway", &client)?;
        api.patch("/api/v1/clients/other-gateway", &client)?;
        cluster.converged()?;
        Ok(Self {
            cluster,
            ca_file,
            device_ca,
        })
    }

    fn server(&self) -> SocketAddr {
        self.cluster.nodes[0].radius
    }

    /// Runs a command, and waits until every node has its change.
    fn change(&self, line: &str) -> Result<()> {
        self.cluster.nodes[0].cli(line)?;
        self.cluster.converged()
    }

    /// Creates a user with an NT hash and an authenticator app.
    fn user(&self, name: &str) -> Result<Person> {
        let (api, user) = (self.cluster.api()?, Person::new(name));
        api.add_user(name)?;
        api.add_totp(name, &user.seed)?;
        self.cluster.converged()?;
        Ok(user)
    }

    /// A supplicant that verifies the server, and has no credentials yet.
    fn supplicant(&self, method: &str, identity: &str) -> Supplicant {
        Supplicant::new(method, identity)
            .trusting(&self.ca_file)
            .text("domain_match", SERVER_NAME)
    }

    /// A supplicant with the user's certificate, or with the password and a code in the name.
    fn device_of(&self, user: &mut Person, method: &str) -> Result<Supplicant> {
        if method == "eap-tls" {
            return Ok(self
                .supplicant(method, "anonymous")
                .certificate(&self.device_ca.issue(&user.name)?));
        }
        let code = user.code();
        Ok(self
            .supplicant(method, &format!("{},{code}", user.name))
            .password(PASSWORD))
    }

    /// Sends each packet to the next node, and a copy of it to the one after that. Each conversation starts at another
    /// node. `between` runs after each accept. Returns all replies too.
    fn rotate(&self, device: &Supplicant, mut between: impl FnMut(usize) -> Result<()>) -> Result<(Run, Vec<Answer>)> {
        let (mut replies, mut accepts, mut turn) = (Vec::new(), 0, 0);
        let run = device.run_through(|request| {
            let servers = self.cluster.servers_from(turn % self.cluster.nodes.len());
            let reply = exchange(servers[0], request)?;
            // A first packet has no State, so only its own node knows it.
            if turn > accepts {
                ensure!(exchange(servers[1], request)? == reply, "a copy got another reply");
            }
            turn += 1;
            if reply[0] == wire::ACCESS_ACCEPT {
                accepts += 1;
                turn = accepts;
                self.cluster.converged()?;
                between(accepts)?;
            }
            replies.push(Sent::from(request.to_vec()).verify(&reply, SECRET.as_bytes())?);
            Ok(reply)
        })?;
        Ok((run, replies))
    }

    fn rejects(&self) -> Result<Vec<Value>> {
        self.cluster.converged()?;
        audit_of(&self.cluster.api()?, "kind=login_rejected")
    }

    /// Checks that `attempt` leaves one reject in the audit, for this reason.
    fn explains<T>(&self, reason: &str, attempt: impl FnOnce() -> Result<T>) -> Result<()> {
        let before = self.rejects()?.len();
        attempt().context(reason.to_owned())?;
        let added = self.rejects()?.split_off(before);
        ensure!(
            added.len() == 1 && added[0]["reason"] == reason,
            "not {reason}: {added:?}"
        );
        Ok(())
    }

    /// The sum of a metric over all nodes.
    fn metric(&self, name: &str) -> Result<f64> {
        self.cluster
            .running()
            .map(|node| self.cluster.nodes[node].metric(name))
            .sum()
    }
}

pub fn exchange(server: SocketAddr, request: &[u8]) -> Result<Vec<u8>> {
    exchange_on(&UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?, server, request)
}

fn exchange_on(socket: &UdpSocket, server: SocketAddr, request: &[u8]) -> Result<Vec<u8>> {
    socket.set_read_timeout(Some(limits::READY))?;
    socket.send_to(request, server)?;
    let mut reply = [0; 4096];
    let length = socket.recv(&mut reply).context("no reply")?;
    Ok(reply[..length].to_vec())
}

/// The joined values of a standard attribute.
fn value(reply: &Answer, number: u8) -> Vec<u8> {
    let found = reply
        .attributes
        .iter()
        .filter(|it| it.vendor == 0 && it.number == number);
    found.flat_map(|it| it.value.clone()).collect()
}

fn session_timeout_s(accept: &Answer) -> Result<u32> {
    let octets = value(accept, quorate_nas::rfc2865::SESSION_TIMEOUT_TYPE);
    Ok(u32::from_be_bytes(octets[..].try_into()?))
}
