//! The private key of a machine that is joining, on disk from before the join token is spent until the node is
//! complete.
//!
//! The cluster gives the same key the same node number again. A join that has failed or was interrupted at any step
//! can therefore be repeated with the same join token.

use std::fs::{self, DirBuilder};
use std::os::unix::fs::DirBuilderExt;
use std::path::{Path, PathBuf};

use quorate_raft::pki::NodeKey;
use quorate_storage::{DataDir, write_whole};
use zeroize::Zeroizing;

use crate::MemberError;

/// The key of an earlier attempt with this join token, if there was one.
pub fn load(data_dir: &Path, token_id: u64) -> Option<NodeKey> {
    let stored = Zeroizing::new(fs::read(file(data_dir)).ok()?);
    NodeKey::load(stored.strip_prefix(&token_id.to_be_bytes())?).ok()
}

/// Stores the key for this join token, and replaces that for any other.
pub fn store(data_dir: &Path, token_id: u64, key: &NodeKey) -> Result<(), MemberError> {
    let (folder, file) = (DataDir::setup_in(data_dir), file(data_dir));
    let created = DirBuilder::new().recursive(true).mode(0o700).create(&folder);
    created.map_err(MemberError::file("write to", data_dir))?;
    write_whole(&file, &[&token_id.to_be_bytes(), &key.private_key_der()]).map_err(MemberError::file("write", &file))
}

/// Marks the join as complete.
pub fn remove(data_dir: &Path) -> Result<(), MemberError> {
    let file = file(data_dir);
    fs::remove_file(&file).map_err(MemberError::file("remove", &file))?;
    // It stays if a waiting setup has its notes there.
    let _ = fs::remove_dir(DataDir::setup_in(data_dir));
    Ok(())
}

/// A directory that has only this folder counts as empty.
fn file(data_dir: &Path) -> PathBuf {
    DataDir::setup_in(data_dir).join("join.key")
}
