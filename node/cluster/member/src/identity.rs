//! A node's identity, as files in `certificates/` of the data directory: certificate, private key, the cluster's CA,
//! and the last known members, which are used when the log does not name any.
//!
//! Only the owner can read the private key. It proves the node's identity to its peers; it cannot decrypt any secret of
//! the state.

use std::collections::BTreeMap;
use std::fs;
use std::io::Write;
use std::os::unix::fs::{OpenOptionsExt, PermissionsExt};
use std::path::{Path, PathBuf};

use quorate_raft::pki::NodeKey;
use quorate_raft::signing::is_issued_by;
use quorate_raft::{Identity, NodeInfo, Trust};
use quorate_signing::pem;
use quorate_storage::{DataDir, write_whole};
use serde::{Deserialize, Serialize};
use zeroize::Zeroizing;

use crate::MemberError;

const CERTIFICATE: &str = "node.der";
const PRIVATE_KEY: &str = "node.key.der";
const CA: &str = "ca.der";
const CA_PEM: &str = "ca.pem";
/// Release 0.1 neither writes nor reads it.
const TRUST: &str = "trust.json";
const PEERS: &str = "peers.json";
/// The key for this node's successor, should this node be damaged.
const SUCCESSOR_KEY: &str = "successor.key.der";

#[derive(Default, Serialize, Deserialize)]
struct StoredTrust {
    /// DER.
    authorities: Vec<Vec<u8>>,
    centuries_until_ms: u64,
}

/// The directory that holds these files.
pub fn folder(data_dir: &Path) -> PathBuf {
    DataDir::certificates_in(data_dir)
}

/// The CA certificate that clients of the HTTPS listener need.
pub fn ca_file(data_dir: &Path) -> PathBuf {
    folder(data_dir).join(CA_PEM)
}

/// Writes the identity of a new node.
pub fn store(data_dir: &DataDir, identity: &Identity, peers: &BTreeMap<u64, NodeInfo>) -> Result<(), MemberError> {
    let folder = folder(data_dir.root());
    fs::create_dir_all(&folder).map_err(MemberError::file("create", &folder))?;
    write(&folder.join(PRIVATE_KEY), &identity.private_key_der, 0o600)?;
    save_certificates(data_dir.root(), identity)?;
    write(&folder.join(PEERS), &json(peers), 0o644)?;
    // The folder itself is new: without this a power cut could lose it with everything in it, although the files were
    // synced.
    sync_folder(data_dir.root())
}

/// Writes what differs of the certificate and the authorities. In this order, [`load`] finds the certificate's issuer
/// wherever a power cut interrupts it.
pub fn save_certificates(data_dir: &Path, who: &Identity) -> Result<(), MemberError> {
    let trust = StoredTrust {
        authorities: who.authorities().map(<[u8]>::to_vec).collect(),
        centuries_until_ms: who.trust.centuries_until_ms,
    };
    let trust = serde_json::to_vec(&trust).expect("invariant: trust is plain data");
    let for_clients: String = who.authorities().map(|ca| pem("CERTIFICATE", ca)).collect();
    for (name, bytes) in [
        (TRUST, &trust[..]),
        (CERTIFICATE, &who.certificate_der[..]),
        (CA, &who.ca_der[..]),
        (CA_PEM, for_clients.as_bytes()),
    ] {
        let file = folder(data_dir).join(name);
        if !fs::read(&file).is_ok_and(|there| there == bytes) {
            write_whole(&file, &[bytes])
                .and_then(|()| fs::set_permissions(&file, fs::Permissions::from_mode(0o644)))
                .map_err(MemberError::file("write", &file))?;
        }
    }
    Ok(())
}

/// The issuer of the certificate, and what else is trusted.
fn load_trust(folder: &Path, certificate_der: &[u8]) -> Result<(Vec<u8>, Trust), MemberError> {
    let file = folder.join(TRUST);
    let damaged = |error| MemberError::State(format!("{} is damaged ({error}); delete it", file.display()));
    let mut stored: StoredTrust = match file.exists() {
        true => serde_json::from_slice(&read(&file)?).map_err(damaged)?,
        false => StoredTrust::default(),
    };
    let is_issuer = |ca: &Vec<u8>| is_issued_by(certificate_der, ca);
    let ca_der = match stored.authorities.iter().position(is_issuer) {
        Some(place) => stored.authorities.remove(place),
        None => read(&folder.join(CA))?,
    };
    let trust = Trust {
        other_ca_der: stored.authorities.into_iter().find(|other| *other != ca_der),
        centuries_until_ms: stored.centuries_until_ms,
    };
    Ok((ca_der, trust))
}

/// Reads the identity and the last known members.
pub fn load(data_dir: &DataDir) -> Result<(Identity, BTreeMap<u64, NodeInfo>), MemberError> {
    let folder = folder(data_dir.root());
    let of = data_dir.identity();
    let certificate_der = read(&folder.join(CERTIFICATE))?;
    let (ca_der, trust) = load_trust(&folder, &certificate_der)?;
    let identity = Identity {
        cluster_id: of.cluster_id,
        node_id: of.node_id,
        certificate_der,
        private_key_der: Zeroizing::new(read(&folder.join(PRIVATE_KEY))?),
        ca_der,
        trust,
    };
    let peers = serde_json::from_slice(&read(&folder.join(PEERS))?)
        .map_err(|error| MemberError::State(format!("{}: {error}", folder.join(PEERS).display())))?;
    Ok((identity, peers))
}

/// The files of this node's certificate and of the cluster's CA.
pub fn certificate_files(data_dir: &Path) -> [PathBuf; 2] {
    [CERTIFICATE, CA].map(|name| folder(data_dir).join(name))
}

/// Saves the current members, for the case that the log cannot be read.
pub fn keep_peers(data_dir: &Path, peers: &BTreeMap<u64, NodeInfo>) -> Result<(), MemberError> {
    let kept = folder(data_dir).join(PEERS);
    write_whole(&kept, &[&json(peers)]).map_err(MemberError::file("write", &kept))
}

/// The key for this node's successor. It is created once, so that a repeated request is the same request.
pub fn successor_key(data_dir: &DataDir) -> Result<NodeKey, MemberError> {
    let file = folder(data_dir.root()).join(SUCCESSOR_KEY);
    if let Ok(saved) = fs::read(&file)
        && let Ok(key) = NodeKey::load(&Zeroizing::new(saved))
    {
        return Ok(key);
    }
    let key = NodeKey::generate()?;
    write_whole(&file, &[&key.private_key_der()]).map_err(MemberError::file("write", &file))?;
    Ok(key)
}

fn json(peers: &BTreeMap<u64, NodeInfo>) -> Vec<u8> {
    serde_json::to_vec_pretty(peers).expect("invariant: node descriptions are plain data")
}

fn read(path: &Path) -> Result<Vec<u8>, MemberError> {
    fs::read(path).map_err(MemberError::file("read", path))
}

/// Writes a new file. When this returns, the file and its name survive a power cut.
pub(crate) fn write(path: &Path, bytes: &[u8], mode: u32) -> Result<(), MemberError> {
    let written = fs::OpenOptions::new()
        .write(true)
        .create_new(true)
        .mode(mode)
        .open(path)
        .and_then(|mut file| file.write_all(bytes).and_then(|()| file.sync_all()));
    written.map_err(MemberError::file("write", path))?;
    path.parent().map_or(Ok(()), sync_folder)
}

fn sync_folder(folder: &Path) -> Result<(), MemberError> {
    let is_current = folder.as_os_str().is_empty();
    let folder = if is_current { Path::new(".") } else { folder };
    fs::File::open(folder)
        .and_then(|folder| folder.sync_all())
        .map_err(MemberError::file("sync", folder))
}
