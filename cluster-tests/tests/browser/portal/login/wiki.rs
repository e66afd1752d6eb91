//! A web application that shows whom it takes its visitor for, behind a real proxy with the configuration in `ops`.

use std::io::Write;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::{fs, path::Path, thread};

use anyhow::{Result, ensure};
use cluster_tests::http::{Request, respond};
use cluster_tests::{limits, ports::free, provided, repository, wait};
use serde_json::{Value, json};

use crate::harness::servers::{Server, self_signed};
use crate::portal::Portal;

#[derive(Clone, Copy)]
pub enum Proxy {
    Nginx,
    Traefik,
    Caddy,
    Haproxy,
}

pub struct Wiki {
    /// Its origin, in another domain than the portal.
    pub url: String,
    _proxy: Server,
}

/// What the application sends on a WebSocket: the first frame of a text.
pub const FRAME: &str = "\x01\x02hi";

/// One process, which writes only to its folder.
const NGINX_MAIN: &str = "daemon off; master_process off; pid nginx.pid; error_log stderr; events {}
    http { access_log off; client_body_temp_path t; proxy_temp_path t; fastcgi_temp_path t; uwsgi_temp_path t;
    scgi_temp_path t; include nginx.conf; }";

/// Only on loopback, and with nobody to ask for certificates.
const CADDY_MAIN: &str =
    "{\nadmin off\nauto_https off\nocsp_stapling off\ndefault_bind 127.0.0.1\n}\nimport Caddyfile\n";

impl Wiki {
    /// Creates an application with these settings and a client, both of this name, and starts the proxy.
    pub fn behind(proxy: Proxy, portal: &Portal, name: &str, application: Value) -> Result<Self> {
        let ca = portal.cluster.folder().join("n1/data/certificates/ca.pem");
        Self::trusting(&ca, proxy, portal, name, application)
    }

    /// The same for nodes whose certificates come from the authority in the file `ca`.
    pub fn trusting(ca: &Path, proxy: Proxy, portal: &Portal, name: &str, application: Value) -> Result<Self> {
        let (front, folder) = (free(), portal.cluster.folder().join(name));
        let url = format!("https://{name}.localhost:{}", front.port());
        register(portal, name, application, &[&format!("{url}/.quorate/return")])?;
        configure(portal, &folder, name, front)?;
        fs::copy(ca, folder.join("quorate-ca.pem"))?;
        let line = match proxy {
            Proxy::Nginx => "nginx -e stderr -p . -c main.conf".to_owned(),
            Proxy::Traefik => {
                let program = provided::traefik()?;
                format!("{} --configFile=traefik.yml", program.display())
            }
            Proxy::Caddy => "XDG_DATA_HOME=. XDG_CONFIG_HOME=. caddy run --config Caddyfile.main".to_owned(),
            Proxy::Haproxy => "haproxy -db -f haproxy.cfg".to_owned(),
        };
        let server = Server::start(&folder, &format!("NO_PROXY=* {line}"), "log", front)?;
        // Traefik listens before it has read its routes.
        wait::until_ok("the proxy", limits::READY, || {
            let (response, log) = (portal.get(&url)?, fs::read_to_string(folder.join("log"))?);
            ensure!(response.status == 303, "{response:?}\n{log}");
            Ok(())
        })?;
        Ok(Self { url, _proxy: server })
    }

    pub fn at(&self, path: &str) -> String {
        format!("{}{path}", self.url)
    }
}

pub fn register(portal: &Portal, name: &str, mut application: Value, return_urls: &[&str]) -> Result<()> {
    application["name"] = json!(name);
    portal.api()?.post("/api/v1/applications", &application)?;
    portal.cluster.converged()?;
    let mut create = vec!["client", "create", name, "--application", name, "--portal", "register"];
    create.extend(return_urls.iter().flat_map(|url| ["--return-url", url]));
    portal.quorate(&create).map(drop)
}

/// Copies the shipped files. Only names, addresses, folders and HAProxy's account change. As the guide
/// describes, nginx allows uploads, and Traefik keeps double slashes.
fn configure(portal: &Portal, folder: &Path, name: &str, front: SocketAddr) -> Result<()> {
    fs::create_dir(folder)?;
    self_signed(folder, "wiki")?;
    let nodes = &portal.cluster.nodes;
    let node = |place: usize| nodes[place % nodes.len()].https.to_string();
    let mut changes = vec![
        ("127.0.0.1:8080", application()?.to_string()),
        ("127.0.0.1:9091", free().to_string()),
        ("192.0.2.1:443", node(0)),
        ("192.0.2.2:443", node(1)),
        ("192.0.2.3:443", node(2)),
        ("location / {", "location / { client_max_body_size 10m;".to_owned()),
        ("# http: { sanitizePath", "http: { sanitizePath".to_owned()),
        ("listen 443", format!("listen {front}")),
        ("bind :443", format!("bind {front}")),
        ("\":443\"", format!("\"{front}\"")),
        ("/login/wiki/", format!("/login/{name}/")),
        (" wiki wiki.", format!(" {name} wiki.")),
        ("`wiki.example.org`", format!("`{name}.localhost`")),
        ("wiki.example.org", format!("{name}.localhost:{}", front.port())),
        ("login.example.org", "register.localhost".to_owned()),
        ("user haproxy\n    group haproxy", String::new()),
    ];
    let folders = ["/etc/nginx", "/etc/traefik", "/etc/caddy", "/etc/haproxy"];
    changes.extend(folders.map(|usual| (usual, folder.display().to_string())));
    for file in fs::read_dir(repository("ops/proxies"))? {
        let file = file?;
        let shipped = fs::read_to_string(file.path())?;
        let text = changes.iter().fold(shipped, |text, (old, new)| text.replace(old, new));
        ensure!(!text.contains("192.0.2.") && !text.contains("example.org"), "{text}");
        fs::write(folder.join(file.file_name()), text)?;
    }
    fs::write(folder.join("main.conf"), NGINX_MAIN)?;
    Ok(fs::write(folder.join("Caddyfile.main"), CADDY_MAIN)?)
}

/// Serves until the test ends.
fn application() -> Result<SocketAddr> {
    let listener = TcpListener::bind(free())?;
    let address = listener.local_addr()?;
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            thread::spawn(move || serve(&stream));
        }
    });
    Ok(address)
}

/// Repeats the method and target, the headers about the user, and the body, in lower case and each in brackets.
/// Accepts WebSockets, and then names the user.
fn serve(mut stream: &TcpStream) -> Result<()> {
    let request = Request::read(stream)?;
    let head = Vec::from_iter(
        request
            .headers
            .iter()
            .map(|(name, value)| format!("{name}: {value}").to_lowercase()),
    );
    let has = |line: &str| head.iter().any(|other| other == line);
    if has("upgrade: websocket") && has("connection: upgrade") {
        let user = head.iter().find(|line| line.starts_with("remote-user"));
        let user = user.map_or("remote-user: none", String::as_str);
        let accepted = "HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: upgrade\r\n\
                        sec-websocket-accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=";
        return Ok(write!(stream, "{accepted}\r\n{user}\r\n\r\n{FRAME}")?);
    }
    let mut shown = vec![format!("{} {}", request.method, request.target).to_lowercase()];
    shown.extend(head.into_iter().filter(|line| line.starts_with("remote")));
    shown.push(request.body.to_lowercase());
    let page = format!("<!doctype html><link rel=icon href=data:,><p>[{}]", shown.join("] ["));
    let headers = [("content-type", "text/html"), ("cache-control", "no-store")];
    respond(stream, "200 OK", &headers, page.as_bytes())
}
