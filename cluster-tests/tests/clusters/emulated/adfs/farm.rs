//! Stand-ins for the servers of an AD FS farm, set up by the adapter's own scripts.

use std::net::{Ipv4Addr, SocketAddr, TcpStream};
use std::{fs, path::PathBuf, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request, encode};
use cluster_tests::process::{self, Background};
use cluster_tests::{Cluster, limits, ports, repository, wait};
use quorate_directories::{Authority, Certified};
use serde_json::Value;

pub struct Farm {
    folder: PathBuf,
    ca_file: PathBuf,
}

impl Farm {
    /// Builds the adapter, and runs the tests of its scripts, which enrol the farm.
    pub fn enrol(cluster: &Cluster, token: &str) -> Result<Self> {
        let farm = Self {
            folder: cluster.folder().join("adfs"),
            ca_file: cluster.nodes[0].ca_file(),
        };
        fs::create_dir(&farm.folder)?;
        let mut build = farm.command("bash");
        build
            .arg(repository("node/clients/adfs/build"))
            .args(["package", "host"]);
        process::succeed(build)?;

        let (other, namesake) = (Authority::new("Other CA")?, Authority::new("Other CA")?);
        fs::write(farm.folder.join("other-ca.pem"), &other.pem)?;
        let impostors = [
            farm.tls_server(&other.certify_expired(&["127.0.0.1"])?, &other)?,
            farm.tls_server(&other.certify(&["other.example.org"])?, &other)?,
            farm.tls_server(&namesake.certify(&["127.0.0.1"])?, &namesake)?,
        ];
        let servers = Vec::from_iter(cluster.nodes.iter().map(|node| format!("https://{}", node.https)));
        let mut scripts = farm.command("pwsh -NoProfile -NonInteractive -File");
        scripts
            .env("POWERSHELL_TELEMETRY_OPTOUT", "1")
            .arg(repository("node/clients/adfs/tests/Scripts.ps1"));
        scripts
            .args(["./package", &servers.join(","), token])
            .arg(&farm.ca_file);
        scripts.args(impostors.iter().map(|server| format!("https://{}", server.address)));
        process::succeed(scripts)?;
        Ok(farm)
    }

    /// Adds the cluster's CA to the certificate store of the servers that start from now on.
    pub fn trust_cluster(&self) -> Result<()> {
        let mut import = self.command("cert-sync --user");
        import.arg(&self.ca_file);
        process::succeed(import).map(drop)
    }

    /// What the adapter reports about a request without a credential if it is slow to verify this node's certificate.
    pub fn request_with_slow_verification(&self, node: SocketAddr) -> Result<Page> {
        process::succeed(self.command(&format!("mono host/SlowVerification.exe https://{node}"))).map(Page)
    }

    pub fn server(&self) -> Result<Server> {
        self.server_with(&self.settings()?.to_string())
    }

    /// A server with settings as release 0.3 saved them, which do not say which kind each proxy is.
    pub fn server_without_proxy_kinds(&self) -> Result<Server> {
        let mut settings = self.settings()?;
        settings
            .as_object_mut()
            .context("no settings")?
            .remove("web_application_proxies");
        self.server_with(&settings.to_string())
    }

    fn settings(&self) -> Result<Value> {
        let mut settings: Value = serde_json::from_str(&self.registered("Settings")?)?;
        // Mono's X509Chain cannot verify ECDSA, so only the tests of the scripts use a CA file.
        settings["ca_certificates"].take();
        Ok(settings)
    }

    pub fn server_with(&self, settings: &str) -> Result<Server> {
        fs::write(self.folder.join("settings.json"), settings)?;
        let (address, mut host) = (ports::free(), self.command("mono host/Host.exe"));
        host.args([
            &format!("http://{address}/"),
            &self.registered("TypeName")?,
            "settings.json",
        ]);
        Server::ready(address, Background::start(&mut host)?)
    }

    fn tls_server(&self, leaf: &Certified, issuer: &Authority) -> Result<Server> {
        fs::write(
            self.folder.join("tls.pem"),
            format!("{}{}", leaf.certificate_pem, leaf.key_pem),
        )?;
        fs::write(self.folder.join("chain.pem"), &issuer.pem)?;
        let address = ports::free();
        let line = format!("openssl s_server -www -cert tls.pem -cert_chain chain.pem -accept {address}");
        let log = self.folder.join("openssl.log");
        Server::ready(address, Background::logging_to(&log, &mut self.command(&line))?)
    }

    fn registered(&self, field: &str) -> Result<String> {
        let provider: Value = serde_json::from_slice(&fs::read(self.folder.join("registered.json"))?)?;
        Ok(provider[field].as_str().context("not registered")?.to_owned())
    }

    fn command(&self, line: &str) -> Command {
        let mut command = Command::new("env");
        command
            .args(line.split(' '))
            .current_dir(&self.folder)
            .env("XDG_CONFIG_HOME", &self.folder);
        command
    }
}

pub struct Server {
    address: SocketAddr,
    _process: Background,
}

impl Server {
    fn ready(address: SocketAddr, _process: Background) -> Result<Self> {
        wait::until("a server", limits::READY, || TcpStream::connect(address).ok())?;
        Ok(Self { address, _process })
    }

    /// The first page after this user's password.
    pub fn start(&self, user: &str) -> Result<Page> {
        self.send(&Request::get(&format!("/?user={user}")))
    }

    /// Posts the page's context with these URL-encoded fields.
    pub fn post(&self, page: &Page, fields: &str) -> Result<Page> {
        let context = encode(&[("Context", page.between("name='Context' value=\"", "\"")?)]);
        self.send(&Request::post("/").form(&format!("{context}&AuthMethod=Quorate{fields}")))
    }

    pub fn enter(&self, page: &Page, code: &str) -> Result<Page> {
        self.post(page, &format!("&QuorateCode={code}"))
    }

    pub fn send(&self, request: &Request) -> Result<Page> {
        self.send_from(Ipv4Addr::LOCALHOST, request)
    }

    pub fn send_from(&self, source: Ipv4Addr, request: &Request) -> Result<Page> {
        Client::plain(self.address)
            .with_source(source)
            .send(request)?
            .text()
            .map(Page)
    }
}

pub struct Page(String);

impl Page {
    pub fn has(self, text: &str) -> Result<Self> {
        ensure!(self.0.contains(text), "no {text:?} in {}", self.0);
        Ok(self)
    }

    pub fn lacks(self, text: &str) -> Result<Self> {
        ensure!(!self.0.contains(text), "{text:?} in {}", self.0);
        Ok(self)
    }

    /// The number to enter on the phone.
    pub fn number(&self) -> Result<&str> {
        let element = self.between("id='quorateNumber'", "<")?;
        Ok(element.split_once('>').context("no number")?.1)
    }

    fn between(&self, start: &str, end: &str) -> Result<&str> {
        let found = self.0.split_once(start).and_then(|(_, rest)| rest.split_once(end));
        Ok(found.with_context(|| format!("no {start:?} in {}", self.0))?.0)
    }
}
