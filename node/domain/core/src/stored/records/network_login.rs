//! Logins by the RADIUS methods other than PAP, and the sessions that let a device re-authenticate.

use minicbor::{Decode, Encode};

use crate::{
    stored::{
        configured::{ClientId, ClientSettings},
        records::{Proof, RadiusMethod},
    },
    values::{
        digest::digest_16,
        ids::{Fingerprint, Sealed, SessionId},
    },
};

/// What the RADIUS method has established before the login starts.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NetworkLogin {
    #[n(0)]
    pub method: RadiusMethod,
    /// The subject and serial number of the verified certificate that names the user, up to 253 bytes.
    #[n(1)]
    pub certificate: Option<Box<str>>,
    /// The [`SealedTlsSession::id`] of the TLS session that was resumed.
    #[n(2)]
    pub session: Option<Fingerprint>,
    /// Whether the codes were waived because the station is remembered. The login conversation sets this.
    #[n(3)]
    pub is_remembered: bool,
    /// The subject and serial number of a certificate that a trusted CA has issued, but that was not accepted. It is
    /// only for the audit, and proves nothing: anyone can send a copy of a certificate. For an unsupported certificate,
    /// it names the algorithm or extension instead.
    #[n(4)]
    pub rejected_certificate: Option<Box<str>>,
    /// Set if the device knows an EAP login by another name than the one that is authenticated.
    #[n(5)]
    pub outer_name: Option<OuterName>,
    /// The Active Directory SID in the verified certificate, if it has one.
    #[n(6)]
    pub sid: Option<Box<str>>,
}

/// The User-Name of an EAP conversation. The user chooses it, and some devices grant rights by it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct OuterName {
    /// Without a code, and up to 253 bytes.
    #[n(0)]
    pub name: Box<str>,
    #[n(1)]
    pub owner: NameOwner,
    /// A digest of Acct-Session-Id, if the request has one.
    #[n(2)]
    pub session: Option<Fingerprint>,
}

/// Whom an outer name means, as the receiving node has looked it up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum NameOwner {
    /// Another user, or it is not known that it means no other user.
    #[n(0)]
    OtherUser,
    #[n(1)]
    SameUser,
    /// For example `anonymous`.
    #[n(2)]
    NoUser,
}

impl OuterName {
    /// The digest of an Acct-Session-Id.
    pub fn session_of(acct_session_id: &[u8]) -> Fingerprint {
        Fingerprint(digest_16(b"accounting session", &[acct_session_id]))
    }

    /// Whether the client accepts a login under this name.
    pub(crate) fn is_allowed_by(&self, client: &ClientSettings) -> bool {
        match self.owner {
            NameOwner::SameUser => true,
            NameOwner::NoUser => !client.radius().requires_own_outer_name,
            NameOwner::OtherUser => false,
        }
    }
}

impl NetworkLogin {
    /// A login in which nothing has been proven yet.
    pub fn new(method: RadiusMethod) -> Self {
        NetworkLogin {
            method,
            certificate: None,
            session: None,
            is_remembered: false,
            rejected_certificate: None,
            outer_name: None,
            sid: None,
        }
    }
}

impl ClientSettings {
    /// One login for each way in which the allowed methods are planned: with a password, and with a certificate. `None`
    /// stands for a method with prompts, which can do everything that the others can.
    pub fn typical_logins(&self) -> impl Iterator<Item = Option<NetworkLogin>> {
        let methods = &self.radius().methods;
        let others = methods.iter().filter(|it| **it != RadiusMethod::EapTls);
        let is_usable = |method: RadiusMethod| !(self.modes.passcode_only && method.is_tunnelled());
        let best = others.max_by_key(|it| (is_usable(**it), it.has_prompts()));
        let by_password = best.map(|it| (!it.has_prompts() || !is_usable(*it)).then(|| NetworkLogin::new(*it)));
        let by_certificate = methods.contains(&RadiusMethod::EapTls).then(|| NetworkLogin {
            certificate: Some(Box::default()),
            ..NetworkLogin::new(RadiusMethod::EapTls)
        });
        by_password.into_iter().chain(by_certificate.map(Some))
    }

    /// Whether users can be asked for more input with any of the allowed methods.
    pub(crate) fn can_prompt(&self) -> bool {
        self.modes.two_step && self.radius().methods.iter().any(|it| it.has_prompts())
    }

    /// Whether the user can be asked for more input during this login.
    pub(crate) fn has_prompts(&self, network: Option<&NetworkLogin>) -> bool {
        self.modes.two_step && network.is_none_or(|it| it.method.has_prompts())
    }
}

/// A login of one device that passed every factor. The device can rely on it when it re-authenticates.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NetworkSession {
    #[n(0)]
    pub client: ClientId,
    #[n(1)]
    pub method: RadiusMethod,
    #[n(2)]
    pub proof: Proof,
    /// The sum of the epochs of client and user, so that a disable or a lock ends the session.
    #[n(3)]
    pub epochs: u32,
    /// When it ends at the latest, in ms since 1970. Re-authentication does not extend it.
    #[n(4)]
    pub expires_ms: u64,
    /// The latest accepted request.
    #[n(5)]
    pub verdict: Fingerprint,
    /// False until the EAP conversation has succeeded. It can still fail after the verdict, in cryptobinding.
    #[n(6)]
    pub is_complete: bool,
    #[n(7)]
    pub tls: Option<SealedTlsSession>,
    /// The printable part of the Calling-Station-Id, for lists.
    #[n(8)]
    pub station: Option<Box<str>>,
}

/// What a node needs to resume a TLS session.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SealedTlsSession {
    /// A digest of the session ID or ticket.
    #[n(0)]
    pub id: Fingerprint,
    /// It is never sealed again: a rotation of the application key ends all sessions.
    #[n(1)]
    pub secret: Sealed,
}

impl SealedTlsSession {
    /// The digest of a session ID or ticket.
    pub fn id_of(id: &[u8]) -> Fingerprint {
        Fingerprint(digest_16(b"tls session", &[id]))
    }
}

impl NetworkSession {
    /// A user has one session for each client and Calling-Station-Id.
    pub(crate) fn id_of(client: ClientId, station: &[u8]) -> SessionId {
        let digest = digest_16(b"station", &[&client.0.to_be_bytes(), station]);
        SessionId(u128::from_be_bytes(digest) as u64)
    }
}
