//! A real client's server with the files in `sites`, in another domain than the portal.
//!
//! `/private/` requires a sign-in, and shows what the client knows as `NAME=VALUE`. `/` says "Public page".

use std::fs::{self, Permissions};
use std::net::SocketAddr;
use std::os::unix::fs::{PermissionsExt, symlink};
use std::os::unix::net::UnixStream;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, ensure};
use cluster_tests::process::{self, Background};
use cluster_tests::{limits, ports::free, repository, users::APPLICATION, wait};
use serde_json::{Value, json};
use tempfile::TempDir;

use crate::harness::Browser;
use crate::harness::servers::{Server, command, self_signed};
use crate::portal::Portal;

pub struct Site {
    /// Also the name of its client, and of its main file in `sites`.
    name: &'static str,
    address: SocketAddr,
    /// They are in the server's environment, and replace `${NAME}` in its configuration.
    variables: Vec<(&'static str, String)>,
    server: Option<Server>,
    /// With the connection that has shown it to be ready. If that closes at once, shibd 3.4 can corrupt its heap.
    shibd: Option<(Background, UnixStream)>,
    folder: TempDir,
}

impl Site {
    /// Prepares the folder. Nothing is registered or started yet.
    pub fn new(portal: &Portal, name: &'static str) -> Result<Self> {
        Self::trusting(&portal.url, &portal.cluster.folder().join("balancer.pem"), name)
    }

    /// The same for the portal at `issuer`, whose certificate the CAs in this file vouch for.
    pub fn trusting(issuer: &str, ca_file: &Path, name: &'static str) -> Result<Self> {
        let mut site = Self {
            name,
            address: free(),
            variables: Vec::new(),
            server: None,
            shibd: None,
            folder: tempfile::tempdir()?,
        };
        site.variables = vec![
            ("SITE", site.at("")),
            ("PORT", site.address.port().to_string()),
            ("FOLDER", site.folder.path().display().to_string()),
            ("ISSUER", issuer.to_owned()),
        ];
        self_signed(site.folder.path(), "tls")?;
        fs::copy(ca_file, site.file("portal.pem"))?;
        Ok(site)
    }

    /// A registered OpenID Connect client that has yet to be started.
    pub fn oidc(portal: &Portal, name: &'static str, settings: fn(&Self) -> Value) -> Result<Self> {
        let site = Self::new(portal, name)?;
        let created = site.register(portal, "oidc", settings(&site))?;
        let credentials = created["client"]["id"].as_str().zip(created["secret"].as_str());
        let (id, secret) = credentials.context("no client ID and secret")?;
        Ok(site.with_credentials(id, secret))
    }

    pub fn with_credentials(mut self, id: &str, secret: &str) -> Self {
        self.variables.push(("CLIENT_ID", id.to_owned()));
        self.variables.push(("CLIENT_SECRET", secret.to_owned()));
        self
    }

    /// A service provider with a key and the portal's metadata, which has yet to be started and registered.
    pub fn saml(portal: &Portal, name: &'static str) -> Result<Self> {
        Self::new(portal, name)?.with_saml_key(portal, &portal.url)
    }

    /// Generates a key, and fetches the metadata of the portal at `issuer`.
    pub fn with_saml_key(self, browser: &Browser, issuer: &str) -> Result<Self> {
        browser.download(&format!("{issuer}/saml/metadata"), &self.file("idp.xml"))?;
        let line = "openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=sp -out sp.pem -keyout sp.key";
        process::succeed(command(self.folder.path(), line))?;
        Ok(self)
    }

    /// Registers a running service provider with the metadata that it serves at `path`.
    pub fn registered(self, portal: &Portal, path: &str) -> Result<Self> {
        let metadata = portal.get(&self.at(path))?.body;
        self.register(portal, "saml", json!({"metadata": metadata, "idp_initiated": true}))?;
        Ok(self)
    }

    fn register(&self, portal: &Portal, protocol: &str, settings: Value) -> Result<Value> {
        let client = json!({
            "name": self.name, "application": APPLICATION, "portal": "register", protocol: settings,
            "ca_pem": fs::read_to_string(self.file("tls.pem"))?,
            "attributes": [
                {"name": "email", "source": "field", "value": "email"},
                {"name": "urn:oid:0.9.2342.19200300.100.1.3", "source": "field", "value": "email"},
                {"name": "team", "source": "field", "value": "team"},
                {"name": "groups", "source": "groups", "value": "app-*"},
            ],
        });
        let created = portal.api()?.post("/api/v1/clients", &client)?;
        portal.cluster.converged()?;
        Ok(created)
    }

    /// Starts Apache as a single process.
    pub fn in_apache(mut self) -> Result<Self> {
        self.variables.push(("MODULES", "/usr/lib/apache2/modules".to_owned()));
        let (folder, name) = (self.folder.path().display(), self.name);
        let line = format!("NO_PROXY=* no_proxy=* apache2 -X -d {folder} -f {name}.conf");
        self.start(&line)
    }

    pub fn with_shibd(mut self) -> Result<Self> {
        self.variables.extend([
            ("SHIBSP_CONFIG", self.file("shibboleth2.xml").display().to_string()),
            ("SHIBSP_LOGGING", "console.logger".to_owned()),
        ]);
        let mut shibd = command(self.folder.path(), &format!("{} shibd -F", self.configure()?));
        let process = Background::logging_to(&self.file("shibd.log"), &mut shibd)?;
        let socket = self.file("shibd.sock");
        let connection = wait::until_ok("shibd", limits::READY, || Ok(UnixStream::connect(&socket)?))?;
        self.shibd = Some((process, connection));
        Ok(self)
    }

    /// Starts Node.js. `packages` is the folder `node_modules`.
    pub fn in_node(self, packages: &Path) -> Result<Self> {
        symlink(packages, self.file("node_modules"))?;
        let line = format!("NODE_EXTRA_CA_CERTS=portal.pem node {}.mjs", self.name);
        self.start(&line)
    }

    pub fn start(mut self, line: &str) -> Result<Self> {
        let line = format!("{} {line}", self.configure()?);
        self.server = Some(Server::start(self.folder.path(), &line, "log", self.address)?);
        Ok(self)
    }

    /// Writes the files that are missing, and returns the variables as the start of a command line.
    fn configure(&self) -> Result<String> {
        for source in fs::read_dir(repository("cluster-tests/tests/browser/portal/federation/sites"))? {
            let source = source?;
            let (mut text, target) = (fs::read_to_string(source.path())?, self.file(source.file_name()));
            for (name, value) in &self.variables {
                text = text.replace(&format!("${{{name}}}"), value);
            }
            if !target.exists() {
                fs::write(target, text)?;
            }
        }
        // Apache does not serve as root.
        for name in [".", "page.html", "portal.pem", "shibboleth2.xml"] {
            fs::set_permissions(self.file(name), Permissions::from_mode(0o755))?;
        }
        Ok(Vec::from_iter(self.variables.iter().map(|(name, value)| format!("{name}={value}"))).join(" "))
    }

    pub fn file(&self, name: impl AsRef<Path>) -> PathBuf {
        self.folder.path().join(name)
    }

    pub fn at(&self, path: &str) -> String {
        format!("https://{}.localhost:{}{path}", self.name, self.address.port())
    }

    /// A URL for the nodes, whose resolver may not know the names under `localhost`.
    pub fn by_address(&self, path: &str) -> String {
        format!("https://{}{path}", self.address)
    }

    /// Opens a path, and waits until the browser shows all of these texts.
    pub fn shows(&self, portal: &Portal, path: &str, texts: &[&str]) -> Result<()> {
        portal.open(&self.at(path))?;
        texts.iter().try_for_each(|text| portal.see(text))
    }

    /// Waits until the browser's cookies no longer open the private page.
    pub fn is_signed_out(&self, portal: &Portal) -> Result<()> {
        wait::until_ok("the logout", limits::READY, || {
            let status = portal.get(&self.at("/private/"))?.status;
            ensure!(matches!(status, 302 | 303), "{} answers {status}", self.name);
            Ok(())
        })
    }
}

/// Clients explain a rejection only in their logs.
impl Drop for Site {
    fn drop(&mut self) {
        for log in ["log", "shibd.log"] {
            for line in fs::read_to_string(self.file(log)).unwrap_or_default().lines() {
                eprintln!("{}: {line:.400}", self.name);
            }
        }
    }
}
