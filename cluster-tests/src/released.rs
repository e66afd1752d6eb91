//! The released versions that this one has to work with: their programs, and specimens of what they stored.

use std::path::{Path, PathBuf};

use crate::optional;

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

/// The highest cluster level that this build knows.
pub const CURRENT_LEVEL: u64 = 4;

impl Release {
    /// Its program, which `ops/dev/released` provides. A test that does not get it is [`optional`].
    pub fn program(self) -> Option<PathBuf> {
        let Self { commit, version, .. } = self;
        let what = format!("the program of release {version}, which ops/dev/released --build builds");
        optional::find(&format!("released/{commit}/quorate"), &what)
    }

    /// The archive of its specimen.
    pub fn specimen(self) -> PathBuf {
        Path::new(env!("CARGO_MANIFEST_DIR")).join(format!("released/{}.tar.gz", self.commit))
    }
}
