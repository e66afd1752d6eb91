//! Debian's rsyslog, listening on one port for UDP and TCP, and the messages as it parsed them.
//!
//! It parses RFC 5424 itself, including structured data, and writes one line of JSON for each message, so a malformed
//! message shows in its fields. Control characters would appear unchanged.

use std::net::{SocketAddr, TcpStream};
use std::{fs, path::Path, process::Command};

use anyhow::{Context, Result};
use serde_json::Value;
use tempfile::TempDir;

use crate::{limits, ports, process::Background, wait};

/// An rsyslog for one test. Its process is killed when this is dropped.
pub struct Rsyslog {
    pub address: SocketAddr,
    process: Option<Background>,
    folder: TempDir,
}

/// Our name of each property, and rsyslog's.
const FIELDS: [(&str, &str); 5] = [
    ("pri", "pri"),
    ("host", "hostname"),
    ("id", "msgid"),
    ("data", "$!rfc5424-sd"),
    ("text", "msg"),
];

impl Rsyslog {
    /// Starts one on a free port and waits until it listens.
    pub fn started() -> Result<Self> {
        Self::configured(&[], Self::configuration)
    }

    /// Starts one with a special configuration, generated for its folder and port, and with additional files in that
    /// folder.
    pub fn configured(files: &[(&str, &str)], configuration: impl FnOnce(&Path, u16) -> String) -> Result<Self> {
        let folder = tempfile::Builder::new().prefix("quorate-rsyslog-").tempdir()?;
        for (name, text) in files {
            fs::write(folder.path().join(name), text)?;
        }
        let address = ports::free();
        let text = configuration(folder.path(), address.port());
        fs::write(folder.path().join("rsyslog.conf"), text)?;
        let mut rsyslog = Self {
            address,
            folder,
            process: None,
        };
        rsyslog.start()?;
        Ok(rsyslog)
    }

    /// The folder with its files.
    pub fn folder(&self) -> &Path {
        self.folder.path()
    }

    pub fn start(&mut self) -> Result<()> {
        let folder = self.folder.path();
        let mut command = Command::new("/usr/sbin/rsyslogd");
        command.args(["-n", "-f"]).arg(folder.join("rsyslog.conf"));
        command.arg("-i").arg(folder.join("pid"));
        self.process = Some(Background::logging_to(&folder.join("log"), &mut command)?);
        wait::until_ok("rsyslog to listen", limits::READY, || {
            Ok(TcpStream::connect(self.address).map(drop)?)
        })
    }

    /// Sends SIGTERM, as an operator would, and waits until it has exited.
    pub fn stop(&mut self) -> Result<()> {
        let process = self.process.take().context("rsyslog is not running")?;
        process.stop(limits::COMMAND).map(drop)
    }

    /// All messages received so far, oldest first; `data` is an object.
    pub fn arrived(&self) -> Result<Vec<Value>> {
        let text = fs::read_to_string(self.folder.path().join("out")).unwrap_or_default();
        let whole = text.rfind('\n').map_or("", |end| &text[..end]);
        let read = |line: &str| -> Result<Value> {
            let mut message: Value = serde_json::from_str(line).with_context(|| format!("not JSON: {line}"))?;
            let data = message["data"].as_str().unwrap_or_default();
            let data: Value = serde_json::from_str(data).with_context(|| format!("no structured data: {line}"))?;
            message["data"] = data["quorate@32473"].clone();
            Ok(message)
        };
        whole.lines().map(read).collect()
    }

    fn configuration(folder: &Path, port: u16) -> String {
        let folder = folder.display();
        let property =
            |(out, name): (&str, &str)| format!("  property(outname=\"{out}\" name=\"{name}\" format=\"jsonf\")\n");
        let fields: String = FIELDS.into_iter().map(property).collect();
        format!(
            "global(workDirectory=\"{folder}\" parser.escapeControlCharactersOnReceive=\"off\")\n\
             module(load=\"imudp\")\nmodule(load=\"imtcp\")\nmodule(load=\"mmpstrucdata\")\n\
             input(type=\"imudp\" address=\"127.0.0.1\" port=\"{port}\")\n\
             input(type=\"imtcp\" address=\"127.0.0.1\" port=\"{port}\")\n\
             action(type=\"mmpstrucdata\")\n\
             template(name=\"fields\" type=\"list\" option.jsonf=\"on\") {{\n{fields}}}\n\
             if $inputname == \"imtcp\" or $inputname == \"imudp\" then\n  \
             action(type=\"omfile\" file=\"{folder}/out\" template=\"fields\" asyncWriting=\"off\" \
             flushOnTXEnd=\"on\")\n"
        )
    }
}
