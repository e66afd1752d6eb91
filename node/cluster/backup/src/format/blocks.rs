//! Converts a stream of bytes into sealed blocks, and back.

use std::io::{self, Read, Write};

use quorate_seal::{BlockCipher, TAG_LEN};
use zeroize::Zeroizing;

use crate::format::BackupError;
use crate::limits::BLOCK_BYTES;

/// Seals the bytes written to it, and passes them on.
pub struct Sealer<'a, W> {
    cipher: BlockCipher<'a>,
    to: W,
    /// The current block. It is sealed once another byte arrives or the stream ends.
    block: Zeroizing<Vec<u8>>,
    number: u64,
}

impl<'a, W: Write> Sealer<'a, W> {
    pub fn new(cipher: BlockCipher<'a>, to: W) -> Self {
        let block = Zeroizing::new(Vec::with_capacity(BLOCK_BYTES + TAG_LEN));
        Sealer {
            cipher,
            to,
            block,
            number: 0,
        }
    }

    pub fn write(&mut self, mut bytes: &[u8]) -> io::Result<()> {
        while !bytes.is_empty() {
            if self.block.len() == BLOCK_BYTES {
                self.seal(false)?;
            }
            let room = BLOCK_BYTES - self.block.len();
            let (now, later) = bytes.split_at(room.min(bytes.len()));
            self.block.extend_from_slice(now);
            bytes = later;
        }
        Ok(())
    }

    /// Seals the last block. Without this call, the backup is truncated.
    pub fn finish(mut self) -> io::Result<()> {
        self.seal(true)?;
        self.to.flush()
    }

    fn seal(&mut self, is_last: bool) -> io::Result<()> {
        self.cipher.seal(self.number, is_last, &mut self.block);
        self.to.write_all(&self.block)?;
        self.block.clear();
        self.number += 1;
        Ok(())
    }
}

/// Reads and opens sealed blocks.
pub struct Opener<'a, R> {
    cipher: BlockCipher<'a>,
    from: R,
    block: Zeroizing<Vec<u8>>,
    /// Number of bytes of the block already returned.
    taken: usize,
    number: u64,
    ended: bool,
}

impl<'a, R: Read> Opener<'a, R> {
    pub fn new(cipher: BlockCipher<'a>, from: R) -> Self {
        Opener {
            cipher,
            from,
            block: Zeroizing::default(),
            taken: 0,
            number: 0,
            ended: false,
        }
    }

    /// The next bytes, at most `most`; empty at the end of a complete backup.
    pub fn read(&mut self, most: usize) -> Result<&[u8], BackupError> {
        while self.taken == self.block.len() && !self.ended {
            self.next_block()?;
        }
        let from = self.taken;
        self.taken = self.block.len().min(from.saturating_add(most));
        Ok(&self.block[from..self.taken])
    }

    fn next_block(&mut self) -> Result<(), BackupError> {
        let mut sealed = Vec::with_capacity(BLOCK_BYTES + TAG_LEN);
        (&mut self.from)
            .take((BLOCK_BYTES + TAG_LEN) as u64)
            .read_to_end(&mut sealed)?;
        let number = self.number;
        if sealed.is_empty() {
            return Err(BackupError::CutOff {
                block: number.saturating_sub(1),
            });
        }
        let mut as_last = sealed.clone();
        if sealed.len() == BLOCK_BYTES + TAG_LEN && self.cipher.open(number, false, &mut sealed).is_ok() {
            *self.block = sealed;
        } else if self.cipher.open(number, true, &mut as_last).is_ok() && self.is_at_end()? {
            *self.block = as_last;
            self.ended = true;
        } else {
            return Err(BackupError::Damaged { block: number });
        }
        self.taken = 0;
        self.number += 1;
        Ok(())
    }

    fn is_at_end(&mut self) -> io::Result<bool> {
        let mut behind = Vec::new();
        (&mut self.from).take(1).read_to_end(&mut behind)?;
        Ok(behind.is_empty())
    }
}
