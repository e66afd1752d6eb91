//! A separate clock for one node: Debian's libfaketime, preloaded.
//!
//! The node reads its clocks through the C library, so libfaketime can answer instead of the kernel. The offset is in a
//! file that is reread every second, so it can be changed while the node runs. With [`Clocks::All`], both clocks jump
//! together.
//!
//! Caveats: no kernel sets a monotonic clock back, and a process may rely on that. So a node whose clocks were *both*
//! shifted ahead must be restarted to correct them. When its process is killed, the library leaves a file in /dev/shm:
//! see [`FakeClock::tidy`].

use std::{
    collections::BTreeMap,
    fs,
    path::{Path, PathBuf},
    time::Duration,
};

use anyhow::{Context, Result};

/// Which clocks of the node are shifted.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Clocks {
    /// Only CLOCK_REALTIME.
    Realtime,
    /// CLOCK_MONOTONIC as well.
    All,
}

/// No offset, in the library's notation.
const RIGHT: &str = "+0";

/// The clock of one node.
pub struct FakeClock {
    which: Clocks,
    file: PathBuf,
    environment: BTreeMap<&'static str, String>,
}

impl FakeClock {
    /// A correct clock, with its file in `home`.
    pub fn new(home: &Path, which: Clocks) -> Result<Self> {
        let library = format!(
            "/usr/lib/{}-linux-gnu/faketime/libfaketimeMT.so.1",
            std::env::consts::ARCH
        );
        anyhow::ensure!(
            Path::new(&library).is_file(),
            "no {library}: install Debian's libfaketime"
        );
        let file = home.join("clock");
        let mut environment = BTreeMap::from([
            ("LD_PRELOAD", library),
            ("FAKETIME_TIMESTAMP_FILE", file.display().to_string()),
            ("FAKETIME_CACHE_DURATION", "1".to_owned()),
        ]);
        if which == Clocks::Realtime {
            environment.insert("DONT_FAKE_MONOTONIC", "1".to_owned());
        }
        let clock = Self {
            which,
            file,
            environment,
        };
        clock.set_right()?;
        Ok(clock)
    }

    /// The words to put before a command, so that it uses this clock.
    ///
    /// The library ends a process if the file for its process ID exists. [`FakeClock::tidy`] does not prevent that,
    /// because the child of a killed node can create the file again.
    pub fn command_prefix(&self) -> impl Iterator<Item = String> {
        let shell = ["sh", "-c", r#"rm -f /dev/shm/faketime_shm_$$; exec env "$@""#, "sh"];
        let variables = self.environment.iter().map(|(name, value)| format!("{name}={value}"));
        shell.into_iter().map(String::from).chain(variables)
    }

    /// From now on, the clock is ahead by this much.
    pub fn ahead(&self, by: Duration) -> Result<()> {
        self.write(&format!("+{}", by.as_secs_f64()))
    }

    /// From now on, the clock is behind by this much.
    pub fn behind(&self, by: Duration) -> Result<()> {
        self.write(&format!("-{}", by.as_secs_f64()))
    }

    /// Whether it shifts exactly these clocks.
    pub fn shifts(&self, which: Clocks) -> bool {
        self.which == which
    }

    pub fn is_right(&self) -> bool {
        fs::read_to_string(&self.file).is_ok_and(|shift| shift == RIGHT)
    }

    pub fn set_right(&self) -> Result<()> {
        self.write(RIGHT)
    }

    /// Removes the files left by the library in the process `pid`.
    pub fn tidy(pid: u32) {
        for name in [format!("faketime_shm_{pid}"), format!("sem.faketime_sem_{pid}")] {
            // They are already gone after a clean exit.
            let _ = fs::remove_file(Path::new("/dev/shm").join(name));
        }
    }

    /// Replaces the file atomically: the node may read it at any moment.
    fn write(&self, shift: &str) -> Result<()> {
        let new = self.file.with_extension("new");
        fs::write(&new, shift)
            .and_then(|()| fs::rename(&new, &self.file))
            .context("cannot set a node's clock")
    }
}

#[cfg(test)]
mod programs {
    use std::process::Command;

    use super::*;
    use crate::process;

    #[test]
    #[ignore = "needs libfaketime: run ops/test programs"]
    fn a_file_left_under_the_same_process_id_does_not_prevent_a_start() -> Result<()> {
        let home = tempfile::tempdir()?;
        let clock = FakeClock::new(home.path(), Clocks::Realtime)?;
        clock.write("2001-02-03 04:05:06")?;
        let mut command = Command::new("sh");
        command.args(["-c", r#"touch /dev/shm/faketime_shm_$$; exec "$@""#, "sh"]);
        command.args(clock.command_prefix()).args(["date", "+%F"]);
        assert_eq!(process::succeed(command)?, "2001-02-03\n");
        Ok(())
    }
}
