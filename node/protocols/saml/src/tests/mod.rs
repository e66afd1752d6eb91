mod programs;

use data_encoding::BASE64;
use quorate_signing::{Certificate, Cipher, KeyType, NewKey, PrivateKey, PublicKey};

use crate::MessageKind::Request;
use crate::xml::{ASSERTION, DSIG, PROTOCOL};
use crate::*;

struct Keys {
    new: NewKey,
    private: PrivateKey,
    public: [PublicKey; 1],
}

impl Keys {
    fn generate() -> Self {
        let new = NewKey::generate(KeyType::Rsa, "test", 0..4_000_000_000).unwrap();
        Self {
            private: PrivateKey::from_pkcs8(&new.pkcs8).unwrap(),
            public: [Certificate::from_der(&new.certificate).unwrap().key],
            new,
        }
    }

    fn sign(&self, xml: &str) -> String {
        Signer {
            key: &self.private,
            certificate: &self.new.certificate,
        }
        .sign(xml)
        .unwrap()
    }

    fn verify(&self, xml: &str) -> Result<(), Error> {
        Envelope::open(&Request.form(xml, None))?.verify(&self.public)
    }
}

fn request(id: &str, content: &str) -> String {
    format!(
        r#"<p:AuthnRequest xmlns:p="{PROTOCOL}" ID="{id}" Version='2.0' ForceAuthn="1"><Issuer xmlns="{ASSERTION}"> s<!-- -->p </Issuer>{content}</p:AuthnRequest>"#
    )
}

#[test]
fn wrapped_duplicated_and_changed_signatures_are_rejected() {
    let keys = Keys::generate();
    let (plain, signed) = (request("r", ""), keys.sign(&request("r", "")));
    let signature = &signed[signed.find("<ds:Signature ").unwrap()..signed.rfind("</p:").unwrap()];
    assert_eq!(keys.verify(&signed), Ok(()));
    assert_eq!(Keys::generate().verify(&signed), Err(Error::Signature));
    for (xml, error) in [
        (request("evil", &signed), Error::Wrapped),
        (request("evil", &format!("{signature}{plain}")), Error::Wrapped),
        (
            request("r", &signature.replace("<ds:KeyInfo>", &format!("{plain}<ds:KeyInfo>"))),
            Error::Wrapped,
        ),
        (request("r", &signature.repeat(2)), Error::Wrapped),
        (signed.replace("ForceAuthn", "IsPassive"), Error::Digest),
        (
            signed.replace("rsa-sha256", "hmac-sha256"),
            Error::Algorithm("http://www.w3.org/2001/04/xmldsig-more#hmac-sha256".to_owned()),
        ),
        (plain.clone(), Error::Unsigned),
    ] {
        assert_eq!(keys.verify(&xml), Err(error), "{xml}");
    }
}

#[test]
fn a_query_is_verified_as_it_was_sent() {
    let keys = Keys::generate();
    let query = Request.query(&request("r", ""), Some("a/b"), &keys.private);
    let lower = query.split("&Signature").next().unwrap().replace("%2F", "%2f");
    let signature = BASE64.encode(&keys.private.sign(lower.as_bytes()));
    for query in [&query, &format!("Signature={signature}&{lower}")] {
        let envelope = Envelope::open(query).unwrap();
        assert_eq!(envelope.verify(&keys.public), Ok(()));
        assert_eq!(envelope.relay_state.as_deref(), Some("a/b"));
        let Received { issuer, body, .. } = envelope.read().unwrap();
        assert_eq!(
            (&*issuer, body),
            (
                "sp",
                Body::AuthnRequest(AuthnRequest {
                    force_authn: true,
                    ..Default::default()
                })
            )
        );
    }
    assert_eq!(
        Envelope::open(&query.replace("State=a", "State=b"))
            .unwrap()
            .verify(&keys.public),
        Err(Error::Signature)
    );
    assert!(Envelope::open(&format!("{query}&RelayState=c")).is_err());
    let query = Request.query(&request("r", ""), Some("~* %7E"), &keys.private);
    assert!(query.contains("&RelayState=~%2A+%257E&"), "{query}");
}

#[test]
fn dtds_bombs_and_deep_nesting_are_rejected() {
    let key = Keys::generate().private;
    let attributes = String::from_iter((0..2_000).map(|n| format!(" a{n}=''")));
    for (xml, error) in [
        (
            format!("<!DOCTYPE a [<!ENTITY e 'e'>]>{}", request("r", "")),
            Error::Dtd,
        ),
        (
            request("r", &" ".repeat(1_000_000)),
            Error::TooLarge("the message", limits::MESSAGE_BYTES),
        ),
        (
            request("r", &("<a>".repeat(9_000) + &"</a>".repeat(9_000))),
            Error::TooComplex,
        ),
        (request("r", &format!("<a{attributes}/>")), Error::TooComplex),
        (
            request("r", &format!("<Issuer xmlns='{ASSERTION}'>other</Issuer>")),
            Error::Missing("Issuer"),
        ),
    ] {
        assert_eq!(
            Envelope::open(&Request.query(&xml, None, &key)).and_then(|it| it.read()),
            Err(error)
        );
    }
}

#[test]
fn metadata_yields_its_service_provider_or_the_reason_why_not() {
    let der = Keys::generate().new.certificate;
    let acs = |binding, more| {
        format!("<AssertionConsumerService Binding='urn:oasis:names:tc:SAML:2.0:bindings:HTTP-{binding}' {more}/>")
    };
    let role = format!(
        "<KeyDescriptor xmlns:ds='{DSIG}'>{}</KeyDescriptor>",
        signature::key_info(&der)
    )
    .repeat(2)
        + &acs("Artifact", "Location='https://a' index='0'")
        + &acs("POST", "Location='https://b' index='1'")
        + &acs("POST", "Location='https://c' index='7' isDefault='true'");
    let sp = |id| {
        format!(
            "<EntityDescriptor entityID='{id}'><SPSSODescriptor>{role}</SPSSODescriptor><Extensions/></EntityDescriptor>"
        )
    };
    let idp = "<EntityDescriptor entityID='idp'><IDPSSODescriptor/></EntityDescriptor>";
    let read = |entities: &str, id| {
        let text = format!(
            "\u{feff}\r\n<?xml version='1.0'?><EntitiesDescriptor xmlns='urn:oasis:names:tc:SAML:2.0:metadata'>{entities}</EntitiesDescriptor>"
        );
        let utf_16 = Vec::from_iter(text.encode_utf16().flat_map(u16::to_le_bytes));
        SpMetadata::read(&decode_text(&utf_16), id, 1_800_000_000_000)
    };
    let found = read(&(sp("Zoë") + idp), None).unwrap();
    assert_eq!(
        Vec::from_iter(found.consumers.iter().map(|it| (&*it.url, it.index))),
        [("https://c", Some(7)), ("https://b", Some(1))]
    );
    assert_eq!(
        (&*found.entity_id, found.signing.len(), found.encryption.unwrap().der),
        ("Zoë", 1, der)
    );
    assert_eq!(read(&(sp("a") + &sp("b")), Some("b")).unwrap().entity_id, "b");
    let old = sp("a").replace(
        "<SPSSODescriptor>",
        "<SPSSODescriptor protocolSupportEnumeration='1.1'>",
    );
    for (entities, code) in [
        (old + &sp("b"), "describes_without_saml_2"),
        (sp("b") + &sp("c"), "does_not_describe"),
    ] {
        assert_eq!(read(&entities, Some("a")).unwrap_err().code(), Some(code));
    }
    for (entities, code) in [
        (sp("a") + &sp("b"), "describes_several_service_providers"),
        (idp.to_owned(), "describes_identity_provider"),
        (String::new(), "describes_no_service_provider"),
        (sp("a' validUntil='2001-02-03T04:05:06.789"), "expired_on"),
        (sp("a").replace("POST", "Redirect"), "has_no_post_consumer"),
    ] {
        assert_eq!(read(&entities, None).unwrap_err().code(), Some(code));
    }
}
