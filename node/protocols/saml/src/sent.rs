//! The messages that the IdP sends, before they are signed.

use data_encoding::{BASE64, HEXLOWER};
use quorate_signing::{Certificate, Cipher};

use crate::signature::key_info;
use crate::xml::{ASSERTION, DSIG, PROTOCOL, element, escape, time};
use crate::{Error, limits};

const XENC: &str = "http://www.w3.org/2001/04/xmlenc#";

/// What every message starts with.
pub struct Header<'a> {
    /// Random.
    pub id: [u8; 20],
    pub issuer: &'a str,
    pub destination: &'a str,
    /// Empty if the message answers no request.
    pub in_response_to: &'a str,
    pub now_ms: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Status {
    Success,
    PartialLogout,
    NoPassive,
    NoAuthnContext,
    InvalidNameIdPolicy,
    UnknownPrincipal,
    RequestDenied,
}

#[derive(Clone, Copy)]
pub struct NameId<'a> {
    pub format: &'a str,
    pub value: &'a str,
}

pub struct Assertion<'a> {
    pub audience: &'a str,
    pub name_id: NameId<'a>,
    pub session_index: &'a str,
    pub authenticated_ms: u64,
    pub context: &'a str,
    pub attributes: &'a [Attribute<'a>],
}

pub struct Attribute<'a> {
    pub name: &'a str,
    /// The URI of its `NameFormat`. Without one, a name that has a colon counts as a URI.
    pub format: Option<&'a str>,
    pub values: &'a [String],
}

impl Header<'_> {
    /// `assertion` is empty unless the status is a success.
    pub fn response(&self, status: Status, assertion: &str) -> String {
        self.message("samlp:Response", &(status.xml() + assertion))
    }

    /// The ID of the message, which a response repeats.
    pub fn message_id(&self) -> String {
        self.id_with("_m")
    }

    pub fn logout_request(&self, name_id: NameId<'_>, session_index: &str) -> String {
        self.message(
            "samlp:LogoutRequest",
            &(name_id.xml() + &element("samlp:SessionIndex", &[], &escape(session_index))),
        )
    }

    pub fn logout_response(&self, status: Status) -> String {
        self.message("samlp:LogoutResponse", &status.xml())
    }

    /// The assertion for the response with this header.
    pub fn assertion(&self, assertion: &Assertion<'_>) -> String {
        let (from, until) = (
            time(self.now_ms.saturating_sub(limits::CLOCK_SKEW_MS)),
            time(self.now_ms + limits::ASSERTION_MS),
        );
        let data = [
            ("InResponseTo", self.in_response_to),
            ("NotOnOrAfter", &until),
            ("Recipient", self.destination),
        ];
        let data = element("saml:SubjectConfirmationData", &data, "");
        let bearer = element(
            "saml:SubjectConfirmation",
            &[("Method", "urn:oasis:names:tc:SAML:2.0:cm:bearer")],
            &data,
        );
        let nested = |outer, inner, text| element(outer, &[], &element(inner, &[], &escape(text)));
        let audience = nested("saml:AudienceRestriction", "saml:Audience", assertion.audience);
        let context = nested("saml:AuthnContext", "saml:AuthnContextClassRef", assertion.context);
        let session = [
            ("AuthnInstant", &*time(assertion.authenticated_ms)),
            ("SessionIndex", assertion.session_index),
        ];
        let content = element("saml:Subject", &[], &(assertion.name_id.xml() + &bearer))
            + &element(
                "saml:Conditions",
                &[("NotBefore", &from), ("NotOnOrAfter", &until)],
                &audience,
            )
            + &element("saml:AuthnStatement", &session, &context)
            + &attribute_statement(assertion.attributes);
        self.issued("saml:Assertion", &self.id_with("_a"), &[], &content)
    }

    fn message(&self, name: &str, content: &str) -> String {
        let own = [
            ("xmlns:samlp", PROTOCOL),
            ("Destination", self.destination),
            ("InResponseTo", self.in_response_to),
        ];
        self.issued(name, &self.message_id(), &own, content)
    }

    fn id_with(&self, prefix: &str) -> String {
        format!("{prefix}{}", HEXLOWER.encode(&self.id))
    }

    fn issued(&self, name: &str, id: &str, own: &[(&str, &str)], content: &str) -> String {
        let now = time(self.now_ms);
        let common = [
            ("xmlns:saml", ASSERTION),
            ("ID", id),
            ("IssueInstant", &now),
            ("Version", "2.0"),
        ];
        element(
            name,
            &[own, &common].concat(),
            &(element("saml:Issuer", &[], &escape(self.issuer)) + content),
        )
    }
}

impl Status {
    fn xml(self) -> String {
        let codes: &[&str] = match self {
            Self::Success => &["Success"],
            Self::PartialLogout => &["Success", "PartialLogout"],
            Self::NoPassive => &["Responder", "NoPassive"],
            Self::NoAuthnContext => &["Responder", "NoAuthnContext"],
            Self::InvalidNameIdPolicy => &["Requester", "InvalidNameIDPolicy"],
            Self::UnknownPrincipal => &["Responder", "UnknownPrincipal"],
            Self::RequestDenied => &["Responder", "RequestDenied"],
        };
        let around = |inner: String, code| {
            element(
                "samlp:StatusCode",
                &[("Value", &format!("urn:oasis:names:tc:SAML:2.0:status:{code}"))],
                &inner,
            )
        };
        element("samlp:Status", &[], &codes.iter().rfold(String::new(), around))
    }
}

impl NameId<'_> {
    fn xml(self) -> String {
        element("saml:NameID", &[("Format", self.format)], &escape(self.value))
    }
}

fn attribute_statement(attributes: &[Attribute<'_>]) -> String {
    let attribute = |&Attribute { name, format, values }: &Attribute<'_>| {
        let format = match format {
            Some(format) => format,
            None if name.contains(':') => "urn:oasis:names:tc:SAML:2.0:attrname-format:uri",
            None => "",
        };
        let values = values
            .iter()
            .map(|value| element("saml:AttributeValue", &[], &escape(value)));
        element(
            "saml:Attribute",
            &[("Name", name), ("NameFormat", format)],
            &String::from_iter(values),
        )
    };
    // The schema does not allow an empty statement.
    match attributes {
        [] => String::new(),
        _ => element(
            "saml:AttributeStatement",
            &[],
            &String::from_iter(attributes.iter().map(attribute)),
        ),
    }
}

/// Turns an assertion into an `EncryptedAssertion`.
pub fn encrypt(assertion: &str, cipher: Cipher, certificate: &[u8]) -> Result<String, Error> {
    let encrypted = Certificate::from_der(certificate).and_then(|it| it.key.encrypt(cipher, assertion.as_bytes()));
    let encrypted = encrypted.map_err(|_| Error::Invalid("the encryption certificate"))?;
    let content = |algorithm: &str, key_info: &str, bytes: &[u8]| {
        element("xenc:EncryptionMethod", &[("Algorithm", algorithm)], "")
            + key_info
            + &element(
                "xenc:CipherData",
                &[],
                &element("xenc:CipherValue", &[], &BASE64.encode(bytes)),
            )
    };
    let key = content(&format!("{XENC}rsa-oaep-mgf1p"), &key_info(certificate), &encrypted.key);
    let key = element(
        "ds:KeyInfo",
        &[("xmlns:ds", DSIG)],
        &element("xenc:EncryptedKey", &[], &key),
    );
    let algorithm = match cipher {
        Cipher::Aes256Gcm => "http://www.w3.org/2009/xmlenc11#aes256-gcm",
        Cipher::Aes256Cbc => "http://www.w3.org/2001/04/xmlenc#aes256-cbc",
    };
    let attributes = [("xmlns:xenc", XENC), ("Type", &format!("{XENC}Element"))];
    let data = element(
        "xenc:EncryptedData",
        &attributes,
        &content(algorithm, &key, &encrypted.content),
    );
    Ok(element("saml:EncryptedAssertion", &[], &data))
}
