//! A supplicant that sends what a test tells it to, and offers its last TLS session even if that login has failed.

use std::io::{Read, Write};
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::path::Path;
use std::sync::Arc;

use anyhow::{Result, ensure};
use cluster_tests::{cluster::SECRET, wire};
use quorate_nas::{ReplyCode, Request, rfc2865::CALLING_STATION_ID_TYPE, rfc2869::EAP_MESSAGE_TYPE};
use rustls::client::WantsClientCert;
use rustls::pki_types::{CertificateDer, PrivateKeyDer, pem::PemObject};
use rustls::{ClientConfig, ClientConnection, ConfigBuilder, HandshakeKind, RootCertStore, SupportedProtocolVersion};

use super::{SERVER_NAME, Wifi, exchange_on, value};

pub const NAK: u8 = 3;
pub const GTC: u8 = 6;
pub const TLS: u8 = 13;
pub const TTLS: u8 = 21;
pub const PEAP: u8 = 25;

/// One EAP conversation.
pub struct Script {
    pub socket: UdpSocket,
    pub server: SocketAddr,
    pub state: Option<Vec<u8>>,
    /// The last reply, and its EAP packet.
    pub code: ReplyCode,
    pub packet: Vec<u8>,
    /// The last Access-Request.
    pub sent: Vec<u8>,
}

impl Script {
    pub fn new(server: SocketAddr) -> Result<Self> {
        Ok(Self {
            socket: UdpSocket::bind((Ipv4Addr::LOCALHOST, 0))?,
            server,
            state: None,
            code: ReplyCode::Challenge,
            packet: vec![1, 0, 0, 5, 1],
            sent: Vec::new(),
        })
    }

    /// Sends the identity, and asks for this EAP type.
    pub fn start(mut self, kind: u8) -> Result<Self> {
        self.respond(b"\x01anonymous")?;
        if self.packet.get(4) != Some(&kind) {
            self.respond(&[NAK, kind])?;
        }
        Ok(self)
    }

    /// Answers the last request with a type and its data.
    pub fn respond(&mut self, body: &[u8]) -> Result<&mut Self> {
        let length = u16::try_from(4 + body.len())?.to_be_bytes();
        self.send(&[&[2, self.packet[1]], &length, body].concat())
    }

    pub fn send(&mut self, packet: &[u8]) -> Result<&mut Self> {
        let mut request = Request::access(b"anonymous").attribute(CALLING_STATION_ID_TYPE, b"02-00-00-00-00-02");
        for part in packet.chunks(253).chain(packet.is_empty().then_some(packet)) {
            request = request.attribute(EAP_MESSAGE_TYPE, part);
        }
        if let Some(state) = &self.state {
            request = request.state(state);
        }
        let sent = request.encode(0, wire::random(), SECRET.as_bytes())?;
        self.sent = sent.datagram().to_vec();
        let reply = sent.verify(&exchange_on(&self.socket, self.server, &self.sent)?, SECRET.as_bytes())?;
        (self.code, self.packet, self.state) = (reply.code, value(&reply, EAP_MESSAGE_TYPE), reply.state);
        Ok(self)
    }

    /// Checks for an Access-Reject with an EAP-Failure.
    pub fn must_be_rejected(&self) -> Result<()> {
        ensure!(
            self.code == ReplyCode::Reject && matches!(self.packet[..], [4, _, 0, 4]),
            "{:?}",
            self.packet
        );
        Ok(())
    }
}

/// The TLS settings of a device, with its stored sessions.
pub fn device(wifi: &Wifi<'_>, version: &'static SupportedProtocolVersion) -> Result<Arc<ClientConfig>> {
    Ok(Arc::new(trusting(wifi, version)?.with_no_client_auth()))
}

/// The same with the certificate and key in this file.
pub fn device_with(
    wifi: &Wifi<'_>,
    version: &'static SupportedProtocolVersion,
    file: &Path,
) -> Result<Arc<ClientConfig>> {
    let (chain, key) = (
        vec![CertificateDer::from_pem_file(file)?],
        PrivateKeyDer::from_pem_file(file)?,
    );
    Ok(Arc::new(trusting(wifi, version)?.with_client_auth_cert(chain, key)?))
}

fn trusting(
    wifi: &Wifi<'_>,
    version: &'static SupportedProtocolVersion,
) -> Result<ConfigBuilder<ClientConfig, WantsClientCert>> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_file(&wifi.ca_file)?)?;
    let builder = ClientConfig::builder_with_provider(quorate_tls::provider()).with_protocol_versions(&[version])?;
    Ok(builder.with_root_certificates(roots))
}

pub struct Tunnel {
    pub script: Script,
    kind: u8,
    tls: ClientConnection,
}

impl Tunnel {
    /// Sends the ClientHello, and reads the server's answer.
    pub fn greet(script: Script, kind: u8, device: &Arc<ClientConfig>) -> Result<Self> {
        Self::send_hello(script.start(kind)?, kind, device)
    }

    /// The same without an identity before it.
    pub fn send_hello(script: Script, kind: u8, device: &Arc<ClientConfig>) -> Result<Self> {
        let tls = ClientConnection::new(device.clone(), SERVER_NAME.try_into()?)?;
        let mut tunnel = Self { script, kind, tls };
        tunnel.say(b"")?;
        Ok(tunnel)
    }

    /// Completes the handshake.
    pub fn open(server: SocketAddr, kind: u8, device: &Arc<ClientConfig>) -> Result<Self> {
        let mut tunnel = Self::greet(Script::new(server)?, kind, device)?;
        if tunnel.say(b"")?.is_empty() && kind == PEAP {
            tunnel.say(b"")?;
        }
        Ok(tunnel)
    }

    pub fn is_resumed(&self) -> bool {
        self.tls.handshake_kind() == Some(HandshakeKind::Resumed)
    }

    /// Sends outstanding handshake messages and this data. Returns the server's data.
    pub fn say(&mut self, data: &[u8]) -> Result<Vec<u8>> {
        self.tls.writer().write_all(data)?;
        let mut body = vec![self.kind, 0];
        self.tls.write_tls(&mut body)?;
        while let [1, _, _, _, _, flags, rest @ ..] = &self.script.respond(&body)?.packet[..] {
            self.tls.read_tls(&mut &rest[if flags & 0x80 == 0 { 0 } else { 4 }..])?;
            if flags & 0x40 == 0 {
                break;
            }
            body.truncate(2);
        }
        let mut answer = vec![0; self.tls.process_new_packets()?.plaintext_bytes_to_read()];
        self.tls.reader().read_exact(&mut answer)?;
        Ok(answer)
    }

    /// Logs in by PEAP/GTC, and claims success with these other TLVs, whatever the server's result is.
    pub fn peap_login(&mut self, name: &str, password: &str, tlvs: &[u8]) -> Result<&Script> {
        self.say(&[&[1], name.as_bytes()].concat())?;
        self.say(&[NAK, GTC])?;
        let result = self.say(&[&[GTC], password.as_bytes()].concat())?;
        self.claim_success(&result, tlvs)
    }

    /// Completes a PEAP handshake that the server has offered to resume, and confirms its result.
    pub fn peap_resume(&mut self) -> Result<&Script> {
        let result = self.say(b"")?;
        self.claim_success(&result, &[])
    }

    fn claim_success(&mut self, result: &[u8], tlvs: &[u8]) -> Result<&Script> {
        let length = u8::try_from(11 + tlvs.len())?;
        self.say(&[&[2, result[1], 0, length, 33, 0x80, 3, 0, 2, 0, 1], tlvs].concat())?;
        Ok(&self.script)
    }
}
