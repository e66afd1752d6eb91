//! The nodes as child processes.
//!
//! A child always ends with the demo. On a clean end it gets SIGTERM and time to stop; if the demo is killed, the
//! kernel sends SIGTERM (`--die-with-parent`, see `node/run.rs`).

use std::{
    fs::{self, File},
    os::unix::process::ExitStatusExt,
    path::{Path, PathBuf},
    process::{ExitStatus, Stdio},
    time::Duration,
};

use quorate_cli::{
    exit::{Done, Failure, OrFail},
    output::say_aside,
};
use rustix::process::{Pid, Signal, getpid, kill_process};
use tokio::{
    io::{AsyncBufReadExt, BufReader},
    process::{Child, ChildStdout, Command},
};

use super::plan::{Home, Plan};

/// A clean stop writes the state image. Waiting longer for it is not worthwhile, because a killed node rebuilds it.
const STOP_TIMEOUT: Duration = Duration::from_secs(15);

/// How much of its log is shown when a node does not start; the last lines usually say why.
const LOG_TAIL_LINES: usize = 12;

pub struct Children {
    exe: PathBuf,
    slots: Vec<Slot>,
}

struct Slot {
    settings: PathBuf,
    log: PathBuf,
    child: Option<Child>,
}

impl Children {
    /// No node runs yet.
    pub fn of(home: &Home) -> Done<Children> {
        let exe = std::env::current_exe().or_fail("cannot find this program's executable")?;
        let slot = |index| Slot {
            settings: home.settings_file(index),
            log: home.node_dir(index).join("node.log"),
            child: None,
        };
        Ok(Children {
            exe,
            slots: (0..3).map(slot).collect(),
        })
    }

    /// Runs a `quorate` command with a node's settings, and waits until it ends.
    ///
    /// # Errors
    /// The command failed; the failure has what it printed.
    pub async fn command(&self, index: usize, words: &[&str], environment: &[(&str, &str)]) -> Done {
        let mut command = self.base(index);
        command.args(words).envs(environment.iter().copied());
        let output = command.output().await;
        let output = output.or_fail(format!("cannot run quorate {}", words[0]))?;
        if output.status.success() {
            return Ok(());
        }
        let failure = Failure::failed(format!("quorate {} failed for node {}", words[0], index + 1));
        Err(failure.advise(String::from_utf8_lossy(&output.stderr).trim()))
    }

    /// Starts `quorate run` for a node, appends to its log, and shows its messages.
    pub fn start(&mut self, plan: &Plan, index: usize) -> Done {
        let log = &self.slots[index].log;
        let file = File::options().create(true).append(true).open(log);
        let file = file.or_fail(format!("cannot open {}", log.display()))?;
        let mut command = self.base(index);
        command
            .args(["run", "--die-with-parent", &getpid().as_raw_nonzero().to_string()])
            .stdout(Stdio::piped())
            .stderr(file)
            // Its own process group: Ctrl-C at the terminal only reaches the demo, which stops its nodes in order.
            .process_group(0)
            .kill_on_drop(true);
        let name = &plan.nodes[index].name;
        let mut child = command.spawn().or_fail(format!("cannot start {name}"))?;
        if let Some(output) = child.stdout.take() {
            tokio::spawn(show_messages(name.clone(), output));
        }
        self.slots[index].child = Some(child);
        Ok(())
    }

    fn base(&self, index: usize) -> Command {
        let mut command = Command::new(&self.exe);
        command.arg("--config").arg(&self.slots[index].settings);
        command.stdin(Stdio::null());
        // Settings that the caller has made for another node must not reach this one.
        for name in ["QUORATE_SOCKET", "QUORATE_SERVER", "QUORATE_CONFIG", "NOTIFY_SOCKET"] {
            command.env_remove(name);
        }
        command
    }

    /// The process ID, while the node runs.
    pub fn pid(&self, index: usize) -> Option<u32> {
        self.slots[index].child.as_ref().and_then(Child::id)
    }

    /// How many nodes run.
    pub fn running(&self) -> usize {
        (0..self.slots.len()).filter(|index| self.pid(*index).is_some()).count()
    }

    pub fn exe(&self) -> &Path {
        &self.exe
    }

    pub fn log_of(&self, index: usize) -> &Path {
        &self.slots[index].log
    }

    /// While the cluster is being set up, a node that ends is a failure.
    ///
    /// # Errors
    /// The node has ended; the failure has the end of its log.
    pub fn must_live(&mut self, index: usize) -> Done {
        let Some(child) = &mut self.slots[index].child else {
            return Ok(());
        };
        let Some(status) = child.try_wait().or_fail("cannot watch a node")? else {
            return Ok(());
        };
        let log = fs::read_to_string(self.log_of(index)).unwrap_or_default();
        let lines: Vec<&str> = log.lines().collect();
        let tail = lines[lines.len().saturating_sub(LOG_TAIL_LINES)..].join("\n");
        let message = format!("node {} {} before it was ready", index + 1, how_it_ended(status));
        let advice = format!("see its log: {}", self.log_of(index).display());
        Err(Failure::failed(message).advise(tail).advise(advice))
    }

    /// Waits until a node ends, and says how it ended.
    pub async fn next_end(&mut self) -> (usize, String) {
        loop {
            for (index, slot) in self.slots.iter_mut().enumerate() {
                let Some(child) = &mut slot.child else { continue };
                if let Ok(Some(status)) = child.try_wait() {
                    slot.child = None;
                    return (index, how_it_ended(status));
                }
            }
            tokio::time::sleep(super::POLL).await;
        }
    }

    /// Sends SIGTERM to all nodes, gives them time to stop, and kills the rest.
    pub async fn stop_all(&mut self) {
        for pid in (0..self.slots.len()).filter_map(|index| self.pid(index)) {
            if let Some(pid) = i32::try_from(pid).ok().and_then(Pid::from_raw) {
                // It may have ended in the meantime, which is fine.
                let _ = kill_process(pid, Signal::TERM);
            }
        }
        let deadline = tokio::time::Instant::now() + STOP_TIMEOUT;
        for (index, slot) in self.slots.iter_mut().enumerate() {
            let Some(mut child) = slot.child.take() else { continue };
            if tokio::time::timeout_at(deadline, child.wait()).await.is_err() {
                let seconds = STOP_TIMEOUT.as_secs();
                say_aside(format!(
                    "node {} did not stop within {seconds} s and was killed",
                    index + 1
                ));
                let _ = child.kill().await;
            }
        }
    }
}

/// Shows what a node prints: the messages of console gateways, as its log goes to a file. They contain users' texts, so
/// nothing in them may control the terminal.
async fn show_messages(node: String, output: ChildStdout) {
    let (mut output, mut line) = (BufReader::new(output), Vec::new());
    while output.read_until(b'\n', &mut line).await.is_ok_and(|read| read > 0) {
        let text = String::from_utf8_lossy(&line);
        say_aside(format!("{node} | {}", text.trim_end().replace(char::is_control, " ")));
        line.clear();
    }
}

fn how_it_ended(status: ExitStatus) -> String {
    match (status.signal(), status.code()) {
        (Some(9), _) => "was killed (SIGKILL)".to_owned(),
        (Some(signal), _) => format!("was ended by signal {signal}"),
        (None, Some(0)) => "has stopped".to_owned(),
        (None, code) => format!("ended with exit code {}", code.unwrap_or_default()),
    }
}
