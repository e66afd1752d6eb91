//! The device's side of PEAP version 0 with MS-CHAPv2. It verifies the certificate and the authenticator response.
//!
//! It never resumes a session or fragments its own messages. It ignores cryptobinding, which FreeRADIUS 3.2 lacks.

use std::io::{Read, Write};
use std::sync::Arc;

use anyhow::{Result, bail, ensure};
use cluster_tests::{users::PASSWORD, wire::random};
use quorate_chap::{MsChapV2, NtHash};
use rustls::crypto::ring::cipher_suite;
use rustls::pki_types::{CertificateDer, pem::PemObject};
use rustls::version::TLS12;
use rustls::{ClientConfig, ClientConnection, NamedGroup, RootCertStore, client::Resumption};

pub const SERVER_NAME: &str = "radius.example.org";

// EAP codes and types.
const REQUEST: u8 = 1;
const RESPONSE: u8 = 2;
const IDENTITY: u8 = 1;
const PEAP: u8 = 25;
const MSCHAPV2: u8 = 26;
const EXTENSIONS: u8 = 33;

// PEAP flags.
const HAS_LENGTH: u8 = 0x80;
const MORE_FRAGMENTS: u8 = 0x40;

// MS-CHAPv2 operations, besides RESPONSE.
const CHALLENGE: u8 = 1;
const SUCCESS: u8 = 3;

const SUCCESS_TLV: [u8; 6] = [0x80, 3, 0, 2, 0, 1];

/// Offers one version and one cipher, so that all servers do the same work.
pub fn tls_config(ca_pem: &str) -> Result<Arc<ClientConfig>> {
    let mut roots = RootCertStore::empty();
    roots.add(CertificateDer::from_pem_slice(ca_pem.as_bytes())?)?;
    let mut provider = Arc::unwrap_or_clone(quorate_tls::provider());
    provider.cipher_suites = vec![
        cipher_suite::TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256,
        cipher_suite::TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256,
    ];
    let mut config = ClientConfig::builder_with_provider(provider.into())
        .with_protocol_versions(&[&TLS12])?
        .with_root_certificates(roots)
        .with_no_client_auth();
    config.resumption = Resumption::disabled();
    Ok(config.into())
}

pub struct Supplicant {
    pub user: Vec<u8>,
    tls: ClientConnection,
    /// The authenticator response of a server that knows the password.
    expected_proof: Option<String>,
    is_server_proven: bool,
}

impl Supplicant {
    pub fn new(config: &Arc<ClientConfig>, user: &str) -> Result<Self> {
        Ok(Self {
            user: user.into(),
            tls: ClientConnection::new(config.clone(), SERVER_NAME.try_into()?)?,
            expected_proof: None,
            is_server_proven: false,
        })
    }

    /// The EAP packet that starts the conversation.
    pub fn identity(&self) -> Vec<u8> {
        response(0, IDENTITY, &self.user)
    }

    /// Answers an EAP request. An answer without TLS data is an acknowledgement.
    pub fn answer(&mut self, request: &[u8]) -> Result<Vec<u8>> {
        let [REQUEST, identifier, _, _, PEAP, flags, data @ ..] = request else {
            bail!("not a PEAP request: {request:02x?}");
        };
        let mut records = data
            .get(if flags & HAS_LENGTH == 0 { 0 } else { 4 }..)
            .unwrap_or_default();
        while !records.is_empty() {
            ensure!(self.tls.read_tls(&mut records)? > 0, "the server closed the tunnel");
        }
        let mut flags_and_records = vec![0];
        if flags & MORE_FRAGMENTS == 0 {
            let mut inner = vec![0; self.tls.process_new_packets()?.plaintext_bytes_to_read()];
            if !inner.is_empty() {
                self.tls.reader().read_exact(&mut inner)?;
                let answer = self.answer_inner(&inner)?;
                self.tls.writer().write_all(&answer)?;
            }
            while self.tls.wants_write() {
                self.tls.write_tls(&mut flags_and_records)?;
            }
        }
        Ok(response(*identifier, PEAP, &flags_and_records))
    }

    /// Inside the tunnel, only extensions have an EAP header. FreeRADIUS also sends one with its identity request.
    fn answer_inner(&mut self, request: &[u8]) -> Result<Vec<u8>> {
        match request {
            [REQUEST, identifier, _, _, EXTENSIONS, ..] if self.is_server_proven => {
                Ok(response(*identifier, EXTENSIONS, &SUCCESS_TLV))
            }
            [IDENTITY] | [REQUEST, _, _, _, IDENTITY] => Ok([&[IDENTITY], &self.user[..]].concat()),
            [MSCHAPV2, CHALLENGE, identifier, _, _, 16, value @ ..] if value.len() >= 16 => {
                Ok(self.answer_challenge(*identifier, value[..16].try_into()?))
            }
            [MSCHAPV2, SUCCESS, _, _, _, message @ ..] => {
                self.is_server_proven = self.expected_proof.iter().any(|it| message.starts_with(it.as_bytes()));
                ensure!(self.is_server_proven, "the authenticator response is wrong");
                Ok(vec![MSCHAPV2, SUCCESS])
            }
            _ => bail!("the login failed in the tunnel: {}", request.escape_ascii()),
        }
    }

    fn answer_challenge(&mut self, identifier: u8, authenticator_challenge: [u8; 16]) -> Vec<u8> {
        let hash = NtHash::of(PASSWORD);
        let mut exchange = MsChapV2 {
            authenticator_challenge,
            peer_challenge: random(),
            nt_response: [0; 24],
            user_name: self.user.clone().into(),
        };
        exchange.nt_response = hash.respond(exchange.challenge());
        self.expected_proof = exchange.verify(&hash).map(|success| success.message());
        let value = [&exchange.peer_challenge[..], &[0; 8], &exchange.nt_response, &[0]].concat();
        // The header is that of EAP, with the size of the value in place of the type.
        let packet = response(identifier, value.len() as u8, &[&value[..], &self.user].concat());
        [&[MSCHAPV2], &packet[..]].concat()
    }

    /// The master session key of a completed conversation (RFC 5216 §2.3).
    pub fn session_key(&self) -> Result<[u8; 64]> {
        ensure!(self.is_server_proven, "the server skipped MS-CHAPv2");
        let group = self.tls.negotiated_key_exchange_group().map(|it| it.name());
        ensure!(
            group == Some(NamedGroup::X25519),
            "the server chose the key exchange {group:?}"
        );
        Ok(self
            .tls
            .export_keying_material([0; 64], b"client EAP encryption", None)?)
    }
}

fn response(identifier: u8, kind: u8, data: &[u8]) -> Vec<u8> {
    let [high, low] = (5 + data.len() as u16).to_be_bytes();
    [&[RESPONSE, identifier, high, low, kind], data].concat()
}
