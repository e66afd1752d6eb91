//! Requests to other servers and to devices.

use quorate_chap::Response;
use zeroize::Zeroizing;

use crate::encode::{self, AttributeList, EncodeError};
use crate::{AttributeType, Authenticator, Code, SharedSecret, hidden};

/// A request under construction. It does not depend on a secret, so it can be encoded for several servers.
#[derive(Clone)]
pub struct Request {
    code: Code,
    attributes: AttributeList,
    password: Option<Zeroizing<Vec<u8>>>,
}

impl Request {
    /// An Access-Request, Status-Server, Accounting-Request or Disconnect-Request without attributes.
    pub fn new(code: Code) -> Self {
        Self {
            code,
            attributes: AttributeList::default(),
            password: None,
        }
    }

    /// Adds an attribute. With a value over 253 octets, [`Request::encode`] fails.
    #[must_use]
    pub fn attribute(mut self, kind: AttributeType, value: &[u8]) -> Self {
        self.attributes.push(kind, value);
        self
    }

    /// Sets User-Password. Servers accept at most 128 octets.
    #[must_use]
    pub fn password(mut self, password: &[u8]) -> Self {
        self.password = Some(Zeroizing::new(password.to_vec()));
        self
    }

    /// Adds a CHAP or MS-CHAPv2 response with its challenge.
    #[must_use]
    pub fn response(self, response: &Response) -> Self {
        match response {
            Response::Chap(chap) => self
                .attribute(
                    AttributeType::CHAP_PASSWORD,
                    &[&[chap.identifier][..], &chap.response].concat(),
                )
                .attribute(AttributeType::CHAP_CHALLENGE, &chap.challenge),
            Response::MsChapV2(mschap) => self.mschap(mschap),
        }
    }

    /// The encoded attributes and the password, so that another node can send the request. `None` if a value is too
    /// long.
    pub fn parts(&self) -> Option<(&[u8], Option<&[u8]>)> {
        Some((self.attributes.bytes()?, self.password.as_ref().map(|it| &it[..])))
    }

    /// The Access-Request with these [`Request::parts`]. `None` if they are malformed.
    pub fn from_parts(mut attributes: &[u8], password: Option<&[u8]>) -> Option<Self> {
        let mut request = Self::new(Code::AccessRequest);
        while let Some(&kind) = attributes.first() {
            let (attribute, rest) = attributes.split_at_checked(usize::from(*attributes.get(1)?))?;
            request = request.attribute(AttributeType(kind), attribute.get(2..)?);
            attributes = rest;
        }
        request.password = password.map(|it| Zeroizing::new(it.to_vec()));
        Some(request)
    }

    /// Encodes and signs the request. `random` must be unpredictable. Accounting-Request and Disconnect-Request ignore
    /// it, because their authenticator is a digest (RFC 2866 §3, RFC 5176 §2.3).
    ///
    /// # Errors
    /// [`EncodeError`] if a value or the packet is too long.
    pub fn encode(&self, identifier: u8, random: Authenticator, secret: &SharedSecret) -> Result<Vec<u8>, EncodeError> {
        let authenticator = if self.code.has_random_authenticator() {
            random
        } else {
            [0; 16]
        };
        let mut password = AttributeList::default();
        if let Some(plain) = &self.password {
            password.push(
                AttributeType::USER_PASSWORD,
                &hidden::encrypt(plain, secret, &authenticator),
            );
        }
        encode::signed(
            (self.code, identifier, &authenticator),
            &[&self.attributes, &password],
            secret,
        )
    }
}
