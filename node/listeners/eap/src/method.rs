//! What all methods work with: their settings, the logins that they produce, and the verdicts that they get.

use std::sync::Arc;

use quorate_chap::{MsChapV2, Response};
use quorate_core::login::Credential;
use quorate_core::{Failure, Fingerprint, RadiusMethod};
use quorate_tls_profile::{Tls, UserField};
use zeroize::Zeroizing;

use crate::limits::PASSWORD_MAX_BYTES;
use crate::sessions::{NewSession, SessionLookup};

/// The settings of one conversation.
pub struct Settings {
    /// The allowed methods, in the order in which they are offered.
    pub methods: Box<[RadiusMethod]>,
    /// Whether MS-CHAPv2 can work for an identity inside a tunnel. If not, the other methods are offered before it.
    pub can_check_mschapv2: IdentityTest,
    /// Whether PEAP fails if the supplicant ignores the cryptobinding request.
    pub requires_cryptobinding: bool,
    /// Without these, methods that need TLS fail.
    pub tls: Option<TlsSettings>,
    /// Fresh random bytes for EAP-MSCHAPv2.
    pub challenge: [u8; 16],
    /// Fresh random bytes for cryptobinding.
    pub nonce: [u8; 32],
}

/// A question about an identity. The supplicant learns the answer before it has proven anything.
pub type IdentityTest = Box<dyn Fn(&[u8]) -> bool + Send + Sync>;

/// The settings of the methods that use TLS.
pub struct TlsSettings {
    pub profile: Arc<Tls>,
    pub allows_tls13: bool,
    /// The field of an EAP-TLS certificate that names its user.
    pub user_field: UserField,
    /// Whether a certificate that names no user can name a computer.
    pub allows_computers: bool,
    /// `None` turns resumption off.
    pub sessions: Option<SessionLookup>,
}

/// What the supplicant has presented. It contains secrets, so it has no `Debug`.
#[derive(Clone)]
pub struct Login {
    /// `None` if the conversation failed before a method was agreed.
    pub method: Option<RadiusMethod>,
    /// Never the identity outside a tunnel, so it is empty for early failures. It may end with a code.
    pub user_name: Zeroizing<Vec<u8>>,
    pub credential: Credential,
    /// The subject and serial number of the verified certificate.
    pub certificate: Option<Box<str>>,
    /// The Active Directory SID in that certificate.
    pub sid: Option<Box<str>>,
    /// See [`quorate_core::NetworkLogin::rejected_certificate`].
    pub rejected_certificate: Option<Box<str>>,
    /// The session that the supplicant has resumed.
    pub session: Option<Fingerprint>,
}

/// Nothing has been presented.
impl Default for Login {
    fn default() -> Self {
        Self {
            method: None,
            user_name: Zeroizing::default(),
            credential: Credential::Absent,
            certificate: None,
            sid: None,
            rejected_certificate: None,
            session: None,
        }
    }
}

impl Login {
    /// A login that only records why a conversation has failed.
    pub fn refused(failure: Failure) -> Self {
        Self {
            credential: Credential::Refused(failure),
            ..Self::default()
        }
    }

    /// Whether the conversation has failed, whatever the verdict is.
    pub fn is_refused(&self) -> bool {
        matches!(self.credential, Credential::Refused(_))
    }

    pub(crate) fn new(method: RadiusMethod, user_name: &[u8], credential: Credential) -> Self {
        Self {
            method: Some(method),
            user_name: user_name.to_vec().into(),
            credential,
            ..Self::default()
        }
    }

    pub(crate) fn typed(method: RadiusMethod, user_name: &[u8], mut text: &[u8]) -> Result<Self, Failure> {
        // Supplicants pad a password with zeros to hide its length.
        while let [rest @ .., 0] = text {
            text = rest;
        }
        if text.len() > PASSWORD_MAX_BYTES {
            return Err(Failure::EapTooLarge);
        }
        Ok(Self::new(method, user_name, Credential::Typed(text.to_vec().into())))
    }

    pub(crate) fn mschap(method: RadiusMethod, user_name: &[u8], response: MsChapV2) -> Self {
        Self::new(
            method,
            user_name,
            Credential::Response(Box::new(Response::MsChapV2(response))),
        )
    }
}

/// The caller's decision on a [`Login`].
#[derive(Clone, Copy)]
pub enum Verdict<'a> {
    /// Every factor has passed. An MS-CHAPv2 login fails without the server's proof.
    Accept(Option<&'a quorate_chap::Success>),
    /// The user has to answer this prompt. Methods other than GTC fail.
    Prompt(&'a str),
    /// Only MS-CHAPv2 can say why.
    Reject(quorate_chap::MsChapError),
}

/// The two halves of a master session key. The directions are those of the NAS.
pub struct Keys {
    pub receive: Zeroizing<Vec<u8>>,
    pub send: Zeroizing<Vec<u8>>,
}

impl Keys {
    pub(crate) fn new(receive: &[u8], send: &[u8]) -> Self {
        Self {
            receive: receive.to_vec().into(),
            send: send.to_vec().into(),
        }
    }

    /// From at least 64 bytes of key material (RFC 5216 §2.3).
    pub(crate) fn from_material(material: &[u8]) -> Self {
        Self::new(&material[..32], &material[32..64])
    }
}

/// What one layer asks of the layer around it.
pub(crate) enum Next {
    Send(Vec<u8>),
    Check(Login),
    Succeed(Option<Keys>),
    Fail,
}

/// What the layers of a conversation share.
pub(crate) struct Context {
    pub settings: Settings,
    /// The identifier of the request that is being written.
    pub identifier: u8,
    /// The longest packet that the link to the supplicant carries.
    pub packet_bytes: usize,
    /// The name under which a failure is recorded.
    pub user_name: Zeroizing<Vec<u8>>,
    /// The TLS session of a tunnel that has succeeded.
    pub session: Option<NewSession>,
}
