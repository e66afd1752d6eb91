//! The HTTP-Redirect and HTTP-POST bindings (SAML Bindings, sections 3.4 and 3.5).

use data_encoding::BASE64;
use miniz_oxide::deflate::compress_to_vec;
use miniz_oxide::inflate::{TINFLStatus, decompress_to_vec_with_limit};
use quorate_signing::{PrivateKey, PublicKey};

use crate::signature::{self, RSA_SHA256};
use crate::{Error, limits, xml};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageKind {
    Request,
    Response,
}

impl MessageKind {
    fn field(self) -> &'static str {
        match self {
            Self::Request => "SAMLRequest",
            Self::Response => "SAMLResponse",
        }
    }

    /// The form that carries a message by HTTP-POST, encoded.
    pub fn form(self, xml: &str, relay_state: Option<&str>) -> String {
        self.encode(xml.as_bytes(), relay_state)
    }

    /// The signed query that carries a message by HTTP-Redirect.
    pub fn query(self, xml: &str, relay_state: Option<&str>, key: &PrivateKey) -> String {
        let append = |query, name, value: &str| {
            form_urlencoded::Serializer::for_suffix(query, 0)
                .append_pair(name, value)
                .finish()
        };
        let signed: String = append(
            self.encode(&compress_to_vec(xml.as_bytes(), 6), relay_state),
            "SigAlg",
            RSA_SHA256,
        );
        let signature = BASE64.encode(&key.sign(signed.as_bytes()));
        append(signed, "Signature", &signature)
    }

    /// Some SPs encode a query again to verify it, and leave exactly the unreserved characters of RFC 3986 as they are.
    fn encode(self, message: &[u8], relay_state: Option<&str>) -> String {
        form_urlencoded::Serializer::new(String::new())
            .append_pair(self.field(), &BASE64.encode(message))
            .extend_pairs(relay_state.map(|state| ("RelayState", state)))
            .finish()
            .replace("%7E", "~")
            .replace('*', "%2A")
    }
}

/// A message as it has arrived.
pub struct Envelope {
    pub(crate) xml: String,
    pub relay_state: Option<String>,
    query_signature: Option<QuerySignature>,
}

struct QuerySignature {
    /// The parameters as they were sent, because SPs differ in how they percent-encode.
    signed: String,
    algorithm: String,
    value: Vec<u8>,
}

impl Envelope {
    /// Opens a query or a form. Some SPs also deflate in a form, so either may be deflated.
    pub fn open(encoded: &str) -> Result<Self, Error> {
        let message = match (pair(encoded, "SAMLRequest")?, pair(encoded, "SAMLResponse")?) {
            (Some(message), None) | (None, Some(message)) => message,
            _ => return Err(Error::Missing("SAMLRequest")),
        };
        let (relay_state, algorithm) = (pair(encoded, "RelayState")?, pair(encoded, "SigAlg")?);
        let signature = pair(encoded, "Signature")?
            .map(base64)
            .transpose()?
            .filter(|it| !it.is_empty());
        let query_signature = signature.map(|signature| QuerySignature {
            signed: Vec::from_iter([Some(message), relay_state, algorithm].into_iter().flatten()).join("&"),
            algorithm: algorithm.map(value).unwrap_or_default(),
            value: signature,
        });
        let relay_state = relay_state.map(value).filter(|state| !state.is_empty());
        if relay_state
            .as_ref()
            .is_some_and(|state| state.len() > limits::RELAY_STATE_BYTES)
        {
            return Err(Error::TooLarge("RelayState", limits::RELAY_STATE_BYTES));
        }
        Ok(Self {
            xml: inflate(base64(message)?)?,
            relay_state,
            query_signature,
        })
    }

    /// The message, which has not been verified.
    pub fn xml(&self) -> &str {
        &self.xml
    }

    /// Checks that one of the keys has signed the message.
    pub fn verify(&self, keys: &[PublicKey]) -> Result<(), Error> {
        if let Some(query) = &self.query_signature {
            return signature::verify_bytes(keys, &query.algorithm, &query.signed, &query.value);
        }
        let document = xml::parse(&self.xml)?;
        match document
            .descendants()
            .filter(|node| node.has_tag_name((xml::DSIG, "Signature")))
            .count()
        {
            0 => Err(Error::Unsigned),
            1 => signature::verify(document.root_element(), keys),
            _ => Err(Error::Wrapped),
        }
    }
}

/// The text `name=value`, still encoded.
fn pair<'a>(encoded: &'a str, name: &'static str) -> Result<Option<&'a str>, Error> {
    let mut found = encoded.split('&').filter(|pair| pair.split('=').next() == Some(name));
    let first = found.next();
    found.next().map_or(Ok(first), |_| Err(Error::Missing(name)))
}

fn value(pair: &str) -> String {
    form_urlencoded::parse(pair.as_bytes())
        .map(|(_, value)| value)
        .collect()
}

/// Some SPs do not percent-encode `+`, which then arrives as a space.
fn base64(pair: &str) -> Result<Vec<u8>, Error> {
    xml::base64(&value(pair).replace(' ', "+"))
}

fn inflate(bytes: Vec<u8>) -> Result<String, Error> {
    let bytes = match decompress_to_vec_with_limit(&bytes, limits::MESSAGE_BYTES) {
        Ok(inflated) => inflated,
        Err(error) if error.status != TINFLStatus::HasMoreOutput && bytes.len() <= limits::MESSAGE_BYTES => bytes,
        Err(_) => return Err(Error::TooLarge("the message", limits::MESSAGE_BYTES)),
    };
    String::from_utf8(bytes).map_err(|_| Error::Invalid("the compression or character encoding"))
}
