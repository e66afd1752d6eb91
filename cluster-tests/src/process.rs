//! The binary under test, its processes, and what the kernel knows about them.

use std::fs::File;
use std::io::Write;
use std::path::Path;
use std::process::Child;
use std::process::ExitStatus;
use std::sync::mpsc;
use std::{
    fs,
    path::PathBuf,
    process::{Command, Output, Stdio},
    time::Duration,
};

use anyhow::{Context, Result, bail};
use rustix::process::{Pid, Signal, WaitId, WaitIdOptions, kill_process, waitid};

use crate::{limits, wait};

/// The `quorate` to test: `QUORATE_BIN`, or the one next to this test in cargo's target directory.
pub fn quorate() -> Result<PathBuf> {
    if let Some(named) = std::env::var_os("QUORATE_BIN") {
        return Ok(named.into());
    }
    built("quorate").context("build it with `cargo build -p quorate`, or set QUORATE_BIN")
}

/// A file that cargo has built with the same profile as this program, by its path in the profile's directory.
pub fn built(path: &str) -> Result<PathBuf> {
    let own = std::env::current_exe().context("cannot find the path of this process")?;
    // A program is in that directory, and a test in its `build/PACKAGE/HASH/out`.
    let mut files = own.ancestors().skip(1).take(5).map(|folder| folder.join(path));
    files
        .find(|file| file.is_file())
        .with_context(|| format!("there is no {path} next to the tests"))
}

/// Runs `command` to its end, for at most [`limits::COMMAND`].
pub fn finish(command: Command) -> Result<Output> {
    finish_with_input(command, None)
}

/// The same, with bytes on its standard input. They must fit into a pipe's buffer.
pub fn finish_with_input(command: Command, input: Option<&[u8]>) -> Result<Output> {
    finish_within(limits::COMMAND, command, input)
}

/// The same with another time limit.
pub fn finish_within(limit: Duration, mut command: Command, input: Option<&[u8]>) -> Result<Output> {
    let child = spawn(&mut command, input)?;
    let (pid, (sender, ended)) = (child.id(), mpsc::channel());
    std::thread::spawn(move || sender.send(child.wait_with_output()));
    if let Ok(output) = ended.recv_timeout(limit) {
        return Ok(output?);
    }
    signal(pid, Signal::KILL)?;
    bail!("{command:?} timed out; its output: {}", text(&ended.recv()??))
}

/// Starts `command` with this input, and with pipes for its output.
pub fn spawn(command: &mut Command, input: Option<&[u8]>) -> Result<Child> {
    command.stdin(input.map_or_else(Stdio::null, |_| Stdio::piped()));
    let child = command.stdout(Stdio::piped()).stderr(Stdio::piped()).spawn();
    let mut child = child.with_context(|| format!("cannot run {command:?}"))?;
    if let Some((mut stdin, input)) = child.stdin.take().zip(input) {
        stdin.write_all(input)?;
    }
    Ok(child)
}

/// Runs a command, which must succeed, and returns its standard output.
pub fn succeed(command: Command) -> Result<String> {
    let said = format!("{command:?}");
    let output = finish(command)?;
    if !output.status.success() {
        bail!("{said} failed ({}): {}", output.status, text(&output));
    }
    Ok(String::from_utf8_lossy(&output.stdout).into_owned())
}

/// Copies a folder with its owners and modes, as the image of a machine has them.
pub fn copy_folder(from: &Path, to: &Path) -> Result<()> {
    let mut cp = Command::new("cp");
    cp.arg("-aT").args([from, to]);
    succeed(cp).map(drop)
}

/// Everything that a command printed.
pub fn text(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned() + &String::from_utf8_lossy(&output.stderr)
}

/// The same with single spaces, so that it does not matter where lines were wrapped.
pub fn words(output: &Output) -> String {
    Vec::from_iter(text(output).split_whitespace()).join(" ")
}

/// A process that runs beside a test. It is killed when this is dropped.
pub struct Background(Child);

impl Background {
    pub fn start(command: &mut Command) -> Result<Self> {
        let child = command.stdin(Stdio::null()).spawn();
        Ok(Self(child.with_context(|| format!("cannot run {command:?}"))?))
    }

    /// Starts it with its output appended to the file `log`.
    pub fn logging_to(log: &Path, command: &mut Command) -> Result<Self> {
        let log = File::options().create(true).append(true).open(log)?;
        Self::start(command.stdout(log.try_clone()?).stderr(log))
    }

    pub fn pid(&self) -> u32 {
        self.0.id()
    }

    /// Sends SIGTERM, and waits until it has exited.
    pub fn stop(mut self, limit: Duration) -> Result<ExitStatus> {
        signal(self.pid(), Signal::TERM)?;
        wait::until("the process to exit", limit, || self.0.try_wait().ok().flatten())
    }
}

impl Drop for Background {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// Sends `signal` to a process that this test started.
pub fn signal(pid: u32, signal: Signal) -> Result<()> {
    let pid = i32::try_from(pid)
        .ok()
        .and_then(Pid::from_raw)
        .context("not a process ID")?;
    kill_process(pid, signal).with_context(|| format!("cannot send {signal:?} to {pid:?}"))
}

/// How a child has ended, if it has. Unlike [`Child::try_wait`], this leaves the child to be waited for.
pub fn end_of(child: &Child) -> Option<String> {
    let options = WaitIdOptions::EXITED | WaitIdOptions::NOHANG | WaitIdOptions::NOWAIT;
    let status = waitid(WaitId::Pid(Pid::from_child(child)), options).ok()??;
    let exited = status.exit_status().map(|code| format!("exit status {code}"));
    exited.or_else(|| status.terminating_signal().map(|signal| format!("signal {signal}")))
}

/// Processor time and memory of a process, from /proc.
#[derive(Clone, Copy, Debug)]
pub struct Usage {
    pub processor: Duration,
    pub resident_bytes: u64,
    /// The resident memory without pages of files, which the kernel loads and drops as it sees fit.
    pub anonymous_bytes: u64,
    pub peak_bytes: u64,
}

impl Usage {
    pub fn of(pid: u32) -> Result<Self> {
        let stat = fs::read_to_string(format!("/proc/{pid}/stat")).context("the process does not exist")?;
        let (_, fields) = stat.rsplit_once(')').context("/proc/PID/stat has no name")?;
        let ticks = |at: usize| -> Result<u64> {
            let field = fields.split_whitespace().nth(at);
            Ok(field.context("/proc/PID/stat is too short")?.parse()?)
        };
        let hertz = rustix::param::clock_ticks_per_second();
        let processor = Duration::from_millis((ticks(11)? + ticks(12)?) * 1000 / hertz);
        let status = fs::read_to_string(format!("/proc/{pid}/status")).context("the process does not exist")?;
        Ok(Self {
            processor,
            resident_bytes: kilobytes(&status, "VmRSS:"),
            anonymous_bytes: kilobytes(&status, "RssAnon:"),
            peak_bytes: kilobytes(&status, "VmHWM:"),
        })
    }
}

fn kilobytes(status: &str, key: &str) -> u64 {
    let line = status.lines().find_map(|line| line.strip_prefix(key));
    line.and_then(|rest| rest.split_whitespace().next()?.parse::<u64>().ok())
        .unwrap_or(0)
        * 1024
}

/// Whether the process has stopped (SIGSTOP takes effect some time after it was sent) or is dead.
pub fn is_stopped(pid: u32) -> bool {
    fs::read_to_string(format!("/proc/{pid}/stat")).is_ok_and(|stat| {
        stat.rsplit_once(')')
            .is_some_and(|(_, rest)| rest.trim_start().starts_with(['T', 'Z']))
    })
}
