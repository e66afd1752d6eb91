//! The type of every option that names a file with certificates, a private key or revocation lists.

use std::{ffi::OsString, fmt, path::PathBuf};

use quorate_pem::{CERTIFICATE, CRL, PRIVATE_KEY};

use crate::{exit::Done, limits, terminal};

/// A file in any form that [`quorate_pem`] reads; `-` is standard input. Each method returns its content as PEM.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PemFile(PathBuf);

impl PemFile {
    pub fn certificates(&self) -> Done<String> {
        self.read(CERTIFICATE, limits::TEXT_FILE_BYTES)
    }

    /// For options at which `""` removes the certificates.
    pub fn certificates_or_none(&self) -> Done<String> {
        match self.0.as_os_str().is_empty() {
            true => Ok(String::new()),
            false => self.certificates(),
        }
    }

    pub fn private_key(&self) -> Done<String> {
        self.read(PRIVATE_KEY, limits::TEXT_FILE_BYTES)
    }

    pub fn revocation_lists(&self) -> Done<String> {
        self.read(CRL, quorate_api::limits::CONFIGURATION_MAX_BYTES)
    }

    fn read(&self, label: &str, max_bytes: usize) -> Done<String> {
        let content = terminal::input_from(&self.0, max_bytes)?;
        Ok(quorate_pem::text_of(&content, label).as_str().to_owned())
    }
}

impl From<OsString> for PemFile {
    fn from(path: OsString) -> Self {
        Self(path.into())
    }
}

impl fmt::Display for PemFile {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}", self.0.display())
    }
}
