//! The released versions that this one has to work with: their programs, and specimens of what they stored.

use std::path::{Path, PathBuf};
use std::{fs, io};

use anyhow::Result;

use crate::{Environment, provided};

/// A released version.
#[derive(Debug, Clone, Copy)]
pub struct Release {
    /// The commit that was released, which also names its specimen and its program.
    pub commit: &'static str,
    /// The version that its nodes report.
    pub version: &'static str,
    /// The highest cluster level that it knows.
    pub level: u64,
}

/// Release 0.1.
pub const V0_1: Release = Release {
    commit: "80a1902",
    version: "0.1.0",
    level: 1,
};

/// Release 0.2.
pub const V0_2: Release = Release {
    commit: "d1d0c49",
    version: "0.2.0",
    level: 2,
};

/// Release 0.3.
pub const V0_3: Release = Release {
    commit: "a92df52",
    version: "0.3.0",
    level: 3,
};

/// Release 0.4.
pub const V0_4: Release = Release {
    commit: "1bd93e2",
    version: "0.4.0",
    level: 4,
};

/// Release 0.5.
pub const V0_5: Release = Release {
    commit: "f30e500",
    version: "0.5.0",
    level: 5,
};

/// The highest cluster level that this build knows.
pub const CURRENT_LEVEL: u64 = 6;

impl Release {
    /// Its program, which `ops/dev/released` provides.
    pub fn program(self) -> Result<PathBuf> {
        let version = self.version;
        let what = format!("the program of release {version}, which ops/dev/released --build builds");
        provided::find(&self.path(), &what)
    }

    /// For a cluster whose nodes run this release.
    ///
    /// # Panics
    /// If its program is missing.
    pub fn environment(self) -> Environment {
        Environment {
            program: Some(self.program().expect("the released program")),
            ..Environment::default()
        }
    }

    /// The path of its program below `target`.
    fn path(self) -> String {
        format!("released/{}/quorate", self.commit)
    }

    /// The archive of its specimen.
    pub fn specimen(self) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("released/{}.tar.gz", self.commit))
    }
}

/// Prevents a race in release 0.2, which makes about one restart in a thousand fail with "the port is used by another
/// process". The child process that checks existing statistics can inherit the socket that probes the RADIUS port.
/// Without statistics there is no such child, and the node rebuilds them from its audit log.
pub(crate) fn prevent_port_race(program: &Path, data_dir: &Path) -> io::Result<()> {
    let statistics = data_dir.join("statistics");
    if program.ends_with(V0_2.path()) && statistics.exists() {
        fs::remove_dir_all(statistics)?;
    }
    Ok(())
}
