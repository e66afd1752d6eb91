//! The files of a log. Each is named by the global offset of its first byte, counted over all chunks that ever existed.
//!
//! The open chunk ends in zeros that are written ahead of the records. A flush that makes a file longer has to write
//! the file system's metadata as well, which takes half as long again. Closed chunks have no zeros, and after a crash
//! they are cut off like any unfinished write.

use std::fs::{File, OpenOptions};
use std::io;
use std::ops::Range;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

use crate::durable;
use crate::limits::{LOG_PADDED_WRITE_BYTES, LOG_PADDING_BYTES};

/// `r-00_000_000_000_016_777_216.wal`
pub(super) fn path(dir: &Path, start: u64) -> PathBuf {
    let groups = (0..6).rev().map(|power| start / 1000_u64.pow(power) % 1000);
    let groups = String::from_iter(groups.map(|group| format!("_{group:03}")));
    dir.join(format!("r-{:02}{groups}.wal", start / 1000_u64.pow(6)))
}

/// None for a file that is no chunk.
pub(super) fn start_of(file: &Path) -> Option<u64> {
    let digits = file.file_stem()?.to_str()?.replace(['r', '-', '_'], "");
    let start = digits.parse().ok()?;
    (path(file.parent()?, start) == file).then_some(start)
}

/// The bytes at these global offsets.
pub(super) fn read(dir: &Path, start: u64, place: &Range<u64>) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; (place.end - place.start) as usize];
    File::open(path(dir, start))?.read_exact_at(&mut bytes, place.start - start)?;
    Ok(bytes)
}

/// The chunk that is being written.
pub(super) struct OpenChunk {
    pub(super) start: u64,
    file: File,
    /// Bytes of records.
    used: u64,
    /// Bytes of records and zeros.
    length: u64,
}

impl OpenChunk {
    pub(super) fn create(dir: &Path, start: u64) -> io::Result<OpenChunk> {
        durable::create_file(&path(dir, start))?;
        durable::sync_dir(dir)?;
        OpenChunk::reopen(dir, start)
    }

    /// The file must end with a record.
    pub(super) fn reopen(dir: &Path, start: u64) -> io::Result<OpenChunk> {
        let file = OpenOptions::new().write(true).open(path(dir, start))?;
        let length = file.metadata()?.len();
        Ok(OpenChunk {
            start,
            file,
            used: length,
            length,
        })
    }

    pub(super) fn write(&mut self, mut records: Vec<u8>) -> io::Result<()> {
        let (at, added) = (self.used, records.len());
        self.used += added as u64;
        if self.used > self.length && added <= LOG_PADDED_WRITE_BYTES {
            records.resize(added + LOG_PADDING_BYTES, 0);
        }
        self.length = self.length.max(at + records.len() as u64);
        self.file.write_all_at(&records, at)
    }

    pub(super) fn sync(&self) -> io::Result<()> {
        self.file.sync_data()
    }

    /// Cuts off the zeros, and returns once the rest is on disk.
    pub(super) fn close(self) -> io::Result<()> {
        self.file.set_len(self.used)?;
        self.file.sync_all()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn chunks_have_the_names_of_format_1() {
        for (start, name) in [
            (0, "r-00_000_000_000_000_000_000.wal"),
            (16_777_216, "r-00_000_000_000_016_777_216.wal"),
            (u64::MAX, "r-18_446_744_073_709_551_615.wal"),
        ] {
            let file = Path::new("chunks").join(name);
            assert_eq!(path(Path::new("chunks"), start), file);
            assert_eq!(start_of(&file), Some(start));
        }
        for other in ["LOCK", "r-1.wal", "r-00_000_000_000_000_000_000.aside"] {
            assert_eq!(start_of(&Path::new("chunks").join(other)), None);
        }
    }
}
