//! Records in the stream: a fixed number of parts, each preceded by its length.

use std::io::{self, Read, Write};

use crate::format::{
    BackupError,
    blocks::{Opener, Sealer},
    unreadable,
};
use crate::limits::PART_BYTES;

pub fn write<W: Write>(to: &mut Sealer<'_, W>, parts: &[&[u8]]) -> io::Result<()> {
    for part in parts {
        let length = u32::try_from(part.len()).ok().filter(|_| part.len() <= PART_BYTES);
        let length = length.ok_or_else(|| io::Error::other("a row of the state is too long for a backup"))?;
        to.write(&length.to_be_bytes())?;
        to.write(part)?;
    }
    Ok(())
}

/// The next record; `None` after the last one.
pub fn read<const N: usize, R: Read>(from: &mut Opener<'_, R>) -> Result<Option<[Vec<u8>; N]>, BackupError> {
    let mut parts = [const { Vec::new() }; N];
    for (place, part) in parts.iter_mut().enumerate() {
        let length = take(from, 4)?;
        if length.is_empty() && place == 0 {
            return Ok(None);
        }
        let length: [u8; 4] = length.try_into().map_err(|_| truncated_record())?;
        let length = u32::from_be_bytes(length) as usize;
        *part = take(from, length.min(PART_BYTES))?;
        if part.len() < length {
            return Err(truncated_record());
        }
    }
    Ok(Some(parts))
}

/// Reads `count` bytes, or as many as there are.
fn take<R: Read>(from: &mut Opener<'_, R>, count: usize) -> Result<Vec<u8>, BackupError> {
    let mut bytes = Vec::new();
    while bytes.len() < count {
        let more = from.read(count - bytes.len())?;
        if more.is_empty() {
            break;
        }
        bytes.extend_from_slice(more);
    }
    Ok(bytes)
}

fn truncated_record() -> BackupError {
    unreadable("it ends in the middle of a record")
}
