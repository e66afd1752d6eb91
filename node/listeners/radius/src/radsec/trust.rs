//! Which clients a RadSec connection may speak for. This is checked again for every packet.

use std::io;
use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::{Client, State, TlsProfileId};
use quorate_radius::SharedSecret;
use quorate_tls_profile::{Tls, Unsupported, names_of};
use tokio::net::TcpStream;
use tokio::time::Instant;
use tokio_rustls::rustls::pki_types::{CertificateDer, UnixTime};
use tokio_rustls::rustls::{
    self, CertificateError, ServerConfig, server::NoServerSessionStorage, sign::SingleCertAndKey,
};
use tokio_rustls::{TlsAcceptor, server::TlsStream};

use super::RadSec;
use crate::drops::DropReason;
use crate::limits::RADSEC_VERIFY_INTERVAL;
use crate::port::Candidate;

/// Why a connection is closed, with details for the log.
pub(super) struct Refusal(pub DropReason, pub String);

/// A peer whose certificate was verified.
pub(super) struct VerifiedPeer {
    source: IpAddr,
    profile: TlsProfileId,
    certificate: CertificateDer<'static>,
    intermediates: Vec<CertificateDer<'static>>,
    names: Vec<String>,
    /// The profile's certificates when the chain was last verified.
    tls: Arc<Tls>,
    verified: Instant,
    secrets: Arc<[SharedSecret]>,
}

/// The profile of the RadSec client with the most specific network. Disabled clients come last.
pub(super) fn profile_for(state: &State, source: IpAddr) -> Result<TlsProfileId, Refusal> {
    let profiles = state
        .client_candidates(source)
        .filter_map(|it| Some((it.enabled, it.radius().radsec.as_ref()?.profile)));
    let unknown = || Refusal(DropReason::UnknownClient, "it connected by RadSec".to_owned());
    Ok(profiles.min_by_key(|(enabled, _)| !enabled).ok_or_else(unknown)?.1)
}

impl VerifiedPeer {
    /// Performs the handshake, without a time limit.
    pub(super) async fn accept(
        radsec: &RadSec,
        stream: TcpStream,
        source: IpAddr,
    ) -> Result<(Self, TlsStream<TcpStream>), Refusal> {
        let profile = profile_for(&radsec.replica.state(), source)?;
        let tls = radsec
            .profiles
            .get(&radsec.replica.state(), profile)
            .ok_or_else(unusable)?;
        let stream = acceptor(&tls)?.accept(stream).await?;
        let chain = stream.get_ref().1.peer_certificates().unwrap_or_default();
        let (certificate, intermediates) = chain.split_first().ok_or(rustls::Error::NoCertificatesPresented)?;
        let peer = Self {
            source,
            profile,
            certificate: certificate.clone(),
            intermediates: intermediates.to_vec(),
            names: names_of(certificate),
            tls,
            verified: Instant::now(),
            secrets: Arc::new([SharedSecret::radsec()]),
        };
        Ok((peer, stream))
    }

    /// The clients that have this peer's address, profile and name now, including disabled ones. Never empty.
    pub(super) fn candidates(&mut self, radsec: &RadSec) -> Result<Vec<Candidate>, Refusal> {
        let state = radsec.replica.state();
        let tls = radsec.profiles.get(&state, self.profile).ok_or_else(unusable)?;
        if !Arc::ptr_eq(&tls, &self.tls) || self.verified.elapsed() >= RADSEC_VERIFY_INTERVAL {
            let verifier = tls.client_verifier().ok_or_else(unusable)?;
            verifier.verify_client_cert(&self.certificate, &self.intermediates, UnixTime::now())?;
            (self.tls, self.verified) = (tls, Instant::now());
        }
        let clients = state.client_candidates(self.source).filter(|client| self.is(client));
        let candidates = Vec::from_iter(clients.map(|client| Candidate {
            client: Arc::clone(client),
            secrets: Arc::clone(&self.secrets),
        }));
        match candidates.is_empty() {
            true => Err(Refusal(DropReason::CertificateName, format!("{:?}", self.names))),
            false => Ok(candidates),
        }
    }

    fn is(&self, client: &Client) -> bool {
        client.radius().radsec.as_ref().is_some_and(|peer| {
            peer.profile == self.profile && self.names.iter().any(|name| name.eq_ignore_ascii_case(&peer.name))
        })
    }
}

fn acceptor(tls: &Tls) -> Result<TlsAcceptor, Refusal> {
    let mut config = ServerConfig::builder_with_provider(quorate_tls::provider())
        .with_safe_default_protocol_versions()?
        .with_client_cert_verifier(tls.client_verifier().ok_or_else(unusable)?)
        .with_cert_resolver(Arc::new(SingleCertAndKey::from(tls.certified_key())));
    config.session_storage = Arc::new(NoServerSessionStorage {});
    config.send_tls13_tickets = 0;
    Ok(Arc::new(config).into())
}

fn unusable() -> Refusal {
    Refusal(
        DropReason::TlsHandshake,
        "the TLS profile is disabled or has no peer CAs".to_owned(),
    )
}

impl From<rustls::Error> for Refusal {
    fn from(error: rustls::Error) -> Self {
        let reason = match error {
            rustls::Error::InvalidCertRevocationList(_)
            | rustls::Error::InvalidCertificate(
                CertificateError::Revoked
                | CertificateError::UnknownRevocationStatus
                | CertificateError::ExpiredRevocationList
                | CertificateError::ExpiredRevocationListContext { .. },
            ) => DropReason::CertificateRevoked,
            rustls::Error::InvalidCertificate(_) | rustls::Error::NoCertificatesPresented => {
                DropReason::CertificateUntrusted
            }
            _ => DropReason::TlsHandshake,
        };
        let cause = Unsupported::of_error(&error).map_or_else(|| error.to_string(), ToString::to_string);
        Self(reason, cause)
    }
}

impl From<io::Error> for Refusal {
    fn from(error: io::Error) -> Self {
        match error.downcast::<rustls::Error>() {
            Ok(error) => error.into(),
            Err(error) => Self(DropReason::TlsHandshake, error.to_string()),
        }
    }
}
