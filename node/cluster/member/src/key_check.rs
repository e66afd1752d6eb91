//! Finds out, before a join token is spent, whether this machine will be able to store the cluster's application key.

use std::fs;
use std::path::Path;

use quorate_seal::KeyRing;
use sha2::{Digest, Sha256};

use crate::MemberError;
use crate::keys::{self, KeySource};

/// The digest of one key: its number, and its hash.
const NUMBER_BYTES: usize = 4;
const DIGEST_BYTES: usize = NUMBER_BYTES + 32;

/// Checks what needs no cluster. Returns the key that this machine already has, if any.
pub fn prepare(source: &KeySource, data_dir: &Path) -> Result<Option<KeyRing>, MemberError> {
    if keys::is_supplied(source) {
        return keys::load(source, data_dir).map(Some);
    }
    if let KeySource::File(path) = source {
        if let Some(folder) = path.parent() {
            fs::create_dir_all(folder).map_err(MemberError::file("create", folder))?;
        }
        let probe = path.with_extension("writable");
        let written = fs::write(&probe, b"").and_then(|()| fs::remove_file(&probe));
        written.map_err(MemberError::file("write", path))?;
    }
    Ok(None)
}

/// Identifies the keys of a ring without revealing them.
pub fn digest(ring: &KeyRing) -> Vec<u8> {
    let mut digests = Vec::new();
    for (id, key) in ring.ids().filter_map(|id| Some((id, ring.only(id)?.to_text()))) {
        let line = key.lines().last().unwrap_or_default();
        let hash = Sha256::new().chain_update(b"quorate key check\0").chain_update(line);
        digests.extend_from_slice(&id.0.to_be_bytes());
        digests.extend_from_slice(&hash.finalize());
    }
    digests
}

/// Fails if [`keys::keep`] would refuse the keys with this [`digest`] because of the `supplied` ones.
pub fn compare(source: &KeySource, supplied: &KeyRing, of_cluster: &[u8]) -> Result<(), MemberError> {
    let own = digest(supplied);
    let with_number_of = |theirs: &[u8]| {
        let mut all = own.as_chunks::<DIGEST_BYTES>().0.iter();
        all.find(|ours| ours[..NUMBER_BYTES] == theirs[..NUMBER_BYTES])
    };
    let all = of_cluster.as_chunks::<DIGEST_BYTES>().0.iter();
    let is_same = Vec::from_iter(all.map(|theirs| with_number_of(theirs).map(|ours| ours == theirs)));
    let fits = match source {
        KeySource::File(_) => is_same.contains(&Some(true)) && !is_same.contains(&Some(false)),
        _ => is_same.iter().all(|it| *it == Some(true)),
    };
    fits.then_some(()).ok_or_else(|| keys::of_another_cluster(source))
}
