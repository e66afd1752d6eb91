//! Keeps disk space free for the log, and checks how much is left besides.
//!
//! A file of a fixed size lies in the data directory. When the rest of the file system has filled up, the file is
//! deleted: votes, a last snapshot and the purge that follows it then still find space, while the node accepts nothing
//! new. The file is created again only when there is space for it and half as much besides, so that a node does not
//! switch back and forth at the limit.

use std::fs;
use std::io;
use std::path::{Path, PathBuf};

use parking_lot::Mutex;
use rustix::fs::{FallocateFlags, fallocate, statvfs};

use crate::{durable, limits};

/// The result of a check of the disk.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct FreeSpace {
    /// Whether the reserve is in place and there is enough space besides.
    pub enough: bool,
    /// Bytes free for this process, not counting the reserve.
    pub free_bytes: u64,
}

/// The reserved space of one data directory.
#[derive(Debug)]
pub struct Reserve {
    dir: PathBuf,
    path: PathBuf,
    bytes: u64,
    /// Allows one check at a time.
    looking: Mutex<()>,
}

impl Reserve {
    /// The reserve of `bytes` in `dir`; nothing is touched before the first check.
    #[must_use]
    pub fn new(dir: &Path, bytes: u64) -> Self {
        Self {
            dir: dir.to_owned(),
            path: dir.join("reserve"),
            bytes,
            looking: Mutex::new(()),
        }
    }

    /// Checks how much space is left, and gives the reserve back or takes it again accordingly. May wait for the disk.
    ///
    /// # Errors
    /// When the file system cannot be queried.
    pub fn look(&self) -> io::Result<FreeSpace> {
        let _one = self.looking.lock();
        let free_bytes = self.free_bytes()?;
        let in_place = fs::metadata(&self.path).is_ok_and(|file| file.len() == self.bytes);
        let enough = if !in_place {
            free_bytes >= self.needed() && self.take()
        } else if free_bytes >= self.bytes / limits::RESERVE_BESIDE_SHARE {
            true
        } else {
            durable::remove(&self.path)?;
            false
        };
        Ok(FreeSpace {
            enough,
            free_bytes: self.free_bytes()?,
        })
    }

    /// Whether a directory that is not used yet has space for a reserve, and how much is free.
    ///
    /// # Errors
    /// When the file system cannot be queried.
    pub fn would_fit(&self) -> io::Result<FreeSpace> {
        let free_bytes = self.free_bytes()?;
        Ok(FreeSpace {
            enough: free_bytes >= self.needed(),
            free_bytes,
        })
    }

    /// Bytes that must be free before the reserve is taken.
    fn needed(&self) -> u64 {
        self.bytes
            .saturating_add(2 * (self.bytes / limits::RESERVE_BESIDE_SHARE))
    }

    fn free_bytes(&self) -> io::Result<u64> {
        let seen = statvfs(&self.dir)?;
        Ok(seen.f_bavail.saturating_mul(seen.f_frsize))
    }

    fn take(&self) -> bool {
        let taken = durable::create_file(&self.path).and_then(|file| {
            fallocate(&file, FallocateFlags::empty(), 0, self.bytes)?;
            file.sync_all()
        });
        if let Err(error) = &taken {
            tracing::debug!(%error, "cannot reserve disk space yet");
            let _ = fs::remove_file(&self.path);
        }
        taken.is_ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_is_taken_where_there_is_room_and_only_there() {
        let dir = tempfile::tempdir().expect("a directory");
        let reserve = Reserve::new(dir.path(), 1 << 20);
        let room = reserve.look().expect("a look");
        assert!(room.enough && room.free_bytes > 0);
        let file = dir.path().join("reserve");
        assert_eq!(fs::metadata(&file).expect("it is there").len(), 1 << 20);

        // None of our disks has a quarter of an exbibyte.
        let reserve = Reserve::new(dir.path(), 1 << 58);
        assert!(!reserve.would_fit().expect("a look").enough);
        assert!(!reserve.look().expect("a look").enough);
    }
}
