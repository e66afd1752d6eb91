//! EAP conversations, outside and inside a tunnel.
//!
//! The first byte of the input is the EAP type of the tunnel. With any other value, there is none. Messages follow, each
//! after a byte with its length: application data for a tunnel, or else whole EAP packets. The handshake is made here,
//! because the fuzzer cannot guess one. Only Alice is accepted, and no conversation may succeed without that.

use std::io::Write;
use std::sync::{Arc, LazyLock};

use quorate_core::RadiusMethod;
use quorate_eap::{Conversation, Settings, Step, TlsSettings, Verdict, failure_for, limits::PACKET_MAX_BYTES};
use quorate_tls_profile::{Authority, KeyType, Tls, UserField, now_s};
use rustls::pki_types::{CertificateDer, pem::PemObject};
use rustls::{ClientConfig, ClientConnection, RootCertStore};
use strum::IntoEnumIterator;

const TTLS: u8 = 21;
const PEAP: u8 = 25;
const SERVER_NAME: &str = "radius.example.org";

static PEERS: LazyLock<(Arc<Tls>, Arc<ClientConfig>)> = LazyLock::new(|| {
    let authority = Authority::generate("fuzz", now_s()).expect("a CA");
    let key = KeyType::P256.generate().expect("a key");
    let chain = authority.issue(SERVER_NAME, &key, now_s()).expect("a certificate");
    let mut roots = RootCertStore::empty();
    roots.add_parsable_certificates(CertificateDer::from_pem_slice(authority.certificate_pem.as_bytes()));
    let server = Tls::new(&chain, &key, Some(&authority.certificate_pem), None).expect("a profile");
    (
        server.into(),
        ClientConfig::builder_with_provider(quorate_tls::provider())
            .with_safe_default_protocol_versions()
            .expect("invariant: the provider has the default versions")
            .with_root_certificates(roots)
            .with_no_client_auth()
            .into(),
    )
});

pub fn run(mut input: &[u8]) -> bool {
    let Some(&kind) = input.split_off_first() else {
        return false;
    };
    let mut server = Server::new();
    let mut tunnel = matches!(kind, TTLS | PEAP).then(|| server.handshake(kind));
    while let Some(message) = input
        .split_off_first()
        .and_then(|length| input.split_off(..usize::from(*length)))
    {
        match &mut tunnel {
            Some(tls) => server.say(tls, kind, message),
            None => server.receive(message),
        }
    }
    server.has_succeeded
}

struct Server {
    conversation: Conversation,
    /// The last packet that it has sent.
    sent: Vec<u8>,
    has_accepted: bool,
    has_succeeded: bool,
}

impl Server {
    fn new() -> Self {
        let tls = TlsSettings {
            profile: PEERS.0.clone(),
            allows_tls13: true,
            user_field: UserField::CommonName,
            allows_computers: true,
            sessions: None,
        };
        let conversation = Conversation::new(Settings {
            methods: RadiusMethod::iter().collect(),
            can_check_mschapv2: Box::new(|identity| identity == b"alice"),
            requires_cryptobinding: false,
            tls: Some(tls),
            challenge: [1; 16],
            nonce: [2; 32],
        });
        Self {
            conversation,
            sent: vec![1, 0],
            has_accepted: false,
            has_succeeded: false,
        }
    }

    fn receive(&mut self, message: &[u8]) {
        let proof = quorate_chap::Success {
            authenticator_response: [0; 20],
            send_key: [0; 16],
            receive_key: [0; 16],
        };
        let mut step = self.conversation.receive(message, None);
        self.sent = loop {
            match step {
                Step::Login(login) => {
                    assert!(login.user_name.len() <= 253);
                    self.has_accepted = *login.user_name == b"alice" && !login.is_refused();
                    step = self.conversation.decide(match &login.user_name[..] {
                        b"alice" => Verdict::Accept(Some(&proof)),
                        [b'a', ..] => Verdict::Prompt("Code"),
                        _ => Verdict::Reject(quorate_chap::MsChapError::AuthenticationFailed),
                    });
                }
                Step::Success(success) => {
                    assert!(self.has_accepted && !self.has_succeeded);
                    self.has_succeeded = true;
                    break success.message;
                }
                Step::Request(packet) => break packet,
                Step::Failure => break failure_for(message),
            }
        };
        let length = usize::from(u16::from_be_bytes([self.sent[2], self.sent[3]]));
        assert!(length == self.sent.len() && length <= PACKET_MAX_BYTES);
    }

    fn respond(&mut self, body: &[u8]) {
        self.receive(&response(self.sent[1], body));
    }

    fn handshake(&mut self, kind: u8) -> ClientConnection {
        self.respond(b"\x01anonymous");
        self.respond(&[3, kind]);
        let mut tls = ClientConnection::new(PEERS.1.clone(), SERVER_NAME.try_into().expect("a name")).expect("TLS");
        self.say(&mut tls, kind, b"");
        loop {
            let flags = self.sent[5];
            tls.read_tls(&mut &self.sent[if flags & 0x80 == 0 { 6 } else { 10 }..])
                .expect("room for a fragment");
            if flags & 0x40 == 0 {
                break;
            }
            self.respond(&[kind, 0]);
        }
        tls.process_new_packets().expect("a valid handshake");
        self.say(&mut tls, kind, b"");
        tls
    }

    fn say(&mut self, tls: &mut ClientConnection, kind: u8, data: &[u8]) {
        let mut body = vec![kind, 0];
        tls.writer()
            .write_all(data)
            .and_then(|()| tls.write_tls(&mut body))
            .expect("writing to memory");
        self.respond(&body);
    }
}

fn response(identifier: u8, body: &[u8]) -> Vec<u8> {
    let length = u16::try_from(4 + body.len()).expect("a short body");
    [&[2, identifier], &length.to_be_bytes(), body].concat()
}

pub fn seeds() -> Vec<Vec<u8>> {
    let seed = |kind: u8, messages: &[&[u8]]| {
        let with_length =
            |message: &&[u8]| [&[u8::try_from(message.len()).expect("a short message")], *message].concat();
        [kind]
            .into_iter()
            .chain(messages.iter().flat_map(with_length))
            .collect()
    };
    let (identity, gtc) = (b"\x01alice", b"\x06secret");
    let mschap = [&[26, 2, 1, 0, 59, 49][..], &[7; 49], b"alice"].concat();
    let result = response(0, &[33, 0x80, 3, 0, 2, 0, 1]);
    vec![
        seed(
            0,
            &[&response(0, identity), &response(1, &mschap), &response(2, &[26, 3])],
        ),
        seed(
            0,
            &[b"", &response(0, identity), &response(1, &[3, 6]), &response(2, gtc)],
        ),
        seed(PEAP, &[identity, &mschap, &[26, 3], &result]),
        seed(PEAP, &[identity, &[3, 6], gtc, &result]),
        seed(TTLS, &[b"\0\0\0\x01\x40\0\0\x0dalice\0\0\0\0\0\0\x02\x40\0\0\x0cpass"]),
        seed(
            TTLS,
            &[
                b"\0\0\0\x4f\x40\0\0\x12\x02\0\0\x0a\x01alice",
                b"\0\0\0\x4f\x40\0\0\x0e\x02\0\0\x06\x06x",
            ],
        ),
    ]
}
