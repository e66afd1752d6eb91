//! Which certificates are trusted: those of certificate authorities, or pinned ones.
//!
//! A pinned certificate is trusted by itself: name, dates and issuer are not checked. The handshake still proves that
//! the server has its private key.

use std::{collections::BTreeSet, fs::File, io, io::Read, path::Path, sync::Arc, time::Instant};

use parking_lot::Mutex;
use quorate_message::{Message, msg};
use rustls::{
    CertificateError, DigitallySignedStruct, OtherError, RootCertStore, SignatureScheme,
    client::{
        WebPkiServerVerifier,
        danger::{HandshakeSignatureValid, ServerCertVerified, ServerCertVerifier},
    },
    crypto::{CryptoProvider, verify_tls12_signature, verify_tls13_signature, verify_tls13_signature_with_raw_key},
    pki_types::{CertificateDer, ServerName, SubjectPublicKeyInfoDer, UnixTime},
};
use sha2::{Digest, Sha256};
use webpki::RawPublicKeyEntity;
use x509_parser::prelude::{FromDer, X509Certificate};
use zeroize::Zeroizing;

use crate::{
    certificate::{CertificateRefused, Leaf, complaint},
    limits::{PEM_BYTES, SYSTEM_AUTHORITIES_FRESH},
};

/// Whom a TLS client trusts.
#[derive(Debug, Clone)]
pub enum Trust {
    /// Servers whose certificate one of these has signed.
    Authorities(Authorities),
    /// Exactly these certificates, by the SHA-256 of their DER form.
    Pinned(Vec<[u8; 32]>),
    /// Servers whose certificate was signed by an authority that is known only by its fingerprint. The server must send
    /// that authority's certificate along with its own.
    PinnedAuthorities {
        /// The SHA-256 of the DER form of each authority's certificate.
        pins: Vec<[u8; 32]>,
        /// Further authorities that are trusted as well.
        others: Option<Authorities>,
        /// A certificate with one of these names in its subject is not trusted, whichever authority has signed it.
        removed: BTreeSet<String>,
    },
}

/// Certificate authorities, at least one.
#[derive(Debug, Clone)]
pub struct Authorities(Arc<RootCertStore>);

/// Why a PEM text cannot be used: the rest of a sentence that begins with where it is from.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{}", self.message())]
pub enum Unusable {
    /// There is no certificate that can be read and used.
    Certificate(Message),
    /// There is no usable private key.
    #[error("contains no private key: {0}")]
    Key(String),
    /// The certificate does not belong to the key, or is of a kind that cannot be used.
    #[error("cannot be used with its key: {0}")]
    Pair(String),
}

impl Unusable {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Certificate(problem) => problem.clone(),
            _ => Message::verbatim(self),
        }
    }
}

/// The package ca-certificates is missing.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("{}", msg::no_system_authorities())]
pub struct NoSystemAuthorities;

impl Authorities {
    /// Those that the operating system trusts.
    ///
    /// # Errors
    /// [`NoSystemAuthorities`].
    pub fn system() -> Result<Self, NoSystemAuthorities> {
        static KNOWN: Mutex<Option<(Instant, Authorities)>> = Mutex::new(None);
        let mut known = KNOWN.lock();
        match &*known {
            Some((read, authorities)) if read.elapsed() < SYSTEM_AUTHORITIES_FRESH => return Ok(authorities.clone()),
            _ => {}
        }
        let mut store = RootCertStore::empty();
        store.add_parsable_certificates(rustls_native_certs::load_native_certs().certs);
        if store.is_empty() {
            return Err(NoSystemAuthorities);
        }
        let (_, authorities) = known.insert((Instant::now(), Self(Arc::new(store))));
        Ok(authorities.clone())
    }

    /// The certificates in any form that [`quorate_pem`] reads. Those that cannot be used are skipped.
    ///
    /// # Errors
    /// [`Unusable`], if the text is damaged or no certificate can be used.
    pub fn from_pem(pem: &[u8]) -> Result<Self, Unusable> {
        let mut store = RootCertStore::empty();
        let mut unusable = msg::has_no_pem_certificate();
        for certificate in certificates(pem)? {
            if let Err(error) = store.add(certificate) {
                unusable = msg::has_unusable_certificate(error);
            }
        }
        match store.is_empty() {
            true => Err(Unusable::Certificate(unusable)),
            false => Ok(Self(Arc::new(store))),
        }
    }

    /// These and the others.
    #[must_use]
    pub fn and(&self, others: &Self) -> Self {
        let roots = self.0.roots.iter().chain(&others.0.roots);
        Self(Arc::new(roots.cloned().collect()))
    }
}

/// All certificates in a file; at least one.
pub(crate) fn certificates(pem: &[u8]) -> Result<Vec<CertificateDer<'static>>, Unusable> {
    let all = quorate_pem::certificates(pem).map_err(|why| Unusable::Certificate(why.message()))?;
    Ok(all.into_iter().map(CertificateDer::from).collect())
}

/// Reads a file with certificates or a key.
///
/// # Errors
/// It cannot be read, or is larger than [`PEM_BYTES`].
pub fn read_pem(file: &Path) -> io::Result<Zeroizing<Vec<u8>>> {
    let file = File::open(file)?;
    let length = file.metadata()?.len();
    if length > PEM_BYTES {
        return Err(io::Error::other(format!("it is larger than {PEM_BYTES} bytes")));
    }
    // As long as the file, so that no copy of a key is left behind when the buffer grows.
    let mut pem = Zeroizing::new(Vec::with_capacity(usize::try_from(length).unwrap_or_default() + 1));
    file.take(PEM_BYTES).read_to_end(&mut pem)?;
    Ok(pem)
}

/// Verifies servers' certificates, and says of a rejected one whose it is.
#[derive(Debug)]
pub(crate) struct Verifier {
    trust: Trust,
    provider: Arc<CryptoProvider>,
}

impl Verifier {
    pub(crate) fn new(trust: Trust, provider: Arc<CryptoProvider>) -> Self {
        Self { trust, provider }
    }

    /// The key of a pinned certificate. rustls cannot read version 1, or unknown critical extensions.
    fn pinned_key(&self, certificate: &CertificateDer<'_>) -> Option<SubjectPublicKeyInfoDer<'static>> {
        let Trust::Pinned(_) = self.trust else { return None };
        let (_, parsed) = X509Certificate::from_der(certificate).ok()?;
        Some(parsed.public_key().raw.to_vec().into())
    }

    fn is_removed(&self, certificate: &CertificateDer<'_>) -> bool {
        let Trust::PinnedAuthorities { removed, .. } = &self.trust else {
            return false;
        };
        Leaf::of(certificate)
            .subject_values()
            .any(|name| removed.contains(name))
    }

    /// Verifies chains for a server that sent these intermediates. `None` if no authority is trusted.
    fn authorities(&self, intermediates: &[CertificateDer<'_>]) -> Option<Arc<WebPkiServerVerifier>> {
        let store = match &self.trust {
            Trust::Authorities(Authorities(store)) => Arc::clone(store),
            Trust::Pinned(_) => return None,
            Trust::PinnedAuthorities { pins, others, .. } => {
                let mut store = others.as_ref().map_or_else(RootCertStore::empty, |it| (*it.0).clone());
                store.add_parsable_certificates(intermediates.iter().filter(|it| is_pinned(pins, it)).cloned());
                Arc::new(store)
            }
        };
        let builder = WebPkiServerVerifier::builder_with_provider(store, Arc::clone(&self.provider));
        builder.build().ok()
    }
}

fn is_pinned(pins: &[[u8; 32]], certificate: &CertificateDer<'_>) -> bool {
    pins.contains(&Sha256::digest(certificate).into())
}

impl ServerCertVerifier for Verifier {
    fn verify_server_cert(
        &self,
        end_entity: &CertificateDer<'_>,
        intermediates: &[CertificateDer<'_>],
        server_name: &ServerName<'_>,
        ocsp_response: &[u8],
        now: UnixTime,
    ) -> Result<ServerCertVerified, rustls::Error> {
        if matches!(&self.trust, Trust::Pinned(pins) if is_pinned(pins, end_entity)) {
            return Ok(ServerCertVerified::assertion());
        }
        let why = match self.authorities(intermediates) {
            Some(_) if self.is_removed(end_entity) => msg::certificate_of_removed_node(),
            Some(authorities) => {
                let verified =
                    authorities.verify_server_cert(end_entity, intermediates, server_name, ocsp_response, now);
                match verified {
                    Ok(verified) => return Ok(verified),
                    Err(error) => complaint(&error, server_name),
                }
            }
            None => msg::certificate_not_pinned(),
        };
        let leaf = Leaf::of(end_entity);
        let refused = Arc::new(CertificateRefused { why, leaf });
        Err(CertificateError::Other(OtherError(refused)).into())
    }

    fn verify_tls12_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let supported = &self.provider.signature_verification_algorithms;
        let Some(key) = self.pinned_key(cert) else {
            return verify_tls12_signature(message, cert, dss, supported);
        };
        let key = RawPublicKeyEntity::try_from(&key).map_err(|_| CertificateError::BadEncoding)?;
        // In TLS 1.2, a scheme does not name the curve, so it has several algorithms.
        let of_scheme = supported.mapping.iter().filter(|(scheme, _)| *scheme == dss.scheme);
        let mut algorithms = of_scheme.flat_map(|(_, algorithms)| algorithms.iter());
        match algorithms.any(|it| key.verify_signature(*it, message, dss.signature()).is_ok()) {
            true => Ok(HandshakeSignatureValid::assertion()),
            false => Err(CertificateError::BadSignature.into()),
        }
    }

    fn verify_tls13_signature(
        &self,
        message: &[u8],
        cert: &CertificateDer<'_>,
        dss: &DigitallySignedStruct,
    ) -> Result<HandshakeSignatureValid, rustls::Error> {
        let supported = &self.provider.signature_verification_algorithms;
        match self.pinned_key(cert) {
            Some(key) => verify_tls13_signature_with_raw_key(message, &key, dss, supported),
            None => verify_tls13_signature(message, cert, dss, supported),
        }
    }

    fn supported_verify_schemes(&self) -> Vec<SignatureScheme> {
        self.provider.signature_verification_algorithms.supported_schemes()
    }
}
