//! One node: its configuration, its process, and its faults.

use std::fs::{self, File};
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, ExitStatus, Output, Stdio};
use std::{ffi::OsString, io::Write, time::Duration};

use anyhow::{Context, Result, bail, ensure};
use rustix::process::Signal;
use serde_json::Value;

use crate::api::{Answer, Api};
use crate::{Expect, disk::Disk, faketime::FakeClock, limits, ports, process, radclient, released, wait};

/// A node under test. Its process is killed when this is dropped.
pub struct Node {
    pub name: String,
    pub site: Option<String>,
    /// The folder with everything that belongs to this node: configuration, data, key, socket, log.
    pub home: PathBuf,
    pub radius: SocketAddr,
    pub https: SocketAddr,
    pub cluster: SocketAddr,
    /// The address that other nodes connect to, if not [`Node::cluster`]: a relay.
    pub advertise: Option<SocketAddr>,
    /// The simulated disk with its data directory, if it has one.
    pub disk: Option<Disk>,
    /// Its fake clock, if it has one.
    pub clock: Option<FakeClock>,
    /// The program that it runs, if not the one under test.
    pub program: Option<PathBuf>,
    /// Its network namespace, if not ours.
    pub namespace: Option<String>,
    /// Whether the node may continue under a new number when its files are damaged.
    pub replace_damaged: bool,
    /// Additional lines for its section `[https]`.
    pub https_lines: String,
    /// The same for `[cluster]`.
    pub cluster_lines: String,
    /// Additional sections for its configuration.
    pub sections: String,
    child: Option<Child>,
}

impl Node {
    /// Writes the configuration of a node that will listen on `ip`, and starts nothing.
    pub fn prepare(home: &Path, name: &str, ip: IpAddr, namespace: Option<String>) -> Result<Self> {
        fs::create_dir_all(home)?;
        let node = Self {
            name: name.to_owned(),
            site: None,
            home: home.to_owned(),
            radius: ports::free_for(ip),
            https: ports::free_for(ip),
            cluster: ports::free_for(ip),
            advertise: None,
            disk: None,
            clock: None,
            program: None,
            namespace,
            replace_damaged: true,
            https_lines: String::new(),
            cluster_lines: String::new(),
            sections: String::new(),
            child: None,
        };
        node.write_config()?;
        Ok(node)
    }

    /// Rewrites the configuration after a change.
    pub fn write_config(&self) -> Result<()> {
        fs::write(self.config_file(), self.config()).context("cannot write a node's configuration")
    }

    /// Writes the configuration with one text replaced by another.
    pub fn write_config_with(&self, from: &str, to: &str) -> Result<()> {
        Ok(fs::write(self.config_file(), self.config().replace(from, to))?)
    }

    /// The content of its configuration file.
    pub fn config(&self) -> String {
        let home = self.home.display();
        let (radius, https, cluster) = (self.radius, self.https, self.cluster);
        let (name, replace_damaged, sections) = (&self.name, self.replace_damaged, &self.sections);
        let site = String::from_iter(self.site.iter().map(|site| format!("site = \"{site}\"\n")));
        let (https_lines, cluster_lines) = (&self.https_lines, &self.cluster_lines);
        let dialled = self.advertise.unwrap_or(cluster);
        // A simulated disk is in memory, and so is its reserve.
        let limits = self.disk.as_ref().map_or("", |_| "\n[limits]\ndisk_reserve_mib = 8\n");
        format!(
            "[node]\nname = \"{name}\"\n{site}data_dir = \"{home}/data\"\n\n\
             [radius]\nlisten = [\"{radius}\"]\n\n[https]\nlisten = [\"{https}\"]\n{https_lines}\n\
             [cluster]\nlisten = \"{cluster}\"\nadvertise = \"{dialled}\"\nreplace_damaged = {replace_damaged}\n{cluster_lines}\n\
             [key]\nfile = \"{home}/application.key\"\n\n\
             [api]\nsocket = \"{home}/quorate.sock\"\n{limits}{sections}"
        )
    }

    pub fn config_file(&self) -> PathBuf {
        self.home.join("quorate.toml")
    }

    pub fn data_dir(&self) -> PathBuf {
        self.home.join("data")
    }

    /// The file with its application key.
    pub fn key_file(&self) -> PathBuf {
        self.home.join("application.key")
    }

    /// The certificate of its cluster's CA.
    pub fn ca_file(&self) -> PathBuf {
        self.data_dir().join("certificates/ca.pem")
    }

    pub fn disk(&self) -> Result<&Disk> {
        self.disk.as_ref().context("the node has no simulated disk")
    }

    pub fn clock(&self) -> Result<&FakeClock> {
        self.clock.as_ref().context("the node has no fake clock")
    }

    pub fn api(&self) -> Api {
        Api::at(&self.home.join("quorate.sock"))
    }

    /// `quorate ARGUMENTS` with this node's configuration, in this node's namespace.
    pub fn command(&self, arguments: &[&str]) -> Result<Command> {
        self.command_by(None, arguments)
    }

    /// The same with this clock, which only `quorate` gets, and not the programs that start it.
    pub fn command_by(&self, clock: Option<&FakeClock>, arguments: &[&str]) -> Result<Command> {
        let mut words: Vec<OsString> = Vec::new();
        if let Some(namespace) = &self.namespace {
            words.extend(["ip", "netns", "exec", namespace].map(OsString::from));
        }
        if let Some(clock) = clock {
            words.extend(clock.command_prefix().map(OsString::from));
        }
        words.push(match &self.program {
            Some(program) => program.into(),
            None => process::quorate()?.into(),
        });
        words.extend(arguments.iter().map(OsString::from));
        let mut command = Command::new(&words[0]);
        command.args(&words[1..]).env("QUORATE_CONFIG", self.config_file());
        Ok(command)
    }

    /// Runs such a command, which must succeed, and returns its standard output.
    pub fn quorate(&self, arguments: &[&str]) -> Result<String> {
        process::succeed(self.command(arguments)?)
    }

    /// Runs such a command, whatever its result.
    pub fn try_quorate(&self, arguments: &[&str]) -> Result<Output> {
        process::finish(self.command(arguments)?)
    }

    /// Runs such a command and parses the JSON it prints.
    pub fn json(&self, arguments: &[&str]) -> Result<Value> {
        let said = self.quorate(arguments)?;
        serde_json::from_str(&said).with_context(|| format!("{arguments:?} did not print JSON: {said}"))
    }

    /// Like [`Node::quorate`], with the arguments in one line. No argument can contain a space.
    pub fn cli(&self, line: &str) -> Result<String> {
        self.quorate(&Vec::from_iter(line.split_whitespace()))
    }

    /// The same with `--json`, parsed.
    pub fn cli_json(&self, line: &str) -> Result<Value> {
        self.json(&Vec::from_iter(line.split_whitespace().chain(["--json"])))
    }

    /// Checks that a command exits with this code, and prints these words.
    pub fn exits_with(&self, code: i32, arguments: &[&str], words: &str) -> Result<()> {
        let output = self.try_quorate(arguments)?;
        let (status, said) = (output.status, process::words(&output));
        ensure!(status.code() == Some(code), "{arguments:?}: {status}: {said}");
        said.must_have([words])
    }

    /// Logs in with Debian's radclient. The node must answer.
    pub fn radclient(&self, user: &str, typed: &str, state: Option<&str>) -> Result<radclient::Reply> {
        radclient::ask(self.radius, user, typed, state)?.with_context(|| format!("{} did not answer", self.name))
    }

    /// Starts the node, and waits until it is ready.
    pub fn start_and_wait(&mut self) -> Result<()> {
        self.start()?;
        self.ready()
    }

    /// Starts a node that will not become ready, and waits for its API. Its peers may hear from it earlier.
    pub fn start_and_wait_for_api(&mut self) -> Result<()> {
        self.start()?;
        wait::until_ok(&format!("the API of {}", self.name), limits::READY, || self.readiness()).map(drop)
    }

    /// Runs `quorate run`. Returns as soon as the process exists; [`Node::ready`] waits until it serves.
    pub fn start(&mut self) -> Result<()> {
        self.start_with(&[])
    }

    /// The same with these variables in its environment.
    pub fn start_with(&mut self, environment: &[(&str, &str)]) -> Result<()> {
        if self.child.is_some() {
            bail!("{} is running already", self.name);
        }
        if let Some(program) = &self.program {
            released::prevent_port_race(program, &self.data_dir())?;
        }
        let mut log = File::options().create(true).append(true).open(self.log_file())?;
        writeln!(log, "--- started by the test")?;
        let mut command = self.command_by(self.clock.as_ref(), &["run"])?;
        // A test that creates this folder makes the node an appliance.
        command.env("QUORATE_UPGRADES", self.home.join("upgrades"));
        command.envs(environment.iter().copied());
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        self.child = Some(command.spawn().context("cannot start quorate run")?);
        Ok(())
    }

    /// Waits until the node reports that it can judge logins; a witness, that nothing else keeps it from that.
    pub fn ready(&self) -> Result<()> {
        self.ready_within(limits::READY)
    }

    /// The same with another time limit. Fails at once if the process has ended.
    pub fn ready_within(&self, limit: Duration) -> Result<()> {
        let end = wait::until_ok(&format!("{} to be ready", self.name), limit, || {
            if let Some(end) = self.child.as_ref().and_then(process::end_of) {
                return Ok(Some(end));
            }
            let answer = self.readiness()?;
            let is_fine = |check: &Value| check["ok"] == true || check["name"] == "witness";
            let checks = answer.body["checks"].as_array().filter(|_| self.is_witness());
            let is_ready = answer.status == 200 || checks.is_some_and(|checks| checks.iter().all(is_fine));
            ensure!(is_ready, "/readyz returned {answer}");
            Ok(None)
        })?;
        match end {
            Some(end) => bail!(
                "{} ended with {end} before it was ready:\n{}",
                self.name,
                self.log_tail()
            ),
            None => Ok(()),
        }
    }

    /// The response to `/readyz`, with the result of each check.
    pub fn readiness(&self) -> Result<Answer> {
        self.api().ask("GET", "/readyz?verbose", None)
    }

    /// All metrics, in the text format of Prometheus.
    pub fn metrics(&self) -> Result<String> {
        let body = self.api().ask("GET", "/metrics", None)?.body;
        Ok(body.as_str().context("the metrics are not text")?.to_owned())
    }

    /// The cluster as this node sees it.
    pub fn status(&self) -> Result<Value> {
        self.api().get("/api/v1/cluster")
    }

    /// The current sum of a metric over all its labels.
    pub fn metric(&self, name: &str) -> Result<f64> {
        let text = self.metrics()?;
        let of_this_name = |line: &&str| line.strip_prefix(name).is_some_and(|rest| rest.starts_with(['{', ' ']));
        let samples = text.lines().filter(of_this_name);
        let values = samples.filter_map(|line| line.rsplit(' ').next()?.parse::<f64>().ok());
        Ok(values.sum())
    }

    /// The node's ID, assigned when it was created or joined.
    pub fn id(&self) -> Result<u64> {
        self.status()?["node"].as_u64().context("the status has no node ID")
    }

    pub fn applied(&self) -> Result<u64> {
        self.status()?["applied_index"]
            .as_u64()
            .context("the status has no applied_index")
    }

    pub fn is_witness(&self) -> bool {
        self.data_dir().join("certificates/witness").exists()
    }

    pub fn is_running(&self) -> bool {
        self.child.is_some()
    }

    /// Whether its process has exited by itself. If so, it can be started again.
    pub fn has_ended(&mut self) -> Result<bool> {
        let Some(child) = &mut self.child else { return Ok(false) };
        let ended = child.try_wait()?.is_some();
        if ended {
            FakeClock::tidy(child.id());
            self.child = None;
        }
        Ok(ended)
    }

    pub fn pid(&self) -> Result<u32> {
        self.child.as_ref().map(Child::id).context("the node is not running")
    }

    /// Kills the process (kill -9) and waits for its end, after which its ports and files are free.
    pub fn kill(&mut self) -> Result<()> {
        let mut child = self.child.take().context("the node is not running")?;
        child.kill()?;
        if let Some(disk) = &self.disk {
            // A process that waits for its disk cannot even be killed.
            disk.abandon();
        }
        child.wait()?;
        FakeClock::tidy(child.id());
        Ok(())
    }

    /// Sends SIGTERM and waits for a clean exit.
    pub fn stop(&mut self) -> Result<()> {
        self.stop_within(limits::STOP)
    }

    /// The same with another time limit.
    pub fn stop_within(&mut self, limit: Duration) -> Result<()> {
        process::signal(self.pid()?, Signal::TERM)?;
        let status = self.exit_within(limit)?;
        ensure!(status.success(), "quorate run exited with {status} after SIGTERM");
        Ok(())
    }

    /// Waits for a process that exits by itself.
    pub fn ended(&mut self) -> Result<()> {
        self.exit_status().map(drop)
    }

    /// The same, and returns how it has ended.
    pub fn exit_status(&mut self) -> Result<ExitStatus> {
        self.exit_within(limits::STOP)
    }

    /// Kills the process if it does not exit in time.
    fn exit_within(&mut self, limit: Duration) -> Result<ExitStatus> {
        let mut child = self.child.take().context("the node is not running")?;
        let ended = wait::until("quorate run to exit", limit, || child.try_wait().ok().flatten());
        if ended.is_err() {
            child.kill()?;
            child.wait()?;
        }
        FakeClock::tidy(child.id());
        ended
    }

    /// Sends SIGSTOP, and returns once the process is stopped.
    pub fn pause(&self) -> Result<()> {
        let pid = self.pid()?;
        process::signal(pid, Signal::STOP)?;
        wait::until("SIGSTOP to take effect", limits::STOP, || {
            process::is_stopped(pid).then_some(())
        })
    }

    /// Sends SIGCONT.
    pub fn resume(&self) -> Result<()> {
        process::signal(self.pid()?, Signal::CONT)
    }

    pub fn log_file(&self) -> PathBuf {
        self.home.join("quorate.log")
    }

    /// Whether its log contains `words`.
    pub fn has_logged(&self, words: &str) -> bool {
        fs::read_to_string(self.log_file()).is_ok_and(|log| log.contains(words))
    }

    /// Waits until it does.
    pub fn wait_for_log(&self, words: &str) -> Result<()> {
        let what = format!("{} to log {words:?}", self.name);
        wait::until_true(&what, limits::READY, || Ok(self.has_logged(words)))
    }

    /// The end of its log, for a test that failed.
    pub fn log_tail(&self) -> String {
        let log = fs::read_to_string(self.log_file()).unwrap_or_default();
        // Without the readiness checks of the tests themselves.
        let lines: Vec<&str> = log.lines().filter(|line| !line.contains("/readyz")).collect();
        lines[lines.len().saturating_sub(25)..].join("\n")
    }
}

impl Drop for Node {
    fn drop(&mut self) {
        if self.is_running() {
            let _ = self.kill();
        }
    }
}
