//! The healthy servers behind the relays.

use std::io::{self, Read};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream};
use std::thread;

use anyhow::Result;
use cluster_tests::freeradius::{FreeRadius, Setup};
use cluster_tests::http::respond;
use cluster_tests::{Cluster, ports, process::Background};
use quorate_directories::Slapd;
use quorate_gateways::{Certificates, Server, tls_in_front_of};
use quorate_pacing::ServiceKind;
use serde_json::json;

use crate::programs::{accounting, federation::saml_settings::metadata};

pub struct Servers {
    /// For every cell's host.
    pub certificates: Certificates,
    /// The CA that has signed the revocation list.
    pub list_ca_pem: String,
    slapd: Slapd,
    upstream: FreeRadius,
    device: (SocketAddr, Background),
    http: SocketAddr,
    https: Server,
    syslog: Server,
}

impl Servers {
    pub fn start(cluster: &Cluster) -> Result<Self> {
        let (certificates, device) = (Certificates::for_names(&["*.outside.test"]), ports::free());
        let (list_ca_pem, list) = revocation_list()?;
        let http = listen(move |stream| serve_http(stream, &list))?;
        let syslog = listen(|mut stream| Ok(io::copy(&mut stream, &mut io::sink()).map(drop)?))?;
        let (_, slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 1)?;
        let users = r#"DEFAULT Cleartext-Password := "secret""#;
        Ok(Self {
            upstream: FreeRadius::start(Setup {
                users,
                ..Setup::default()
            })?,
            device: (device, accounting::gateway(cluster, device.port())?),
            https: tls_in_front_of(http.port(), &certificates),
            syslog: tls_in_front_of(syslog.port(), &certificates),
            certificates,
            list_ca_pem,
            slapd,
            http,
        })
    }

    pub fn of(&self, kind: ServiceKind) -> SocketAddr {
        match kind {
            ServiceKind::Directory => self.slapd.address(),
            ServiceKind::Upstream => self.upstream.address,
            ServiceKind::RadiusDevice => self.device.0,
            ServiceKind::SyslogServer => (Ipv4Addr::LOCALHOST, self.syslog.port("tls")).into(),
            ServiceKind::RevocationList => self.http,
            _ => (Ipv4Addr::LOCALHOST, self.https.port("tls")).into(),
        }
    }
}

fn listen(serve: impl Fn(&TcpStream) -> Result<()> + Clone + Send + 'static) -> Result<SocketAddr> {
    let listener = TcpListener::bind((Ipv4Addr::LOCALHOST, 0))?;
    let address = listener.local_addr()?;
    thread::spawn(move || {
        for stream in listener.incoming().flatten() {
            let serve = serve.clone();
            thread::spawn(move || serve(&stream));
        }
    });
    Ok(address)
}

/// Answers by the first part of the path. It stores no backup and issues no certificate: other tests cover those.
fn serve_http(mut stream: &TcpStream, list: &[u8]) -> Result<()> {
    let mut head = [0; 4_096];
    let length = stream.read(&mut head)?;
    let head = String::from_utf8_lossy(&head[..length]);
    let url = format!(
        "https://{}/",
        head.split_whitespace()
            .find(|it| it.contains(".test:"))
            .unwrap_or_default()
    );
    let body = match head.split([' ', '/', '?']).nth(2).unwrap_or_default() {
        "crl" => list.to_vec(),
        "metadata" => metadata(&url, &url).into(),
        "addresses" => "192.0.2.1".into(),
        "backups" => "<ListBucketResult/>".into(),
        "acme" => json!({"newNonce": url, "newAccount": url, "newOrder": url})
            .to_string()
            .into(),
        _ => r#"{"keys": []}"#.into(),
    };
    respond(stream, "200 OK", &[], &body)?;
    Ok(io::copy(&mut stream, &mut io::sink()).map(drop)?)
}

/// A CA in PEM, and its empty list in DER.
fn revocation_list() -> Result<(String, Vec<u8>)> {
    let (key, mut ca) = (rcgen::KeyPair::generate()?, rcgen::CertificateParams::default());
    ca.is_ca = rcgen::IsCa::Ca(rcgen::BasicConstraints::Unconstrained);
    let list = rcgen::CertificateRevocationListParams {
        this_update: rcgen::date_time_ymd(2020, 1, 1),
        next_update: rcgen::date_time_ymd(2120, 1, 1),
        crl_number: 1_u64.into(),
        issuing_distribution_point: None,
        revoked_certs: Vec::new(),
        key_identifier_method: rcgen::KeyIdMethod::Sha256,
    };
    let pem = ca.self_signed(&key)?.pem();
    Ok((pem, list.signed_by(&rcgen::Issuer::new(ca, key))?.der().to_vec()))
}
