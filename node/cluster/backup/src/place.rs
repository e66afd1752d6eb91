//! Where backups are stored: a directory, or a folder in an S3 bucket. Everything here blocks.

use std::fs::{self, DirBuilder, File};
use std::io::{self, Cursor, Read, Write};
use std::os::unix::fs::{DirBuilderExt, MetadataExt};
use std::path::{Path, PathBuf};

use quorate_app::nodes::BackupStore;
use quorate_message::msg;
use quorate_storage::NewFile;

use crate::settings::{BackupPlace, Settings};
use crate::{Source, files, limits, s3};

impl BackupStore for BackupPlace {
    fn list(&self) -> io::Result<Vec<String>> {
        files::list(self)
    }

    fn open(&self, name: &str) -> io::Result<Box<dyn Read>> {
        Ok(open(self, name)?.0)
    }
}

/// Stores a backup, whole or not at all.
pub fn store(place: &BackupPlace, name: &str, source: &Source, reserve: &Reserve) -> io::Result<()> {
    match place {
        BackupPlace::Directory(directory) => {
            // Not its parents: they may be a disk that is not mounted.
            if !directory.exists() {
                DirBuilder::new().mode(0o700).create(directory)?;
            }
            let mut bounded = Bounded {
                file: NewFile::create(&directory.join(name))?,
                room_bytes: reserve.room_in(directory)?,
            };
            source.write(&mut bounded, false)?;
            bounded.file.finish()
        }
        BackupPlace::Bucket(bucket) => {
            let mut bytes = Vec::new();
            source.write(&mut bytes, false)?;
            s3::put(bucket, name, bytes)
        }
    }
}

/// A backup's content, and its size in bytes.
pub fn open(place: &BackupPlace, name: &str) -> io::Result<(Box<dyn Read>, u64)> {
    match place {
        BackupPlace::Directory(directory) => {
            let file = File::open(directory.join(name))?;
            let bytes = file.metadata()?.len();
            Ok((Box::new(file), bytes))
        }
        BackupPlace::Bucket(bucket) => {
            let object = s3::get(bucket, name)?;
            let bytes = object.len() as u64;
            Ok((Box::new(Cursor::new(object)), bytes))
        }
    }
}

pub fn remove(place: &BackupPlace, name: &str) -> io::Result<()> {
    match place {
        BackupPlace::Directory(directory) => fs::remove_file(directory.join(name)),
        BackupPlace::Bucket(bucket) => s3::delete(bucket, name),
    }
}

/// The names that begin with `start`, sorted.
pub fn names(place: &BackupPlace, start: &str) -> io::Result<Vec<String>> {
    let mut names = match place {
        BackupPlace::Directory(directory) if !directory.try_exists()? => Vec::new(),
        BackupPlace::Directory(directory) => fs::read_dir(directory)?
            .map(|entry| Ok(entry?.file_name().to_string_lossy().into_owned()))
            .collect::<io::Result<_>>()?,
        BackupPlace::Bucket(bucket) => s3::list(bucket, start)?,
    };
    names.retain(|name| name.starts_with(start));
    names.sort();
    Ok(names)
}

/// A backup as `quorate restore` takes it.
pub fn address(place: &BackupPlace, name: &str) -> String {
    format!("{}/{name}", place.to_string().trim_end_matches('/'))
}

/// What a backup must leave free on the disk of the node's data. All nodes have the same data, and often the same
/// disks: backups that filled them would stop the whole cluster.
pub struct Reserve {
    data_dir: PathBuf,
    bytes: u64,
}

impl Reserve {
    pub fn of(settings: &Settings) -> Reserve {
        Reserve {
            data_dir: settings.data_dir.clone(),
            bytes: limits::RESERVES * settings.disk_reserve_bytes,
        }
    }

    fn room_in(&self, directory: &Path) -> io::Result<u64> {
        if directory.metadata()?.dev() != self.data_dir.metadata()?.dev() {
            return Ok(u64::MAX);
        }
        let disk = rustix::fs::statvfs(directory)?;
        Ok(disk.f_bavail.saturating_mul(disk.f_frsize).saturating_sub(self.bytes))
    }
}

struct Bounded {
    file: NewFile,
    room_bytes: u64,
}

impl Write for Bounded {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let full = || io::Error::other(msg::backup_space_reserved());
        self.room_bytes = self.room_bytes.checked_sub(bytes.len() as u64).ok_or_else(full)?;
        self.file.write_all(bytes).map(|()| bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        self.file.flush()
    }
}
