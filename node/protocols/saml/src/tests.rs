use std::fs;
use std::process::Command;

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

    /// The output of xmlsec1, if it succeeds.
    fn xmlsec(&self, arguments: &str, xml: &str) -> Result<String, String> {
        let folder = tempfile::tempdir().unwrap();
        for (name, content) in [
            ("key", &self.new.pkcs8[..]),
            ("certificate", &self.new.certificate),
            ("xml", xml.as_bytes()),
        ] {
            fs::write(folder.path().join(name), content).unwrap();
        }
        let ids = [
            "Response",
            "Assertion",
            "AuthnRequest",
            "LogoutRequest",
            "LogoutResponse",
        ]
        .map(|name| ["--id-attr:ID", name]);
        let mut command = Command::new("xmlsec1");
        command
            .current_dir(&folder)
            .args(arguments.split(' '))
            .args(ids.as_flattened());
        let output = command
            .args(["--privkey-der", "key", "--trusted-der", "certificate", "xml"])
            .output()
            .unwrap();
        match output.status.success() {
            true => Ok(String::from_utf8(output.stdout).unwrap()),
            false => Err(String::from_utf8(output.stderr).unwrap()),
        }
    }
}

fn request(id: &str, content: &str) -> String {
    format!(
        r#"<p:AuthnRequest xmlns:p="{PROTOCOL}" ID="{id}" Version='2.0' ForceAuthn="1"><Issuer xmlns="{ASSERTION}"> s<!-- -->p </Issuer>{content}</p:AuthnRequest>"#
    )
}

#[test]
fn xmlsec_verifies_and_decrypts_every_form_of_message() {
    let (keys, value) = (Keys::generate(), "<&>\"' \t\r\n山田");
    let header = Header {
        id: [7; 20],
        issuer: "idp",
        destination: "https://sp.test/?a&b",
        in_response_to: value,
        now_ms: 1_800_000_000_123,
    };
    let name_id = NameId {
        format: "urn:format",
        value,
    };
    let attributes = &[Attribute {
        name: "urn:name",
        format: None,
        values: &[value.to_owned()],
    }];
    let plain = header.assertion(&Assertion {
        audience: "sp",
        name_id,
        session_index: "1",
        authenticated_ms: 0,
        context: "urn:mfa",
        attributes,
    });
    assert!(plain.contains(r#"NotBefore="2027-01-15T07:59:00Z""#));
    let verify = |name: &str, xml: &str| {
        keys.xmlsec(
            &format!("--verify --node-xpath //*[local-name()='{name}']/*[local-name()='Signature']"),
            xml,
        )
    };
    for (signs_assertion, signs_response) in [(true, true), (true, false), (false, true)] {
        for cipher in [None, Some(Cipher::Aes256Gcm), Some(Cipher::Aes256Cbc)] {
            let assertion = if signs_assertion {
                keys.sign(&plain)
            } else {
                plain.clone()
            };
            let assertion = cipher.map_or(assertion.clone(), |it| {
                encrypt(&assertion, it, &keys.new.certificate).unwrap()
            });
            let mut response = header.response(Status::Success, &assertion);
            if signs_response {
                response = keys.sign(&response);
                verify("Response", &response).unwrap();
                verify("Response", &response.replace("Success", "Other")).unwrap_err();
            }
            if cipher.is_some() {
                assert!(!response.contains("urn:mfa"));
                response = keys.xmlsec("--decrypt", &response).unwrap();
            }
            assert!(response.contains("urn:mfa"));
            assert_eq!(verify("Assertion", &response).is_ok(), signs_assertion);
        }
    }
    verify("Response", &keys.sign(&header.response(Status::NoPassive, ""))).unwrap();
    verify("LogoutRequest", &keys.sign(&header.logout_request(name_id, "1"))).unwrap();
    verify(
        "LogoutResponse",
        &keys.sign(&header.logout_response(Status::PartialLogout)),
    )
    .unwrap();
}

#[test]
fn signatures_by_xmlsec_verify_with_unusual_namespaces() {
    let keys = Keys::generate();
    let content = "\r\n <x xmlns='urn:d' xmlns:b='urn:a' xmlns:a='urn:b' xmlns:u='urn:u' a:z='1' b:z='&#9;' xml:lang='de' z='>'><y xmlns=''/><![CDATA[<]]><a:y xmlns:a='urn:c'/></x>";
    let template = keys.sign(&request("r", content));
    let list =
        r#"c14n#"><InclusiveNamespaces xmlns="http://www.w3.org/2001/10/xml-exc-c14n#" PrefixList="u p #default"/>"#;
    let exclusive = "http://www.w3.org/2001/10/xml-exc-c14n#";
    let unusual = template
        .replace("ForceAuthn", "xmlns:n='urn:n' xml:lang='fr' xml:id='i' ForceAuthn")
        .replace("<ds:SignedInfo>", "<ds:SignedInfo><!-- a<b -->");
    let mut templates = Vec::from_iter(
        [
            exclusive,
            "http://www.w3.org/2001/10/xml-exc-c14n#WithComments",
            "http://www.w3.org/TR/2001/REC-xml-c14n-20010315",
            "http://www.w3.org/TR/2001/REC-xml-c14n-20010315#WithComments",
            "http://www.w3.org/2006/12/xml-c14n11",
            "http://www.w3.org/2006/12/xml-c14n11#WithComments",
        ]
        .map(|form| unusual.replace(exclusive, form)),
    );
    templates.push(unusual.replace(&format!(r#"<ds:Transform Algorithm="{exclusive}"></ds:Transform>"#), ""));
    templates.push(template.replace(r#"c14n#">"#, list));
    for template in templates {
        let signed = keys.xmlsec("--sign", &template).unwrap();
        assert_eq!(keys.verify(&signed), Ok(()), "{signed}");
        assert_eq!(keys.verify(&signed.replace("urn:c", "urn:e")), Err(Error::Digest));
    }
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
