//! Sealing a long text in numbered blocks, so that it can be written and read without holding all of it in memory.
//!
//! The nonce of a block consists of the text's salt, the block number and a last-block flag (the STREAM construction of
//! Hoang, Reyhanitabar, Rogaway and Vizár, 2015). A block therefore opens only at its own position in its own text, and
//! a text that was truncated after a block is detected.

use chacha20poly1305::{AeadInOut, Tag, XChaCha20Poly1305, XNonce};

use crate::{
    field::SealError,
    key_ring::{KeyId, KeyRing},
    limits::{BLOCK_SALT_LEN, NONCE_LEN, TAG_LEN},
};

/// Seals and opens the blocks of one text.
pub struct BlockCipher<'a> {
    cipher: &'a XChaCha20Poly1305,
    salt: [u8; BLOCK_SALT_LEN],
    /// The clear text in front of the blocks, authenticated with each of them.
    head: Vec<u8>,
}

impl KeyRing {
    /// The cipher for the blocks of a backup that begins with `head`, with this key. `salt` must be fresh randomness
    /// for each backup that is written.
    ///
    /// # Errors
    /// [`SealError::UnknownKey`].
    pub fn backup_blocks(
        &self,
        key: KeyId,
        salt: [u8; BLOCK_SALT_LEN],
        head: &[u8],
    ) -> Result<BlockCipher<'_>, SealError> {
        let key = self.by_id(key).ok_or(SealError::UnknownKey(key))?;
        Ok(BlockCipher {
            cipher: &key.backup,
            salt,
            head: head.to_vec(),
        })
    }
}

impl BlockCipher<'_> {
    /// Seals a block in place and appends a tag of [`TAG_LEN`] bytes. Seal each block number only once.
    pub fn seal(&self, number: u64, is_last: bool, block: &mut Vec<u8>) {
        let tag = self
            .cipher
            .encrypt_inout_detached(&self.nonce(number, is_last), &self.head, block.as_mut_slice().into())
            .expect("invariant: a block is far below the 256 GiB that ChaCha20 can encrypt");
        block.extend_from_slice(&tag);
    }

    /// Opens a block in place.
    ///
    /// # Errors
    /// [`SealError`] if it is not this block or was sealed with another key. The content of `block` is then undefined.
    pub fn open(&self, number: u64, is_last: bool, block: &mut Vec<u8>) -> Result<(), SealError> {
        let (text, tag) = block.split_last_chunk_mut::<TAG_LEN>().ok_or(SealError::TooShort)?;
        let (length, tag) = (text.len(), Tag::from(*tag));
        self.cipher
            .decrypt_inout_detached(&self.nonce(number, is_last), &self.head, text.into(), &tag)
            .map_err(|_| SealError::NotAuthentic)?;
        block.truncate(length);
        Ok(())
    }

    fn nonce(&self, number: u64, is_last: bool) -> XNonce {
        let mut nonce = [0; NONCE_LEN];
        nonce[..BLOCK_SALT_LEN].copy_from_slice(&self.salt);
        nonce[BLOCK_SALT_LEN..NONCE_LEN - 1].copy_from_slice(&number.to_be_bytes());
        nonce[NONCE_LEN - 1] = u8::from(is_last);
        XNonce::from(nonce)
    }
}
