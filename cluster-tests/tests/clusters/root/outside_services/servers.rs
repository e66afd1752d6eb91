//! The healthy servers behind the relays.

use std::io::{self, BufRead, BufReader, Read};
use std::net::{Ipv4Addr, SocketAddr, TcpListener, TcpStream, UdpSocket};
use std::sync::{Arc, Mutex};
use std::thread;

use anyhow::{Result, ensure};
use cluster_tests::freeradius::{FreeRadius, Setup};
use cluster_tests::http::respond;
use cluster_tests::{Cluster, ports, process::Background, radsecproxy::RadSecProxy};
use quorate_directories::Slapd;
use quorate_gateways::{Certificates, Server, mail_server, smpp_server, tls_in_front_of};
use quorate_pacing::ServiceKind;
use serde_json::json;

use super::{Transport, domain::Domain};
use crate::programs::{accounting, federation::saml_settings::metadata, upstreams::radsec};

pub struct Servers {
    /// For every cell's host.
    pub certificates: Certificates,
    /// The CA that has signed the revocation list.
    pub list_ca_pem: String,
    pub domain: Domain,
    slapd: Slapd,
    upstream: FreeRadius,
    device: (SocketAddr, Background),
    http: SocketAddr,
    https: Server,
    syslog: Server,
    udp_syslog: SocketAddr,
    radsec: RadSecProxy,
    smtp: Server,
    smpp: Server,
}

impl Servers {
    pub fn start(cluster: &Cluster) -> Result<Self> {
        let (certificates, device) = (Certificates::for_names(&["*.outside.test"]), ports::free());
        let (list_ca_pem, list) = revocation_list()?;
        let backup = Arc::new(Mutex::new(Vec::new()));
        let http = listen(move |stream| serve_http(stream, &list, &backup))?;
        let syslog = listen(|mut stream| Ok(io::copy(&mut stream, &mut io::sink()).map(drop)?))?;
        let (_, slapd) = Slapd::with_authority()?;
        slapd.add_people("p", 1)?;
        let users = r#"DEFAULT Cleartext-Password := "secret""#;
        let upstream = FreeRadius::start(Setup {
            users,
            ..Setup::default()
        })?;
        Ok(Self {
            radsec: radsec::in_front_of(cluster, &upstream)?,
            upstream,
            domain: Domain::start()?,
            smtp: mail_server(&[], None),
            smpp: smpp_server(&[]),
            udp_syslog: collect_datagrams()?,
            device: (device, accounting::gateway(cluster, device.port())?),
            https: tls_in_front_of(http.port(), &certificates),
            syslog: tls_in_front_of(syslog.port(), &certificates),
            certificates,
            list_ca_pem,
            slapd,
            http,
        })
    }

    pub fn of(&self, kind: ServiceKind, transport: Option<Transport>) -> Result<SocketAddr> {
        Ok(match transport {
            Some(Transport::Smtp) => (Ipv4Addr::LOCALHOST, self.smtp.port("port")).into(),
            Some(Transport::Smpp) => (Ipv4Addr::LOCALHOST, self.smpp.port("port")).into(),
            Some(Transport::Netlogon) => self.domain.samba.netlogon_address()?,
            Some(Transport::Radsec) => self.radsec.address,
            Some(Transport::UdpSyslog) => self.udp_syslog,
            None => self.of_kind(kind),
        })
    }

    fn of_kind(&self, kind: ServiceKind) -> SocketAddr {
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

/// It answers only so that the relay does not keep a thread waiting for each message. A node ignores the answers.
fn collect_datagrams() -> Result<SocketAddr> {
    let socket = UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?;
    let address = socket.local_addr()?;
    thread::spawn(move || {
        while let Ok((_, relay)) = socket.recv_from(&mut [0; 1]) {
            let _ = socket.send_to(&[0], relay);
        }
    });
    Ok(address)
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

/// Answers by the first part of the path. It keeps the last backup, but issues no certificate: other tests cover that.
fn serve_http(mut stream: &TcpStream, list: &[u8], backup: &Mutex<Vec<u8>>) -> Result<()> {
    let (head, content) = read_request(stream)?;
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
        "backups" if head.contains("list-type=") => "<ListBucketResult/>".into(),
        "backups" if head.starts_with("PUT") => {
            *backup.lock().expect("no request has panicked") = content;
            Vec::new()
        }
        "backups" => backup.lock().expect("no request has panicked").clone(),
        "acme" => json!({"newNonce": url, "newAccount": url, "newOrder": url})
            .to_string()
            .into(),
        _ => r#"{"keys": []}"#.into(),
    };
    respond(stream, "200 OK", &[], &body)?;
    Ok(io::copy(&mut stream, &mut io::sink()).map(drop)?)
}

/// The head and the body.
fn read_request(stream: &TcpStream) -> Result<(String, Vec<u8>)> {
    let (mut reader, mut head) = (BufReader::new(stream), String::new());
    while !head.ends_with("\r\n\r\n") {
        ensure!(reader.read_line(&mut head)? > 0, "the request is incomplete");
    }
    let length = |line: &str| {
        line.to_lowercase()
            .strip_prefix("content-length: ")?
            .parse::<usize>()
            .ok()
    };
    let mut body = vec![0; head.lines().find_map(length).unwrap_or_default()];
    reader.read_exact(&mut body)?;
    Ok((head, body))
}

/// A CA in PEM, and its empty list in DER.
fn revocation_list() -> Result<(String, Vec<u8>)> {
    let (key, mut ca) = (
        rcgen::KeyPair::generate_for(&rcgen::PKCS_ECDSA_P256_SHA256)?,
        rcgen::CertificateParams::default(),
    );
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
