//! The unencrypted header in front of the blocks.

use std::io::{self, Read};

use quorate_seal::{BLOCK_SALT_LEN, BlockCipher, KeyId, KeyRing, SealError, TAG_LEN};
use sha2::{Digest, Sha256};

use crate::format::BackupError;

/// The format that this version writes, and the newest that it reads.
pub const FORMAT: u32 = 1;

const MAGIC: &[u8; 16] = b"Quorate backup\n\0";
const KEY_ID: usize = MAGIC.len() + 4;
const SALT: usize = KEY_ID + 4;
const TAG: usize = SALT + BLOCK_SALT_LEN;
const CHECK: usize = TAG + TAG_LEN;
const LENGTH: usize = CHECK + 4;

/// A block number that never occurs, for the key check in the header.
const KEY_CHECK_BLOCK: u64 = u64::MAX;

pub struct Head {
    key: KeyId,
    salt: [u8; BLOCK_SALT_LEN],
    /// An empty block, sealed under the same key as the data blocks: it identifies the key.
    tag: Vec<u8>,
}

impl Head {
    /// The header of a new backup.
    pub fn new(key: KeyId, salt: [u8; BLOCK_SALT_LEN]) -> Head {
        let tag = Vec::new();
        Head { key, salt, tag }
    }

    pub fn to_bytes(&self, keys: &KeyRing) -> Result<Vec<u8>, SealError> {
        let mut tag = Vec::new();
        self.cipher(keys)?.seal(KEY_CHECK_BLOCK, true, &mut tag);
        let mut bytes = self.associated_data();
        bytes.extend(tag);
        bytes.extend(check(&bytes));
        Ok(bytes)
    }

    pub fn read(from: &mut impl Read) -> Result<Head, BackupError> {
        let mut bytes = [0; LENGTH];
        let magic = &mut bytes[..KEY_ID];
        from.read_exact(magic).map_err(too_short(BackupError::NotABackup))?;
        if !magic.starts_with(MAGIC) {
            return Err(BackupError::NotABackup);
        }
        // Before the checksum, because a newer format may use another one.
        let format = number(&bytes[MAGIC.len()..KEY_ID]);
        if format != FORMAT {
            return Err(BackupError::NewerFormat { found: format });
        }
        from.read_exact(&mut bytes[KEY_ID..])
            .map_err(too_short(BackupError::DamagedHead))?;
        if check(&bytes[..CHECK]) != bytes[CHECK..] {
            return Err(BackupError::DamagedHead);
        }
        let mut salt = [0; BLOCK_SALT_LEN];
        salt.copy_from_slice(&bytes[SALT..TAG]);
        Ok(Head {
            key: KeyId(number(&bytes[KEY_ID..SALT])),
            salt,
            tag: bytes[TAG..CHECK].to_vec(),
        })
    }

    /// Checks that the ring has the right key, before any block is opened.
    pub fn check_key(&self, keys: &KeyRing) -> Result<(), BackupError> {
        let missing = |_| BackupError::MissingKey { id: self.key.0 };
        let cipher = self.cipher(keys).map_err(missing)?;
        cipher
            .open(KEY_CHECK_BLOCK, true, &mut self.tag.clone())
            .map_err(|_| BackupError::WrongKey)
    }

    pub fn cipher<'a>(&self, keys: &'a KeyRing) -> Result<BlockCipher<'a>, SealError> {
        keys.backup_blocks(self.key, self.salt, &self.associated_data())
    }

    /// The authenticated part of the header: everything before the tag.
    fn associated_data(&self) -> Vec<u8> {
        let mut bytes = Vec::with_capacity(LENGTH);
        bytes.extend(MAGIC);
        bytes.extend(FORMAT.to_be_bytes());
        bytes.extend(self.key.0.to_be_bytes());
        bytes.extend(self.salt);
        bytes
    }
}

fn too_short(otherwise: BackupError) -> impl FnOnce(io::Error) -> BackupError {
    |error| match error.kind() {
        io::ErrorKind::UnexpectedEof => otherwise,
        _ => BackupError::Io(error),
    }
}

fn check(bytes: &[u8]) -> [u8; 4] {
    let digest: [u8; 32] = Sha256::digest(bytes).into();
    [digest[0], digest[1], digest[2], digest[3]]
}

/// A big-endian number of four bytes.
fn number(bytes: &[u8]) -> u32 {
    bytes.iter().fold(0, |number, byte| number << 8 | u32::from(*byte))
}
