//! The backup format: the replicated state at one log index, sealed as a whole under the application key.
//!
//! ```text
//! header: "Quorate backup\n\0" 16 │ format u32 │ key ID u32 │ salt 15 │ sealed empty block 16 │ check 4
//! blocks: block 0 │ block 1 │ … │ last block
//! ```
//!
//! Numbers are big-endian. Only the format and the key ID are unencrypted, so a stolen file reveals nothing but its
//! size. `check` (the first bytes of the SHA-256 of everything before it) and the sealed empty block distinguish a
//! damaged header from a wrong key. All blocks but the last have [`crate::limits::BLOCK_BYTES`], each followed by a
//! tag. Each block opens only in its own position, so truncated, spliced or modified files are detected. The blocks
//! contain [`BackupMetadata`] and then the rows of the state, each preceded by its length.
//!
//! This module is pure: it reads from and writes to what the caller passes in.

mod blocks;
mod head;
mod metadata;
mod records;

use std::io::{self, Read, Write};

use quorate_core::{State, StateBuilder};
use quorate_seal::{BLOCK_SALT_LEN, KeyRing};

use blocks::{Opener, Sealer};
use head::Head;
pub use metadata::BackupMetadata;

/// Why a backup cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum BackupError {
    #[error("this is not a Quorate backup")]
    NotABackup,
    #[error(
        "the backup has format {found}, but this version reads only up to {}: \
         use the version that wrote it, or a newer one",
        head::FORMAT
    )]
    NewerFormat { found: u32 },
    #[error("the backup has a damaged header")]
    DamagedHead,
    #[error("the backup is encrypted with application key {id}, which is not in the key file")]
    MissingKey { id: u32 },
    #[error("the backup is encrypted with another application key; use the key of the cluster that was backed up")]
    WrongKey,
    #[error("the backup is damaged in block {block} or cut off there")]
    Damaged { block: u64 },
    #[error("the backup is cut off after block {block}")]
    CutOff { block: u64 },
    #[error("the backup is intact, but this version cannot read it: {0}")]
    Unreadable(String),
    #[error("cannot read the backup: {0}")]
    Io(#[from] io::Error),
}

/// Writes a backup of `state` as of `log_index`. `salt` must be fresh random bytes.
///
/// # Errors
/// Errors of `to`.
pub fn write(
    state: &State,
    log_index: u64,
    is_unconfirmed: bool,
    keys: &KeyRing,
    salt: [u8; BLOCK_SALT_LEN],
    mut to: impl Write,
) -> io::Result<()> {
    let head = Head::new(keys.current_id(), salt);
    to.write_all(&head.to_bytes(keys).map_err(io::Error::other)?)?;
    let cipher = head.cipher(keys).map_err(io::Error::other)?;
    let mut sealer = Sealer::new(cipher, to);
    records::write(
        &mut sealer,
        &[&BackupMetadata::of(state, log_index, is_unconfirmed).to_bytes()],
    )?;
    for (key, value) in state.rows() {
        records::write(&mut sealer, &[&key, &value])?;
    }
    sealer.finish()
}

/// Reads a whole backup.
///
/// # Errors
/// [`BackupError`]: no part of the backup may be used.
pub fn read(keys: &KeyRing, from: impl Read) -> Result<(BackupMetadata, State), BackupError> {
    let mut builder = StateBuilder::default();
    let about = walk(keys, from, |key, value| builder.row(key, value).map_err(unreadable))?;
    let state = builder.finish().map_err(unreadable)?;
    match about == BackupMetadata::of(&state, about.log_index, about.is_unconfirmed()) {
        true => Ok((about, state)),
        false => Err(unreadable("its metadata does not match its content")),
    }
}

/// Verifies a whole backup without keeping its content, for a node that already has the state in memory.
///
/// # Errors
/// [`BackupError`]: the backup is damaged, incomplete or sealed under another key.
pub fn check(keys: &KeyRing, from: impl Read) -> Result<BackupMetadata, BackupError> {
    walk(keys, from, |_, _| Ok(()))
}

fn walk(
    keys: &KeyRing,
    mut from: impl Read,
    mut row: impl FnMut(&[u8], &[u8]) -> Result<(), BackupError>,
) -> Result<BackupMetadata, BackupError> {
    let head = Head::read(&mut from)?;
    head.check_key(keys)?;
    let cipher = head.cipher(keys).map_err(|_| BackupError::WrongKey)?;
    let mut opener = Opener::new(cipher, from);
    let [about] = records::read(&mut opener)?.ok_or_else(|| unreadable("it is empty"))?;
    while let Some([key, value]) = records::read(&mut opener)? {
        row(&key, &value)?;
    }
    BackupMetadata::from_bytes(&about).map_err(unreadable)
}

fn unreadable(why: impl ToString) -> BackupError {
    BackupError::Unreadable(why.to_string())
}
