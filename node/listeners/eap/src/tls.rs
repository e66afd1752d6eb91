//! A TLS connection over byte buffers: its keys, what its handshake proves, and why it has failed.

use std::io::{Read, Write};
use std::sync::{Arc, LazyLock};

use quorate_core::login::Credential;
use quorate_core::{Failure, RadiusMethod};
use quorate_tls_profile::SecurityId;
use rustls::crypto::CryptoProvider;
use rustls::pki_types::{CertificateDer, UnixTime};
use rustls::server::danger::ClientCertVerifier;
use rustls::sign::SingleCertAndKey;
use rustls::version::{TLS12, TLS13};
use rustls::{
    AlertDescription, CertificateError, Error, HandshakeKind, PeerIncompatible, ProtocolVersion, ServerConfig,
    ServerConnection,
};
use zeroize::Zeroizing;

use crate::limits::{CONNECTION_BYTES, IDENTITY_MAX_BYTES};
use crate::method::{Login, TlsSettings};
use crate::packet::{TLS, TTLS};
use crate::sessions::{NewSession, Sessions};
use crate::verifier::Verifier;

static PROVIDER: LazyLock<Arc<CryptoProvider>> = LazyLock::new(quorate_tls::provider);

pub(crate) struct Connection {
    /// The EAP type.
    kind: u8,
    tls: ServerConnection,
    sessions: Arc<Sessions>,
    /// Only for EAP-TLS.
    verifier: Option<Arc<Verifier>>,
    received_bytes: usize,
}

impl Connection {
    pub(crate) fn new(kind: u8, settings: &TlsSettings) -> Result<Self, Failure> {
        let versions: &[_] = if settings.allows_tls13 {
            &[&TLS13, &TLS12]
        } else {
            &[&TLS12]
        };
        let builder = ServerConfig::builder_with_provider(PROVIDER.clone());
        let builder = builder.with_protocol_versions(versions).map_err(explain)?;
        let verifier = (kind == TLS).then(|| Verifier::new(&settings.profile)).transpose()?;
        let builder = match &verifier {
            Some(verifier) => builder.with_client_cert_verifier(verifier.clone()),
            None => builder.with_no_client_auth(),
        };
        let mut config = builder.with_cert_resolver(Arc::new(SingleCertAndKey::from(settings.profile.certified_key())));
        let sessions = Arc::new(Sessions::new(kind, settings.sessions.clone()));
        config.session_storage = sessions.clone();
        config.send_tls13_tickets = usize::from(settings.sessions.is_some());
        Ok(Self {
            kind,
            tls: ServerConnection::new(Arc::new(config)).map_err(explain)?,
            sessions,
            verifier,
            received_bytes: 0,
        })
    }

    /// Processes TLS records, and returns the application data in them.
    pub(crate) fn read(&mut self, mut records: &[u8]) -> Result<Zeroizing<Vec<u8>>, Failure> {
        self.received_bytes += records.len();
        let mut length = 0;
        while !records.is_empty() {
            self.tls.read_tls(&mut records).map_err(|_| Failure::EapTooLarge)?;
            let state = self.tls.process_new_packets().map_err(explain)?;
            if state.peer_has_closed() {
                return Err(Failure::EapAbandoned);
            }
            length = state.plaintext_bytes_to_read();
        }
        let mut data = Zeroizing::new(vec![0; length]);
        self.tls
            .reader()
            .read_exact(&mut data)
            .map_err(|_| Failure::TlsFailed)?;
        Ok(data)
    }

    /// Returns the records that wait to be sent, followed by one with this application data if there is any.
    pub(crate) fn write(&mut self, data: &[u8]) -> Result<Vec<u8>, Failure> {
        self.tls.writer().write_all(data).map_err(|_| Failure::TlsFailed)?;
        let mut records = Vec::new();
        while self.tls.wants_write() {
            self.tls.write_tls(&mut records).map_err(|_| Failure::TlsFailed)?;
        }
        Ok(records)
    }

    pub(crate) fn has_unsent(&self) -> bool {
        self.tls.wants_write()
    }

    pub(crate) fn is_handshaking(&self) -> bool {
        self.tls.is_handshaking()
    }

    pub(crate) fn is_tls13(&self) -> bool {
        self.tls.protocol_version() == Some(ProtocolVersion::TLSv1_3)
    }

    pub(crate) fn is_resumed(&self) -> bool {
        self.tls.handshake_kind() == Some(HandshakeKind::Resumed)
    }

    /// An estimate of its memory. What was received can be kept in the transcript, the certificates and the session.
    pub(crate) fn bytes(&self) -> usize {
        CONNECTION_BYTES + 3 * self.received_bytes
    }

    /// The new session, if the supplicant has been sent all that it needs to resume it.
    pub(crate) fn take_session(&self) -> Option<NewSession> {
        self.sessions.captured.lock().take().filter(|_| !self.has_unsent())
    }

    /// MSK and EMSK (RFC 5216 §2.3, RFC 5281 §8, RFC 9427 §2.1). TLS 1.3 gives other bytes if fewer are requested.
    pub(crate) fn key_material(&self) -> Result<Zeroizing<[u8; 128]>, Failure> {
        match self.kind {
            kind if self.is_tls13() => self.export(b"EXPORTER_EAP_TLS_Key_Material", Some(&[kind])),
            TTLS => self.export(b"ttls keying material", None),
            _ => self.export(b"client EAP encryption", None),
        }
    }

    pub(crate) fn export<const N: usize>(
        &self,
        label: &[u8],
        context: Option<&[u8]>,
    ) -> Result<Zeroizing<[u8; N]>, Failure> {
        let mut output = Zeroizing::new([0; N]);
        self.tls
            .export_keying_material(&mut output[..], label, context)
            .map_err(explain)?;
        Ok(output)
    }

    /// The login that the finished handshake proves by itself: with a certificate, a resumed session, or both.
    pub(crate) fn login(&mut self, settings: &TlsSettings) -> Result<Option<Login>, Failure> {
        // A session ID is public. Only a handshake that has resumed the session proves anything.
        let stored = self.sessions.found.lock().take().filter(|_| self.is_resumed());
        let resumed = stored.map(|stored| Login {
            session: Some(stored.id),
            ..Login::new(stored.method, &stored.user_name, Credential::Absent)
        });
        if self.kind != TLS {
            return Ok(resumed);
        }
        let certificate = self.verified_certificate(settings)?;
        let name = match settings.allows_computers {
            true => quorate_tls_profile::user_or_computer_name(certificate, settings.user_field),
            false => quorate_tls_profile::user_name(certificate, settings.user_field),
        };
        let name = name
            .filter(|name| name.len() <= IDENTITY_MAX_BYTES)
            .ok_or(Failure::CertificateUnnamed)?;
        let sid = match quorate_tls_profile::security_id(certificate) {
            SecurityId::None => None,
            SecurityId::One(sid) => Some(sid.into()),
            SecurityId::Unusable => return Err(Failure::CertificateUnnamed),
        };
        Ok(Some(Login {
            sid,
            certificate: Some(self.issued_certificate().ok_or(Failure::CertificateUnnamed)?),
            ..resumed.unwrap_or_else(|| Login::new(RadiusMethod::EapTls, name.as_bytes(), Credential::Absent))
        }))
    }

    /// See [`Verifier::issued`].
    fn issued_certificate(&self) -> Option<Box<str>> {
        self.verifier.as_ref()?.issued.get().cloned()
    }

    /// What the audit says about the certificate of a failed handshake.
    pub(crate) fn rejected_certificate(&self) -> Option<Box<str>> {
        let unsupported = self.verifier.as_ref()?.unsupported.get().cloned();
        unsupported.or_else(|| self.issued_certificate())
    }

    /// rustls does not verify the certificate of a resumed session, which may have expired or been revoked since.
    /// A supplicant can also draw out a full handshake until after a revocation.
    fn verified_certificate(&mut self, settings: &TlsSettings) -> Result<&CertificateDer<'static>, Failure> {
        let chain = self.tls.peer_certificates().unwrap_or_default();
        let (certificate, intermediates) = chain.split_first().ok_or(Failure::CertificateUntrusted)?;
        let is_current = self
            .verifier
            .as_ref()
            .is_some_and(|it| Arc::ptr_eq(&it.profile, &settings.profile));
        if self.is_resumed() || !is_current {
            let verifier = self.verifier.insert(Verifier::new(&settings.profile)?);
            verifier
                .verify_client_cert(certificate, intermediates, UnixTime::now())
                .map_err(explain)?;
        }
        Ok(certificate)
    }
}

fn explain(error: Error) -> Failure {
    match error {
        _ if quorate_tls_profile::Unsupported::of_error(&error).is_some() => Failure::CertificateUnsupported,
        // The signature algorithms came with TLS 1.2, and rustls looks for them before it looks at the version.
        Error::PeerIncompatible(
            PeerIncompatible::SignatureAlgorithmsExtensionRequired | PeerIncompatible::Tls12NotOffered,
        ) => Failure::TlsTooOld,
        Error::PeerIncompatible(
            PeerIncompatible::NoCipherSuitesInCommon
            | PeerIncompatible::NoKxGroupsInCommon
            | PeerIncompatible::NoSignatureSchemesInCommon,
        ) => Failure::TlsNoCommonCipher,
        Error::AlertReceived(
            AlertDescription::UnknownCA
            | AlertDescription::BadCertificate
            | AlertDescription::UnsupportedCertificate
            | AlertDescription::CertificateExpired
            | AlertDescription::CertificateRevoked
            | AlertDescription::CertificateUnknown
            | AlertDescription::AccessDenied
            // OpenSSL sends these for a CA with the same name but another key, and for the wrong domain.
            | AlertDescription::DecryptError
            | AlertDescription::InternalError,
        ) => Failure::ServerCertificateRejected,
        Error::AlertReceived(AlertDescription::CloseNotify) => Failure::EapAbandoned,
        Error::InvalidCertificate(CertificateError::Revoked) => Failure::CertificateRevoked,
        Error::InvalidCertificate(
            CertificateError::Expired
            | CertificateError::ExpiredContext { .. }
            | CertificateError::NotValidYet
            | CertificateError::NotValidYetContext { .. },
        ) => Failure::CertificateExpired,
        Error::InvalidCertRevocationList(_)
        | Error::InvalidCertificate(
            CertificateError::UnknownRevocationStatus
            | CertificateError::ExpiredRevocationList
            | CertificateError::ExpiredRevocationListContext { .. },
        ) => Failure::RevocationUnknown,
        Error::InvalidCertificate(_) | Error::NoCertificatesPresented => Failure::CertificateUntrusted,
        _ => Failure::TlsFailed,
    }
}
