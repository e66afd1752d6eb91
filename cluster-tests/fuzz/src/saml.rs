//! SAML messages and metadata. The input is tried as a query and as XML.
//!
//! An unsigned message is also signed, which takes it through canonicalisation. It must then read the same as before.

use std::sync::LazyLock;

use quorate_saml::{Envelope, Error, Header, MessageKind, NameId, Signer, SpMetadata, Status, decode_text};
use quorate_signing::{Certificate, KeyType, NewKey, PrivateKey, PublicKey};

/// ECDSA signs far faster than RSA.
static KEY: LazyLock<(PrivateKey, [PublicKey; 1])> = LazyLock::new(|| {
    let new = NewKey::generate(KeyType::P256, "fuzz", 0..1).expect("a key");
    (
        PrivateKey::from_pkcs8(&new.pkcs8).expect("a key"),
        [Certificate::from_der(&new.certificate).expect("a certificate").key],
    )
});

pub fn run(input: &[u8]) -> bool {
    let text = decode_text(input);
    let Ok(envelope) = Envelope::open(&text).or_else(|_| posted(&text)) else {
        return false;
    };
    let Ok(received) = envelope.read() else {
        return SpMetadata::read(&text, None, 0)
            .inspect(|read| assert!(!read.consumers.is_empty()))
            .is_ok();
    };
    if envelope.verify(&KEY.1) == Err(Error::Unsigned)
        && let Ok(signed) = sign(envelope.xml()).and_then(|xml| posted(&xml))
    {
        assert!(!matches!(
            signed.verify(&KEY.1),
            Err(Error::Digest | Error::Signature | Error::Unsigned)
        ));
        signed.read().iter().for_each(|again| assert_eq!(*again, received));
    }
    true
}

fn posted(xml: &str) -> Result<Envelope, Error> {
    Envelope::open(&MessageKind::Request.form(xml, None))
}

fn sign(xml: &str) -> Result<String, Error> {
    Signer {
        key: &KEY.0,
        certificate: b"",
    }
    .sign(xml)
}

pub fn seeds() -> Vec<Vec<u8>> {
    let header = Header {
        id: [1; 20],
        issuer: "sp",
        destination: "https://idp.test/",
        in_response_to: "",
        now_ms: 0,
    };
    let logout = header.logout_request(
        NameId {
            format: "urn:a",
            value: "a&b",
        },
        "1",
    );
    let metadata = quorate_saml::idp_metadata("sp", "https://sp.test", &[b""], &["urn:a"]);
    let seeds = [
        sign(&logout).expect("a signature"),
        MessageKind::Request.query(&logout, Some("a"), &KEY.0),
        logout.replace("LogoutRequest", "AuthnRequest"),
        header.logout_response(Status::PartialLogout),
        metadata
            .replace("IDPSSO", "SPSSO")
            .replace("SingleSignOn", "AssertionConsumer"),
    ];
    seeds.map(String::into_bytes).into()
}
