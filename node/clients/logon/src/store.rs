//! The files and flags that all logon screens and the service share.
//!
//! A file is JSON, encrypted by the platform. Writers hold one lock and replace a file by renaming, so readers need no
//! lock and a power cut leaves the old or the new content. Later releases must still read these files.

use std::fs::{self, File, TryLockError};
use std::io::{self, ErrorKind, Write};
use std::{thread, time::Instant};

use serde::{Serialize, de::DeserializeOwned};
use zeroize::Zeroizing;

use crate::limits::{LOCK_RETRY, LOCK_WAIT};
use crate::{Error, Event, Platform, Value};

const FLAGS: &str = r"SOFTWARE\Quorate\State";

/// A fact that is stored in the registry, so that no damage to the files or their folder can change it.
#[derive(Clone, Copy)]
pub(crate) enum Flag {
    /// Windows has accepted a logon that the cluster approved.
    Tested,
    /// An administrator has switched enforcement off.
    Suspended,
    /// The cluster's latest response said that this machine is revoked.
    Revoked,
}

impl Flag {
    fn name(self) -> &'static str {
        match self {
            Self::Tested => "Tested",
            Self::Suspended => "Suspended",
            Self::Revoked => "Revoked",
        }
    }
}

pub(crate) struct Store<'a>(pub &'a dyn Platform);

impl Store<'_> {
    pub fn has(&self, flag: Flag) -> bool {
        self.0.registry(FLAGS, flag.name()) == Some(Value::Number(1))
    }

    pub fn set(&self, flag: Flag, on: bool) -> Result<(), Error> {
        if self.has(flag) != on {
            self.0.write_registry(FLAGS, flag.name(), on.into())?;
        }
        Ok(())
    }

    /// What follows `prefix` in the names of the files that start with it.
    pub fn list(&self, prefix: &str) -> Result<Vec<String>, Error> {
        let entries = fs::read_dir(self.0.state_dir()?)?.flatten();
        Ok(entries
            .filter_map(|entry| Some(entry.file_name().to_str()?.strip_prefix(prefix)?.to_owned()))
            .collect())
    }

    /// Reads a file. One that does not exist has the default value.
    pub fn read<T: DeserializeOwned + Default>(&self, name: &str) -> Result<T, Error> {
        let bytes = match self.0.state_dir().and_then(|dir| fs::read(dir.join(name))) {
            Err(error) if error.kind() == ErrorKind::NotFound => return Ok(T::default()),
            other => other?,
        };
        let plain = self.0.unprotect(&bytes).ok();
        plain
            .and_then(|plain| serde_json::from_slice(&plain).ok())
            .ok_or_else(|| Error::Damaged(name.to_owned()))
    }

    /// Changes a file. The result of `change` is returned only once the change is on disk.
    pub fn update<T, R>(&self, name: &str, change: impl FnOnce(&mut T) -> R) -> Result<R, Error>
    where
        T: Serialize + DeserializeOwned + Default,
    {
        let _lock = self.lock()?;
        self.write(name, self.read(name)?, change)
    }

    /// Like [`Self::update`], but starts from the default value if the file is damaged.
    pub fn update_or_reset<T, R>(&self, name: &str, change: impl FnOnce(&mut T) -> R) -> Result<R, Error>
    where
        T: Serialize + DeserializeOwned + Default,
    {
        let _lock = self.lock()?;
        let value = match self.read(name) {
            Err(Error::Damaged(_)) => {
                self.0
                    .log(Event::Storage, &format!("The damaged file {name} is being replaced."));
                T::default()
            }
            other => other?,
        };
        self.write(name, value, change)
    }

    fn write<T: Serialize, R>(&self, name: &str, mut value: T, change: impl FnOnce(&mut T) -> R) -> Result<R, Error> {
        let result = change(&mut value);
        // Files with secrets fit, so that growing leaves no copy of them behind.
        let mut plain = Zeroizing::new(Vec::with_capacity(4096));
        serde_json::to_writer(&mut *plain, &value).map_err(io::Error::from)?;
        let dir = self.0.state_dir()?;
        let (temporary, path) = (dir.join("new"), dir.join(name));
        let mut file = File::create(&temporary)?;
        file.write_all(&self.0.protect(&plain)?)?;
        file.sync_all()?;
        drop(file);
        fs::rename(temporary, &path)?;
        // NTFS commits the new name when the file is flushed.
        File::options().write(true).open(path)?.sync_all()?;
        Ok(result)
    }

    fn lock(&self) -> io::Result<File> {
        let file = File::options()
            .write(true)
            .create(true)
            .truncate(false)
            .open(self.0.state_dir()?.join("lock"))?;
        let deadline = Instant::now() + LOCK_WAIT;
        loop {
            match file.try_lock() {
                Ok(()) => return Ok(file),
                Err(TryLockError::WouldBlock) if Instant::now() < deadline => thread::sleep(LOCK_RETRY),
                Err(error) => return Err(error.into()),
            }
        }
    }
}
