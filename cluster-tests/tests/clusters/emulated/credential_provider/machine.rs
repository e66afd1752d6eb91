//! The Wine installation, with the provider registered where it was built.

use std::env;
use std::path::PathBuf;
use std::process::Command;

use anyhow::{Context, Result, ensure};
use cluster_tests::process;

const AUTHENTICATION: &str = r"HKLM\SOFTWARE\Microsoft\Windows\CurrentVersion\Authentication";
const POLICY: &str = r"HKLM\SOFTWARE\Policies\Quorate";
const CLASSES: [(&str, &str); 2] = [
    ("Credential Providers", "{B2B0BB6B-8CBE-4B83-BD46-5D8843059980}"),
    ("Credential Provider Filters", "{CB36D04E-979C-458B-8F80-D540E00D23A2}"),
];

pub struct Machine {
    build: PathBuf,
    pub state: PathBuf,
}

impl Machine {
    pub fn register() -> Result<Self> {
        let path = |name| env::var_os(name).map(PathBuf::from).context(name);
        let state = path("WINEPREFIX")?.join("drive_c/Program Files/Quorate/State");
        let machine = Self {
            build: path("QUORATE_WINDOWS_BUILD")?,
            state,
        };
        let library = machine.windows_path("quorate_provider.dll");
        for (list, class) in CLASSES {
            let server = format!(r"HKLM\SOFTWARE\Classes\CLSID\{class}\InprocServer32");
            reg(&["add", &server, "/ve", "/d", &library])?;
            reg(&["add", &server, "/v", "ThreadingModel", "/d", "Apartment"])?;
            reg(&[
                "add",
                &format!(r"{AUTHENTICATION}\{list}\{class}"),
                "/ve",
                "/d",
                "Quorate",
            ])?;
        }
        Ok(machine)
    }

    pub fn set_policy(&self, name: &str, kind: &str, value: &str) -> Result<()> {
        reg(&["add", POLICY, "/v", name, "/t", kind, "/d", value])
    }

    pub fn with_service(&self, check: impl FnOnce() -> Result<()>) -> Result<()> {
        let line = format!("\"{}\" service", self.windows_path("quorate-agent.exe"));
        wine(&["sc", "create", "QuorateAgent", "binpath=", &line])?;
        let result = wine(&["sc", "start", "QuorateAgent"]).and_then(|()| check());
        let stopped = wine(&["sc", "stop", "QuorateAgent"]);
        result.and(stopped).and(wine(&["sc", "delete", "QuorateAgent"]))
    }

    fn windows_path(&self, name: &str) -> String {
        format!("Z:{}/{name}", self.build.display()).replace('/', r"\")
    }

    pub fn program(&self, name: &str) -> Command {
        let mut command = Command::new("wine");
        command.arg(self.build.join(name)).env("LC_ALL", "C.UTF-8");
        command
    }

    /// Runs `quorate-agent.exe`, and checks its exit code and output.
    pub fn agent(&self, line: &str, code: i32, words: &str) -> Result<()> {
        let mut command = self.program("quorate-agent.exe");
        command.args(line.split(' '));
        let output = process::finish(command)?;
        let text = process::text(&output);
        ensure!(
            output.status.code() == Some(code) && text.contains(words),
            "{line}: {}: {text}",
            output.status
        );
        Ok(())
    }
}

impl Drop for Machine {
    fn drop(&mut self) {
        let _ = self.agent("forget", 0, "");
        let _ = reg(&["delete", POLICY]);
        for (list, class) in CLASSES {
            let _ = reg(&["delete", &format!(r"HKLM\SOFTWARE\Classes\CLSID\{class}")]);
            let _ = reg(&["delete", &format!(r"{AUTHENTICATION}\{list}\{class}")]);
        }
    }
}

fn reg(arguments: &[&str]) -> Result<()> {
    wine(&[&["reg"], arguments, &["/f"]].concat())
}

fn wine(arguments: &[&str]) -> Result<()> {
    let mut command = Command::new("wine");
    command.args(arguments);
    process::succeed(command).map(drop)
}
