//! Quorate between other RADIUS software: FreeRADIUS and radsecproxy, in front of the nodes and behind them.

mod listener;
mod passwords;
pub mod radsec;
mod realms;
mod safeguards;

use std::fs;
use std::net::SocketAddr;
use std::path::PathBuf;

use anyhow::{Context, Result, ensure};
use cluster_tests::radclient::{self, Habits, Reply};
use cluster_tests::{Cluster, freeradius};
use quorate_directories::Authority;
use serde_json::json;

/// Asks for a code after the password `begin`, as another MFA product would.
const CHALLENGE_POLICY: &str = r#"
    if (&State == 0x0102) {
        update control {
            &Cleartext-Password := "246810"
        }
        pap
        return
    }
    if (&User-Password == "begin") {
        update reply {
            &State := 0x0102
            &Reply-Message := "Code from the old token"
        }
        update control {
            &Response-Packet-Type := Access-Challenge
        }
        handled
    }
"#;

/// Runs a command, and waits until every node has its result.
fn change(cluster: &Cluster, command: &str) -> Result<()> {
    cluster.nodes[0].cli(command)?;
    cluster.converged()
}

fn add_upstream(cluster: &Cluster, name: &str, servers: &[SocketAddr], realms: &[&str]) -> Result<()> {
    let upstream = json!({"name": name, "servers": servers, "secret": freeradius::SECRET, "realms": realms});
    cluster.api()?.post("/api/v1/upstreams", &upstream).map(drop)
}

/// Sends a request with radclient. The reply must have this code.
fn expect(code: u8, server: SocketAddr, user: &str, attributes: &str) -> Result<Reply> {
    let reply = radclient::send(server, Habits::default(), &request(user, attributes))?;
    let reply = reply.with_context(|| format!("no reply for {user}"))?;
    ensure!(reply.code == code, "{user}, {attributes}: {reply:?}");
    Ok(reply)
}

fn request(user: &str, attributes: &str) -> String {
    format!(
        "User-Name = \"{}\", {attributes}, Message-Authenticator = 0x00\n",
        user.replace('\\', r"\\")
    )
}

fn pap(password: &str) -> String {
    format!("User-Password = \"{password}\"")
}

fn file(cluster: &Cluster, name: &str, text: &str) -> Result<PathBuf> {
    let path = cluster.folder().join(name);
    fs::write(&path, text)?;
    Ok(path)
}

/// The file of a new CA, and a file with its certificate for `home.example` and the key.
fn home_certificate(cluster: &Cluster) -> Result<(PathBuf, PathBuf)> {
    let authority = Authority::new("Home CA")?;
    let home = authority.certify(&["home.example"])?;
    Ok((
        file(cluster, "home-ca.pem", &authority.pem)?,
        file(cluster, "home.pem", &(home.certificate_pem + &home.key_pem))?,
    ))
}
