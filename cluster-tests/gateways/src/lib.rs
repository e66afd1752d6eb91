//! Starts real mail servers, message centres (SMPP), HTTP gateways, token servers and proxies, each in a separate
//! process, on free ports of 127.0.0.1.
//!
//! They are stopped when dropped. If the test dies first, they exit because their standard input is closed. Needs
//! Debian's `python3`, `python3-aiosmtpd` and `libnet-smpp-perl`. Nothing here depends on Quorate.

#![forbid(unsafe_code)]
#![allow(clippy::expect_used, reason = "a panic is a failing test")]

use std::{
    fs,
    io::{BufRead, BufReader},
    net::{Ipv4Addr, SocketAddrV4},
    path::PathBuf,
    process::{Child, Command, Stdio},
    sync::mpsc,
    thread,
    time::{Duration, Instant},
};

use serde_json::Value;
use tempfile::TempDir;

/// How long a server may take to listen. Python starts in a tenth of a second, but much later on a busy machine.
const START: Duration = Duration::from_secs(60);

/// How long an expected event may take.
const SOON: Duration = Duration::from_secs(20);

/// Debian's own interpreter, which finds `python3-aiosmtpd`.
const PYTHON: &[&str] = &["/usr/bin/python3", "-B", "-W", "ignore"];

/// Debian's own interpreter, which finds `libnet-smpp-perl`.
const PERL: &[&str] = &["/usr/bin/perl"];

/// A server's process, its record, and its ports.
pub struct Server {
    child: Child,
    ports: Value,
    record: PathBuf,
    _folder: TempDir,
}

impl Server {
    fn start(interpreter: &[&str], script: &str, options: &[&str], certificates: Option<&Certificates>) -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let record = folder.path().join("record.jsonl");
        let file = folder.path().join("server");
        fs::write(&file, script).expect("a file");
        let mut command = Command::new(interpreter[0]);
        command.args(&interpreter[1..]).arg(file);
        command.arg("--record").arg(&record).args(options);
        if let Some(Certificates { folder, .. }) = certificates {
            command.arg("--certificate").arg(folder.path().join("server.pem"));
            command.arg("--key").arg(folder.path().join("server.key"));
        }
        let child = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn();
        let mut child = child.expect("the interpreter starts");
        let stdout = child.stdout.take().expect("a pipe");
        let (say, hear) = mpsc::channel();
        thread::spawn(move || {
            let mut line = String::new();
            let _ = BufReader::new(stdout).read_line(&mut line);
            let _ = say.send(line);
        });
        let line = hear.recv_timeout(START).unwrap_or_default();
        let ports = serde_json::from_str(&line);
        if ports.is_err() {
            let _ = child.kill();
        }
        Self {
            child,
            ports: ports.expect("the server prints its ports"),
            record,
            _folder: folder,
        }
    }

    /// The port with this name.
    pub fn port(&self, name: &str) -> u16 {
        let port = self.ports[name].as_u64().expect("the server has such a port");
        u16::try_from(port).expect("a port")
    }

    /// Everything recorded so far.
    pub fn recorded(&self) -> Vec<Value> {
        let text = fs::read_to_string(&self.record).unwrap_or_default();
        // The last line may still be incomplete.
        let lines = text.split_inclusive('\n').filter(|line| line.ends_with('\n'));
        lines
            .map(|line| serde_json::from_str(line).expect("a line of JSON"))
            .collect()
    }

    /// Waits until `count` entries are recorded.
    pub fn wait_for(&self, count: usize) -> Vec<Value> {
        let deadline = Instant::now() + SOON;
        loop {
            let recorded = self.recorded();
            if recorded.len() >= count {
                return recorded;
            }
            assert!(Instant::now() < deadline, "no {count} entries in time: {recorded:?}");
            thread::sleep(Duration::from_millis(5));
        }
    }

    /// Stops it at once; later connections are refused.
    pub fn stop(&mut self) {
        let _ = self.child.kill();
        let _ = self.child.wait();
    }
}

impl Drop for Server {
    fn drop(&mut self) {
        self.stop();
    }
}

/// A mail server; `options` are those of `servers/smtp.py`.
pub fn mail_server(options: &[&str], certificates: Option<&Certificates>) -> Server {
    let script = include_str!("../servers/smtp.py");
    Server::start(PYTHON, script, options, certificates)
}

/// A push service that checks VAPID: `servers/push.py`.
pub fn push_server(certificates: &Certificates) -> Server {
    let script = include_str!("../servers/push.py");
    Server::start(PYTHON, script, &[], Some(certificates))
}

/// An HTTP gateway with its token server and proxy; `options` are those of `servers/gateway.py`.
pub fn http_server(options: &[&str], certificates: Option<&Certificates>) -> Server {
    let script = include_str!("../servers/gateway.py");
    Server::start(PYTHON, script, options, certificates)
}

/// A message centre that speaks SMPP; `options` are those of `servers/smpp.pl`.
pub fn smpp_server(options: &[&str]) -> Server {
    let script = include_str!("../servers/smpp.pl");
    Server::start(PERL, script, options, None)
}

/// A stand-in for reCAPTCHA, without TLS.
pub fn recaptcha_server() -> Server {
    Server::start(PYTHON, include_str!("../servers/recaptcha.py"), &[], None)
}

/// Variants of an ACME server's directory, which is given as JSON, without TLS: `servers/acme.py`.
pub fn acme_directories(directory: &str) -> Server {
    let script = include_str!("../servers/acme.py");
    Server::start(PYTHON, script, &["--directory", directory], None)
}

/// Refuses requests with unsigned headers as AWS does, and passes the others on to the S3 server at `port`.
pub fn aws_rules_in_front_of(port: u16) -> Server {
    let script = include_str!("../servers/s3.py");
    Server::start(PYTHON, script, &["--to", &port.to_string()], None)
}

/// Adds TLS, on the port `tls`, to the server at `port`.
pub fn tls_in_front_of(port: u16, certificates: &Certificates) -> Server {
    let script = include_str!("../servers/tls.py");
    Server::start(PYTHON, script, &["--to", &port.to_string()], Some(certificates))
}

/// A port that refuses connections: it is bound, so that nobody else gets it, and never listens.
pub struct ClosedPort {
    _socket: rustix::fd::OwnedFd,
    number: u16,
}

impl ClosedPort {
    /// Reserves a port.
    pub fn new() -> Self {
        use rustix::net::{AddressFamily, SocketType, bind, getsockname, socket};
        let bound = socket(AddressFamily::INET, SocketType::STREAM, None).expect("a socket");
        bind(&bound, &SocketAddrV4::new(Ipv4Addr::LOCALHOST, 0)).expect("a free port");
        let address = getsockname(&bound).expect("an address");
        let address = SocketAddrV4::try_from(address).expect("an IPv4 address");
        Self {
            _socket: bound,
            number: address.port(),
        }
    }

    /// Its number.
    pub fn number(&self) -> u16 {
        self.number
    }
}

impl Default for ClosedPort {
    fn default() -> Self {
        Self::new()
    }
}

/// A certificate authority, and a server certificate signed by it.
pub struct Certificates {
    folder: TempDir,
    /// The authority's certificate.
    pub ca_pem: String,
}

impl Default for Certificates {
    fn default() -> Self {
        Self::new()
    }
}

impl Certificates {
    /// A certificate for `localhost` and `127.0.0.1`.
    pub fn new() -> Self {
        Self::for_names(&["localhost", "127.0.0.1"])
    }

    /// A certificate for these names and addresses.
    pub fn for_names(names: &[&str]) -> Self {
        let folder = TempDir::new().expect("a temporary folder");
        let ca_key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
        let mut ca = rcgen::CertificateParams::new(Vec::new()).expect("parameters");
        ca.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
        ca.distinguished_name.push(rcgen::DnType::CommonName, "Delivery tests");
        let ca_certificate = ca.self_signed(&ca_key).expect("a certificate");
        let issuer = rcgen::Issuer::new(ca, ca_key);
        let key = rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256).expect("a key");
        let names: Vec<String> = names.iter().map(|name| (*name).to_owned()).collect();
        let params = rcgen::CertificateParams::new(names).expect("parameters");
        let certificate = params.signed_by(&key, &issuer).expect("a certificate");
        fs::write(folder.path().join("server.pem"), certificate.pem()).expect("a file");
        fs::write(folder.path().join("server.key"), key.serialize_pem()).expect("a file");
        fs::write(folder.path().join("ca.pem"), ca_certificate.pem()).expect("a file");
        let ca_pem = ca_certificate.pem();
        Self { folder, ca_pem }
    }

    /// The file with the authority's certificate.
    pub fn ca_file(&self) -> PathBuf {
        self.folder.path().join("ca.pem")
    }
}
