//! The folder through which a node and the installer of its appliance talk (`ops/image`).
//!
//! The node writes `inbox/upgrade`, at which systemd starts the installer as root. The installer writes `progress`.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::PathBuf;

use quorate_app::limits::UPGRADE_BYTES;
use quorate_app::nodes::{Installer, Piece};

pub struct Spool(PathBuf);

impl Spool {
    /// Only the appliance's unit names one.
    pub fn of_this_machine() -> Option<Spool> {
        let folder = PathBuf::from(std::env::var_os("QUORATE_UPGRADES")?);
        folder.is_dir().then_some(Spool(folder))
    }

    fn part(&self) -> PathBuf {
        self.0.join("inbox/part")
    }

    fn whole(&self) -> PathBuf {
        self.0.join("inbox/upgrade")
    }

    fn append(&self, piece: &Piece) -> io::Result<()> {
        if self.whole().exists() {
            return Err(io::Error::other(
                "another upgrade file is still waiting to be installed",
            ));
        }
        let mut file = match piece.offset {
            0 => File::create(self.part())?,
            _ => File::options().append(true).create(true).open(self.part())?,
        };
        if file.metadata()?.len() != piece.offset {
            return Err(io::Error::other("another file was sent at the same time"));
        }
        if piece.offset + piece.bytes.len() as u64 > UPGRADE_BYTES as u64 {
            return Err(io::ErrorKind::FileTooLarge.into());
        }
        file.write_all(&piece.bytes)?;
        if piece.is_last {
            fs::rename(self.part(), self.whole())?;
        }
        Ok(())
    }
}

impl Installer for Spool {
    fn progress(&self) -> String {
        match self.whole().exists() {
            true => "An upgrade file is waiting to be installed.".to_owned(),
            false => fs::read_to_string(self.0.join("progress")).unwrap_or_default(),
        }
    }

    fn receive(&self, piece: &Piece) -> Result<(), String> {
        self.append(piece).map_err(|error| {
            // The disk may be full.
            let _ = fs::remove_file(self.part());
            error.to_string()
        })
    }
}
