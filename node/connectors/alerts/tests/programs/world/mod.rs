//! Real receivers in separate processes, each with its own folder and free ports. They are ended with the test,
//! whatever its result.

use std::fs;
use std::net::{Ipv4Addr, TcpListener, TcpStream, UdpSocket};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::Arc;
use std::time::{Duration, Instant};

use anyhow::{Context as _, Result, bail, ensure};
use quorate_alerts::Dice;
use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, IsCa, KeyPair};
use rustix::process::{Pid, Signal, kill_process};
use serde_json::Value;
use tempfile::TempDir;

/// Turns a hang into a failure; every wait ends as soon as its condition is met.
pub const LIMIT: Duration = Duration::from_secs(60);

const POLL: Duration = Duration::from_millis(10);

/// Waits for a condition. The error says what was waited for.
pub async fn until<T>(what: impl std::fmt::Display, mut probe: impl FnMut() -> Option<T>) -> Result<T> {
    let deadline = Instant::now() + LIMIT;
    loop {
        if let Some(found) = probe() {
            return Ok(found);
        }
        ensure!(
            Instant::now() < deadline,
            "timed out after {LIMIT:?} waiting for {what}"
        );
        tokio::time::sleep(POLL).await;
    }
}

/// Like [`until`], for a condition without a value.
pub async fn until_true(what: &str, condition: impl Fn() -> bool) -> Result<()> {
    until(what, || condition().then_some(())).await
}

async fn until_listening(what: &str, port: u16) -> Result<()> {
    until_true(what, || TcpStream::connect((Ipv4Addr::LOCALHOST, port)).is_ok()).await
}

/// The complete lines of a file that another process is writing.
fn complete_lines(file: &Path) -> Vec<String> {
    let text = fs::read_to_string(file).unwrap_or_default();
    let complete = text.rfind('\n').map_or("", |end| &text[..end]);
    complete.lines().map(str::to_owned).collect()
}

/// A constant value, because tests want no jitter.
pub fn dice() -> Dice {
    Arc::new(|| u32::MAX / 2)
}

/// A port that is currently free for both TCP and UDP.
pub fn free_port() -> u16 {
    loop {
        let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).expect("a free port");
        let port = listener.local_addr().expect("bound").port();
        if UdpSocket::bind((Ipv4Addr::LOCALHOST, port)).is_ok() {
            return port;
        }
    }
}

/// A process that is ended when this value is dropped.
pub struct Process(Child);

impl Process {
    pub fn start(command: &mut Command, log: &Path) -> Result<Self> {
        let log = fs::File::options().create(true).append(true).open(log)?;
        command.stdin(Stdio::null()).stdout(log.try_clone()?).stderr(log);
        let child = command.spawn();
        let failed = || format!("cannot run {command:?} (ops/test installs what is missing)");
        Ok(Process(child.with_context(failed)?))
    }

    /// Sends the signal and waits until the process has ended.
    pub fn end(mut self, signal: Signal) -> Result<()> {
        kill_process(Pid::from_child(&self.0), signal)?;
        self.0.wait()?;
        Ok(())
    }
}

impl Drop for Process {
    fn drop(&mut self) {
        let _ = self.0.kill();
        let _ = self.0.wait();
    }
}

/// A CA that issues certificates as PEM files.
pub struct Ca {
    issuer: CertifiedIssuer<'static, KeyPair>,
    folder: PathBuf,
}

impl Ca {
    pub fn new(folder: &Path, name: &str) -> Result<Self> {
        let mut params = CertificateParams::new(Vec::new())?;
        params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        params.distinguished_name.push(rcgen::DnType::CommonName, name);
        params.key_usages = vec![
            rcgen::KeyUsagePurpose::KeyCertSign,
            rcgen::KeyUsagePurpose::DigitalSignature,
        ];
        let issuer = CertifiedIssuer::self_signed(params, KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?)?;
        let folder = folder.join(name);
        fs::create_dir_all(&folder)?;
        fs::write(folder.join("ca.pem"), issuer.pem())?;
        Ok(Ca { issuer, folder })
    }

    pub fn file(&self) -> PathBuf {
        self.folder.join("ca.pem")
    }

    /// Issues a certificate for `name`; returns the files with certificate and key.
    pub fn issue(&self, name: &str) -> Result<(PathBuf, PathBuf)> {
        let mut params = CertificateParams::new(vec![name.to_owned()])?;
        params.distinguished_name.push(rcgen::DnType::CommonName, name);
        params.key_usages = vec![rcgen::KeyUsagePurpose::DigitalSignature];
        params.extended_key_usages = vec![
            rcgen::ExtendedKeyUsagePurpose::ServerAuth,
            rcgen::ExtendedKeyUsagePurpose::ClientAuth,
        ];
        let key = KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?;
        let certificate = params.signed_by(&key, &self.issuer)?;
        let [chain_file, key_file] = ["pem", "key"].map(|ending| self.folder.join(format!("{name}.{ending}")));
        fs::write(&chain_file, certificate.pem())?;
        fs::write(&key_file, key.serialize_pem())?;
        Ok((chain_file, key_file))
    }
}

/// The inputs of a test's rsyslog.
pub enum Inputs {
    /// UDP and TCP on the same port.
    Plain,
    /// TLS with a certificate for `localhost` from this CA; `clients` says whether clients need one from it, too.
    Tls { ca: Box<Ca>, clients: bool },
}

/// Debian's rsyslog with its own configuration.
pub struct Rsyslog {
    pub port: u16,
    pub folder: TempDir,
    pub inputs: Inputs,
    process: Option<Process>,
}

impl Rsyslog {
    /// Writes a configuration for a free port; does not start rsyslog.
    pub fn prepare(inputs: impl FnOnce(&Path) -> Result<Inputs>) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("rsyslog-").tempdir()?;
        let rsyslog = Rsyslog {
            port: free_port(),
            inputs: inputs(folder.path())?,
            folder,
            process: None,
        };
        fs::write(rsyslog.folder.path().join("rsyslog.conf"), rsyslog.configuration()?)?;
        Ok(rsyslog)
    }

    pub async fn started(inputs: impl FnOnce(&Path) -> Result<Inputs>) -> Result<Self> {
        let mut rsyslog = Self::prepare(inputs)?;
        rsyslog.start().await?;
        Ok(rsyslog)
    }

    pub fn address(&self) -> String {
        format!("localhost:{}", self.port)
    }

    /// Starts rsyslog and waits until it listens.
    pub async fn start(&mut self) -> Result<()> {
        let folder = self.folder.path();
        let mut command = Command::new("/usr/sbin/rsyslogd");
        command.args(["-n", "-f"]).arg(folder.join("rsyslog.conf"));
        command.arg("-i").arg(folder.join("pid"));
        self.process = Some(Process::start(&mut command, &folder.join("log"))?);
        let listens = until_listening("rsyslog to listen", self.port);
        listens.await.with_context(|| self.log())
    }

    /// Ends rsyslog: with SIGTERM like an operator, or with SIGKILL like a crash.
    pub fn end(&mut self, signal: Signal) -> Result<()> {
        self.process.take().context("rsyslog is not running")?.end(signal)
    }

    pub fn log(&self) -> String {
        fs::read_to_string(self.folder.path().join("log")).unwrap_or_default()
    }

    /// All messages received so far, as parsed by rsyslog.
    pub fn arrived(&self) -> Vec<Arrived> {
        let lines = complete_lines(&self.folder.path().join("out"));
        lines.iter().map(|line| Arrived::read(line)).collect()
    }

    fn configuration(&self) -> Result<String> {
        let folder = self.folder.path().display();
        let port = self.port;
        let (global, input) = match &self.inputs {
            Inputs::Plain => (
                String::new(),
                format!(
                    "module(load=\"imudp\")\nmodule(load=\"imtcp\")\n\
                     input(type=\"imudp\" address=\"127.0.0.1\" port=\"{port}\")\n"
                ),
            ),
            Inputs::Tls { ca, clients } => {
                let (chain, key) = ca.issue("localhost")?;
                let mode = if *clients { "x509/certvalid" } else { "anon" };
                (
                    format!(
                        "global(defaultNetstreamDriverCAFile=\"{}\" defaultNetstreamDriverCertFile=\"{}\" \
                         defaultNetstreamDriverKeyFile=\"{}\")\n",
                        ca.file().display(),
                        chain.display(),
                        key.display()
                    ),
                    format!(
                        "module(load=\"imtcp\" StreamDriver.Name=\"gtls\" StreamDriver.Mode=\"1\" \
                         StreamDriver.AuthMode=\"{mode}\")\n"
                    ),
                )
            }
        };
        let mut fields = String::new();
        for (out, name) in FIELDS {
            let date = if out == "time" { " dateFormat=\"rfc3339\"" } else { "" };
            fields += &format!("  property(outname=\"{out}\" name=\"{name}\" format=\"jsonf\"{date})\n");
        }
        Ok(format!(
            "global(workDirectory=\"{folder}\" parser.escapeControlCharactersOnReceive=\"off\")\n\
             {global}{input}\
             input(type=\"imtcp\" address=\"127.0.0.1\" port=\"{port}\")\n\
             module(load=\"mmpstrucdata\")\naction(type=\"mmpstrucdata\")\n\
             template(name=\"fields\" type=\"list\" option.jsonf=\"on\") {{\n{fields}}}\n\
             if $inputname == \"imtcp\" or $inputname == \"imudp\" then\n  \
             action(type=\"omfile\" file=\"{folder}/out\" template=\"fields\" asyncWriting=\"off\" \
             flushOnTXEnd=\"on\")\n"
        ))
    }
}

/// Our name and rsyslog's name of each property.
const FIELDS: [(&str, &str); 10] = [
    ("pri", "pri"),
    ("version", "protocol-version"),
    ("time", "timereported"),
    ("host", "hostname"),
    ("app", "app-name"),
    ("process", "procid"),
    ("id", "msgid"),
    ("input", "inputname"),
    ("data", "$!rfc5424-sd"),
    ("text", "msg"),
];

/// One message as parsed by rsyslog.
#[derive(Debug, Clone)]
pub struct Arrived(pub Value);

impl Arrived {
    /// If the server was killed while writing, a partial message is followed by the next one on the same line.
    fn read(line: &str) -> Self {
        let line = line.rfind("{\"pri\":").map_or(line, |begun| &line[begun..]);
        Arrived(serde_json::from_str(line).unwrap_or_else(|error| panic!("{error}: {line}")))
    }

    pub fn field(&self, name: &str) -> &str {
        self.0[name].as_str().unwrap_or_default()
    }

    /// A value from the structured data.
    pub fn fact(&self, name: &str) -> Option<String> {
        let data: Value = serde_json::from_str(self.field("data")).ok()?;
        Some(data["quorate@32473"][name].as_str()?.to_owned())
    }

    pub fn seq(&self) -> Option<u64> {
        self.fact("seq")?.parse().ok()
    }
}

/// A webhook receiver: `receiver.py` in a Python process.
pub struct Receiver {
    pub port: u16,
    pub folder: TempDir,
    tls: Option<(PathBuf, PathBuf)>,
    process: Option<Process>,
}

impl Receiver {
    pub fn prepare(secret: &str) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("webhook-").tempdir()?;
        fs::write(folder.path().join("secret"), format!("{secret}\n"))?;
        let receiver = Receiver {
            port: free_port(),
            folder,
            tls: None,
            process: None,
        };
        receiver.behave("fine")?;
        Ok(receiver)
    }

    pub fn with_certificate(mut self, certificate: (PathBuf, PathBuf)) -> Self {
        self.tls = Some(certificate);
        self
    }

    pub async fn start(&mut self) -> Result<()> {
        let script = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/receiver.py");
        let folder = self.folder.path();
        let mut command = Command::new("/usr/bin/python3");
        command.arg(script).arg(self.port.to_string()).arg(folder);
        if let Some((chain, key)) = &self.tls {
            command.arg(chain).arg(key);
        }
        self.process = Some(Process::start(&mut command, &folder.join("log"))?);
        until_listening("the receiver to listen", self.port).await
    }

    pub fn end(&mut self) -> Result<()> {
        let process = self.process.take().context("the receiver is not running")?;
        process.end(Signal::KILL)
    }

    /// Sets the behaviour from the next request on: `fine`, `slow`, or a status.
    pub fn behave(&self, how: &str) -> Result<()> {
        let (next, file) = (self.folder.path().join("next"), self.folder.path().join("behaviour"));
        fs::write(&next, how)?;
        Ok(fs::rename(next, file)?)
    }

    /// The requests received, oldest first, each with the result of its signature check.
    pub fn received(&self) -> Result<Vec<Value>> {
        let lines = complete_lines(&self.folder.path().join("received"));
        let parsed = lines.iter().map(|line| serde_json::from_str(line));
        let received: Vec<Value> = parsed.collect::<Result<_, _>>()?;
        if let Some(bad) = received.iter().find(|request| request["genuine"] != true) {
            bail!("the receiver rejected the signature of {bad}");
        }
        Ok(received)
    }
}
