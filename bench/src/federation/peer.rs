//! Runs npm's oidc-provider, as `peer.mjs` configures it.

use std::{collections::BTreeMap, fs, path::PathBuf, process::Command};

use anyhow::{Context, Result};
use cluster_tests::{limits, ports, process::Background, wait};
use serde::Deserialize;
use serde_json::json;

use super::load::{Endpoint, Provider, Tokens, Workload};
use super::{ALGORITHMS, USERS_PER_CONNECTION};
use crate::site::Site;

const SECRET: &str = "the-secret-of-every-client-in-this-benchmark";

/// The peer runs until this is dropped.
pub struct Process {
    pub versions: String,
    _node: Background,
    _folder: tempfile::TempDir,
}

/// What the script writes once it listens.
#[derive(Deserialize)]
struct Ready {
    versions: String,
    key_set: String,
    tokens: BTreeMap<String, Vec<Tokens>>,
}

pub fn start(connections: usize) -> Result<(Process, Provider)> {
    let (folder, address) = (tempfile::tempdir()?, ports::free());
    let file = |name| folder.path().join(name);
    let tls = rcgen::generate_simple_self_signed([address.ip().to_string()])?;
    let settings = json!({
        "port": address.port(),
        "tls": {"cert": tls.cert.pem(), "key": tls.signing_key.serialize_pem()},
        "secret": SECRET,
        "algorithms": ALGORITHMS,
        "users": connections * USERS_PER_CONNECTION,
    });
    std::os::unix::fs::symlink(installed()?, file("node_modules"))?;
    fs::write(file("settings.json"), settings.to_string())?;
    fs::write(file("peer.mjs"), include_str!("peer.mjs"))?;
    let mut command = Command::new("node");
    command
        .arg("peer.mjs")
        .current_dir(&folder)
        .env("NODE_ENV", "production");
    let node = Background::logging_to(&file("log"), &mut command)?;
    let read = || Ok(serde_json::from_slice::<Ready>(&fs::read(file("ready.json"))?)?);
    let ready = wait::until_ok("oidc-provider to start", limits::READY, read)
        .with_context(|| fs::read_to_string(file("log")).unwrap_or_default())?;

    let site = Site::new(vec![address], tls.cert.der().clone())?;
    let endpoint = Endpoint {
        site,
        host: "localhost",
        path: "/token",
        pids: vec![node.pid()],
    };
    let client = |id| format!("client_id={id}&client_secret={SECRET}");
    let refreshes = ALGORITHMS.map(|algorithm| {
        let (signing, held) = ((algorithm, ready.key_set.clone()), ready.tokens[algorithm].clone());
        Workload::refreshes(endpoint.clone(), &client(algorithm), signing, held)
    });
    let provider = Provider {
        credentials: Workload::credentials(endpoint, &client("agent"), connections),
        refreshes: refreshes.into(),
    };
    Ok((
        Process {
            versions: ready.versions,
            _node: node,
            _folder: folder,
        },
        provider,
    ))
}

/// Where `ops/dev/peers` puts it: beside the build.
fn installed() -> Result<PathBuf> {
    std::env::current_exe()?
        .ancestors()
        .map(|folder| folder.join("peers/oidc-provider/node_modules"))
        .find(|modules| modules.is_dir())
        .context("oidc-provider is not installed: run `ops/dev/peers oidc-provider`")
}
