//! TLS to syslog servers and webhooks, over `quorate-outbound`.
//!
//! Files are read for every connection, so that a renewed certificate is used from the next one on, and a missing file
//! fails the connection, not the node.

use std::path::{Path, PathBuf};

use quorate_message::{Message, msg};
use quorate_outbound::{
    Authorities, BoxStream, CertificateRefused, Identity, NoSystemAuthorities, Tls, Trust, Unusable, read_pem,
};
use tokio::net::TcpStream;
use zeroize::Zeroizing;

/// Why a TLS connection failed.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.message())]
pub enum TlsError {
    /// A file cannot be read.
    Unreadable { file: PathBuf, source: std::io::Error },
    /// A file does not have the expected content.
    Unusable { file: PathBuf, source: Unusable },
    /// PEM text does not have the expected content.
    Pem(#[from] Unusable),
    /// No CA is configured, and the system has none.
    NoAuthorities(#[from] NoSystemAuthorities),
    /// The server's certificate is not trusted.
    Certificate {
        server: String,
        source: Box<CertificateRefused>,
    },
    /// The handshake failed for another reason.
    Handshake {
        server: String,
        source: quorate_outbound::TlsError,
    },
}

impl TlsError {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Unreadable { file, source } => msg::local_file_unreadable(file.display(), source),
            Self::Unusable { file, source } => msg::local_file_unusable(file.display(), source.message()),
            Self::Pem(source) => msg::settings_unusable(source.message()),
            Self::NoAuthorities(_) => msg::no_system_authorities(),
            Self::Certificate { server, source } => msg::server_not_trusted(server, source.message()),
            Self::Handshake { server, source } => msg::handshake_failed(server, source.message()),
        }
    }
}

/// The certificates for a connection as PEM text, in place of files.
#[derive(Clone, PartialEq, Eq)]
pub struct Pem {
    /// The trusted CAs.
    pub ca: Box<str>,
    /// This node's certificate chain and key.
    pub identity: Option<(Box<str>, Zeroizing<Vec<u8>>)>,
}

impl Pem {
    pub(crate) fn client(&self) -> Result<Tls, TlsError> {
        let tls = Tls::new(Trust::Authorities(Authorities::from_pem(self.ca.as_bytes())?));
        Ok(match &self.identity {
            Some((chain, key)) => tls.with_identity(Identity::from_pem(chain.as_bytes(), key)?),
            None => tls,
        })
    }
}

impl std::fmt::Debug for Pem {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Pem").finish_non_exhaustive()
    }
}

/// The certificate files for a connection.
pub(crate) struct Files<'a> {
    /// The trusted CAs, PEM; the system's if there is no file.
    pub ca: Option<&'a Path>,
    /// This node's certificate chain and key, PEM.
    pub identity: Option<(&'a Path, &'a Path)>,
}

impl Files<'_> {
    /// The client that these files make.
    pub(crate) fn client(&self) -> Result<Tls, TlsError> {
        let authorities = match self.ca {
            None => Authorities::system()?,
            Some(ca) => Authorities::from_pem(&read(ca)?).map_err(|source| unusable(ca, source))?,
        };
        let tls = Tls::new(Trust::Authorities(authorities));
        let Some((chain, key)) = self.identity else {
            return Ok(tls);
        };
        let identity = Identity::from_pem(&read(chain)?, &read(key)?);
        let identity = identity.map_err(|source| match source {
            Unusable::Key(_) => unusable(key, source),
            _ => unusable(chain, source),
        })?;
        Ok(tls.with_identity(identity))
    }
}

/// Establishes TLS over `stream` and verifies that the certificate is for `server`.
pub(crate) async fn connect(stream: TcpStream, tls: &Tls, server: &str) -> Result<BoxStream, TlsError> {
    let (result, server) = (tls.connect(stream, server).await, server.to_owned());
    match result {
        Ok(stream) => Ok(Box::new(stream)),
        Err(quorate_outbound::TlsError::Certificate(source)) => Err(TlsError::Certificate { server, source }),
        Err(source) => Err(TlsError::Handshake { server, source }),
    }
}

fn read(file: &Path) -> Result<Zeroizing<Vec<u8>>, TlsError> {
    read_pem(file).map_err(|source| TlsError::Unreadable {
        file: file.to_owned(),
        source,
    })
}

fn unusable(file: &Path, source: Unusable) -> TlsError {
    let file = file.to_owned();
    TlsError::Unusable { file, source }
}
