//! An authenticator and its browser, for tests. Every part of its answers can be changed.

use data_encoding::BASE64URL_NOPAD;
use minicbor::Encoder;
use ring::rand::SystemRandom;
use ring::signature::{ECDSA_P256_SHA256_ASN1_SIGNING, EcdsaKeyPair, Ed25519KeyPair, KeyPair};
use sha2::{Digest, Sha256};

use super::{Assertion, Attestation, ClientData, authenticator_data, flag};

pub const ORIGIN: &str = "https://mfa.example.org";
pub const PARTY: &str = "mfa.example.org";

type Sign = Box<dyn Fn(&[u8]) -> Vec<u8>>;

pub struct Device {
    pub id: Vec<u8>,
    pub handle: Vec<u8>,
    pub cose: Vec<u8>,
    pub sign: Sign,
    pub challenge: [u8; 16],
    pub kind: Option<&'static str>,
    pub origin: &'static str,
    pub is_framed: bool,
    pub party: &'static str,
    pub flags: u8,
    pub counter: u32,
    pub extensions: &'static [u8],
    pub format: &'static str,
    /// `attStmt`, in CBOR.
    pub statement: &'static [u8],
    pub aaguid: [u8; 16],
}

impl Device {
    pub fn ed25519(seed: u8) -> Self {
        let pair = Ed25519KeyPair::from_seed_unchecked(&[seed; 32]).unwrap();
        Self {
            id: vec![seed; 20],
            handle: b"alice".to_vec(),
            cose: [
                &b"\xa4\x01\x01\x03\x27\x20\x06\x21\x58\x20"[..],
                pair.public_key().as_ref(),
            ]
            .concat(),
            sign: Box::new(move |message| pair.sign(message).as_ref().to_vec()),
            challenge: [1; 16],
            kind: None,
            origin: ORIGIN,
            is_framed: false,
            party: PARTY,
            flags: flag::PRESENT | flag::VERIFIED,
            counter: 0,
            extensions: b"",
            format: "none",
            statement: b"\xa0",
            aaguid: [0; 16],
        }
    }

    pub fn p256() -> Self {
        let (algorithm, random) = (&ECDSA_P256_SHA256_ASN1_SIGNING, SystemRandom::new());
        let made = EcdsaKeyPair::generate_pkcs8(algorithm, &random).unwrap();
        let pair = EcdsaKeyPair::from_pkcs8(algorithm, made.as_ref(), &random).unwrap();
        let (x, y) = pair.public_key().as_ref()[1..].split_at(32);
        Self {
            cose: [&b"\xa5\x01\x02\x03\x26\x20\x01\x21\x58\x20"[..], x, b"\x22\x58\x20", y].concat(),
            sign: Box::new(move |message| pair.sign(&random, message).unwrap().as_ref().to_vec()),
            ..Self::ed25519(0)
        }
    }

    pub fn create(&self) -> Attestation {
        let id_length = (self.id.len() as u16).to_be_bytes();
        let attested = [&self.aaguid[..], &id_length, &self.id, &self.cose].concat();
        let (client, data, _) = self.answer("webauthn.create", self.flags ^ flag::CREDENTIAL, &attested);
        let mut object = Encoder::new(Vec::new());
        let mut write = || {
            object.map(3)?.str("fmt")?.str(self.format)?.str("attStmt")?;
            object.writer_mut().extend(self.statement);
            object.str("authData")?.bytes(&data)?.ok()
        };
        write().unwrap();
        Attestation {
            client,
            object: object.into_writer(),
        }
    }

    /// What an attestation key signs for [`Self::create`].
    pub fn attested_bytes(&self) -> Vec<u8> {
        let made = self.create();
        made.client.signed(authenticator_data(&made.object).unwrap())
    }

    pub fn get(&self) -> Assertion {
        let (client, authenticator_data, signature) = self.answer("webauthn.get", self.flags, b"");
        Assertion {
            client,
            credential_id: self.id.clone(),
            user_handle: self.handle.clone(),
            authenticator_data,
            signature,
        }
    }

    fn answer(&self, kind: &str, flags: u8, attested: &[u8]) -> (ClientData, Vec<u8>, Vec<u8>) {
        let (kind, origin) = (self.kind.unwrap_or(kind).to_owned(), self.origin.to_owned());
        let challenge = BASE64URL_NOPAD.encode(&self.challenge);
        let json = format!(r#"{{"type":"{kind}","challenge":"{challenge}","origin":"{origin}"}}"#).into_bytes();
        let (party, counter) = (Sha256::digest(self.party), self.counter.to_be_bytes());
        let data = [&party[..], &[flags], &counter, attested, self.extensions].concat();
        let signature = (self.sign)(&[&data[..], &Sha256::digest(&json)[..]].concat());
        let client = ClientData {
            json,
            kind,
            challenge,
            origin,
            is_framed: self.is_framed,
        };
        (client, data, signature)
    }
}
